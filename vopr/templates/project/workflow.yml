# vopr as a gate. It fails at a cause that @KNOWN@ does not list.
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
jobs:
  vopr:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      # A campaign continues from the corpus of the last one.
      - uses: actions/cache@v5
        with:
          path: failures/corpus
          key: vopr-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-
      - run: @COMMAND@ run --scenario all --iterations 100 --seed 1 --save-failures
      - run: @COMMAND@ fuzz combined --jobs 4 --time ${{ github.event_name == 'schedule' && '1h' || '2m' }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures
          path: failures/*.kmb
          if-no-files-found: ignore
  clusterfuzzlite:
    if: github.event_name == 'pull_request'
    runs-on: ubuntu-latest
    permissions:
      contents: read
      # It looks for corpora and builds among the artifacts of earlier runs.
      actions: read
    steps:
      - uses: google/clusterfuzzlite/actions/build_fuzzers@v1
        with:
          language: rust
          sanitizer: address
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - uses: google/clusterfuzzlite/actions/run_fuzzers@v1
        with:
          github-token: ${{ secrets.GITHUB_TOKEN }}
          fuzz-seconds: 600
          mode: code-change
          sanitizer: address
