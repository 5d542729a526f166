#!/usr/bin/env bash
# Prints the figures of cmd/tracecheck/internal/hunt/README.md: how each bug of toyraft is found, shrunk and replayed. `make hunt-yield` runs it.
# usage: yield.sh TRACECHECK TOYRAFT [BUG...]
set -euo pipefail
tracecheck=$1 raft=$2
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
shift 2

# replayed SCRIPT [BUG] prints the exit status of a replay.
replayed() { "$tracecheck" hunt -q --replay "$1" --keep "$(mktemp -d -p "$folder")" -- "$raft" "${@:2}" >/dev/null && echo 0 || echo $?; }

echo '| bug | runs | seconds | steps | writes in bursts | replays that fail, of 20 | exit without the bug |'
echo '| --- | ---: | ---: | ---: | ---: | ---: | ---: |'
bugs=${*:-$("$raft" -list)}
for bug in $bugs; do
  SECONDS=0
  said=$("$tracecheck" hunt --power-loss --for 5m --seed 1 --keep "$folder/$bug" -- "$raft" "$bug" 2>&1 || true)
  seconds=$SECONDS script=$folder/$bug/script.json
  bursts=$(awk -F '"times":' '{ sum += $2 } END { print sum }' "$script")
  runs=$(sed -nE 's/.*virtual: ([0-9,]+) run.*/\1/p' <<<"$said")
  failures=$(for _ in $(seq 20); do replayed "$script" "$bug"; done | grep -cx 1 || true)
  echo "| \`$bug\` | $runs | $seconds | $(grep -c '"do"' "$script") | $bursts | $failures | $(replayed "$script") |"
done
