name: tribunal
description: Check recorded histories for consistency violations, and upload the report.

inputs:
  histories:
    description: Files or folders to check, one per line.
    default: histories
  model:
    description: Models, separated by commas. The default is that of tribunal.toml, else linearizable.
    default: ''
  args:
    description: Further options of `tribunal check`. They are split at whitespace, without quoting or globbing.
    default: ''
  artifact:
    description: Name of the artifact that holds the HTML report. It must be unique in the workflow run.
    default: tribunal-report
  install-only:
    description: Put tribunal on the PATH, and check nothing.
    default: 'false'

runs:
  using: composite
  steps:
    - name: Download tribunal
      id: download
      shell: bash
      env:
        # With `uses: ./`, the action has no repository of its own.
        REPOSITORY_URL: ${{ github.server_url }}/${{ github.action_repository || github.repository }}
      run: bash "$GITHUB_ACTION_PATH/.ci/download"

    # hashFiles() cannot see the action's checkout, which is outside the workspace.
    - name: Hash the sources
      id: sources
      if: steps.download.outputs.found != 'true'
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        hash=$(find Cargo.toml Cargo.lock build.rs checker cli corpus formats pipeline quorum report runner src -name target -prune -o -type f -print0 |
          LC_ALL=C sort -z | xargs -0 git hash-object | git hash-object --stdin)
        echo "hash=$hash" >> "$GITHUB_OUTPUT"
        # A program that was built on a newer image may need a newer C library.
        echo "image=${ImageOS:-}-${ImageVersion:-}" >> "$GITHUB_OUTPUT"

    - uses: actions/cache/restore@v6
      id: cache
      if: steps.download.outputs.found != 'true'
      with:
        path: ${{ runner.temp }}/tribunal/bin
        key: tribunal-${{ runner.os }}-${{ runner.arch }}-${{ steps.sources.outputs.image }}-${{ steps.sources.outputs.hash }}

    - name: Build tribunal
      if: steps.download.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true'
      shell: bash
      run: |
        cd "$GITHUB_ACTION_PATH"
        cargo install --path . --locked --force --no-default-features --features cli \
          --root "$RUNNER_TEMP/tribunal" --target-dir "$RUNNER_TEMP/tribunal-build"

    # actions/cache would save only after a successful job, so every violation would cost a rebuild.
    - uses: actions/cache/save@v6
      if: steps.download.outputs.found != 'true' && steps.cache.outputs.cache-hit != 'true'
      with:
        path: ${{ runner.temp }}/tribunal/bin
        key: ${{ steps.cache.outputs.cache-primary-key }}

    - name: Add tribunal to the PATH
      shell: bash
      run: echo "$RUNNER_TEMP/tribunal/bin" >> "$GITHUB_PATH"

    - name: Check
      id: check
      if: inputs.install-only != 'true'
      shell: bash
      env:
        INPUT_HISTORIES: ${{ inputs.histories }}
        INPUT_MODEL: ${{ inputs.model }}
        INPUT_ARGS: ${{ inputs.args }}
      run: |
        read -r -a options <<< "${INPUT_ARGS//$'\n'/ }"
        if [ -n "$INPUT_MODEL" ]; then options+=("--model=$INPUT_MODEL"); fi

        histories=()
        while IFS= read -r path; do
          if [ -n "$path" ]; then histories+=("$path"); fi
        done <<< "$INPUT_HISTORIES"

        report=$RUNNER_TEMP/tribunal/report.html
        rm -f "$report"
        tribunal check --format github --report "$report" "${options[@]}" -- "${histories[@]}"

    - uses: actions/upload-artifact@v7
      if: ${{ !cancelled() && steps.check.outcome != 'skipped' }}
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/tribunal/report.html
        if-no-files-found: warn
