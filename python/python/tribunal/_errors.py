"""What goes wrong, as exceptions."""

from __future__ import annotations

import re
from typing import Optional


class TribunalError(ValueError):
    """Something that cannot be checked."""


class UsageError(TribunalError):
    """An argument that means nothing."""

    @classmethod
    def of_program(cls, complaint: str) -> UsageError:
        """Make what the program says of its command line a sentence about arguments."""
        lines = [line.strip() for line in _without_prefix(complaint.strip()).splitlines()]
        kept = [line for line in lines if line and not line.startswith(("For more information", "Usage:"))]
        return cls(re.sub(r"'--([a-z-]+)(?: <[^>]*>)?'", _argument, "; ".join(kept)))


class HistoryError(TribunalError):
    """A history that cannot be read, or not be checked by that model.

    ``file``, ``line`` and ``column`` say where, from 1; ``None`` where the error concerns all of it. In a table the line is
    the row and the column the column's number; in a list the line is the operation.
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
