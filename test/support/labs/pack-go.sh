#!/usr/bin/env bash
# pack-go.sh ARCHITECTURE MODULE [cold]: prints a tar archive with as much of this computer's Go as it takes to build the module.
# Without `cold`, the standard library is compiled already, as a lab machine takes minutes for it.
set -euo pipefail

export CGO_ENABLED=0 GOARCH=$1
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
tools=pkg/tool/linux_$GOARCH
mkdir -p "$root/cache" "$root/go/bin" "$root/go/$tools"
install -D /dev/null "$root/etc/ssl/certs/ca-certificates.crt"

mapfile -t packages < <(go -C "$2" list -deps -f '{{if .Standard}}{{.ImportPath}}{{end}}')
[ "${3:-}" = cold ] || GOCACHE=$root/cache go -C "$2" build -trimpath -buildvcs=false -o /dev/null

cd "$(go env GOROOT)"
find -L VERSION go.env src/go.mod src/vendor/modules.txt src/runtime/cgo/abi_*.h pkg/include "${packages[@]/#/src/}" \
  -maxdepth 1 -type f ! -name '*_test.go' -exec cp --parents -t "$root/go" {} +
if [ "$GOARCH" = "$(go env GOHOSTARCH)" ]; then
  cp --parents -t "$root/go" bin/go "$tools"/{asm,compile,link}
else
  go build -ldflags '-s -w' -o "$root/go/$tools" cmd/{asm,compile,link,go}
  mv "$root/go/$tools/go" "$root/go/bin"
fi
tar -C "$root" -cf - cache etc go
