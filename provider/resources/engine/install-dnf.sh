# shellcheck shell=sh
# Runs after install-wanted.sh: installs Docker's packages with dnf, version 4 or 5, and completes an interrupted
# installation. Variables as in install-apt.sh. Does not unpack the new dockerd: the current one validates daemon.json.
set -eu
PATH=$PATH:/usr/sbin:/sbin
AT=-

# Prints the newest version of a package that matches the pin, or nothing. An epoch is compared only if the pin has one.
pinned() {
  dnf -q repoquery --qf '%{epoch}:%{version}-%{release}\n' "$1" | awk -v pin="$VERSION" '
    { version = $0; if (pin !~ /:/) sub(/^[0-9]+:/, "", version) }
    index(version, pin) == 1 && substr(version, length(pin) + 1, 1) !~ /[0-9]/' | sort -V | tail -n 1
}

versions() { dnf -q repoquery --qf '%{version}-%{release}\n' "$1" | grep . | sort -Vr; }

# dnf installs an older version with the same command.
install() { # options of dnf
  list=$(wanted) || return 1
  # The certificate authorities that dockerd needs to trust registries.
  rpm -q ca-certificates >/dev/null 2>&1 || list="$list ca-certificates"
  # shellcheck disable=SC2086 # a list of packages
  patiently dnf -y install --allowerasing --setopt=install_weak_deps=False "$@" $list
}

# Version 4 lists `name-epoch:version-release`, version 5 `Package name: name`. Holds are read and written without the
# repositories, as an unreachable one may be why a change has failed.
held() {
  list=$(dnf -q --disablerepo='*' versionlock list 2>/dev/null) || return 0
  for package in $PACKAGES; do
    ! printf '%s\n' "$list" | grep -qE "^($package-[0-9]|Package name: $package\$)" || echo "$package"
  done
}

hold_packages() { dnf -q --disablerepo='*' versionlock add "$@"; }

# Other versions of a held package are hidden until it is released.
release_packages() {
  keep_holds
  # shellcheck disable=SC2086 # a list of packages
  [ -z "$were_held" ] || patiently dnf -q --disablerepo='*' versionlock delete $were_held >/dev/null
}

# In version 4, the command is in a separate package.
[ -z "$VERSION" ] || dnf -q --disablerepo='*' versionlock list >/dev/null 2>&1 ||
  patiently dnf -y install 'dnf-command(versionlock)'

case $ACTION in
  hold)
    hold
    exit
    ;;
  unhold)
    # shellcheck disable=SC2086 # a list of packages
    dnf -q versionlock delete $PACKAGES
    exit
    ;;
  download)
    release_packages
    install --downloadonly
    exit
    ;;
esac

begin_change
release_packages
# Not all packages declare their conflicts. Their dependencies are kept, as other packages may use them.
# shellcheck disable=SC2086 # a list of packages
[ -z "$CONFLICTS" ] || patiently dnf -y remove --setopt=clean_requirements_on_remove=False $CONFLICTS
install
hold
systemctl enable -q --now docker
finish_change
