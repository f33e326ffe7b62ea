# Does the same as listener.pl, on systems without Debian's Perl. Python 3.6 and later.
import contextlib
import itertools
import os
import select
import socket
import struct
import sys

FIRST_PORT, LAST_PORT, IDLE_SECONDS, BUFFER_BYTES, SEGMENT_BYTES = map(int, sys.argv[1:])
INPUT = 0


def send_frame(number: int, data: bytes) -> None:
    sys.stdout.buffer.write(struct.pack("!II", number, len(data)) + data)
    sys.stdout.buffer.flush()


def read_input(length: int) -> bytes:
    data = b""
    while len(data) < length:
        data += os.read(INPUT, length - len(data)) or sys.exit()
    return data


def listen() -> socket.socket:
    for port in range(FIRST_PORT, LAST_PORT + 1):
        with contextlib.suppress(OSError):
            server = socket.socket()
            server.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            server.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, BUFFER_BYTES)
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, SEGMENT_BYTES)
            server.bind(("127.0.0.1", port))
            server.listen(128)
            send_frame(0, str(port).encode())
            return server
    sys.exit("can't listen on 127.0.0.1")


def relay(server: socket.socket) -> None:
    sockets = {}
    numbers = itertools.count(1)
    while True:
        ready = select.select([server, INPUT, *sockets.values()], [], [], IDLE_SECONDS)[0]
        if not ready:
            return
        if server in ready:
            sockets[next(numbers)] = server.accept()[0]
        if INPUT in ready:
            number, length = struct.unpack("!II", read_input(8))
            data = read_input(length)
            # The client may have closed the connection.
            with contextlib.suppress(KeyError, OSError):
                if data:
                    sockets[number].sendall(data)
                else:
                    sockets.pop(number).close()
        for number in [number for number in sockets if sockets[number] in ready]:
            data = b""
            with contextlib.suppress(OSError):
                data = sockets[number].recv(262144)
            if not data:
                sockets.pop(number).close()
            send_frame(number, data)


relay(listen())
