#!/usr/bin/env python3
"""Times the weak models on replicated sets and lists of unique elements, beside the time to read the file.

    benches/replicated.py PROGRAM [OPERATIONS...]

Twenty clients each have a replica, and get all updates of another one before every other operation. Half of
the operations are reads, of twenty elements on average. A time is the least of three runs.
"""

import json
import os
import random
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

CLIENTS = 20
LIVE_KEYS = 20
UPDATES_PER_KEY = 47
ROUNDS = 3

BY_ARRIVAL = ["fifo", "causal", "causal-weak"]
CONVERGENT = [
    "causal-convergent",
    "client-centric",
    "monotonic-reads",
    "read-your-writes",
    "monotonic-writes",
    "writes-follow-reads",
]


@dataclass(frozen=True)
class Store:
    """What is simulated, and the models that it satisfies."""

    name: str
    update: str
    converges: bool
    timeouts: float
    models: list[str]


STORES = [
    Store("set", "add", True, 0, BY_ARRIVAL + CONVERGENT),
    Store("set, 2 % timeouts", "add", True, 0.02, BY_ARRIVAL + CONVERGENT),
    Store("list in one order", "append", True, 0, CONVERGENT),
    Store("list by arrival", "append", False, 0, BY_ARRIVAL),
]


def simulate(store: Store, operations: int) -> Iterator[dict[str, object]]:
    """The lines of a history."""
    rng = random.Random(1)
    names, keys = list(range(CLIENTS)), list(range(LIVE_KEYS))
    counts = dict.fromkeys(keys, 0)
    made: list[list[tuple[int, int]]] = [[] for _ in names]
    clocks = [[0] * CLIENTS for _ in names]
    replicas: list[dict[int, list[int]]] = [{key: [] for key in keys} for _ in names]

    for element in range(operations):
        client, slot = rng.randrange(CLIENTS), rng.randrange(LIVE_KEYS)
        key, replica = keys[slot], replicas[client]

        if rng.random() < 0.5:
            own, other = clocks[client], rng.choice(clocks)
            news = (
                update for log, has, gets in zip(made, own, other, strict=True) for update in log[has:gets]
            )
            for value, target in sorted(news):
                replica.get(target, []).append(value)
            clocks[client] = list(map(max, own, other))

        line: dict[str, object] = {"process": names[client], "key": key}
        if rng.random() < 0.5:
            yield line | {"f": "read", "value": sorted(replica[key]) if store.converges else replica[key]}
            continue

        if rng.random() < store.timeouts:
            line["outcome"] = "info"
            names[client] += CLIENTS
        yield line | {"f": store.update, "value": element}

        replica[key].append(element)
        made[client].append((element, key))
        clocks[client][client] += 1
        counts[key] += 1

        if counts[key] == UPDATES_PER_KEY:
            keys[slot] = len(counts)
            counts[keys[slot]] = 0
            for each in replicas:
                del each[key]
                each[keys[slot]] = []


def measure(command: list[str], code: int) -> tuple[float, int]:
    """The seconds and the peak megabytes of a command that must end with this exit code."""
    runs = []
    for _ in range(ROUNDS):
        start = time.perf_counter()
        process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        _, status, usage = os.wait4(process.pid, 0)
        if os.waitstatus_to_exitcode(status) != code:
            sys.exit(f"{' '.join(command)} did not end with {code}")
        runs.append((time.perf_counter() - start, usage.ru_maxrss // 1024))
    return min(runs)


def main(program: str, *sizes: str) -> None:
    """Prints a table for each store and size."""
    for store in STORES:
        for operations in map(int, sizes or ("100000", "1000000")):
            with tempfile.TemporaryDirectory() as folder:
                path, elements = Path(folder, "history.jsonl"), 0
                with path.open("w") as file:
                    for line in simulate(store, operations):
                        elements += len(line["value"]) if isinstance(line["value"], list) else 0
                        print(json.dumps(line, separators=(",", ":")), file=file)

                # This model is refused once the file is read.
                reading, _ = measure([program, "check", "-m", "cache", str(path)], 2)
                print(f"{store.name}: {operations} operations, {elements} elements, read in {reading:.3f} s")

                for model in store.models:
                    seconds, memory = measure([program, "check", "-m", model, str(path)], 0)
                    print(f"  {model:20} {seconds:7.3f} s {seconds / reading:5.1f} times {memory:5} MB")


if __name__ == "__main__":
    main(*sys.argv[1:])
