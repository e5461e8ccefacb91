# A campaign as a step of a GitHub workflow. It continues from the last one, and fails if it finds a cause that is not known.
#
#     - uses: OWNER/vopr@main
#       with:
#         arguments: --targets all --time 10m --jobs 4
name: vopr
description: Searches a replicated system for broken invariants
inputs:
  program:
    description: The program with your system, such as target/release/my-system. Without one, vopr itself is built, with the systems that it has.
    default: ""
  arguments:
    description: What to search and for how long, as the command `fuzz` has it. Quotes keep an argument whole; nothing is expanded.
    default: --targets all --time 10m
  known:
    description: A file of known causes. A run ends at one, and is no failure. Without it, that of vopr.toml counts.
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
      run: |
        name=vopr-$GITHUB_JOB
        [ "$MATRIX" = null ] || name=$name-$(cksum <<< "$MATRIX" | cut -d ' ' -f 1)
        echo "name=$name" >> "$GITHUB_OUTPUT"
    - uses: actions/cache/restore@v5
      with:
        path: ${{ inputs.directory }}
        key: ${{ steps.job.outputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
        restore-keys: ${{ steps.job.outputs.name }}-
    - if: inputs.program == ''
      shell: bash
      run: cargo install --locked --path "$GITHUB_ACTION_PATH/vopr"
    - id: campaign
      shell: bash
      env:
        PROGRAM: ${{ inputs.program }}
        ARGUMENTS: ${{ inputs.arguments }}
        KNOWN: ${{ inputs.known }}
        DIRECTORY: ${{ inputs.directory }}
      # xargs splits words at quotes as a shell does, but runs nothing in them.
      run: |
        mkdir -p "$DIRECTORY"
        xargs printf '%s\0' <<< "${PROGRAM:-vopr} fuzz $ARGUMENTS" > "$RUNNER_TEMP/vopr-words"
        words=()
        while IFS= read -r -d '' word; do words+=("$word"); done < "$RUNNER_TEMP/vopr-words"
        "${words[@]}" ${KNOWN:+"--known=$KNOWN"} --output-dir "$DIRECTORY" --sarif-output "$DIRECTORY/vopr.sarif"
    - if: always()
      uses: actions/cache/save@v5
      with:
        path: ${{ inputs.directory }}
        key: ${{ steps.job.outputs.name }}-${{ github.run_id }}-${{ github.run_attempt }}
    - if: always() && inputs.alerts == 'true'
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ inputs.directory }}/vopr.sarif
    - if: always()
      uses: actions/upload-artifact@v7
      with:
        name: ${{ steps.job.outputs.name }}
        path: ${{ inputs.directory }}/*.kmb
        if-no-files-found: ignore
