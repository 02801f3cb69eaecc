"""Prepares each kind of input for the program."""

from __future__ import annotations

import errno
import os
from collections.abc import Iterable, Mapping, Sequence
from typing import Any, NamedTuple, Optional, Union

from tribunal import _native
from tribunal._history import History, encode
from tribunal._recorder import Recorder

#: A path; bytes, or a text of several lines, in any format; operations as dicts; a recorder; a data frame, or anything else that
#: speaks Arrow's C stream interface.
Source = Any


class Input(NamedTuple):
    """An input of the program: an argument, and its histories if they are in memory."""

    argument: str
    histories: Optional[_native.Histories] = None


def prepare(
    source: Source, reading: Mapping[str, Any], name: str = "history", by: Optional[Sequence[str]] = None
) -> Input:
    """Read an input that is in memory, and leave files to the program."""
    if isinstance(source, (str, os.PathLike)):
        text = os.fspath(source)
        if isinstance(text, str) and "\n" in text:
            return Input("-", _native.parse(text.encode(), name, dict(reading)))
        if not os.path.exists(text):
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), text)
        # A path that looks like an option, or like standard input, is still a file here.
        return Input(os.path.join(os.curdir, text) if text.startswith("-") else text)
    if isinstance(source, (bytes, bytearray, memoryview)):
        return Input("-", _native.parse(bytes(source), name, dict(reading)))
    if isinstance(source, Recorder):
        source = source.history()
    if is_table(source):
        return Input("-", _read_table(source, reading, name, by))
    return Input("-", _native.parse(_lines(source), name, dict(reading)))


def as_bytes(source: Source) -> Optional[bytes]:
    """Return the bytes of a history that is in memory, and ``None`` for a path."""
    if isinstance(source, (str, os.PathLike)):
        return source.encode() if isinstance(source, str) and "\n" in source else None
    if isinstance(source, (bytes, bytearray, memoryview)):
        return bytes(source)
    return _lines(source.history() if isinstance(source, Recorder) else source)


def is_table(source: Source) -> bool:
    """Return whether the source has columns."""
    is_lazy = type(source).__module__.startswith("polars.") and hasattr(source, "collect")
    return hasattr(source, "__arrow_c_stream__") or is_lazy or _is_pandas(source)


def _collected(frame: Any) -> Any:
    """Fetch a lazy frame. Give empty columns a type, because polars exports columns without a type in its own form."""
    import polars

    if isinstance(frame, polars.LazyFrame):
        frame = frame.collect()
    return frame.cast({name: polars.Boolean for name, kind in frame.schema.items() if kind == polars.Null})


def _is_pandas(source: Source) -> bool:
    return type(source).__module__.split(".")[0] == "pandas" and hasattr(source, "columns")


def _read_table(
    source: Source, reading: Mapping[str, Any], name: str, by: Optional[Sequence[str]]
) -> _native.Histories:
    apart = None if by is None else list(by)
    if type(source).__module__.split(".")[0] == "polars":
        source = _collected(source)
    if not _is_pandas(source):
        return _native.read_table(source, name, apart, dict(reading))
    frame = source.reset_index(drop=True)
    try:
        import pyarrow
    except ImportError:
        columns: object = None
    else:
        try:
            columns = pyarrow.Table.from_pandas(frame, preserve_index=False)
        except (pyarrow.ArrowInvalid, pyarrow.ArrowTypeError, pyarrow.ArrowNotImplementedError):
            columns = None
    if columns is not None:
        return _native.read_table(columns, name, apart, dict(reading))
    # Arrow cannot hold a column that mixes numbers and lists.
    if apart is not None:
        raise TypeError("histories are told apart in tables that Arrow can hold: make each column one type")
    rows = frame.astype(object).where(frame.notna(), None).to_dict("records")
    return _native.parse(_lines(_without_gaps(row) for row in rows), name, dict(reading))


def _without_gaps(row: Mapping[str, Any]) -> dict[str, Any]:
    """Read a row as in a table. A missing cell is left out unless it is a result. A whole float is an integer."""
    cells = {name: value for name, value in row.items() if value is not None or name == "value"}
    return {
        name: int(value) if isinstance(value, float) and value.is_integer() else value
        for name, value in cells.items()
    }


def _lines(source: Union[History, Mapping[str, Any], Iterable[Mapping[str, Any]]]) -> bytes:
    if isinstance(source, History):
        return source.to_jsonl().encode()
    if isinstance(source, Mapping):
        # Columns by name.
        lengths = {len(column) for column in source.values()}
        if len(lengths) > 1:
            raise ValueError("the columns of the history differ in length")
        source = [dict(zip(source, row)) for row in zip(*source.values())]
    try:
        operations = iter(source)
    except TypeError:
        kind = type(source).__name__
        expected = "a path, bytes, a list of dicts, or a data frame"
        raise TypeError(f"a history is {expected}, not a value of type {kind}") from None
    lines = []
    for place, operation in enumerate(operations):
        if not isinstance(operation, Mapping):
            kind = type(operation).__name__
            raise TypeError(f"operation {place} is a value of type {kind}, expected a dict with its members")
        lines.append(encode(operation))
    return "\n".join(lines).encode()
