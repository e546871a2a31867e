"""etcdctl, python3-etcd3 and curl."""
import json
import multiprocessing
import os
import queue
import signal
from typing import Any

import etcd3
from harness import RAFTAKKA, Cluster, Stage, call, eventually, run

os.environ["ETCDCTL_API"] = "3"
TLS = """raft.tls {
  enabled = on, certificate = "server.pem", key = "server.key", authorities = ["ca.pem"]
  access = [
    { names = ["CN=server"], roles = [peer] }
    { names = ["CN=orders"], roles = [read, write], keys = ["orders/"] }
  ]
}"""


def words(*rest: object) -> list[object]:
    return ["etcdctl", "--command-timeout=30s", "--dial-timeout=30s", f"--endpoints={cluster.urls()}", *rest]


def etcdctl(*rest: object, text: str = "") -> list[str]:
    return run(*words(*rest), text=text).split()


def etcdctl_keys_and_transactions() -> None:
    assert etcdctl("put", "fruit/a", "apple") == ["OK"]
    swap = 'value("fruit/a") = "apple"\n\nput fruit/b banana\n\nget fruit/a\n\n'
    assert etcdctl("txn", text=swap) == ["SUCCESS", "OK"]
    assert etcdctl("get", "--prefix", "--order=DESCEND", "fruit/") == ["fruit/b", "banana", "fruit/a", "apple"]
    assert etcdctl("del", "--prev-kv", "fruit/a") == ["1", "fruit/a", "apple"]
    assert etcdctl("txn", text=swap) == ["FAILURE"]
    assert etcdctl("get", "--rev=2", "fruit/a") == ["fruit/a", "apple"]


def etcdctl_watch() -> None:
    watch = stage.start("watch", words("watch", "--prefix", "--rev=3", "fruit/"))
    etcdctl("put", "fruit/c", "cherry")
    expected = ["PUT", "fruit/b", "banana", "DELETE", "fruit/a", "PUT", "fruit/c", "cherry"]
    eventually(30, lambda: stage.log("watch").split() == expected)
    stage.kill(watch)


def etcdctl_leases() -> None:
    lease = etcdctl("lease", "grant", 600)[1]
    etcdctl("put", f"--lease={lease}", "leased", "1")
    assert etcdctl("lease", "keep-alive", "--once", lease)[-1] == "TTL(600)"
    assert etcdctl("lease", "timetolive", "--keys", lease)[-1] == "keys([leased])"
    status, short = call(cluster.ports[0], "/v3/lease/grant", {"TTL": 2})
    assert status == 200
    eventually(30, lambda: f"{int(short['ID']):016x}" not in etcdctl("lease", "list"))
    left = json.loads(run(*words("lease", "timetolive", "-w", "json", lease)))["ttl"]
    assert 500 < left < 599, left
    etcdctl("lease", "revoke", lease)
    assert etcdctl("get", "leased") == []


def etcdctl_lock_and_elect() -> None:
    for verb, values in (("lock", ([], [])), ("elect", (["ann"], ["bob"]))):
        first = stage.start(f"{verb}-1", words(verb, verb, *values[0]))
        eventually(30, lambda: f"{verb}/" in stage.log(f"{verb}-1"))
        second = stage.start(f"{verb}-2", words(verb, verb, *values[1]))
        eventually(30, lambda: len(etcdctl("get", "--prefix", "--keys-only", f"{verb}/")) == 2)
        assert stage.log(f"{verb}-2") == ""
        first.send_signal(signal.SIGINT)
        eventually(30, lambda: f"{verb}/" in stage.log(f"{verb}-2"))
        stage.kill(second)


def etcdctl_cluster() -> None:
    members = json.loads(run(*words("member", "list", "-w", "json")))["members"]
    assert ",".join(member["clientURLs"][0] for member in members) == cluster.urls()
    etcdctl("endpoint", "health", "--cluster")
    assert etcdctl("endpoint", "status").count("3.5.33,") == 3
    assert etcdctl("alarm", "list") == []
    revision = json.loads(run(*words("put", "-w", "json", "mark", "1")))["header"]["revision"]
    hashes = json.loads(run(*words("endpoint", "hashkv", "-w", "json", f"--rev={revision}")))
    assert len(hashes) == 3 and len({one["HashKV"]["hash"] for one in hashes}) == 1
    successor = (cluster.leader() + 1) % 3
    elections = stage.log(f"plain-n{successor}").count("elected leader")
    etcdctl("move-leader", f"{members[successor]['ID']:x}")
    eventually(30, lambda: stage.log(f"plain-n{successor}").count("elected leader") > elections)


def python_client() -> None:
    # The client cannot stop its watch's thread, which would be calling gRPC while Python shuts down.
    # A forked process ends without that shutdown.
    child = multiprocessing.get_context("fork").Process(target=use_python_client)
    child.start()
    child.join()
    assert child.exitcode == 0, f"the client's process ended with {child.exitcode}"


def use_python_client() -> None:
    client = etcd3.client("127.0.0.1", cluster.ports[1], timeout=30)
    events: queue.Queue[Any] = queue.Queue()
    watch = client.add_watch_callback("py/a", events.put)
    lease = client.lease(60)
    client.put("py/a", "1", lease=lease)
    assert client.get("py/a")[0] == b"1" and lease.keys == [b"py/a"] and lease.refresh()[0].TTL == 60
    assert events.get(timeout=30).events[0].value == b"1"
    too_large = client.kvstub.Put.future(etcd3.etcdrpc.PutRequest(key=b"py/a", value=bytes(1_600_000)))
    assert too_large.details() == "etcdserver: request is too large"
    assert client.replace("py/a", "1", "2") and not client.replace("py/a", "1", "3")
    with client.lock("py"):
        assert client.get("/locks/py")[0] is not None
    assert client.get("/locks/py")[0] is None
    assert len(list(client.members)) == 3 and client.status().leader is not None
    client.cancel_watch(watch)


def curl() -> None:
    def post(path: str, body: object) -> Any:
        return json.loads(run("curl", "-sSf", f"{url}/v3/{path}", "-d", json.dumps(body)))

    url, key = f"http://127.0.0.1:{cluster.ports[2]}", "Y3VybA=="
    revision = post("kv/put", {"key": key, "value": "MQ=="})["header"]["revision"]
    assert post("kv/range", {"key": key})["kvs"][0]["value"] == "MQ=="
    unchanged = {"key": key, "target": "MOD", "mod_revision": revision}
    assert post("kv/txn", {"compare": [unchanged], "success": [{"requestPut": {"key": key}}]})["succeeded"]
    create = json.dumps({"create_request": {"key": key, "start_revision": revision}})
    watch = stage.start("curl", ["curl", "-sN", f"{url}/v3/watch", "-d", create])
    eventually(30, lambda: stage.log("curl").count('"kv":') == 2)
    stage.kill(watch)
    lease = post("lease/grant", {"TTL": 60})["ID"]
    assert post("lease/keepalive", {"ID": lease})["result"]["TTL"] == "60"
    post("lock/unlock", {"key": post("lock/lock", {"name": key, "lease": lease})["key"]})
    post("election/campaign", {"name": key, "lease": lease, "value": "MQ=="})
    assert post("election/leader", {"name": key})["kv"]["value"] == "MQ=="


def make_mirror() -> str:
    port, peer = stage.port(), f"http://127.0.0.1:{stage.port()}"
    url = f"http://127.0.0.1:{port}"
    stage.start("etcd", [
        "etcd", "--data-dir=etcd", f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
        f"--listen-peer-urls={peer}", f"--initial-advertise-peer-urls={peer}", f"--initial-cluster=default={peer}"])
    eventually(30, lambda: call(port, "/health")[0] == 200)
    source = etcd3.client("127.0.0.1", port, timeout=30)
    for batch in range(12):
        puts = [source.transactions.put(f"moved/{batch}/{key}", os.urandom(40).hex()) for key in range(100)]
        source.transaction([], puts, [])

    def are_equal() -> bool:
        return etcdctl("get", "--prefix", "moved/") == run(
            "etcdctl", f"--endpoints={url}", "get", "--prefix", "moved/").split()

    stage.start("mirror", ["etcdctl", f"--endpoints={url}", "make-mirror", f"127.0.0.1:{cluster.ports[0]}"])
    eventually(90, are_equal)
    source.put("moved/later", "1")
    source.delete("moved/0/0")
    eventually(30, are_equal)
    source.close()
    return "1,200 keys, and later changes"


def with_tls() -> None:
    for rest in (["ca"], ["node", "server", "127.0.0.1"], ["client", "orders"]):
        run(RAFTAKKA, "cert", *rest, "--dir", stage.path)
    secure = Cluster(stage, "tls", servers=1, settings=TLS)
    files = ["--cacert", stage.path / "ca.pem", "--cert", stage.path / "orders.pem", "--key", stage.path / "orders.key"]
    as_orders = ["etcdctl", f"--endpoints={secure.urls('https')}", *files]
    eventually(60, lambda: run(*as_orders, "put", "orders/1", "apple"))
    for version in ("--http1.1", "--http2"):
        ask = ["curl", "-sS", version, *files, f"{secure.urls('https')}/v3/kv/range", "-d"]
        assert json.loads(run(*ask, '{"key":"b3JkZXJzLzE="}'))["count"] == "1"
        assert json.loads(run(*ask, '{"key":"b3RoZXI="}'))["message"] == "etcdserver: permission denied"


with Stage() as stage:
    cluster = Cluster(stage, "plain")
    cluster.wait_until_healthy()
    for step in (etcdctl_keys_and_transactions, etcdctl_watch, etcdctl_leases, etcdctl_lock_and_elect,
                 etcdctl_cluster, python_client, curl, make_mirror, with_tls):
        stage.check(step)
