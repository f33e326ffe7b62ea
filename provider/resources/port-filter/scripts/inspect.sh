# shellcheck shell=bash
# To find out whether the rules are active, loads them in a separate network namespace and compares both lists.

# listed_filter TOOL ID
listed_filter() {
  case $1 in
    nft) nft -s list table inet "pulumi_swarm_ports_$2" ;;
    *) "$1" -w -t mangle -S | grep -F "SWARM-$2-" ;;
  esac 2>/dev/null
}

is_filter_in_force() {
  local tool active
  for tool in "${tools[@]}"; do
    [ "$tool" != ip6tables ] || [ -e /proc/net/if_inet6 ] || continue
    # Two lists that can't be read must not count as equal.
    active=$(listed_filter "$tool" "$FILTER_ID" || true)
    [[ -n $active && $active == "$(
      { declare -f listed_filter && echo "sh $ports_folder/load; listed_filter $tool $FILTER_ID"; } |
        unshare --net bash --norc -s 2>/dev/null || true
    )" ]] || return 1
  done
}

read_ssh_connection
tools=(iptables ip6tables)
[ ! -e "$ports_folder/$FILTER_ID.nft" ] || tools=(nft)
found=$(digest rules "$(
  for tool in "${tools[@]}"; do contents "$ports_folder/$FILTER_ID.$tool"; done
  for file in "$ports_folder/load" "/etc/systemd/system/$ports_unit" "$docker_drop_in"; do contents "$file"; done
  ! needs_follower "${tools[0]}" || contents "/etc/systemd/system/$follower_unit"
)")
wanted=$(digest rules "$(
  for tool in "${tools[@]}"; do rules_for "$tool"; done
  printf '%s\n' "$LOADER" && ports_unit_text && docker_drop_in_text
  ! needs_follower "${tools[0]}" || follower_unit_text
)")
[ -z "$found" ] || is_filter_in_force || found+=', not in force'
show_setting publishedPorts "$found" "$wanted"
