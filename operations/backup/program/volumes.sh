# shellcheck shell=bash disable=SC2154 # common.sh and the settings define the variables
# Finds the files of volumes, and the containers that use them. A folder that pins a service counts as a volume. Its NAME
# is its path, percent-encoded like a URL, as names stand in tags and between spaces.

is_folder() { [[ $1 == /* ]]; }

decoded() { printf '%b\n' "${1//%/\\x}"; }

# item NAME: prints how results name it.
item() { if is_folder "$1"; then echo "folder $(decoded "$1")"; else echo "volume $1"; fi; }

has_volume() { docker volume inspect "$1" >/dev/null 2>&1; }

# volume_option NAME KEY
volume_option() { docker volume inspect "$1" --format "{{with .Options}}{{or (index . \"$2\") \"\"}}{{end}}"; }

# volume_place NAME: prints the volume's kind and, after a space, its folder. Asks once, as docker is slow to start.
volume_place() {
  local format='{{println .Driver}}{{println .Mountpoint}}{{with .Options}}{{println (or .device "")}}{{or .o ""}}{{end}}'
  local answer driver folder device options
  if is_folder "$1"; then echo "bind $(decoded "$1")" && return; fi
  answer=$(docker volume inspect "$1" --format "$format") || return
  { read -r driver && read -r folder && IFS= read -r device && read -r options; } <<<"$answer"$'\n\n'
  if [ "$driver" != local ]; then
    echo "plugin $folder"
  elif [ -z "$device" ]; then
    echo "plain $folder"
  elif [[ ,$options, =~ ,r?bind, ]]; then
    echo "bind $device"
  else
    echo "mount $folder"
  fi
}

# volume_kind NAME: prints plain, bind, mount (NFS and other file systems) or plugin.
volume_kind() { volume_place "$1" | cut -d ' ' -f 1; }

# volume_folder NAME: prints the folder with a volume's files. Fails if they aren't mounted: Docker mounts them only for
# containers, and has an empty folder otherwise.
volume_folder() {
  local place folder
  place=$(volume_place "$1") || return
  folder=${place#* }
  case ${place%% *} in
    mount) findmnt --mountpoint "$folder" >/dev/null || return ;;
    plugin) [ -n "$(containers_of "$1")$(ls -A "$folder" 2>/dev/null)" ] || return ;;
  esac
  readlink --canonicalize-missing "$folder"
}

is_mounted() { volume_folder "$1" >/dev/null 2>&1; }

# mount_volume NAME FOLDER: mounts a volume as Docker's driver `local` does: without helper programs, and with the address
# of its server. The options go through a file, as they may contain a password.
mount_volume() {
  local device options address end=$((SECONDS + MOUNT_SECONDS))
  device=$(volume_option "$1" device) options=$(volume_option "$1" o)
  if [[ ,$options =~ ,addr=([^,]+) ]] && read -r address _ < <(getent ahosts "${BASH_REMATCH[1]}"); then
    options=${options/"addr=${BASH_REMATCH[1]}"/addr=$address}
  fi
  options=${options:-defaults}
  printf '%s %s %s %s\n' "${device// /\\040}" "$2" "$(volume_option "$1" type)" "${options// /\\040}" >"$scratch/fstab"
  mkdir -p "$2"
  until mountpoint --quiet "$2" || timeout 60 mount --internal-only --fstab "$scratch/fstab" "$2" 2>"$scratch/mount"; do
    [ "$SECONDS" -lt "$end" ] ||
      stop "$device can't be mounted: $(last_lines <"$scratch/mount")" 'check that its server runs and has this folder'
    sleep 3
  done
}

# containers_of NAME: prints the ids of the running containers that use a volume.
containers_of() { list_containers "$1" --quiet --filter status=running; }

# users_of NAME: prints the names of the running and paused containers that use a volume. Those of tasks lose their id,
# which leaves <service>.<slot>, or <service>.<node id> for a global service.
users_of() { list_containers "$1" --format '{{.Names}}' | sed -E 's/\.[a-z0-9]{25}$//'; }

# list_containers NAME OPTION...: `docker ps` for the containers that use a volume, or that can write to a folder.
list_containers() {
  local filters=("--filter=volume=$1")
  if is_folder "$1"; then mapfile -t filters < <(writers_of "$1" | sed 's/ .*//; s/^/--filter=id=/'); fi
  [ ${#filters[@]} = 0 ] || docker ps "${filters[@]}" "${@:2}"
}

# writers_of NAME: prints `<id> <service>=<image>` for each container that can write to a volume, or to a part of a folder.
writers_of() {
  # shellcheck disable=SC2016 # a template of Docker
  local format='{{$c := .}}{{range .Mounts}}{{if .RW}}{{$c.ID}} {{index $c.Config.Labels "com.docker.swarm.service.name"}}=
    {{- $c.Config.Image}} {{if eq .Type "volume"}}{{.Name}}{{else}}{{.Source}}{{end}}{{println}}{{end}}{{end}}' name id writer source
  name=$(decoded "$1")
  # A container may be removed meanwhile.
  docker ps --quiet --no-trunc | xargs --no-run-if-empty docker container inspect --format "$format" 2>/dev/null |
    while read -r id writer source; do
      if [[ -n $source && ($source/ == "$name"/* || $name == "$source"/*) ]]; then echo "$id $writer"; fi
    done | sort --unique
}

# usage_tags NAME FOLDER: prints the tags by which a restore finds the live copy, each after a comma (live-copies.ts).
usage_tags() {
  local users
  mapfile -t users < <(users_of "$1")
  if is_shared "$2"; then printf ,shared; fi
  if [ ${#users[@]} -gt 0 ]; then
    printf ',live:%s' "${users[@]}"
  else
    find "$2" -type f ! -newermt now -printf '%Ts\n' | awk '$1 > last { last = $1 } END { printf ",written:%.0f", last }'
  fi
}
