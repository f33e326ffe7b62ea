# shellcheck shell=sh
# Runs after package-manager.sh: installs the plugin buildx, which the docker command needs for BuildKit since version 23.
# Docker's own packages are not changed: that would restart the engine without a drain.
PATH=$PATH:/usr/sbin:/sbin

install_with_apt() {
  plan=$(apt-get -s install --no-install-recommends "$package") || return
  if printf '%s\n' "$plan" | grep -Eq '^(Remv |Inst (docker|containerd|runc)[^ ]* \[)'; then
    echo "$package does not fit the installed packages of Docker" >&2
    return 1
  fi
  apt_get install --no-install-recommends "$package"
}

package=docker-buildx
if dpkg-query -S "$(command -v docker)" 2>/dev/null | grep -q '^docker-ce-cli:' || rpm -q docker-ce-cli >/dev/null 2>&1; then
  package=docker-buildx-plugin
fi
echo "installing $package"
if command -v apt-get >/dev/null; then
  install_with_apt 2>/dev/null || { finish_interrupted && apt_get update && install_with_apt; } || exit
else
  patiently dnf -y install --setopt=install_weak_deps=False \
    --exclude='docker,docker-ce,docker-ce-cli,docker-cli,moby-engine,containerd*,runc' "$package" || exit
fi
docker buildx version >/dev/null
