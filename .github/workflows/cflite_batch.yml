# ClusterFuzzLite every night: each job searches for half an hour, and the corpus grows.
name: cflite_batch
on:
  schedule:
    - cron: "0 1 * * *"
  workflow_dispatch:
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
    steps:
      - uses: google/clusterfuzzlite/actions/build_fuzzers@v1
        with:
          language: rust
          sanitizer: address
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - uses: google/clusterfuzzlite/actions/run_fuzzers@v1
        with:
          github-token: ${{ secrets.GITHUB_TOKEN }}
          fuzz-seconds: 1800
          mode: batch
          sanitizer: address
          # A target whose runs prove nothing fails without a testcase.
          report-unreproducible-crashes: true
        env:
          # Not every `v1` of the action has an input for this.
          REPORT_TIMEOUTS: "True"
          VOPR_REPLAY_SECONDS: 450
