"""The commands of docs/operating/etcd-moving.md. The way back needs etcd 3.5.10 or later: on the PATH, or in NEWER_ETCD.

--one-way leaves it out.
"""
from __future__ import annotations

import os
import re
import sys
from base64 import b64encode
from pathlib import Path
from typing import Any

from harness import RAFTAKKA, Cluster, Etcd, Stage, call, run

PAGE = (Path(__file__).parents[3] / "docs/operating/etcd-moving.md").read_text()
SAVE, RESTORE, REVOKE, BUMP, COPY = re.findall(r"^```sh\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)
FOLDERS = [os.path.dirname(RAFTAKKA), os.environ.get("NEWER_ETCD"), os.environ["PATH"]]
os.environ["PATH"] = os.pathsep.join(filter(None, FOLDERS))


def follow(commands: str, old: str = "") -> str:
    variables = {"OLD": old or etcd.urls(), "NEW": cluster.urls().split(",")[1] if cluster else "",
                 "ETCDCTL_USER": "root:secret", "ETCDCTL_DIAL_TIMEOUT": "30s", "ETCDCTL_COMMAND_TIMEOUT": "30s"}
    shell = stage.start("page", ["bash", "-eu", "-o", "pipefail", "-c", commands], env=os.environ | variables)
    assert shell.wait(120) == 0, stage.log("page")[-1000:]
    return stage.log("page").splitlines()[-1]


def ask(port: int, path: str, **body: Any) -> Any:
    """Calls as the user app, if there is a login yet. Keys, values and names of locks are text."""
    token = call(port, "/v3/auth/authenticate", {"name": "app", "password": "secret"})[1].get("token", "")
    for field in {"key", "range_end", "value", "name"} & set(body):
        body[field] = b64encode(body[field].encode()).decode()
    status, answer = call(port, f"/v3/{path}", body, token)
    assert status == 200, (path, answer)
    return answer


def keys(port: int) -> list[dict[str, str]]:
    return list(ask(port, "kv/range", key="app/", range_end="app0")["kvs"])


def lock(port: int, lease: int) -> int:
    """Returns the fencing token."""
    ask(port, "lease/grant", ID=lease, TTL=600)
    return int(ask(port, "lock/lock", name="app/lock", lease=lease)["header"]["revision"])


def a_held_lock_and_its_user_move() -> str:
    global cluster
    for command in ("user add root:secret", "user grant-role root root", "user add app:secret", "role add app",
                    "role grant-permission app readwrite app/ --prefix", "user grant-role app app", "auth enable"):
        run("etcdctl", f"--endpoints={etcd.urls()}", *command.split())
    for number in range(10):
        ask(etcd.port, "kv/put", key=f"app/{number % 4}", value=str(number))
    fences.append(lock(etcd.port, 1))
    before = keys(etcd.port)

    follow(SAVE)
    stage.kill(etcd.process)
    follow(RESTORE)
    cluster = Cluster(stage, "prod")
    cluster.wait_until_healthy()

    assert all(keys(port) == before for port in cluster.ports)
    assert call(cluster.ports[0], "/v3/kv/range", {"key": "YQ=="})[0] == 400
    ask(cluster.ports[0], "lease/revoke", ID=1)
    fences.append(lock(cluster.ports[0], 2))
    assert fences[0] < fences[1]
    return f"{run('etcd', '--version').splitlines()[0]}, fencing tokens {fences}"


def later_writes_go_back() -> str:
    global etcd
    assert cluster
    ask(cluster.ports[0], "kv/put", key="app/later", value="new")
    ask(cluster.ports[0], "kv/deleterange", key="app/0")
    expected = [(entry["key"], entry["value"]) for entry in keys(cluster.ports[0]) if "lease" not in entry]

    follow(REVOKE + BUMP)
    etcd = Etcd(stage, "etcd-again", "--bcrypt-cost=4")
    assert follow(COPY, old=cluster.urls().split(",")[0]).startswith("Nothing was copied")
    assert follow(COPY) == "etcd has all keys"

    assert [(entry["key"], entry.get("value")) for entry in keys(etcd.port)] == expected
    assert all(int(entry["mod_revision"]) > fences[-1] for entry in keys(etcd.port))
    assert call(etcd.port, "/v3/kv/range", {"key": "YQ=="})[0] == 400
    fences.append(lock(etcd.port, 3))
    assert fences[1] < fences[2]
    return f"fencing tokens {fences}"


with Stage() as stage:
    etcd = Etcd(stage, "etcd", "--bcrypt-cost=4")
    cluster: Cluster | None = None
    fences: list[int] = []
    if stage.check(a_held_lock_and_its_user_move) and "--one-way" not in sys.argv:
        stage.check(later_writes_go_back)
