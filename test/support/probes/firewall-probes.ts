/**
 * Shell scripts that create peers for a machine in a network namespace, and test which packets its firewall accepts.
 */

/** Creates the peers of the machine, each in a separate network namespace. */
export const NETWORK = `
begin 'make the network'
ip link add bridge type bridge
ip address add 10.9.0.1/24 dev bridge
ip address add fd09::1/64 dev bridge nodad
ip link set bridge up
ip link set lo up
declare -A peers hosts
peer() {
  hosts[$1]=$2
  unshare --net sleep 60 >/dev/null 2>&1 &
  peers[$1]=$!
  while [ "$(readlink "/proc/$!/ns/net")" = "$(readlink /proc/self/ns/net)" ]; do sleep 0.01; done
  ip link add "$1" type veth peer name eth0 netns "$!"
  ip link set "$1" master bridge up
  nsenter --net --target "$!" sh -c "ip address add 10.9.0.$2/24 dev eth0; ip address add fd09::$2/64 dev eth0 nodad; ip link set eth0 up"
}
peer member 2
peer stranger 3
peer admin 4
# A new link can only carry packets after a moment.
carries() { "$@" | grep -q 'state UP'; }
for name in bridge "\${!peers[@]}"; do until carries ip link show "$name"; do sleep 0.02; done; done
for process in "\${peers[@]}"; do until carries nsenter --net --target "$process" ip link show eth0; do sleep 0.02; done; done
`;

/**
 * Tests a protocol and port from a peer. No program listens on the ports: if the firewall accepts a packet, the kernel
 * answers at once, with a reset for TCP and an ICMP message for UDP; otherwise, there is no answer. ESP has no ports,
 * so its packets are received with a raw socket, which only gets packets that the firewall accepts. Timeouts begin
 * after a packet was sent, so the result doesn't depend on the load of the computer.
 */
export const PROBES = `
begin 'probe'
ASK='use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6 SOCK_NONBLOCK);
  my ($protocol, $target, $port) = @ARGV;
  my $address = $target =~ /:/ ? pack_sockaddr_in6($port, inet_pton(AF_INET6, $target)) : pack_sockaddr_in($port, inet_pton(AF_INET, $target));
  socket(my $socket, $target =~ /:/ ? AF_INET6 : AF_INET, ($protocol eq "tcp" ? SOCK_STREAM : SOCK_DGRAM) | SOCK_NONBLOCK, 0) or die;
  connect($socket, $address);
  send($socket, "packet", 0) if $protocol eq "udp";
  vec(my $answer = "", fileno($socket), 1) = 1;
  exit !select($protocol eq "udp" ? $answer : undef, $protocol eq "tcp" ? $answer : undef, undef, 0.5);'
# The argument is the address of the peer.
ESP='use Socket qw(:DEFAULT inet_pton pack_sockaddr_in6 MSG_DONTWAIT);
  my $family = $ARGV[0] =~ /:/ ? AF_INET6 : AF_INET;
  my $address = inet_pton($family, $ARGV[0]);
  my $peer = $family == AF_INET ? pack_sockaddr_in(0, $address) : pack_sockaddr_in6(0, $address);
  socket(my $socket, $family, SOCK_RAW, 50) or die;'
SEND='for (1 .. 3) { send($socket, "packet" x 4, 0, $peer); select(undef, undef, undef, 0.05) }'
# Receives for another second after all packets were sent, as neighbour discovery may delay them. The second argument is
# the path of files with which both sides synchronize.
RECEIVE='open(my $ready, ">", "$ARGV[1].ready");
  for (my $looks = 50; $looks > 0; $looks -= -e "$ARGV[1].sent" ? 1 : 0) {
    while (defined(my $from = recv($socket, my $packet, 99, MSG_DONTWAIT))) { exit 0 if $from eq $peer }
    select(undef, undef, undef, 0.02);
  }
  exit 1'
probe() {
  local target=10.9.0.1 source=10.9.0.\${hosts[$1]} result=closed file=$LOG/probe-$1-$2-$3-\${4:-v4} receiver
  [ "\${4:-}" != v6 ] || target=fd09::1 source=fd09::\${hosts[$1]}
  if [ "$2" = esp ]; then
    perl -e "$ESP $RECEIVE" "$source" "$file" &
    receiver=$!
    until [ -e "$file.ready" ]; do sleep 0.02; done
    nsenter --net --target "\${peers[$1]}" perl -e "$ESP $SEND" "$target"
    : >"$file.sent"
    ! wait "$receiver" || result=open
  else
    ! nsenter --net --target "\${peers[$1]}" perl -e "$ASK" "$2" "$target" "$3" || result=open
  fi
  echo "$* $result"
}
`;

export const END = `wait $(jobs -p | grep -vxF "$(printf '%s\\n' "\${peers[@]}")")
for process in "\${peers[@]}"; do kill "$process"; done\n`;
