#!/bin/sh
# Builds the example, and hunts in it. The arguments are flags of `tracecheck hunt`.
# PRIORITY=true gives the servers different priorities in elections, which provokes a fault of the library.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cargo build --quiet --manifest-path "$here/Cargo.toml" --target-dir "$here/target"
exec "${TRACECHECK:-tracecheck}" hunt "$@" -- "$here/target/debug/raft-rs-hunt" --priority="${PRIORITY:-false}"
