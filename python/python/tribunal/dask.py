"""Checks tables of any size with Dask, which shuffles, spills, and repeats the work of a lost worker.

>>> import dask.dataframe, tribunal.dask  # doctest: +SKIP
>>> result = tribunal.dask.check(dask.dataframe.read_parquet("traces/"), "linearizable", by="run")  # doctest: +SKIP
>>> print(result)  # doctest: +SKIP
"""

from __future__ import annotations

import os
from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext, suppress
from typing import Any, NamedTuple, Union

from tribunal._cluster import (
    PART,
    SMALL,
    Columns,
    Judge,
    Requirements,
    Trial,
    explained,
    refuse_unsupported,
    skewed,
)
from tribunal._groups import NUMBERS, TEXTS


class _Partition(NamedTuple):
    """What a worker does with a partition: a frame in, a frame out."""

    judge: Judge
    order: list[str]

    def __call__(self, frame: Any) -> Any:
        import pyarrow

        if self.order:
            frame = frame.sort_values(self.order, kind="stable")
        table = pyarrow.Table.from_pandas(frame, preserve_index=False)
        made = list(self.judge(table.to_batches())) if len(frame) else []
        return (
            pyarrow.Table.from_batches(made).to_pandas(integer_object_nulls=True)
            if made
            else _nothing(frame, self.judge.apart)
        )


def _nothing(frame: Any, apart: Sequence[str]) -> Any:
    """Return a summary without rows."""
    import pandas

    columns = {name: frame[name].iloc[:0] for name in apart}
    columns.update({name: pandas.Series([], dtype="object") for name in TEXTS})
    return pandas.DataFrame(
        {**columns, **{name: pandas.Series([], dtype="int64") for name in (*NUMBERS, "groups")}}
    )


def check(
    df: Any, model: str = "linearizable", *, by: Union[str, Sequence[str], None] = None, **options: Any
) -> Trial:
    """Check the histories of a Dask frame, or of the Parquet files that a path names.

    The columns ``by`` tell histories apart. If the model checks each object by itself, its keys are checked separately. A group
    that would keep one worker busy alone is checked at the end, with all cores of a worker. The options are
    those of ``tribunal.check``.

    Raises:
        UsageError: if a history cannot be split. The message says how much memory one machine needs for it.

    """
    workers: AbstractContextManager[None] = nullcontext()
    # Dask without `distributed` works in this process.
    with suppress(ImportError):
        from tribunal._workers import tidy

        workers = tidy()
    with workers:
        return _check(df, model, by, options)


def _check(df: Any, model: str, by: Union[str, Sequence[str], None], options: dict[str, Any]) -> Trial:
    import dask
    import dask.dataframe as frames

    if isinstance(df, (str, os.PathLike)):
        df = frames.read_parquet(os.fspath(df))
    refuse_unsupported(options)
    columns = Columns.of(list(df.columns), by)
    df = df[columns.used]
    function = columns.members["f"]
    found = df.map_partitions(_examples, function, meta=_examples(df._meta, function)).compute()
    total = int(found["_count"].sum())
    examples = found.drop(columns="_count").drop_duplicates(function).astype(object)
    rows = examples.where(examples.notna(), None).to_dict("records")
    apart = columns.apart(model, options.get("spec"), rows, total)
    if options.get("spec") is None:
        options["spec"] = columns.data_type(rows)

    required = Requirements.of(columns.by, options)
    workers = _workers()
    large: list[dict[str, Any]] = []
    if apart and total / workers > SMALL:
        sizes = (
            df.groupby(apart, dropna=False).size().nlargest(workers).compute().reset_index(name="operations")
        )
        large = [dict(row) for row in skewed(sizes.to_dict("records"), total, workers)]

    # Operations are sorted where a worker cannot know their order.
    is_sorted = "type" in columns.members or apart == columns.by
    order = columns.order if is_sorted else []
    is_large = df[function] != df[function]
    for row in large:
        one = df[function] == df[function]
        for name in apart:
            one = one & (
                df[name].isna() if row[name] != row[name] or row[name] is None else df[name] == row[name]
            )
        is_large = is_large | one
    summaries = []
    try:
        for some, threads in ((df[~is_large] if large else df, 1), (df[is_large], None)):
            if threads is None and not large:
                continue
            parts = max(workers, total // PART) if threads else len(large)
            some = some.shuffle(apart, npartitions=int(parts)) if apart else some.repartition(npartitions=1)
            judge = _Partition(Judge(model, apart, {"threads": threads, **options}, required), order)
            summaries += dask.compute(some.map_partitions(judge, meta=_nothing(df._meta, apart)))
    except Exception as error:
        raise explained(error) from error
    told = [row for summary in summaries for row in summary.astype(object).to_dict("records")]
    return Trial(
        model,
        apart,
        [{name: None if cell != cell else cell for name, cell in row.items()} for row in told],
        large,
        required,
    )


def _examples(frame: Any, function: str) -> Any:
    """Return one row of each function, with the number of such rows."""
    counts = frame.groupby(function, dropna=False)[function].transform("size")
    is_first = ~frame[function].duplicated()
    return frame[is_first].assign(_count=counts[is_first])


def _workers() -> int:
    try:
        from distributed import get_client

        return max(1, sum(get_client().nthreads().values()))
    except (ImportError, ValueError):
        return os.cpu_count() or 1


__all__ = ["check"]
