# ClusterFuzzLite after a push to main: keeps the build, so that pull requests are told their own findings from old ones.
name: cflite_build
on:
  push:
    branches: [main]
permissions:
  contents: read
  # Corpora, builds and coverage are artifacts of earlier runs, which it lists and downloads.
  actions: read
jobs:
  build:
    runs-on: ubuntu-latest
    env:
      CFL_EXTRA_TARGETS: >-
        swarm kimberlite_swarm kimberlite_byzantine_dvc
        corpus_reader disk_records kmb_reader message_codec plan_decoder
    concurrency:
      group: ${{ github.workflow }}-${{ github.ref }}
      cancel-in-progress: true
    steps:
      - uses: google/clusterfuzzlite/actions/build_fuzzers@v1
        with:
          language: rust
          sanitizer: address
          github-token: ${{ secrets.GITHUB_TOKEN }}
          upload-build: true
