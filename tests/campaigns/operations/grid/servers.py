"""Three servers of either system with default settings, and a client for etcd's JSON gateway."""
from __future__ import annotations

import base64
import http.client
import json
import os
import re
import subprocess
from datetime import date, timedelta
from pathlib import Path
from typing import Any

from conditions import SERVERS, Network

# What a call can end with when a server is down, slow, or has no leader.
CALL_ERRORS = (OSError, http.client.HTTPException)


def encode(data: bytes) -> str:
    return base64.b64encode(data).decode()


class Servers:
    def __init__(self, system: str, data: Path, logs: Path) -> None:
        self._system, self._data, self._logs = system, data, logs
        self._processes: dict[int, subprocess.Popen[bytes]] = {}

        # etcd writes its first members in term 1, without an election.
        self.term_before_start = 1 if system == "etcd" else 0

    @property
    def live(self) -> list[int]:
        return [n for n, process in self._processes.copy().items() if process.poll() is None]

    def start(self) -> None:
        environment = {name: value for name, value in os.environ.items()
                       if not name.lower().endswith("_proxy") and not name.startswith(("ETCD", "RAFTAKKA"))}
        for n in SERVERS:
            words = self._etcd(n) if self._system == "etcd" else self._raftakka(n)
            with open(self._logs / f"n{n}.log", "wb") as log:
                self._processes[n] = subprocess.Popen(
                    ["ip", "netns", "exec", f"n{n}", *words], cwd=self._data, env=environment,
                    stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self, server: int) -> None:
        self._processes.pop(server).kill()

    def exits(self) -> dict[int, int]:
        """The exit statuses of the servers that ended by themselves."""
        return {n: process.returncode for n, process in self._processes.items() if process.poll() is not None}

    def put(self, server: int, key: str, value: bytes, timeout: float) -> None:
        self._call(server, "kv/put", {"key": encode(key.encode()), "value": encode(value)}, timeout)

    def read_all(self, server: int) -> dict[str, bytes]:
        pairs = self._call(server, "kv/range", {"key": encode(b"\0"), "range_end": encode(b"\0")}, 15)
        return {base64.b64decode(pair["key"]).decode(): base64.b64decode(pair["value"])
                for pair in pairs.get("kvs", [])}

    def leader(self) -> int | None:
        leaders = [(int(status["raftTerm"]), n) for n, status in self._statuses().items()
                   if status.get("leader") == status["header"]["member_id"]]
        return max(leaders)[1] if leaders else None

    def term(self) -> int | None:
        # etcd's status has the term of the last applied entry, which hides the elections that failed since.
        if self._system == "etcd":
            logs = b"".join((self._logs / f"n{n}.log").read_bytes() for n in SERVERS)
            return max(map(int, re.findall(rb"became \w+ at term (\d+)", logs)), default=None)
        return max((int(status.get("raftTerm", 0)) for status in self._statuses().values()), default=None)

    def applied(self) -> dict[int, int]:
        statuses = self._statuses()
        return {n: int(statuses.get(n, {}).get("raftAppliedIndex", 0)) for n in self.live}

    def _statuses(self) -> dict[int, Any]:
        statuses = {}
        for n in self.live:
            try:
                statuses[n] = self._call(n, "maintenance/status", {}, 3)
            except CALL_ERRORS:
                continue
        return statuses

    @staticmethod
    def _call(server: int, path: str, body: object, timeout: float) -> Any:
        connection = http.client.HTTPConnection(Network.client_host(server), 2379, timeout=timeout)
        try:
            headers = {"Grpc-Timeout": f"{timeout * 1000:.0f}m"}
            connection.request("POST", f"/v3/{path}", json.dumps(body), headers)
            response = connection.getresponse()
            text = response.read()
            if response.status != 200:
                raise http.client.HTTPException(response.status, text[:300])
            return json.loads(text)
        finally:
            connection.close()

    def _raftakka(self, server: int) -> list[str]:
        members = ", ".join(f'{{ id = n{n}, address = "{Network.peer_host(n)}:4051" }}' for n in SERVERS)
        (self._data / f"n{server}.conf").write_text(
            f"raft {{ cluster-id = grid, id = n{server}, data-directory = n{server}\n"
            f"initialize-until = {date.today() + timedelta(days=2)}\n"
            f"tls.enabled = off, etcd.insecure = on, members = [{members}] }}\n")
        endpoint = f"{Network.client_host(server)}:2379"
        return [os.environ["RAFTAKKA"], "node", f"n{server}.conf", "--etcd", endpoint]

    @staticmethod
    def _etcd(server: int) -> list[str]:
        peers = f"http://{Network.peer_host(server)}:2380"
        clients = f"http://{Network.client_host(server)}:2379"
        return [
            "etcd", "--name", f"n{server}", "--data-dir", f"n{server}",
            "--initial-cluster", ",".join(f"n{n}=http://{Network.peer_host(n)}:2380" for n in SERVERS),
            "--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers,
            "--listen-client-urls", clients, "--advertise-client-urls", clients]
