# ClusterFuzzLite on a pull request: the targets whose code it touches, for ten minutes.
name: cflite_pr
on:
  pull_request:
    paths: ["**.rs", "**/Cargo.toml", "fuzz/**", "corpus/**", ".clusterfuzzlite/**"]
permissions:
  contents: read
  # Corpora, builds and coverage are artifacts of earlier runs, which it lists and downloads.
  actions: read
  # For the findings as code scanning alerts.
  security-events: write
jobs:
  fuzz:
    runs-on: ubuntu-latest
    concurrency:
      group: ${{ github.workflow }}-${{ github.ref }}
      cancel-in-progress: true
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
          output-sarif: true
      - if: always() && hashFiles('cifuzz-sarif/results.sarif') != ''
        uses: github/codeql-action/upload-sarif@v4
        with:
          sarif_file: cifuzz-sarif/results.sarif
          checkout_path: cifuzz-sarif
