# A tag such as v0.2.0 publishes the archives, their checksums and SBOMs, and the image.
name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: write
  packages: write
jobs:
  release:
    runs-on: ubuntu-latest
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - uses: actions/setup-go@v5
        with:
          go-version-file: go.mod
      - run: make test test-sweeps api
      - uses: docker/setup-buildx-action@v3
      - uses: docker/login-action@v3
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ secrets.GITHUB_TOKEN }}
      - name: Build the versions of goreleaser and syft that `make release-check` uses
        run: go build -C internal/dev/release -o "$PWD/bin/" github.com/goreleaser/goreleaser/v2 github.com/anchore/syft/cmd/syft
      - run: PATH=$PWD/bin:$PATH goreleaser release --clean
        env:
          GITHUB_TOKEN: ${{ secrets.GITHUB_TOKEN }}
