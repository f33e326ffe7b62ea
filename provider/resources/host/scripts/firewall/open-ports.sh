# shellcheck shell=bash
# Opens the swarm's ports to the other members in ufw and firewalld, where they are active. Other rules stay. Runs after
# open-ports-listing.sh. Reloads nothing, as that would drop Docker's rules.
#
# A removed node leaves the swarm at the end of the run, and has tasks until then. So each rule that goes is replaced by
# one that ends after an hour, or at a reboot.

# only_in LINES OTHER_LINES
only_in() { comm -23 <(printf '%s\n' "$1") <(printf '%s\n' "$2") | sed '/^$/d'; }

# ufw_linger allow from ADDRESS [to any port PORTS] proto PROTOCOL: ufw's own rules can't expire.
ufw_linger() {
  local tool=iptables chain=ufw-before-input rule=(-s "$3" -p "${*: -1}")
  [[ $3 != *:* ]] || tool=ip6tables chain=ufw6-before-input
  [ "$4" = proto ] || rule+=(-m multiport --dports "$7")
  systemd-run --quiet --collect --on-active=1h "$tool" -w -D "$chain" "${rule[@]}" -j ACCEPT
  "$tool" -w -I "$chain" "${rule[@]}" -j ACCEPT
}

# ufw_rule ARGUMENT...: ufw saves a change, empties its chains and fills them again. It doesn't wait for the lock of
# iptables-legacy, which Docker takes for each container, and then leaves the chains empty: without the rule for SSH, too.
ufw_rule() {
  for _ in 1 2 3 4 5; do
    if ufw "$@" >/dev/null; then return; fi
    iptables-restore -w -n </etc/ufw/user.rules
    if ip6tables -w -S ufw6-user-input &>/dev/null; then ip6tables-restore -w -n </etc/ufw/user6.rules; fi
  done
  return 1
}

# ufw_change ADDED REMOVED
ufw_change() {
  local words
  while read -ra words; do
    [ ${#words[@]} = 0 ] || ufw_rule prepend "${words[@]//\'/}"
  done <<<"$1"
  while read -ra words; do
    [ ${#words[@]} -gt 0 ] || continue
    ufw_linger "${words[@]}"
    ufw_rule delete "${words[@]}"
  done <<<"${2// $UFW_COMMENT/}"
}

# firewalld_apply add|remove LINES OPTION...: runs one command for all rules of the same time and zone.
firewalld_apply() {
  local when zone rules
  while read -r when zone; do
    [ -n "$when" ] || continue
    mapfile -t rules < <(sed -n "s|^$when $zone |--$1-rich-rule=|p" <<<"$2")
    [ "$when" = now ] || rules+=(--permanent)
    firewall-cmd --zone="$zone" "${rules[@]}" "${@:3}" >/dev/null
  done < <(cut -d ' ' -f 1,2 <<<"$2" | uniq)
}

# firewalld_change ADDED REMOVED
firewalld_change() {
  firewalld_apply add "$1"
  firewalld_apply add "$(sed -n "/^now /s/$FIREWALLD_PRIORITY/priority=\"-1\"/p" <<<"$2")" --timeout=1h
  firewalld_apply remove "$2"
}

for firewall in $(active_firewalls); do
  begin "open the swarm's ports in $firewall"
  read_rules "$firewall"
  "${firewall}_change" "$(only_in "$wanted_rules" "$found_rules")" "$(only_in "$found_rules" "$wanted_rules")"
done
