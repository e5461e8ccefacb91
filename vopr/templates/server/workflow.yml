# vopr as a gate. It fails at a cause that @FOLDER@known.toml does not list.
#
# A change gets a fixed seed and a fixed number of runs, so the same programs always get the same verdict. The search at night
# has a fresh seed, and continues from the corpus and the tried pairs of the night before.
# Put the files of fixed failures into @FOLDER@regressions/.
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
      VOPR_SYSTEM: @FOLDER@cluster.toml
      VOPR_KNOWN: @FOLDER@known.toml
      NIGHT: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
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
      # Install and build here what the cluster file starts.
      - name: Replay the failures that were fixed
        if: hashFiles('@FOLDER@regressions/**/*.kmb') != ''
        run: vopr repro @FOLDER@regressions
      - name: Search with a fixed seed
        if: env.NIGHT != 'true'
        run: vopr fuzz --runs 100 --seed 1
      - if: env.NIGHT == 'true'
        uses: actions/cache/restore@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-corpus-
      - name: Search for an hour
        if: env.NIGHT == 'true'
        run: vopr fuzz --time 1h --jobs 4
      # Plain `actions/cache` would save nothing after a finding.
      - if: always() && env.NIGHT == 'true'
        uses: actions/cache/save@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures
          path: failures/*.kmb
          if-no-files-found: ignore
