"""Large, many and slow callers of a server with a heap of 256 MiB. It has to refuse them, and go on.

Arguments name the steps to run; by default all."""
import base64
import collections
import contextlib
import http.client
import json
import socket
import ssl
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Callable, Iterable

import grpc
from etcd3 import etcdrpc
from harness import RAFTAKKA, Cluster, Stage, call, eventually, run
from http2 import (DATA, END_HEADERS, END_STREAM, HEADERS, LAST_KEPT, Connection, frame, head, header, message, nested,
                   varint)

HEAP = 256 << 20
STREAMS_MAX = 512
MEGABYTE = b"v" * 1_000_000
RANGE, TXN, WATCH = "/etcdserverpb.KV/Range", "/etcdserverpb.KV/Txn", "/etcdserverpb.Watch/Watch"
HEALTH_CHECK, HEALTH_WATCH = "/grpc.health.v1.Health/Check", "/grpc.health.v1.Health/Watch"
UNKNOWN_FIELDS = b"".join(varint(8 * number) + b"\0" for number in range(100, 30_000))
UNKNOWN_GROUPS = (b"\x7b" * 50 + b"\x7c" * 50) * 15_000
TLS = """raft.tls {
  enabled = on, certificate = "server.pem", key = "server.key", authorities = ["ca.pem"]
  access = [{ names = ["CN=server"], roles = [peer] }, { names = ["CN=reader"], roles = [read] }]
}"""


def channel() -> grpc.Channel:
    return grpc.insecure_channel(
        f"127.0.0.1:{port}", [("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1)])


def outcomes(calls: Iterable[Any]) -> str:
    codes = collections.Counter(one.code().name for one in list(calls))
    assert codes["OK"] and set(codes) <= {"OK", "RESOURCE_EXHAUSTED"}, codes
    return ", ".join(f"{count} {code}" for code, count in codes.items())


def put(key: str, value: bytes) -> Any:
    return keys.Put.future(etcdrpc.PutRequest(key=key.encode(), value=value), timeout=60)


def read(prefix: str, limit: int = 0, **options: Any) -> Any:
    request = etcdrpc.RangeRequest(key=f"{prefix}/".encode(), range_end=f"{prefix}0".encode(), limit=limit, **options)
    return keys.Range.future(request, timeout=60)


def post_without_reading(path: str, body: str) -> socket.socket:
    connection = socket.create_connection(("127.0.0.1", port), timeout=90)
    connection.sendall(f"POST {path} HTTP/1.1\r\nHost: tests\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())
    return connection


def encoded(text: str) -> str:
    return base64.b64encode(text.encode()).decode()


def many_large_writes() -> str:
    return outcomes(put(f"large/{number % 20}", MEGABYTE) for number in range(300))


def many_large_writes_of_json() -> str:
    def send(_: int) -> int:
        try:
            return call(port, "/v3/kv/put", body)[0]
        except ConnectionError:
            return 429   # The refusal came before the end of the body.

    body = {"key": encoded("large/0"), "value": base64.b64encode(MEGABYTE).decode()}
    with ThreadPoolExecutor(100) as threads:
        statuses = collections.Counter(threads.map(send, range(100)))
    assert statuses[200] and set(statuses) <= {200, 429}, statuses
    return str(dict(statuses))


def many_large_reads() -> str:
    for number in range(20):
        put(f"large/{number}", MEGABYTE).result()
    too_large = read("large", sort_target=etcdrpc.RangeRequest.MOD)
    assert too_large.code() == grpc.StatusCode.RESOURCE_EXHAUSTED, too_large.code()
    assert len(read("large", 10).result().kvs) == 10
    return outcomes(read("large", 1 + number % 5) for number in range(300))


def many_observers_of_a_large_value() -> None:
    put("election/1", MEGABYTE).result()
    with channel() as own:
        observe, streams = own.unary_stream("/v3electionpb.Election/Observe"), []
        for _ in range(300):
            streams.append(observe(nested(1, b"election"), timeout=60))
            assert len(next(streams[-1])) > len(MEGABYTE)
    keys.DeleteRange(etcdrpc.DeleteRangeRequest(key=b"election/1"), timeout=60)


def many_writes_with_large_answers() -> str:
    write = etcdrpc.RequestOp(request_put=etcdrpc.PutRequest(key=b"small/0"))
    get = etcdrpc.RequestOp(request_range=etcdrpc.RangeRequest(key=b"large/0"))
    return outcomes(keys.Txn.future(etcdrpc.TxnRequest(success=[write, get]), timeout=60) for _ in range(300))


def many_reads_of_small_keys() -> str:
    for batch in range(400):
        puts = [etcdrpc.RequestOp(request_put=etcdrpc.PutRequest(key=f"s/{batch}/{key}".encode())) for key in range(100)]
        keys.Txn(etcdrpc.TxnRequest(success=puts), timeout=60)
    assert len(read("s").result().kvs) == 40_000
    return outcomes(read("s", 0 if number % 2 else 5000) for number in range(60))


def many_small_calls() -> str:
    return outcomes(put(f"small/{number % 100}", b"v") for number in range(10_000))


def many_watchers() -> str:
    create = etcdrpc.WatchRequest(create_request=etcdrpc.WatchCreateRequest(key=b"idle"))
    stream = etcdrpc.WatchStub(channel()).Watch(iter([create] * 20_000), timeout=120)
    count, refusal = next((count, one) for count, one in enumerate(stream) if one.canceled)
    stream.cancel()
    assert "too many requests" in refusal.cancel_reason and count > 3000, (count, refusal)
    return f"{count} were accepted"


def watchers_that_do_not_read() -> None:
    def first_event(key: str, value: bytes, seconds: int) -> bytes:
        create = etcdrpc.WatchCreateRequest(key=key.encode(), start_revision=put(key, value).result().header.revision)
        stream = etcdrpc.WatchStub(channel()).Watch(iter([etcdrpc.WatchRequest(create_request=create)]), seconds)
        event = next(one for one in stream if one.events).events[0]
        stream.cancel()
        return bytes(event.kv.value)

    create = json.dumps({"create_request": {"key": encoded("large/0")}})
    stalled = [post_without_reading("/v3/watch", create * 10) for _ in range(6)]
    for _ in range(10):
        put("large/0", MEGABYTE).result()

    # Small events pass at once, and large ones when the server has dropped the first of these clients.
    assert first_event("small/0", bytes(10_000), seconds=10) == bytes(10_000)
    assert first_event("large/0", MEGABYTE, seconds=120) == MEGABYTE
    for connection in stalled:
        connection.close()


def flood(connections: int, calls: int, send: Callable[[Connection], object], **options: Any) -> str:
    """Repeats a call on some connections. The server may close them, but not that of another client."""
    bystander, peers, closed = Connection(port), [], 0
    watch = bystander.call(WATCH, message(nested(1, nested(1, b"idle"))), ends=False)
    assert not bystander.is_refused(watch)
    for _ in range(connections):
        try:
            peers.append(peer := Connection(port, **options))
            for _ in range(min(calls, peer.streams_max)):
                send(peer)
        except ConnectionError:
            closed += 1
    bystander.is_refused(bystander.call("/version", b"", content=""))
    assert watch not in bystander.ended and call(port, "/health")[0] == 200
    for peer in (bystander, *peers):
        peer.socket.close()
    eventually(60, lambda: read("small").code() == grpc.StatusCode.OK)
    return f"{closed} of {connections} connections were closed"


def unknown_fields() -> str:
    flood(4, 3, lambda peer: peer.call(RANGE, message(nested(1, b"a") + UNKNOWN_GROUPS)))
    return flood(2, 100, lambda peer: peer.call(WATCH, message(nested(1, nested(1, b"a") + UNKNOWN_FIELDS))))


def tiny_nested_messages() -> None:
    send = channel().unary_unary(TXN)
    for operation in (nested(1, b""), nested(2, nested(1, b""))):
        calls = [send.future(operation * (1_500_000 // len(operation)), timeout=60) for _ in range(20)]
        assert {one.code() for one in calls} == {grpc.StatusCode.RESOURCE_EXHAUSTED}
    body = '{"compare":[' + "{}," * 900_000 + "{}]}"
    with ThreadPoolExecutor(4) as threads, contextlib.suppress(ConnectionError):
        for connection in threads.map(lambda _: post_without_reading("/v3/kv/txn", body), range(4)):
            assert b" 429 " in connection.recv(100)


def small_answers_that_nobody_reads() -> str:
    put("unread/0", bytes(3000)).result()
    return flood(25, 10_000, lambda peer: peer.call(RANGE, message(nested(1, b"unread/0"))), window=0)


def bursts_of_unfinished_requests() -> None:
    """With headers that take a byte to send and 8 KB to keep. Kestrel itself refuses a request with 14 of them.
    The last burst finishes its requests, so that their streams go to Kestrel's pool."""
    def send(peer: Connection) -> None:
        with contextlib.suppress(ConnectionError):
            peer.socket.sendall(burst)
            peer.is_refused(last)

    within_the_limit = [(STREAMS_MAX, copies, 0) for copies in (0, 1, 7, 14)]
    for requests, copies, end in (*within_the_limit, (4 * STREAMS_MAX, 7, 0), (200, 14, END_STREAM)):
        peers = [Connection(port) for _ in range(100)]
        first, last = head(RANGE) + header("user-agent", "h" * 4000, is_kept=True), 2 * requests - 1
        blocks = {stream: head(RANGE) + LAST_KEPT * copies for stream in range(1, last, 2)} | {1: first}
        burst = b"".join(frame(HEADERS, END_HEADERS | end, stream, block) for stream, block in blocks.items())
        burst += frame(HEADERS, END_HEADERS, last, head("/nothing"))
        with ThreadPoolExecutor(len(peers)) as threads:
            list(threads.map(send, peers))
        for peer in peers:
            peer.socket.close()
        eventually(60, lambda: read("small").code() == grpc.StatusCode.OK)


def refusals_and_pages_that_nobody_reads() -> str:
    for path in ("/v3/nothing", "/health"):
        flood(25, 10_000, lambda peer: peer.call(path, b"", content=""), window=0)

    # These answers are only headers, for which there is no window. They wait behind the large ones.
    def send(peer: Connection) -> None:
        if not hasattr(peer, "is_blocked"):
            peer.is_blocked = [peer.call(RANGE, message(nested(1, b"large/1"))) for _ in range(5)]
        peer.call("/nothing", b"")

    return flood(40, 10_000, send)


def a_stalled_request_loses_its_connection() -> str:
    peer, began = Connection(port), time.monotonic()
    stream = peer.call(RANGE, b"\0", ends=False)
    with peer.socket, contextlib.suppress(ConnectionError):
        peer.is_refused(stream)
    waited = time.monotonic() - began
    assert not peer.answered and waited > 28, (peer.answered, waited)
    return f"after {waited:.0f} s"


def large_headers() -> str:
    headers = [(f"x-{number}", "h" * 1000) for number in range(15)]
    flood(10, 1000, lambda peer: peer.call(WATCH, b"", ends=False, headers=headers))
    return flood(10, 1000, lambda peer: peer.call("/v3/nothing", b"", headers=headers, content=""), window=0)


def unfinished_requests() -> str:
    return flood(15, 100, lambda peer: peer.call(WATCH, message(bytes(130_000))[:-1], ends=False))


def requests_that_the_server_does_not_read() -> str:
    name = message(nested(1, b"nobody"))
    return flood(350, 4, lambda peer: peer.call("/v3electionpb.Election/Observe", name + bytes(125_000), ends=False))


def renewals_whose_answers_nobody_reads() -> str:
    renewals = message(b"\x08\x01") * 1000
    return flood(10, 100, lambda peer: peer.call("/etcdserverpb.Lease/LeaseKeepAlive", renewals, ends=False), window=0)


def an_observer_does_not_end_its_connection() -> None:
    def call_with_a_late_end(path: str, pause: float) -> int:
        stream = peer.call(path, message(nested(1, b"nobody")), ends=False)
        time.sleep(pause)
        peer.end(stream)
        return stream

    # Kestrel checks the rate of requests after 30 s.
    peer = Connection(port)
    call_with_a_late_end("/v3electionpb.Election/Observe", 0.5)
    for _ in range(175):
        peer.is_refused(call_with_a_late_end(RANGE, 0.2))


def callers_without_a_role() -> str:
    def connect(name: str, **options: Any) -> Connection:
        tls = ssl.create_default_context(cafile=stage.path / "ca.pem")
        tls.load_cert_chain(stage.path / f"{name}.pem", stage.path / f"{name}.key")
        return Connection(secure.ports[0], tls=tls, **options)

    for rest in (["ca"], ["node", "server", "127.0.0.1"], ["client", "reader"], ["client", "nobody"]):
        run(RAFTAKKA, "cert", *rest, "--dir", stage.path)
    secure = Cluster(stage, "tls", servers=1, settings=TLS, heap=HEAP)
    reader, guest, count = eventually(90, lambda: connect("reader")), connect("nobody"), 0
    assert guest.is_refused(guest.call(HEALTH_CHECK, message(UNKNOWN_GROUPS)))
    assert guest.is_refused(guest.call(HEALTH_WATCH, message(UNKNOWN_FIELDS)))
    while not guest.is_refused(guest.call(HEALTH_WATCH, message(b""))):
        count += 1
    greedy = [connect("nobody", window=0) for _ in range(20)]
    for peer in greedy:
        with contextlib.suppress(OSError):
            for _ in range(peer.streams_max):
                peer.call(HEALTH_CHECK, message(b""))
    for path, request in ((WATCH, nested(1, nested(1, b"a"))), (HEALTH_WATCH, b"")):
        assert not reader.is_refused(reader.call(path, message(request), ends=False))
    secure.stop()
    return f"{count} health watches were accepted"


def a_full_store_is_listed() -> str:
    count = 0
    while (last := put(f"full/{count:05}", bytes(20_000))).code() == grpc.StatusCode.OK:
        count += 1
    assert "database space exceeded" in last.details()
    expected = [f"full/{number:05}".encode() for number in range(count)]
    descending = read("full", count - 1, sort_order=etcdrpc.RangeRequest.DESCEND).result()
    assert descending.more and [entry.key for entry in descending.kvs] == expected[:0:-1]
    for answer in [one.result() for one in [read("full", limit) for limit in (0, 10_000) * 3]]:
        assert (answer.count, answer.more) == (count, False)
        assert [entry.key for entry in answer.kvs if entry.value == bytes(20_000)] == expected
    status, page = call(port, "/v3/kv/range", {"key": encoded("full/"), "range_end": encoded("full0")})
    assert status == 200 and [base64.b64decode(entry["key"]) for entry in page["kvs"]] == expected
    return f"{count} values of 20 KB"


def one_large_delete_is_watched() -> str:
    """As Kubernetes watches: with previous values, and without fragments."""
    expected = [(f"gone/{number:03}".encode(), bytes([number]) * 100_000) for number in range(120)]
    for key, value in expected:
        put(key.decode(), value).result()
    create = etcdrpc.WatchCreateRequest(key=b"gone/", range_end=b"gone0", prev_kv=True)
    stream = etcdrpc.WatchStub(channel()).Watch(iter([etcdrpc.WatchRequest(create_request=create)] * 3), 120)
    watch = {"create_request": {"key": encoded("gone/"), "range_end": encoded("gone0"), "prev_kv": True}}
    lines = http.client.HTTPResponse(connection := post_without_reading("/v3/watch", json.dumps(watch)))
    lines.begin()
    assert all(next(stream).created for _ in range(3)) and b"created" in lines.readline()
    with ThreadPoolExecutor(1) as thread:
        line = thread.submit(lines.readline)
        keys.DeleteRange(etcdrpc.DeleteRangeRequest(key=b"gone/", range_end=b"gone0"), timeout=60)
        for _ in range(3):
            assert [(one.kv.key, one.prev_kv.value) for one in next(stream).events] == expected
        events = json.loads(line.result())["result"]["events"]
    assert [base64.b64decode(one["prev_kv"]["value"]) for one in events] == [value for _, value in expected]
    stream.cancel()
    connection.close()
    return "12 MB in one response"


def bursts_on_many_connections() -> str:
    """The clients follow the protocol. Kestrel keeps their ended streams for some seconds, to use them again."""
    peers, closed = [Connection(port) for _ in range(370)], set()
    for peer in peers * 3:
        try:
            streams = {peer.next_stream() for _ in range(100)}
            peer.socket.sendall(b"".join(
                frame(HEADERS, END_HEADERS, stream, head(RANGE)) + frame(DATA, END_STREAM, stream, message(nested(1, b"a")))
                for stream in sorted(streams)))
            while not streams <= peer.ended:
                peer.receive()
        except ConnectionError:
            closed.add(peer)
    for peer in peers:
        peer.socket.close()
    eventually(60, lambda: read("small").code() == grpc.StatusCode.OK)
    return f"{len(closed)} of {len(peers)} connections were closed"


def many_connections() -> None:
    connections = [socket.create_connection(("127.0.0.1", port), timeout=30) for _ in range(600)]
    assert connections[-1].recv(1) == b""
    put("small/0", b"v").result()
    for connection in connections:
        connection.close()


def the_server_still_serves() -> None:
    assert cluster.processes[0].poll() is None
    eventually(60, lambda: len(read("large", 10).result().kvs) == 10)


with Stage() as stage:
    cluster = Cluster(stage, "limits", servers=1, heap=HEAP)
    cluster.wait_until_healthy()
    port = cluster.ports[0]
    keys = etcdrpc.KVStub(channel())
    for step in (many_large_writes, many_large_writes_of_json, many_large_reads, many_observers_of_a_large_value,
                 many_writes_with_large_answers, many_reads_of_small_keys, many_small_calls, many_watchers,
                 watchers_that_do_not_read, unknown_fields, tiny_nested_messages, small_answers_that_nobody_reads,
                 bursts_of_unfinished_requests, refusals_and_pages_that_nobody_reads, large_headers, unfinished_requests,
                 a_stalled_request_loses_its_connection, requests_that_the_server_does_not_read,
                 renewals_whose_answers_nobody_reads,
                 an_observer_does_not_end_its_connection, callers_without_a_role, one_large_delete_is_watched,
                 a_full_store_is_listed, bursts_on_many_connections, many_connections, the_server_still_serves):
        if sys.argv[1:] and step.__name__ not in sys.argv:
            continue
        stage.check(step)
        if cluster.processes[0].poll() is not None:
            print(f"FAILED the server has ended: {stage.log('limits-n0')[-300:]}")
            stage.failed = True
            cluster.restart(0)
            cluster.wait_until_healthy()
