# shellcheck shell=bash
# Compares the files of the filter FILTER_ID with the wanted ones, and with the rules in the kernel.
read_ssh_connection
tools=(iptables ip6tables)
[ ! -e "$ports_folder/$FILTER_ID.nft" ] || tools=(nft)
found=$(digest rules "$(
  for tool in "${tools[@]}"; do contents "$ports_folder/$FILTER_ID.$tool"; done
  for file in "$ports_folder/load" "/etc/systemd/system/$ports_unit" "$docker_drop_in"; do contents "$file"; done
  contents "/etc/systemd/system/$(restarter_of "$ports_unit")"
  ! needs_follower "${tools[0]}" || contents "/etc/systemd/system/$(follower_of "$ports_unit")"
)")
wanted=$(digest rules "$(
  for tool in "${tools[@]}"; do rules_for "$tool"; done
  printf '%s\n' "$LOADER" && ports_unit_text && docker_drop_in_text && restarter_text "$ports_unit"
  ! needs_follower "${tools[0]}" || follower_text "$ports_unit"
)")
[ -z "$found" ] || sh "$ports_folder/load" --check 2>/dev/null || found+=', not in force'
[ -z "$found" ] || has_stop_hooks "$ports_unit" || found+=', lost when another firewall stops'
show_setting publishedPorts "$found" "$wanted"
