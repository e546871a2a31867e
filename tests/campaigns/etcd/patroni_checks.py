"""Patroni with two PostgreSQL servers, of which at most one may accept writes at any time."""
import json
import os
import shutil
import signal
import subprocess
import threading
import time
from contextlib import closing, suppress
from pathlib import Path
from typing import Any

import psycopg2
from harness import Cluster, Stage, call, eventually

TIME_TO_LIVE = 20
POSTGRES = max(Path("/usr/lib/postgresql").glob("*/bin"), key=lambda path: int(path.parent.name))

# PostgreSQL refuses to run as root.
USER: dict[str, Any] = {"user": "postgres", "group": "postgres", "extra_groups": []} if os.getuid() == 0 else {}


class Member:
    def __init__(self, name: str) -> None:
        self.name, self.api, self.port, self.home = name, stage.port(), stage.port(), stage.path / name
        self.home.mkdir()
        if USER:
            shutil.chown(self.home, "postgres", "postgres")
        api, database = f"127.0.0.1:{self.api}", f"127.0.0.1:{self.port}"
        (self.home / "patroni.yml").write_text(json.dumps({
            "scope": "tests", "name": name, "watchdog": {"mode": "off"},
            "restapi": {"listen": api, "connect_address": api},
            "etcd3": {"hosts": [f"127.0.0.1:{port}" for port in cluster.ports]},
            "bootstrap": {
                "dcs": {"ttl": TIME_TO_LIVE, "loop_wait": 2, "retry_timeout": 8,
                        "postgresql": {"use_pg_rewind": True}},
                "initdb": ["data-checksums", "no-sync", {"auth": "trust"}, {"locale": "C"}]},
            "postgresql": {
                "listen": database, "connect_address": database, "bin_dir": str(POSTGRES),
                "data_dir": str(self.home / "data"), "pgpass": str(self.home / "pgpass"),
                "parameters": {"unix_socket_directories": ""},
                "authentication": {"superuser": {"username": "postgres"}, "replication": {"username": "copier"}}}}))
        self.process = self.start()

    def start(self) -> subprocess.Popen[bytes]:
        self.process = stage.start(
            self.name, ["patroni", self.home / "patroni.yml"], env=os.environ | {"HOME": str(self.home)}, **USER)
        return self.process

    # PostgreSQL has a process group of its own.
    def kill(self) -> None:
        stage.kill(self.process)
        with suppress(FileNotFoundError, ProcessLookupError):
            file = self.home / "data" / "postmaster.pid"
            pid = int(file.read_text().split()[0])
            if Path(f"/proc/{pid}/cwd").resolve() == file.parent.resolve():
                os.kill(pid, signal.SIGQUIT)

    def query(self, sql: str) -> Any:
        """The first value of the result; None if the server does not answer."""
        with suppress(psycopg2.Error), closing(
                psycopg2.connect(host="127.0.0.1", port=self.port, user="postgres", connect_timeout=5)) as connection:
            connection.autocommit = True
            cursor = connection.cursor()
            cursor.execute(sql)
            return cursor.fetchone()[0]
        return None

    def is_primary(self) -> bool:
        return self.query("select not pg_is_in_recovery()") is True


def watch_primaries() -> None:
    # The first is asked again, because a switchover may lie between two questions.
    while not done.wait(0.1):
        samples.append(all(member.is_primary() for member in (*members, members[0])))


def settled() -> tuple[Member, Member]:
    """Waits until a row goes from the primary to the replica, and returns the two."""
    primary = eventually(120, lambda: next((member for member in members if member.is_primary()), None))
    replica = next(member for member in members if member is not primary)
    rows = eventually(60, lambda: primary.query(
        "create table if not exists marks (); insert into marks default values; select count(*) from marks"))
    eventually(120, lambda: replica.query("select count(*) from marks") == rows)
    eventually(60, lambda: call(replica.api, "/replica")[0] == 200 and call(primary.api, "/primary")[0] == 200)
    return primary, replica


def bootstrap() -> None:
    settled()


def switchover() -> None:
    old, new = settled()
    eventually(60, lambda: call(old.api, "/switchover", {"leader": old.name, "candidate": new.name})[0] == 200
               or new.is_primary())
    assert settled() == (new, old)


def killed_primary() -> str:
    old, new = settled()
    old.kill()
    began = time.monotonic()
    eventually(4 * TIME_TO_LIVE, new.is_primary)
    seconds = time.monotonic() - began
    old.start()
    assert settled() == (new, old)
    return f"a new primary after {seconds:.0f} s, with a lease of {TIME_TO_LIVE} s"


def killed_raft_leader() -> None:
    primary, replica = settled()
    started = primary.query("select pg_postmaster_start_time()")
    cluster.kill(cluster.leader())
    time.sleep(TIME_TO_LIVE + 5)   # The primary has to renew its lease meanwhile.
    assert settled() == (primary, replica)
    assert primary.query("select pg_postmaster_start_time()") == started, "the primary was demoted"


def never_two_primaries() -> str:
    assert len(samples) > 100 and not any(samples), (len(samples), sum(samples))
    return f"{len(samples)} samples"


with Stage() as stage:
    stage.path.chmod(0o711)
    cluster = Cluster(stage, "patroni")
    cluster.wait_until_healthy()
    members, done = [Member("one"), Member("two")], threading.Event()
    samples: list[bool] = []
    try:
        threading.Thread(target=watch_primaries, daemon=True).start()
        all(map(stage.check, (bootstrap, switchover, killed_primary, killed_raft_leader, never_two_primaries)))
    finally:
        done.set()
        for one in members:
            one.kill()
        eventually(30, lambda: not any(one.query("select true") for one in members))
