# shellcheck shell=sh
# Runs in the container of a database, and tries to log in as LOGIN with PASSWORD. KIND is postgres or mysql.
# Prints `accepted`, `denied <client>` or `unknown <reason>`.
export LC_ALL=C

try_postgres() {
  # The image trusts its socket and 127.0.0.1, so only its address in a network shows what other services get.
  address=$(hostname -i | tr ' ' '\n' | grep -v -e '^127\.' -e '^::1$' | head -n 1)
  [ -n "$address" ] || { echo 'its task has no address'; return 1; }
  PGPASSWORD=$PASSWORD PGCONNECT_TIMEOUT=10 psql --no-psqlrc --no-password --host "$address" --username "$LOGIN" \
    --dbname postgres --command 'SELECT 1'
}

try_mysql() {
  # A password in ~/.my.cnf would take the place of MYSQL_PWD.
  HOME=/nonexistent MYSQL_PWD=$PASSWORD "$client" --connect-timeout=10 --user="$LOGIN" --execute='SELECT 1'
}

if [ "$KIND" = postgres ]; then
  client=psql
elif command -v mariadb >/dev/null; then
  client=mariadb
else
  client=mysql
fi

if answer=$("try_$KIND" 2>&1); then
  echo accepted
else
  case $answer in
    *'password authentication failed'* | *'ERROR 1045 '*) echo "denied $client" ;;
    *) echo "unknown $answer" ;;
  esac
fi
