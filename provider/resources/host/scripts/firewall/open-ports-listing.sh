# shellcheck shell=bash
# Lists our rules in ufw and firewalld, and the wanted ones. UFW_RULES, FIREWALLD_RULES: lines of rules. UFW_COMMENT,
# FIREWALLD_PRIORITY: what each of them contains. OWN_ADDRESS: the advertise address of this machine.

ufw_found() { ufw show added | sed -n "s/^ufw \(.* $UFW_COMMENT\)\$/\1/p"; }

ufw_wanted() { printf '%s\n' "$UFW_RULES"; }

# firewalld_listed [--permanent]: prints lines of a zone and a rule.
firewalld_listed() {
  firewall-cmd "$@" --list-all-zones |
    awk -v mark="$FIREWALLD_PRIORITY" '/^[^ \t]/ { zone = $1 } $1 == "rule" && $2 == mark { $1 = $1; print zone, $0 }'
}

# Its rules count twice: those in force, and those for the next boot.
firewalld_found() { firewalld_listed | sed 's/^/now /' && firewalld_listed --permanent | sed 's/^/permanent /'; }

# The rules belong in the zone of the interface that other nodes reach. One without a zone is in the default zone.
firewalld_wanted() {
  local device='' zone when
  [ -n "$FIREWALLD_RULES" ] || return 0
  [ -z "$OWN_ADDRESS" ] || device=$(ip -oneline address show to "$OWN_ADDRESS" | awk 'NR == 1 { print $2 }') || return
  { [ -n "$device" ] && zone=$(firewall-cmd --get-zone-of-interface="$device" 2>/dev/null); } ||
    zone=$(firewall-cmd --get-default-zone) || return
  for when in now permanent; do awk -v prefix="$when $zone" '{ print prefix, $0 }' <<<"$FIREWALLD_RULES"; done
}

# read_rules FIREWALL: sets `found_rules` and `wanted_rules`.
read_rules() {
  if ! found_rules=$("$1_found" | sort) || ! wanted_rules=$("$1_wanted" | sort); then
    stop "the rules of $1 are unknown: they can't be listed" "check that $1 works, or remove hosts.openSwarmPorts"
  fi
}
