# shellcheck shell=bash
# Removes the firewall if FIREWALL is no. Also provides functions to remove the rules of one tool.
begin 'remove the firewall'

remove_nftables() {
  [ -e "$firewall_folder/rules.nft" ] || return 0
  nft delete table inet pulumi_swarm 2>/dev/null || true
  rm "$firewall_folder/rules.nft"
}

remove_iptables() {
  local tool
  for tool in iptables:rules.v4 ip6tables:rules.v6; do
    [ -e "$firewall_folder/${tool#*:}" ] || continue
    "${tool%:*}" -w -D INPUT -j "$chain" 2>/dev/null || true
    for name in "$chain" "$chain-MEMBERS"; do "${tool%:*}" -w -F "$name" 2>/dev/null || true; done
    for name in "$chain" "$chain-MEMBERS"; do "${tool%:*}" -w -X "$name" 2>/dev/null || true; done
    rm "$firewall_folder/${tool#*:}"
  done
}

# The folder is removed last, so that an interrupted removal is repeated.
if [ "$FIREWALL" = no ] && [ -d "$firewall_folder" ]; then
  systemctl stop pulumi-swarm-firewall-grace.timer 2>/dev/null || true
  remove_rules_unit "$firewall_unit"
  systemctl daemon-reload
  remove_nftables
  remove_iptables
  rm -r "$firewall_folder"
fi
