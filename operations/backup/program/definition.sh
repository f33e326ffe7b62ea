# shellcheck shell=bash
# Copies the definition of a volume. Its options may contain a password, so they are never arguments.

# volume_definition NAME: prints name, driver, options and labels, as the Engine API takes them.
volume_definition() {
  docker volume inspect "$1" \
    --format '{"Name":{{json .Name}},"Driver":{{json .Driver}},"DriverOpts":{{json .Options}},"Labels":{{json .Labels}}}'
}

# create_volume: creates the volume whose definition is on standard input.
create_volume() {
  local answer
  answer=$(curl --silent --show-error --noproxy '*' --unix-socket /var/run/docker.sock --write-out '%{http_code}' \
    --header 'Content-Type: application/json' --data-binary @- http://localhost/volumes/create) || return
  [[ $answer == *201 ]] || { printf '%s\n' "${answer%???}" >&2 && return 1; }
}
