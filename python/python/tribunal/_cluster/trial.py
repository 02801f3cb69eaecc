"""The result of a check on a cluster."""

from __future__ import annotations

import json
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

from tribunal._answers import BY_GRAVITY, Answer, Answered, gravest, of_file
from tribunal._results import Problem

#: A printed result has this many lines of each kind.
_TOLD = 10


@dataclass
class Findings:
    """The results of some parts. The fields are those of ``Trial``."""

    counts: Counter[str] = field(default_factory=Counter)
    answers: set[Answer] = field(default_factory=set)
    groups: list[dict[str, Any]] = field(default_factory=list)
    skewed: list[dict[str, Any]] = field(default_factory=list)
    warnings: list[dict[str, Any]] = field(default_factory=list)
    problems: list[tuple[str, Problem]] = field(default_factory=list)
    """With the name of each one's history."""
    reads: Counter[str] = field(default_factory=Counter)
    operations: int = 0
    has_keys: bool = False
    """Some groups are single keys."""

    def add_history(self, result: Mapping[str, Any], is_named: bool) -> None:
        """Add what the result of a whole history says, apart from its verdict."""
        name = result["history"]
        self.answers.add(Answer.of(result))
        self.operations += result["operations"]
        self.reads.update(result.get("reads", {}))
        self.warnings += ({**one, "history": name} if is_named else one for one in result.get("warnings", ()))
        for one in result.get("problems", ()):
            message = f"{name}: {one['message']}" if is_named else one["message"]
            self.problems.append((name, Problem(one["kind"], message)))

    def extend(self, other: Findings) -> None:
        """Add the results of other parts."""
        self.counts.update(other.counts)
        self.answers |= other.answers
        self.groups += other.groups
        self.skewed += other.skewed
        self.warnings += other.warnings
        self.problems += other.problems
        self.reads.update(other.reads)
        self.operations += other.operations
        self.has_keys |= other.has_keys


class Trial(Answered):
    """The result for a table. It is true if every history satisfies the model, without ``problems``.

    A *group* is one key of a history if the model checks each key by itself, and otherwise a whole history.
    """

    def __init__(self, model: str, apart: Sequence[str], findings: Findings) -> None:
        self.model = model
        """The model."""
        self.apart = list(apart)
        """The columns that tell groups apart."""
        self.counts = {name: findings.counts[name] for name in BY_GRAVITY if findings.counts[name]}
        """The number of groups with each verdict."""
        # A whole history has no key, which a printed result tells from the key null.
        self._groups = sorted(findings.groups, key=lambda row: BY_GRAVITY.index(row["verdict"]))
        self.groups = [{**dict.fromkeys(apart), **row} for row in self._groups]
        """The groups that are not consistent, violations first. Each has its row from ``judge_groups``."""
        self.skewed = [{**dict.fromkeys(apart), **row} for row in findings.skewed]
        """The groups that are larger than a worker's share of the table, with their numbers of operations."""
        self.problems = [problem for _, problem in sorted(findings.problems, key=lambda one: one[0])]
        """What fails a history whatever its verdict, such as a doubt."""
        self.warnings = sorted(findings.warnings, key=lambda warning: warning.get("history", ""))
        """Each has a ``name`` and a ``message``, and with ``by`` also its ``history``."""
        self.operations = findings.operations
        """The number of operations."""
        self.reads = dict(findings.reads) or None
        """How many reads were ``checked``, and their ``total``."""
        self._answers = findings.answers

    @property
    def verdict(self) -> str:
        """The verdict that one machine gives for the whole table."""
        return gravest(self.counts)

    @property
    def violated(self) -> list[dict[str, Any]]:
        """The groups that violate the model."""
        return [row for row in self.groups if row["verdict"] == "violated"]

    def __bool__(self) -> bool:
        return self.exit_code == 0

    def __str__(self) -> str:
        counts = ", ".join(f"{count:,} {verdict}" for verdict, count in self.counts.items())
        lines = [f"{self.model}: {self._word()} ({counts or 'no operations'})"]
        lines += (f"  skewed: {self._name(row)}: {row['operations']:,} operations" for row in self.skewed)
        lines += _first([f"no pass: {problem.message}" for problem in self.problems], len(self.problems))
        failing = sum(self.counts.values()) - self.counts.get("consistent", 0)
        lines += _first([self._line(row) for row in self._groups], failing)
        lines += self._warning_lines()
        pictures = [row["picture"] for row in self.groups if row["picture"]]
        return "\n".join([*lines, "", pictures[0].rstrip()] if pictures else lines)

    def __repr__(self) -> str:
        return f"<Trial {self.model}: {self._word()}>"

    def _word(self) -> str:
        is_overruled = self.verdict == "consistent" and not self
        return self.answer if is_overruled else self.verdict

    def _answer(self) -> Answer:
        return of_file(self._answers)

    def _name(self, row: Mapping[str, Any]) -> str:
        cells = (f"{name}={json.dumps(row[name], default=str)}" for name in self.apart if name in row)
        return ", ".join(cells) or "all of it"

    def _line(self, row: Mapping[str, Any]) -> str:
        return ": ".join(filter(None, [row["verdict"], self._name(row), row["summary"] or row["reason"]]))

    def _warning_lines(self) -> list[str]:
        """Show each kind, so that a common one hides no other."""
        kinds: dict[str, list[str]] = {}
        for warning in self.warnings:
            history = f"{warning['history']}: " if "history" in warning else ""
            line = f"warning: [{warning['name']}] {history}{warning['message']}"
            kinds.setdefault(warning["name"], []).append(line)
        return [line for lines in kinds.values() for line in _first(lines, len(lines))]


def _first(lines: Sequence[str], total: int) -> list[str]:
    more = [f"and {total - _TOLD:,} more"] if total > _TOLD else []
    return [f"  {line}" for line in (*lines[:_TOLD], *more)]
