# shellcheck shell=bash
# relay PORT ADDRESS...: connects standard input and output to a TCP port, at the first address that accepts.
port=$1
shift
connected=
for address; do
  { exec 3<>"/dev/tcp/$address/$port"; } 2>/dev/null && connected=yes && break
done
[ -n "$connected" ] || { echo "nothing accepts connections on port $port" >&2 && exit 1; }

# bash can't close one direction of a socket, which a client needs that sends its request and then waits. Every Debian and
# Ubuntu has perl, nearly every other system Python. Without both, the whole connection ends.
end_sending() {
  perl -e 'shutdown STDOUT, 1' || python3 -c 'import socket; socket.socket(fileno=1).shutdown(1)' ||
    { [ /proc/$$/fd/3 -ef /proc/self/fd/3 ] && kill $$; }
}
{
  cat
  end_sending
} <&0 >&3 2>/dev/null &
exec cat <&3
