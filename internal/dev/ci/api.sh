#!/usr/bin/env bash
# api.sh compares the exported Go API of this checkout with that of each release, and fails on an incompatible change.
# It also fails on a name that is new since the last release, unless api-additions.txt has it. Arguments choose the releases, and one may be `latest`.
# It covers every importable package of the library and of both recorders, and needs the history of the repository.
set -euo pipefail
cd "$(dirname "$0")/../../.."
root=$PWD

releases=(aa094fc 78312cf8 b424e037 6df456f9 d7822ec8 dd518216 93d79f12) # the first release promised no Go name that its docs did not show
latest=${releases[${#releases[@]} - 1]}
[ $# = 0 ] || releases=("${@/#latest/$latest}")
modules=(. adapters/etcdraft/recorder adapters/hashicorp/recorder)

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
go build -C internal/dev/ci/tools -o "$work/" golang.org/x/exp/cmd/apidiff

# export_api TREE MODULE FILE. The etcd recorder has its whole API only with the tag.
export_api() {
  (cd "$1/$2" && GOFLAGS="$(go env GOFLAGS) -tags=with_tla" "$work/apidiff" -m -w "$3" "$(go list -m)")
}

# changes KIND MODULE prints the compatible or incompatible changes from the file old to the module's file.
changes() {
  "$work/apidiff" -m "$work/old" "$work/new-${2//\//-}" 2>"$work/log" >"$work/report" || { cat "$work/log" >&2 && exit 1; }
  sed -n "/^$1 changes:/,/^[A-Z]/s|^- |$2: - |p" "$work/report"
}

for module in "${modules[@]}"; do
  export_api "$root" "$module" "$work/new-${module//\//-}"
done

status=0
for release in "${releases[@]}"; do
  mkdir "$work/$release"
  git archive "$release" | tar -x -C "$work/$release"
  for module in "${modules[@]}"; do
    export_api "$work/$release" "$module" "$work/old"
    changes Incompatible "$module" >"$work/changes"
    if grep -vxFf internal/dev/ci/api-exceptions.txt "$work/changes"; then
      echo "These changes break programs that were written against $release."
      status=1
    fi
    [ "$release" = "$latest" ] || continue
    changes Compatible "$module" >"$work/changes"
    if grep -vxFf internal/dev/ci/api-additions.txt "$work/changes"; then
      echo "These names are new since $release, and a release would have to keep them for ever. Unexport those that users do not"
      echo "need. Copy the lines of the others into internal/dev/ci/api-additions.txt, below a comment that says who needs them."
      status=1
    fi
  done
done
[ "$status" = 0 ] && echo "Every exported name of ${releases[*]} still works, and each new one is listed."
