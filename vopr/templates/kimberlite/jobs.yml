  # At night, the first job searches only the replica.
  search:
    if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: kernel, system: kimberlite+kernel }
          - { name: modules, system: kimberlite+parts }
          - { name: server, system: vopr/server/gate.toml }
    env:
      RUSTUP_TOOLCHAIN: stable
      VOPR_SYSTEM: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal
      - run: echo "BUILDS=vopr-$(cat vopr/Cargo.toml <(rustc --version) | sha256sum | cut -c 1-16)" >> "$GITHUB_ENV"
      - uses: actions/cache/restore@v5
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            vopr/target
            vopr/server/target
          key: ${{ env.BUILDS }}-plain-${{ github.sha }}
          restore-keys: ${{ env.BUILDS }}-plain-
      - run: vopr/date-sources
      - run: cargo run --bin vopr -- fuzz --time 30m --jobs 4
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures-${{ matrix.name }}
          path: failures/*.kmb
          if-no-files-found: ignore
  # A known bug ends most runs early. This job tests the change on top of the corrections.
  corrected:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal
      - run: echo "BUILDS=vopr-$(cat vopr/Cargo.toml <(rustc --version) | sha256sum | cut -c 1-16)" >> "$GITHUB_ENV"
      - uses: actions/cache/restore@v5
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            vopr/target
            vopr/server/target
          key: ${{ env.BUILDS }}-corrected-${{ github.sha }}
          restore-keys: ${{ env.BUILDS }}-corrected-
      - name: Test on top of the corrections
        run: vopr/corrected run --scenario all --iterations 100 --seed 1
      - name: Restore the corpus of the corrected replica
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        uses: actions/cache@v5
        with:
          path: vopr/target/corrected/failures/corpus
          key: vopr-corrected-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-corrected-corpus-
      # The other half of the replica's search. Here, most runs are checked to their end.
      - name: Search the corrected replica for half an hour
        if: github.event_name == 'schedule' || github.event_name == 'workflow_dispatch'
        run: vopr/corrected fuzz --system kimberlite --time 30m --jobs 4
      - if: github.event_name == 'push'
        uses: actions/cache/save@v5
        with:
          path: |
            ~/.cargo/git
            ~/.cargo/registry
            vopr/target
            vopr/server/target
          key: ${{ env.BUILDS }}-corrected-${{ github.sha }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures-corrected
          path: vopr/target/corrected/failures/*.kmb
          if-no-files-found: ignore
