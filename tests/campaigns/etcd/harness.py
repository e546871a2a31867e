"""Processes on loopback, a RaftAkka cluster of them, and the checks that the scripts report."""
from __future__ import annotations

import http.client
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import traceback
from pathlib import Path
from typing import Any, Callable, Sequence, TypeVar

T = TypeVar("T")
RAFTAKKA = os.environ["RAFTAKKA"]

# No program may use a proxy, or the user's own clusters.
for variable in list(os.environ):
    if variable.lower().endswith("_proxy") or variable.startswith(("ETCD", "PATRONI", "PG", "KUBERNETES_")):
        del os.environ[variable]
os.environ["KUBECONFIG"] = os.devnull


def eventually(seconds: float, attempt: Callable[[], T]) -> T:
    """Repeats an attempt until it returns something true."""
    deadline = time.monotonic() + seconds
    while True:
        try:
            if result := attempt():
                return result
            problem: Exception = AssertionError(f"the last result was {result!r}")
        except (OSError, AssertionError, http.client.HTTPException, subprocess.SubprocessError) as error:
            problem = error
        if time.monotonic() > deadline:
            raise AssertionError(f"not within {seconds} s: {problem}") from problem
        time.sleep(0.1)


def run(*words: object, text: str = "") -> str:
    done = subprocess.run(
        list(map(str, words)), input=text, capture_output=True, errors="replace", timeout=60, check=False)
    assert done.returncode == 0, f"{words} ended with {done.returncode}: {done.stderr[-500:]}"
    return done.stdout


def call(port: int, path: str, body: object = None, token: str = "") -> tuple[int, Any]:
    """Sends JSON, or a GET without a body."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=20)
    try:
        request = ("GET", path) if body is None else ("POST", path, json.dumps(body))
        connection.request(*request, headers={"Authorization": token} if token else {})
        response = connection.getresponse()
        text = response.read()
        return response.status, json.loads(text) if text.startswith(b"{") else text.decode()
    finally:
        connection.close()


class Stage:
    """A temporary directory with processes, which end with it. It exits with 1 if a check failed."""

    def __init__(self) -> None:
        self.path = Path(tempfile.mkdtemp(prefix="raftakka-etcd-"))
        self.failed = False
        self._processes: list[subprocess.Popen[bytes]] = []

        # Below the ephemeral ports, so that no connection takes the port of a killed server.
        self._port = 10_000 + os.getpid() % 40 * 100
        self._reservations: list[socket.socket] = []
        signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))

    def __enter__(self) -> Stage:
        return self

    def __exit__(self, error: object, *_: object) -> None:
        for process in reversed(self._processes):
            self.kill(process)
        if self.failed or error or os.environ.get("KEEP"):
            print(f"The logs are in {self.path}.")
        else:
            shutil.rmtree(self.path)
        if self.failed:
            sys.exit(1)

    def port(self) -> int:
        """Returns a free port. Its UDP twin stays bound, so that no other stage takes it."""
        while True:
            self._port += 1
            self._reservations.append(socket.socket(type=socket.SOCK_DGRAM))
            with socket.socket() as probe:
                try:
                    self._reservations[-1].bind(("127.0.0.1", self._port))
                    probe.bind(("127.0.0.1", self._port))
                    return self._port
                except OSError:
                    self._reservations.pop().close()

    def start(self, name: str, words: Sequence[object], **options: Any) -> subprocess.Popen[bytes]:
        with open(self.path / f"{name}.log", "ab") as log:
            process = subprocess.Popen(
                list(map(str, words)), stdin=subprocess.DEVNULL, stdout=log, stderr=log, cwd=self.path,
                start_new_session=True, **options)
        self._processes.append(process)
        return process

    def log(self, name: str) -> str:
        return (self.path / f"{name}.log").read_text(errors="replace")

    @staticmethod
    def kill(process: subprocess.Popen[bytes]) -> None:
        if process.poll() is None:
            os.killpg(process.pid, signal.SIGKILL)
            process.wait()

    def check(self, step: Callable[[], str | None]) -> bool:
        name, began = step.__name__.replace("_", " "), time.monotonic()
        try:
            facts = step()
        except Exception:
            print(f"FAILED {name}\n{traceback.format_exc(limit=-3)[-1500:]}")
            self.failed = True
            return False
        print(f"ok     {name} ({time.monotonic() - began:.1f} s){f': {facts}' if facts else ''}")
        return True


class Cluster:
    """Server processes with etcd endpoints and default settings."""

    def __init__(self, stage: Stage, name: str, servers: int = 3, settings: str = "", heap: int = 0) -> None:
        self._stage, self._name = stage, name
        self._environment = os.environ | ({"DOTNET_GCHeapHardLimit": f"{heap:x}"} if heap else {})
        members = ", ".join(f'{{ id = n{at}, address = "127.0.0.1:{stage.port()}" }}' for at in range(servers))
        (stage.path / f"{name}.conf").write_text(
            f"raft {{ cluster-id = {name}, members = [{members}] }}\n{settings}\n")
        self.ports = [stage.port() for _ in range(servers)]
        self.processes = [self._start(at) for at in range(servers)]

    def urls(self, scheme: str = "http") -> str:
        return ",".join(f"{scheme}://127.0.0.1:{port}" for port in self.ports)

    def wait_until_healthy(self) -> None:
        eventually(90, lambda: all(call(port, "/health")[0] == 200 for port in self.ports))

    def leader(self, token: str = "") -> int:
        def find() -> list[int]:
            statuses = [call(port, "/v3/maintenance/status", {}, token)[1] for port in self.ports]
            return [at for at, one in enumerate(statuses)
                    if "leader" in one and one["leader"] == one["header"]["member_id"]]

        return eventually(60, find)[0]

    def kill(self, server: int) -> None:
        self._stage.kill(self.processes[server])

    def restart(self, server: int) -> None:
        self.processes[server] = self._start(server)

    def stop(self) -> None:
        for process in self.processes:
            self._stage.kill(process)

    def _start(self, server: int) -> subprocess.Popen[bytes]:
        name = f"{self._name}-n{server}"
        return self._stage.start(name, [
            RAFTAKKA, "node", f"{self._name}.conf", "--id", f"n{server}", "--data", name,
            "--etcd", f"127.0.0.1:{self.ports[server]}"], env=self._environment)


class Etcd:
    """One real etcd. Its programs are in a folder, or on the PATH."""

    def __init__(self, stage: Stage, name: str, *flags: str, programs: str = "") -> None:
        self.port, self.peer = stage.port(), f"http://127.0.0.1:{stage.port()}"
        self.process = stage.start(name, [
            os.path.join(programs, "etcd"), f"--data-dir={name}", f"--listen-client-urls={self.urls()}",
            f"--advertise-client-urls={self.urls()}", f"--listen-peer-urls={self.peer}",
            f"--initial-advertise-peer-urls={self.peer}", f"--initial-cluster=default={self.peer}", *flags])
        eventually(60, lambda: call(self.port, "/health")[0] == 200)

    def urls(self) -> str:
        return f"http://127.0.0.1:{self.port}"
