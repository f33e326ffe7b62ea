# shellcheck shell=bash
# Runs after open-ports-listing.sh. An active firewall without rules is shown too, so that a refresh notices one that
# was switched on later.
for firewall in $(active_firewalls); do
  read_rules "$firewall"
  found=$(digest rules "$found_rules") wanted=$(digest rules "$wanted_rules")
  show_setting "openSwarmPorts.$firewall" "${found:-no rules}" "${wanted:-no rules}"
done
