# shellcheck shell=bash
# write_settings FOLDER. SETTINGS: contents of their file. SSH_KEY, SSH_HOST_KEY: for a repository that is reached over SSH;
# may be empty.
write_settings() (
  folder=$1
  umask 077
  mkdir -p "$folder"
  printf '%s\n' "$SETTINGS" | install_file "$folder/settings"
  if [ -n "$SSH_KEY$SSH_HOST_KEY" ]; then
    mkdir -p "$folder/bin"
    {
      echo '#!/bin/sh'
      printf 'exec /usr/bin/ssh'
      [ -z "$SSH_KEY" ] || printf ' -i %s -o IdentitiesOnly=yes' "$folder/key"
      [ -z "$SSH_HOST_KEY" ] ||
        printf ' -o UserKnownHostsFile=%s -o HostKeyAlias=backup -o StrictHostKeyChecking=yes' "$folder/known_hosts"
      # shellcheck disable=SC2016 # for the written script
      printf ' "$@"\n'
    } | install_file "$folder/bin/ssh"
    chmod 700 "$folder/bin/ssh"
    printf '%s\n' "$SSH_KEY" | install_file "$folder/key"
    printf '%s\n' "${SSH_HOST_KEY:+backup $SSH_HOST_KEY}" | install_file "$folder/known_hosts"
  else
    rm -rf "${folder:?}"/{bin,key,known_hosts}
  fi
)
