name: setup
description: Adds what .ci/run expects to the image of Rust on Debian 12, and restores the build cache.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        git config --global --add safe.directory "$GITHUB_WORKSPACE"
        rustup component add rustfmt clippy
        # For the address sanitizer in scripts/oss-fuzz-build.
        rustup toolchain install nightly --profile minimal
        echo "RUSTUP_TOOLCHAIN=$(rustup show active-toolchain | cut -d ' ' -f 1)" >> "$GITHUB_ENV"
        .ci/install python3-venv
    - uses: Swatinem/rust-cache@v2
      with:
        shared-key: ci
        save-if: ${{ github.job == 'ci' }}
