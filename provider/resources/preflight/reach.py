# Checks the connections between machines, like reach.pl, on systems without Debian's Perl. Python 3.6 and later.
import collections
import errno
import os
import select
import signal
import socket
import struct
import sys
import time

RESEND_SECONDS, AT_ONCE, ESP, SPI = 0.5, 200, 50, 0x73770000
# Numbers of Linux that the module socket lacks, by address family: ip(7), ipv6(7), RFC 792 and RFC 4443.
Family = collections.namedtuple('Family', 'header level discover icmp request reply')
IP = {socket.AF_INET: Family(20, 0, 10, 1, 8, 0), socket.AF_INET6: Family(40, 41, 23, 58, 128, 129)}
PMTUDISC_PROBE = 3


def first_line():
    # Reads only this line: the rest of the input is processed as it arrives.
    line = b''
    while not line.endswith(b'\n'):
        byte = os.read(0, 1)
        if not byte:
            break
        line += byte
    return line.decode().split() or ['', '', '0']


word, token, seconds, *ports = first_line()
if word != 'listen':
    sys.exit(2)
# Ends the process in any case, so that it never blocks ports for long.
signal.alarm(int(seconds) + 1)
end = time.monotonic() + int(seconds)


def say(*words):
    print(*words, flush=True)


def family_of(address):
    return socket.AF_INET6 if ':' in address else socket.AF_INET


def bound(kind, port):
    # An IPv6 socket also accepts IPv4. Uses IPv4 on machines without IPv6.
    for family, address in ((socket.AF_INET6, '::'), (socket.AF_INET, '0.0.0.0')):
        try:
            taken = socket.socket(family, kind)
            if family == socket.AF_INET6:
                taken.setsockopt(socket.IPPROTO_IPV6, socket.IPV6_V6ONLY, 0)
            if kind == socket.SOCK_STREAM:
                taken.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            taken.bind((address, port))
            if kind == socket.SOCK_STREAM:
                taken.listen(128)
            return taken
        except OSError as failure:
            if failure.errno == errno.EADDRINUSE:
                return None
    return None


def raw_sockets():
    for family in (socket.AF_INET, socket.AF_INET6):
        try:
            yield family, socket.socket(family, socket.SOCK_RAW, ESP)
        except OSError:
            pass


listeners, echoes, raw, taken = [], [], {}, []
for name in ports:
    protocol, _, port = name.partition('/')
    if protocol == 'esp':
        raw = dict(raw_sockets())
        made = socket.AF_INET in raw
    else:
        made = bound(socket.SOCK_STREAM if protocol == 'tcp' else socket.SOCK_DGRAM, int(port))
        if made:
            (listeners if protocol == 'tcp' else echoes).append(made)
    if made:
        taken.append(name)
say('bound', *taken)

asked, waiting, connecting, senders, pingers = [], [], {}, {}, {}
# Checks are numbered through all rounds, so that a late answer doesn't count for a later check.
first = 0
deadline = resend = None


class Ask:
    def __init__(self, address, name):
        self.address, self.name = address, name
        self.protocol, port, size = (name.split('/') + ['0', '0'])[:3]
        self.to = (address, int(port))
        self.family = family_of(address)
        # UDP and ICMP have headers of 8 bytes.
        self.length = int(size) - IP[self.family].header - 8
        self.answered, self.why = False, None


def start_connects():
    while waiting and len(connecting) < AT_ONCE:
        ask = waiting.pop(0)
        try:
            connection = socket.socket(ask.family, socket.SOCK_STREAM)
            connection.setblocking(False)
            failure = connection.connect_ex(ask.to)
        except OSError as error:
            failure = error.errno
        if failure in (0, errno.EINPROGRESS):
            connecting[connection] = ask
        else:
            ask.why = os.strerror(failure).lower()


def send(sender, data, to):
    # A local firewall may reject the packet immediately. Without an answer, the check fails anyway.
    try:
        sender.sendto(data, to)
    except OSError:
        pass


def send_whole(sockets, ask, kind, protocol, data):
    # Sends a packet that is never fragmented.
    if ask.family not in sockets:
        try:
            sockets[ask.family] = socket.socket(ask.family, kind, protocol)
        except OSError:
            return
        sockets[ask.family].setsockopt(IP[ask.family].level, IP[ask.family].discover, PMTUDISC_PROBE)
    send(sockets[ask.family], data, ask.to)


def echo_request(family, text):
    total = (IP[family].request << 8) + (sum(text[::2]) << 8) + sum(text[1::2])
    while total >> 16:
        total = (total & 0xFFFF) + (total >> 16)
    return struct.pack('>BBHI', IP[family].request, 0, ~total & 0xFFFF, 0) + text


def send_all():
    for index, ask in enumerate(asked):
        if ask.answered or ask.protocol == 'tcp':
            continue
        text = '{} ask {}'.format(token, first + index).encode().ljust(ask.length)
        if ask.protocol == 'esp':
            if ask.family in raw:
                send(raw[ask.family], struct.pack('>II', SPI, 1) + text, ask.to)
        elif ask.protocol == 'icmp':
            send_whole(pingers, ask, socket.SOCK_RAW, IP[ask.family].icmp, echo_request(ask.family, text))
        else:
            send_whole(senders, ask, socket.SOCK_DGRAM, 0, text)


def heard(receiver, data, source, head, is_echo=False):
    words = data.decode('ascii', 'replace').split()
    if len(words) != 3 or words[0] != token or not words[2].isdigit():
        return
    if words[1] == 'ask' and not is_echo:
        send(receiver, head + '{} answer {}'.format(token, words[2]).encode(), source)
    elif 0 <= int(words[2]) - first < len(asked):
        asked[int(words[2]) - first].answered = True


def finish():
    global deadline, first
    for ask in asked:
        if not ask.answered:
            say('silent', ask.address, ask.name, ask.why or 'no answer')
    say('done')
    first += len(asked)
    for connection in connecting:
        connection.close()
    for forgotten in (asked, waiting, connecting):
        forgotten.clear()
    deadline = None


def source_for(address):
    # Connecting a UDP socket only looks up the route, so any port will do.
    try:
        with socket.socket(family_of(address), socket.SOCK_DGRAM) as probe:
            probe.connect((address, 9))
            return probe.getsockname()[0]
    except OSError:
        return '-'


buffered = b''


def obey():
    global buffered, deadline, resend
    data = os.read(0, 65536)
    if not data:
        sys.exit()
    *lines, buffered = (buffered + data).split(b'\n')
    for line in lines:
        verb, *arguments = line.decode().split() or ['']
        if verb == 'ask':
            asked.extend(Ask(arguments[0], name) for name in arguments[1:])
        elif verb == 'route':
            say('from', *map(source_for, arguments))
        elif verb == 'go':
            waiting.extend(ask for ask in asked if ask.protocol == 'tcp')
            resend = time.monotonic()
            deadline = resend + float(arguments[0])


def receive(receiver):
    try:
        return receiver.recvfrom(512)
    except OSError:
        return b'', None


while time.monotonic() < end:
    if deadline is not None:
        start_connects()
        if time.monotonic() >= resend:
            send_all()
            resend = time.monotonic() + RESEND_SECONDS
        if time.monotonic() >= deadline or all(ask.answered or ask.why for ask in asked):
            finish()
    talking = echoes + list(senders.values())
    sources = [0] + listeners + talking + list(raw.values()) + list(pingers.values())
    readable, writable, _ = select.select(sources, list(connecting), [], 1 if deadline is None else 0.1)
    if 0 in readable:
        obey()
    for source in readable:
        if source in listeners:
            source.accept()[0].close()
        elif source in talking:
            data, sender = receive(source)
            heard(source, data, sender, b'')
    for family, source in list(raw.items()) + list(pingers.items()):
        if source in readable:
            data, sender = receive(source)
            # Only IPv4 packets include their header (raw(7)).
            header = 4 * (data[0] & 15) if data and family == socket.AF_INET else 0
            if source is raw.get(family):
                heard(source, data[header + 8 :], sender, struct.pack('>II', SPI, 2))
            elif data[header : header + 1] == bytes([IP[family].reply]):
                heard(source, data[header + 8 :], sender, b'', is_echo=True)
    for connection in writable:
        ask = connecting.pop(connection, None)
        failure = connection.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR)
        connection.close()
        if ask and failure:
            ask.why = os.strerror(failure).lower()
        elif ask:
            ask.answered = True
