"""Checks a trace that is larger than the memory of the workers, with Spark or Dask, and kills a worker in the middle.

    python benches/engines.py spark|dask|local [OPERATIONS] [MEGABYTES]

It uses two worker processes with that many megabytes each. `local` is Spark in this process, and nothing is killed. Two
of the keys are violated. Build the package for full speed: `maturin develop --release`.
"""

from __future__ import annotations

import os
import signal
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from typing import Any

import pyarrow
import pyarrow.json
import pyarrow.parquet

import tribunal
import tribunal._native

KEYS = 20


def trace(directory: Path, operations: int) -> int:
    """Write a trace of many files, each with the operations of one run; two of them are violated."""
    part = 250_000
    for run in range(max(operations // part, 2)):
        violation = ["--violation=stale-read"] if run < 2 else []
        options = [
            f"--operations={part}",
            f"--keys={KEYS}",
            "--processes=10",
            f"--seed={run + 1}",
            *violation,
        ]
        _, lines, _ = tribunal._native.call(["tribunal", "generate", *options])
        table = pyarrow.json.read_json(pyarrow.py_buffer(lines)).slice(1).drop_columns(["tribunal"])
        table = table.append_column("run", pyarrow.array([run] * len(table), pyarrow.int64()))
        pyarrow.parquet.write_table(table, directory / f"{run}.parquet")
        if run == 0:
            print(f"a trace of {table.nbytes * operations / part / 1e6:.0f} MB in memory", flush=True)
    return max(operations // part, 2)


def children(name: str) -> list[int]:
    """Find the workers among the processes that this one started."""
    found = subprocess.run(["ps", "-eo", "pid,ppid,args"], capture_output=True, text=True, check=True).stdout
    rows = [line.split(None, 2) for line in found.splitlines()[1:]]
    own, before = {os.getpid()}, 0
    while len(own) > before:
        before = len(own)
        own |= {int(pid) for pid, parent, _ in rows if int(parent) in own}
    return [int(pid) for pid, _, args in rows if int(pid) in own and name in args]


def kill_one(name: str, after: float) -> None:
    """Kill a worker once the work is under way."""

    def kill() -> None:
        victim = children(name)[-1]
        os.kill(victim, signal.SIGKILL)
        print(f"killed worker {victim} after {after:.0f} s", flush=True)

    threading.Timer(after, kill).start()


def spark(path: str, megabytes: int, after: float) -> Any:
    """Check with two executors."""
    import tribunal.spark

    session = tribunal.spark.session(
        f"local-cluster[2,1,{megabytes}]", spark_executor_memory=f"{megabytes}m", spark_ui_enabled="false"
    )
    session.range(1).count()
    kill_one("CoarseGrainedExecutorBackend", after)
    try:
        return tribunal.spark.check(path, by="run")
    finally:
        session.stop()


def local(path: str, megabytes: int, after: float) -> Any:
    """Check with two threads of Spark in this process, and measure its start separately."""
    import tribunal.spark

    begin = time.monotonic()
    session = tribunal.spark.session("local[2]", spark_ui_enabled="false")
    session.range(1).count()
    print(f"Spark took {time.monotonic() - begin:.0f} s to start", flush=True)
    try:
        for call in ("first", "second"):
            begin = time.monotonic()
            trial = tribunal.spark.check(path, by="run")
            print(f"the {call} call took {time.monotonic() - begin:.1f} s", flush=True)
        return trial
    finally:
        session.stop()


def dask(path: str, megabytes: int, after: float) -> Any:
    """Check with two workers."""
    import distributed

    import tribunal.dask

    with distributed.Client(n_workers=2, threads_per_worker=1, memory_limit=f"{megabytes}MB"):
        kill_one("spawn_main", after)
        return tribunal.dask.check(path, by="run")


if __name__ == "__main__":
    engine = {"spark": spark, "dask": dask, "local": local}[sys.argv[1]]
    operations = int(sys.argv[2]) if len(sys.argv) > 2 else 60_000_000
    megabytes = int(sys.argv[3]) if len(sys.argv) > 3 else 1024
    with tempfile.TemporaryDirectory() as directory:
        runs = trace(Path(directory), operations)
        begin = time.monotonic()
        trial = engine(directory, megabytes, 10.0)
        print(trial)
        print(f"{time.monotonic() - begin:.0f} s")
        assert trial.verdict == "violated"
        assert {group["run"] for group in trial.violated} == {0, 1}
        assert sum(trial.counts.values()) == runs * KEYS
