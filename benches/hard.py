"""Times programs on hard histories, and on some easy ones beside them.

    python3 benches/hard.py target/release/tribunal [ANOTHER_BUILD ...] [--only TEXT] [--runs 30]

A cell has the verdict, the median and the slowest wall time in seconds, the number of runs, and the peak memory.
A program may come with options for `check`, such as "target/release/tribunal --without sweep".
"""

import argparse
import json
import os
import random
import shlex
import statistics
import subprocess
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any

Line = dict[str, Any]

MILLION = "-n 1000000 --values 5"
STALE = "--violation stale-read"
# `shuffled` keeps only the order of each process: neither times nor the order of the lines tell anything.
FEW = "shuffled -n 1000 -p 23 --values 5"
ONCE = "shuffled -n 1000 -p 10"
STRICT = "strict-serializable"

# Name, model, and the options of `generate` or a simulated store.
CASES = [
    ("easy-register", "linearizable", "-n 300000 -p 10"),
    ("easy-keys", "linearizable", "-n 50000 -p 10 -k 1000 --values 5"),
    ("easy-calm", "linearizable", "-n 50000 -p 5 --values 5 --busy 0.3"),
    ("easy-stale", "linearizable", f"-n 10000 -p 10 --values 5 {STALE}"),
    ("easy-queue", "linearizable", "-n 50000 -p 10 --spec queue"),
    ("easy-sequential", "sequential", "-n 10000 -p 10 -k 10 -m sequential"),
    ("easy-transactions", "serializable", f"-n 10000 -p 10 -k 100 -m {STRICT}"),
    ("easy-bank", STRICT, "bank 100 4"),
    ("register-20", "linearizable", f"{MILLION} -p 20"),
    ("register-20-stale", "linearizable", f"{MILLION} -p 20 {STALE}"),
    ("register-40", "linearizable", f"{MILLION} -p 40"),
    ("register-40-stale", "linearizable", f"{MILLION} -p 40 {STALE}"),
    ("register-40-cas", "linearizable", f"{MILLION} -p 40 --cas 0.3"),
    ("register-40-unknown", "linearizable", f"{MILLION} -p 40 --info 0.02"),
    ("sequential-registers", "sequential", f"{FEW} -k 5"),
    ("sequential-skewed", "sequential", "-n 10000 -p 23 --values 5 -k 3 -m sequential"),
    ("sequential-queue", "sequential", f"{FEW} --spec queue"),
    ("sequential-stack", "sequential", f"{FEW} --spec stack"),
    ("sequential-set", "sequential", f"{FEW} --spec set"),
    ("sequential-list-once", "sequential", f"{ONCE} --spec append-list"),
    ("sequential-queue-once", "sequential", f"{ONCE} --spec queue"),
    (
        "sequential-queue-swapped",
        "sequential",
        f"{ONCE} --spec queue -m sequential --violation swapped-removals",
    ),
    ("bank-strict", STRICT, "bank 10000 30"),
    ("bank-snapshots", "snapshot-isolation", "bank 10000 30"),
    ("transactions-strict", STRICT, f"-n 5000 -p 20 -k 10 --values 5 --info 0.02 -m {STRICT}"),
    ("transactions-skewed", "serializable", "-n 1000 -p 10 -k 10 --values 5 -m serializable"),
    ("predicates", "serializable", "predicates 1000 10"),
    ("priority-queue", "linearizable", "-n 100000 -p 10 --values 5 --spec priority-queue"),
]


def clients(count: int, processes: int, draw: random.Random) -> list[tuple[float, Line]]:
    """Calls of busy clients with the moments at which they take effect, or -1. 5 % have an unknown outcome."""
    free, names, calls = [0] * processes, list(range(processes)), []
    for _ in range(count):
        client = free.index(min(free))
        start, length = free[client] + 1 + int(draw.expovariate(1 / 300)), 2 + int(draw.expovariate(1e-4))
        free[client] = start + length
        line: Line = {"process": names[client], "start": start}
        if draw.random() < 0.05:
            names[client] += processes
            calls.append((draw.choice([-1, start + 4 * length * draw.random()]), line | {"outcome": "info"}))
        else:
            calls.append((start + length * draw.random(), line | {"end": start + length}))
    return calls


def store(kind: str, count: int, processes: int, seed: int = 1) -> list[Line]:
    """A strictly serializable store of eight rows: Jepsen's bank, or writes of five values and predicate reads."""
    draw = random.Random(seed)
    calls = clients(count, processes, draw)
    rows = dict.fromkeys("abcdefgh", 13) if kind == "bank" else {}
    for moment, line in sorted(calls, key=lambda call: call[0]):
        (one, other), amount = draw.sample("abcdefgh", 2), draw.randint(1, 5)
        reads, changes = draw.random() < 0.5, {}
        if kind != "bank":
            found = {key: value for key, value in rows.items() if value < amount}
            changes = {} if reads else {one: draw.randint(1, 5)}
            line |= {
                "f": "txn",
                "value": [["rp", ["<", amount], found], *(["w", *pair] for pair in changes.items())],
            }
        elif reads:
            line |= {"f": "txn", "value": [["r", *pair] for pair in rows.items()]}
        else:
            line |= {"f": "txn", "value": [["inc", one, -amount], ["inc", other, amount]]}
            if rows[one] < amount:
                line.setdefault("outcome", "fail")
            else:
                changes = {one: rows[one] - amount, other: rows[other] + amount}
        if moment >= 0:
            rows |= changes
    header: Line = {"tribunal": 1, "initial": 13} if kind == "bank" else {"tribunal": 1}
    return [header, *(line for _, line in calls)]


def make(program: str, recipe: str, path: Path) -> None:
    """Writes the history of a case."""
    words = recipe.split()
    if words[0] in ("bank", "predicates"):
        lines = store(words[0], *map(int, words[1:]))
    else:
        command = [
            program,
            "generate",
            "-o",
            str(path),
            *(word.replace("shuffled", "--untimed") for word in words),
        ]
        # Not each seed has a place for a violation.
        runs = (
            subprocess.run([*command, "--seed", str(n)], capture_output=True, check=False)
            for n in range(1, 30)
        )
        if all(run.returncode for run in runs):
            sys.exit(f"this makes no history: {shlex.join(command)}")
        if words[0] != "shuffled":
            return
        lines = sorted(
            map(json.loads, path.read_text().splitlines()), key=lambda line: line.get("process", -1)
        )
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))


def run(command: list[str]) -> tuple[str, float, int]:
    """The verdict, the seconds and the megabytes of one run."""
    begin = time.perf_counter()
    child = subprocess.Popen(command, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    verdict = {0: "consistent", 1: "violated", 3: "unknown"}.get(child.returncode, "error")
    return verdict, time.perf_counter() - begin, usage.ru_maxrss >> (20 if sys.platform == "darwin" else 10)


def main() -> None:
    """Prints the table."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("programs", nargs="+", type=shlex.split)
    parser.add_argument("--only", default="", help="only the cases whose names have this text")
    parser.add_argument("--runs", type=int, default=30)
    parser.add_argument("--seconds", type=float, default=60, help="a cell gets no more runs after so long")
    parser.add_argument("--timeout", default="10s")
    parser.add_argument("--threads", default="1")
    parser.add_argument(
        "--folder", type=Path, default=Path("target/hard"), help="where the histories are kept"
    )
    args = parser.parse_args()
    args.folder.mkdir(parents=True, exist_ok=True)
    print(
        "| history |",
        " | ".join(map(shlex.join, args.programs)),
        "|\n|" + " --- |" * (1 + len(args.programs)),
    )
    for name, model, recipe in (case for case in CASES if args.only in case[0]):
        path = args.folder / f"{name}.jsonl"
        if not path.exists():
            # The peak memory of a child is at least that of its parent, so this process must stay small.
            with ProcessPoolExecutor(1) as pool:
                pool.submit(make, args.programs[0][0], recipe, path).result()
        options = ["-m", model, "--timeout", args.timeout, "--threads", args.threads, str(path)]
        cells: list[list[tuple[str, float, int]]] = [[] for _ in args.programs]
        # The programs take turns, so that noise hits them alike.
        for _ in range(args.runs):
            for (program, *more), runs in zip(args.programs, cells, strict=True):
                if not runs or (runs[0][0] != "unknown" and sum(one[1] for one in runs) < args.seconds):
                    runs.append(run([program, "check", *more, *options]))
        print(f"| {name} |", end="")
        for runs in cells:
            verdicts, times, sizes = zip(*runs, strict=True)
            took = f"{statistics.median(times):.3f}, {max(times):.3f} ({len(runs)})"
            print(f" {'/'.join(sorted(set(verdicts)))} {took}, {max(sizes)} MB |", end="")
        print(flush=True)


if __name__ == "__main__":
    main()
