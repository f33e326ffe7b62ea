# shellcheck shell=bash
find_missing
while read -r apt rpm; do
  found=installed
  [[ " ${missing[*]} " != *" $apt "* && " ${missing[*]} " != *" ${rpm:-$apt} "* ]] || found=''
  show_setting "packages.$apt" "$found" installed
done <<<"$HOST_PACKAGES"
