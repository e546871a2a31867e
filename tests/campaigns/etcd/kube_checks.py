"""kube-apiserver with its watch cache, and without it, because the cache hides mistakes of the store."""
import itertools
import json
import statistics
import time
from concurrent.futures import ThreadPoolExecutor

from harness import Cluster, Stage, eventually
from kube import DEFAULT, MAPS, ApiServer, config_map

OBJECTS = 3000


def version_now() -> str:
    return str(api.ask("GET", f"{MAPS}?limit=1")["metadata"]["resourceVersion"])


def ready() -> None:
    api.wait_until_ready()


def create_update_watch_and_delete() -> None:
    events = api.watch(MAPS, version_now())
    created = api.ask("POST", MAPS, config_map("one"))
    assert api.send("POST", MAPS, config_map("one"))[0] == 409
    changed = created | {"data": {"text": "changed"}}
    api.ask("PUT", f"{MAPS}/one", changed)
    assert api.send("PUT", f"{MAPS}/one", changed)[0] == 409
    assert [item["data"] for item in api.ask("GET", MAPS)["items"]] == [changed["data"]]
    api.ask("DELETE", f"{MAPS}/one")
    seen = [(event["type"], event["object"]["data"]) for event in itertools.islice(events, 3)]
    assert seen == [("ADDED", created["data"]), ("MODIFIED", changed["data"]), ("DELETED", changed["data"])]


def custom_resource() -> None:
    schema = {"openAPIV3Schema": {"type": "object"}}
    api.kubectl("create", "--validate=false", "--filename=-", text=json.dumps({
        "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
        "metadata": {"name": "boats.example.com"},
        "spec": {"group": "example.com", "scope": "Cluster", "names": {"kind": "Boat", "plural": "boats"},
                 "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}]}}))
    boat = {"apiVersion": "example.com/v1", "kind": "Boat", "metadata": {"name": "raft"}}
    eventually(30, lambda: api.ask("POST", "/apis/example.com/v1/boats", boat))
    eventually(30, lambda: api.kubectl("get", "boats", "--output=name").split() == ["boat.example.com/raft"])
    api.kubectl("delete", "crd", "boats.example.com")


# Without answers to its requests for progress, the cache would wait 3 s for each of these lists.
def list_of_an_unchanged_resource() -> str:
    times = []
    for number in range(5):
        api.ask("POST", MAPS, config_map(f"elsewhere-{number}"))
        began = time.monotonic()
        api.ask("GET", f"{DEFAULT}/pods")
        times.append(time.monotonic() - began)
    assert statistics.median(times) < 1, times
    return f"median {statistics.median(times) * 1000:.0f} ms"


def load() -> str:
    names = {f"load-{number}" for number in range(OBJECTS)}
    events, began = api.watch(MAPS, version_now()), time.monotonic()
    with ThreadPoolExecutor(17) as threads:
        watched = threads.submit(
            lambda: {event["object"]["metadata"]["name"] for event in itertools.islice(events, OBJECTS)})
        list(threads.map(lambda name: api.ask("POST", MAPS, config_map(name)), names))
        rate = OBJECTS / (time.monotonic() - began)
        assert watched.result() == names
    assert names <= {item["metadata"]["name"] for item in api.ask("GET", MAPS)["items"]}
    paged = api.kubectl("get", "configmaps", "--output=name", "--chunk-size=500").split()
    assert names <= {name.removeprefix("configmap/") for name in paged}
    return f"{rate:.0f} creates/s"


def expiry_of_an_event() -> None:
    api.ask("POST", f"{DEFAULT}/events", {"metadata": {"name": "brief"}, "involvedObject": {"namespace": "default"}})
    eventually(30, lambda: api.send("GET", f"{DEFAULT}/events/brief")[0] == 404)


def large_objects_leave_the_history() -> None:
    for name in ("first", "second"):
        api.ask("POST", f"{DEFAULT}/secrets", {"metadata": {"name": name}})
    api.ask("POST", MAPS, config_map("large"))
    rest = api.ask("GET", f"{DEFAULT}/secrets?limit=1")["metadata"]["continue"]
    for number in range(20):
        api.ask("PUT", f"{MAPS}/large", config_map("large", 1_000_000 - number))
    assert len(api.ask("GET", f"{DEFAULT}/secrets?limit=1&continue={rest}")["items"]) == 1


def gone_after_compaction() -> None:
    eventually(90, lambda: api.send("GET", f"{DEFAULT}/events?resourceVersion=2&resourceVersionMatch=Exact")[0] == 410)


with Stage() as stage:
    for cache in ("true", "false"):
        print(f"--watch-cache={cache}")
        cluster = Cluster(stage, f"cache-{cache}")
        cluster.wait_until_healthy()
        api = ApiServer(
            stage, f"api-{cache}", cluster, f"--watch-cache={cache}", "--etcd-compaction-interval=15s",
            "--event-ttl=3s")
        if stage.check(ready):
            for step in (create_update_watch_and_delete, custom_resource, list_of_an_unchanged_resource, load,
                         expiry_of_an_event, large_objects_leave_the_history, gone_after_compaction):
                stage.check(step)
        stage.kill(api.process)
        cluster.stop()
