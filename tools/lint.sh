# shellcheck shell=bash
# The part `lint` of tools/test, which sources this file. A linter that this computer lacks is skipped.

ACTIONLINT=github.com/rhysd/actionlint/cmd/actionlint@v1.7.12

# Runs two rows of linters in parallel, as each linter uses about one processor.
# shellcheck disable=SC2154 # tools/test sets `results`
lint() {
  local row
  {
    check prettier "$BIN"/prettier --check --cache --log-level warn .
    if command -v shellcheck >/dev/null; then check shellcheck lint_scripts; else skip shellcheck 'the program shellcheck'; fi
  } >"$results/lint.log" 2>&1 &
  row=$!
  check oxlint "$BIN"/oxlint --deny-warnings .
  check imports node --import tsx tools/check-imports.ts
  check tsc "$BIN"/tsc --noEmit
  check knip "$BIN"/knip --config tools/knip.jsonc --no-progress
  lint_go
  lint_workflows
  wait "$row"
  cat "$results/lint.log"
}

lint_go() {
  if has_go; then
    check 'go vet' in_go_modules go vet ./...
    check gofmt in_go_modules lint_go_format
  else
    skip 'go vet' Go
    skip gofmt Go
  fi
}

lint_workflows() {
  local program=(go run "$ACTIONLINT")
  "${program[@]}" -version >/dev/null 2>&1 || program=(actionlint)
  command -v "${program[0]}" >/dev/null || { skip actionlint 'the program actionlint, or Go and its module proxy' && return; }
  check actionlint "${program[@]}" .github/workflows/*.yml examples/*/.github/workflows/*.yml test/golden/ci/swarm-*.yml
}

# Fragments, which are sourced or sent to a machine, declare their shell with `# shellcheck shell=`. Their variables are
# used elsewhere. Those of scripts for machines are checked in the joined text, by test/system/machine-scripts.test.ts.
lint_scripts() {
  local file first scripts=() fragments=() sent=() status=0
  while IFS= read -r -d '' file; do
    first=''
    IFS= read -r first <"$file" || true
    case $first in
      '#!'*sh) scripts+=("$file") ;;
      *) case $file in
        ./core/*.sh | ./operations/*.sh | ./provider/*.sh) sent+=("$file") ;;
        *.sh) fragments+=("$file") ;;
      esac ;;
    esac
  done < <(find . -type d \( -name node_modules -o -name dist -o -name '.[gs]*' \) -prune -o -type f -print0)
  shellcheck -x "${scripts[@]}" || status=1
  shellcheck -x -e SC2034 "${fragments[@]}" || status=1
  shellcheck -x -e SC2034,SC2154 "${sent[@]}" || status=1
  return "$status"
}

lint_go_format() {
  local files
  files=$(gofmt -l .)
  [ -z "$files" ] || { printf 'gofmt would change:\n%s\n' "$files" && return 1; }
}

in_go_modules() {
  local folder
  for folder in $(go_modules); do (cd "$folder" && "$@") || return 1; done
}

# Folders with Go code of the project. The modules in setup/ and tools/ only pin versions.
go_modules() { find stacks lab -name go.mod -exec dirname {} \;; }

# Since 1.21, Go downloads the version that a module requires.
has_go() { (require_go tests 1.21) 2>/dev/null; }
