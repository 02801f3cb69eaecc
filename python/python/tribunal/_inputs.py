"""Prepares each kind of input for the program."""

from __future__ import annotations

import errno
import os
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, Optional

from tribunal import _cells, _native
from tribunal._cells import Columns
from tribunal._errors import UsageError
from tribunal._frames import Frame, is_table
from tribunal._history import History, HistorySource, encode
from tribunal._options import Options

#: A path; bytes, or a text of several lines, in any format; operations as dicts; a recorder; a data frame, or anything else that
#: speaks Arrow's C stream interface.
Source = Any

_BYTES = (bytes, bytearray, memoryview)


class Input(NamedTuple):
    """An input of the program: an argument, and its histories if they are in memory."""

    argument: str
    histories: Optional[_native.Histories] = None


def is_path(source: Source) -> bool:
    """Return whether the source names a file or a folder."""
    return isinstance(source, os.PathLike) or (isinstance(source, str) and "\n" not in source)


def reusable(source: Source) -> Source:
    """Turn an iterator into a list, so that it can be read more than once."""
    return list(source) if isinstance(source, Iterator) and not is_table(source) else source


def several(source: Source, name: str) -> Optional[list[tuple[Optional[str], Source]]]:
    """Return the histories of a list or a dict of them, with their names. A path in a list needs none.

    Returns ``None`` for any other source. The source must be `reusable`.
    """
    if _is_whole(source) or not isinstance(source, Iterable):
        return None
    if isinstance(source, Mapping):
        if not source or _is_columns(source) or not all(map(_is_history, source.values())):
            return None
        return [(str(key), history) for key, history in source.items()]
    if not any(map(_is_history, _first(source))):
        return None
    return [(None if is_path(one) else f"{name}#{place}", one) for place, one in enumerate(source)]


def _first(items: Iterable[Any]) -> list[Any]:
    return next(([item] for item in items), [])


def _is_whole(source: Source) -> bool:
    return isinstance(source, (str, os.PathLike, *_BYTES, History, HistorySource)) or is_table(source)


def _is_history(source: Source) -> bool:
    """Tell a history from an operation, and from a cell."""
    if isinstance(source, Mapping):
        return _is_columns(source)
    return isinstance(source, Iterable) or _is_whole(source)


def _is_columns(source: Mapping[Any, Any]) -> bool:
    """Tell a dict of columns from an operation, and from a dict of histories."""
    if not all(
        hasattr(one, "__len__") and not isinstance(one, (str, Mapping, *_BYTES)) for one in source.values()
    ):
        return False
    if any(
        isinstance(one, (History, HistorySource)) or hasattr(type(one), "columns") for one in source.values()
    ):
        return False
    cells = [cell for column in source.values() for cell in _first(column)]
    if not cells:
        return "f" in _native.members([str(name) for name in source])
    return not all(isinstance(cell, Mapping) for cell in cells)


def prepare(source: Source, options: Options, name: str = "history") -> Input:
    """Read an input that is in memory, and leave files to the program."""
    if is_path(source):
        path = os.fspath(source)
        if not os.path.exists(path):
            raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), path)
        # A path that looks like an option, or like standard input, is still a file here.
        return Input(os.path.join(os.curdir, path) if path.startswith("-") else path)
    reading = options.reading
    if not is_table(source):
        return _parse(as_bytes(source, reading), name, options)
    frame = Frame.of(source, reading)
    # A table of Arrow is one history, and a mapping with several data types makes several.
    if frame.obstacle() is None and not _native.has_parts(reading.get("mapping", "")):
        return Input("-", _native.read_table(frame.arrow(), name, None, options.settings))
    return _parse(_cells.to_jsonl(frame.columns(), reading), name, options)


def prepare_groups(source: Source, options: Options, name: str, by: Sequence[str]) -> Iterator[Input]:
    """Read the histories that the columns ``by`` tell apart."""
    if not is_table(source):
        raise UsageError("by names columns of a table, and this is none: read it into a data frame first")
    reading = options.reading
    frame = Frame.of(source, reading, by)
    if frame.obstacle() is None:
        yield Input("-", _native.read_table(frame.arrow(), name, list(by), options.settings))
        return
    for title, rows in _cells.split(frame.columns(), by, name, reading):
        yield _parse(_cells.to_jsonl(rows, reading), title, options)


def _parse(data: bytes, name: str, options: Options) -> Input:
    return Input("-", _native.parse(data, name, options.settings))


def as_bytes(source: Source, reading: Mapping[str, Any]) -> bytes:
    """Return the bytes of a history that is in memory."""
    if isinstance(source, str):
        return source.encode()
    if isinstance(source, _BYTES):
        return bytes(source)
    if isinstance(source, HistorySource):
        source = source.history()
    if isinstance(source, History):
        return source.to_jsonl().encode()
    if is_table(source):
        columns = Frame.of(source, reading).columns()
        if not columns:
            raise UsageError("this table shows no columns: pass a frame of pandas, polars or pyarrow")
        return _cells.to_jsonl(columns, reading)
    operations = _operations(source)
    if _are_rows(operations):
        return _cells.to_jsonl(_columns(operations), reading)
    return "\n".join(map(encode, operations)).encode()


def _operations(source: Source) -> list[Mapping[str, Any]]:
    source = reusable(source)
    if several(source, "") is not None and not (isinstance(source, Mapping) and "f" in source):
        raise TypeError(
            "expected one history, whose operations are dicts: check_all takes a list or a dict of histories"
        )
    if isinstance(source, Mapping):
        if not all(hasattr(column, "__len__") and not isinstance(column, str) for column in source.values()):
            raise TypeError(
                "a history is a list of operations or a dict of columns, and this dict is neither"
            )
        if len({len(column) for column in source.values()}) > 1:
            raise ValueError("the columns of the history differ in length")
        return [dict(zip(source, row)) for row in zip(*source.values())]
    try:
        operations = list(source)
    except TypeError:
        kind = type(source).__name__
        expected = "a path, bytes, a list of dicts, or a data frame"
        raise TypeError(f"a history is {expected}, not a value of type {kind}") from None
    for place, operation in enumerate(operations):
        if not isinstance(operation, Mapping):
            kind = type(operation).__name__
            raise TypeError(f"operation {place} is a value of type {kind}, expected a dict with its fields")
    return operations


def _are_rows(operations: Sequence[Mapping[str, Any]]) -> bool:
    """Return whether the dicts are the rows of a frame with gaps, as ``to_dict("records")`` makes them."""
    return all(operation.keys() == operations[0].keys() for operation in operations) and any(
        _cells.is_gap(cell) for operation in operations for cell in operation.values()
    )


def _columns(rows: Sequence[Mapping[str, Any]]) -> Columns:
    names = dict.fromkeys(name for row in rows for name in row)
    return {str(name): _cells.plain_column(row.get(name) for row in rows) for name in names}
