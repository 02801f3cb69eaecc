"""Checks one history that is larger than any worker with Dask or Spark, and compares that with the program.

    python benches/engines.py dask|spark [--operations N] [--megabytes M] [--kill]

The history has 1,000 keys and one stale read. There are two worker processes. It needs psutil, and the
package at full speed: `maturin develop --release`.
"""

from __future__ import annotations

import argparse
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import psutil
import pyarrow.json
import pyarrow.parquet

import tribunal.dask
import tribunal.spark

KEYS = 1000
PROGRAM = [sys.executable, "-m", "tribunal"]
#: What the command line of a worker contains.
WORKERS = {"dask": "spawn_main", "spark": "CoarseGrainedExecutorBackend"}


def write_trace(folder: Path, operations: int) -> tuple[Path, Path]:
    """Write the history as JSON Lines, and as Parquet with the default row groups."""
    lines = folder / "trace.jsonl"
    table = folder / "trace.parquet"
    shape = [f"--operations={operations}", f"--keys={KEYS}", "--processes=20", "--violation=stale-read"]
    subprocess.run([*PROGRAM, "generate", *shape, "--seed=1", f"--output={lines}"], check=True)
    rows = pyarrow.json.read_json(lines).slice(1)
    pyarrow.parquet.write_table(rows.select(["process", "f", "key", "value", "start", "end"]), table)
    return lines, table


@contextmanager
def measured(title: str) -> Iterator[None]:
    """Print the processor time of this process and all below it, and their peak memory by name."""
    seconds: dict[int, float] = {}
    peaks: dict[str, int] = {}
    done = threading.Event()

    def sample() -> None:
        for process in psutil.Process().children(recursive=True):
            with suppress(psutil.Error), process.oneshot():
                seconds[process.pid] = sum(process.cpu_times()[:2])
                peaks[process.name()] = max(peaks.get(process.name(), 0), process.memory_info().rss)

    def watch() -> None:
        while not done.wait(0.05):
            sample()
        # This thread is no part of the job.
        seconds[0] = -time.thread_time()

    sample()
    before = sum(seconds.values()) + time.process_time()
    begin = time.monotonic()
    watcher = threading.Thread(target=watch, daemon=True)
    watcher.start()
    yield
    done.set()
    watcher.join()

    used = sum(seconds.values()) + time.process_time() - before
    memory = ", ".join(f"{name} {peak / 1e6:.0f} MB" for name, peak in peaks.items())
    print(f"{title}: {time.monotonic() - begin:.1f} s, {used:.1f} s of processor time; {memory}", flush=True)


def start(engine: str, megabytes: int) -> Any:
    """Start two workers. Return a context that stops them."""
    if engine == "dask":
        import distributed

        limit = f"{megabytes}MB"
        return distributed.Client(
            n_workers=2, threads_per_worker=1, memory_limit=limit, dashboard_address=None
        )
    session = tribunal.spark.session(
        f"local-cluster[2,1,{megabytes}]", spark_executor_memory=f"{megabytes}m", spark_ui_enabled="false"
    )
    session.range(2).count()
    return session


def kill_a_worker(engine: str) -> None:
    """Kill one of the workers that this process has started."""
    own = psutil.Process().children(recursive=True)
    next(process for process in own if WORKERS[engine] in " ".join(process.cmdline())).kill()
    print("killed a worker", flush=True)


def main() -> None:
    """Run the benchmark."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("engine", choices=WORKERS)
    parser.add_argument("--operations", type=int, default=10_000_000)
    parser.add_argument("--megabytes", type=int, default=600, help="the memory of each worker")
    parser.add_argument("--kill", action="store_true", help="kill a worker after five seconds")
    args = parser.parse_args()

    with tempfile.TemporaryDirectory() as folder:
        lines, table = write_trace(Path(folder), args.operations)
        for path in (lines, table):
            with measured(f"the program on {path.name}"):
                assert subprocess.run([*PROGRAM, "check", path], capture_output=True).returncode == 1

        with measured(f"the start of {args.engine}"):
            cluster = start(args.engine, args.megabytes)
        with cluster, measured(args.engine):
            if args.kill:
                threading.Timer(5, kill_a_worker, [args.engine]).start()
            trial = getattr(tribunal, args.engine).check(table)
    print(trial)
    assert trial.counts == {"violated": 1, "consistent": KEYS - 1}


if __name__ == "__main__":
    main()
