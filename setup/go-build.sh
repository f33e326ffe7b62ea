# shellcheck shell=bash
# Builds programs from Go modules. To be sourced after lib.sh.

# Large packages in which `up` spends no time to speak of. They are compiled without optimization, which is quicker.
UNOPTIMIZED=(
  # Clients of clouds and of Vault
  github.com/aws github.com/Azure github.com/AzureAD cloud.google.com google.golang.org/api github.com/google
  github.com/hashicorp
  # Pulumi's subcommands, without the engine, and the reader of OpenAPI for `pulumi cloud`
  github.com/pulumi/pulumi/pkg/v3/cmd github.com/pb33f
  # Tracing
  go.opentelemetry.io github.com/uber github.com/felixge
  # Markdown on a terminal
  github.com/alecthomas github.com/charmbracelet github.com/pgavlin github.com/yuin
)

# Leaves out gRPC's tracing, and the gRPC route to Google Cloud Storage, which Pulumi reaches by HTTP.
BUILD_TAGS=osusergo,grpcnotrace,disable_grpc_modules

# go_settings <folder>: makes Go store downloads and compiled packages in the folder, and build without a C compiler.
go_settings() {
  mkdir -p "$1/tmp"
  export CGO_ENABLED=0 GOWORK=off GOFLAGS='-buildvcs=false -modcacherw'
  export GOCACHE=$1/build GOMODCACHE=$1/modules GOTMPDIR=$1/tmp
}

# build_tool <folder with go.mod, from the root> <module> <package in it> <target folder>: compiles a program, without
# debug information.
build_tool() {
  local version
  version=$(sed -n "s|^.*$2 \(v[^ ]*\).*\$|\1|p" "$ROOT/$1/go.mod")
  (cd "$ROOT/$1" && compile "$2/$3" "$version" "$4") ||
    fail "$2/$3 $version could not be built from Go modules" \
      "see above; if modules can't be downloaded, set GOPROXY to a reachable Go module proxy, or install Pulumi and add it to PATH"
}

# compile <package> <version> <target folder>
compile() {
  local name=${1##*/} flags=(-trimpath -tags "$BUILD_TAGS" -gcflags=all=-dwarf=false) prefix stale
  for prefix in "${UNOPTIMIZED[@]}"; do flags+=("-gcflags=$prefix/...=-N -l -dwarf=false"); done
  # Fewer garbage collections make the compiler faster. The limit holds for each of its processes.
  export GOGC=400 GOMEMLIMIT=1GiB
  say "downloading the Go modules of $name"
  # After an interruption, compiled packages are no longer stale.
  stale=$(go list "${flags[@]}" -deps -f '{{if .Stale}}{{.ImportPath}}{{end}}' "$1" 2> >(without_downloads >&2)) || return 1
  go build -v "${flags[@]}" -ldflags "-s -w -X github.com/pulumi/pulumi/sdk/v3/go/common/version.Version=$2" -o "$3/" "$1" 2>&1 |
    show_progress "$name" "$stale"
}

without_downloads() { sed '/^go: downloading /d'; }

# show_progress <program> <packages to compile, one a line>: reads the output of `go build -v`, which names each package
# as it begins. Other lines are errors, and come last, as only the end of the log is shown.
show_progress() {
  local line total begun=0 start=$SECONDS errors=''
  total=$(grep -c . <<<"$2") || true
  while IFS= read -r line; do
    case $line in
      '' | *[[:space:]:]*) errors=$errors$line$'\n' ;;
      *)
        say "compiling $1: $begun of $total packages$(time_left "$begun" "$total" "$((SECONDS - start))")"
        begun=$((begun + 1))
        ;;
    esac
  done
  printf '%s' "$errors" >&2
}

# time_left <packages done> <all packages> <seconds so far>: prints an estimate, once a fifth is done. Packages come
# after those that they import, and the later ones take about 1.5 times as long.
time_left() {
  if [ "$1" = 0 ] || [ "$(($1 * 5))" -lt "$2" ]; then return 0; fi
  local seconds=$((3 * $3 * ($2 - $1) / (2 * $1)))
  printf ', about %d min left' "$((seconds / 60 + 1))"
}
