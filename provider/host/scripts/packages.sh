# shellcheck shell=bash disable=SC2154 # missing-packages.sh sets `missing`
# Installs the missing packages of HOST_PACKAGES from the machine's own repositories. Runs after missing-packages.sh.
begin 'install packages'

# patiently COMMAND...: runs a command and stores its output in `output`. Waits up to 5 minutes if another package
# manager, such as the daily update, holds a lock.
patiently() {
  local tries=60
  until output=$("$@" 2>&1); do
    case $output in
      *'Could not get lock'* | *'Unable to lock'* | *'locked by another process'*) ;;
      *) return 1 ;;
    esac
    [ "$((tries -= 1))" -gt 0 ] || return 1
    sleep 5
  done
}

apt_get() { patiently apt-get -q -y -o Dpkg::Options::=--force-confold "$@"; }

# On most machines the first attempt succeeds. Otherwise completes an interrupted installation and updates the package
# lists.
apt_install() {
  # needrestart would restart other services, including Docker.
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  apt_get install --no-install-recommends "$@" && return
  patiently dpkg --configure -a --force-confold || true
  apt_get install --fix-broken --no-install-recommends || true
  apt_get update || return
  # apt only warns of a mirror that it can't reach. That is the cause if the others lack a package.
  local unreachable
  unreachable=$(sed -n '/^W: Failed to fetch/ { s/^W/E/p; q; }' <<<"$output")
  apt_get install --no-install-recommends "$@" && return
  output=${unreachable:+$unreachable$'\n'}$output
  return 1
}

# why: prints the errors of the package manager on one line; without any, the end of its output.
why() { { grep -E '^(E:|Error)|No match' <<<"$output" || tail -n 3 <<<"$output"; } | head -n 3 | paste -sd ';'; }

# dnf waits for locks by itself.
dnf_install() { output=$(dnf -q -y install "$@" 2>&1); }

find_missing
if command -v apt-get >/dev/null; then
  install=apt_install
else
  install=dnf_install
  command -v dnf >/dev/null ||
    stop 'there is neither apt nor dnf' 'install the packages by hand, and remove them from the environment file'
fi
if [ ${#missing[@]} -gt 0 ]; then
  printf '%s: installing %s\n' "$MACHINE" "${missing[*]}"
  "$install" "${missing[@]}" || stop "$(why)" 'check the names of the packages, and the network, DNS and repositories'
fi
