#!/usr/bin/env bash
# fuzz.sh TIME JOBS runs each fuzz target for TIME on one core, JOBS at a time. It prints one line for each target, or all its output if it fails.
set -euo pipefail
cd "$(dirname "$0")/../../.."

duration=$1 jobs=$2
corpus=$(go env GOCACHE)/fuzz/$(go list -m)
binaries=$(mktemp -d)
trap 'rm -rf "$binaries"' EXIT

# fuzz PACKAGE TARGET
fuzz() {
  if ! out=$(cd "$1" && "$binaries/${1##*/}.test" -test.run '^$' -test.fuzz "^$2\$" -test.fuzztime "$duration" \
    -test.fuzzminimizetime 1x -test.parallel 1 -test.fuzzcachedir "$corpus/$1" 2>&1); then
    # Go's fuzzer sometimes reports the end of its time as a failure. It has no failing input then.
    if ! grep -qx ' *context deadline exceeded' <<<"$out" || grep -q 'Failing input' <<<"$out"; then
      printf 'FAIL %s %s\n%s\n' "$1" "$2" "$out"
      return 1
    fi
  fi
  echo "$1 $2: $(grep '^fuzz:' <<<"$out" | tail -n 1)"
}
export -f fuzz
export duration corpus binaries

targets=$(grep -r '^func Fuzz' --include='*_test.go' . | sed -E 's|/[^/]*_test.go:func (Fuzz[A-Za-z0-9]*).*| \1|' | sort)

# Only our own packages get coverage counters. `go test -fuzz` would compile every dependency again, which takes
# longer than the fuzzing.
cut -d ' ' -f 1 <<<"$targets" | uniq | xargs go test -c -vet=off -gcflags=./...=-d=libfuzzer -ldflags=-w -o "$binaries/"
xargs -n 2 -P "$jobs" bash -c 'fuzz "$@"' - <<<"$targets"
