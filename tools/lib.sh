# shellcheck shell=bash
# Shared by the scripts in tools/: paths, pinned versions, messages. To be sourced.
# Only uses features of bash 3.2, the version that macOS ships.

ROOT=$(cd "$(dirname "${BASH_SOURCE[0]}")/.." && pwd -P)
# The folder with Pulumi.yaml, the environment files and their state: the clone, or the project of a user of the npm
# package (command/project.ts).
PROJECT=${SWARM_PROJECT:-$ROOT}
CACHE=${SWARM_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/pulumi-swarm}
TOOLCHAINS=$CACHE/toolchain

# The CLI's version is pinned in the Go modules, those of the plugins in package.json, so that each is written only
# once.
PULUMI_VERSION=$(sed -n 's|^.*github.com/pulumi/pulumi/pkg/v3 v\([0-9.]*\).*$|\1|p' "$ROOT/tools/pulumi/go.mod")
AWS_PLUGIN_VERSION=$(sed -n 's|^.*"@pulumi/aws": *"\([0-9.]*\)".*$|\1|p' "$ROOT/package.json")
COMMAND_PLUGIN_VERSION=$(sed -n 's|^.*"@pulumi/command": *"\([0-9.]*\)".*$|\1|p' "$ROOT/package.json")
# The first version with the resource option replaceWith.
LOWEST_PULUMI_VERSION=3.207

# say <message>: prints progress.
say() { printf '%s\n' "$*" >&2; }

# fail <what failed and why> <what to do>: prints an error and exits.
fail() {
  printf 'error: %s\n' "$1" >&2
  [ $# -lt 2 ] || printf '  fix: %s\n' "$2" >&2
  exit 1
}

# is_packaged: true in the npm package, which is compiled already; false in a clone.
is_packaged() { [ ! -e "$ROOT/start/bundle.js" ]; }

# command_line up|down <environment>: prints the command for users, as in core/command-line.ts.
command_line() { if is_packaged; then printf 'npx pulumi-swarm %s %s\n' "$@"; else printf 'make %s ENV=%s\n' "$@"; fi; }

# The parts of tools/setup that every run needs. In the npm package, its dependencies are installed already.
BASICS=(npm toolchain)
if is_packaged; then BASICS=(toolchain); fi

# digest <file>...: prints a short digest of the files' contents.
digest() {
  if command -v sha256sum >/dev/null; then cat "$@" | sha256sum; else cat "$@" | shasum -a 256; fi | cut -c1-12
}

# within <seconds> <command>...: runs a command with a time limit. There is none on macOS, which lacks timeout(1).
within() {
  local seconds=$1
  shift
  if command -v timeout >/dev/null; then timeout -k 5 "$seconds" "$@"; else "$@"; fi
}

# built_toolchain, released_toolchain: print the folders of a toolchain built from Go modules and of the official
# release.
built_toolchain() {
  printf '%s\n' "$TOOLCHAINS/built-$PULUMI_VERSION-$(digest "$ROOT"/tools/{pulumi,language-nodejs}/go.{mod,sum} "$ROOT/tools/language-nodejs/pulumi-language-nodejs")"
}
released_toolchain() { printf '%s\n' "$TOOLCHAINS/release-$PULUMI_VERSION"; }

# toolchain_bin: prints the folder that must be added to PATH to find Pulumi; nothing if Pulumi is on PATH already.
# Fails if Pulumi isn't installed.
toolchain_bin() {
  local folder
  if has_pulumi_on_path; then return 0; fi
  for folder in "$(released_toolchain)" "$(built_toolchain)"; do
    if [ -x "$folder/bin/pulumi" ]; then
      printf '%s\n' "$folder/bin"
      return 0
    fi
  done
  return 1
}

# Pulumi looks for a language host on PATH, then next to its own executable.
has_pulumi_on_path() {
  local pulumi
  pulumi=$(command -v pulumi) || return 1
  at_least "$(version_of "$pulumi")" "$LOWEST_PULUMI_VERSION" || return 1
  if command -v pulumi-language-nodejs >/dev/null; then return 0; fi
  while [ -L "$pulumi" ]; do
    pulumi=$(cd "$(dirname "$pulumi")" && cd "$(dirname "$(readlink "$pulumi")")" && pwd)/$(basename "$(readlink "$pulumi")")
  done
  [ -x "$(dirname "$pulumi")/pulumi-language-nodejs" ]
}

# version_of <path of pulumi>: prints its version. As running pulumi takes 0.2 s, the result is cached until the file
# changes.
version_of() {
  local answer=$CACHE/pulumi-on-path file known='' version=''
  file=$(LC_ALL=C ls -Lil "$1")
  [ ! -f "$answer" ] || { IFS= read -r known && read -r version; } <"$answer" || true
  if [ "$known" != "$file" ]; then
    version=$(PULUMI_SKIP_UPDATE_CHECK=true "$1" version 2>/dev/null) || return 0
    mkdir -p "$CACHE"
    printf '%s\n' "$file" "$version" >"$answer"
  fi
  version=${version#v}
  printf '%s\n' "${version%%[-+]*}"
}

# at_least <version> <lowest>: compares version numbers.
at_least() {
  local version=$1. lowest=$2. part
  while [ -n "$lowest" ]; do
    part=${version%%.*}
    if [ "${part:-0}" != "${lowest%%.*}" ]; then
      [ "${part:-0}" -gt "${lowest%%.*}" ] 2>/dev/null
      return
    fi
    version=${version#*.} lowest=${lowest#*.}
  done
}

# own_backend: true if the state is in the project's folder, which is the default.
own_backend() {
  case ${PULUMI_BACKEND_URL:-} in
    "file://$PROJECT/.state") return 0 ;;
    '') ! grep -q '^backend:' "$PROJECT/Pulumi.yaml" 2>/dev/null ;;
    *) return 1 ;;
  esac
}

# pulumi_home: prints Pulumi's folder. With another backend, it is the user's own one, which contains the login.
pulumi_home() {
  if [ -n "${PULUMI_HOME:-}" ]; then
    printf '%s\n' "$PULUMI_HOME"
  elif own_backend; then
    printf '%s\n' "$CACHE/pulumi"
  else
    printf '%s\n' "$HOME/.pulumi"
  fi
}

# read_environments: reads the settings of all environment files, once for each script.
environment_list=''
read_environments() {
  [ -z "$environment_list" ] || return 0
  is_packaged || [ -d "$ROOT/node_modules/esbuild" ] || "$ROOT/tools/setup" npm
  environment_list=$(environments list "$PROJECT")
}

# environments <command> [argument]...: see environments/main.ts
environments() { node "$ROOT/start/run.js" environments "$@"; }

# environment_names: prints all environments that have a file.
environment_names() { read_environments && printf '%s\n' "$environment_list" | cut -f 1 | xargs; }

# field_of <environment> <number>: prints a field: 2 is the kind of machines, 3 the lab, 4 autolock, 5 why the file is
# invalid, 6 checkpoints, 7 confirm.
field_of() { read_environments && printf '%s\n' "$environment_list" | awk -F '\t' -v name="$1" -v field="$2" '$1 == name { print $field }'; }

# require_environment <environment>: exits if the environment has no file or an invalid one.
require_environment() {
  local problem
  read_environments
  [ -f "$PROJECT/Pulumi.$1.yaml" ] ||
    fail "there is no environment '$1' (no file Pulumi.$1.yaml)" "use one of: $(environment_names); or create that file"
  problem=$(field_of "$1" 5)
  [ -z "$problem" ] || fail "Pulumi.$1.yaml: $problem" 'correct the file, then run this again'
}

# These return true if the environment's machines are in the lab; are on AWS; are created and deleted with the
# environment; or if its managers need a key after a restart.
uses_lab() { [ "$(field_of "$1" 2)" = uml ]; }
uses_aws() { [ "$(field_of "$1" 2)" = aws ]; }
makes_machines() { case $(field_of "$1" 2) in uml | aws | virtualbox) ;; *) return 1 ;; esac; }
uses_autolock() { [ "$(field_of "$1" 4)" = yes ]; }

# must_ask <environment> [option of pulumi]...: true if the environment has `confirm`, and no option agrees beforehand.
must_ask() {
  local env=$1 option
  shift
  for option; do case $option in --yes | -y) return 1 ;; esac; done
  [ "$(field_of "$env" 7)" = yes ]
}

# subcommand <name> [argument]...: see command/main.ts
subcommand() { node "$ROOT/start/run.js" command "$@"; }

# lab_of <environment>: prints the name of its lab.
lab_of() { field_of "$1" 3; }

# go_settings <folder>: makes Go store downloads and compiled packages in the folder, and build without a C compiler.
go_settings() {
  mkdir -p "$1/tmp"
  export CGO_ENABLED=0 GOWORK=off GOFLAGS='-buildvcs=false -modcacherw'
  export GOCACHE=$1/build GOMODCACHE=$1/modules GOTMPDIR=$1/tmp
}

# build_tool <folder in tools/> <module> <package in it> <target folder>: compiles a program of Pulumi, without gRPC tracing
# and debug information, which would take a tenth of the build time.
build_tool() {
  local version
  version=$(sed -n "s|^.*$2 \(v[^ ]*\).*\$|\1|p" "$ROOT/tools/$1/go.mod")
  say "compiling $2/$3 $version"
  (cd "$ROOT/tools/$1" && go build -v -trimpath -tags osusergo,grpcnotrace -gcflags=all=-dwarf=false \
    -ldflags "-s -w -X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=$version" -o "$4/" "$2/$3") ||
    fail "$2/$3 $version could not be built from Go modules" \
      "see above; if modules can't be downloaded, set GOPROXY to a reachable Go module proxy, or install Pulumi and add it to PATH"
}
