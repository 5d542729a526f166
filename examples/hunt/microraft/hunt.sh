#!/bin/sh
# Builds the example, and hunts in it. The arguments are flags of `tracecheck hunt`.
# One JVM holds all servers of all runs. The hunt starts and kills only their relays.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
target=$here/target

if [ ! -f "$target/relay" ] || [ -n "$(find "$here/src" "$here/relay" "$here/pom.xml" -newer "$target/relay")" ]; then
  mvn -q -B -f "$here" compile dependency:copy-dependencies >&2
  go build -C "$here" -o "$target/relay" ./relay
  touch "$target/relay"
fi

private=$(mktemp -d)
java -XX:+UseSerialGC -Xmx512m -cp "$target/classes:$target/dependency/*" hunt.Host "$private/socket" >&2 &
host=$!
trap 'kill "$host"; rm -r "$private"' EXIT
trap 'exit 130' INT TERM
until [ -S "$private/socket" ]; do
  kill -0 "$host"
  sleep 0.1
done

"${TRACECHECK:-tracecheck}" hunt "$@" -- "$target/relay" "$private/socket"
