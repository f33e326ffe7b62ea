# Checks the connections between machines: listens on the swarm's ports for some seconds and contacts other machines.
# For Debian-based systems, which always have Perl; reach.py does the same on others. reach.ts describes the protocol.
use strict;
use warnings;
use Errno qw(EADDRINUSE EINPROGRESS);
use Fcntl;
use POSIX ();
use Socket qw(:DEFAULT inet_ntop inet_pton pack_sockaddr_in6 unpack_sockaddr_in6 IPPROTO_TCP);

use constant { RESEND_SECONDS => 0.5, AT_ONCE => 200, ESP => 50, SPI => 0x73770000 };
# Numbers of Linux that Socket lacks in older versions, by address family: ip(7), ipv6(7), RFC 792 and RFC 4443.
my %IP = (
  AF_INET()  => { header => 20, level => 0,  discover => 10, icmp => 1,  request => 8,   reply => 0 },
  AF_INET6() => { header => 40, level => 41, discover => 23, icmp => 58, request => 128, reply => 129 },
);
use constant PMTUDISC_PROBE => 3;

$| = 1;
my $ticks = POSIX::sysconf(&POSIX::_SC_CLK_TCK);
my $wrap = 2**32;
my $start = (POSIX::times())[0];
sub now { return ((POSIX::times())[0] - $start) % $wrap / $ticks }

# Reads only the first line: the rest of the input is processed as it arrives.
my $line = '';
1 while $line !~ /\n/ && sysread(STDIN, $line, 1, length $line);
my ($word, $token, $seconds, @ports) = split ' ', $line;
exit 2 if ($word // '') ne 'listen';
# Ends the process in any case, so that it never blocks ports for long.
alarm $seconds + 1;

my (@listeners, @echoes, %taken);
sub bound {
  my ($type, $port) = @_;
  # An IPv6 socket also accepts IPv4. Uses IPv4 on machines without IPv6.
  for my $family (AF_INET6, AF_INET) {
    socket(my $socket, $family, $type, 0) or next;
    setsockopt($socket, SOL_SOCKET, SO_REUSEADDR, 1) if $type == SOCK_STREAM;
    my $address = $family == AF_INET6 ? pack_sockaddr_in6($port, "\0" x 16) : pack_sockaddr_in($port, INADDR_ANY);
    return $socket if bind($socket, $address);
    return if $! == EADDRINUSE;
  }
  return;
}
my %raw;
sub raw_socket {
  my ($family) = @_;
  if (!exists $raw{$family}) {
    my $made = socket(my $socket, $family, SOCK_RAW, ESP);
    $raw{$family} = $made ? $socket : undef;
  }
  return $raw{$family};
}
for my $name (@ports) {
  my ($protocol, $port) = split '/', $name;
  if ($protocol eq 'esp') {
    next if !raw_socket(AF_INET);
    raw_socket(AF_INET6);
  } else {
    my $socket = bound($protocol eq 'tcp' ? SOCK_STREAM : SOCK_DGRAM, $port) or next;
    next if $protocol eq 'tcp' && !listen($socket, 128);
    push @{$protocol eq 'tcp' ? \@listeners : \@echoes}, $socket;
  }
  $taken{$name} = 1;
}
print join(' ', 'bound', grep { $taken{$_} } @ports), "\n";

# The checks: name, address, socket address, protocol, and result.
my (@asked, %connecting, @waiting, %senders, %pingers, $deadline, $resend);
# Checks are numbered through all rounds, so that a late answer doesn't count for a later check.
my $first = 0;
sub ask {
  my ($address, @names) = @_;
  my $family = $address =~ /:/ ? AF_INET6 : AF_INET;
  my $packed = inet_pton($family, $address);
  for my $name (@names) {
    my ($protocol, $port, $size) = split '/', $name;
    $port //= 0;
    my $to = $family == AF_INET6 ? pack_sockaddr_in6($port, $packed) : pack_sockaddr_in($port, $packed);
    # UDP and ICMP have headers of 8 bytes.
    my $length = $size ? $size - $IP{$family}{header} - 8 : 0;
    push @asked,
      { name => $name, address => $address, family => $family, protocol => $protocol, to => $to, length => $length };
  }
}
sub start_connects {
  while (@waiting && keys(%connecting) < AT_ONCE) {
    my $ask = shift @waiting;
    if (!socket(my $socket, $ask->{family}, SOCK_STREAM, IPPROTO_TCP)) {
      $ask->{why} = lc $!;
    } else {
      fcntl($socket, F_SETFL, O_NONBLOCK);
      if (connect($socket, $ask->{to})) { $ask->{answered} = 1 }
      elsif ($! == EINPROGRESS) { $connecting{fileno $socket} = [$ask, $socket] }
      else { $ask->{why} = lc $! }
    }
  }
}
# Returns a socket whose packets are never fragmented.
sub sender {
  my ($family, $type, $protocol) = @_;
  socket(my $socket, $family, $type, $protocol) or return undef;
  setsockopt($socket, $IP{$family}{level}, $IP{$family}{discover}, PMTUDISC_PROBE);
  return $socket;
}
sub echo_request {
  my ($family, $text) = @_;
  my $type = $IP{$family}{request};
  my $sum = ($type << 8) + unpack('%32n*', "$text\0");
  $sum = ($sum & 0xffff) + ($sum >> 16) while $sum >> 16;
  return pack('CCnN', $type, 0, ~$sum & 0xffff, 0) . $text;
}
sub send_all {
  for my $index (0 .. $#asked) {
    my $ask = $asked[$index];
    next if $ask->{answered} || $ask->{protocol} eq 'tcp';
    my $family = $ask->{family};
    my $text = sprintf '%-*s', $ask->{length}, "$token ask " . ($first + $index);
    if ($ask->{protocol} eq 'esp') {
      my $socket = raw_socket($family) or next;
      send($socket, pack('NN', SPI, 1) . $text, 0, $ask->{to});
    } elsif ($ask->{protocol} eq 'icmp') {
      my $socket = $pingers{$family} //= sender($family, SOCK_RAW, $IP{$family}{icmp}) or next;
      send($socket, echo_request($family, $text), 0, $ask->{to});
    } else {
      my $socket = $senders{$family} //= sender($family, SOCK_DGRAM, 0) or next;
      send($socket, $text, 0, $ask->{to});
    }
  }
}
sub answered { my ($number) = @_; $asked[$number - $first]{answered} = 1 if $number >= $first && $number < $first + @asked }
sub heard {
  my ($socket, $text, $from, $head) = @_;
  if ($text =~ /^\Q$token\E ask (\d+) *$/) { send($socket, "${head}$token answer $1", 0, $from) }
  elsif ($text =~ /^\Q$token\E answer (\d+)$/) { answered($1) }
}
sub finish {
  for my $ask (grep { !$_->{answered} } @asked) {
    print "silent $ask->{address} $ask->{name} ", $ask->{why} // 'no answer', "\n";
  }
  print "done\n";
  $first += @asked;
  @asked = @waiting = %connecting = ();
  $deadline = undef;
}

# Connecting a UDP socket only looks up the route, so any port will do.
sub source_for {
  my ($address) = @_;
  my $family = $address =~ /:/ ? AF_INET6 : AF_INET;
  my $packed = inet_pton($family, $address);
  socket(my $socket, $family, SOCK_DGRAM, 0) or return '-';
  connect($socket, $family == AF_INET6 ? pack_sockaddr_in6(9, $packed) : pack_sockaddr_in(9, $packed)) or return '-';
  my $own = getsockname $socket;
  return inet_ntop($family, ($family == AF_INET6 ? unpack_sockaddr_in6($own) : unpack_sockaddr_in($own))[1]);
}

my $input = '';
sub obey {
  return 0 if !sysread(STDIN, $input, 65536, length $input);
  while ($input =~ s/^([^\n]*)\n//) {
    my ($verb, @arguments) = split ' ', $1 or next;
    if ($verb eq 'ask') { ask(@arguments) }
    elsif ($verb eq 'route') { print join(' ', 'from', map { source_for($_) } @arguments), "\n" }
    elsif ($verb eq 'go') {
      @waiting = grep { $_->{protocol} eq 'tcp' } @asked;
      ($deadline, $resend) = (now() + $arguments[0], now());
    }
  }
  return 1;
}

while (now() < $seconds) {
  if (defined $deadline) {
    start_connects();
    if (now() >= $resend) { send_all(); $resend = now() + RESEND_SECONDS }
    finish() if now() >= $deadline || !grep { !$_->{answered} && !defined $_->{why} } @asked;
  }
  my ($read, $write) = ('', '');
  my @sockets = (@listeners, @echoes, grep { defined } values %raw, values %senders, values %pingers);
  vec($read, fileno $_, 1) = 1 for \*STDIN, @sockets;
  vec($write, $_, 1) = 1 for keys %connecting;
  next if select($read, $write, undef, defined $deadline ? 0.1 : 1) <= 0;
  last if vec($read, fileno STDIN, 1) && !obey();
  my $readable = sub { vec($read, fileno $_[0], 1) };
  for my $listener (grep { $readable->($_) } @listeners) { accept(my $connection, $listener) }
  for my $socket (grep { $readable->($_) } @echoes, grep { defined } values %senders) {
    my $from = recv($socket, my $text, 512, 0);
    heard($socket, $text, $from, '') if defined $from;
  }
  for my $family (grep { $raw{$_} && $readable->($raw{$_}) } keys %raw) {
    my $from = recv($raw{$family}, my $packet, 512, 0);
    next if !defined $from;
    # Only IPv4 packets include their header (raw(7)).
    my $header = $family == AF_INET ? 4 * (ord($packet) & 15) : 0;
    next if length $packet < $header + 8;
    heard($raw{$family}, substr($packet, $header + 8), $from, pack('NN', SPI, 2));
  }
  for my $family (grep { $pingers{$_} && $readable->($pingers{$_}) } keys %pingers) {
    next if !defined recv($pingers{$family}, my $packet, 512, 0);
    my $reply = substr $packet, $family == AF_INET ? 4 * (ord($packet) & 15) : 0;
    answered($1) if ord($reply) == $IP{$family}{reply} && $reply =~ /^.{8}\Q$token\E ask (\d+) *$/s;
  }
  for my $number (grep { vec($write, $_, 1) } keys %connecting) {
    my ($ask, $socket) = @{delete $connecting{$number}};
    my $failure = unpack 'i', getsockopt($socket, SOL_SOCKET, SO_ERROR);
    if ($failure) { $ask->{why} = lc($! = $failure) } else { $ask->{answered} = 1 }
  }
}
