"""Checks the same histories by tribunal, porcupine, FPTLin and AWDIT, whole processes in turns, and prints a table.

    python3 benches/peers/run.py PORCUPINE FPTLIN [--awdit AWDIT] [--operations N]... [--clients N] [--runs N]
                                 [--limit SECONDS] [--only TYPE] [--tribunal PROGRAM]

A cell has the median of the runs in seconds, the slowest run, and the peak memory.
PORCUPINE: what `go build` makes of this folder. FPTLIN: what https://github.com/focs-lab/fptlin builds; commit 271f0e2 was
measured: later ones, built with GCC 12, refuse their own examples of linearizable queues. Either may be "-".
AWDIT: what `cargo build --release` makes of https://github.com/lassemoldrup/AWDIT. Needs GNU time.
"""

from __future__ import annotations

import argparse
import itertools
import json
import os
import statistics
import subprocess
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
TRIBUNAL = ROOT / "target" / "release" / "tribunal"

Operation = dict[str, Any]
Verdict = Callable[[int, str], str]
# A program, its arguments, and what its exit code and its output mean.
Checker = tuple[str, list[str], Verdict]

# The data types that all three know: options of `tribunal generate`, and what FPTLin calls the type.
TYPES: dict[str, tuple[list[str], str]] = {
    "queue": (["--spec", "queue"], "queue"),
    "stack": (["--spec", "stack"], "stack"),
    "priority-queue": (["--spec", "priority-queue"], "priorityqueue"),
    "set": (["--spec", "set"], "set"),
    "register, read and cas": (["--spec", "register", "--cas", "1"], "rmw"),
}

# AWDIT's levels, and what tribunal calls them.
LEVELS = {
    "read-committed": "strong-session-monotonic-atomic-view",
    "read-atomic": "strong-session-read-atomic",
    "causal": "transactional-causal",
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
                # FPTLin's set holds 0 from the start.
                said = f"{METHODS[function]} {value + 1} {int(operation['ok'])}"
            else:
                said = f"{METHODS[function]} {-1 if value is None else value}"
            file.write(f"{operation['process']} {operation['start']} {operation['end']} {said}\n")


def as_plume(history: Path, out: Path) -> None:
    """Writes transactions as AWDIT reads them: keys are numbers, and 0 is the initial value."""
    with out.open("w", encoding="utf-8") as file:
        for number, transaction in enumerate(operations(history), 1):
            for step, key, value in transaction["value"]:
                file.write(f"{step}({key[1:]},{value or 0},{transaction['process'] + 1},{number})\n")


def measure(checker: Checker, limit: float) -> tuple[str, float, int]:
    """The verdict, the seconds and the megabytes of one run."""
    program, words, verdict = checker
    with tempfile.NamedTemporaryFile() as cost:
        timed = ["/usr/bin/time", "--format", "%M", "--output", cost.name, "timeout", str(limit)]
        begin = time.perf_counter()
        done = subprocess.run(
            [*timed, os.path.abspath(program), *words], capture_output=True, text=True, check=False
        )
        seconds, peak = time.perf_counter() - begin, int(Path(cost.name).read_text().split()[-1]) // 1024
    return ("no answer" if done.returncode == 124 else verdict(done.returncode, done.stdout)), seconds, peak


def row(title: str, checkers: list[Checker | None], runs: int, limit: float) -> None:
    """Prints how long each checker takes for a consistent history. One that says anything else is not run again."""
    cells: list[list[tuple[str, float, int]]] = [[] for _ in checkers]
    for _ in range(runs):
        for checker, cell in zip(checkers, cells, strict=True):
            if checker and checker[0] != "-" and (not cell or cell[-1][0] == "consistent"):
                cell.append(measure(checker, limit))
    print(f"| {title} |", end="")
    for cell in cells:
        if cell:
            verdicts, times, peaks = zip(*cell, strict=True)
            said = "" if verdicts[-1] == "consistent" else f"{verdicts[-1]}: "
            print(f" {said}{statistics.median(times):.2f} ({max(times):.2f}), {max(peaks)} MB", end="")
        print(" |", end="")
    print(flush=True)


def ours(code: int, _: str) -> str:
    """What tribunal has said."""
    return OURS.get(code, "error")


def of_awdit(_: int, said: str) -> str:
    """What AWDIT has said."""
    return "consistent" if "Consistent." in said.splitlines() else "another answer"


def main() -> None:
    """Prints a row for each data type, kind of values and length."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("porcupine")
    parser.add_argument("fptlin")
    parser.add_argument("--awdit", default="-")
    parser.add_argument("--runs", type=int, default=1)
    parser.add_argument("--operations", type=int, action="append")
    parser.add_argument("--clients", type=int, default=10)
    parser.add_argument("--limit", type=float, default=10)
    parser.add_argument("--only", choices=[*TYPES, "transactions"], help="only this data type")
    parser.add_argument("--tribunal", help="a program that is built already")
    given = parser.parse_args()
    if not given.tribunal:
        subprocess.run(["cargo", "build", "--release", "--quiet"], cwd=ROOT, check=True)
    tribunal = os.path.abspath(given.tribunal or TRIBUNAL)
    print("| history, operations | tribunal | porcupine | FPTLin | AWDIT |\n" + "| --- " * 5 + "|")
    lengths = given.operations or [100, 1_000, 10_000]
    with tempfile.TemporaryDirectory() as folder:
        history, text = Path(folder) / "history.jsonl", Path(folder) / "history.txt"

        def generate(length: int, *options: str) -> None:
            sizes = ["--operations", str(length), "--processes", str(given.clients)]
            command = [tribunal, "generate", *options, *sizes, "--output", str(history)]
            subprocess.run(command, check=True, stderr=subprocess.DEVNULL)

        for kind, values, length in itertools.product(TYPES, ("unique", "10"), lengths):
            if given.only not in (None, kind):
                continue
            generate(length, *TYPES[kind][0], "--values", values)
            as_fptlin(TYPES[kind][1], history, text)
            checkers: list[Checker | None] = [
                (tribunal, ["check", str(history)], ours),
                (given.porcupine, [str(history)], lambda _, said: said.strip()),
                (given.fptlin, [str(text)], lambda _, said: FPTLIN.get(said.strip(), "error")),
                None,
            ]
            named = "values once" if values == "unique" else "ten values"
            row(f"{kind}, {named}, {length:,}", checkers, given.runs, given.limit)
        for length in lengths if given.only in (None, "transactions") else []:
            generate(length, "--model", LEVELS["causal"], "--keys", "1000", "--untimed")
            as_plume(history, text)
            for theirs, level in LEVELS.items():
                checkers = [
                    (tribunal, ["check", "--input-format", "plume", "--model", level, str(text)], ours),
                    None,
                    None,
                    (given.awdit, ["check", "--isolation", theirs, str(text)], of_awdit),
                ]
                row(f"transactions, {theirs}, {length:,}", checkers, given.runs, given.limit)


if __name__ == "__main__":
    main()
