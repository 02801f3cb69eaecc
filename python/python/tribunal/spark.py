"""Checks tables of any size with Spark, which shuffles, spills, and repeats the work of a lost worker.

>>> import tribunal.spark  # doctest: +SKIP
>>> result = tribunal.spark.check("traces/*.parquet", "linearizable", by="run")  # doctest: +SKIP
>>> print(result)  # doctest: +SKIP
"""

from __future__ import annotations

import itertools
import os
import socket
import sys
from collections.abc import Iterable, Iterator, Sequence
from contextlib import ExitStack, suppress
from functools import partial
from operator import itemgetter
from typing import Any, Optional, Union

from tribunal._cluster import driver, engine
from tribunal._cluster.engine import Chunk, Engine, InProcess, Message, Pass, Stage, file_order
from tribunal._cluster.parquet import Dataset, Task
from tribunal._cluster.trial import Trial
from tribunal._frames import column_names
from tribunal._groups import NUMBERS, TEXTS

#: With a local master, a table of up to this many rows, or bytes in Spark's estimate, needs no workers.
_FEW = 200_000
_HERE = 4_000_000
#: How often a cluster tries a task, by Spark's default.
_ATTEMPTS = 4
_MESSAGES = "task long, data binary"


def session(master: Optional[str] = None, **settings: Any) -> Any:
    """Start Spark, or take the session that runs. ``settings`` are Spark's, with ``_`` for the dots.

    Without ``master``, it is that of ``spark-submit`` or of Spark's configuration, and else ``local[*]``.
    It sets two environment variables if they are missing: an address of this machine
    (``SPARK_LOCAL_IP``), and the interpreter that has this package (``PYSPARK_PYTHON``).
    """
    from pyspark.sql import SparkSession

    _prepare()
    builder = SparkSession.builder
    if master is not None:
        builder = builder.master(master).appName("tribunal")
    for name, value in settings.items():
        builder = builder.config(name.replace("_", "."), value)
    return builder.getOrCreate()


def _prepare() -> None:
    os.environ.setdefault("PYSPARK_PYTHON", sys.executable)
    if "SPARK_LOCAL_IP" not in os.environ:
        try:
            socket.gethostbyname(socket.gethostname())
        except OSError:
            os.environ["SPARK_LOCAL_IP"] = "127.0.0.1"


def schema(df: Any, by: Union[str, Sequence[str]]) -> Any:
    """Return the schema of the result of ``judge_groups`` for the groups of ``df``, for ``applyInArrow``."""
    from pyspark.sql.types import LongType, StringType, StructField, StructType

    apart = [by] if isinstance(by, str) else by
    fields = [StructField(name, df.schema[name].dataType, True) for name in apart]
    fields += [StructField(name, StringType(), True) for name in TEXTS]
    return StructType([*fields, *(StructField(name, LongType(), True) for name in NUMBERS)])


def check(
    df: Any, model: str = "linearizable", *, by: Union[str, Sequence[str], None] = None, **options: Any
) -> Trial:
    """Check the histories of a Spark frame, or of the Parquet files that a path names.

    The columns ``by`` tell histories apart. A large history is split by key where that is exact, and is
    otherwise checked whole on one worker. The options are those of ``tribunal.check``. The work runs in the
    frame's session, or for a path in that of ``session()``.

    Raises:
        UsageError: if a history can neither be split nor fits a worker. The message says why.

    """
    with ExitStack() as settings:
        table = (
            _of_path(os.fspath(df), settings) if isinstance(df, (str, os.PathLike)) else _of_frame(df, True)
        )
        return driver.check(table, model, column_names(by), options)


def _of_path(path: str, settings: ExitStack) -> Engine:
    spark = session()
    files = _local_files(spark, path)
    if files is None:
        # Spark refuses timestamps of nanoseconds, unless it may read them as integers.
        nanoseconds = "spark.sql.legacy.parquet.nanosAsLong"
        settings.callback(spark.conf.set, nanoseconds, spark.conf.get(nanoseconds))
        spark.conf.set(nanoseconds, "true")
        return _of_frame(spark.read.option("mergeSchema", "true").parquet(path), False)

    tasks = files.tasks()
    if _is_local(spark) and files.rows <= _FEW:
        return InProcess(
            files.names, (one for task in tasks for one in task.chunks(None, engine.PART)), False
        )
    return _SparkEngine(spark.range(0, len(tasks), 1, len(tasks)), files.names, False, tasks)


def _local_files(spark: Any, path: str) -> Optional[Dataset]:
    """Return ``None`` for a path that only Spark can reach or expand."""
    context = _context(spark)
    if context is None:
        return None
    system = path if "://" in path else context._jsc.hadoopConfiguration().get("fs.defaultFS")
    with suppress(FileNotFoundError):
        return Dataset(path) if system.startswith("file:") else None
    return None


def _of_frame(df: Any, is_users: bool) -> Engine:
    names = list(df.columns)
    is_small = _is_local(df.sparkSession) and _is_small(df)
    if not is_users or _is_plain_scan(df):
        # Spark reads the largest file first. These columns restore the order in which the rows were written.
        origin = ["_metadata.file_path AS `(file)`", "_metadata.file_block_start AS `(block)`"]
        df = df.selectExpr("*", *origin)
    if is_small:
        return InProcess(names, _chunks(df.toArrow().to_batches(), len(names), 0, engine.PART), is_users)
    return _SparkEngine(df, names, is_users)


def _is_plain_scan(df: Any) -> bool:
    """Whether a frame has the rows of files, which nobody has sorted or regrouped."""
    if _context(df.sparkSession) is None:
        return False
    plan = df._jdf.queryExecution().analyzed()
    has_origin = plan.getMetadataAttributeByNameOpt("_metadata").isDefined() and "_metadata" not in df.columns
    while plan.nodeName() in ("Project", "Filter"):
        plan = plan.child()
    return bool(has_origin and plan.nodeName() == "LogicalRelation")


def _is_small(df: Any) -> bool:
    """Ask Spark for the size. It knows the size of files, and of rows that came from this process."""
    stats = df._jdf.queryExecution().optimizedPlan().stats()
    rows = stats.rowCount()
    return int(rows.get()) <= _FEW if rows.isDefined() else int(stats.sizeInBytes()) <= _HERE


def _context(spark: Any) -> Any:
    """Return ``None`` for Spark Connect, which shows neither its workers nor its plans."""
    return None if ".connect." in type(spark).__module__ else spark.sparkContext


def _is_local(spark: Any) -> bool:
    context = _context(spark)
    return context is not None and context.master.split("[")[0] == "local"


class _SparkEngine:
    def __init__(self, df: Any, names: list[str], is_frame: bool, tasks: Sequence[Task] = ()) -> None:
        """With ``tasks``, the frame has only their numbers."""
        self.names = names
        self.is_frame = is_frame
        self.memory: Optional[int] = None
        self._df = df
        self._tasks = tasks

        context = _context(df.sparkSession)
        if context is None:
            self.workers = int(df.sparkSession.conf.get("spark.sql.shuffle.partitions"))
            return
        self.workers = int(context.defaultParallelism)
        if context.master.startswith("local") and "PYSPARK_PYTHON" not in os.environ:
            # The workers run on this machine. Without this they would use the first python3 on the path.
            context.pythonExec = sys.executable

    def run(self, one: Pass) -> list[bytes]:
        # A local master tries each task only once.
        attempts = _ATTEMPTS if _is_local(self._df.sparkSession) else 1
        while True:
            try:
                return [bytes(row["data"]) for row in self._messages(one).collect()]
            except Exception as error:
                attempts -= 1
                if not attempts or "Python worker exited unexpectedly" not in str(error):
                    raise

    def _messages(self, one: Pass) -> Any:
        from pyspark.sql.functions import col

        spark = self._df.sparkSession
        is_large = spark.conf.get("spark.sql.execution.arrow.useLargeVarTypes") == "true"
        read = partial(_read, one._replace(stages=()), self._tasks, len(self.names), engine.PART)
        messages = self._df.mapInArrow(partial(_as_batches, read, is_large), _MESSAGES)
        for stage in one.stages:
            # Before Spark 4.1 there is only a hash, which may give a partition several tasks.
            repartition = getattr(messages, "repartitionById", messages.repartition)
            inboxes = repartition(stage.tasks, col("task").cast("int")).sortWithinPartitions("task")
            messages = inboxes.mapInArrow(partial(_as_batches, partial(_deliver, stage), is_large), _MESSAGES)
        return messages


def _as_batches(work: Any, is_large: bool, batches: Iterable[Any]) -> Iterator[Any]:
    import pyarrow

    kind = pyarrow.large_binary() if is_large else pyarrow.binary()
    for task, data in work(batches):
        yield pyarrow.record_batch({"task": [task], "data": pyarrow.array([data], kind)})


def _read(
    one: Pass, tasks: Sequence[Task], width: int, length: int, batches: Iterable[Any]
) -> Iterator[Message]:
    from pyspark import TaskContext

    if not tasks:
        return one.messages(_chunks(batches, width, TaskContext.get().partitionId(), length))
    own = [tasks[number] for batch in batches for number in batch.column(0).to_pylist()]
    return one.messages(chunk for task in own for chunk in task.chunks(one.file_columns, length))


def _chunks(batches: Iterable[Any], width: int, partition: int, length: int) -> Iterator[Chunk]:
    """Cut the rows of a partition into chunks. Columns beyond ``width`` say where each row comes from."""
    runs = itertools.chain.from_iterable(_by_origin(batch, width) for batch in batches if len(batch))
    for run, (origin, own) in enumerate(itertools.groupby(runs, itemgetter(0))):
        for number, table in enumerate(engine.in_lengths((batch for _, batch in own), length)):
            yield Chunk((*origin, partition, run, number), table)


def _by_origin(batch: Any, width: int) -> Iterator[tuple[tuple[Any, ...], Any]]:
    from pyarrow import compute

    if batch.num_columns == width:
        yield (), batch
        return
    files, blocks = batch.columns[width:]
    ends = {end for column in (files, blocks) for end in compute.run_end_encode(column).run_ends.to_pylist()}
    first = 0
    for end in sorted(ends):
        origin = (file_order(files[first].as_py()), blocks[first].as_py())
        yield origin, batch.slice(first, end - first).select(range(width))
        first = end


def _deliver(stage: Stage, batches: Iterable[Any]) -> Iterator[Message]:
    rows = (row for batch in batches for row in zip(batch["task"].to_pylist(), batch["data"].to_pylist()))
    for task, own in itertools.groupby(rows, itemgetter(0)):
        yield from stage.work(task, [data for _, data in own])


__all__ = ["check", "schema", "session"]
