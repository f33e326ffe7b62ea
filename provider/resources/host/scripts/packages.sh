# shellcheck shell=bash disable=SC2154 # missing-packages.sh sets `missing`
# Installs the missing packages of HOST_PACKAGES from the machine's own repositories. Runs after package-manager.sh and
# missing-packages.sh.
begin 'install packages'

# why: prints the errors of the package manager on one line; without any, the end of its output. apt only warns of a
# mirror that it can't reach, which is the cause if the others lack a package.
why() {
  {
    sed -n '/^W: Failed to fetch/ { s/^W/E/p; q; }' <<<"$output"
    grep -E '^(E:|Error)|No match' <<<"$output" || tail -n 3 <<<"$output"
  } | awk '!seen[$0]++ && ++shown <= 3' | paste -sd ';'
}

find_missing
if command -v apt-get >/dev/null; then
  install=(with_repairs apt_get install --no-install-recommends)
else
  install=(patiently dnf -q -y install)
  command -v dnf >/dev/null ||
    stop 'there is neither apt nor dnf' 'install the packages by hand, and remove them from the environment file'
fi
if [ ${#missing[@]} -gt 0 ]; then
  printf '%s: installing %s\n' "$MACHINE" "${missing[*]}"
  output=$("${install[@]}" "${missing[@]}" 2>&1) || case $?:$output in
    "$STILL_LOCKED":*) stop "$(why)" 'another apt is running on the machine; run it again when it has finished' ;;
    *'repair would remove'*) stop "$(why)" 'install what they need or remove them, then run it again' ;;
    *) stop "$(why)" 'check the names of the packages, and the network, DNS and repositories' ;;
  esac
fi
