# shellcheck shell=sh
# Runs in the container of a database, and tries to log in as LOGIN with PASSWORD. KIND is postgres, mysql, mongodb or
# rabbitmq. Prints `accepted`, `denied <client>` or `unknown <reason>`.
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

try_mongodb() {
  if [ "$client" = mongo ]; then
    # The shell of MongoDB 4 and earlier can't read variables.
    printf '%s\n%s' "$LOGIN" "$PASSWORD" | mongo --quiet --norc admin \
      --eval 'var [user, ...lines] = cat("/dev/stdin").split("\n"); quit(db.auth(user, lines.join("\n")) ? 0 : 1)'
    return
  fi
  # The image's HOME is the database's folder, where mongosh would leave its log. It warns if it has no folder for that.
  output=$(HOME=/dev/null LOGIN=$LOGIN PASSWORD=$PASSWORD mongosh --quiet --norc admin \
    --eval 'db.auth(process.env.LOGIN, process.env.PASSWORD)' 2>&1) && return
  printf '%s\n' "$output" | grep -v '^Warning: '
  return 1
}

try_rabbitmq() {
  # Without the argument, rabbitmqctl reads the password from its input. printf is built into the shell.
  printf '%s\n' "$PASSWORD" | LC_ALL=C.UTF-8 rabbitmqctl --silent authenticate_user -- "$LOGIN"
}

case $KIND in
  postgres) client=psql ;;
  mysql) if command -v mariadb >/dev/null; then client=mariadb; else client=mysql; fi ;;
  mongodb) if command -v mongosh >/dev/null; then client=mongosh; else client=mongo; fi ;;
  rabbitmq) client=rabbitmqctl ;;
esac

if answer=$("try_$KIND" 2>&1); then
  echo accepted
else
  case $answer in
    *'password authentication failed'* | *'ERROR 1045 '*) echo "denied $client" ;;
    *'Authentication failed'* | *'failed to authenticate user'*) echo "denied $client" ;;
    *) echo "unknown $answer" ;;
  esac
fi
