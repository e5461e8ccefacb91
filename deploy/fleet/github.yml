# Eight runners that share a bucket for an hour every night: docs/guides/campaigns.md.
# Copy it to .github/workflows/, and set the variables VOPR_STORE (s3://BUCKET/vopr) and AWS_REGION, and the two secrets.
name: fleet
on:
  schedule:
    - cron: "0 1 * * *"
  workflow_dispatch:
permissions:
  contents: read
env:
  # For your own system: its program, whose dependency on vopr has the feature `cloud`.
  PROGRAM: vopr
  STORE: ${{ vars.VOPR_STORE }}
  AWS_REGION: ${{ vars.AWS_REGION }}
jobs:
  build:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v6
      - run: rustup toolchain install stable --profile minimal && rustup default stable
      - run: cargo build --release --locked --features vopr/cloud --bin "$PROGRAM"
      - uses: actions/upload-artifact@v7
        with:
          name: program
          path: target/release/${{ env.PROGRAM }}
          retention-days: 1
  fuzz:
    needs: build
    runs-on: ubuntu-latest
    timeout-minutes: 75
    strategy:
      # One finding does not end the search of the others.
      fail-fast: false
      matrix:
        runner: [1, 2, 3, 4, 5, 6, 7, 8]
    steps:
      # For vopr.toml and the known bugs.
      - uses: actions/checkout@v6
      - uses: actions/download-artifact@v7
        with:
          name: program
          path: target/release
      - run: chmod +x "target/release/$PROGRAM"
      - run: >-
          "target/release/$PROGRAM" fuzz --share "$STORE" --time 1h --jobs "$(nproc)"
          --campaign "run-$GITHUB_RUN_NUMBER-${{ matrix.runner }}" --output-dir failures
        env:
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
      # Also what a store that was away did not get.
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: failures-${{ matrix.runner }}
          path: failures/failure-*.kmb
          if-no-files-found: ignore
  report:
    needs: [build, fuzz]
    if: ${{ !cancelled() && needs.build.result == 'success' }}
    runs-on: ubuntu-latest
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: program
      - run: |
          chmod +x "$PROGRAM"
          "./$PROGRAM" stats --share "$STORE" --data-dir failures > stats.txt
          sed 's/^/    /' stats.txt >> "$GITHUB_STEP_SUMMARY"
        env:
          AWS_ACCESS_KEY_ID: ${{ secrets.AWS_ACCESS_KEY_ID }}
          AWS_SECRET_ACCESS_KEY: ${{ secrets.AWS_SECRET_ACCESS_KEY }}
