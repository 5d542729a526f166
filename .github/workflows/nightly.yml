name: Nightly
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  pieces:
    runs-on: ubuntu-latest
    outputs:
      names: ${{ steps.list.outputs.names }}
    steps:
      - uses: actions/checkout@v4
      - id: list
        run: echo "names=$(.ci/run pieces | jq -cRn '[inputs]')" >>"$GITHUB_OUTPUT"
  all:
    needs: pieces
    strategy:
      fail-fast: false
      matrix:
        piece: ${{ fromJSON(needs.pieces.outputs.names) }}
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # the promises and the linters compare with earlier releases
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@v5
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v4
        with:
          node-version-file: internal/dev/ci/lint/package.json
      - uses: mamba-org/setup-micromamba@v2 # the lab installs some systems from conda-forge
      - name: Run one piece of the checks, as root, which the lab needs for its network namespaces
        run: |
          sudo git config --system --add safe.directory "$PWD"
          sudo --preserve-env env "PATH=$PATH" .ci/run ${{ matrix.piece }}
