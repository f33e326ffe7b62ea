# shellcheck shell=bash
# Finds missing packages. HOST_PACKAGES: lines of names; if a package has different names in apt and rpm, its line
# contains both.

# Prints the names of all installed packages, and the other names that they provide (Provides).
apt_installed() {
  dpkg-query -W -f '${db:Status-Status} ${Package}, ${Provides}\n' |
    sed -n 's/^installed //; T; s/ ([^)]*)//g; s/, */\n/g; p'
}

# find_missing: sets `missing` to the packages that are not installed, by their names in this machine's package manager.
find_missing() {
  local packages package installed
  missing=()
  mapfile -t packages <<<"$HOST_PACKAGES"
  if command -v apt-get >/dev/null; then
    installed=$(apt_installed)
    for package in "${packages[@]%% *}"; do
      grep -qxF "$package" <<<"$installed" || missing+=("$package")
    done
  else
    for package in "${packages[@]##* }"; do
      rpm -q --quiet --whatprovides "$package" 2>/dev/null || missing+=("$package")
    done
  fi
}
