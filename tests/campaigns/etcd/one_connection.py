"""One connection tries to fill a heap of 256 MiB with the streams that Kestrel keeps for it.
The server may close that connection, but has to serve the others. Arguments name the steps to run; by default all."""
import base64
import struct
import sys
import time
from typing import Callable

from harness import Cluster, Stage, call
from http2 import (DATA, END_HEADERS, END_STREAM, HEADERS, LAST_KEPT, RESET, WINDOW_UPDATE, Connection, frame, head,
                   header, message, nested)

HEAP = 256 << 20
RANGE, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.Watch/Watch"
BATCH = 100

# Each LAST_KEPT takes a byte to send and 8 KB to keep. Kestrel itself refuses a request with more than 32 KiB.
LARGE, TOO_LARGE = LAST_KEPT * 7, LAST_KEPT * 15
PAGE = head("/version", content="")
Frames = Callable[[int], bytes]


def small_fields(count: int) -> bytes:
    return b"".join(header(f"x{number}", "v") for number in range(count))


def request(block: bytes, flags: int = END_STREAM) -> Frames:
    return lambda stream: frame(HEADERS, END_HEADERS | flags, stream, block)


def with_body(block: bytes, body: bytes, flags: int = END_STREAM) -> Frames:
    return lambda stream: request(block, 0)(stream) + frame(DATA, flags, stream, message(body))


def reset(stream: int) -> bytes:
    return frame(RESET, 0, stream, struct.pack(">I", 8))


def overflow(stream: int) -> bytes:
    """Makes the server reset the stream."""
    return frame(WINDOW_UPDATE, 0, stream, struct.pack(">I", 2**31 - 1))


def then(*parts: Frames) -> Frames:
    return lambda stream: b"".join(part(stream) for part in parts)


def repeat(begin: Frames, end: Frames = then(), window: str = "open", reads: bool = True, rounds: int = 10) -> str:
    """Sends `rounds` times as many requests as may be open at once, and ends each when its answer has begun.
    A closed window is that of the connection, or that of each stream."""
    bystander, sent, outcome = Connection(port), 0, "stayed open for"
    watch = bystander.call(WATCH, message(nested(1, nested(1, b"idle"))), ends=False)
    assert not bystander.is_refused(watch)
    peer = Connection(port, 0 if window == "stream" else 1 << 20, opens_connection_window=window != "connection")
    peer.socket.sendall(request(PAGE + header("user-agent", "h" * 4000, is_kept=True))(peer.next_stream()))

    # These answers use up the connection's window, or else fill the socket.
    for _ in range(6):
        large = peer.call(RANGE, message(nested(1, b"large")))
    if reads:
        peer.is_refused(large)
    else:
        time.sleep(0.5)
    peer.socket.settimeout(10)
    try:
        while sent < rounds * peer.streams_max:
            streams = [peer.next_stream() for _ in range(BATCH)]
            peer.socket.sendall(b"".join(map(begin, streams)))
            for stream in streams if reads else []:
                peer.is_refused(stream)
            if not reads:
                time.sleep(0.02)   # Kestrel would otherwise close the connection for its rapid resets.
            peer.socket.sendall(b"".join(map(end, streams)))
            sent += BATCH
    except ConnectionError:
        outcome = "was closed after"
    except TimeoutError:
        outcome = "stalled after"

    bystander.is_refused(bystander.call("/version", b"", content=""))
    assert watch not in bystander.ended and call(port, "/health")[0] == 200
    peer.socket.close()
    bystander.socket.close()
    return f"{outcome} {sent} requests"


def resets_behind_a_closed_window() -> str:
    return repeat(request(PAGE + LARGE), reset, window="connection")


def the_same_with_small_headers() -> str:
    return repeat(request(PAGE), reset, window="connection")


def the_same_with_many_fields_and_a_long_path() -> str:
    return repeat(request(head(f"/{'p' * 1900}", content="") + small_fields(90)), reset, window="connection")


def the_same_with_trailers() -> str:
    trailers = request(TOO_LARGE + small_fields(150))
    return repeat(then(request(PAGE, flags=0), trailers), reset, window="connection")


def the_same_with_late_trailers() -> str:
    return repeat(request(PAGE, flags=0), then(request(TOO_LARGE + small_fields(150)), reset), window="connection")


def the_same_with_the_largest_streams() -> str:
    """Calls that have run, with the longest request line, the most fields, and trailers."""
    block = head(f"/v3/kv/range?{'q' * 1980}", content="") + LAST_KEPT + small_fields(90)
    return repeat(then(request(block, flags=0), request(small_fields(2))), reset, window="connection")


def the_same_with_resets_by_the_server() -> str:
    return repeat(request(PAGE + LARGE), overflow, window="connection")


def the_same_with_watches() -> str:
    create = nested(1, nested(1, b"idle"))
    return repeat(with_body(head(WATCH) + LARGE, create, flags=0), reset, window="connection")


def the_same_with_large_answers() -> str:
    return repeat(with_body(head(RANGE), nested(1, b"medium")), reset, window="connection")


def unread_pages_with_long_queries() -> str:
    query = "&".join(f"{number:x}" for number in range(530))
    return repeat(request(head(f"/health?{query}", content="") + LARGE), window="stream", rounds=1)


def unread_answers_to_connect() -> str:
    fields = [(":method", "CONNECT"), (":scheme", "http"), (":authority", "tests"), (":path", "/")]
    block = b"".join(header(*field) for field in fields) + header(":protocol", "p" * 16_000)
    return repeat(request(block, flags=0), reset, window="connection")


def unfinished_requests() -> str:
    return repeat(request(PAGE + LARGE, flags=0))


def unfinished_requests_that_the_server_resets() -> str:
    return repeat(then(request(head(RANGE) + LARGE + small_fields(80), flags=0), overflow), rounds=3)


def refused_streams() -> str:
    return repeat(request(PAGE + TOO_LARGE + small_fields(150), flags=0))


def late_trailers() -> str:
    return repeat(request(PAGE, flags=0), request(TOO_LARGE + small_fields(150)))


def resets_before_the_answer_behind_a_full_socket() -> str:
    return repeat(request(head(RANGE) + LARGE + small_fields(80), flags=0), reset, reads=False)


def resets_after_the_answer_behind_a_full_socket() -> str:
    return repeat(request(PAGE + LARGE), reset, reads=False)


def resets_of_refused_streams_behind_a_full_socket() -> str:
    return repeat(request(PAGE + TOO_LARGE), reset, reads=False)


def put(key: str, size: int) -> int:
    return call(port, "/v3/kv/put", {
        "key": base64.b64encode(key.encode()).decode(), "value": base64.b64encode(bytes(size)).decode()})[0]


with Stage() as stage:
    cluster = Cluster(stage, "one", servers=1, heap=HEAP)
    cluster.wait_until_healthy()
    port = cluster.ports[0]

    # A full store leaves the least of the heap.
    assert put("large", 1_000_000) == put("medium", 50_000) == 200
    assert any(put(f"full/{number}", 200_000) != 200 for number in range(1000))
    for step in (resets_behind_a_closed_window, the_same_with_small_headers, the_same_with_many_fields_and_a_long_path,
                 the_same_with_trailers, the_same_with_late_trailers, the_same_with_the_largest_streams,
                 the_same_with_resets_by_the_server, the_same_with_watches,
                 the_same_with_large_answers, unread_pages_with_long_queries, unread_answers_to_connect,
                 unfinished_requests, unfinished_requests_that_the_server_resets, refused_streams, late_trailers,
                 resets_before_the_answer_behind_a_full_socket, resets_after_the_answer_behind_a_full_socket,
                 resets_of_refused_streams_behind_a_full_socket):
        if sys.argv[1:] and step.__name__ not in sys.argv:
            continue
        if not stage.check(step):
            print(f"The server's log ends with: {stage.log('one-n0')[-300:]}")
            cluster.kill(0)
            cluster.restart(0)
            cluster.wait_until_healthy()
