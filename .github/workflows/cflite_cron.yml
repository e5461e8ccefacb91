# ClusterFuzzLite every day: takes out of the corpus what adds nothing, and reports which code it covers.
name: cflite_cron
on:
  schedule:
    - cron: "0 5 * * *"
  workflow_dispatch:
permissions:
  contents: read
  # Corpora, builds and coverage are artifacts of earlier runs, which it lists and downloads.
  actions: read
jobs:
  prune:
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
          mode: prune
          sanitizer: address
        env:
          VOPR_REPLAY_SECONDS: 1200
  coverage:
    runs-on: ubuntu-latest
    env:
      CFL_EXTRA_TARGETS: >-
        swarm kimberlite_swarm kimberlite_byzantine_dvc
        corpus_reader disk_records kmb_reader message_codec plan_decoder
    steps:
      - uses: google/clusterfuzzlite/actions/build_fuzzers@v1
        with:
          language: rust
          sanitizer: coverage
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - uses: google/clusterfuzzlite/actions/run_fuzzers@v1
        with:
          github-token: ${{ secrets.GITHUB_TOKEN }}
          fuzz-seconds: 600
          mode: coverage
          sanitizer: coverage
