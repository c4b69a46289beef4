name: Seedbed
description: Replay the kept reproducers, then hunt for bugs in a simulation.

inputs:
  scenarios:
    description: Names, paths or patterns of scenarios, separated by white space.
    required: true
  time:
    description: How long to hunt. Shrinking a finding takes up to a minute more.
    default: 5m
  arguments:
    description: Further options of `seedbed hunt`. Quotes group words, and nothing is expanded.
    default: ""
  regressions:
    description: The folder of reproducers. By default seedbed_reproducers, scenarios/regressions.
    default: ""
  gaps:
    description: Whether to `fail` or to `warn` if the hunt did not reach every fault and probe.
    default: fail
  bundles:
    description: Whether the artifact gets a bundle of each finding, with the files that it reads.
    default: "false"
  package:
    description: A wheel or an archive of Seedbed to install first. A path, or a pattern for one.
    default: ""
  seedbed:
    description: The program.
    default: seedbed
  working-directory:
    description: Where the commands run, relative to the workspace.
    default: .
  name:
    description: Names the artifact and the cache. Each use in a workflow needs its own name.
    default: seedbed
  upload-sarif:
    description: Whether to send findings to code scanning, which needs `security-events` to write.
    default: "false"

outputs:
  exit-code:
    description: The exit code of `regress` or `hunt`.
    value: ${{ steps.test.outputs.exit-code }}

runs:
  using: composite
  steps:
    # A cache cannot be overwritten. So each job saves under a new key, and restores the latest one.
    - name: Restore the store
      id: store
      uses: actions/cache/restore@v5
      with:
        path: ${{ inputs.working-directory }}/.seedbed-ci/stores/${{ inputs.name }}
        key: ${{ inputs.name }}/${{ github.sha }}/${{ github.run_id }}/${{ github.run_attempt }}
        restore-keys: |
          ${{ inputs.name }}/${{ github.sha }}/
          ${{ inputs.name }}/

    # Inputs reach the shell only as variables.
    - name: Replay the reproducers and hunt
      id: test
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        SEEDBED: ${{ inputs.seedbed }}
        SEEDBED_PACKAGE: ${{ inputs.package }}
        SEEDBED_SCENARIOS: ${{ inputs.scenarios }}
        SEEDBED_TIME: ${{ inputs.time }}
        SEEDBED_ARGUMENTS: ${{ inputs.arguments }}
        SEEDBED_REGRESSIONS: ${{ inputs.regressions }}
        SEEDBED_GAPS: ${{ inputs.gaps }}
        SEEDBED_BUNDLES: ${{ inputs.bundles }}
        SEEDBED_STORES: .seedbed-ci/stores/${{ inputs.name }}
        SEEDBED_COMMIT: ${{ github.sha }}
      run: bash "$GITHUB_ACTION_PATH/step.sh"

    - name: Save the store
      if: always()
      uses: actions/cache/save@v5
      with:
        path: ${{ inputs.working-directory }}/.seedbed-ci/stores/${{ inputs.name }}
        key: ${{ inputs.name }}/${{ github.sha }}/${{ github.run_id }}/${{ github.run_attempt }}

    - name: Keep the reports, reproducers and pages
      if: always()
      uses: actions/upload-artifact@v6
      with:
        name: ${{ inputs.name }}-${{ github.run_attempt }}
        path: ${{ inputs.working-directory }}/seedbed-results

    - name: Send the failed reproducers to code scanning
      if: always() && inputs.upload-sarif == 'true' && steps.test.outputs.regress-sarif == 'true'
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ inputs.working-directory }}/seedbed-results/regress.sarif
        category: ${{ inputs.name }}/regress

    - name: Send the findings to code scanning
      if: always() && inputs.upload-sarif == 'true' && steps.test.outputs.hunt-sarif == 'true'
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ inputs.working-directory }}/seedbed-results/hunt.sarif
        category: ${{ inputs.name }}/hunt
