# shellcheck shell=sh
# Updates the packages of an operating system with apt or dnf. ACTION: look, which only refreshes the lists of packages;
# download; or update, which also completes an interrupted update. Held packages keep their version.
# Runs after package-manager.sh.
# Prints `package <name> <new version>` for each package with a newer version, `held <name>` for each that doesn't get
# its newer version, and `reboot <package>` for each reason to reboot.
# sh has no pipefail: output is stored before it is filtered, so that a failure isn't taken for an empty list.
set -eu
PATH=$PATH:/usr/sbin:/sbin

# Packages whose old version stays in use until the next boot: those of dnf's needs-restarting, and their names in Debian.
REBOOT='^(linux-image-.+|kernel|kernel-core|kernel-rt|libc6|glibc|linux-firmware|firmware-.+|systemd|udev|dbus|dbus-broker|dbus-daemon|microcode_ctl|(amd64|intel)-microcode)$'

if command -v apt-get >/dev/null; then
  # Prints `package` and `held` lines. An interrupted installation may have left broken dependencies.
  newer() {
    list=$(apt-get -s upgrade --with-new-pkgs --fix-broken) || return
    printf '%s\n' "$list" | sed -n 's/^Inst \([^ ]*\) \(\[[^]]*\] \)\{0,1\}(\([^ )]*\).*/package \1 \3/p'
    printf '%s\n' "$list" | awk '!/^ / { held = /kept back|deferred/; next } held { for (i = 1; i <= NF; i++) print "held", $i }'
  }
  # By default, apt only warns of a mirror that it can't reach.
  refresh() { apt_get -o APT::Update::Error-Mode=any update; }
  # After a power cut during an installation, apt-get refuses to work until dpkg has finished it, which `update` does.
  download() { [ -n "$(ls /var/lib/dpkg/updates)$(dpkg --audit)" ] || apt_get upgrade --with-new-pkgs --download-only; }
  update() {
    # The node is drained: now is the time to restart the services that use an old library.
    unset NEEDRESTART_SUSPEND
    export NEEDRESTART_MODE=a
    finish_interrupted
    apt_get upgrade --with-new-pkgs --fix-broken --no-remove
  }
  # Prints the time of installation, in seconds since 1970, and the name of each package.
  installed() {
    list=$(find /var/lib/dpkg/info -name '*.list' -printf '%T@ %f\n') || return
    printf '%s\n' "$list" | sed 's/\.[0-9]* / /; s/\(:[a-z0-9]*\)\{0,1\}\.list$//'
  }
elif command -v dnf >/dev/null; then
  # A repository may be set to count as empty while it can't be reached.
  strict_dnf() { patiently dnf --setopt=skip_if_unavailable=False --setopt='*.skip_if_unavailable=False' "$@"; }
  # Exit status 100 means that there are updates. Packages that replace others are listed again below a heading. After a
  # long name, the entry continues on the next line.
  check_update() {
    list=$(strict_dnf -q "$@" check-update) || [ $? = 100 ] || return
    printf '%s\n' "$list" | awk '/^Obsoleting/ { exit } /^ / { $0 = begun $0 } { begun = NF < 3 ? $0 : "" }
      NF == 3 { sub(/\.[^.]*$/, "", $1); print $1, $2 }'
  }
  newer() {
    allowed=$(check_update) || return
    # dnf 4 calls all repositories `all`, and dnf 5 `*`.
    all=$(check_update --setopt='disable_excludes=all,*' --disableplugin=versionlock) || return
    printf '%s\n' "$allowed" - "$all" | awk '$0 == "-" { held = 1 } NF == 2 && !seen[$1]++ { print held ? "held " $1 : "package " $0 }'
  }
  refresh() { strict_dnf -q makecache --refresh; }
  download() { strict_dnf -y upgrade --downloadonly; }
  update() { strict_dnf -y upgrade; }
  installed() { rpm -qa --qf '%{INSTALLTIME} %{NAME}\n'; }
else
  echo 'it has neither apt nor dnf' >&2
  exit 1
fi

due() {
  if [ -s /run/reboot-required.pkgs ] && [ -e /run/reboot-required ]; then
    sed 's/^/reboot /' /run/reboot-required.pkgs
  elif [ -e /run/reboot-required ]; then
    echo 'reboot /run/reboot-required'
  fi
  if ! booted=$(grep '^btime ' /proc/stat) || ! times=$(installed); then
    echo "it is unknown whether it has to reboot: the times of its boot and of its installations can't be read" >&2
    exit 1
  fi
  # A container boots later than its kernel. systemd writes this file then.
  [ ! -f /run/systemd/container ] || booted=$(stat -c %Y /run/systemd/container)
  printf '%s\n' "$times" | awk -v booted="${booted#btime }" -v pattern="$REBOOT" '
    $1 > booted && $2 ~ pattern { print "reboot", $2 }'
}

case $ACTION in
  look)
    refresh >&2
    found=$(newer)
    printf '%s\n' "$found" | awk -v pattern="$REBOOT" '{ print } $1 == "package" && $2 ~ pattern { print "reboot", $2 }'
    due
    ;;
  download) download >&2 ;;
  update)
    update >&2
    # dnf may skip packages with broken dependencies, and still succeed.
    found=$(newer)
    printf '%s\n' "$found" | sed 's/^package /held /'
    due
    ;;
esac
