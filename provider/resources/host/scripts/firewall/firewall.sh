# shellcheck shell=bash
# Opens the swarm's ports to its members only, in a table or chains of our own; other rules are not changed. Runs after
# own-connection.sh, firewall-paths.sh, rules-units.sh and firewall-remove.sh. NFTABLES_RULES, IPTABLES_RULES,
# IP6TABLES_RULES: the same rules for each tool. FIREWALL_MEMBERS: lines of addresses of all members.
begin 'set up the firewall'

# Sets `load` to the commands that load the rules, and `unused` to the other tool. iptables-restore also replaces them in
# one step; the jump to them is inserted at the beginning if it is missing.
use_nftables() {
  with_ssh <<<"$NFTABLES_RULES" | install_file "$firewall_folder/rules.nft"
  unused=iptables
  load=("$(command -v nft) -f $firewall_folder/rules.nft")
}

use_iptables() {
  local tool path
  unused=nftables
  load=()
  for tool in iptables:rules.v4:IPTABLES_RULES ip6tables:rules.v6:IP6TABLES_RULES; do
    IFS=: read -r tool file rules <<<"$tool"
    # Machines without IPv6 need no rules for it, and the tool would fail.
    [ "$tool" = iptables ] || [ -e /proc/net/if_inet6 ] || continue
    path=$(command -v "$tool")
    with_ssh <<<"${!rules}" | install_file "$firewall_folder/$file"
    load+=(
      "$(command -v "$tool-restore") -w --noflush $firewall_folder/$file"
      "/bin/sh -c '$path -w -C INPUT -j $chain 2>/dev/null || $path -w -I INPUT -j $chain'"
    )
  done
}

# Keeps the ports open to former members for an hour: a removed node leaves the swarm at the end of the run, and needs
# its managers for that.
let_in_former_members() {
  local address
  for address in "$@"; do
    case ${load[0]} in
      *nft*) nft add element inet pulumi_swarm "members$([[ $address == *:* ]] && echo 6 || echo 4)" "{ $address }" ;;
      *) "$([[ $address == *:* ]] && echo ip6tables || echo iptables)" -w -I "$chain-MEMBERS" -s "$address" -j RETURN ;;
    esac
  done
  systemd-run --quiet --unit=pulumi-swarm-firewall-grace --on-active=1h systemctl restart "$firewall_unit"
}

read_ssh_connection
mkdir -p "$firewall_folder"
modprobe --quiet nf_tables || true
if command -v nft >/dev/null && nft --check --file <(with_ssh <<<"$NFTABLES_RULES") 2>/dev/null; then
  use_nftables
else
  use_iptables
fi
systemctl stop pulumi-swarm-firewall-grace.timer 2>/dev/null || true
unit_text=$(rules_unit_text 'Swarm ports for members of the swarm only' "${load[@]}")
has_rules_unit "$firewall_unit" "$unit_text" || install_rules_unit "$firewall_unit" "$unit_text"
systemctl restart "$firewall_unit" || {
  stop "the rules can't be loaded: $(journalctl -b -u "$firewall_unit" -n 5 -o cat | paste -sd ' ')" \
    'find out which kernel module is missing, or remove hosts.firewall from the environment file'
}
if [ "$unused" = nftables ] && needs_follower iptables; then start_follower "$firewall_unit"; fi
# Only now, so that the ports are never open in between.
"remove_$unused"
mapfile -t former < <(grep -vxFf <(printf '%s\n' "$FIREWALL_MEMBERS") "$firewall_folder/members" 2>/dev/null || true)
[ ${#former[@]} -eq 0 ] || let_in_former_members "${former[@]}"
install_file "$firewall_folder/members" <<<"$FIREWALL_MEMBERS"
