"""Results, for programs, for people and for notebooks."""

from __future__ import annotations

import base64
import copy
import html
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple, Optional, Union, overload

from tribunal._answers import BY_GRAVITY, Answer, Answered, of_job
from tribunal._errors import HistoryError
from tribunal._history import History


class Explanation(NamedTuple):
    """Why a model is violated."""

    text: str
    """A paragraph."""
    operations: list[int]
    """The operations that matter, by their places in the history."""
    orders: list[dict[str, Any]]
    """The orders among them that are forced, each with its reason."""

    def __str__(self) -> str:
        return self.text


class Problem(NamedTuple):
    """Why a result is no pass, although its verdict does not say so."""

    kind: str
    """Such as ``vacuous``, ``too-few-operations`` or ``run-error``."""
    message: str
    """One sentence."""


class Result(Mapping[str, Any], Answered):
    """The result for one history and one model. It is true if the model holds, and the exit code is 0.

    As a mapping it has the fields of ``to_dict``, so that ``pandas.DataFrame`` takes a list of results.

    >>> import tribunal
    >>> bool(tribunal.check([{"process": 0, "f": "read", "value": 7, "start": 1, "end": 2}]))
    False
    """

    def __init__(self, member: Mapping[str, Any], text: str) -> None:
        self._record: dict[str, Any] = member["result"]
        self._picture: Optional[str] = member["picture"]
        self._part: Optional[str] = member["part"]
        self._error: Optional[str] = member.get("error")
        self.text: str = text
        """The program's report: the verdict, and a picture of a violation."""

    @property
    def history(self) -> str:
        """The name of the history."""
        return str(self._record["history"])

    @property
    def model(self) -> str:
        """The model that it was checked by."""
        return str(self._record["model"])

    @property
    def spec(self) -> Optional[str]:
        """The data type."""
        return self._record.get("spec")

    @property
    def verdict(self) -> str:
        """``consistent``, ``violated``, ``unknown`` (a limit came first) or ``inapplicable`` (there was nothing to check).

        Among the results of several histories it can also be ``error``.
        """
        return str(self._record["verdict"])

    @property
    def reason(self) -> Optional[str]:
        """The limit that made the verdict unknown, why the model does not apply, or why a consistent history is no pass."""
        if self.verdict == "consistent" and self.problems:
            return "; ".join(problem.message for problem in self.problems)
        if self.verdict == "consistent" and self._answer().is_idle:
            return "no result could have been wrong"
        return self._record.get("reason")

    @property
    def summary(self) -> Optional[str]:
        """One sentence: what is violated, or how far an unknown check came."""
        return self._record.get("summary")

    @property
    def operations(self) -> int:
        """The number of operations."""
        return int(self._record["operations"])

    @property
    def reads(self) -> Optional[dict[str, int]]:
        """How many reads were ``checked``, and their ``total``."""
        return self._record.get("reads")

    @property
    def anomalies(self) -> Optional[dict[str, Any]]:
        """The ``counts`` of reads that returned old values, and their ``staleness``, if they were measured."""
        return self._record.get("anomalies")

    @property
    def notes(self) -> list[str]:
        """Further notes on the verdict."""
        return list(self._record.get("notes", ()))

    @property
    def problems(self) -> list[Problem]:
        """What fails the result whatever its verdict: a doubt, an option such as ``strict``, or the recording run."""
        return [Problem(one["kind"], one["message"]) for one in self._record.get("problems", ())]

    @property
    def certificate(self) -> Optional[dict[str, Any]]:
        """The evidence, for ``certify``. A long history has it only if the evidence is short or was asked for."""
        return self._record.get("certificate")

    @property
    def explanation(self) -> Optional[Explanation]:
        """Why the model is violated."""
        found = self._record.get("explanation")
        return found and Explanation(found["text"], found["operations"], found["orders"])

    @property
    def part(self) -> Optional[History]:
        """The few operations that violate the model by themselves, if they are few."""
        return None if self._part is None else History.of_lines(self._part)

    @property
    def svg(self) -> Optional[str]:
        """The picture of the violation."""
        return self._picture

    @property
    def error(self) -> Optional[HistoryError]:
        """Why there is no verdict."""
        error = self._record.get("error")
        if error is None:
            return None
        return HistoryError(self._error or error["message"], self.history, error["line"], error["column"])

    def to_dict(self) -> dict[str, Any]:
        """The result as ``tribunal check --format json`` writes it."""
        return dict(self._record)

    def to_pandas(self) -> Any:
        """A frame with one row, and the columns of ``Results.to_pandas``."""
        return _frame([_row(self, self.anomalies)])

    def _answer(self) -> Answer:
        return Answer.of(self._record)

    def _renamed(self, history: str) -> Result:
        result = copy.copy(self)
        result._record = {**self._record, "history": history}
        if self.text.startswith(self.history):
            result.text = history + self.text[len(self.history) :]
        return result

    def __getitem__(self, field: str) -> Any:
        return self._record[field]

    def __iter__(self) -> Iterator[str]:
        return iter(self._record)

    def __len__(self) -> int:
        return len(self._record)

    # A mapping would compare by content, and have no hash.
    __eq__ = object.__eq__
    __hash__ = object.__hash__

    def __bool__(self) -> bool:
        # A profile passes although it violates some models, but their own results are false.
        return self.verdict == "consistent" and self.exit_code == 0

    def __str__(self) -> str:
        return self.text.rstrip("\n")

    def __repr__(self) -> str:
        about = self.summary or self.reason or (self.error and self.error.message)
        return f"<Result {self.history}: {self.model}: {self.verdict}{f': {about}' if about else ''}>"

    def _repr_html_(self) -> str:
        return _section(self)


class Results(Sequence[Result], Answered):
    """The results of several histories and models, in their order. They are true if the job passes."""

    def __init__(self, results: Sequence[Result]) -> None:
        self._results = list(results)

    def __len__(self) -> int:
        return len(self._results)

    @overload
    def __getitem__(self, place: int) -> Result: ...
    @overload
    def __getitem__(self, place: slice) -> Results: ...
    def __getitem__(self, place: Union[int, slice]) -> Union[Result, Results]:
        return Results(self._results[place]) if isinstance(place, slice) else self._results[place]

    def __iter__(self) -> Iterator[Result]:
        return iter(self._results)

    @property
    def violated(self) -> Results:
        """Only the violations."""
        return Results([result for result in self if result.verdict == "violated"])

    def to_dicts(self) -> list[dict[str, Any]]:
        """The results as ``tribunal check --format json`` writes them: ``pandas.DataFrame`` takes them."""
        return [result.to_dict() for result in self]

    def to_pandas(self) -> Any:
        """A frame with a row for each result, without the evidence. It has the same columns whatever the verdicts are."""
        return _frame(_row(result, result.anomalies) for result in self)

    def _answer(self) -> Answer:
        return of_job(self)

    def __bool__(self) -> bool:
        return self.exit_code == 0 and all(
            result.verdict in ("consistent", "inapplicable") for result in self
        )

    def __str__(self) -> str:
        # The results of one history share one text.
        return "".join(dict.fromkeys(result.text for result in self)).rstrip("\n")

    def __repr__(self) -> str:
        counts: dict[str, int] = {}
        for result in self:
            counts[result.verdict] = counts.get(result.verdict, 0) + 1
        told = ", ".join(f"{count} {verdict}" for verdict, count in counts.items())
        return f"<Results: {told or 'none'}>"

    def _repr_html_(self) -> str:
        gravest = sorted(self, key=lambda result: (bool(result), BY_GRAVITY.index(result.verdict)))
        shown = "".join(map(_section, gravest[:_SHOWN]))
        more = len(gravest) - _SHOWN
        return shown + (f"<p>… and {more} more</p>" if more > 0 else "")


class Profile(Mapping[str, Result], Answered):
    """The verdict of every model, by name. True if ``tribunal profile`` passes it."""

    def __init__(self, results: Sequence[Result]) -> None:
        self._results = {result.model: result for result in results}
        self.text = results[0].text
        """The program's report: the models as a picture, stronger above weaker."""

    @property
    def strongest(self) -> list[str]:
        """The strongest models that hold."""
        return [name for name, result in self.items() if result.to_dict().get("strongest")]

    @property
    def problems(self) -> list[Problem]:
        """The problems of its results, each once. With one, the profile is false."""
        return list(dict.fromkeys(problem for result in self.values() for problem in result.problems))

    @property
    def anomalies(self) -> Optional[dict[str, Any]]:
        """For registers: the ``counts`` of reads that returned old values, and their ``staleness``."""
        return next((result.anomalies for result in self.values() if result.anomalies), None)

    @property
    def weakest_violated(self) -> list[str]:
        """The weakest models that are violated."""
        return [name for name, result in self.items() if result.to_dict().get("weakest")]

    @property
    def error(self) -> Optional[HistoryError]:
        """Why the history cannot be read, so that no model has a verdict."""
        return next((one.error for one in self.values() if one.error is not None and one.spec is None), None)

    def to_pandas(self) -> Any:
        """A frame with a row for each model: the columns of ``Results.to_pandas``, ``strongest`` and ``weakest``."""
        return _frame(self._rows(), _FLAGS)

    def _rows(self) -> list[dict[str, Any]]:
        anomalies = self.anomalies
        return [_row(result, anomalies) for result in self.values()]

    def _answer(self) -> Answer:
        return of_job(self.values())

    def __bool__(self) -> bool:
        return self.exit_code == 0

    def __getitem__(self, model: str) -> Result:
        return self._results[model]

    def __iter__(self) -> Iterator[str]:
        return iter(self._results)

    def __len__(self) -> int:
        return len(self._results)

    def __str__(self) -> str:
        return self.text.rstrip("\n")

    def __repr__(self) -> str:
        return f"<Profile: strongest {', '.join(self.strongest) or 'none'}>"

    def _repr_html_(self) -> str:
        violated = "".join(_section(self[name]) for name in self.weakest_violated)
        return f"<pre>{html.escape(str(self))}</pre>{violated}"


class Profiles(Mapping[str, Profile], Answered):
    """The profile of each history, by its name. They are true if the job passes."""

    def __init__(self, results: Sequence[Result]) -> None:
        histories: dict[str, list[Result]] = {}
        for result in results:
            histories.setdefault(result.history, []).append(result)
        self._profiles = {name: Profile(some) for name, some in histories.items()}

    def to_pandas(self) -> Any:
        """A frame with a row for each history and model, and the columns of ``Profile.to_pandas``."""
        return _frame((row for profile in self.values() for row in profile._rows()), _FLAGS)

    def _answer(self) -> Answer:
        return of_job(result for profile in self.values() for result in profile.values())

    def __bool__(self) -> bool:
        return self.exit_code == 0

    def __getitem__(self, history: str) -> Profile:
        return self._profiles[history]

    def __iter__(self) -> Iterator[str]:
        return iter(self._profiles)

    def __len__(self) -> int:
        return len(self._profiles)

    def __str__(self) -> str:
        return "\n\n".join(map(str, self.values()))

    def __repr__(self) -> str:
        return f"<Profiles: {len(self)} {'history' if len(self) == 1 else 'histories'}>"

    def _repr_html_(self) -> str:
        rows = [("history", "strongest", "weakest violated")]
        for name, profile in list(self.items())[:_SHOWN]:
            strongest = str(profile.error or ", ".join(profile.strongest))
            rows.append((name, strongest, ", ".join(profile.weakest_violated)))
        lines = ("".join(f"<td>{html.escape(cell)}</td>" for cell in row) for row in rows)
        more = len(self) - _SHOWN
        table = f"<table>{''.join(f'<tr>{line}</tr>' for line in lines)}</table>"
        return table + (f"<p>… and {more} more</p>" if more > 0 else "")


class Shrunk(NamedTuple):
    """The smallest part of a history that still violates the model, as far as one was found."""

    operations: list[int]
    """Its operations, by their places in the whole."""
    history: History
    """The part as a history; each operation has its place in the whole as its ``id``."""
    text: str
    """The program's report, with a picture."""

    def __str__(self) -> str:
        return self.text.rstrip("\n")

    def __repr__(self) -> str:
        return f"<Shrunk: operations {', '.join(map(str, self.operations))}>"

    def _repr_html_(self) -> str:
        return f"<pre>{html.escape(str(self))}</pre>"


class Certified(NamedTuple):
    """The result of checking a certificate. It is true if the certificate proves its verdict."""

    verification: str
    """``verified``, ``refuted`` or ``unverified``."""
    reason: Optional[str]
    """Why it is not verified."""

    def __bool__(self) -> bool:
        return self.verification == "verified"


class Quorum:
    """The result for a quorum configuration. It is true if the configuration is safe and meets all requirements."""

    def __init__(self, record: Mapping[str, Any], text: str, holds: bool) -> None:
        self._record = dict(record)
        self._holds = holds
        self.text = text
        """The program's report."""

    @property
    def verdict(self) -> str:
        """``safe``, ``unsafe`` or ``undecided``."""
        return str(self._record["verdict"])

    def to_dict(self) -> dict[str, Any]:
        """The result as ``tribunal quorum --format json`` writes it."""
        return dict(self._record)

    def __getitem__(self, member: str) -> Any:
        return self._record[member]

    def __bool__(self) -> bool:
        return self._holds

    def __str__(self) -> str:
        return self.text.rstrip("\n")

    def __repr__(self) -> str:
        return f"<Quorum: {self.verdict}>"

    def _repr_html_(self) -> str:
        return f"<pre>{html.escape(self.text)}</pre>"


_SHOWN = 20


_COLUMNS = (
    *("history", "model", "spec", "verdict", "reason", "summary", "error"),
    *("operations", "processes", "keys", "method", "elapsed_ms"),
)
_FLAGS = ("strongest", "weakest")
_KINDS = ("stale", "read-your-writes", "monotonic-reads", "monotonic-writes", "writes-follow-reads", "causal")


def _measurements(anomalies: Mapping[str, Any]) -> dict[str, Any]:
    """Return the cells that ``profile --format csv`` has under the same names."""
    counts, staleness = anomalies.get("counts", {}), anomalies.get("staleness", {})
    return {
        "reads": anomalies.get("reads"),
        "reads_counted": anomalies.get("counted"),
        **{f"anomalies_{kind.replace('-', '_')}": counts.get(kind) for kind in _KINDS},
        **{f"staleness_{name}": staleness.get(name) for name in ("p50", "p99", "max")},
        "time_unit": anomalies.get("time_unit"),
    }


def _row(result: Result, anomalies: Optional[Mapping[str, Any]]) -> dict[str, Any]:
    return {
        **result,
        "reason": result.reason,
        "error": None if result.error is None else str(result.error),
        **{flag: bool(result.get(flag)) for flag in _FLAGS},
        **_measurements(anomalies or {}),
    }


def _frame(rows: Iterable[Mapping[str, Any]], flags: Sequence[str] = ()) -> Any:
    import pandas

    return pandas.DataFrame(list(rows), columns=[*_COLUMNS, *flags, *_measurements({})])


def _section(result: Result) -> str:
    colour = "#1a7f37" if result else "#cf222e" if result.verdict == "violated" else "#9a6700"
    about = result.explanation or result.summary or result.reason or (result.error and result.error.message)
    text = (
        f"<p><b>{html.escape(result.history)}</b>: {html.escape(result.model)}: "
        f'<b style="color:{colour}">{html.escape(result.verdict)}</b> '
        f"<small>({result.operations:,} operations)</small></p>"
    )
    if about:
        text += f"<p>{html.escape(str(about))}</p>"
    if result.svg:
        # As an image, it keeps its own styles, and no text of the history can act as markup.
        picture = base64.b64encode(result.svg.encode()).decode()
        alt = html.escape(str(about), quote=True)
        text += f'<img alt="{alt}" src="data:image/svg+xml;base64,{picture}" style="max-width:100%">'
    return text
