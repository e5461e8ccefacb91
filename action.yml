# A campaign as a step of a GitHub workflow. It fails if it finds a cause that is not known, or if a fixed failure has come back.
#
#     - uses: OWNER/vopr@main
#       with:
#         regressions: regressions
#
# With `install-only: true`, it only puts vopr into PATH, as tests with `vopr-test` need it.
name: vopr
description: Searches a replicated system for broken invariants
inputs:
  install-only:
    description: Whether to install vopr for later steps, and search nothing. The program is built once for each version, and cached.
    default: "false"
  program:
    description: The program with your system, such as target/release/my-system. Without one, vopr itself is built, with the systems that it has.
    default: ""
  arguments:
    description: >-
      What to search and for how long, as the command `fuzz` has it. Quotes keep an argument whole; nothing is expanded.
      Without arguments, a pull request gets `combined --runs 5000 --seed 1` and no corpus, so that the same code always gets the same
      verdict, and any other event gets `--time 10m`.
    default: ""
  regressions:
    description: A folder with the `.kmb` files of failures that were fixed. They are replayed after the campaign.
    default: ""
  known:
    description: A file of known bugs. A run ends at one, and is no failure. Without it, that of vopr.toml counts.
    default: ""
  directory:
    description: The data directory, with the corpus and the findings. It is kept for the next campaign.
    default: failures
  alerts:
    description: "Whether findings become code scanning alerts. The job needs the permission `security-events: write` for that, and in a private repository `actions: read`."
    default: "false"
runs:
  using: composite
  steps:
    # The legs of a matrix share the name of their job, and each needs a cache and an artifact of its own.
    - id: job
      shell: bash
      env:
        MATRIX: ${{ toJSON(matrix) }}
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        name=vopr-$GITHUB_JOB
        [ "$MATRIX" = null ] || name=$name-$(cksum <<< "$MATRIX" | cut -d ' ' -f 1)
        echo "name=$name" >> "$GITHUB_OUTPUT"
        case $ARGUMENTS:$GITHUB_EVENT_NAME in :pull_request* | :merge_group) echo seeded=true >> "$GITHUB_OUTPUT" ;; esac
    - if: inputs.install-only != 'true' && steps.job.outputs.seeded != 'true'
      uses: actions/cache/restore@v5
      with:
        path: ${{ inputs.directory }}
        key: ${{ steps.job.outputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.job.outputs.name }}-
    # vopr is built once for each version of its sources, which have no commit here.
    - id: sources
      if: inputs.program == ''
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        hash=$(find . -type f -not -path './.git/*' -not -path './target/*' -print0 | sort -z | xargs -0 cksum | cksum | tr ' ' -)
        echo "key=vopr-program-$RUNNER_OS-$RUNNER_ARCH-${ImageOS:-}-$hash" >> "$GITHUB_OUTPUT"
        echo "$RUNNER_TEMP/vopr-program/bin" >> "$GITHUB_PATH"
    - id: built
      if: inputs.program == ''
      uses: actions/cache/restore@v5
      with:
        path: ${{ runner.temp }}/vopr-program
        key: ${{ steps.sources.outputs.key }}
    - if: inputs.program == '' && steps.built.outputs.cache-hit != 'true'
      shell: bash
      # In its own folder, the toolchain that the user's repository names does not apply.
      run: cd "$GITHUB_ACTION_PATH" && cargo install --locked --path vopr --root "$RUNNER_TEMP/vopr-program"
    - if: inputs.program == '' && steps.built.outputs.cache-hit != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ runner.temp }}/vopr-program
        key: ${{ steps.sources.outputs.key }}
    - id: campaign
      if: inputs.install-only != 'true'
      shell: bash
      env:
        PROGRAM: ${{ inputs.program }}
        ARGUMENTS: ${{ inputs.arguments || (steps.job.outputs.seeded == 'true' && 'combined --runs 5000 --seed 1') || '--time 10m' }}
        KNOWN: ${{ inputs.known }}
        DIRECTORY: ${{ inputs.directory }}
      # xargs splits words at quotes as a shell does, but runs nothing in them.
      run: |
        mkdir -p "$DIRECTORY"
        xargs printf '%s\0' <<< "${PROGRAM:-vopr} fuzz $ARGUMENTS" > "$RUNNER_TEMP/vopr-words"
        words=()
        while IFS= read -r -d '' word; do words+=("$word"); done < "$RUNNER_TEMP/vopr-words"
        "${words[@]}" ${KNOWN:+"--known=$KNOWN"} --output-dir "$DIRECTORY" --sarif-output "$DIRECTORY/vopr.sarif"
    - id: regressions
      if: ${{ !cancelled() && inputs.install-only != 'true' && inputs.regressions != '' }}
      shell: bash
      env:
        PROGRAM: ${{ inputs.program }}
        KNOWN: ${{ inputs.known }}
        REGRESSIONS: ${{ inputs.regressions }}
      run: |
        files=$(find "$REGRESSIONS" -name '*.kmb')
        [ -n "$files" ] || exit 0
        xargs printf '%s\0' <<< "${PROGRAM:-vopr} repro" > "$RUNNER_TEMP/vopr-words"
        words=()
        while IFS= read -r -d '' word; do words+=("$word"); done < "$RUNNER_TEMP/vopr-words"
        "${words[@]}" ${KNOWN:+"--known=$KNOWN"} -- "$REGRESSIONS"
    - if: always() && inputs.install-only != 'true' && steps.job.outputs.seeded != 'true'
      uses: actions/cache/save@v5
      with:
        path: ${{ inputs.directory }}
        key: ${{ steps.job.outputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
    - if: always() && inputs.install-only != 'true' && inputs.alerts == 'true'
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ inputs.directory }}/vopr.sarif
    - if: always() && inputs.install-only != 'true'
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.job.outputs.name }}
        path: ${{ inputs.directory }}/*.kmb
        if-no-files-found: ignore
