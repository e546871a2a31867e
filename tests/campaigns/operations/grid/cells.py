"""The conditions of the grid, and the schedule that follows from them."""
from __future__ import annotations

from dataclasses import dataclass, field

LARGE = 1_400_000


@dataclass(frozen=True)
class Cell:
    rate: float = 0  # Mbit/s in each direction of a server's link; 0 is unlimited.
    follower: bool = False  # Only one follower's link has that rate.
    round_trip: int = 0  # ms between any two servers.
    sync: int = 0  # ms for each fsync and fdatasync of each server.
    value: int = 0  # Bytes of one put beside the small ones.
    kill: bool = False  # The leader is killed, after the large put has had its time.
    fresh: bool = False  # The conditions hold from the first start, which counts as a pause.

    @property
    def transfer_seconds(self) -> float:
        """The time of the value on the narrowest link, with headers. A leader's link carries two copies."""
        copies = 1 if self.follower else 2
        return 1.1 * copies * self.value * 8 / (self.rate * 1e6) if self.rate else 0

    @property
    def step_seconds(self) -> float:
        """The time in which another server stores a message and answers."""
        return (self.round_trip + self.sync) / 1000

    @property
    def value_seconds(self) -> float:
        return self.transfer_seconds + 6 * self.step_seconds if self.value else 0

    @property
    def recovery_seconds(self) -> float:
        """How long the small writes go on after the last event."""
        return 12 + 15 * self.step_seconds

    @property
    def timeout_seconds(self) -> float:
        """The timeout of each write."""
        return 10 + self.transfer_seconds + 10 * self.step_seconds

    def __str__(self) -> str:
        parts = [
            self.fresh and "first start",
            self.rate and f"{self.rate:g} Mbit/s{' for one follower' if self.follower else ''}",
            self.round_trip and f"round trips of {self.round_trip} ms",
            self.sync and f"syncs of {self.sync} ms",
            self.value and f"a value of {self.value / 1e6:g} MB",
            self.kill and "leader killed"]
        return ", ".join(part for part in parts if part) or "healthy"


@dataclass
class Result:
    elections: int | None = None  # The terms used. None if nothing could be measured.
    writes: int = 0
    failed: int = 0
    pause: float = 0  # The longest time without an acknowledged write, in seconds.
    served_at_end: bool = False
    stored_value: bool = True  # False if the cell's large put has failed.
    problems: list[str] = field(default_factory=list)


# Neighbours run at the same time, so they have similar lengths.
CELLS = {
    "healthy": Cell(),
    "kill": Cell(kill=True),
    "rate-20-value": Cell(rate=20, value=LARGE),
    "trip-100-value": Cell(round_trip=100, value=LARGE),
    "sync-300-kill": Cell(sync=300, kill=True),
    "follower-2-value": Cell(rate=2, follower=True, value=LARGE),
    "trip-300-kill": Cell(round_trip=300, kill=True),
    "sync-1000": Cell(sync=1000),
    "rate-1-value": Cell(rate=1, value=LARGE),
    "sync-1000-kill": Cell(sync=1000, kill=True),
    "worst-fresh": Cell(rate=1, round_trip=300, sync=1000, fresh=True),
    "worst": Cell(rate=1, round_trip=300, sync=1000, value=LARGE, kill=True),
}
