"""Checks tables of any size with Spark, which shuffles, spills, and repeats the work of a lost worker.

>>> import tribunal.spark  # doctest: +SKIP
>>> result = tribunal.spark.check("traces/*.parquet", "linearizable", by="run")  # doctest: +SKIP
>>> print(result)  # doctest: +SKIP
"""

from __future__ import annotations

import os
import socket
import sys
import threading
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from functools import reduce
from typing import Any, Union

from tribunal._cluster import (
    PART,
    SMALL,
    Columns,
    Judge,
    Requirements,
    Trial,
    explained,
    judged_here,
    refuse_unsupported,
    skewed,
)
from tribunal._groups import NUMBERS, TEXTS

_COUNT = "operations"
_PLACE = "_place"
#: Files or local rows of up to this many bytes are checked in this process. That is some millions of operations.
_HERE = 32_000_000
#: Up to this many operations are also checked in this process, once their number is known.
_FEW = 2_000_000


def session(master: str = "local[*]", **settings: Any) -> Any:
    """Start Spark, or take the session that runs. ``settings`` are Spark's, with ``_`` for the dots.

    It sets two environment variables if they are missing: an address of this machine
    (``SPARK_LOCAL_IP``), and the interpreter that has this package (``PYSPARK_PYTHON``).
    """
    from pyspark.sql import SparkSession

    _prepare()
    builder = SparkSession.builder.master(master).appName("tribunal")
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

    The columns ``by`` tell histories apart. If the model checks each object by itself, its keys are checked separately. A group
    that would keep one worker busy alone is checked at the end, with all cores of a worker. A table of up to
    two million operations, or 32 MB of files, is checked in this process, which is faster than starting workers. The options are
    those of ``tribunal.check``.

    Raises:
        UsageError: if a history cannot be split. The message says how much memory one machine needs for it.

    """
    from pyspark.sql import functions as F  # noqa: N812
    from pyspark.sql.types import LongType, StructField

    def quoted(name: str) -> Any:
        return F.col(f"`{name}`")

    if isinstance(df, (str, os.PathLike)):
        df = session().read.parquet(os.fspath(df))
    refuse_unsupported(options)
    columns = Columns.of(df.columns, by)
    df = df.select(*columns.used)
    table = _brought(df) if _is_small(df) else None
    if table is None:
        functions = _functions(df, columns.members["f"])
        total = sum(row[_COUNT] for row in functions)
        table = _brought(df) if total <= _FEW else None
    if table is not None:
        return judged_here(table, columns, model, options)
    required = Requirements.of(columns.by, options)
    workers = _workers(df.sparkSession)
    waking = _wake(df.sparkSession, workers)
    examples = _examples(df, columns.members["f"], functions)
    apart = columns.apart(model, options.get("spec"), examples, total)
    if options.get("spec") is None:
        options["spec"] = columns.data_type(examples)

    large: list[dict[str, Any]] = []
    if apart and total / workers > SMALL:
        sizes = df.groupBy(*apart).agg(F.count(F.lit(1)).alias(_COUNT)).orderBy(F.desc(_COUNT))
        large = [
            dict(row)
            for row in skewed([row.asDict() for row in sizes.limit(workers).collect()], total, workers)
        ]

    made = schema(df, apart).add(StructField("groups", LongType(), True))
    is_large = reduce(
        lambda one, other: one | other,
        (
            reduce(lambda one, other: one & other, (quoted(name).eqNullSafe(row[name]) for name in apart))
            for row in large
        ),
        F.lit(False),
    )
    rows: list[Any] = []
    waking.join()
    try:
        for some, threads in ((df.filter(~is_large), 1), (df.filter(is_large), None)):
            if threads is None and not large:
                continue
            parts = max(workers, total // PART) if threads else len(large)
            judge = Judge(model, apart, {"threads": threads, **options}, required)
            some = some.repartition(int(parts), *apart) if apart else some.coalesce(1)
            if "type" in columns.members or apart == columns.by:
                # A worker cannot know their order.
                some = some.sortWithinPartitions(*columns.order)
            rows += some.mapInArrow(lambda batches, judge=judge: judge(batches), made).collect()
    except Exception as error:
        raise explained(error) from error
    return Trial(model, apart, [row.asDict() for row in rows], large, required)


def _is_small(df: Any) -> bool:
    """Ask Spark for the size. It knows the size of files, and of rows that came from this process."""
    try:
        stats = df._jdf.queryExecution().optimizedPlan().stats()
        rows = stats.rowCount()
        if rows.isDefined():
            return int(rows.get()) <= _FEW
        return int(stats.sizeInBytes()) <= _HERE
    except Exception:  # Spark Connect does not say.
        return False


def _wake(spark: Any, workers: int) -> threading.Thread:
    """Start Python on the workers while Spark still reads the table, because the first start in a session takes seconds."""

    def wake() -> None:
        with suppress(Exception):
            spark.range(workers).mapInArrow(_nothing, "id long").collect()

    waking = threading.Thread(target=wake, daemon=True)
    waking.start()
    return waking


def _nothing(batches: Iterable[Any]) -> Iterator[Any]:
    """Load the checker, and return no rows."""
    import pyarrow  # noqa: F401

    return (batch for batch in batches if False)


def _brought(df: Any) -> Any:
    """Fetch a small table, because splitting it would cost more than checking it."""
    try:
        return df.toArrow()
    except Exception:  # A table that is well compressed, or has long values, may not fit.
        return None


def _functions(df: Any, function: str) -> list[Any]:
    """Count the operations of each function, and say where the first of them is."""
    from pyspark.sql import functions as F  # noqa: N812

    counted = _numbered(df).groupBy(f"`{function}`")
    found = counted.agg(F.count(F.lit(1)).alias(_COUNT), F.min(_PLACE).alias(_PLACE)).collect()
    return list(found)


def _examples(df: Any, function: str, counted: list[Any]) -> list[dict[str, Any]]:
    """Return one operation of each function."""
    from pyspark.sql import functions as F  # noqa: N812

    # A second pass finds the rows by their numbers, because carrying them through the first pass would sort the table.
    places = [row[_PLACE] for row in counted]
    found = _numbered(df).filter(F.col(_PLACE).isin(places)).drop(_PLACE).collect()
    if {row[function] for row in found} != {row[function] for row in counted}:
        # A table that is computed again may have its rows in another order.
        found = df.dropDuplicates([function]).collect()
    return [row.asDict(recursive=True) for row in found]


def _numbered(df: Any) -> Any:
    from pyspark.sql import functions as F  # noqa: N812

    return df.withColumn(_PLACE, F.monotonically_increasing_id())


def _workers(spark: Any) -> int:
    try:
        context = spark.sparkContext
    except Exception:  # Spark Connect does not show its workers.
        return int(spark.conf.get("spark.sql.shuffle.partitions"))
    if context.master.startswith("local") and "PYSPARK_PYTHON" not in os.environ:
        # The workers run on this machine. Without this they would use the first python3 on the path.
        context.pythonExec = sys.executable
    return int(context.defaultParallelism)


__all__ = ["check", "schema", "session"]
