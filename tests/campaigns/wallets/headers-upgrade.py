#!/usr/bin/env python3
"""Adds headers to a cluster of 0.7.0 as the manual prescribes, and in the two ways that it warns of.

It runs the services that build-upgrade.sh has put into out/wallets, on loopback.
"""
import json
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.error
import urllib.request

BUILDS = pathlib.Path(__file__).resolve().parents[3] / "out" / "wallets"
OLD, NEW, HEADERS = ("Release3", False), ("Release4", False), ("Release4", True)
PATIENCE = 120
USER = "user-7f3a"
# Akka gives no shards to a lower version of the application, but many applications never raise theirs.
HOCON = 'raft.stop-delay = 0s, akka.cluster.app-version = "1.0.0"'
WEB = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def free_ports(count):
    sockets = [socket.create_server(("127.0.0.1", 0)) for _ in range(count)]
    ports = [one.getsockname()[1] for one in sockets]
    for one in sockets:
        one.close()
    return ports


def require(holds, fact):
    if not holds:
        sys.exit(f"FAILED: {fact}. The logs are in {folder}.")


def wait_until(fact, holds):
    end = time.monotonic() + PATIENCE
    while not holds():
        require(time.monotonic() < end, f"not within {PATIENCE} s: {fact}")
        time.sleep(0.25)


class Instance:
    def __init__(self, number, web_port, raft_port):
        self.url, self.address = f"http://127.0.0.1:{web_port}", f"127.0.0.1:{raft_port}"
        self.data, self.log = folder / f"data-{number}", folder / f"{number}.log"
        self.process = None

    def start(self, release):
        build, has_headers = release
        with self.log.open("a") as log:
            self.process = subprocess.Popen(
                ["dotnet", BUILDS / build / "Wallets.dll", "--urls", self.url, "--Address", self.address,
                 "--Servers", ",".join(one.address for one in servers), "--Data", self.data,
                 "--Adds", "aggregates", "--Jobs", "false", "--Headers", str(has_headers),
                 "--Hocon", HOCON],
                stdin=subprocess.PIPE, stdout=log, stderr=log)

    def stop(self):
        self.process.terminate()
        self.process.wait(PATIENCE)

    def deploy(self, release):
        self.stop()
        self.start(release)
        self.wait_until_ready()

    def wait_until_ready(self):
        wait_until(f"{self.url} is ready", lambda: self.call("/ready")[0] == 200)

    def call(self, path, method="GET"):
        request = urllib.request.Request(self.url + path, method=method, headers={"User": USER})
        try:
            with WEB.open(request, timeout=PATIENCE) as answer:
                return answer.status, answer.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()
        except OSError as error:
            return 0, str(error)

    def add(self, counter):
        return self.call(f"/aggregates/{counter}?mark=m", "POST")

    def must_add(self, counter):
        status, text = self.add(counter)
        require(status == 200, f"an addition to {counter} has failed: {text}")

    def users(self, counter):
        return json.loads(self.call(f"/aggregates/{counter}/users")[1])


def upgrade_in_one_deploy():
    first = servers[0]
    first.stop()
    first.start(HEADERS)
    wait_until("it names an older instance", lambda: "before 0.8.0" in first.call("/health")[1])
    status, text = first.call("/health")
    print(text)
    require(status == 503 and "server" in text and "the instance at" in text, f"its health is {text}")
    first.deploy(OLD)
    first.must_add("a")


def upgrade_in_two_deploys():
    for one in servers:
        one.deploy(NEW)
    servers[0].must_add("a")

    # Both an instance with headers and all its checks leave the way back open.
    servers[2].deploy(HEADERS)
    servers[2].deploy(OLD)
    servers[2].must_add("a")
    servers[2].deploy(HEADERS)

    # The other two have no headers of their own, and must store those that they get.
    for counter in ["a", "b", "c", "d"]:
        servers[2].must_add(counter)
    servers[0].must_add("a")
    wanted = [None] * 4 + [USER, None]
    require(servers[1].users("a") == wanted, f"the history has {servers[1].users('a')}")
    for counter in ["a", "b", "c", "d"]:
        wait_until(f"the mirror of {counter} has its headers",
                   lambda: servers[1].users(f"{counter}-mirror") == servers[1].users(counter))


def join_with_the_old_release():
    late.start(OLD)
    late.wait_until_ready()
    wait_until("an instance with headers names it", lambda: "before 0.8.0" in servers[2].call("/health")[1])
    require(servers[2].call("/ready")[0] == 200, "it has taken an instance with headers out of service")
    answers = {}

    # It may get its first shards only with a rebalancing.
    def some_command_fails():
        counters = [f"n{len(answers) + number}" for number in range(4)]
        answers.update({counter: servers[2].add(counter) for counter in counters})
        return any(status != 200 for status, _ in answers.values())

    wait_until("it fails a command with headers", some_command_fails)
    failures = [text for status, text in answers.values() if status != 200]
    require(all("need RaftAkka 0.8.0" in text for text in failures), f"failures: {failures}")
    print(f"{len(failures)} of {len(answers)} commands have failed: {failures[0]}")
    wait_until("it logs a message with headers", lambda: "0.8.0 headers" in late.log.read_text())
    require("format 2" in late.log.read_text() or late.call("/aggregates/a/journal")[0] == 500,
            "it has read an event with headers")
    servers[2].deploy(HEADERS)
    late.stop()
    wait_until("nobody names it any more", lambda: "before 0.8.0" not in servers[2].call("/health")[1])

    for counter, (status, _) in answers.items():
        wanted = [USER] if status == 200 else []
        require(servers[0].users(counter) == wanted, f"{counter} has {servers[0].users(counter)}")
        wait_until(f"the mirror of {counter} has {wanted}",
                   lambda: servers[0].users(f"{counter}-mirror") == wanted)


def downgrade_a_server():
    last = servers[2]
    last.stop()
    known = len(last.log.read_text())
    last.start(OLD)
    wait_until("it refuses the journal", lambda: "format 7" in last.log.read_text()[known:])
    require(last.call("/ready")[0] != 200, "it is ready")
    last.deploy(HEADERS)
    last.must_add("b")
    require(last.users("b") == [USER, USER], f"the history has {last.users('b')}")


folder = pathlib.Path(tempfile.mkdtemp(prefix="raftakka-headers-"))
ports = free_ports(8)
*servers, late = [Instance(number, ports[number], ports[number + 4]) for number in range(4)]
try:
    for server in servers:
        server.start(OLD)
    for server in servers:
        server.wait_until_ready()
    servers[0].must_add("a")
    for step in [upgrade_in_one_deploy, upgrade_in_two_deploys, join_with_the_old_release, downgrade_a_server]:
        step()
        print(f"passed: {step.__name__}", flush=True)
    require(not any(USER in one.log.read_text() for one in [*servers, late]), "a log has a header")
finally:
    for instance in [*servers, late]:
        if instance.process:
            instance.process.kill()
            instance.process.wait()
shutil.rmtree(folder)
