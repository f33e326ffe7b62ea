# shellcheck shell=sh
# Comes before install-apt.sh or install-dnf.sh, which define what it uses: AT, the separator between package and
# version; pinned, which prints the version of a package that matches the pin; versions, which prints all available
# versions; held, which prints those of PACKAGES that are held; and hold_packages.

# Prints each package with its pinned version, if it has a matching one. Fails if the first package, the engine, has
# none.
wanted() {
  if [ -z "$VERSION" ]; then
    echo "$PACKAGES"
    return
  fi
  engine=${PACKAGES%% *}
  for package in $PACKAGES; do
    version=$(pinned "$package")
    [ -n "$version" ] || [ "$package" != "$engine" ] || {
      echo "no $engine has version $VERSION; available: $(versions "$engine" | paste -sd' ')" >&2
      return 1
    }
    echo "$package${version:+$AT$version}"
  done
}

# A change of version releases the packages. If the script ends before `hold`, they are held as before: the next update
# of the machine would otherwise replace Docker without a drain.
keep_holds() {
  were_held=$(held)
  # shellcheck disable=SC2086 # a list of packages
  trap '[ -z "$were_held" ] || hold_packages $were_held >/dev/null 2>&1 || true' EXIT
  trap 'exit 1' HUP INT PIPE TERM
}

hold() {
  # shellcheck disable=SC2086 # a list of packages
  [ -z "$VERSION" ] || patiently hold_packages $PACKAGES
  trap - EXIT
}

# Marks a running engine as outdated, also for the run after an interruption.
begin_change() {
  due=/run/pulumi-swarm-engine-change
  [ ! -e /run/docker.pid ] || : >"$due"
}

# Restarts an outdated engine, unless its packages have done so.
finish_change() {
  [ -e "$due" ] || return 0
  [ -n "$(find /run/docker.pid -newer "$due" 2>/dev/null)" ] || systemctl restart docker
  remove_leftover_interfaces
  rm -f "$due"
}
