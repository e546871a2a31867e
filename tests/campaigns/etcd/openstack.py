"""The tests of etcd3gw, OpenStack's client for the JSON gateway, as Debian's package has them."""
import functools
import importlib
import io
import unittest
from unittest import mock

from etcd3gw.client import Etcd3Client
from harness import Cluster, Stage


def etcd3gw_tests() -> str:
    # The module skips its tests unless something answers at etcd's usual port, which is not ours.
    with mock.patch("urllib3.PoolManager"):
        tests = importlib.import_module("etcd3gw.tests.test_etcd3gw")
    client = functools.partial(Etcd3Client, host="127.0.0.1", port=cluster.ports[0])
    report = io.StringIO()
    with mock.patch.object(tests, "Etcd3Client", client):
        result = unittest.TextTestRunner(report).run(unittest.defaultTestLoader.loadTestsFromModule(tests))
    if not result.wasSuccessful():
        print(report.getvalue())
    assert result.wasSuccessful(), "the tests above failed"
    assert result.testsRun > 0 and not result.skipped, f"{result.testsRun} ran; skipped: {result.skipped}"
    return f"{result.testsRun} passed"


with Stage() as stage:
    cluster = Cluster(stage, "openstack")
    cluster.wait_until_healthy()
    stage.check(etcd3gw_tests)
