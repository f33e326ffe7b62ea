# shellcheck shell=bash
# Allows SSH between all hosts for selected users. SSH_USERS: their names. SSH_PUBLIC_KEYS and SSH_PRIVATE_KEYS
# (base64): their keys, in the same order. SSH_FROM: addresses from which the keys are accepted. SSH_CONFIG: settings of
# the SSH client. SSH_KNOWN_HOSTS: the host keys of all hosts.
begin 'set up SSH between the hosts'
users=() former=()
[ -z "$SSH_USERS" ] || mapfile -t users <<<"$SSH_USERS"
mapfile -t public_keys <<<"$SSH_PUBLIC_KEYS"
mapfile -t private_keys <<<"$SSH_PRIVATE_KEYS"

# user_files: creates the files in the home folder of a user, or removes them if there is no key.
user_files() {
  cd "$HOME" || return
  mkdir -p .ssh
  if [ -n "$private_key" ]; then
    printf '%s' "$private_key" | base64 -d | install_file "$key_file"
  else
    rm -f "$key_file"
  fi
  install_block .ssh/authorized_keys 'hosts of the swarm' "$authorized"
  install_block .ssh/config 'hosts of the swarm' "$config"
}

# as_user NAME: runs user_files as the user: root must not trust the home folder, and may not be able to write to it.
as_user() {
  {
    declare -f install_file install_block user_files
    declare -p private_key authorized config key_file
    printf '%s\n' 'set -euo pipefail' 'umask 077' user_files
  } | HOME=$(home_of "$1") setpriv --reuid="$(id -u "$1")" --regid="$(id -g "$1")" --clear-groups bash --norc -s
}

for user in "${users[@]}"; do
  id "$user" >/dev/null 2>&1 ||
    stop "there is no user $user on this machine" "create it (useradd -m $user), or remove it from hosts.sshKeys"
  [ -d "$(home_of "$user")" ] || stop "user $user has no home folder on this machine" "create it: mkhomedir_helper $user"
done
[ ${#users[@]} -eq 0 ] || command -v ssh >/dev/null ||
  stop 'ssh is not installed on this machine' 'add openssh-client (openssh-clients with dnf) to hosts.packages'

[ ! -e "$record" ] || mapfile -t -s 1 former <"$record"
[ ${#users[@]} -eq 0 ] || mkdir -p "${record%/*}"
for user in "${former[@]}"; do
  if [[ " ${users[*]} " != *" $user "* ]]; then
    private_key='' authorized='' config=''
    [ ! -d "$(home_of "$user" || true)" ] || as_user "$user"
  fi
done
install_lines "$record" '# Users of hosts.sshKeys' "${users[@]}"
for index in "${!users[@]}"; do
  private_key=${private_keys[index]}
  authorized="from=\"$SSH_FROM\" ${public_keys[index]}"
  config=$SSH_CONFIG
  as_user "${users[index]}"
done
install_block /etc/ssh/ssh_known_hosts 'hosts of the swarm' "$SSH_KNOWN_HOSTS"
