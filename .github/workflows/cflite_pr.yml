# ClusterFuzzLite on a pull request: each job searches for ten minutes.
name: cflite_pr
on:
  pull_request:
    paths: ["**.rs", "**/Cargo.toml", "fuzz/**", "corpus/**", ".clusterfuzzlite/**"]
permissions:
  contents: read
  # Corpora, builds and coverage are artifacts of earlier runs, which it lists and downloads.
  actions: read
jobs:
  fuzz:
    runs-on: ubuntu-latest
    strategy:
      fail-fast: false
      # The targets of a job share its time, so each simulation has a job. All cflite workflows name the same targets.
      matrix:
        targets:
          - swarm
          - kimberlite_swarm
          - kimberlite_byzantine_dvc
          - corpus_reader disk_records kmb_reader message_codec plan_decoder
    env:
      CFL_EXTRA_TARGETS: ${{ matrix.targets }}
    concurrency:
      group: ${{ github.workflow }}-${{ github.ref }}-${{ matrix.targets }}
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
          # A target whose runs prove nothing fails without a testcase.
          report-unreproducible-crashes: true
        env:
          # Not every `v1` of the action has an input for this.
          REPORT_TIMEOUTS: "True"
          VOPR_REPLAY_SECONDS: 150
