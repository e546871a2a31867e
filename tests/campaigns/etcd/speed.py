"""Compares RaftAkka with etcd through etcd's Go client (speed.go), in alternating pairs of runs.

Each workload gets three new servers of each kind, with default settings, because etcd's rates depend on the heap that
earlier workloads have left. PAIRS (default 9) counts the pairs after two that warm up, and WORKLOADS selects some by
name. It prints medians with their ranges, and the ratio of the first pair, in which our servers still compile their
code. It judges nothing: rates need an idle machine.
"""
import os
import statistics
import subprocess
import time
from pathlib import Path
from typing import Sequence

from harness import Cluster, Stage, call, eventually, run

OPERATIONS = {"watches": 15_000, "renewals": 15_000, "stm-reads": 10_000, "stm-writes": 8_000, "empty": 20_000}


class Etcd:
    """Three processes of etcd."""

    def __init__(self, stage: Stage) -> None:
        peers = [f"http://127.0.0.1:{stage.port()}" for _ in range(3)]
        members = ",".join(f"e{at}={peer}" for at, peer in enumerate(peers))
        self.ports = [stage.port() for _ in peers]
        self.processes = [stage.start(f"etcd-{at}", [
            "etcd", "--name", f"e{at}", "--initial-cluster", members, "--listen-peer-urls", peer,
            "--initial-advertise-peer-urls", peer, "--listen-client-urls", f"http://127.0.0.1:{port}",
            "--advertise-client-urls", f"http://127.0.0.1:{port}"])
            for at, (peer, port) in enumerate(zip(peers, self.ports))]
        eventually(60, lambda: all(call(port, "/health")[0] == 200 for port in self.ports))


def cpu_seconds(processes: Sequence[subprocess.Popen[bytes]]) -> float:
    fields = [Path(f"/proc/{one.pid}/stat").read_text().rsplit(")", 1)[1].split() for one in processes]
    return sum(int(one[11]) + int(one[12]) for one in fields) / os.sysconf("SC_CLK_TCK")


def measure(servers: Cluster | Etcd, workload: str) -> tuple[float, float]:
    """Returns the operations per second, and the servers' microseconds of CPU time for each."""
    operations, before = OPERATIONS[workload], cpu_seconds(servers.processes)
    rate = float(run(client, workload, operations, *(f"127.0.0.1:{port}" for port in servers.ports)))
    time.sleep(0.3)   # The servers end the streams of the client.
    return rate, (cpu_seconds(servers.processes) - before) / operations * 1e6


def spread(values: Sequence[float], decimals: int = 0) -> str:
    return f"{statistics.median(values):.{decimals}f} ({min(values):.{decimals}f} to {max(values):.{decimals}f})"


def compare(stage: Stage, name: str) -> None:
    ours, theirs = Cluster(stage, "speed"), Etcd(stage)
    ours.wait_until_healthy()
    pairs = []
    for number in range(2 + int(os.environ.get("PAIRS", "9"))):
        runs = {one: measure(one, name) for one in ((ours, theirs) if number % 2 == 0 else (theirs, ours))}
        pairs.append((*runs[ours], *runs[theirs]))
    ratios = [pair[0] / pair[2] for pair in pairs[2:]]
    our_rate, our_cpu, their_rate, their_cpu = map(spread, zip(*pairs[2:]))
    print(f"| {name} | {our_rate} | {their_rate} | {spread(ratios, decimals=2)} | {pairs[0][0] / pairs[0][2]:.2f} "
          f"| {our_cpu} | {their_cpu} |")


with Stage() as building:
    client = building.path / "speed-client"
    subprocess.run(
        ["go", "build", "-o", client, Path(__file__).with_suffix(".go")], check=True,
        env=os.environ | {"GO111MODULE": "off", "GOPATH": "/usr/share/gocode", "CGO_ENABLED": "0"})
    print("| | ours a second | etcd's | ratio | first ratio | our µs of CPU | etcd's |")
    print("|---" + "|---:" * 6 + "|")
    for workload in os.environ.get("WORKLOADS", " ".join(OPERATIONS)).split():
        with Stage() as own:
            compare(own, workload)
