# shellcheck shell=sh
# Sets up the repository of Docker's packages. ACTION: fetch, which prints the key at KEY_URL in base64 and changes
# nothing; write or remove. MANAGER: apt or dnf. FILE and KEY_FILE: paths of the repository's file and key. For write:
# TEXT, the content of the file, and KEY in base64. Runs after package-manager.sh.
set -eu
PATH=$PATH:/usr/sbin:/sbin

# Uses apt's own download, which knows the machine's proxies; curl may be missing on machines with apt.
download() { # address, file
  case $1 in
    file:*) cp "${1#file:}" "$2" ;;
    *)
      if [ "$MANAGER" = apt ]; then
        /usr/lib/apt/apt-helper -q -o Acquire::Retries=2 download-file "$1" "$2" >&2
      else
        curl -fsSL --retry 2 --max-time 60 -o "$2" "$1"
      fi
      ;;
  esac
}

# A minimal Debian has no certificate authorities, so that no HTTPS server is trusted.
trust_authorities() { # addresses
  case "$MANAGER $1" in apt*https:*) ;; *) return 0 ;; esac
  [ ! -s /etc/ssl/certs/ca-certificates.crt ] || return 0
  # If they can't be installed, the download reports the error.
  with_repairs apt_get install --no-install-recommends ca-certificates >/dev/null 2>&1 || true
}

# Reads only this repository, as errors of others don't matter. But if another file contains the same repository with a
# different key, apt can no longer read any of them.
refresh() {
  if [ "$MANAGER" = apt ]; then
    apt_get -o Dir::Etc::SourceList="$FILE" -o Dir::Etc::SourceParts=- \
      -o APT::Get::List-Cleanup=0 -o APT::Update::Error-Mode=any update || return 1
    apt-get indextargets >/dev/null || {
      also_named
      return 1
    }
  else
    # With Fedora's settings, an unreachable repository counts as an empty one.
    patiently dnf -q -y makecache --setopt=skip_if_unavailable=False --disablerepo='*' \
      --enablerepo="$(sed -n 's/^\[\(.*\)\]$/\1/p' "$FILE")"
  fi
}

also_named() {
  address=$(sed -n 's,^URIs: \(.*[^/]\)/*$,\1,p' "$FILE")
  grep -rslF "$address" /etc/apt/sources.list /etc/apt/sources.list.d | grep -vxF "$FILE" |
    sed 's/^/E: it is also listed in /'
}

# keep PATH: saves a copy of a file, to restore it if the repository does not work.
keep() { if [ -e "$1" ]; then cp -p "$1" "$kept/${1##*/}"; fi; }
give_back() { if [ -e "$kept/${1##*/}" ]; then mv "$kept/${1##*/}" "$1"; else rm -f "$1"; fi; }

case $ACTION in
  fetch)
    folder=$(mktemp -d)
    trap 'rm -rf "$folder"' EXIT
    trust_authorities "$KEY_URL"
    download "$KEY_URL" "$folder/key"
    base64 -w0 "$folder/key"
    ;;
  write)
    trust_authorities "$TEXT"
    kept=$(mktemp -d)
    trap 'rm -rf "$kept"' EXIT
    umask 022
    mkdir -p "${FILE%/*}" "${KEY_FILE%/*}"
    # Docker's documentation used to recommend the .list file; apt rejects a repository with two different entries.
    old=${FILE%.sources}.list
    for path in "$FILE" "$KEY_FILE" "$old"; do keep "$path"; done
    echo "$KEY" | base64 -d >"$KEY_FILE"
    printf '%s' "$TEXT" >"$FILE"
    [ "$old" = "$FILE.list" ] || rm -f "$old"
    # Shows the errors of the output, as apt does not log them.
    refresh >"$kept/.output" 2>&1 || {
      cat "$kept/.output" >&2
      for path in "$FILE" "$KEY_FILE" "$old"; do give_back "$path"; done
      exit 1
    }
    ;;
  remove)
    rm -f "$FILE" "$KEY_FILE"
    ;;
esac
