# Relays the connections to a loopback port over standard input and output. listener.ts describes the protocol.
use strict;
use warnings;
use IO::Select;
use IO::Socket::INET;
use Socket qw(IPPROTO_TCP TCP_MAXSEG);

my ($first_port, $last_port, $idle_seconds, $buffer_bytes, $segment_bytes) = @ARGV;
$SIG{PIPE} = 'IGNORE';
$| = 1;
binmode $_ for *STDIN, *STDOUT;

sub send_frame { print pack('N N/a*', @_) or exit }

sub read_input {
  my ($length, $bytes) = (@_, '');
  sysread(STDIN, $bytes, $length - length $bytes, length $bytes) or exit while length $bytes < $length;
  return $bytes;
}

my $server;
$server ||= IO::Socket::INET->new(LocalAddr => "127.0.0.1:$_", Listen => 128, ReuseAddr => 1) for $first_port .. $last_port;
$server or die "can't listen on 127.0.0.1: $!\n";
setsockopt $server, SOL_SOCKET, SO_RCVBUF, int $buffer_bytes;
setsockopt $server, IPPROTO_TCP, TCP_MAXSEG, int $segment_bytes;
send_frame(0, $server->sockport);

my $watched = IO::Select->new($server, \*STDIN);
my (%sockets, %numbers, $count);

sub hang_up {
  my $socket = delete $sockets{ $_[0] } or return;
  delete $numbers{$socket};
  $watched->remove($socket);
  close $socket;
}

while (my @ready = $watched->can_read($idle_seconds)) {
  for my $handle (@ready) {
    if ($handle == $server) {
      my $socket = $server->accept or next;
      $numbers{$socket} = ++$count;
      $sockets{$count} = $socket;
      $watched->add($socket);
    } elsif ($handle == \*STDIN) {
      my ($number, $length) = unpack 'N N', read_input(8);
      my $bytes = read_input($length);
      hang_up($number) if $length == 0;
      $sockets{$number}->print($bytes) if $sockets{$number};
    } elsif (my $number = $numbers{$handle}) {
      my $bytes = '';
      sysread($handle, $bytes, 262144) or hang_up($number);
      send_frame($number, $bytes);
    }
  }
}
