"""Tables as lists of Python values, and their conversion to JSON Lines.

The engine reads most frames as Arrow. This module is for the others: frames with header rows, and pandas without pyarrow.
"""

from __future__ import annotations

import ast
import datetime
import decimal
import json
import math
import re
import string
import sys
import uuid
import warnings
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, Optional

from tribunal import _native
from tribunal._errors import HistoryError
from tribunal._history import encode

#: The cells of each column, by its name. A missing cell is ``None``.
Columns = dict[str, list[Any]]

#: Integers of 64 bits in this range lose digits when they become floats.
ROUNDED = (2.0**53, 2.0**64)

#: The columns that only a header row has, or the first row of a history.
HEADER_MARKERS = ("tribunal", "history")

_TIMES = ("start", "end", "time")
_WORDS = {"NULL": None, "\\N": None, "TRUE": True, "True": True, "FALSE": False, "False": False}
#: The data types without a spec in Rhai. All others return their results in ``result``.
_NATIVE_TYPES = frozenset(
    {
        *("register", "cas-register", "multi-register", "lww-register", "mv-register", "counter", "bank"),
        *("append-list", "set", "queue", "stack", "priority-queue", "bag", "at-least-once", "priority-bag"),
        *("mutex", "reentrant-mutex", "semaphore", "ids", "growing-ids", "echo", "log", "protocol"),
    }
)
#: ``read_csv`` infers types in chunks, whose length is a multiple of this.
_CHUNK = 1024


def fields_of(names: Iterable[str], reading: Mapping[str, Any]) -> dict[str, str]:
    """Find the column of each field of an operation, by the mapping or else by its name."""
    names = list(names)
    fields: dict[str, str] = {}
    for name, field in zip(names, _native.members(names)):
        if field is not None:
            fields[field] = name if name == field else fields.get(field, name)
    entries = re.findall(r"""(\w+)["']?\s*=\s*["']([^"'\n]+)["']""", reading.get("mapping", ""))
    mapped = {field: name for field, name in entries if name in names and _native.members([field]) == [field]}
    return {**{field: name for field, name in fields.items() if name not in mapped.values()}, **mapped}


def is_gap(cell: Any) -> bool:
    """Return whether a cell is one of the markers that pandas has for a missing value: NaN, NA or NaT."""
    return cell != cell if isinstance(cell, float) else type(cell).__name__ in ("NAType", "NaTType")


def plain(cell: Any) -> Any:
    """Convert a cell to a JSON value, as the engine does for Arrow. A whole float is an integer."""
    if cell is None or isinstance(cell, (str, int)):
        return cell
    if is_gap(cell):
        return None
    if isinstance(cell, float):
        if math.isinf(cell):
            return str(cell)
        return int(cell) if cell.is_integer() and abs(cell) <= ROUNDED[0] else cell
    if isinstance(cell, (list, tuple)):
        return [plain(item) for item in cell]
    if isinstance(cell, Mapping):
        return {name: plain(item) for name, item in cell.items()}
    if isinstance(cell, datetime.timedelta):
        return cell // datetime.timedelta(microseconds=1) * 1000 + getattr(cell, "nanoseconds", 0)
    if isinstance(cell, decimal.Decimal):
        return int(cell) if cell.is_finite() and cell == int(cell) else plain(float(cell))
    if isinstance(cell, uuid.UUID):
        return str(cell)
    if isinstance(cell, bytes):
        try:
            return cell.decode()
        except UnicodeDecodeError:
            return f"0x{cell.hex()}"
    return plain(cell.tolist()) if hasattr(cell, "tolist") else cell


def plain_column(cells: Iterable[Any]) -> list[Any]:
    """Convert the cells of a column to JSON values."""
    values = [plain(cell) for cell in cells]
    if len({tuple(value) for value in values if isinstance(value, dict)}) == 1:
        # A column of structs gives every cell the fields of all cells.
        return [_without_nulls(value) for value in values]
    return values


def _without_nulls(value: Any) -> Any:
    if not isinstance(value, dict):
        return value
    return {name: _without_nulls(item) for name, item in value.items() if item is not None}


def parsed(columns: Columns, reading: Mapping[str, Any]) -> Columns:
    """Read the strings of a table as the engine does for Arrow."""
    verbatim = _native.verbatim_strings(list(columns), list(columns.values()), reading.get("mapping", ""))
    return {name: _parsed_column(cells, own) for (name, cells), own in zip(columns.items(), verbatim)}


def _parsed_column(cells: list[Any], verbatim: Collection[str]) -> list[Any]:
    if _keeps_types(cells):
        return cells
    strings = {cell for cell in cells if isinstance(cell, str)}
    values = {text: text if text in verbatim else _parsed(text) for text in strings}
    return [values[cell] if isinstance(cell, str) else cell for cell in cells]


def _keeps_types(cells: list[Any]) -> bool:
    """Return whether a column has other values among its strings, which then spell nothing else."""
    for first in range(0, len(cells), _CHUNK):
        kinds = {type(cell) for cell in cells[first : first + _CHUNK] if cell is not None}
        if kinds & {list, dict} or (str in kinds and len(kinds) > 1):
            return True
    return False


def _parsed(text: str) -> Any:
    """Read a string as a cell of a CSV file."""
    text = text.strip(string.whitespace)
    if not text or text in _WORDS:
        return _WORDS.get(text)
    try:
        return plain(json.loads(text, parse_constant=str))
    except ValueError:
        pass
    try:
        return plain(ast.literal_eval(text)) if text[0] in "[{" else text
    except (ValueError, SyntaxError, TypeError):
        return text


def as_json(name: str, values: Iterable[Any]) -> list[Optional[str]]:
    """Write each value of a column as JSON, which is how Arrow can hold values of several types."""
    try:
        return [None if value is None else encode(value) for value in values]
    except TypeError as error:
        raise TypeError(f"column {name}: {error}") from None


def as_strings(name: str, cells: list[Any]) -> list[Optional[str]]:
    """Like ``as_json``, but leave a string as it is if the rest of the table decides what it means."""
    values = _parsed_column(cells, ())
    strings = as_json(name, values)
    if _keeps_types(cells):
        return strings

    for row, cell in enumerate(cells):
        if isinstance(cell, str) and (values[row] is None or cell != cell.strip()):
            strings[row] = cell
    return strings


def time_columns(fields: Mapping[str, str]) -> list[str]:
    """Name the columns that hold times."""
    return [fields[field] for field in _TIMES if field in fields]


def aligned_times(times: Columns) -> Columns:
    """Give the columns of times one precision.

    pandas rounds the nanoseconds of a column with gaps. If the other columns stayed exact, an operation could seem to end
    before one starts that it overlaps. Rounding all of them alike can only make operations touch.
    """
    is_any_rounded = any(_is_rounded(cell) for cells in times.values() for cell in cells)
    return rounded_times(times) if is_any_rounded else times


def rounded_times(times: Columns) -> Columns:
    """Round all columns of times, as pandas has rounded one of them."""
    aligned = {
        name: [int(float(cell)) if isinstance(cell, (int, float)) else cell for cell in cells]
        for name, cells in times.items()
    }
    moments = [set(cells) - {None} for cells in aligned.values()]
    if len(moments) > 1 and moments[0] & moments[1]:
        _warn(" or ".join(times), "operations less than a microsecond apart may count as concurrent")
    return aligned


def _is_rounded(cell: Any) -> bool:
    return isinstance(cell, float) and ROUNDED[0] < abs(cell) <= ROUNDED[1]


def warn_of_rounding(name: str, fields: Mapping[str, str]) -> None:
    """Say that a column of large floats has lost digits, if the verdict depends on them."""
    if name in fields.values() and name not in time_columns(fields):
        _warn(name, "different values may look equal, and the verdict may be wrong")


def _warn(column: str, effect: str) -> None:
    # The warning points at the first caller outside this package.
    level, frame = 1, sys._getframe()
    while frame.f_back is not None and frame.f_globals.get("__package__") == __package__:
        level, frame = level + 1, frame.f_back
    warnings.warn(
        f"column {column} holds floats above 2**53, as pandas makes of integers with gaps, and these have lost digits: "
        f"{effect}; check the file or the list of dicts itself, or keep the column as Int64",
        RuntimeWarning,
        stacklevel=level,
    )


def header_rows(columns: Columns, fields: Mapping[str, str]) -> set[int]:
    """Find the rows that were a header, or began a history, in a file of JSON Lines."""
    kinds = [columns[fields[field]] for field in ("f", "type") if field in fields]
    markers = HEADER_MARKERS if kinds else ("tribunal",)
    return {
        row
        for marker in markers
        for row, cell in enumerate(columns.get(marker, ()))
        if cell is not None and all(kind[row] is None for kind in kinds)
    }


def split(
    columns: Columns, by: Sequence[str], name: str, reading: Mapping[str, Any]
) -> Iterator[tuple[str, Columns]]:
    """Yield the name and the rows of each history. A header without values in ``by`` belongs to all of them."""
    for column in by:
        if column not in columns:
            expected = f"a column {column}, by which histories are to be told apart"
            raise HistoryError(f"found the columns {', '.join(columns)}, expected {expected}", name)
    headers = header_rows(columns, fields_of(columns, reading))
    shared: list[int] = []
    groups: dict[str, list[int]] = {}
    for row, key in enumerate(zip(*(columns[column] for column in by))):
        if row in headers and all(cell is None for cell in key):
            shared.append(row)
        else:
            title = ", ".join(f"{column}={encode(cell)}" for column, cell in zip(by, key))
            groups.setdefault(title, []).append(row)
    fields = fields_of(columns, reading).values()
    kept = {column: cells for column, cells in columns.items() if column not in by or column in fields}
    for title, rows in groups.items():
        yield title, {column: [cells[row] for row in shared + rows] for column, cells in kept.items()}


def to_jsonl(columns: Columns, reading: Mapping[str, Any]) -> bytes:
    """Write a line for each row. A missing cell is left out, unless it stands for the value ``null``."""
    fields = fields_of(columns, reading)
    for name in fields.values():
        if any(map(_is_rounded, columns[name])):
            warn_of_rounding(name, fields)
    columns = {**columns, **aligned_times({name: columns[name] for name in time_columns(fields)})}
    headers = header_rows(columns, fields)
    # The column would not exist if no header had the field.
    is_initial_null = all(cell is None for cell in columns.get("initial", [0]))
    lines, spec = [], None
    for number, cells in enumerate(zip(*columns.values())):
        row = {name: cell for name, cell in zip(columns, cells) if cell is not None}
        if number in headers:
            spec = row.get("spec")
            if is_initial_null and "tribunal" in row:
                row["initial"] = None
        else:
            null = _null_column(row, fields, reading.get("spec", spec))
            if null is not None:
                row[null] = None
        lines.append(encode(row) if row else "")
    return "\n".join(lines).encode()


def _null_column(row: Mapping[str, Any], fields: Mapping[str, str], spec: Optional[str]) -> Optional[str]:
    """Name the missing cell of a row that means ``null``, by the rules that the engine has for Arrow."""
    given = {field: row[name] for field, name in fields.items() if name in row}
    if "result" in given or not ("f" in given or "type" in given):
        return None
    state = str(given.get("type", given.get("outcome"))).lstrip(":")
    has_no_result = state in ("info", "fail")
    is_native = spec is None or spec in _NATIVE_TYPES
    if not is_native and "result" in fields:
        return None if has_no_result or state == "invoke" or "ok" in given else fields["result"]
    if not given.keys().isdisjoint(("value", "old", "new", "lock")):
        return None
    if has_no_result and ("type" in given or not is_native or _native.returns_value(str(given["f"]))):
        return None
    return fields.get("value", fields.get("result"))
