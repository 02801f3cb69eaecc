"""Measures `tribunal check` on simulated histories of the data types whose calls go by name.

Usage: python3 benches/named_types.py PROGRAM FOLDER [CASE...]

Each case has 100,000 operations of 8 clients, about 4 of them at a time.
Its wrong history has one impossible answer near the end.
"""

import json
import random
import re
import statistics
import subprocess
import sys
import time
from collections import deque
from collections.abc import Callable, Iterator
from itertools import count
from pathlib import Path
from typing import Any

CALLS, CLIENTS, RUNS = 100_000, 8, 30
Calls = Iterator[dict[str, Any]]


def chance(share: float) -> bool:
    """True in this share of the cases."""
    return random.random() < share


def versions(step: int = 1, lost: float = 0, own_words: bool = False) -> Calls:
    """Conditional writes and reads of one key."""
    value, version = 0, 0
    for new in count(1):
        if version and chance(0.5):
            yield (
                {"f": "get", "value": value, "version": version}
                if own_words
                else {"f": "read", "result": [value, version]}
            )
            continue
        expected, is_lost = version if chance(0.6) else max(0, version - step), chance(lost)
        done = expected == version and not (is_lost and chance(0.5))
        if done:
            value, version = new, version + step
        if own_words:
            yield {"f": "put", "value": new, "version": expected, "err": "OK" if done else "ErrVersion"}
        else:
            yield {
                "f": "write-if",
                "value": [new, expected],
                **({"outcome": "info"} if is_lost else {"result": done}),
            }
        if done and step > 1:
            yield {"f": "read", "result": [value, version]}


def line(length: int, both_ends: bool) -> Calls:
    """A deque of about this length."""
    held: deque[int] = deque()
    for new in count(1):
        other_end = both_ends and chance(0.5)
        if chance(0.1):
            yield {"f": "size", "result": len(held)}
        elif chance(0.1):
            yield {"f": "peek-front", "result": held[0] if held else None}
        elif not held or chance(0.7 if len(held) < length else 0.3):
            held.insert(0 if other_end else len(held), new)
            yield {"f": "push-front" if other_end else "push-back", "value": new}
        else:
            yield (
                {"f": "pop-back", "result": held.pop()}
                if other_end
                else {"f": "pop-front", "result": held.popleft()}
            )


def messages(is_group: bool) -> Calls:
    """A queue of about 1,000 messages that delivers again."""
    held: deque[int] = deque()
    for new in count(1):
        if not held or chance(0.7 if len(held) < 1000 else 0.3):
            held.append(new)
            yield {"f": "send", "value": new}
            continue
        who = new % CLIENTS
        yield {"f": "receive", "process": who, "result": held[0]}
        if chance(0.8):
            yield {"f": "delete" if is_group else "ack", "process": who, "value": held.popleft()}
        elif not is_group:
            yield {"f": "requeue", "process": who, "value": held[0]}


def store(keys: int, ranges: float) -> Calls:
    """A map, with this share of counts and scans."""
    held: dict[int, int] = {}
    for new in count(1):
        key = random.randrange(keys)
        inside = [other for other in range(key, key + 10) if other in held]
        if chance(ranges):
            yield {"f": "count", "result": len(held)}
            yield {
                "f": "scan",
                "value": [key, key + 10],
                "result": [[other, held[other]] for other in inside],
            }
        elif chance(ranges / 5):
            yield {
                "f": "delete-range",
                "value": [key, key + 10],
                "result": len([held.pop(other) for other in inside]),
            }
        elif chance(0.4):
            yield {"f": "get", "key": key, "result": held.get(key)}
        elif chance(0.2):
            yield {"f": "get-and-delete", "key": key, "result": held.pop(key, None)}
        elif chance(0.3):
            held[key] = held.get(key, 0) + 1
            yield {"f": "increment", "key": key, "result": held[key]}
        else:
            held[key] = new
            yield {"f": "set", "key": key, "value": new}


def fields() -> Calls:
    """A hash of ten counters."""
    held = [0] * 10
    while True:
        field = random.randrange(10)
        held[field] += 1
        yield {"f": "hincrby", "value": [field], "result": held[field]}
        yield {"f": "hget", "value": 9 - field, "result": held[9 - field] or None}


def elements() -> Calls:
    """A set that is counted."""
    held: set[int] = set()
    while True:
        element = random.randrange(1000)
        yield {"f": "remove" if element in held else "add", "value": element, "result": True}
        held ^= {element}
        if chance(0.2):
            yield {"f": "count", "result": len(held)}


def locks() -> Calls:
    """Four readers, of which one upgrades."""
    while True:
        first, *others = random.sample(range(CLIENTS), 4)
        yield from ({"f": "read-lock", "process": reader} for reader in [first, *others])
        yield from ({"f": "unlock", "process": reader} for reader in others)
        yield from ({"f": f, "process": first, "result": True} for f in ["upgrade", "unlock"])


def rounds() -> Calls:
    """A barrier of four parties."""
    for moment in count(0, 40):
        parties = enumerate(random.sample(range(CLIENTS), 4))
        yield from ({"f": "await", "process": who, "result": index, "at": moment} for index, who in parties)


def counts() -> Calls:
    """A latch that is counted down."""
    for left in count(CALLS - 1, -1):
        yield from [{"f": "count-down"}, {"f": "count", "result": left}]


CASES: dict[str, Callable[[], Calls]] = {
    "versioned-register": versions,
    "versioned-register.maybe": lambda: versions(lost=0.05),
    "versioned-register.own-words": lambda: versions(own_words=True),
    "tagged-register": lambda: versions(step=7),
    "tagged-register.maybe": lambda: versions(step=7, lost=0.05),
    "deque": lambda: line(5, both_ends=True),
    "deque.long": lambda: line(1000, both_ends=True),
    "deque.long-queue": lambda: line(1000, both_ends=False),
    "work-queue": lambda: messages(is_group=False),
    "message-group": lambda: messages(is_group=True),
    "map": lambda: store(10, 0),
    "ordered-map": lambda: store(1000, 0.05),
    "hash": fields,
    "ordered-set": elements,
    "rw-lock": locks,
    "barrier": rounds,
    "latch": counts,
}


def write(case: str, right: Path, wrong: Path) -> None:
    """Writes the two histories of a case."""
    random.seed(1)
    spec = case.split(".")[0]
    header = {"tribunal": 1, "spec": spec, "initial": {"barrier": 4, "latch": CALLS}.get(spec)}
    last: dict[int, dict[str, Any]] = {client: {"end": 0} for client in range(CLIENTS)}
    calls = []
    for number, call in zip(range(CALLS), CASES[case](), strict=False):
        moment = 100 + call.pop("at", 10 * number)
        client = call.setdefault("process", min(last, key=lambda client: last[client]["end"]))
        last[client]["end"] = min(last[client]["end"], moment - 2)
        call.update(
            start=max(last[client]["end"] + 1, moment - random.randrange(40)),
            end=moment + random.randrange(40),
        )
        last[client] = call
        calls.append(call)
    right.write_text("".join(json.dumps(one, separators=(",", ":")) + "\n" for one in [header, *calls]))
    for call in calls[CALLS * 9 // 10 :]:
        if call["f"] == "upgrade":
            call["f"] = "downgrade"
        elif call["f"] == "get" and "version" in call:
            call["version"] -= 20
        elif call["f"] == "read":
            call["result"][1] -= 140
        elif type(call.get("result")) is int:
            call["result"] -= 100
        else:
            continue
        break
    wrong.write_text("".join(json.dumps(one, separators=(",", ":")) + "\n" for one in [header, *calls]))


def measure(program: str, file: Path) -> tuple[float, float, int]:
    """The seconds of the check alone and of the whole process, and the exit code."""
    began = time.perf_counter()
    ran = subprocess.run(
        [program, "check", "--timeout", "10s", file], capture_output=True, check=False, text=True
    )
    whole = time.perf_counter() - began
    told = re.search(r"([\d.]+)\s+(m?s)\)", ran.stdout)
    return (float(told[1]) / (1000 if told[2] == "ms" else 1) if told else whole), whole, ran.returncode


def main() -> None:
    """Prints a row for each case."""
    program, folder, *cases = sys.argv[1:]
    for case in cases or CASES:
        right, wrong = (Path(folder) / f"{case}.{name}.jsonl" for name in ["right", "wrong"])
        if not wrong.exists():
            write(case, right, wrong)
        cells = []
        for file, expected in [(right, 0), (wrong, 1)]:
            checks, wholes, codes = zip(*(measure(program, file) for _ in range(RUNS)), strict=True)
            if set(codes) != {expected}:
                sys.exit(f"{file}: exit codes {set(codes)}")
            cells += [f"{statistics.median(times):.2f} ({max(times):.2f})" for times in [checks, wholes]]
        print("|", " | ".join([f"`{case}`", *cells]), "|", flush=True)


if __name__ == "__main__":
    main()
