"""etcdctl with users and passwords, on good and on bad days."""
import os
import re
import signal
import subprocess
import time

from harness import RAFTAKKA, Cluster, Stage, call, eventually, run

os.environ["ETCDCTL_API"] = "3"
ROOT, APP = "--user=root:first", "--user=app:secret"
TLS = """raft.etcd.client-certificates = off
raft.tls.clients { certificate = "etcd.pem", key = "etcd.key" }"""


def words(*rest: object, urls: str = "") -> list[object]:
    endpoints = f"--endpoints={urls or cluster.urls()}"
    return ["etcdctl", "--command-timeout=30s", "--dial-timeout=30s", endpoints, *rest]


def etcdctl(*rest: object, text: str = "", urls: str = "") -> list[str]:
    return run(*words(*rest, urls=urls), text=text).split()


def raftakka(*rest: object) -> subprocess.CompletedProcess[str]:
    servers, client = (stage.path / "users.conf").read_text(), stage.path / "client.conf"
    seeds = ", ".join(re.findall(r'"[\d.:]+"', servers))
    client.write_text(f"raft {{ cluster-id = users, client.seeds = [{seeds}] }}")
    command = list(map(str, (RAFTAKKA, *rest, "--config", client)))
    return subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)


def refusal(*rest: object, urls: str = "") -> str:
    done = subprocess.run(
        list(map(str, words(*rest, urls=urls))), capture_output=True, text=True, timeout=60, check=False)
    assert done.returncode != 0, done.stdout
    return done.stderr


def a_password_is_ignored_without_authentication() -> None:
    assert etcdctl(ROOT, "put", "other", "1") == ["OK"]


def roles_limit_users() -> None:
    for command in ("user add root:first", "user grant-role root root", "user add app:secret", "role add app",
                    "role grant-permission app readwrite app/ --prefix", "user grant-role app app",
                    "auth enable"):
        etcdctl(*command.split())
    assert etcdctl(APP, "put", "app/a", "1") == ["OK"]
    assert etcdctl(APP, "lock", "app/lock", "echo", "held") == ["held"]
    assert etcdctl(ROOT, "user", "list") == ["app", "root"]
    assert "permission denied" in refusal(APP, "get", "other")
    assert "user name is empty" in refusal("get", "app/a")
    assert "user name is empty" in refusal("member", "list")

    # Debian's etcdctl asks for the members of --cluster without its login, which etcd 3.5.28 refuses, too.
    assert etcdctl(APP, "member", "list").count("started,") == 3
    assert etcdctl(APP, "endpoint", "status").count("3.5.33,") == 3
    assert "authentication failed" in refusal("--user=app:wrong", "get", "app/a")


def the_native_port_serves_the_status_but_no_keys() -> None:
    assert raftakka("status").returncode == 0
    for command in (("get", "other"), ("put", "other", "2"), ("list",), ("backup", stage.path / "open.backup")):
        done = raftakka(*command)
        assert done.returncode != 0 and "authentication is on" in done.stderr, done


def wrong_passwords_are_slow() -> str:
    began = time.monotonic()
    for _ in range(8):
        assert call(cluster.ports[0], "/v3/auth/authenticate", {"name": "root", "password": "?"})[0] == 400
    assert time.monotonic() - began > 6 * 0.25
    return f"{8 / (time.monotonic() - began):.1f} guesses a second"


def a_watch_outlasts_a_change_of_its_role() -> None:
    watch = stage.start("watch", words(APP, "watch", "--prefix", "--rev=1", "app/a"))
    eventually(30, lambda: "app/a" in stage.log("watch"))
    etcdctl(ROOT, "role", "grant-permission", "app", "read", "other")
    etcdctl(APP, "put", "app/a", "later")
    eventually(30, lambda: "later" in stage.log("watch"))
    stage.kill(watch)


def an_endpoint_that_was_paused_knows_a_new_password() -> None:
    others = cluster.urls().split(",")
    login = call(cluster.ports[0], "/v3/auth/authenticate", {"name": "root", "password": "first"})[1]
    paused = others.pop(at := (cluster.leader(login["token"]) + 1) % 3)
    cluster.processes[at].send_signal(signal.SIGSTOP)
    etcdctl(ROOT, "user", "passwd", "app", "--interactive=false", text="changed\n", urls=",".join(others))
    cluster.processes[at].send_signal(signal.SIGCONT)
    assert "authentication failed" in refusal(APP, "put", "app/a", "2", urls=paused)
    assert etcdctl("--user=app:changed", "get", "other", urls=paused) == ["other", "1"]


def a_lost_root_password_is_replaced_after_a_crash() -> None:
    settings = stage.path / "users.conf"
    usual, first = settings.read_text(), cluster.urls().split(",")[0]
    cluster.stop()
    cluster.restart(1)
    cluster.restart(2)
    eventually(90, lambda: all(call(port, "/health")[0] == 200 for port in cluster.ports[1:]))
    settings.write_text(f"{usual}raft.etcd.skip-auth = on\n")
    cluster.restart(0)
    cluster.wait_until_healthy()
    etcdctl("user", "passwd", "root", "--interactive=false", text="second\n", urls=first)
    settings.write_text(usual)
    cluster.kill(0)
    cluster.restart(0)
    cluster.wait_until_healthy()
    assert "user name is empty" in refusal("get", "other", "--consistency=s", urls=first)
    assert etcdctl("--user=root:second", "get", "other") == ["other", "1"]


def a_restored_backup_has_the_users_and_can_have_tls_alone() -> None:
    backup = stage.path / "users.backup"
    etcdctl("--user=root:second", "snapshot", "save", backup, urls=cluster.urls().split(",")[0])
    cluster.stop()
    run(RAFTAKKA, "restore", backup, "--data", stage.path / "tls-n0", "--cluster", "tls", "--id", "n0")
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=etcd", "-days", 90,
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", stage.path / "etcd.key", "-out",
        stage.path / "etcd.pem")
    urls = Cluster(stage, "tls", servers=1, settings=TLS).urls("https")
    trust = f"--cacert={stage.path}/etcd.pem"
    eventually(90, lambda: etcdctl(trust, "--user=app:changed", "get", "other", urls=urls) == ["other", "1"])
    assert "user name is empty" in refusal(trust, "get", "other", urls=urls)


with Stage() as stage:
    cluster = Cluster(stage, "users")
    cluster.wait_until_healthy()
    for step in (a_password_is_ignored_without_authentication, roles_limit_users,
                 the_native_port_serves_the_status_but_no_keys, wrong_passwords_are_slow,
                 a_watch_outlasts_a_change_of_its_role, an_endpoint_that_was_paused_knows_a_new_password,
                 a_lost_root_password_is_replaced_after_a_crash,
                 a_restored_backup_has_the_users_and_can_have_tls_alone):
        stage.check(step)
