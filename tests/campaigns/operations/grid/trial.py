"""Runs one cell with one system: trial.py SYSTEM CELL_AS_JSON LOG_DIRECTORY.

table.py starts it as the first process of new namespaces. It prints a line when it is ready, waits for a
line, measures, and prints its result as JSON.
"""
from __future__ import annotations

import dataclasses
import json
import os
import sys
import threading
import time
from pathlib import Path
from typing import Callable, Sequence, TypeVar

from cells import Cell, Result
from conditions import SERVERS, Disks, Network, run
from servers import CALL_ERRORS, Servers

T = TypeVar("T")
WRITE_INTERVAL = 0.1
START_SECONDS = 75
LAST_WRITES = 50


def within(seconds: float, attempt: Callable[[], T]) -> T | None:
    """Repeats an attempt until it returns something true, or the time is over."""
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        try:
            if result := attempt():
                return result
        except CALL_ERRORS:
            pass
        time.sleep(0.2)
    return None


class Load:
    """Writes, each to a new key and tried once. None waits for another, so one lost write is no pause."""

    def __init__(self, servers: Servers, prefix: str, timeout: float) -> None:
        self._servers, self._prefix, self._timeout = servers, prefix, timeout
        self._writes: list[threading.Thread] = []
        self._times = [time.monotonic()]
        self.acknowledged: dict[str, bytes] = {}

    @property
    def count(self) -> int:
        return len(self._writes)

    @property
    def served_at_end(self) -> bool:
        return any(self._key(n) in self.acknowledged for n in range(self.count - LAST_WRITES, self.count))

    def put(self, server: int, size: int) -> None:
        key = self._key(self.count)
        self._writes.append(threading.Thread(target=self._put, args=(server, key, os.urandom(size))))
        self._writes[-1].start()

    def steady(self, seconds: float, targets: Sequence[int]) -> None:
        """Small writes to each live target in turn."""
        end = time.monotonic() + seconds
        while time.monotonic() < end:
            if live := [n for n in targets if n in self._servers.live]:
                self.put(live[self.count % len(live)], 32)
            time.sleep(WRITE_INTERVAL)

    def finish(self) -> float:
        """Waits for the open writes, and returns the longest pause."""
        ended = time.monotonic()
        for write in self._writes:
            write.join()
        times = sorted(self._times)
        times.append(max(ended, times[-1]))
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def _key(self, number: int) -> str:
        return f"{self._prefix}/{number}"

    def _put(self, server: int, key: str, value: bytes) -> None:
        began = time.monotonic()
        try:
            self._servers.put(server, key, value, self._timeout)
            self._times.append(time.monotonic())
            self.acknowledged[key] = value
            outcome = "ok"
        except CALL_ERRORS as error:
            outcome = f"FAILED {error!r}"
        note(f"put of {len(value)} bytes at n{server}, {time.monotonic() - began:.2f} s: {outcome}")


def note(text: str) -> None:
    now = time.time()
    sys.stderr.write(f"{time.strftime('%T', time.gmtime(now))}.{int(now % 1 * 1000):03} {text}\n")


class Trial:
    def __init__(self, system: str, cell: Cell, logs: Path) -> None:
        # The data is in memory, so that trials do not wait for each other's syncs.
        run("mount -t tmpfs none /run")
        self._cell = cell
        self._network = Network()
        self._disks = Disks() if cell.sync else None
        self._servers = Servers(system, Path("/run"), logs)

    def prepare(self) -> None:
        """Starts and warms up a healthy cluster, unless the start is what the cell measures."""
        if self._cell.fresh:
            return
        self._servers.start()
        if not self._serves():
            raise TimeoutError(f"the healthy cluster did not serve within {START_SECONDS} s")
        load = Load(self._servers, "warm-up", 10)
        load.steady(3, SERVERS)
        load.finish()

    def measure(self) -> Result:
        cell, servers = self._cell, self._servers
        leader = None if cell.fresh else within(30, servers.leader)
        slow = [max(n for n in SERVERS if n != leader)] if cell.follower else SERVERS
        term = servers.term_before_start if cell.fresh else within(30, servers.term)
        self._slow_down(slow)
        began, start_seconds = time.monotonic(), 0.0
        if cell.fresh:
            servers.start()
            if not self._serves():
                problem = f"did not serve within {START_SECONDS} s"
                return Result(self._terms_since(term), 0, 0, time.monotonic() - began, False, [problem])
            start_seconds = time.monotonic() - began
            leader = within(10, servers.leader)

        # Clients avoid the slow follower and the doomed leader: the cell asks how the others serve.
        avoided = (slow if cell.follower else []) + ([leader] if cell.kill else [])
        targets = [n for n in SERVERS if n not in avoided]
        load = Load(servers, "load", cell.timeout_seconds)
        load.steady(2 + 2 * cell.step_seconds, targets)
        if cell.value:
            load.put(leader or targets[0], cell.value)
            load.steady(cell.value_seconds, targets)
        if cell.kill:
            # Asking for the leader can take seconds, which must not be a pause of the load.
            threading.Thread(target=self._kill_leader, args=(leader or targets[0],)).start()
        load.steady(cell.recovery_seconds, targets)
        pause = max(start_seconds, load.finish())

        failed = load.count - len(load.acknowledged)
        result = Result(self._terms_since(term), load.count, failed, pause, load.served_at_end)
        if not load.served_at_end:
            result.problems.append(f"all of the last {LAST_WRITES} writes failed")
        if cell.value and not any(len(value) == cell.value for value in load.acknowledged.values()):
            result.stored_value = False
            result.problems.append("the large put failed")
        result.problems += self._check(load.acknowledged)
        return result

    def _serves(self) -> bool:
        def put(server: int) -> bool:
            self._servers.put(server, "ready", b"yes", self._cell.timeout_seconds)
            return True

        # One server suffices for a first start, where the time until the first write is the result.
        asked = SERVERS[:1] if self._cell.fresh else SERVERS
        return all(within(START_SECONDS, lambda n=n: put(n)) for n in asked)

    def _slow_down(self, slow: Sequence[int]) -> None:
        note(f"from now on: {self._cell}")
        for n in slow if self._cell.rate else []:
            self._network.limit(n, self._cell.rate)
        if self._cell.round_trip:
            self._network.delay(self._cell.round_trip / 1000)
        if self._disks:
            self._disks.sync_seconds = self._cell.sync / 1000

    def _kill_leader(self, last_known: int) -> None:
        leader = self._servers.leader() or last_known
        self._servers.kill(leader)
        note(f"killed n{leader}")

    def _terms_since(self, first: int | None) -> int | None:
        last = within(10, self._servers.term)
        return None if first is None or last is None else last - first

    def _check(self, acknowledged: dict[str, bytes]) -> list[str]:
        servers, problems = self._servers, []
        if self._disks and not self._disks.delayed:
            problems.append("never called fsync or fdatasync")
        wanted, seconds = max(servers.applied().values(), default=0), 10 + self._cell.timeout_seconds
        if not within(seconds, lambda: min(servers.applied().values(), default=0) >= wanted):
            problems.append(f"a follower had not caught up {seconds:.0f} s after the last write")

        # A cluster that cannot serve under the conditions must still have what it acknowledged.
        note("from now on: healthy")
        self._network.heal()
        if self._disks:
            self._disks.sync_seconds = 0
        for n in servers.live:
            stored = within(30, lambda n=n: servers.read_all(n))
            if stored is None:
                problems.append(f"n{n} answered no read afterwards")
            elif lost := sum(stored.get(key) != value for key, value in acknowledged.items()):
                problems.append(f"n{n} lacks {lost} acknowledged writes")
        return problems + [f"n{n} ended with status {status}" for n, status in servers.exits().items()]


if __name__ == "__main__":
    trial = Trial(sys.argv[1], Cell(**json.loads(sys.argv[2])), Path(sys.argv[3]))
    trial.prepare()
    print("ready", flush=True)
    input()
    print(json.dumps(dataclasses.asdict(trial.measure())), flush=True)
