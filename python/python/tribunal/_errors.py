"""The exceptions of the package."""

from __future__ import annotations

import re
from typing import Optional


class TribunalError(ValueError):
    """Something that cannot be checked."""


class UsageError(TribunalError):
    """An invalid argument."""

    @classmethod
    def of_program(cls, complaint: str) -> UsageError:
        """Turn the program's message about its command line into a message about arguments."""
        lines = [line.strip() for line in _without_prefix(complaint.strip()).split("\n")]
        kept = [line for line in lines if line and not line.startswith(("For more information", "Usage:"))]
        return cls(re.sub(r"'--([a-z-]+)(?: <[^>]*>)?'", _argument, "; ".join(kept)))


class HistoryError(TribunalError):
    """A history that cannot be read, or that cannot be checked by that model.

    ``file``, ``line`` and ``column`` give the place, counted from 1. They are ``None`` if the error has no single place. In a
    table, the line is the row and the column is the number of the column. In a list, the line is the operation.
    """

    def __init__(
        self,
        message: str,
        file: Optional[str] = None,
        line: Optional[int] = None,
        column: Optional[int] = None,
    ) -> None:
        self.message = message
        self.file = file
        self.line = line
        self.column = column
        place = ":".join(str(part) for part in (file, line, column) if part is not None)
        super().__init__(f"{place}: {message}" if place else message)

    def __reduce__(self) -> tuple[object, ...]:
        return type(self), (self.message, self.file, self.line, self.column)


def _without_prefix(text: str) -> str:
    return text[len("error: ") :] if text.startswith("error: ") else text


def _argument(match: re.Match[str]) -> str:
    return match.group(1).replace("-", "_")
