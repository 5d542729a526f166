#!/usr/bin/env bash
# lint.sh runs the linters and type checkers. The main Go module is checked whole. Elsewhere only files that are newer
# than these checks count. Each tool is installed when the first file needs it.
set -euo pipefail
cd "$(dirname "$0")/../../.."
root=$PWD

before=aa094fc # the last commit without these checks
ruff=0.17.9
mypy=2.5.0

tools=$root/bin/lint
mkdir -p "$tools"
# Test support lay directly in internal/ then.
git ls-tree -r --name-only "$before" | sed 'p; s|^internal/|internal/dev/|' >"$tools/old-files"
git ls-files --cached --others --exclude-standard | grep -vxFf "$tools/old-files" | grep -v /testdata/ >"$tools/new-files"

# new PATTERN lists the new files whose path matches.
new() { grep -E "$1" "$tools/new-files" || true; }

# about_new FOLDER COMMAND... runs a checker that must see old files too. It fails if a message is about a new file, or
# if the checker fails without naming any file.
about_new() {
  local folder=$1 messages
  shift
  messages=$(cd "$folder" && "$@" 2>&1) && return
  grep -qE '^[^ :(]+[:(][0-9]+' <<<"$messages" || { echo "$messages" && return 1; }
  ! sed -E "s|^|$folder/|; s|^\./||" <<<"$messages" | grep -Ff "$tools/new-files"
}

echo "gofmt"
unformatted=$(git ls-files -z '*.go' | xargs -0 gofmt -l)
[ -z "$unformatted" ] || { echo "not formatted: $unformatted" && exit 1; }

echo "go vet, staticcheck"
go vet -tags recordings ./...
go build -o "$tools/" honnef.co/go/tools/cmd/staticcheck
"$tools/staticcheck" -tags recordings ./...
for module in $(git ls-files '*/go.mod' | xargs -n 1 dirname); do
  if [ -n "$(new "^$module/.*\.go$")" ]; then
    echo "go vet, staticcheck: $module"
    go vet -C "$module" -tags with_tla ./...
    about_new "$module" "$tools/staticcheck" -tags with_tla ./...
  fi
done

mapfile -t scripts < <(new '\.sh$')
if [ ${#scripts[@]} -gt 0 ]; then
  echo "shellcheck"
  command -v shellcheck >/dev/null || { apt-get update && apt-get install -y -o DPkg::Lock::Timeout=120 shellcheck; } >/dev/null
  shellcheck "${scripts[@]}"
fi

mapfile -t python < <(new '\.py$')
if [ ${#python[@]} -gt 0 ]; then
  echo "ruff, mypy"
  python3 -m venv "$tools/python"
  "$tools/python/bin/pip" install -q --disable-pip-version-check "ruff==$ruff" "mypy==$mypy"
  "$tools/python/bin/ruff" check --no-cache --target-version py315 "${python[@]}"
  for file in $(new '\.py$' | grep -vE '(^|/)test_|_test\.py$'); do
    "$tools/python/bin/mypy" --strict --cache-dir "$tools/mypy" "$file"
  done
fi

mapfile -t javascript < <(new '\.m?js$')
if [ ${#javascript[@]} -gt 0 ]; then
  echo "eslint, tsc"
  npm ci --silent --prefix internal/dev/ci/lint
  PATH=$root/internal/dev/ci/lint/node_modules/.bin:$PATH
  eslint --config internal/dev/ci/lint/eslint.config.mjs "${javascript[@]}"
  # The scripts of the page share one scope, so tsc reads them all.
  about_new . tsc --noEmit --allowJs --checkJs --target es2023 --lib es2023,dom,dom.iterable --pretty false report/html/*.js
fi

mapfile -t typescript < <(new '\.ts$')
if [ ${#typescript[@]} -gt 0 ]; then
  echo "tsc, eslint: TypeScript"
  modules=$root/internal/dev/ci/lint/node_modules
  [ -d "$modules" ] || npm ci --silent --prefix internal/dev/ci/lint
  "$modules/.bin/tsc" --strict --target es2025 --module preserve --typeRoots "$modules/@types" --types node --outDir "$tools/compiled" "${typescript[@]}"
  "$modules/.bin/eslint" --config internal/dev/ci/lint/eslint.config.mjs "$tools/compiled"
fi
