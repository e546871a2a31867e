"""An HTTP/2 client that can leave requests unfinished and answers unread, which libraries do not offer."""
from __future__ import annotations

import select
import socket
import ssl
import struct
from typing import Sequence

DATA, HEADERS, RESET, SETTINGS, WINDOW_UPDATE = 0, 1, 3, 4, 8
END_STREAM, END_HEADERS = 1, 4
FRAME_MAX = 16_384
LAST_KEPT = b"\xbe"


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([128 + number % 128]) + varint(number // 128)


def nested(number: int, content: bytes) -> bytes:
    """A field of protobuf with bytes or a message."""
    return varint(8 * number + 2) + varint(len(content)) + content


def message(content: bytes) -> bytes:
    """A message of gRPC."""
    return struct.pack(">BI", 0, len(content)) + content


def frame(kind: int, flags: int, stream: int, content: bytes) -> bytes:
    return len(content).to_bytes(3, "big") + struct.pack(">BBI", kind, flags, stream) + content


def header(name: str, value: str, is_kept: bool = False) -> bytes:
    """A field of HPACK. Later requests repeat the last kept one with the byte LAST_KEPT."""
    def text(letters: str) -> bytes:
        return (bytes([len(letters)]) if len(letters) < 127 else b"\x7f" + varint(len(letters) - 127)) + letters.encode()

    return (b"\x40" if is_kept else b"\0") + text(name) + text(value)


def head(path: str, content: str = "application/grpc") -> bytes:
    """The usual fields of a request."""
    fields = [(":method", "POST"), (":scheme", "http"), (":authority", "tests"), (":path", path), ("content-type", content)]
    return b"".join(header(name, value) for name, value in fields)


class Connection:
    """It sends only as much as the server's windows permit, and leaves out the rest of a request."""

    def __init__(self, port: int, window: int = 1 << 20, tls: ssl.SSLContext | None = None,
                 opens_connection_window: bool = True) -> None:
        self.socket = socket.socket()
        self.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.socket.settimeout(60)
        self.socket.connect(("127.0.0.1", port))
        if tls:
            tls.set_alpn_protocols(["h2"])
            self.socket = tls.wrap_socket(self.socket, server_hostname="127.0.0.1")
        self.answered: set[int] = set()
        self.ended: set[int] = set()
        self._stream, self._window, self._settings, self._input = -1, 65_535, {}, bytearray()
        self._credit: dict[int, int] = {}
        self.socket.sendall(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")
        self._send(SETTINGS, 0, 0, struct.pack(">HI", 4, window))
        if opens_connection_window:
            self._send(WINDOW_UPDATE, 0, 0, struct.pack(">I", 1 << 30))
        while not self._settings:
            self.receive()
        self.streams_max, self._stream_window = self._settings[3], self._settings[4]

    def call(self, path: str, body: bytes, ends: bool = True, headers: Sequence[tuple[str, str]] = (),
             content: str = "application/grpc") -> int:
        self.next_stream()
        block = head(path, content) + b"".join(header(name, value) for name, value in headers)
        self._send(HEADERS, END_HEADERS | (ends and not body), self._stream, block)
        self._credit[self._stream] = self._stream_window
        self.send(self._stream, body, ends)
        return self._stream

    def next_stream(self) -> int:
        self._stream += 2
        return self._stream

    def send(self, stream: int, body: bytes, ends: bool) -> None:
        rest = memoryview(body)
        while rest and stream not in self.ended:
            if size := min(len(rest), FRAME_MAX, self._window, self._credit[stream]):
                self._send(DATA, ends and size == len(rest), stream, bytes(rest[:size]))
                rest, self._window = rest[size:], self._window - size
                self._credit[stream] -= size
            elif select.select([self.socket], [], [], 0.05)[0]:
                self.receive()
            else:
                return

    def end(self, stream: int) -> None:
        self._send(DATA, END_STREAM, stream, b"")

    def is_refused(self, stream: int) -> bool:
        while stream not in self.answered:
            self.receive()
        return stream in self.ended

    def receive(self) -> None:
        if not (received := self.socket.recv(65_536)):
            raise ConnectionResetError("the server has closed the connection")
        self._input += received
        while len(self._input) >= (end := 9 + int.from_bytes(self._input[:3], "big")):
            (kind, flags, stream), content = struct.unpack_from(">BBI", self._input, 3), self._input[9:end]
            del self._input[:end]
            if kind == SETTINGS and not flags:
                self._settings = dict(struct.iter_unpack(">HI", content))
                self._send(SETTINGS, 1, 0, b"")
            elif kind == WINDOW_UPDATE and stream:
                self._credit[stream] += int.from_bytes(content, "big")
            elif kind == WINDOW_UPDATE:
                self._window += int.from_bytes(content, "big")
            elif kind in (DATA, HEADERS, RESET):
                self.answered.add(stream)
                if kind == RESET or flags & END_STREAM:
                    self.ended.add(stream)

    def _send(self, kind: int, flags: int, stream: int, content: bytes) -> None:
        self.socket.sendall(frame(kind, flags, stream, content))
