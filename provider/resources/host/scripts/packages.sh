# shellcheck shell=bash
# Installs the missing packages of HOST_PACKAGES from the machine's own repositories. Runs after package-manager.sh and
# missing-packages.sh.
begin 'install packages'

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
  if ! output=$("${install[@]}" "${missing[@]}" 2>&1); then
    # failureIn in set-up.ts recognizes this cause, and replaces it by the errors in the output.
    printf '%s\n' "$output" >&2
    stop 'the package manager has failed' 'see the lines above'
  fi
fi
