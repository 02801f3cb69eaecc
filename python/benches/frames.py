"""Compares the time and memory of a frame with those of the program, on the same data.

    python benches/frames.py [OPERATIONS]

Build the package for full speed: `maturin develop --release`.
"""

from __future__ import annotations

import subprocess
import sys
import sysconfig
import tempfile
import threading
import time
from pathlib import Path
from typing import Any, Callable

import pandas
import polars
import pyarrow
import pyarrow.json

import tribunal

PROGRAM = Path(sysconfig.get_path("scripts")) / "tribunal"


def resident() -> float:
    """Return how many megabytes the process holds, on Linux."""
    line = next(
        line for line in Path("/proc/self/status").read_text().splitlines() if line.startswith("VmRSS")
    )
    return int(line.split()[1]) / 1e3


def timed(what: str, size: float, work: Callable[[], Any]) -> None:
    """Print the shortest time of three runs."""
    before, peak, done = resident(), [0.0], threading.Event()

    def watch() -> None:
        while not done.wait(0.01):
            peak[0] = max(peak[0], resident())

    watcher = threading.Thread(target=watch)
    watcher.start()
    times = []
    for _ in range(3):
        begin = time.monotonic()
        verdict = work()
        times.append(time.monotonic() - begin)
    done.set()
    watcher.join()
    more = peak[0] - before
    print(
        f"{what:10} {min(times):6.2f} s   frame {size:6.0f} MB, {more:6.0f} MB more   {verdict}", flush=True
    )


def main() -> None:
    """Generate a history, and check it in every form."""
    operations = sys.argv[1] if len(sys.argv) > 1 else "10000000"
    with tempfile.TemporaryDirectory() as directory:
        path = Path(directory) / "history.jsonl"
        generate = [PROGRAM, "generate", "-n", operations, "-p", "10", "-k", "100", "-o", path]
        subprocess.run(generate, check=True)

        def program() -> str:
            done = subprocess.run([PROGRAM, "check", path], capture_output=True, text=True, check=True)
            return done.stdout.split("(")[0].split(": ")[-1].strip()

        timed("program", path.stat().st_size / 1e6, program)
        table = pyarrow.json.read_json(path, read_options=pyarrow.json.ReadOptions(block_size=64 << 20))
        # The first line is the header.
        table = table.slice(1).drop_columns(["tribunal"]).combine_chunks()
    forms: dict[str, Callable[[], Any]] = {
        "pyarrow": lambda: table,
        "pandas": table.to_pandas,
        "polars": lambda: polars.from_arrow(table),
    }
    for name, make in forms.items():
        frame = make()
        timed(name, size(frame), lambda frame=frame: tribunal.check(frame).verdict)
        del frame


def size(frame: Any) -> float:
    """Return how many megabytes a frame holds."""
    if isinstance(frame, pandas.DataFrame):
        return float(frame.memory_usage(deep=True).sum()) / 1e6
    return (frame.nbytes if isinstance(frame, pyarrow.Table) else frame.estimated_size()) / 1e6


if __name__ == "__main__":
    print(f"pyarrow {pyarrow.__version__}, pandas {pandas.__version__}, polars {polars.__version__}")
    main()
