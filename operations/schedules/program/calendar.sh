# shellcheck shell=bash
# Finds the next time of a schedule. Times are seconds since 1970; a wall time is what the zone's clocks show, counted
# as if it were UTC. systemd's calendars can't do this: they skip the hour that daylight saving time leaves out.

DAY=86400

# is_among VALUE LIST: the list has commas, or is * for all values.
is_among() { [[ $2 == '*' || ,$2, == *,$1,* ]]; }

# read_offset TIME: sets `offset` to the seconds by which the clocks of `zone` are ahead of UTC then.
read_offset() {
  TZ=$zone printf -v offset '%(%z)T' "$1"
  offset=$((${offset:0:1}1 * (10#${offset:1:2} * 3600 + 10#${offset:3:2} * 60)))
}

# is_run_day WALL_TIME
is_run_day() {
  local date month day weekday
  TZ=UTC0 printf -v date '%(%m%d%w)T' "$1"
  month=$((10#${date:0:2})) day=$((10#${date:2:2})) weekday=${date:4}
  is_among "$month" "$months" || return
  if [ "$day_rule" = or ]; then
    is_among "$day" "$days" || is_among "$weekday" "$weekdays"
  else
    is_among "$day" "$days" && is_among "$weekday" "$weekdays"
  fi
}

# consider TIME: lowers `next` to a time that is still to come.
consider() { if (($1 > after && (next == 0 || $1 < next))); then next=$1; fi; }

# consider_wall_time WALL_TIME: on a day on which the offset changes from `early` to `late` at the time `change`.
# As in cron, a job of every hour follows the real time. Others run once: the first time that the clocks show their time,
# or when the clocks skip it.
consider_wall_time() {
  if (($1 - early < change)); then
    consider $(($1 - early))
    [ "$hours" = '*' ] || return 0
  fi
  if (($1 - late >= change)); then
    consider $(($1 - late))
  elif (($1 - early >= change)) && [ "$hours" != '*' ]; then
    consider "$change"
  fi
}

# consider_day WALL_TIME: all times of the day that begins then.
consider_day() {
  local early late change=$(($1 + 2 * DAY)) before=$(($1 - DAY)) middle hour minute
  read_offset "$before" && early=$offset
  read_offset "$change" && late=$offset
  while ((early != late && change - before > 1)); do
    middle=$(((before + change) / 2))
    read_offset "$middle"
    if ((offset == early)); then before=$middle; else change=$middle; fi
  done
  for ((hour = $1; hour < $1 + DAY; hour += 3600)); do
    is_among $(((hour - $1) / 3600)) "$hours" || continue
    # Hours that are over, or later than what was found.
    ((hour + 3600 - (early < late ? early : late) > after)) || continue
    ((next == 0 || hour - (early > late ? early : late) < next)) || continue
    for ((minute = 0; minute < 60; minute++)); do
      if is_among "$minute" "$minutes"; then consider_wall_time $((hour + minute * 60)); fi
    done
  done
}

# find_next AFTER TIMES ZONE: sets `next` to the first time after another. TIMES: see core/swarm/schedules/cron.ts.
find_next() {
  local after=$1 zone=$3 minutes hours days months weekdays day_rule offset day
  # The C library takes an unknown zone for UTC.
  if [ "$zone" != UTC ] && [ ! -f "/usr/share/zoneinfo/$zone" ]; then
    echo "the time zone $zone is not installed" >&2
    return 1
  fi
  read -r minutes hours days months weekdays day_rule <<<"$2"
  next=0
  # A 29 February falls on the same day of the week again within 40 years.
  for ((day = after / DAY - 1; day < after / DAY + 41 * 366; day++)); do
    ((next == 0 || (day - 1) * DAY < next)) || return 0
    if is_run_day $((day * DAY)); then consider_day $((day * DAY)); fi
  done
  echo 'the schedule has no next time' >&2
  return 1
}
