#!/bin/sh
# fuzz.sh TIME PACKAGE TARGET runs one fuzz target on one core. It prints one line, or all output if the target fails.
out=$(go test "$2" -run '^$' -fuzz "^$3\$" -fuzztime "$1" -fuzzminimizetime 1x -parallel 1 2>&1)
status=$?
# Go's fuzzer sometimes reports the end of -fuzztime as a failure. It has no failing input then.
if printf '%s\n' "$out" | grep -qx ' *context deadline exceeded' && ! printf '%s\n' "$out" | grep -q 'Failing input'; then
  status=0
fi
if [ "$status" != 0 ]; then
  printf 'FAIL %s %s\n%s\n' "$2" "$3" "$out"
  exit 1
fi
echo "$2 $3: $(printf '%s\n' "$out" | grep '^fuzz:' | tail -n 1)"
