# shellcheck shell=sh
# Reads from a manager's files what its engine does not tell while the swarm has no leader. Prints `key=value` lines.
# ROOT: the data folder of the engine.
set -eu
cd "$ROOT/swarm"

! grep -q 'BEGIN ENCRYPTED' certificates/swarm-node.key || echo 'autolock=yes'

# The log is etcd's write-ahead log; swarm encrypts only the contents of its entries. Records are protocol buffers,
# padded to 8 bytes, each after 8 bytes with its length; records of type 3 contain term, vote and commit.
log=$(find raft/wal-v3-encrypted -name '*.wal' | sort | tail -n 1)
od -An -v -tu1 -w8 "$log" | awk '
  function number(  value, factor) {
    for (factor = 1; byte[at] > 127; factor *= 128) value += (byte[at++] - 128) * factor
    return value + byte[at++] * factor
  }
  left == 0 { # the next record, or none
    left = int(($1 + 256 * ($2 + 256 * ($3 + 256 * $4)) + 7) / 8)
    if (left == 0) exit
    size = 0
    next
  }
  {
    left--
    for (i = 1; i <= 8 && size < 64; i++) byte[++size] = $i
  }
  left == 0 && byte[2] == 3 {
    at = 4; number() # checksum
    at++; number()   # length of what follows
    at++; number()   # term
    at++; number()   # vote
    at++; commit = number()
  }
  END { print "commit=" commit }'
