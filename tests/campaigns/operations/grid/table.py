"""Runs cells of the grid with RaftAkka and with etcd, and prints the table. grid.sh starts it."""
from __future__ import annotations

import argparse
import dataclasses
import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

from cells import CELLS, Cell, Result

TRIAL = Path(__file__).with_name("trial.py")
NAMES = {"raftakka": "RaftAkka", "etcd": "etcd"}

# Election timeouts are random, and a pause ends only with the next write, so equal systems differ this much.
PAUSE_FACTOR, PAUSE_SLACK = 1.25, 0.25

RULES = f"""Both systems have default settings, and get ten small puts a second through etcd's JSON gateway,
over links that no condition touches. Elections are the terms used. A pause is a time without an acknowledged
write. The cluster must serve at the end, the large put must succeed, each follower must catch up, and each
acknowledged write must be there.

RaftAkka is worse in a cell if it fails one of these checks, or has more elections or more failed writes than
etcd, or a pause longer than {PAUSE_FACTOR} times etcd's plus {PAUSE_SLACK} s. Where etcd does not serve at
the end, only the checks count. Where its large put fails, the pauses are not compared.

exit status: 0 no cell is worse, 1 a cell is worse, 2 a cell could not be measured"""


def parse() -> tuple[argparse.Namespace, dict[str, Cell]]:
    listing = "".join(f"  {name:18}{cell}\n" for name, cell in CELLS.items())
    parser = argparse.ArgumentParser(
        "grid.sh", epilog=f"cells:\n{listing}\n{RULES}", formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("cells", nargs="*", metavar="CELL", help="default: all, or only a cell of your own")
    parser.add_argument("--only", choices=NAMES, help="run one system, and judge only the checks")
    parser.add_argument("--logs", type=Path, metavar="DIRECTORY", help="keep the logs of servers and clients")
    parser.add_argument("--jobs", type=int, default=3, metavar="N", help="cells at the same time; default: 3")
    own = parser.add_argument_group("a cell of your own")
    own.add_argument("--rate", type=float, metavar="MBIT", help="of each server's link, in each direction")
    own.add_argument("--follower", action="store_true", help="only one follower has that rate")
    own.add_argument("--round-trip", type=int, metavar="MS", help="between any two servers")
    own.add_argument("--sync", type=int, metavar="MS", help="the time of each sync of each server")
    own.add_argument("--value", type=int, metavar="BYTES", help="one large put at the leader")
    own.add_argument("--kill", action="store_true", help="kill the leader, after the large put")
    own.add_argument("--fresh", action="store_true", help="start the cluster under these conditions")
    options = parser.parse_args()

    given = {one.name: value for one in dataclasses.fields(Cell) if (value := getattr(options, one.name))}
    if unknown := [name for name in options.cells if name not in CELLS]:
        parser.error(f"unknown cell '{unknown[0]}': expected one of {', '.join(CELLS)}")
    if options.jobs < 1 or any(value < 0 for value in given.values()):
        parser.error("--jobs must be at least 1, and no other number may be negative")
    if options.follower and (options.fresh or not options.rate):
        parser.error("--follower needs --rate, and a cluster that has a leader: not --fresh")
    if options.only != "raftakka" and not shutil.which("etcd"):
        parser.error("etcd is not on the PATH: install it (Debian: etcd-server), or use --only raftakka")
    cells = {name: CELLS[name] for name in options.cells} | ({"own": Cell(**given)} if given else {})
    return options, cells or CELLS


def measure(cells: dict[str, Cell], systems: list[str], logs: Path) -> dict[tuple[str, str], Result]:
    """Runs the cells at the same time. A start needs much CPU, so they start in turn and begin together."""
    trials, ready = {}, []
    for name, cell in cells.items():
        for system in systems:
            directory = logs / name / system
            directory.mkdir(parents=True, exist_ok=True)
            with open(directory / "client.log", "wb") as log:
                trials[name, system] = subprocess.Popen(
                    ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, "-B",
                     TRIAL, system, json.dumps(dataclasses.asdict(cell)), directory],
                    stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, bufsize=0)
            if trials[name, system].stdout.readline():
                ready.append(trials[name, system])
    for trial in ready:
        trial.stdin.write(b"go\n")

    results = {}
    for (name, system), trial in trials.items():
        if output := trial.communicate()[0]:
            results[name, system] = Result(**json.loads(output))
        else:
            reason = (logs / name / system / "client.log").read_text().strip().rpartition("\n")[2]
            results[name, system] = Result(problems=[f"not measured: {reason}"])
    return results


def worse_in(ours: Result, theirs: Result) -> list[str]:
    # The figures of a cluster that has not recovered only say when the trial ended.
    if ours.elections is None or theirs.elections is None or not theirs.served_at_end:
        return []

    comparisons = {
        "elections": ours.elections > theirs.elections,
        "failed writes": ours.failed > theirs.failed,
        # Writes wait behind a large entry, so a cluster that drops it has a shorter pause.
        "pause": theirs.stored_value and ours.pause > theirs.pause * PAUSE_FACTOR + PAUSE_SLACK}
    return [name for name, worse in comparisons.items() if worse]


def columns(results: list[Result]) -> list[str]:
    def each(show) -> str:
        return " / ".join("?" if result.elections is None else show(result) for result in results)

    return [each(lambda one: str(one.elections)), each(lambda one: str(one.failed) if one.writes else "all"),
            each(lambda one: f"{one.pause:.1f} s")]


def main() -> int:
    options, cells = parse()
    systems = [options.only] if options.only else list(NAMES)
    logs = (options.logs or Path(os.environ["RAFTAKKA_WORK"], "logs")).resolve()
    os.environ["RAFTAKKA"] = os.path.abspath(shutil.which(os.environ["RAFTAKKA"]) or os.environ["RAFTAKKA"])
    who = " / ".join(NAMES[system] for system in systems)
    print(f"| conditions | elections, {who} | failed writes | longest pause | remarks |")
    print("|---|--:|--:|--:|---|")

    status, names = 0, list(cells)
    for first in range(0, len(names), options.jobs):
        batch = {name: cells[name] for name in names[first:first + options.jobs]}
        measured = measure(batch, systems, logs)
        for name, cell in batch.items():
            results = {system: measured[name, system] for system in systems}
            remarks = [f"{NAMES[system]}: {', '.join(result.problems)}"
                       for system, result in results.items() if result.problems]
            worse = [] if options.only else worse_in(results["raftakka"], results["etcd"])
            if worse:
                remarks.insert(0, f"**worse: {', '.join(worse)}**")
            if any(result.elections is None for result in results.values()):
                status = 2
            elif worse or results[systems[0]].problems:
                status = max(status, 1)
            row = [str(cell), *columns(list(results.values())), "; ".join(remarks)]
            print(f"| {' | '.join(row)} |", flush=True)
    return status


if __name__ == "__main__":
    try:
        sys.exit(main())
    except KeyboardInterrupt:
        sys.exit(130)
