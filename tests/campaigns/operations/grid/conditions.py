"""Slow links and slow disks for the servers that this process starts."""
from __future__ import annotations

import collections
import contextlib
import ctypes
import fcntl
import os
import platform
import select
import struct
import subprocess
import threading
import time
from pathlib import Path

SERVERS = (1, 2, 3)


def run(command: str, text: str = "") -> None:
    subprocess.run(command.split(), input=text, text=True, check=True)


class Network:
    """A namespace for each server, with this namespace as the router. Clients have links of their own."""

    def __init__(self) -> None:
        self._limited: list[str] = []
        self._delay = 0.0
        for setting, value in ("ip_forward", 1), ("conf/all/rp_filter", 0), ("conf/default/rp_filter", 0):
            Path("/proc/sys/net/ipv4", setting).write_text(str(value))
        for n in SERVERS:
            run(f"ip netns add n{n}")
            run("ip -batch -", f"""
                link add name peers{n} up type veth peer name peers netns n{n}
                link add name clients{n} up type veth peer name clients netns n{n}
                address add 10.1.{n}.1/24 dev peers{n}
                address add 10.2.{n}.1/24 dev clients{n}\n""")
            run(f"ip -netns n{n} -batch -", f"""
                link set lo up
                link set peers up
                link set clients up
                address add {self.peer_host(n)}/24 dev peers
                address add {self.client_host(n)}/24 dev clients
                route add default via 10.1.{n}.1\n""")

    @staticmethod
    def peer_host(server: int) -> str:
        return f"10.1.{server}.2"

    @staticmethod
    def client_host(server: int) -> str:
        return f"10.2.{server}.2"

    def limit(self, server: int, megabits: float) -> None:
        for end in f"tc qdisc {{}} dev peers{server} root", f"tc -netns n{server} qdisc {{}} dev peers root":
            run(f"{end.format('add')} tbf rate {megabits * 1000:.0f}kbit burst 16k latency 50ms")
            self._limited.append(end)

    def delay(self, round_trip_seconds: float) -> None:
        """Routes the servers' packets through this process, because many kernels lack netem."""
        set_interface, tun_without_header = 0x400454CA, 0x1001
        device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(device, set_interface, struct.pack("16sH22x", b"relay", tun_without_header))
        self._delay = round_trip_seconds / 2
        threading.Thread(target=self._relay, args=(device,), daemon=True).start()
        run("ip link set relay up txqueuelen 10000")
        run("ip route add default dev relay table 100")
        for n in SERVERS:
            run(f"ip rule add iif peers{n} lookup 100")

    def heal(self) -> None:
        self._delay = 0
        while self._limited:
            run(self._limited.pop().format("delete"))

    def _relay(self, device: int) -> None:
        held: collections.deque[tuple[float, bytes]] = collections.deque()
        while True:
            if select.select([device], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]:
                held.append((time.monotonic() + self._delay, os.read(device, 2048)))
            while held and held[0][0] <= time.monotonic():
                os.write(device, held.popleft()[1])


class Disks:
    """Delays fsync and fdatasync of the processes that this thread starts later: see seccomp_unotify(2).

    strace can do that too, but it either stops at every system call or cannot change the delay later.
    """

    # The numbers of seccomp, fsync and fdatasync.
    CALLS = {"x86_64": (317, 74, 75), "aarch64": (277, 82, 83)}

    def __init__(self) -> None:
        self.sync_seconds = 0.0
        self.delayed = 0
        seccomp, fsync, fdatasync = self.CALLS[platform.machine()]
        load, jump_if_equal, result, allow, notify = 0x20, 0x15, 0x06, 0x7FFF0000, 0x7FC00000
        steps = [
            (load, 0, 0, 0), (jump_if_equal, 2, 0, fsync), (jump_if_equal, 1, 0, fdatasync),
            (result, 0, 0, allow), (result, 0, 0, notify)]
        code = ctypes.create_string_buffer(b"".join(struct.pack("HBBI", *step) for step in steps))

        # The last flag (Linux 5.19) keeps signals from interrupting a delayed sync, as on a real disk.
        set_filter, new_listener, wait_killable = 1, 1 << 3, 1 << 5
        self._listener = ctypes.CDLL(None, use_errno=True).syscall(
            seccomp, set_filter, new_listener | wait_killable,
            struct.pack("HP", len(steps), ctypes.addressof(code)))
        if self._listener < 0:
            raise OSError(ctypes.get_errno(), "cannot delay syncs: that needs root and Linux 5.19")
        threading.Thread(target=self._hold, daemon=True).start()

    def _hold(self) -> None:
        receive = 0xC0502100
        while True:
            notification = bytearray(80)
            with contextlib.suppress(FileNotFoundError, InterruptedError):  # The caller was killed.
                fcntl.ioctl(self._listener, receive, notification)
                self.delayed += self.sync_seconds > 0
                call = struct.unpack_from("Q", notification)
                threading.Timer(self.sync_seconds, self._release, call).start()

    def _release(self, call: int) -> None:
        send, go_on = 0xC0182101, 1
        with contextlib.suppress(FileNotFoundError):
            fcntl.ioctl(self._listener, send, struct.pack("QqiI", call, 0, 0, go_on))
