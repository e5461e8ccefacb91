# The checks of .ci/long, each in a job of its own.
name: long
on:
  workflow_call:
    inputs:
      which:
        description: "The arguments of .ci/long that list the checks"
        type: string
        required: true
permissions:
  contents: read
jobs:
  list:
    runs-on: ubuntu-latest
    outputs:
      checks: ${{ steps.list.outputs.checks }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - id: list
        shell: bash
        env:
          CI_BASE: ${{ github.event.pull_request.base.sha || github.event.before }}
        run: .ci/long ${{ inputs.which }} | jq -Rnr '"checks=\([inputs])"' >> "$GITHUB_OUTPUT"
  check:
    needs: list
    if: needs.list.outputs.checks != '[]'
    runs-on: ubuntu-latest
    container:
      # The findings in libraft and in servers are those of Debian 12's packages. Some checks create namespaces.
      image: rust:1.100-bookworm
      options: --init --privileged
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        check: ${{ fromJSON(needs.list.outputs.checks) }}
    steps:
      - uses: actions/checkout@v6
      - uses: ./.github/actions/setup
      # Some servers come from conda-forge.
      - uses: mamba-org/setup-micromamba@v3
      - run: .ci/long ${{ matrix.check }}
