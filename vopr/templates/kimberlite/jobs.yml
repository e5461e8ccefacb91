  # The first job runs the scenarios of all suites, but searches only the replica.
  search:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: kernel, system: kimberlite+kernel, runs: 1000 }
          - { name: modules, system: kimberlite+parts, runs: 1000 }
          - { name: server, system: vopr/server/gate.toml, runs: 300 }
    env:
      RUSTUP_TOOLCHAIN: stable
      VOPR_SYSTEM: ${{ matrix.system }}
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal
      - uses: Swatinem/rust-cache@v2
        with:
          key: ${{ matrix.name }}
          workspaces: |
            vopr
            vopr/server
          cache-on-failure: true
      - if: github.event_name != 'schedule'
        run: cargo run --bin vopr -- fuzz --runs ${{ matrix.runs }} --seed 1
      - if: github.event_name == 'schedule'
        run: cargo run --bin vopr -- fuzz --time 30m --jobs 4
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures-${{ matrix.name }}
          path: failures/*.kmb
          if-no-files-found: ignore
  # A known bug ends most runs early. This job tests the change on top of the corrections, with no list of known causes.
  corrected:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    env:
      RUSTUP_TOOLCHAIN: stable
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal
      - name: Test on top of the corrections
        run: |
          code=0
          vopr/corrected run --scenario all --iterations 100 --seed 1 --save-failures || code=$?
          [ $code = 7 ] || exit $code
          echo "::warning::The corrections conflict with this code, so this job has tested nothing."
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures-corrected
          path: vopr/target/corrected/failures/*.kmb
          if-no-files-found: ignore
