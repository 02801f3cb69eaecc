"""Judges the same histories by tribunal, porcupine and FPTLin, whole processes one after the other, and prints a table.

    python3 benches/peers/run.py PORCUPINE FPTLIN [--operations N]... [--clients N] [--limit SECONDS]
                                 [--only TYPE] [--tribunal PROGRAM]

PORCUPINE: what `go build` makes of this folder. FPTLIN: what https://github.com/focs-lab/fptlin builds; commit 271f0e2 was
measured: later ones, built with GCC 12, refuse their own examples of linearizable queues. Either may be "-". Needs GNU time.
"""

from __future__ import annotations

import argparse
import json
import os
import subprocess
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
TRIBUNAL = ROOT / "target" / "release" / "tribunal"

Operation = dict[str, Any]
Verdict = Callable[[int, str], str]

# The data types that all three know: options of `tribunal generate`, and what FPTLin calls the type.
TYPES: dict[str, tuple[list[str], str]] = {
    "queue": (["--spec", "queue"], "queue"),
    "stack": (["--spec", "stack"], "stack"),
    "priority-queue": (["--spec", "priority-queue"], "priorityqueue"),
    "set": (["--spec", "set"], "set"),
    "register, read and cas": (["--spec", "register", "--cas", "1"], "rmw"),
}

METHODS = {
    "enqueue": "ENQ",
    "dequeue": "DEQ",
    "push": "PUSH",
    "pop": "POP",
    "insert": "INSERT",
    "poll": "POLL",
    "add": "INSERT",
    "remove": "REMOVE",
    "contains": "CONTAINS",
}


# What exit codes and answers mean.
OURS = {0: "consistent", 1: "violated", 3: "unknown"}
FPTLIN = {"1": "consistent", "0": "violated"}


def operations(history: Path) -> Iterator[Operation]:
    """The operations that took effect."""
    with history.open(encoding="utf-8") as lines:
        for line in lines:
            operation = json.loads(line)
            if "f" in operation and operation.get("outcome") != "fail":
                yield operation


def as_fptlin(name: str, history: Path, out: Path) -> None:
    """Writes the history as FPTLin reads it: no value is -1, and what a register holds before every write is 0."""
    with out.open("w", encoding="utf-8") as file:
        file.write(f"# {name}\n")
        for operation in operations(history):
            function, value = operation["f"], operation["value"]
            if name == "rmw":
                old, new = (value, value) if function == "read" else value
                said = f"READ_MODIFY_WRITE {old or 0} {new or 0}"
            elif name == "set":
                said = f"{METHODS[function]} {value} {int(operation['ok'])}"
            else:
                said = f"{METHODS[function]} {-1 if value is None else value}"
            file.write(f"{operation['process']} {operation['start']} {operation['end']} {said}\n")


def measure(program: str, words: list[str], history: Path, verdict: Verdict, limit: float) -> str:
    """Seconds, peak and verdict of a checker."""
    if program == "-":
        return ""
    command = [os.path.abspath(program), *words, str(history)]
    with tempfile.NamedTemporaryFile() as cost:
        timed = ["/usr/bin/time", "--format", "%e %M", "--output", cost.name, "timeout", str(limit), *command]
        done = subprocess.run(timed, capture_output=True, text=True, check=False)
        seconds, peak = Path(cost.name).read_text().split()[-2:]
    said = "no answer" if done.returncode == 124 else verdict(done.returncode, done.stdout)
    if said in ("consistent", "violated"):
        return f"{float(seconds):.2f} s, {int(peak) // 1024} MB"
    return f"{said}: {float(seconds):.0f} s, {int(peak) // 1024} MB"


def main() -> None:
    """Prints a row for each data type, kind of values and length."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("porcupine")
    parser.add_argument("fptlin")
    parser.add_argument("--operations", type=int, action="append")
    parser.add_argument("--clients", type=int, default=10)
    parser.add_argument("--limit", type=float, default=10)
    parser.add_argument("--only", choices=TYPES, help="only this data type")
    parser.add_argument("--tribunal", help="a program that is built already")
    given = parser.parse_args()
    if not given.tribunal:
        subprocess.run(["cargo", "build", "--release", "--quiet"], cwd=ROOT, check=True)
    tribunal = os.path.abspath(given.tribunal or TRIBUNAL)
    print("| data type, values, operations | tribunal | porcupine | FPTLin |\n| --- | --- | --- | --- |")
    with tempfile.TemporaryDirectory() as folder:
        history, text = Path(folder) / "history.jsonl", Path(folder) / "history.log"
        for kind, (options, theirs) in TYPES.items():
            if given.only not in (None, kind):
                continue
            for values in ("unique", "10"):
                for length in given.operations or [100, 1_000, 10_000]:
                    made = [
                        "--operations",
                        str(length),
                        "--processes",
                        str(given.clients),
                        "--values",
                        values,
                    ]
                    command = [tribunal, "generate", *options, *made, "--output", str(history)]
                    subprocess.run(command, check=True, stderr=subprocess.DEVNULL)
                    as_fptlin(theirs, history, text)
                    checkers: list[tuple[str, list[str], Path, Verdict]] = [
                        (tribunal, ["check"], history, lambda code, _: OURS.get(code, "error")),
                        (given.porcupine, [], history, lambda _, said: said.strip()),
                        (given.fptlin, [], text, lambda _, said: FPTLIN.get(said.strip(), "error")),
                    ]
                    cells = [measure(*checker, given.limit) for checker in checkers]
                    named = "values once" if values == "unique" else "ten values"
                    print(f"| {kind}, {named}, {length:,} | {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    main()
