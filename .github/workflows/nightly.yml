# What takes too long for every change, the attack of scripts/attack for ten minutes, and what changes without one: advisories.
name: nightly
on:
  schedule:
    - cron: "0 3 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      # Not in .ci/run: it would take minutes to install cargo-deny, and the database of advisories comes from the network.
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories licenses bans sources
  long:
    uses: ./.github/workflows/long.yml
    with:
      which: tier night
  oss-fuzz:
    runs-on: ubuntu-latest
    container:
      # ClusterFuzz is tried with the Python of Debian 12, and runs in a network namespace.
      image: rust:1.100-bookworm
      options: --init --privileged
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
      - run: .ci/install python3-venv
      - run: rustup toolchain install nightly --profile minimal && rustup default nightly
      - run: cargo install cargo-fuzz --version 0.13.2 --locked
      # All targets; .ci/long builds one of each kind.
      - run: scripts/oss-fuzz-build
  attack:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo build --release --locked -p vopr
      - run: cargo build --locked -p vopr --example dying --example mutants
      # Another seed every night. It is printed, and with it the attack is the same.
      - run: scripts/attack target/release/vopr target/debug/examples 600 ${{ github.run_number }}
  mutation-score:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    env:
      VOPR_SEEDS: "300"
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo install cargo-mutants --locked
      # Another part every night, so that all changes have been tried after eighty. What is missed is in the log.
      - run: scripts/mutation-score $((GITHUB_RUN_NUMBER % 80))/80
