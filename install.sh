#!/bin/sh
# Download tracecheck from its releases, check the checksum, and put it into a folder.
set -eu

usage() {
  cat <<'END'
Usage: install.sh [-b FOLDER] [VERSION]

Downloads a release of tracecheck, verifies its checksum, and installs the program.

  -b FOLDER   where to put it (default: ./bin)
  VERSION     such as v0.2.0 (default: latest)
  -h, --help  print this help

TRACECHECK_RELEASES names another place for the releases, such as a mirror or a file:// URL.
END
}

folder=bin
version=latest
while [ $# -gt 0 ]; do
  case $1 in
    -h | --help) usage && exit ;;
    -b) folder=${2:?-b needs a folder} && shift ;;
    -*) echo "install.sh: unknown option $1" >&2 && usage >&2 && exit 2 ;;
    *) version=$1 ;;
  esac
  shift
done
releases=${TRACECHECK_RELEASES:-https://github.com/tracecheck/tracecheck/releases}

fail() {
  echo "install.sh: $*" >&2
  exit 1
}

case $(uname -s) in
  Linux) os=linux ;;
  Darwin) os=darwin ;;
  MINGW* | MSYS* | CYGWIN*) os=windows ;;
  *) fail "there is no release for $(uname -s); build it with: go install github.com/tracecheck/tracecheck/cmd/tracecheck@latest" ;;
esac
case $(uname -m) in
  x86_64 | amd64) arch=amd64 ;;
  aarch64 | arm64) arch=arm64 ;;
  *) fail "there is no release for $(uname -m); build it with: go install github.com/tracecheck/tracecheck/cmd/tracecheck@latest" ;;
esac
archive=tracecheck_${os}_$arch.tar.gz
case $version in
  latest) from=$releases/latest/download ;;
  *) from=$releases/download/$version ;;
esac

temporary=$(mktemp -d)
trap 'rm -rf "$temporary"' EXIT
for file in "$archive" checksums.txt; do
  curl -sSfL --retry 3 -o "$temporary/$file" "$from/$file" || fail "cannot download $from/$file"
done

# sha256sum is missing on macOS, and shasum on small Linux images.
sum=sha256sum
command -v sha256sum >/dev/null || sum="shasum -a 256"
want=$(awk -v file="$archive" '$2 == file { print $1 }' "$temporary/checksums.txt")
is=$($sum "$temporary/$archive" | cut -d ' ' -f 1)
if [ "$want" != "$is" ]; then
  fail "the checksum of $archive is wrong: $is instead of ${want:-one in checksums.txt}"
fi

mkdir -p "$folder"
tar -xzf "$temporary/$archive" -C "$temporary"
mv "$temporary"/tracecheck*/tracecheck* "$folder/"
