name: vopr
on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "0 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  # Where vopr comes from: the URL of a release archive, or else a Git repository and a commit, which is built once.
  ARCHIVE: ""
  REPOSITORY: @URL@
  COMMIT: @REVISION@
jobs:
  vopr:
    # A failure replays only with the same programs, so the image has a fixed version.
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    env:
@VARIABLES@      NIGHT: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    steps:
      - uses: actions/checkout@v6
      - id: program
        uses: actions/cache/restore@v5
        with:
          path: ~/.local/bin/vopr
          key: vopr-program-${{ env.ARCHIVE || env.COMMIT }}
      - name: Install vopr
        if: steps.program.outputs.cache-hit != 'true'
        shell: bash
        run: |
          mkdir -p ~/.local/bin
          if [ -n "$ARCHIVE" ]; then
            curl --fail --silent --show-error --location "$ARCHIVE" | tar -xz -C ~/.local/bin --strip-components 1 --wildcards '*/vopr'
          else
            : "${REPOSITORY:?set ARCHIVE, or REPOSITORY and COMMIT, at the top of this workflow}"
            rustup toolchain install stable --profile minimal
            cargo +stable install --locked --git "$REPOSITORY" --rev "$COMMIT" --root ~/.local vopr
          fi
      - if: steps.program.outputs.cache-hit != 'true'
        uses: actions/cache/save@v5
        with:
          path: ~/.local/bin/vopr
          key: vopr-program-${{ env.ARCHIVE || env.COMMIT }}
      - run: echo ~/.local/bin >> "$GITHUB_PATH"
