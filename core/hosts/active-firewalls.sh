# shellcheck shell=sh
# Prints the firewalls of distributions that are switched on. Their own commands would each start Python.
active_firewalls() {
  if command -v ufw >/dev/null && grep -qs '^ENABLED=yes' /etc/ufw/ufw.conf; then printf 'ufw '; fi
  if command -v firewall-cmd >/dev/null && systemctl is-active --quiet firewalld; then printf 'firewalld '; fi
}
