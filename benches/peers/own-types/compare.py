"""Checks histories of two user-defined types by tribunal and by porcupine, and prints a table.

    cargo build --release --bin tribunal --example own-types && go build -C benches/peers/own-types
    python3 benches/peers/own-types/compare.py

A cell has the seconds and the peak memory of a whole process. `files` is a file system of 200 names with
`rename`, whose specs have footprints. `cache` has four entries, and every operation touches all of them.
"""

import argparse
import json
import os
import random
import subprocess
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path
from typing import Any

HERE = Path(__file__).resolve().parent
RELEASE = HERE.parents[2] / "target" / "release"

# The type, operations, clients, the fraction of unknown outcomes, and whether a result is wrong.
Shape = tuple[str, int, int, float, bool]
ROWS: list[Shape] = [
    ("files", 10_000, 5, 0, False),
    ("files", 10_000, 20, 0, False),
    ("files", 10_000, 20, 0.01, False),
    ("files", 10_000, 20, 0.01, True),
    ("files", 100_000, 20, 0, False),
    ("files", 100_000, 20, 0, True),
    ("cache", 10_000, 5, 0, False),
    ("cache", 10_000, 5, 0, True),
    ("cache", 2_000, 5, 0.01, False),
]

# A function, its arguments and its result.
Effect = tuple[str, list[int], int]


def use_files(files: dict[int, int], unique: int, draw: random.Random) -> Effect:
    """Does a random operation on the file system."""
    name, other = draw.randrange(200), draw.randrange(200)
    content = files.get(name, 0)
    function = draw.choices(["create", "rename", "read"], [3, 3, 4])[0]

    if function == "create":
        files.setdefault(name, unique)
    elif function == "rename" and content:
        files[other] = files.pop(name)
    return function, [name, {"create": unique, "rename": other, "read": 0}[function]], content


def use_cache(entries: dict[int, int], unique: int, draw: random.Random) -> Effect:
    """Does a random operation on the cache."""
    key = draw.randrange(8)
    found = entries.pop(key, 0)
    if draw.random() < 0.5:
        entries.update({key: found} if found else {})
        return "get", [key, 0], found

    entries[key] = unique
    if len(entries) > 4:
        del entries[next(iter(entries))]
    return "put", [key, unique], 0


def write(shape: Shape, path: Path) -> None:
    """Simulates clients whose operations take effect at a random moment of their intervals."""
    kind, length, clients, unknown, is_wrong = shape
    draw = random.Random(1)
    timed: list[tuple[float, dict[str, Any]]] = []
    for client in range(clients):
        now, process = draw.randrange(50), client
        for _ in range(length // clients):
            end = now + 20 + int(draw.expovariate(1 / 200))
            line: dict[str, Any] = {"process": process, "start": now, "end": end}
            timed.append((draw.uniform(now, end), line))
            if draw.random() < unknown:
                line["outcome"] = "info"
                process += clients
            now = end + draw.randint(1, 40)

    use: Callable[[dict[int, int], int, random.Random], Effect] = use_files if kind == "files" else use_cache
    state: dict[int, int] = {}
    lines = [line for _, line in sorted(timed, key=lambda pair: pair[0])]
    for unique, line in enumerate(lines, 1):
        line["f"], line["value"], line["result"] = use(state, unique, draw)
        if "outcome" in line:
            del line["end"], line["result"]

    if is_wrong:
        next(line for line in lines[length * 3 // 4 :] if line.get("result"))["result"] = 2 * length
    path.write_text(
        "".join(json.dumps(line) + "\n" for line in sorted(lines, key=lambda line: line["start"]))
    )


def measure(command: list[str], expected: str, limit: float) -> str:
    """The cell of the table for one run."""
    begin = time.perf_counter()
    with tempfile.TemporaryFile("w+") as output:
        child = subprocess.Popen(["timeout", "-s", "KILL", str(limit), *command], stdout=output)
        peak = os.wait4(child.pid, 0)[2].ru_maxrss // 1024
        seconds = time.perf_counter() - begin
        output.seek(0)
        said = output.readline().lower()

    if seconds >= limit:
        return "no verdict"
    return f"{seconds:.2f} s, {peak} MB" if expected in said else f"not {expected}: {said.strip()}"


def main() -> None:
    """Prints the table."""
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--programs", type=Path, default=RELEASE, help="where cargo has put them")
    parser.add_argument("--porcupine", default=str(HERE / "own-types"))
    parser.add_argument("--limit", type=float, default=10)
    given = parser.parse_args()

    print(
        "| type | operations | clients | unknown | verdict | Rust | Rhai | porcupine |\n" + "| --- " * 8 + "|"
    )
    with tempfile.TemporaryDirectory() as folder, ProcessPoolExecutor(1) as pool:
        history = Path(folder) / "history.jsonl"
        for shape in ROWS:
            # The peak memory of a child is at least that of its parent, so this process must stay small.
            pool.submit(write, shape, history).result()
            kind, length, clients, unknown, is_wrong = shape
            expected = "violated" if is_wrong else "consistent"
            commands = [
                [str(given.programs / "examples" / "own-types"), kind],
                [str(given.programs / "tribunal"), "check", "--spec", str(HERE / f"{kind}.rhai")],
                [given.porcupine, kind],
            ]
            cells = [measure([*command, str(history)], expected, given.limit) for command in commands]
            print(
                f"| {kind} | {length:,} | {clients} | {unknown:.0%} | {expected} |",
                " | ".join(cells),
                "|",
                flush=True,
            )


if __name__ == "__main__":
    main()
