"""Writes to etcd through gRPC at a fixed rate. etcd's JSON gateway would double etcd's CPU time, and a library would take a whole processor."""

import select
import socket
import struct
import time
from collections import deque
from collections.abc import Iterator

DATA, HEADERS, SETTINGS, PING, WINDOW_UPDATE = 0, 1, 4, 6, 8
END_STREAM = ACK = 1
END_HEADERS, INITIAL_WINDOW_SIZE = 4, 4
LARGEST_FRAME, FIRST_WINDOW, LARGEST_WINDOW = 16384, 65535, 2**31 - 1
MOST_UNDER_WAY = 200

# The method and the message of each call of one write, in their order.
Write = list[tuple[str, bytes]]


def varint(number: int) -> bytes:
    return bytes([number]) if number < 128 else bytes([number & 127 | 128]) + varint(number >> 7)


def field(number: int, value: int | bytes) -> bytes:
    return varint(number << 3) + varint(value) if isinstance(value, int) else varint(number << 3 | 2) + varint(len(value)) + value


def frame(kind: int, flags: int, stream: int, payload: bytes = b"") -> bytes:
    return struct.pack(">IBI", len(payload) << 8 | kind, flags, stream) + payload


def headers(method: str) -> bytes:
    """Literals without indexing, as in RFC 7541, 6.2.2."""
    pairs = {":method": "POST", ":scheme": "http", ":path": f"/etcdserverpb.{method}", ":authority": "etcd", "content-type": "application/grpc"}
    return b"".join(b"\0" + b"".join(bytes([len(text)]) + text.encode() for text in pair) for pair in pairs.items())


class Client:
    """One connection of HTTP/2 (RFC 9113). It ignores the content of the answers, so the caller must check etcd's revision."""

    def __init__(self, address: str) -> None:
        self.socket = socket.create_connection((address, 2379))
        self.out = bytearray(b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(SETTINGS, 0, 0) + frame(WINDOW_UPDATE, 0, 0, struct.pack(">I", LARGEST_WINDOW - FIRST_WINDOW)))
        self.received = b""
        self.stream, self.initial_window = -1, FIRST_WINDOW
        self.windows = {0: FIRST_WINDOW}
        self.rest: dict[int, Write] = {}
        self.unsent: deque[tuple[int, bytes]] = deque()
        self.acknowledged: list[float] = []

    def call(self, write: Write) -> None:
        (method, message), self.stream = write[0], self.stream + 2
        self.rest[self.stream], self.windows[self.stream] = write[1:], self.initial_window
        self.out += frame(HEADERS, END_HEADERS, self.stream, headers(method))
        self.unsent.append((self.stream, struct.pack(">BI", 0, len(message)) + message))

    def send(self) -> None:
        for _ in range(len(self.unsent)):
            stream, data = self.unsent.popleft()
            while data and (size := min(len(data), LARGEST_FRAME, self.windows[0], self.windows[stream])) > 0:
                self.out += frame(DATA, END_STREAM if size == len(data) else 0, stream, data[:size])
                data = data[size:]
                self.windows[0] -= size
                self.windows[stream] -= size
            if data:
                self.unsent.append((stream, data))
        self.socket.sendall(self.out)
        self.out.clear()

    def receive(self) -> None:
        data, at = self.received + self.socket.recv(1 << 20), 0
        while len(data) - at >= 9 and len(data) - at >= 9 + (length := int.from_bytes(data[at : at + 3])):
            self.take(data[at + 3], data[at + 4], int.from_bytes(data[at + 5 : at + 9]), data[at + 9 : at + 9 + length])
            at += 9 + length
        self.received = data[at:]

    def take(self, kind: int, flags: int, stream: int, payload: bytes) -> None:
        if kind == HEADERS and flags & END_STREAM:
            del self.windows[stream]
            if rest := self.rest.pop(stream):
                self.call(rest)
            else:
                self.acknowledged.append(time.perf_counter())
        elif kind == WINDOW_UPDATE and stream in self.windows:
            self.windows[stream] += int.from_bytes(payload)
        elif kind == PING and not flags & ACK:
            self.out += frame(PING, ACK, 0, payload)
        elif kind == SETTINGS and not flags & ACK:
            size = dict(struct.iter_unpack(">HI", payload)).get(INITIAL_WINDOW_SIZE, self.initial_window)
            self.windows |= {each: window + size - self.initial_window for each, window in self.windows.items() if each}
            self.initial_window = size
            self.out += frame(SETTINGS, ACK, 0)

    def write(self, writes: Iterator[Write], rate: int, seconds: float) -> list[float]:
        """Returns the time of each answer. If etcd is too slow for the rate, there are fewer."""
        start, begun = time.perf_counter(), 0
        with self.socket:
            while (passed := time.perf_counter() - start) < seconds or self.rest:
                while begun < passed * rate and passed < seconds and len(self.rest) < MOST_UNDER_WAY:
                    self.call(next(writes))
                    begun += 1
                self.send()
                if select.select([self.socket], [], [], 0.002)[0]:
                    self.receive()
        return self.acknowledged
