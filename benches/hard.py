"""Times programs on hard histories, and on some easy ones beside them.

    python3 benches/hard.py target/release/tribunal [ANOTHER_BUILD ...] [--only TEXT] [--runs 30]
    python3 benches/hard.py target/release/tribunal --procedures

A cell has the verdict, the median and the slowest wall time in seconds, the number of runs, and the peak memory.
A program may come with options for `check`, such as "target/release/tribunal --without sweep".
With --procedures, each optional procedure gets a history on which it pays, and the program runs with it and without it.
"""

import argparse
import json
import math
import os
import random
import runpy
import shlex
import statistics
import subprocess
import sys
import time
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any

import named_types

OWN = ("files", "cache")
OWN_TYPES = Path(__file__).resolve().parent / "peers" / "own-types"

Line = dict[str, Any]

MILLION = "-n 1000000 --values 5"
STALE = "--violation stale-read"
# `shuffled` keeps only the order of each process: neither times nor the order of the lines tell anything.
# `coarse` divides the times by 8, so that most operations start when the last one of their process ends.
FEW = "shuffled -n 1000 -p 23 --values 5"
ONCE = "shuffled -n 1000 -p 10"
LOST = "-n 100000 -p 20 --values 5 --info 0.02"
CROWDED_TIMEOUTS = "-n 50000 -p 100 --values 40 --info 0.02"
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
    ("register-100-unknown", "linearizable", f"{CROWDED_TIMEOUTS} --cas 0.3 --mismatches"),
    ("register-etcd", "linearizable", "-n 200000 -p 10 --cas 0.3 --mismatches --info 0.05"),
    ("sequential-registers", "sequential", f"{FEW} -k 5"),
    ("sequential-skewed", "sequential", "-n 10000 -p 23 --values 5 -k 3 -m sequential"),
    ("sequential-queue", "sequential", f"{FEW} --spec queue"),
    ("sequential-stack", "sequential", f"{FEW} --spec stack"),
    ("sequential-set", "sequential", f"{FEW} --spec set"),
    ("sequential-list", "sequential", f"{FEW} --spec append-list --info 0.05"),
    ("sequential-list-stale", "sequential", f"{FEW} --spec append-list -m sequential {STALE}"),
    ("sequential-priority-queue", "sequential", f"{FEW} --spec priority-queue"),
    ("sequential-list-once", "sequential", f"{ONCE} --spec append-list"),
    ("sequential-queue-once", "sequential", f"{ONCE} --spec queue"),
    (
        "sequential-queue-swapped",
        "sequential",
        f"{ONCE} --spec queue -m sequential --violation swapped-removals",
    ),
    ("bank-strict", STRICT, "bank 10000 30"),
    ("bank-snapshots", "snapshot-isolation", "bank 10000 30"),
    *((f"bank-seed-{seed}", "serializable", f"bank 10000 30 {seed}") for seed in range(2, 8)),
    *((f"bank-jepsen-{seed}", "snapshot-isolation", f"jepsen 10000 30 {seed}") for seed in range(1, 8)),
    ("snapshots-strong", "strong-snapshot-isolation", "snapshots 2000 20 5"),
    ("snapshots-stale", "snapshot-isolation", "snapshots 2000 20 20 20000"),
    ("transactions-strict", STRICT, f"-n 5000 -p 20 -k 10 --values 5 --info 0.02 -m {STRICT}"),
    ("transactions-skewed", "serializable", "-n 1000 -p 10 -k 10 --values 5 -m serializable"),
    ("predicates", "serializable", "predicates 1000 10"),
    ("queue-10", "linearizable", "-n 100000 -p 10 --values 10 --spec queue"),
    ("queue-40", "linearizable", "-n 100000 -p 40 --values 5 --spec queue"),
    ("queue-20-unknown", "linearizable", "-n 100000 -p 20 --values 5 --spec queue --info 0.02"),
    ("queue-100-unknown", "linearizable", f"{CROWDED_TIMEOUTS} --spec queue"),
    ("priority-queue-100-unknown", "linearizable", f"{CROWDED_TIMEOUTS} --spec priority-queue"),
    ("priority-queue", "linearizable", "-n 100000 -p 10 --values 5 --spec priority-queue"),
    ("priority-queue-40", "linearizable", "-n 100000 -p 40 --values 5 --spec priority-queue"),
    ("priority-queue-unknown", "linearizable", f"{LOST} --spec priority-queue"),
    ("bag-unknown", "linearizable", f"{LOST} --spec bag"),
    ("list-unknown", "linearizable", f"{LOST} --spec append-list"),
    ("stack-unknown", "linearizable", "-n 300 -p 20 --values 5 --info 0.02 --spec stack"),
    ("stack-long-unknown", "linearizable", "-n 20000 -p 5 --values 200 --info 0.02 --spec stack"),
]

CROWD = "-n 50000 -p 30 --spec"
# For each optional procedure of `check --without` a model and a history that take longer without it.
PROCEDURES = [
    ("columns", "linearizable", "-n 1000000 -p 100 -k 1000"),
    ("thin-air", "sequential", "shuffled -n 3000 -p 23 -k 5 --values 5 --violation thin-air"),
    ("ties", "linearizable", "coarse -n 20000 -p 10 --spec queue"),
    ("direct-register", "linearizable", "-n 50000 -p 300 --cas 0.3"),
    ("direct-counter", "linearizable", f"{CROWD} counter"),
    ("direct-set", "linearizable", f"{CROWD} set"),
    ("direct-lock", "linearizable", "-n 20000 -p 200 --spec mutex"),
    ("direct-bag", "linearizable", f"{CROWD} bag"),
    ("direct-ids", "linearizable", f"{CROWD} growing-ids"),
    ("direct-barrier", "linearizable", "named barrier"),
    ("direct-deque", "linearizable", "named deque.long-queue"),
    ("direct-calls", "linearizable", "named versioned-register.maybe"),
    ("direct-queue", "linearizable", f"{CROWD} queue"),
    ("direct-stack", "linearizable", f"{CROWD} stack"),
    ("direct-list", "linearizable", "-n 5000 -p 30 --spec append-list"),
    ("direct-priority-queue", "linearizable", f"{CROWD} priority-queue"),
    ("pairing", "linearizable", "-n 20000 -p 10 --values 5 --spec queue"),
    ("sweep", "linearizable", "-n 100000 -p 30 --values 5"),
    ("windows", "linearizable", "rounds 100 600"),
    ("reads-from-in-time", "linearizable", "-n 5000 -p 50 -k 20 --spec multi-register"),
    ("lost-values", "linearizable", "-n 200 -p 25 -k 3 --values 1000 --spec multi-register"),
    ("subset-search", STRICT, "banks 10000 12 50 transactions"),
    ("factored-search", "linearizable", "files 10000 20 0"),
    ("factored-search", "linearizable", "ranges 10000 20"),
    ("recent-search", "linearizable", "cache 2000 5 0.01"),
    ("local-search", "sequential", f"{FEW} --spec stack"),
    ("beam-search", STRICT, "bank 10000 30"),
    ("linearization", "sequential", "-n 50000 -p 20 --spec queue"),
    ("schedule", "sequential", "shuffled -n 10000 -p 16 -k 16 -m sequential"),
    ("reads-from", "sequential", "shuffled -n 3000 -p 10 -k 10 --spec multi-register"),
    ("solver", "sequential", "-n 100 -p 10 -k 3 --values 8 -m fifo"),
    ("forced-orders", "sequential", f"{ONCE} --spec queue -m sequential --violation swapped-removals"),
    ("plain-search", "sequential", "-n 200 -p 6 --values 3 --spec bag --untimed"),
    ("stronger-model", "causal", "-n 50000 -p 10 -k 10 --values 5"),
    ("nearly-linearizable", "processor", f"-n 20000 -p 10 -k 3 --values 5 {STALE}"),
    ("saturation", "causal", "-n 20000 -p 20 -k 20 -m causal"),
    ("write-orders", "processor", "-n 1000 -p 5 -k 5 --values 5 -m processor"),
    ("assumed-sources", "causal", "-n 10000 -p 16 -k 20 --values 5 -m causal"),
    ("exact-views", "causal", "partitions 10000 10"),
    (
        "serial-order",
        "strong-session-serializable",
        "shuffled -n 1000 -p 4 -k 5 --values 5 -m snapshot-isolation",
    ),
    ("transactions-in-time", "strong-monotonic-atomic-view", "statements 5000 8"),
]


def clients(count: int, processes: int, draw: random.Random) -> list[tuple[float, Line]]:
    """Calls of busy clients with the moments at which they take effect, or -1. 5 % have an unknown outcome."""
    free, names, calls = [0] * processes, list(range(processes)), []
    for _ in range(count):
        client = free.index(min(free))
        start, length = (free[client] + 1 + int(draw.expovariate(1 / 300)), 2 + int(draw.expovariate(1e-4)))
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


def banks(count: int, length: int, processes: int, form: str) -> list[Line]:
    """Banks of three accounts, each used for `length` operations, as `transactions` or as objects of the data type `bank`."""
    draw = random.Random(1)
    calls = clients(count, processes, draw)
    for at, (_, line) in enumerate(calls):
        line["key"] = at // length

    balances = [dict.fromkeys("abc", 1000) for _ in range(0, count, length)]
    for moment, line in sorted(calls, key=lambda call: call[0]):
        rows, (one, other), amount = balances[line["key"]], draw.sample("abc", 2), draw.randint(1, 9)
        if draw.random() < 0.5:
            line |= {"f": "read", "value": dict(rows)}
            steps = [("r", key, value) for key, value in rows.items()]
        else:
            line |= {"f": "transfer", "value": {"from": one, "to": other, "amount": amount}}
            steps = [("inc", one, -amount), ("inc", other, amount)]
            if moment >= 0:
                rows |= {one: rows[one] - amount, other: rows[other] + amount}
        if form == "transactions":
            bank = line.pop("key")
            line |= {"f": "txn", "value": [[f, f"{bank}{key}", value] for f, key, value in steps]}

    header: Line = {"tribunal": 1, "initial": 1000}
    if form == "bank":
        header |= {"spec": "bank", "initial": dict.fromkeys("abc", 1000)}
    return [header, *(line for _, line in calls)]


def as_jepsen(bank: list[Line]) -> str:
    """A bank as Jepsen records it: events in EDN, without the first balances."""
    events = []
    for line in bank[1:]:
        outcome, steps = line.get("outcome", "ok"), [(ord(key) - ord("a"), n) for _, key, n in line["value"]]
        if line["value"][0][0] == "r":
            function, asked = "read", "nil"
            answer = "{" + " ".join(f"{key} {n}" for key, n in steps) + "}" if outcome == "ok" else "nil"
        else:
            function, asked = "transfer", f"{{:from {steps[0][0]} :to {steps[1][0]} :amount {steps[1][1]}}}"
            answer = asked
        for at, kind, value in (
            (line["start"], "invoke", asked),
            (line.get("end", line["start"]), outcome, answer),
        ):
            events.append((at, f":type :{kind} :f :{function} :value {value} :process {line['process']}"))
    return "".join(f"{{{event} :time {at}}}\n" for at, event in sorted(events, key=lambda event: event[0]))


def snapshots(count: int, processes: int, values: int, lag: int = 0) -> list[Line]:
    """A store of 30 registers with snapshot isolation. A snapshot may be `lag` older than its transaction."""
    draw = random.Random(1)
    calls = clients(count, processes, draw)
    versions: list[list[tuple[float, int | None]]] = [[(-math.inf, None)] for _ in range(30)]
    for moment, line in sorted(calls, key=lambda call: call[0]):
        snapshot = draw.uniform(line["start"] - lag, max(moment, line["start"]))
        keys = draw.sample(range(30), 4)
        reads = {
            key: next(value for at, value in reversed(versions[key]) if at < snapshot) for key in keys[:3]
        }
        writes = {key: draw.randint(1, values) for key in keys[draw.randint(2, 4) :]}
        line |= {
            "f": "txn",
            "value": [*(["r", *pair] for pair in reads.items()), *(["w", *pair] for pair in writes.items())],
        }
        if any(versions[key][-1][0] >= snapshot for key in writes):
            line.setdefault("outcome", "fail")
        elif moment >= 0:
            for key, value in writes.items():
                versions[key].append((moment, value))
    return [line for _, line in calls]


def statements(count: int, processes: int) -> list[Line]:
    """A store of four registers and five values that takes a snapshot for each of `count` statements."""
    draw, lines = random.Random(1), []
    rows: dict[int, int] = {}
    running: dict[int, Line] = {}
    for now in range(count):
        client, key = draw.randrange(processes), draw.randrange(4)
        line = running.setdefault(client, {"process": client, "f": "txn", "value": [], "start": now})
        if len(line["value"]) < 3:
            line["value"].append(["r", key, rows.get(key)])
        else:
            rows[key] = draw.randrange(5)
            line["value"].append(["w", key, rows[key]])
            lines.append(running.pop(client) | {"end": now})
    return lines


def rounds(count: int, processes: int) -> list[Line]:
    """A register that gets a new value before each round. In a round all clients overlap, and each reads or writes its name."""
    draw, lines = random.Random(1), []
    for begin in range(0, 2000 * count, 2000):
        held = -begin
        lines.append({"process": 0, "f": "write", "value": held, "start": begin, "end": begin + 1})
        for moment, client in enumerate(draw.sample(range(1, processes + 1), processes), begin + 500):
            function, held = draw.choice([("read", held), ("write", client)])
            times = {"start": moment - draw.randrange(400), "end": moment + draw.randrange(400)}
            lines.append({"process": client, "f": function, "value": held, **times})
    return lines


def partitions(count: int, processes: int) -> list[Line]:
    """Three causal replicas of 20 registers with five values. One is cut off for 2,000 operations at a time."""
    draw, lines = random.Random(1), []
    logs: list[dict[int, tuple[int, int]]] = [{}, {}, {}]
    tables: list[dict[int, int]] = [{}, {}, {}]
    for now in range(count):
        own, other = draw.sample(range(3), 2)
        if draw.random() < 0.1 and (now // 2000 % 2 == 0 or 0 not in (own, other)):
            news = {time: write for time, write in logs[other].items() if time not in logs[own]}
            logs[own] |= news
            tables[own].update(news.values())

        client, key, function = draw.randrange(processes), draw.randrange(20), draw.choice(["read", "write"])
        if function == "write":
            tables[client % 3][key] = draw.randrange(5)
            logs[client % 3][now] = (key, tables[client % 3][key])
        call = {"process": client, "f": function, "key": key, "value": tables[client % 3].get(key)}
        lines.append({**call, "start": 2 * now, "end": 2 * now + 1})
    return lines


def ranges(count: int, processes: int) -> list[Line]:
    """An ordered map of 200 keys, in which a fifth of the calls scan five neighbours."""
    draw = random.Random(1)
    calls = clients(count, processes, draw)
    rows: dict[int, int] = {}
    for unique, (moment, line) in enumerate(sorted(calls, key=lambda call: call[0])):
        key, choice = draw.randrange(200), draw.random()
        if choice < 0.2:
            found = [[at, rows[at]] for at in range(key, key + 5) if at in rows]
            line |= {"f": "scan", "value": [key, key + 5], "result": found}
        elif choice < 0.6:
            line |= {"f": "get", "key": key, "result": rows.get(key)}
        else:
            line |= {"f": "set", "key": key, "value": unique}
            if moment >= 0:
                rows[key] = unique
        if "outcome" in line:
            line.pop("result", None)
    return [{"tribunal": 1, "spec": "ordered-map"}, *(line for _, line in calls)]


def make(program: str, recipe: str, path: Path) -> None:
    """Writes the history of a case."""
    words = recipe.split()
    if words[0] in ("bank", "predicates"):
        lines = store(words[0], *map(int, words[1:]))
    elif words[0] == "jepsen":
        path.write_text(as_jepsen(store("bank", *map(int, words[1:]))))
        return
    elif words[0] == "banks":
        lines = banks(int(words[1]), int(words[2]), int(words[3]), words[4])
    elif words[0] == "snapshots":
        lines = snapshots(*map(int, words[1:]))
    elif words[0] == "statements":
        lines = statements(*map(int, words[1:]))
    elif words[0] == "rounds":
        lines = rounds(*map(int, words[1:]))
    elif words[0] == "partitions":
        lines = partitions(*map(int, words[1:]))
    elif words[0] == "ranges":
        lines = ranges(*map(int, words[1:]))
    elif words[0] in OWN:
        write = runpy.run_path(str(OWN_TYPES / "compare.py"))["write"]
        write((words[0], int(words[1]), int(words[2]), float(words[3]), False), path)
        return
    elif words[0] == "named":
        named_types.write(words[1], path, path.with_suffix(".wrong"))
        return
    else:
        command = [
            program,
            "generate",
            "-o",
            str(path),
            *(word.replace("shuffled", "--untimed") for word in words if word != "coarse"),
        ]
        # Not each seed has a place for a violation.
        runs = (
            subprocess.run([*command, "--seed", str(n)], capture_output=True, check=False)
            for n in range(1, 30)
        )
        if all(run.returncode for run in runs):
            sys.exit(f"this makes no history: {shlex.join(command)}")
        if words[0] not in ("shuffled", "coarse"):
            return
        lines = [json.loads(line) for line in path.read_text().splitlines()]
        if words[0] == "shuffled":
            lines.sort(key=lambda line: line.get("process", -1))
        for line in lines:
            line |= {clock: line[clock] // 8 for clock in ("start", "end") if clock in line}
    path.write_text("".join(json.dumps(line) + "\n" for line in lines))


def run(command: list[str]) -> tuple[str, float, int]:
    """The verdict, the seconds and the megabytes of one run."""
    begin = time.perf_counter()
    child = subprocess.Popen(command, stdout=subprocess.DEVNULL)
    _, status, usage = os.wait4(child.pid, 0)
    child.returncode = os.waitstatus_to_exitcode(status)
    verdict = {0: "consistent", 1: "violated", 3: "unknown"}.get(child.returncode, "error")
    return (verdict, time.perf_counter() - begin, usage.ru_maxrss >> (20 if sys.platform == "darwin" else 10))


def main() -> None:
    """Prints the table."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("programs", nargs="+", type=shlex.split)
    parser.add_argument("--only", default="", help="only the cases whose names have this text")
    parser.add_argument("--procedures", action="store_true", help="compare the first program without each")
    parser.add_argument("--runs", type=int, default=30)
    parser.add_argument("--seconds", type=float, default=60, help="a cell gets no more runs after so long")
    parser.add_argument("--timeout", default="10s")
    parser.add_argument("--threads", default="1")
    parser.add_argument(
        "--folder", type=Path, default=Path("target/hard"), help="where the histories are kept"
    )
    args = parser.parse_args()
    args.folder.mkdir(parents=True, exist_ok=True)
    heads = (
        ["procedure", "with it", "without it"]
        if args.procedures
        else ["history", *map(shlex.join, args.programs)]
    )
    print("|", " | ".join(heads), "|\n|" + " --- |" * len(heads))
    for name, model, recipe in PROCEDURES if args.procedures else CASES:
        if args.only not in name:
            continue
        first = args.programs[0]
        programs = [first, [*first, "--without", name]] if args.procedures else args.programs
        path = args.folder / f"{'for-' * args.procedures}{name}.{'edn' if 'jepsen' in name else 'jsonl'}"
        if not path.exists():
            # The peak memory of a child is at least that of its parent, so this process must stay small.
            with ProcessPoolExecutor(1) as pool:
                pool.submit(make, first[0], recipe, path).result()
        options = ["-m", model, "--timeout", args.timeout, "--threads", args.threads, str(path)]
        if recipe.startswith(OWN):
            options += ["--spec", str(OWN_TYPES / f"{recipe.split()[0]}.rhai")]
        cells: list[list[tuple[str, float, int]]] = [[] for _ in programs]
        # The programs take turns, so that noise hits them alike.
        for _ in range(args.runs):
            for (program, *more), runs in zip(programs, cells, strict=True):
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
