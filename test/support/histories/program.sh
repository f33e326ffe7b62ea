# shellcheck shell=sh
# The process of each service of a history on lab machines. simulated-world.ts imitates it.
[ "$VARIABLE" != failing ] || exit 3
case "$ROLE $CODE" in
  migrate* | report*) exit 0 ;;
  *crashing*) exit 3 ;;
esac

data=${PGDATA:-/data}
# The host name outlasts a task, so it tells no two writers apart.
task=$(cat /proc/sys/kernel/random/uuid)

# A database takes a moment to stop, and notices if another one has opened its files by then.
stop() {
  if [ "$ROLE" = db ]; then
    sleep 2
    [ "$(cat "$data/writer")" = "$task" ] || echo two-writers >>"$data/rows"
  fi
  exit 0
}
trap stop TERM
# While the file `slow` names another version, a database converts its data before it listens.
if [ "$ROLE" = db ]; then
  [ ! -e "$data/converting" ] || echo half-converted >>"$data/rows"
  while [ "$(cat "$data/slow" 2>/dev/null || echo "$CODE")" != "$CODE" ]; do touch "$data/converting" && sleep 1; done
  rm -f "$data/converting"
fi
case $ROLE in
  db) mkdir -p "$data" && echo "$task" >"$data/writer" && echo "$data" >/www/folder ;;
  worker | cache | blog) echo "$task" >/tmp/scratch ;;
esac
echo "$ROLE $CODE $VARIABLE $(cat /run/secrets/token 2>/dev/null)" >/www/index.html
case $CODE in
  deaf*) sleep 86400 & ;;
  *) httpd -f -p 80 -h /www & ;;
esac
# The kernel still accepts connections for a stopped server.
case $CODE in hanging*) sleep 0.2 && kill -STOP $! && { sleep 86400 & } ;; esac
wait
