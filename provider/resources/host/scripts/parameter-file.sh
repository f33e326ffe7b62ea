# shellcheck shell=bash
# find_parameter_file NAME: sets `file`. Dots and slashes change places, see sysctl.d(5).
find_parameter_file() {
  file=${1//\//$'\n'}
  file=${file//.//}
  file=/proc/sys/${file//$'\n'/.}
}

# single_space VARIABLE TEXT: sets it to the text with single spaces between words, as the kernel separates some values by
# tabs.
single_space() {
  local list
  read -r -d '' -a list <<<"$2" || true
  printf -v "$1" %s "${list[*]}"
}
