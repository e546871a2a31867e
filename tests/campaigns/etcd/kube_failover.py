"""Two kube-apiservers and kube-controller-manager, while the Raft leader is killed again and again."""
import itertools
import os
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from harness import Cluster, Stage, eventually
from kube import PROGRAMS, ApiServer, config_map

KILLS = int(os.environ.get("KILLS", "20"))
WRITERS = 4
MAPS = "/api/v1/namespaces/load/configmaps"
DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments"
CONTROLLERS = "deployment,replicaset,serviceaccount,garbagecollector,namespace"

done = threading.Event()
acknowledged: list[tuple[str, int]] = []   # The name and the resource version of each write.
unknown: list[int] = []


# A write through the killed server's own endpoint fails, and has an unknown outcome.
def write(writer: int) -> None:
    api = apis[writer % 2]
    for number in itertools.count():
        name = f"w{writer}-{number}"
        for method, path, size in (("POST", MAPS, 100), ("PUT", f"{MAPS}/{name}", 200)):
            status, answer = api.send(method, path, config_map(name, size))
            if status >= 300:
                assert status >= 500 or status == 429, answer
                unknown.append(status)
                break
            acknowledged.append((name, int(answer["metadata"]["resourceVersion"])))
        if done.wait(0.05):
            return


# As client-go does, it continues after the last event. It never lists again, which would hide a gap.
def watch(api: ApiServer, after: str) -> list[tuple[str, int]]:
    seen: list[tuple[str, int]] = []
    while True:
        for event in api.watch(MAPS, after):
            assert event["type"] != "ERROR", event
            name, after = (event["object"]["metadata"][field] for field in ("name", "resourceVersion"))
            if name == "end":
                return seen
            seen.append((name, int(after)))


def scale_to(pods: int) -> None:
    scale = {"metadata": {"name": "web"}, "spec": {"replicas": pods}}
    eventually(60, lambda: apis[0].ask("PUT", f"{DEPLOYMENTS}/web/scale", scale))
    eventually(120, lambda: len(apis[1].ask("GET", "/api/v1/namespaces/default/pods")["items"]) == pods)


def kill_leaders() -> None:
    for kill in range(KILLS):
        leader, before = cluster.leader(), len(acknowledged)
        cluster.kill(leader)
        scale_to(2 + kill % 3)
        eventually(60, lambda: len(acknowledged) > before + 20)
        cluster.restart(leader)
        cluster.wait_until_healthy()
        time.sleep(1)   # The apiservers connect to it again, so that the next kill can hit their calls.


def nothing_is_lost_and_no_event_is_missed() -> str:
    apis[0].ask("POST", "/api/v1/namespaces", {"metadata": {"name": "load"}})
    labels = {"app": "web"}
    pod = {"metadata": {"labels": labels}, "spec": {"containers": [{"name": "web", "image": "none"}]}}
    apis[0].ask("POST", DEPLOYMENTS, {
        "metadata": {"name": "web"}, "spec": {"selector": {"matchLabels": labels}, "template": pod}})
    scale_to(1)
    start = apis[0].ask("GET", MAPS)["metadata"]["resourceVersion"]
    with ThreadPoolExecutor(WRITERS + 2) as threads:
        watchers = [threads.submit(watch, api, start) for api in apis]
        writers = [threads.submit(write, writer) for writer in range(WRITERS)]
        try:
            kill_leaders()
            done.set()
            for writer in writers:
                writer.result()
            apis[0].ask("POST", MAPS, config_map("end"))
        except BaseException:
            for api in apis:
                stage.kill(api.process)   # It ends the threads, for which the pool would wait.
            raise
        first, second = (watcher.result() for watcher in watchers)

    stored = {item["metadata"]["name"]: int(item["metadata"]["resourceVersion"])
              for item in apis[1].ask("GET", MAPS)["items"] if item["metadata"]["name"] != "end"}
    assert first == second, "the watchers saw different events"
    assert all(one[1] < two[1] for one, two in zip(first, first[1:])), "events were repeated or out of order"
    assert not set(acknowledged) - set(first), "a watcher missed an acknowledged write"
    assert dict(first) == stored, "the objects are not those that the events describe"
    assert controller.poll() is None, "the controller manager lost its lease"
    return f"{KILLS} kills, {len(acknowledged)} acknowledged writes, {len(unknown)} unknown, {len(first)} events"


with Stage() as stage:
    cluster = Cluster(stage, "failover")
    cluster.wait_until_healthy()

    # The watchers of the second one read from the store itself.
    apis = [ApiServer(stage, "cached", cluster), ApiServer(stage, "direct", cluster, "--watch-cache=false")]
    for one in apis:
        one.wait_until_ready()
    controller = stage.start("controller", [
        PROGRAMS / "kube-controller-manager", f"--kubeconfig={apis[0].kubeconfig}", "--secure-port=0",
        "--bind-address=127.0.0.1", f"--controllers={CONTROLLERS}", f"--flex-volume-plugin-dir={stage.path}"])
    stage.check(nothing_is_lost_and_no_event_is_missed)
