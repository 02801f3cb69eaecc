"""What the program has decided about its results, and the answer of several together."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Iterable, Mapping
from typing import Any, NamedTuple

from tribunal import _native

#: The verdicts, with the gravest first.
BY_GRAVITY = _native.verdicts_by_gravity()


class Answer(NamedTuple):
    """What some results mean for the job."""

    word: str
    exit_code: int
    is_idle: bool
    """Their only fault is that nothing could have been wrong. Another history of their file makes up for that."""

    @classmethod
    def of(cls, result: Mapping[str, Any]) -> Answer:
        """Read the answer of a JSON result."""
        is_idle = result["answer"] == "inconclusive" and not result.get("problems")
        return cls(result["answer"], result["exit_code"], is_idle)


_NOTHING = Answer("inconclusive", 4, is_idle=True)


def of_history(answers: Iterable[Answer]) -> Answer:
    """Return the answer of the results of one history. Of two failures, the lesser exit code decides."""
    return min(answers, key=lambda answer: (answer.exit_code == 0, _rank(answer)), default=_NOTHING)


def of_file(histories: Iterable[Answer]) -> Answer:
    """Return the answer of the histories of one file or table."""
    return min(histories, key=_rank, default=_NOTHING)


def of_job(results: Iterable[Mapping[str, Any]]) -> Answer:
    """Return the gravest answer that the results of any one file have."""
    files: dict[str, dict[str, list[Answer]]] = {}
    for result in results:
        name = result["history"]
        # The groups of a table have no path. Nor has a whole file, but that is never idle.
        files.setdefault(name.rpartition("#")[0], {}).setdefault(name, []).append(Answer.of(result))
    return of_history(of_file(map(of_history, histories.values())) for histories in files.values())


def _rank(answer: Answer) -> tuple[bool, bool, int, bool]:
    # These are the graver of the two answers that share an exit code.
    is_graver = answer.word in ("violated", "warning")
    return answer.is_idle, answer.exit_code == 0, answer.exit_code, not is_graver


def gravest(verdicts: Iterable[str]) -> str:
    """Return the verdict of several histories together."""
    return min(verdicts, key=BY_GRAVITY.index, default=BY_GRAVITY[-1])


class Answered(ABC):
    """Something that the program has answered."""

    @abstractmethod
    def _answer(self) -> Answer: ...

    @property
    def answer(self) -> str:
        """``pass``, ``warning``, ``violated``, ``failed``, ``error``, ``unknown`` or ``inconclusive``."""
        return self._answer().word

    @property
    def exit_code(self) -> int:
        """The exit code of the program for the same check."""
        return self._answer().exit_code
