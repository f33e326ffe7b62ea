# shellcheck shell=sh
# Runs after install-wanted.sh: installs Docker's packages with apt, and completes an interrupted installation.
# PACKAGES: names. CONFLICTS: installed packages to remove; their data is kept. VERSION: pin, a version or the beginning
# of one; empty for the newest. Pinned packages are held. ACTION: install; hold, which only excludes the packages from
# updates; unhold, which reverts that; or download, which changes no installed package, fails if the version is not
# available, and unpacks the new dockerd, which daemon.sh then uses to validate daemon.json.
set -eu
PATH=$PATH:/usr/sbin:/sbin
AT='='

# Prints the newest version of a package that matches the pin, or nothing. An epoch is compared only if the pin has one.
pinned() {
  apt-cache madison "$1" | awk -F ' *[|] *' -v pin="$VERSION" '
    { version = $2; if (pin !~ /:/) sub(/^[0-9]+:/, "", version) }
    index(version, pin) == 1 && substr(version, length(pin) + 1, 1) !~ /[0-9]/ { print $2; exit }'
}

versions() { apt-cache madison "$1" | awk -F ' *[|] *' '{ print $2 }'; }

# Docker only recommends the package that loads its AppArmor profile. On kernels with AppArmor, Docker of Debian 12
# starts no container without it, and later versions run containers unconfined. A private repository may not contain it.
lacks_apparmor() {
  [ "$(cat /sys/module/apparmor/parameters/enabled 2>/dev/null)" = Y ] && ! command -v apparmor_parser >/dev/null &&
    [ -n "$(versions apparmor)" ]
}

# Docker does not install the certificate authorities either: without them, dockerd trusts no public registry.
lacks_authorities() { [ ! -s /etc/ssl/certs/ca-certificates.crt ] && [ -n "$(versions ca-certificates)" ]; }

# Installs and removes in one step, so that a failure can't leave the machine without any Docker.
install() { # options of apt-get
  list=$(wanted) || return 1
  for package in $CONFLICTS; do list="$list $package-"; done
  ! lacks_apparmor || list="$list apparmor"
  ! lacks_authorities || list="$list ca-certificates"
  # shellcheck disable=SC2086 # a list of packages
  apt_get install --no-install-recommends --allow-downgrades --allow-change-held-packages "$@" $list
}

# shellcheck disable=SC2086,SC2016 # a list of packages; the fields are dpkg's
held() { dpkg-query -W -f '${db:Status-Want} ${Package}\n' $PACKAGES 2>/dev/null | sed -n 's/^hold //p'; }

hold_packages() { printf '%s hold\n' "$@" | dpkg --set-selections; }

# An upgrade that failed halfway may leave packages that break each other. apt can't repair that while they are held.
release_if_broken() {
  # shellcheck disable=SC2086 # a list of packages
  [ -z "$were_held" ] || apt-get -s check >/dev/null 2>&1 || patiently apt-mark -q unhold $were_held
}

# Unpacks the new dockerd. If that is not easily possible, the current one has to validate the file.
unpack_dockerd() {
  next=/var/cache/pulumi-swarm
  rm -rf "$next"
  mkdir -p "$next"
  cd "$next"
  for package in $(wanted); do
    # apt has stored downloaded packages in its archive; packages of a local repository have to be fetched.
    cp /var/cache/apt/archives/"${package%%=*}"_"$(echo "${package#*=}" | sed 's/:/%3a/g')"_*.deb . 2>/dev/null ||
      apt-get -q download "$package" >/dev/null 2>&1 || continue
    for archive in *.deb; do dpkg-deb --fsys-tarfile "$archive" | tar -xf - --wildcards './usr/*bin/dockerd' 2>/dev/null || true; done
    rm -f ./*.deb
    # Usually the first package contains dockerd. The others are large.
    for dockerd in usr/*bin/dockerd; do [ ! -e "$dockerd" ] || return 0; done
  done
}

# When docker.io is removed, it leaves this script in Docker's data, and a later purge runs it: that deletes all volumes,
# whichever Docker has them by then. Source: the scripts prerm and postrm of Ubuntu's package.
WIPE=nuke-graph-directory.sh

make_purge_harmless() {
  # The package only copies a script that is executable.
  [ ! -e /usr/share/docker.io/contrib/$WIPE ] || chmod a-x /usr/share/docker.io/contrib/$WIPE
  # A purge also removes the link that starts Docker at boot, which the new package shares. This second one stays.
  mkdir -p /etc/systemd/system/default.target.wants
  ln -sf /lib/systemd/system/docker.service /etc/systemd/system/default.target.wants/
}

prepare_swap() {
  case " $CONFLICTS " in *' docker.io '*) make_purge_harmless ;; esac
  # Ubuntu's package doesn't stop the socket. Without its file, that stays active, but has nothing to hand to the next
  # dockerd (docker/docker-ce-packaging, issue 851).
  systemctl stop docker.socket docker 2>/dev/null || true
}

start_engine() {
  if ! systemctl is-active -q docker; then
    systemctl reset-failed docker docker.socket 2>/dev/null || true
    systemctl restart docker.socket 2>/dev/null || true
  fi
  systemctl enable -q --now docker
}

case $ACTION in
  download)
    { first=$(install --download-only 2>&1 >&3); } 3>&1 || case $? in
      "$STILL_LOCKED") printf '%s\n' "$first" >&2 && exit 1 ;;
      *) apt_get update && install --download-only || exit ;;
    esac
    unpack_dockerd
    exit
    ;;
  hold)
    hold
    exit
    ;;
  unhold)
    # shellcheck disable=SC2086 # a list of packages
    patiently apt-mark -q unhold $PACKAGES
    exit
    ;;
esac

begin_change

keep_holds
release_if_broken
[ -z "$CONFLICTS" ] || prepare_swap
with_repairs install || {
  status=$?
  [ -z "$CONFLICTS" ] || start_engine >/dev/null 2>&1 || true
  exit "$status"
}
rm -f /var/lib/docker/$WIPE
hold
# Debian's packages do both themselves, and the check is faster than a repeated command.
if [ ! -e /etc/systemd/system/multi-user.target.wants/docker.service ] || ! systemctl is-active -q docker; then
  start_engine
fi
finish_change
