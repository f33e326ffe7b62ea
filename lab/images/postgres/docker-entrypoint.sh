#!/bin/sh
# Starts PostgreSQL as the manual of docker.io/library/postgres describes. If PGDATA has no database, creates one from
# POSTGRES_USER, POSTGRES_PASSWORD and POSTGRES_DB, or their *_FILE, and runs the files in /docker-entrypoint-initdb.d.
# Unlike later official images of 18, it doesn't look for an older version's files, so tests see what the product refuses.
set -eu

case $1 in
  -*) set -- postgres "$@" ;;
  postgres) ;;
  *) exec "$@" ;;
esac

# Root reads the files, as the user postgres may not be allowed to.
[ -z "${POSTGRES_USER_FILE:-}" ] || POSTGRES_USER=$(cat "$POSTGRES_USER_FILE")
[ -z "${POSTGRES_PASSWORD_FILE:-}" ] || POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
[ -z "${POSTGRES_DB_FILE:-}" ] || POSTGRES_DB=$(cat "$POSTGRES_DB_FILE")
unset POSTGRES_USER_FILE POSTGRES_PASSWORD_FILE POSTGRES_DB_FILE
export POSTGRES_USER="${POSTGRES_USER:-postgres}" POSTGRES_PASSWORD="${POSTGRES_PASSWORD:-}"
export POSTGRES_DB="${POSTGRES_DB:-$POSTGRES_USER}"

sql() { psql --no-psqlrc --set ON_ERROR_STOP=1 --username "$POSTGRES_USER" --dbname "$POSTGRES_DB" "$@"; }

create_files() {
  method=${POSTGRES_HOST_AUTH_METHOD:-scram-sha-256}
  if [ -z "$POSTGRES_PASSWORD" ] && [ "$method" != trust ]; then
    echo 'a new database needs POSTGRES_PASSWORD, or POSTGRES_HOST_AUTH_METHOD=trust' >&2
    exit 1
  fi
  # shellcheck disable=SC2086 # the variable holds several arguments
  printf '%s\n' "$POSTGRES_PASSWORD" |
    initdb --username "$POSTGRES_USER" --pwfile /dev/stdin --encoding UTF8 --auth trust ${POSTGRES_INITDB_ARGS:-}
  echo "host all all all $method" >>"$PGDATA/pg_hba.conf"
}

fill_database() {
  # Without TCP, so that no client sees a half-filled database.
  pg_ctl start --options "-c listen_addresses=''"
  [ "$POSTGRES_DB" = postgres ] || echo 'CREATE DATABASE :"name"' | sql --dbname postgres --set "name=$POSTGRES_DB"
  for file in /docker-entrypoint-initdb.d/*; do
    # shellcheck disable=SC1090 # the files are the user's
    case $file in
      *.sql) sql --file "$file" ;;
      *.sql.gz) gunzip -c "$file" | sql ;;
      *.sh) if [ -x "$file" ]; then "$file"; else . "$file"; fi ;;
    esac
  done
  pg_ctl stop
}

mkdir -p "$PGDATA"
chmod 700 "$PGDATA"
if [ "$(id -u)" = 0 ]; then
  find "$PGDATA" ! -user postgres -exec chown postgres {} +
  exec /usr/bin/setpriv --reuid postgres --regid postgres --init-groups "$0" "$@"
fi
if [ ! -s "$PGDATA/PG_VERSION" ]; then
  create_files
  fill_database
  # The line by which programs recognize the end of the official image's set-up.
  echo 'PostgreSQL init process complete; ready for start up.'
fi
exec "$@"
