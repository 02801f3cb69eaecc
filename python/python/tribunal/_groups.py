"""Checks a table of many histories and returns a row for each, as the group maps of Spark, Dask and Ray expect."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from typing import Any, Union

from tribunal import _native
from tribunal._errors import UsageError
from tribunal._frames import Frame, column_names, is_table
from tribunal._inputs import Input, Source
from tribunal._judge import Question
from tribunal._options import Options
from tribunal._results import Result

#: The text columns of the result.
TEXTS = ("verdict", "reason", "summary", "picture", "evidence", "certificate")
#: Columns of integers.
NUMBERS = ("operations",)


def judge_groups(
    table: Source, model: str = "linearizable", by: Union[str, Sequence[str], None] = None, **options: Any
) -> Any:
    """Check each history of a table: Arrow in, Arrow out.

    The columns ``by`` tell the histories apart. Without them the table is one history. The result has a row for each:
    its values in ``by``, ``verdict`` (as in a ``Result``, or ``error``), ``reason``, ``summary``, a violation's ``picture``,
    the ``evidence`` (as JSON Lines, the operations that violate the model by themselves, to be checked again anywhere), the
    ``certificate``, and the number of ``operations``. A consistent history with a ``reason`` is no pass.
    The options are those of ``check``.

    The result is a ``pyarrow.Table`` where pyarrow is installed, else a table that speaks Arrow's C stream interface.

    >>> import functools, tribunal
    >>> check = functools.partial(tribunal.judge_groups, by=["run"])
    >>> # Spark: df.groupBy("run").applyInArrow(lambda table: check(table), tribunal.spark.schema(df, ["run"]))
    """
    if not is_table(table):
        raise UsageError("judge_groups takes a table; check_all takes histories of every kind")
    apart = column_names(by)
    settled = Options(table, options, has_groups=bool(apart))
    frame = Frame.of(table, settled.reading, apart)
    obstacle = frame.obstacle()
    if obstacle is not None:
        raise UsageError(f"{obstacle}; or use check_all, which takes the table as it is")
    histories = _native.read_table(frame.arrow(), "table", apart, settled.settings)
    # Without a history, the program would check standard input.
    results = Question(f"{model}").ask(settled, Input("-", histories)) if len(histories) else []
    rows = [as_row(result) for result in results]
    made = histories.table(
        [(name, [row[name] for row in rows]) for name in TEXTS],
        [(name, [row[name] for row in rows]) for name in NUMBERS],
    )
    try:
        import pyarrow
    except ImportError:
        return made
    return pyarrow.table(made)


def as_row(result: Result) -> Mapping[str, Any]:
    """Return the cells of a result."""
    error = result.error
    certificate = result.to_dict().get("certificate")
    return {
        "verdict": result.verdict,
        "reason": result.reason if error is None else str(error),
        "summary": result.summary,
        "picture": result.text if result.verdict == "violated" else None,
        "evidence": result.part.to_jsonl() if result.part is not None else None,
        "certificate": None if certificate is None else json.dumps(certificate, separators=(",", ":")),
        "operations": result.operations,
    }
