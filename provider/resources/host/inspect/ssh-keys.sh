# shellcheck shell=bash
# key_of USER: prints the key and settings that we have written. Runs as the user: root may have no access to a home
# folder on another server, and must not trust its contents.
key_of() {
  id "$1" >/dev/null 2>&1 && [ -d "$(home_of "$1")" ] || return 0
  {
    declare -f contents block
    printf '%s\n' 'cd' "contents $key_file" 'block .ssh/authorized_keys' 'block .ssh/config'
  } | HOME=$(home_of "$1") timeout 20 \
    setpriv --reuid="$(id -u "$1")" --regid="$(id -g "$1")" --clear-groups bash --norc -s
}

# key_state USER: a home folder on another server may not answer.
key_state() {
  local key
  if key=$(key_of "$1"); then digest key "$key"; else echo unknown; fi
}

users=() former=()
[ -z "$SSH_USERS" ] || mapfile -t users <<<"$SSH_USERS"
[ ! -e "$record" ] || mapfile -t -s 1 former <"$record"
mapfile -t public_keys <<<"$SSH_PUBLIC_KEYS"
mapfile -t private_keys <<<"$SSH_PRIVATE_KEYS"
for index in "${!users[@]}"; do
  wanted=$(base64 -d <<<"${private_keys[index]}" && printf '%s\n' "from=\"$SSH_FROM\" ${public_keys[index]}" "$SSH_CONFIG")
  show_setting "sshKeys.${users[index]}" "$(key_state "${users[index]}")" "$(digest key "$wanted")"
done
for user in "${former[@]}"; do
  is_among "$user" "${users[@]}" || show_setting "sshKeys.$user" "$(key_state "$user")" ''
done
show_digests sshKeys 'keys of hosts' "$(block /etc/ssh/ssh_known_hosts)" "$SSH_KNOWN_HOSTS"
