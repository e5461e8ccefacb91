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
    container:
      # The findings in libraft and in servers are those of Debian 12's packages. Some checks create namespaces.
      image: rust:1.100-bookworm
      options: --init --privileged
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/setup
      # Some servers come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/run
  long:
    uses: ./.github/workflows/long.yml
    with:
      which: changed packaging
  advisories:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      # The advisory database is fetched from the network; licences and sources are also a test (tests/repository/dependencies.rs).
      - uses: EmbarkStudios/cargo-deny-action@v2
        with:
          command: check advisories licenses bans sources
