#!/usr/bin/env python3
"""Checks the manual's alerts and the dashboard's queries with promtool.

All must parse. In each case below, exactly the expected series of an alert must fire.
"""
import json
import pathlib
import re
import subprocess
import sys
import tempfile

DOCS = pathlib.Path(__file__).resolve().parents[3] / "docs"

# Words of the alert's meaning; series with a value for each minute; the labels that fire after ten minutes,
# or at the given time.
CASES = [
    ("knows a leader",
     {'raft_leader_known{raft_cluster="shop",raft_group="raft",raft_server="a"}': "0x10",
      'raft_leader_known{raft_cluster="shop",raft_group="raft",raft_server="b"}': "0x10",
      'raft_leader_known{raft_cluster="shop",raft_group="leases",raft_server="a"}': "1x10",
      'raft_leader_known{raft_cluster="shop",raft_group="leases",raft_server="b"}': "0x10"},
     {"raft_cluster": "shop", "raft_group": "raft"}),
    ("knows a leader", {}, {}),
    ("full within a day",
     {'raft_disk_free_bytes{raft_server="filling"}': "9000-100x70",
      'raft_disk_free_bytes{raft_server="new"}': "_x65 9000-100x5"},
     {"raft_server": "filling"}, "70m"),
    ("calls to aggregates fail",
     {'raft_aggregate_call_duration_seconds_count{raft_aggregate="order",raft_outcome="%s"}' % outcome: "0+60x10"
      for outcome in ["done", "refused", "canceled", "overloaded"]},
     {"raft_aggregate": "order", "raft_outcome": "overloaded"}),
    ("commands queue",
     {'raft_aggregate_wait_duration_seconds_bucket{raft_aggregate="%s",raft_request_type="command",le="%s"}'
      % (name, bound): "0x10" if (name, bound) == ("slow", "1") else "0+60x10"
      for name in ["slow", "quick"] for bound in ["1", "10", "+Inf"]},
     {"raft_aggregate": "slow"}),
    ("handler of a message",
     {'raft_aggregate_messages_total{raft_aggregate="customer",raft_outcome="faulted"}': "0+1x10",
      'raft_aggregate_messages_total{raft_aggregate="order",raft_outcome="done"}': "0+60x10"},
     {"raft_aggregate": "customer"}),
    ("hardly stay",
     {'raft_aggregate_loads_total{raft_aggregate="order"}': "0+60000x10",
      'raft_aggregate_live{raft_aggregate="order"}': "200x10",
      'raft_aggregate_loads_total{raft_aggregate="customer"}': "0+60000x10",
      'raft_aggregate_live{raft_aggregate="customer"}': "90000x10"},
     {"raft_aggregate": "order"}),
    ("a view has",
     {'raft_view_lag_seconds{raft_view="orders",instance="stuck"}': "0+60x10",
      'raft_view_lag_seconds{raft_view="orders",instance="sound"}': "1x10",
      'raft_view_lag_seconds{raft_view="orders",instance="briefly-late"}': "0x8 60 120"},
     {"raft_view": "orders", "instance": "stuck"}),
    ("a projection is",
     {'raft_projection_lag_seconds{job="shop",raft_projection="stuck",instance="a"}': "0+60x10",
      'raft_projection_lag_seconds{job="shop",raft_projection="stuck",instance="b"}': "0+60x10",
      'raft_projection_lag_seconds{job="shop",raft_projection="briefly-late",instance="a"}': "0x8 60 120"},
     {"job": "shop", "raft_projection": "stuck"}),
    ("a reminder is",
     {'raft_reminder_overdue_seconds{job="shop",akka_system="shop",instance="a"}': "0x8 60 120",
      'raft_reminder_overdue_seconds{job="shop",akka_system="shop",instance="b"}': "0x10",
      'raft_reminder_overdue_seconds{job="bank",akka_system="bank",instance="c"}': "2x10"},
     {"job": "shop", "akka_system": "shop"}),
]


def alerts():
    section = (DOCS / "reference/metrics.md").read_text().split("\n## Alerts\n")[1].split("\n## ")[0]
    rows = re.findall(r"^\| `(.+?)` \| (.+) \|$", section, re.MULTILINE)
    return [{"alert": meaning, "expr": expression} for expression, meaning in rows]


def queries():
    panels = json.loads((DOCS / "deployment/grafana.json").read_text())["panels"]
    texts = [target["expr"].replace("$__rate_interval", "5m") for one in panels for target in one["targets"]]
    return [{"record": f"query{number}", "expr": text} for number, text in enumerate(texts)]


def test_of(words, series, labels, time="10m"):
    [name] = [rule["alert"] for rule in alerts() if words in rule["alert"]]
    return {
        "interval": "1m",
        "input_series": [{"series": one, "values": values} for one, values in series.items()],
        "alert_rule_test": [{"eval_time": time, "alertname": name, "exp_alerts": [{"exp_labels": labels}]}],
    }


with tempfile.TemporaryDirectory() as folder:
    # YAML includes JSON.
    rules, tests = pathlib.Path(folder, "rules.yml"), pathlib.Path(folder, "tests.yml")
    rules.write_text(json.dumps({"groups": [{"name": "raftakka", "rules": alerts() + queries()}]}))
    tests.write_text(json.dumps({"rule_files": [str(rules)], "tests": [test_of(*case) for case in CASES]}))
    sys.exit(subprocess.call(["promtool", "check", "rules", rules])
             or subprocess.call(["promtool", "test", "rules", tests]))
