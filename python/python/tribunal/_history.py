"""Histories as lists of operations."""

from __future__ import annotations

import json
import os
from abc import ABC, abstractmethod
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, Optional, Union

Path = Union[str, "os.PathLike[str]"]

#: The fields of the annotations in which a recorder states what only it knows.
_FACT_FIELDS = ({"event", "open_calls"}, {"event", "shared_client"}, {"event", "results_in_bytes"})


class History(list[dict[str, Any]]):
    """Operations as dicts. ``header`` describes the whole history (data type, initial values).

    ``pandas.DataFrame(history)`` is a frame of the operations.
    """

    #: A recorder's annotations. They are written with the history, but are no entries, because callers take
    #: those for operations.
    _facts: Sequence[dict[str, Any]] = ()

    def __init__(
        self, operations: Iterable[dict[str, Any]] = (), header: Optional[Mapping[str, Any]] = None
    ) -> None:
        super().__init__(operations)
        self.header: dict[str, Any] = dict(header or {})

    @classmethod
    def of_lines(cls, lines: Union[str, bytes]) -> History:
        """Read what ``to_jsonl`` wrote."""
        history = cls()
        for value in decode_lines(lines):
            if "tribunal" in value and "f" not in value:
                history.header.update(value)
            elif set(value) in _FACT_FIELDS:
                history._facts = [*history._facts, value]
            else:
                history.append(value)
        return history

    def to_jsonl(self) -> str:
        """Write the history as JSON Lines, which every command reads."""
        header = {"tribunal": 1, **self.header}
        return "".join(line + "\n" for line in map(encode, [header, *self, *self._facts]))

    def save(self, path: Path) -> None:
        """Write the history to a file."""
        with open(path, "w", encoding="utf-8") as file:
            file.write(self.to_jsonl())


class HistorySource(ABC):
    """Something that is checked by the history that it has at the time."""

    @abstractmethod
    def history(self) -> History:
        """Return the operations so far."""


def decode_lines(lines: Union[str, bytes]) -> Iterator[Any]:
    """Read JSON Lines. ``str.splitlines`` would also split at U+2028 and its like, which a JSON string may hold."""
    parts = lines.split("\n") if isinstance(lines, str) else lines.splitlines()
    return (json.loads(line) for line in parts if line.strip())


def encode(value: Any) -> str:
    """One value as a line of JSON. NaN is left out, because it marks a missing cell of a data frame."""
    try:
        return _ENCODER.encode(value)
    except ValueError as error:
        cleaned = {name: member for name, member in value.items() if member == member}
        if len(cleaned) == len(value):
            raise TypeError(f"{value!r} has no form in JSON: {error}") from None
        return _ENCODER.encode(cleaned)


def _plain(value: Any) -> Any:
    """Convert a value that JSON does not have to one that it has."""
    for name in ("tolist", "isoformat"):  # Numbers and arrays of numpy; dates.
        method = getattr(value, name, None)
        if method is not None:
            return method()
    if isinstance(value, (set, frozenset)):
        return sorted(value)
    if isinstance(value, Mapping):
        return dict(value)
    if isinstance(value, bytes):
        return value.decode()
    raise TypeError(f"a value of type {type(value).__name__} has no form in JSON: {value!r}")


_ENCODER = json.JSONEncoder(default=_plain, allow_nan=False, separators=(",", ":"), ensure_ascii=False)
