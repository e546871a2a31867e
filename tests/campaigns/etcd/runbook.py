"""An operator's commands, with Debian's etcdctl and with NEWER_ETCDCTL: backups, alarms, metrics and health."""
from __future__ import annotations

import hashlib
import os
import re
import subprocess
from base64 import b64encode

from harness import RAFTAKKA, Cluster, Etcd, Stage, call, eventually, run

TOOLS = ["etcdctl", *filter(None, [os.environ.get("NEWER_ETCDCTL")])]


def put(port: int, key: str, size: int) -> tuple[int, dict]:
    return call(port, "/v3/kv/put", {
        "key": b64encode(key.encode()).decode(), "value": b64encode(os.urandom(size)).decode()})


def fails(*words: object) -> str:
    done = subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode != 0, f"{words} succeeded: {done.stdout}"
    return done.stdout + done.stderr


with Stage() as stage:
    cluster = Cluster(stage, "old", heap=256 << 20)
    cluster.wait_until_healthy()
    first, second, _ = (f"--endpoints=127.0.0.1:{port}" for port in cluster.ports)

    def status_of_an_empty_store() -> None:
        for tool in TOOLS:
            assert "3.5.33" in run(tool, first, "endpoint", "status")

    def a_full_store_has_an_alarm_until_it_has_room() -> str:
        stored = next(at for at in range(400) if put(cluster.ports[0], f"fill/{at:03}", 1_000_000)[0] != 200)
        for tool in TOOLS:
            assert "alarm:NOSPACE" in run(tool, second, "alarm", "list")
            assert "alarm:NOSPACE" in run(tool, second, "endpoint", "status")
            run(tool, second, "alarm", "disarm")
            assert run(tool, first, "alarm", "list") == ""
            assert put(cluster.ports[0], "fill/more", 1_000_000)[0] == 429
        run("etcdctl", first, "del", "fill/000", "fill/005")
        assert run("etcdctl", second, "alarm", "list") == ""
        return f"full after {stored} MB"

    def metrics_name_the_leader_the_peers_and_a_nearly_full_store() -> str:
        def total(name: str) -> float:
            pages = "".join(call(port, "/metrics")[1] for port in cluster.ports)
            return sum(map(float, re.findall(rf"^{name}(?:{{.*}})? (.*)$", pages, re.MULTILINE)))

        used = total("etcd_mvcc_db_total_size_in_bytes") / total("etcd_server_quota_backend_bytes")
        sent = total("etcd_network_peer_sent_bytes_total")
        assert (total("etcd_server_has_leader"), total("etcd_server_is_leader")) == (3, 1)
        assert 0.8 < used <= 1, used
        assert 0.9 < sent / total("etcd_network_peer_received_bytes_total") < 1.1
        assert sent > total("etcd_mvcc_db_total_size_in_bytes") / 2, sent
        eventually(20, lambda: total("etcd_network_peer_round_trip_time_seconds_count"))
        return f"{used:.0%} of the quota, {sent / 1e6:.0f} MB between peers"

    def saved_snapshots_restore_with_growing_revisions() -> str:
        def keys(port: int) -> str:
            listed = run("etcdctl", f"--endpoints=127.0.0.1:{port}", "get", "fill/010", "fill/015", "--hex")
            return hashlib.sha256(listed.encode()).hexdigest()

        expected, revisions = keys(cluster.ports[0]), [0]
        for at, tool in enumerate(TOOLS):
            file, name = stage.path / f"{at}.db", f"new{at}"
            run(tool, second, "snapshot", "save", file)
            data = stage.path / f"{name}-n0"
            run(RAFTAKKA, "restore", file, "--data", data, "--cluster", name, "--id", "n0")
            restored = Cluster(stage, name, servers=1)
            restored.wait_until_healthy()
            assert keys(restored.ports[0]) == expected
            revisions.append(int(put(restored.ports[0], "after", 1)[1]["header"]["revision"]))
            assert revisions[-2] < revisions[-1] < 10**14, revisions
            restored.stop()
        return f"{file.stat().st_size >> 20} MiB from a heap of 256 MiB, revisions {revisions[1:]}"

    def a_data_directory_of_etcd_is_refused() -> None:
        stage.kill(Etcd(stage, "etcd").process)
        assert "etcdctl snapshot save" in fails(
            RAFTAKKA, "node", stage.path / "old.conf", "--id", "n0", "--data", stage.path / "etcd")
        assert "does not end with a hash" in fails(
            RAFTAKKA, "restore", stage.path / "etcd/member/snap/db", "--data", stage.path / "none",
            "--cluster", "new", "--id", "n0")

    def flags_and_variables_of_etcd_are_answered() -> str:
        usage = subprocess.run(["etcd", "--help"], capture_output=True, text=True, check=False)
        flags = set(re.findall(r"^  (--[a-z0-9-]+)", usage.stdout + usage.stderr, re.MULTILINE))
        flags.remove("--log-level")
        assert flags and flags == set(re.findall(r"For (\S+), use", fails(RAFTAKKA, "node", *flags)))
        for file in ([], [stage.path / "missing.conf"]):
            assert "For ETCD_NAME, use --id." in fails("env", "ETCD_NAME=a", RAFTAKKA, "node", *file)
        return f"{len(flags)} flags"

    def a_dead_member_fails_the_health_check_after_a_restart() -> None:
        cluster.stop()
        cluster.restart(0)
        cluster.restart(1)
        eventually(90, lambda: all(call(port, "/health")[0] == 200 for port in cluster.ports[:2]))
        for tool in TOOLS:
            assert f":{cluster.ports[2]} is unhealthy" in fails(
                tool, first, "--command-timeout=2s", "endpoint", "health", "--cluster")
        failures = re.compile(r"etcd_network_peer_sent_failures_total\S+ [1-9]")
        assert len(eventually(30, lambda: failures.findall(call(cluster.ports[0], "/metrics")[1]))) == 1

    for step in (
            status_of_an_empty_store, a_full_store_has_an_alarm_until_it_has_room,
            metrics_name_the_leader_the_peers_and_a_nearly_full_store,
            saved_snapshots_restore_with_growing_revisions, a_data_directory_of_etcd_is_refused,
            flags_and_variables_of_etcd_are_answered, a_dead_member_fails_the_health_check_after_a_restart):
        stage.check(step)
