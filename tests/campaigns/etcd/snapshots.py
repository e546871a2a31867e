"""Writes snapshots.zip: snapshots of real etcds, and what each etcd said about its keys and its revision.

etcd 3.4 is on the PATH. The folder NEWER_ETCD has etcd and etcdutl 3.5, and NEWEST_ETCD has etcd 3.6.
It takes five minutes, because etcd stores the remaining time of a lease only that often.
"""
from __future__ import annotations

import json
import os
import time
import zipfile
from base64 import b64encode
from pathlib import Path
from typing import Any

from harness import Etcd, Stage, call, run

NEWER, NEWEST = os.environ["NEWER_ETCD"], os.environ["NEWEST_ETCD"]
CHECKPOINTS = ["--experimental-enable-lease-checkpoint", "--experimental-enable-lease-checkpoint-persist"]


def encode(data: str | bytes) -> str:
    return b64encode(data.encode() if isinstance(data, str) else data).decode()


def ask(etcd: Etcd, path: str, token: str = "", **body: Any) -> Any:
    status, answer = call(etcd.port, f"/v3/{path}", body, token)
    assert status == 200, (path, answer)
    return answer


def put(etcd: Etcd, key: str | bytes, value: str | bytes = "", lease: int = 0) -> None:
    ask(etcd, "kv/put", key=encode(key), value=encode(value), lease=lease)


def delete(etcd: Etcd, key: str, end: str = "") -> str:
    return ask(etcd, "kv/deleterange", key=encode(key), range_end=encode(end))["header"]["revision"]


def permit(etcd: Etcd, role: str, kind: str, key: str, end: str) -> None:
    ask(etcd, "auth/role/grant", name=role, perm={"permType": kind, "key": encode(key), "range_end": encode(end)})


def save(etcd: Etcd, name: str, token: str = "") -> None:
    file = stage.path / f"{name}.db"
    run("etcdctl", f"--endpoints={etcd.urls()}", *(["--user=root:secret"] if token else []), "snapshot", "save", file)
    archive.write(file, file.name)
    keys = ask(etcd, "kv/range", token, key=encode("\0"), range_end=encode("\0"))
    archive.writestr(f"{name}.json", json.dumps(keys))


def add_keys(etcd: Etcd) -> None:
    for number in range(150):
        put(etcd, f"app/{number % 60:02}", f"value {number}")
    ask(etcd, "kv/compaction", revision=delete(etcd, "app/10", "app/20"), physical=True)
    put(etcd, "app/15", "created again")
    delete(etcd, "app/30")
    ask(etcd, "kv/txn", success=[{"request_put": {"key": encode(f"app/together/{at}")}} for at in range(3)])
    put(etcd, b"\0\xff\n", bytes(range(256)))
    put(etcd, "long" * 500, "several pages " * 1000)
    for lease, seconds in ((7, 3600), (-7, 3600), (8, 3600), (9, 3600)):
        ask(etcd, "lease/grant", ID=lease, TTL=seconds)
    for key, lease in (("app/lock/7", 7), ("app/detached", 7), ("app/detached", 0), ("negative", -7), ("revoked", 9)):
        put(etcd, key, lease=lease)
    ask(etcd, "lease/revoke", ID=9)


def add_users(etcd: Etcd) -> str:
    for name in ("root", "app", "zoë"):
        ask(etcd, "auth/user/add", name=name, password="secret")
    ask(etcd, "auth/user/add", name="certificate", options={"no_password": True})
    ask(etcd, "auth/role/add", name="app")
    permit(etcd, "app", "READWRITE", "app/", "app0")
    permit(etcd, "app", "READ", "negative", "")
    permit(etcd, "app", "WRITE", "x", "\0")
    for user, role in (("root", "root"), ("app", "app"), ("certificate", "app")):
        ask(etcd, "auth/user/grant", user=user, role=role)
    ask(etcd, "auth/enable")
    return ask(etcd, "auth/authenticate", name="root", password="secret")["token"]


def in_use(name: str, wait: int, *flags: str, programs: str = "") -> None:
    etcd = Etcd(stage, name, "--bcrypt-cost=4", *flags, programs=programs)
    add_keys(etcd)
    time.sleep(wait)
    token = add_users(etcd)
    ask(etcd, "lease/grant", token, ID=2, TTL=2)
    ask(etcd, "kv/put", token, key=encode("app/session"), lease=2)
    save(etcd, name, token)


def small() -> None:
    etcd = Etcd(stage, "small")
    save(etcd, "empty")
    put(etcd, "kept", "value")
    put(etcd, "deleted")
    ask(etcd, "kv/compaction", revision=delete(etcd, "deleted"), physical=True)
    ask(etcd, "maintenance/alarm", action="ACTIVATE", alarm="NOSPACE", memberID=1)
    save(etcd, "compacted")
    run(f"{NEWER}/etcdutl", "snapshot", "restore", stage.path / "empty.db", "--data-dir", stage.path / "bumped",
        "--bump-revision", 10**14, "--mark-compacted")
    save(Etcd(stage, "bumped", programs=NEWER), "bumped")


def unfit() -> None:
    # The election timeout also lengthens the time that a request may take, here for a costly hash.
    etcd = Etcd(stage, "unfit", "--max-request-bytes=4000000", "--bcrypt-cost=16", "--election-timeout=20000")
    etcdctl = ["etcdctl", f"--endpoints={etcd.urls()}", "--command-timeout=60s"]
    for key in ("shortened", "large"):
        put(etcd, key, "v" * (2 * 1024 * 1024 + 1))
    put(etcd, "shortened")
    put(etcd, "k" * (60 * 1024 + 1))
    ask(etcd, "lease/grant", ID=255, TTL=366 * 86400)
    run(*etcdctl, "user", "add", "costly:secret")
    run(*etcdctl, "role", "add", os.fsdecode(b"latin\xe9"))
    ask(etcd, "auth/role/add", name="odd")
    permit(etcd, "odd", "READ", "", "\0")
    permit(etcd, "odd", "READ", "b", "a")
    ask(etcd, "maintenance/alarm", action="ACTIVATE", alarm="CORRUPT", memberID=10)
    run(*etcdctl, "snapshot", "save", stage.path / "unfit.db")
    archive.write(stage.path / "unfit.db", "unfit.db")


with Stage() as stage, zipfile.ZipFile(Path(__file__).with_suffix(".zip"), "w", zipfile.ZIP_DEFLATED) as archive:
    small()
    unfit()
    in_use("3.4", 0)
    in_use("3.6", 0, programs=NEWEST)
    in_use("3.5", 310, *CHECKPOINTS, programs=NEWER)
