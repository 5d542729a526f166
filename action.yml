name: tracecheck
description: Check the traces of a Raft implementation against the specification
author: tracecheck
branding:
  icon: check-circle
  color: blue
inputs:
  path:
    description: The files and directories with the traces, one a line. Patterns such as traces/*.ndjson are expanded.
    required: true
  args:
    description: More flags of `tracecheck check`, such as --strict.
    default: ""
  junit:
    description: Write a JUnit report to this file too.
    default: ""
  version:
    description: The release to download, such as v0.2.0 or latest. By default the source of the action is built, which needs Go.
    default: ""
runs:
  using: composite
  steps:
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/.github/check.sh"'
      env:
        TRACECHECK_PATH: ${{ inputs.path }}
        TRACECHECK_ARGS: ${{ inputs.args }}
        TRACECHECK_JUNIT: ${{ inputs.junit }}
        TRACECHECK_VERSION: ${{ inputs.version }}
