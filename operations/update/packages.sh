# shellcheck shell=sh
# Updates the packages of an operating system with apt or dnf. ACTION: look, which only refreshes the lists of packages;
# download; or update, which also completes an interrupted update. Held packages keep their version.
# Prints `package <name> <new version>` for each package with a newer version, and `reboot <package>` for each reason to
# reboot.
set -eu
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_MODE=a LC_ALL=C
PATH=$PATH:/usr/sbin:/sbin

# Packages whose old version stays in use until the next boot: those of dnf's needs-restarting, and their names in Debian.
REBOOT='^(linux-image-.+|kernel|kernel-core|kernel-rt|libc6|glibc|linux-firmware|firmware-.+|systemd|udev|dbus|dbus-broker|dbus-daemon|microcode_ctl|(amd64|intel)-microcode)$'

apt_get() { apt-get -q -y -o DPkg::Lock::Timeout=300 -o Dpkg::Options::=--force-confold "$@"; }

if command -v apt-get >/dev/null; then
  newer() { apt-get -s upgrade --with-new-pkgs | sed -n 's/^Inst \([^ ]*\) \(\[[^]]*\] \)\{0,1\}(\([^ )]*\).*/\1 \3/p'; }
  refresh() { apt_get update; }
  # After a power cut during an installation, apt-get refuses to work until dpkg has finished it, which `update` does.
  download() { [ -n "$(ls /var/lib/dpkg/updates)$(dpkg --audit)" ] || apt_get upgrade --with-new-pkgs --download-only; }
  update() {
    # If this fails, apt-get waits for a package manager that is running, or reports the problem.
    dpkg --configure -a --force-confold || true
    apt_get upgrade --with-new-pkgs --fix-broken --no-remove
  }
  # Prints the time of installation, in seconds since 1970, and the name of each package.
  installed() { find /var/lib/dpkg/info -name '*.list' -printf '%T@ %f\n' | sed 's/\.[0-9]* / /; s/\(:[a-z0-9]*\)\{0,1\}\.list$//'; }
elif command -v dnf >/dev/null; then
  # Exit status 100 means that there are updates. Packages that replace others are listed again below a heading.
  newer() {
    list=$(dnf -q check-update) || [ $? = 100 ]
    printf '%s\n' "$list" | awk '/^Obsoleting/ { exit } NF == 3 { sub(/\.[^.]*$/, "", $1); print $1, $2 }'
  }
  refresh() { dnf -q makecache --refresh; }
  download() { dnf -y upgrade --downloadonly; }
  update() { dnf -y upgrade; }
  installed() { rpm -qa --qf '%{INSTALLTIME} %{NAME}\n'; }
else
  echo 'it has neither apt nor dnf' >&2
  exit 1
fi

due() {
  [ ! -e /run/reboot-required ] || echo 'reboot reboot-required'
  installed | awk -v booted="$(sed -n 's/^btime //p' /proc/stat)" -v pattern="$REBOOT" '
    $1 > booted && $2 ~ pattern { print "reboot", $2 }'
}

case $ACTION in
  look)
    refresh >&2
    newer | awk -v pattern="$REBOOT" '{ print "package", $0 } $1 ~ pattern { print "reboot", $1 }'
    due
    ;;
  download) download >&2 ;;
  update)
    update >&2
    due
    ;;
esac
