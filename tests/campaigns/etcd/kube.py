"""kube-apiserver on loopback, and a small client of it."""
from __future__ import annotations

import http.client
import json
import os
import secrets
import ssl
import threading
from pathlib import Path
from typing import Any, Iterator

from harness import Cluster, Etcd, Stage, eventually, run

PROGRAMS = Path(os.environ["KUBERNETES"]) / "bin"
DEFAULT = "/api/v1/namespaces/default"
MAPS = f"{DEFAULT}/configmaps"


def config_map(name: str, size: int = 1000) -> dict[str, Any]:
    return {"metadata": {"name": name}, "data": {"text": "x" * size}}


class ApiServer:
    """Its defaults would listen on all addresses, name the host's address, and permit everything."""

    def __init__(self, stage: Stage, name: str, cluster: Cluster | Etcd, *flags: str) -> None:
        self.port = stage.port()
        self.kubeconfig = stage.path / f"{name}.kubeconfig"
        self._cache = stage.path / "kubectl"
        self._connections = threading.local()
        key, certificate, tokens = (stage.path / file for file in ("kube.key", "kube.pem", "tokens.csv"))
        if not key.exists():
            run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", 1, "-subj", "/CN=tests",
                "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", key, "-out", certificate)
            tokens.write_text(f"{secrets.token_hex(16)},tests,tests,system:masters\n")
        self._token = tokens.read_text().split(",")[0]
        self._tls = ssl.create_default_context(cafile=certificate)
        server = {"server": f"https://127.0.0.1:{self.port}", "certificate-authority": str(certificate)}
        self.kubeconfig.write_text(json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "tests",
            "clusters": [{"name": "tests", "cluster": server}],
            "users": [{"name": "tests", "user": {"token": self._token}}],
            "contexts": [{"name": "tests", "context": {"cluster": "tests", "user": "tests"}}]}))
        self.process = stage.start(name, [
            PROGRAMS / "kube-apiserver", f"--etcd-servers={cluster.urls()}", f"--secure-port={self.port}",
            "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--external-hostname=127.0.0.1",
            "--endpoint-reconciler-type=none", "--service-cluster-ip-range=192.0.2.0/24",
            f"--cert-dir={stage.path}", f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
            f"--token-auth-file={tokens}", "--authorization-mode=RBAC",
            "--service-account-issuer=https://127.0.0.1", f"--service-account-key-file={key}",
            f"--service-account-signing-key-file={key}", *flags])

    def wait_until_ready(self) -> None:
        eventually(180, lambda: self.ask("GET", "/readyz") and self.ask("GET", DEFAULT))

    def send(self, method: str, path: str, body: object = None) -> tuple[int, Any]:
        connection = vars(self._connections).pop("open", None) or self._connect()
        response = self._request(connection, method, path, body)
        text = response.read()
        self._connections.open = connection
        return response.status, json.loads(text) if text.startswith(b"{") else text

    def ask(self, method: str, path: str, body: object = None) -> Any:
        status, answer = self.send(method, path, body)
        assert status < 300, f"{method} {path[:80]}: {status} {str(answer)[:300]}"
        return answer

    def watch(self, path: str, after: str) -> Iterator[Any]:
        response = self._request(self._connect(), "GET", f"{path}?watch=true&resourceVersion={after}", None)
        assert response.status == 200, response.status
        return map(json.loads, response)

    def kubectl(self, *words: str, text: str = "") -> str:
        return run(
            PROGRAMS / "kubectl", f"--kubeconfig={self.kubeconfig}", f"--cache-dir={self._cache}", *words, text=text)

    def _connect(self) -> http.client.HTTPSConnection:
        return http.client.HTTPSConnection("127.0.0.1", self.port, context=self._tls, timeout=70)

    def _request(
            self, connection: http.client.HTTPSConnection, method: str, path: str, body: object,
    ) -> http.client.HTTPResponse:
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": "application/json"}
        connection.request(method, path, None if body is None else json.dumps(body), headers)
        return connection.getresponse()
