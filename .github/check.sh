#!/usr/bin/env bash
# What the GitHub action does (see action.yml): get tracecheck, then check the traces.
# Without a version it builds the source that came with the action.
set -euo pipefail

source=$(cd "$(dirname "$0")/.." && pwd)
bin=${RUNNER_TEMP:?GitHub Actions sets it}/tracecheck
mkdir -p "$bin"

echo "::group::Get tracecheck"
if [ -z "${TRACECHECK_VERSION:-}" ] && command -v go >/dev/null; then
  (cd "$source" && go build -o "$bin/" ./cmd/tracecheck)
else
  "$source/install.sh" -b "$bin" "${TRACECHECK_VERSION:-latest}"
fi
echo "$bin" >>"${GITHUB_PATH:-/dev/null}" # so that later steps can call it
"$bin/tracecheck" version
echo "::endgroup::"

read -r -d '' -a arguments <<<"${TRACECHECK_ARGS:-}" || true # it reads all lines, and fails at their end
arguments+=(-o github)
if [ -n "${TRACECHECK_JUNIT:-}" ]; then
  arguments+=(-o "junit=$TRACECHECK_JUNIT")
fi
IFS=$'\n' # one path a line; patterns such as traces/*.ndjson are expanded
# shellcheck disable=SC2206
paths=(${TRACECHECK_PATH:?the input path is missing})
exec "$bin/tracecheck" check "${arguments[@]}" -- "${paths[@]}"
