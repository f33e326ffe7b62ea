# shellcheck shell=bash
# Runs after own-connection.sh. To find out whether the rules are active, loads them in a separate network namespace and
# compares both lists.

# listed TOOL: prints the active rules. Ignores members while a former member still has access (firewall.sh).
listed() {
  case $1 in
    nft) nft -s list table inet pulumi_swarm ;;
    *) "$1" -w -S "$chain" && "$1" -w -S "$chain-MEMBERS" ;;
  esac 2>/dev/null | if systemctl is-active --quiet pulumi-swarm-firewall-grace.timer; then
    sed -e '/elements = {/,/}/d' -e "/^-A $chain-MEMBERS -s/d"
  else
    cat
  fi
}

# listed_elsewhere TOOL FILE
listed_elsewhere() {
  {
    declare -f listed
    printf '%s\n' "chain=$chain"
    case $1 in nft) echo "nft -f $2" ;; *) echo "$1-restore -w --noflush $2" ;; esac
    echo "listed $1"
  } | unshare --net bash --norc -s 2>/dev/null
}

is_in_force() {
  local pair tool file active
  for pair in nft:rules.nft iptables:rules.v4 ip6tables:rules.v6; do
    IFS=: read -r tool file <<<"$pair"
    file=$firewall_folder/$file
    [ -e "$file" ] || continue
    # Two lists that can't be read must not count as equal.
    active=$(listed "$tool" || true)
    [[ -n $active && $active == "$(listed_elsewhere "$tool" "$file" || true)" ]] || return 1
    [ "$tool" = nft ] || "$tool" -w -C INPUT -j "$chain" 2>/dev/null || return 1
  done
}

found='' wanted=''
[ ! -d "$firewall_folder" ] ||
  found=$(digest rules "$(for file in nft v4 v6; do contents "$firewall_folder/rules.$file"; done)")
if [ "$FIREWALL" = yes ]; then
  read -r ssh_client _ _ ssh_port < <(ssh_connection)
  if [ -e "$firewall_folder/rules.v4" ]; then
    wanted=$(with_ssh <<<"$IPTABLES_RULES" && { [ ! -e /proc/net/if_inet6 ] || with_ssh <<<"$IP6TABLES_RULES"; })
  else
    wanted=$(with_ssh <<<"$NFTABLES_RULES")
  fi
fi
if [ -n "$found" ]; then
  is_in_force || found+=', not in force'
  [ -e "/etc/systemd/system/$firewall_unit" ] || found+=' until the next boot'
  # The unit of 0.1.0 keeps firewalld from restarting.
  ! { command -v firewall-cmd >/dev/null && grep -qs '^PartOf=' "/etc/systemd/system/$firewall_unit"; } ||
    found+=', with an outdated unit'
  if [ -e "$firewall_folder/rules.v4" ] && needs_follower iptables && ! has_follower "$firewall_unit"; then
    found+=', lost when firewalld reloads'
  fi
  # shellcheck disable=SC2086 # a list of units
  if ! has_stop_hooks "$firewall_unit" && grep -qx active < <(systemctl is-active $other_firewalls || true); then
    found+=', lost when another firewall stops'
  fi
fi
[ -z "$found$wanted" ] || show_setting firewall "$found" "$(digest rules "$wanted")"
