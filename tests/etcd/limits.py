"""Large, many and slow callers of a server with a heap of 256 MiB. It has to refuse them, and go on."""
import base64
import collections
import json
import socket
from concurrent.futures import ThreadPoolExecutor
from typing import Any, Iterable

import grpc
from etcd3 import etcdrpc
from harness import Cluster, Stage, call, eventually

MEGABYTE = b"v" * 1_000_000


def channel() -> grpc.Channel:
    return grpc.insecure_channel(
        f"127.0.0.1:{port}", [("grpc.max_receive_message_length", -1), ("grpc.use_local_subchannel_pool", 1)])


def outcomes(calls: Iterable[Any]) -> str:
    codes = collections.Counter(one.code().name for one in list(calls))
    assert codes["OK"] and set(codes) <= {"OK", "RESOURCE_EXHAUSTED"}, codes
    return ", ".join(f"{count} {code}" for code, count in codes.items())


def put(key: str, value: bytes) -> Any:
    return keys.Put.future(etcdrpc.PutRequest(key=key.encode(), value=value), timeout=60)


def read(prefix: str, limit: int = 0) -> Any:
    request = etcdrpc.RangeRequest(key=f"{prefix}/".encode(), range_end=f"{prefix}0".encode(), limit=limit)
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
    too_large = read("large")
    assert too_large.code() == grpc.StatusCode.RESOURCE_EXHAUSTED, too_large.code()
    assert len(read("large", 10).result().kvs) == 10
    return outcomes(read("large", 1 + number % 5) for number in range(300))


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
    cluster = Cluster(stage, "limits", servers=1, heap=256 << 20)
    cluster.wait_until_healthy()
    port = cluster.ports[0]
    keys = etcdrpc.KVStub(channel())
    for step in (many_large_writes, many_large_writes_of_json, many_large_reads, many_writes_with_large_answers,
                 many_reads_of_small_keys, many_small_calls, many_watchers, watchers_that_do_not_read,
                 many_connections, the_server_still_serves):
        stage.check(step)
