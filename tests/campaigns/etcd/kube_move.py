"""kube-apiserver fills a real etcd, and continues on three servers that were restored from its snapshot.

The etcd is the one in the folder NEWER_ETCD, or else on the PATH.
"""
from __future__ import annotations

import json
import os
import time

from harness import RAFTAKKA, Cluster, Etcd, Stage, eventually, run
from kube import DEFAULT, MAPS, ApiServer, config_map

EVENTS = f"{DEFAULT}/events"
EVENT_SECONDS = 90
FLAGS = [f"--event-ttl={EVENT_SECONDS}s", "--etcd-compaction-interval=10s"]


def versions() -> dict[str, str]:
    """The resource version of every stored object, by its kind, namespace, name and uid."""
    kinds = set(api.kubectl("api-resources", "--verbs=list,watch", "--output=name").split())
    found = {}
    for item in json.loads(api.kubectl("get", ",".join(kinds), "--all-namespaces", "--output=json"))["items"]:
        its = item["metadata"]
        found[f"{item['kind']} {its.get('namespace')}/{its['name']} {its['uid']}"] = its["resourceVersion"]

    # A running kube-apiserver keeps renewing the lease with its identity.
    return {name: version for name, version in found.items() if not name.startswith("Lease kube-system/apiserver-")}


def kubernetes_fills_etcd() -> str:
    api.wait_until_ready()
    schema = {"openAPIV3Schema": {"type": "object"}}
    api.ask("POST", "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", {
        "metadata": {"name": "boats.example.com"},
        "spec": {"group": "example.com", "scope": "Cluster", "names": {"kind": "Boat", "plural": "boats"},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}})
    boat = {"apiVersion": "example.com/v1", "kind": "Boat", "metadata": {"name": "raft"}}
    eventually(30, lambda: api.ask("POST", "/apis/example.com/v1/boats", boat))
    api.ask("POST", MAPS, config_map("large", size=1_000_000))
    for number in range(1000):
        created = api.ask("POST", MAPS, config_map(f"map-{number}"))
        if number % 3 == 1:
            api.ask("PUT", f"{MAPS}/map-{number}", created | {"data": {"text": "changed"}})
        if number % 10 == 2:
            api.ask("DELETE", f"{MAPS}/map-{number}")
    for number in range(20):
        api.ask("POST", EVENTS, {"metadata": {"name": f"event-{number}"}, "involvedObject": {"namespace": "default"}})
    before.update(versions())
    return f"{len(before)} objects"


def three_servers_start_from_its_snapshot() -> str:
    global api
    stage.kill(api.process)
    file = stage.path / "etcd.db"
    run("etcdctl", f"--endpoints={etcd.urls()}", "snapshot", "save", file)
    stage.kill(etcd.process)
    for server in ("n0", "n1", "n2"):
        run(RAFTAKKA, "restore", file, "--data", stage.path / f"moved-{server}", "--cluster", "moved", "--id", server)
    cluster = Cluster(stage, "moved")
    cluster.wait_until_healthy()
    api = ApiServer(stage, "after", cluster, *FLAGS)
    api.wait_until_ready()
    return f"{file.stat().st_size >> 10} KiB"


def all_objects_have_the_same_resource_versions() -> str:
    after = versions()
    assert after == before, sorted(set(after.items()) ^ set(before.items()))
    return f"{len(after)} objects of {len({name.split()[0] for name in after})} kinds"


def an_old_version_can_be_updated_and_its_watch_expires() -> str:
    old = api.ask("GET", f"{MAPS}/map-0")
    assert next(api.watch(MAPS, old["metadata"]["resourceVersion"]))["object"]["code"] == 410
    events = api.watch(MAPS, api.ask("GET", f"{MAPS}?limit=1")["metadata"]["resourceVersion"])
    version = api.ask("PUT", f"{MAPS}/map-0", old | {"data": {"text": "moved"}})["metadata"]["resourceVersion"]
    assert next(events)["object"]["metadata"]["resourceVersion"] == version
    assert int(version) > max(map(int, before.values()))
    return f"from {old['metadata']['resourceVersion']} to {version}"


def events_still_expire() -> str:
    began, count = time.monotonic(), len(api.ask("GET", EVENTS)["items"])
    assert count >= 20
    eventually(EVENT_SECONDS + 30, lambda: not api.ask("GET", EVENTS)["items"])
    return f"{count} events, after {time.monotonic() - began:.0f} s"


with Stage() as stage:
    etcd = Etcd(stage, "etcd", programs=os.environ.get("NEWER_ETCD", ""))
    api = ApiServer(stage, "before", etcd, *FLAGS)
    before: dict[str, str] = {}
    all(map(stage.check, (
        kubernetes_fills_etcd, three_servers_start_from_its_snapshot, all_objects_have_the_same_resource_versions,
        an_old_version_can_be_updated_and_its_watch_expires, events_still_expire)))
