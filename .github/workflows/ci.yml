name: ci
on:
  push:
    branches: [main]
  pull_request:
permissions:
  contents: read
jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      # The long checks are chosen by the paths that have changed since this commit.
      CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - run: rustup toolchain install stable --profile minimal --component rustfmt,clippy && rustup default stable
      # For the address sanitizer in scripts/oss-fuzz-build.
      - run: rustup toolchain install nightly --profile minimal
      - run: .ci/run
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      # The advisory database is fetched from the network; licences and sources are also a test (tests/repository/dependencies.rs).
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories licenses bans sources
