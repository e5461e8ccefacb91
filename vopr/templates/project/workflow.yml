# vopr as a gate. It fails at a cause that @KNOWN@ does not list.
#
# A change gets fixed seeds and fixed numbers of runs, and is compared with its base on the best inputs of the last night.
# The search at night has a fresh seed, and continues from the night before.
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
    env:
      # This outranks a rust-toolchain.toml, which may name an older Rust than vopr needs.
      RUSTUP_TOOLCHAIN: stable
      NIGHT: ${{ github.event_name == 'schedule' || github.event_name == 'workflow_dispatch' }}
    steps:
      - uses: actions/checkout@v6
        with:
          fetch-depth: 0
      - run: rustup toolchain install stable --profile minimal
      - uses: Swatinem/rust-cache@v2
        with:
          workspaces: @PROGRAM@
          cache-on-failure: true
      - name: Check the lock file
        run: cargo fetch --locked
        working-directory: @PROGRAM@
      - name: Build
        id: build
        run: @COMMAND@ --version
      - name: Replay the failures that were fixed
        run: |
          [ -z "$(find @REGRESSIONS@ -name '*.kmb')" ] || @COMMAND@ repro @REGRESSIONS@
      - name: Run every scenario
        if: env.NIGHT != 'true'
        run: @COMMAND@ run --scenario all --iterations 100 --seed 1
      - name: Search with a fixed seed
        if: env.NIGHT != 'true'
        run: @COMMAND@ fuzz combined --runs 5000 --seed 1
      - name: Restore the corpus and the findings
        id: restore
        if: ${{ !cancelled() && env.NIGHT == 'true' && steps.build.outcome == 'success' }}
        uses: actions/cache/restore@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: vopr-corpus-
      - name: List the crates of this repository
        id: crates
        if: ${{ !cancelled() && steps.restore.outcome == 'success' }}
        working-directory: @PROGRAM@
        run: |
          all=$(cargo tree --edges normal,no-proc-macro --prefix none)
          own=$(awk -v root="($GITHUB_WORKSPACE" 'index($0, root) { print $1 }' <<< "$all")
          echo "own=$(sort -u <<< "$own" | paste -sd ,)" >> "$GITHUB_OUTPUT"
      - name: Search for an hour
        if: ${{ !cancelled() && steps.restore.outcome == 'success' }}
        env:
          # With the branches of these crates, the night keeps inputs that take each of them.
          CRATES: ${{ steps.crates.outputs.own }}
          CARGO_TARGET_DIR: ${{ runner.temp }}/edges
        run: |
          mkdir -p failures
          # A variable with flags would replace those of .cargo/config.toml, or be ignored beside them.
          export RUSTC_WRAPPER=$RUNNER_TEMP/with-edges
          printf '#!/bin/sh\nexec "%s" "$@" --vopr-edges=%s\n' "$PWD/@WRAPPER@" "$CRATES" > "$RUNNER_TEMP/with-edges"
          chmod +x "$RUNNER_TEMP/with-edges"
          if ! @COMMAND@ bugs > /dev/null; then
            echo "::warning::The build with --vopr-edges has failed, so only states guide this search."
            unset RUSTC_WRAPPER CARGO_TARGET_DIR
          fi
          @COMMAND@ fuzz --time 1h --jobs 4
      - name: Build the merge base
        id: before
        if: github.event_name == 'pull_request'
        run: |
          commit=$(git merge-base HEAD "origin/$GITHUB_BASE_REF")
          if ! git cat-file -e "$commit:vopr.toml"; then
            echo "::warning::Nothing is compared, since $commit has no vopr.toml."
            exit
          fi
          git worktree add --detach ../vopr-before "$commit"
          printf '#!/bin/sh\ncd ../vopr-before && exec @COMMAND@ "$@"\n' > "$RUNNER_TEMP/before"
          chmod +x "$RUNNER_TEMP/before"
          "$RUNNER_TEMP/before" --version
          echo "built=true" >> "$GITHUB_OUTPUT"
      - name: Restore the best inputs of the night
        if: steps.before.outputs.built
        uses: actions/cache/restore@v5
        with:
          path: failures/heads
          key: vopr-head-
          restore-keys: vopr-head-
      - name: Compare with the merge base
        if: steps.before.outputs.built
        run: @COMMAND@ regress --before "$RUNNER_TEMP/before" --seed 1
      # Plain `actions/cache` would save nothing after a finding.
      - name: Save the corpus and the findings
        if: always() && steps.restore.outcome == 'success'
        uses: actions/cache/save@v5
        with:
          path: failures
          key: vopr-corpus-${{ github.run_id }}-${{ github.run_attempt }}
      - name: Save the best inputs for pull requests
        if: always() && steps.restore.outcome == 'success'
        uses: actions/cache/save@v5
        with:
          path: failures/heads
          key: vopr-head-${{ github.run_id }}-${{ github.run_attempt }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with:
          name: vopr-failures
          path: |
            failures/*.kmb
            failures/regress/*.kmb
          if-no-files-found: ignore
  # Its search has no fixed seed, so it does not judge pull requests.
  clusterfuzzlite:
    if: github.event_name == 'schedule'
    runs-on: ubuntu-latest
    permissions:
      contents: read
      # It looks for corpora and builds among the artifacts of earlier runs.
      actions: read
    env:
      # The targets of a job share its time. This one has all scenarios.
      CFL_EXTRA_TARGETS: swarm
    steps:
      - name: Prune the corpus on Sundays, and search on other days
        id: day
        run: if [ "$(date +%u)" = 7 ]; then echo mode=prune; else echo mode=batch; fi >> "$GITHUB_OUTPUT"
      - uses: google/clusterfuzzlite/actions/build_fuzzers@v1
        with:
          language: rust
          sanitizer: address
          github-token: ${{ secrets.GITHUB_TOKEN }}
      - name: Restore the best inputs of the night
        uses: actions/cache/restore@v5
        with:
          path: failures/heads
          key: vopr-head-
          restore-keys: vopr-head-
      - uses: google/clusterfuzzlite/actions/run_fuzzers@v1
        with:
          github-token: ${{ secrets.GITHUB_TOKEN }}
          fuzz-seconds: 1800
          mode: ${{ steps.day.outputs.mode }}
          sanitizer: address
          # A target whose runs prove nothing fails without a testcase.
          report-unreproducible-crashes: true
        env:
          # Not every `v1` of the action has an input for this.
          REPORT_TIMEOUTS: "True"
          # The workspace, as the action's container sees it.
          VOPR_DATA_DIR: /github/workspace/failures
          VOPR_REPLAY_SECONDS: ${{ steps.day.outputs.mode == 'prune' && 1200 || 450 }}
