"""The commands of the program, as functions."""

from __future__ import annotations

import itertools
import json
import os
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, Optional, Union

from tribunal import _native, _progress
from tribunal._errors import HistoryError, UsageError
from tribunal._frames import column_names
from tribunal._history import History, Path, decode_lines
from tribunal._inputs import Input, Source, as_bytes, is_path, prepare, prepare_groups, reusable, several
from tribunal._mapping import MappingSource
from tribunal._options import UNSET, Options, arguments, as_text, by_long_name
from tribunal._results import Certified, Profile, Profiles, Quorum, Result, Results, Shrunk


class Question(NamedTuple):
    """The models to check, separated by commas. Without them it is a profile, which may require some."""

    models: Optional[str] = None
    require: Optional[str] = None

    def ask(self, options: Options, *inputs: Input) -> list[Result]:
        """Send some paths, or one input in memory, through the pipeline."""
        paths, histories = [one.argument for one in inputs], inputs[0].histories
        with _progress.shown() as show:
            output = _native.check(paths, histories, options.settings, self.models, self.require, show)
        _, lines, _ = _accepted(*output)
        return [Result(one, report["text"]) for report in decode_lines(lines) for one in report["results"]]


def call(
    args: Sequence[str], source: Optional[Input] = None, data: Optional[bytes] = None
) -> tuple[int, str, str]:
    """Run a command. Raise an error if it refuses its arguments."""
    with _progress.shown() as show:
        return _accepted(*_native.call(["tribunal", *args], source and source.histories, data, show))


def _accepted(code: int, out: bytes, complaint: str) -> tuple[int, str, str]:
    if code == 2 and not out:
        raise UsageError.of_program(complaint)
    return code, out.decode(), complaint


def _one(results: Sequence[Result], advice: str) -> Result:
    if not results:
        raise HistoryError("there is no history")
    if len(results) > 1:
        names = ", ".join(dict.fromkeys(result.history for result in results[:5]))
        raise UsageError(f"{len(results)} histories were found ({names}, …): {advice}")
    if results[0].error is not None:
        raise results[0].error
    return results[0]


def _files(source: Source) -> list[Source]:
    """Return the paths of a history that is to be joined."""
    named = several(reusable(source), "")
    files = [source] if named is None else [one for _, one in named]
    if not all(map(is_path, files)):
        raise UsageError("join takes a folder or paths: put operations in memory into one list")
    return files


def check(
    history: Source,
    model: str = "linearizable",
    *,
    spec: Optional[str] = None,
    initial: Any = UNSET,
    nil_read: Optional[str] = None,
    keyed: Optional[bool] = None,
    order: Optional[str] = None,
    format: Optional[str] = None,  # noqa: A002
    mapping: Optional[MappingSource] = None,
    strict: bool = False,
    deny_warnings: bool = False,
    allow: Union[str, Iterable[str], None] = None,
    join: bool = False,
    clock_error: Union[int, str, None] = None,
    settle: Union[int, str, None] = None,
    at_most: Union[str, Iterable[str], Mapping[str, Any], None] = None,
    timeout: Union[float, str, None] = None,
    memory: Union[int, str, None] = None,
    threads: Optional[int] = None,
    certificates: Optional[str] = None,
    no_explain: bool = False,
    name: str = "history",
) -> Result:
    """Check a history by a consistency model or an isolation level.

    ``history`` is a path; bytes, or a text of several lines, in any format that the program reads; a list of operations as
    dicts; a ``Recorder``; a data frame, or anything else that speaks Arrow's C stream interface. The options are those of
    ``tribunal check``: ``timeout`` in seconds, ``certificates="inline"`` for the evidence of long histories, too.
    ``mapping`` says what fields, functions and results mean: the ``[read]`` table of ``tribunal.toml`` as a dict, or a file.
    With ``join``, a folder or a list of paths is one history. ``clock_error`` is how far the clocks of two processes may differ.
    ``at_most`` has bounds on anomalies, such as ``{"stale": "1%"}``. Above one, the result is false.
    A doubt makes the result false, unless ``allow`` has its name. With ``deny_warnings``, advice does too.
    ``no_explain`` gives only the verdict, without verification or the search for a small counterexample.

    Other threads keep running, and Ctrl-C ends the check.

    Raises:
        HistoryError: if the history cannot be read, or the model does not apply to it.
        UsageError: if an argument is invalid.

    """
    options = Options(
        history,
        {
            "spec": spec,
            "initial": initial,
            "nil_read": nil_read,
            "keyed": keyed,
            "order": order,
            "format": format,
            "mapping": mapping,
            "strict": strict,
            "deny_warnings": deny_warnings,
            "allow": allow,
            "join": join,
            "clock_error": clock_error,
            "settle": settle,
            "at_most": at_most,
            "timeout": timeout,
            "memory": memory,
            "threads": threads,
            "certificates": certificates,
            "no_explain": no_explain,
        },
    )
    if not isinstance(model, str):
        raise UsageError("model is no text: check_all takes several models")
    sources = _files(history) if join else [history]
    results = Question(model).ask(options, *(prepare(source, options, name) for source in sources))
    return _one(results, "check_all checks them all")


def check_all(
    histories: Source,
    models: Union[str, Iterable[str]] = "linearizable",
    *,
    by: Union[str, Sequence[str], None] = None,
    **options: Any,
) -> Results:
    """Check several histories by several models: a folder, a file with many, or a list or a dict of histories of any kind.

    The keys of a dict name its histories. In a list, those in memory are called ``history#0``, ``history#1`` and so on.
    The columns ``by`` split a table. The other options are those of ``check``. A history that cannot be read or
    checked has a result with the verdict ``error``. It does not stop the others.
    """
    chosen = [models] if isinstance(models, str) else list(models)
    # As on the command line, a further `model` adds to the others.
    further = options.pop("model", None)
    if further:
        chosen.append(as_text(further))
    return Results(_run_on_all(Question(",".join(chosen)), histories, by, options))


def _run_on_all(
    question: Question, histories: Source, by: Union[str, Sequence[str], None], options: Mapping[str, Any]
) -> list[Result]:
    """Check each history of a source, and return the results in the order of the histories."""
    options = dict(options)
    name = options.pop("name", "history")
    apart = column_names(by)

    def run(source: Source, name: str) -> list[Result]:
        settled = Options(source, options, has_groups=bool(apart))
        inputs = prepare_groups(source, settled, name, apart) if apart else [prepare(source, settled, name)]
        # Without a history, the program would check standard input.
        return [
            result for one in inputs if not apart or one.histories for result in question.ask(settled, one)
        ]

    histories = _files(histories) if options.get("join") else reusable(histories)
    named = several(histories, name)
    if named is None:
        return run(histories, name)
    results: list[Result] = []
    for are_paths, some in itertools.groupby(named, lambda one: one[0] is None and not apart):
        if are_paths:
            # The program checks the files of one call in parallel.
            settled = Options(None, options)
            results += question.ask(settled, *(prepare(path, settled) for _, path in some))
            continue
        for title, source in some:
            found = run(source, title or name)
            results += [_titled(result, title or name, source, bool(apart)) for result in found]
    return results


def _titled(result: Result, title: str, source: Source, is_group: bool) -> Result:
    """Put the name of its source into a result that the program named by its group or by its path."""
    if is_group:
        return result._renamed(f"{title}#{result.history}")
    if is_path(source):
        inner = result.history.partition(os.fspath(source).rstrip(os.sep))[2]
        return result._renamed(title + inner)
    return result


def profile(
    history: Source, *, require: Union[str, Sequence[str], None] = None, **options: Any
) -> Union[Profile, Any]:
    """Check a history by every model that applies. The options are those of ``check``.

    Returns a ``Profile``. For a list or a dict of histories, with ``by``, or if a folder or a file has several histories, it
    returns ``Profiles``, as ``profile_all`` does.
    """
    history = reusable(history)
    profiles = profile_all(history, require=require, **options)
    are_several = several(history, "") is not None and not options.get("join")
    if len(profiles) > 1 or options.get("by") or are_several:
        return profiles
    if len(profiles) == 0:
        raise HistoryError("there is no history")
    (only,) = profiles.values()
    if only.error is not None:
        raise only.error
    return only


def profile_all(
    histories: Source,
    *,
    by: Union[str, Sequence[str], None] = None,
    require: Union[str, Sequence[str], None] = None,
    **options: Any,
) -> Profiles:
    """Check several histories by every model that applies. ``histories`` and the options are those of ``check_all``."""
    question = Question(**by_long_name({"require": require}))
    return Profiles(_run_on_all(question, histories, by, options))


def inspect(history: Source, *, toml: bool = False, **options: Any) -> str:
    """Say how a history is understood, without checking it. With ``toml``, return its mapping with all that was inferred.

    The options are those of ``check`` that concern reading.
    """
    settled = Options(history, options)
    args = ["inspect", f"--format={'toml' if toml else 'human'}", *settled.args, "--"]
    data = None if is_path(history) else as_bytes(history, settled.reading)
    _, text, complaint = call([*args, "-" if data is not None else os.fspath(history)], data=data)
    return text if toml else text + complaint


def shrink(history: Source, model: str = "linearizable", **options: Any) -> Optional[Shrunk]:
    """Find the smallest part of a history that still violates a model; ``None`` if it does not violate it.

    The options are those of ``check``. Raises ``HistoryError`` if there is no verdict.
    """
    name = options.pop("name", "history")
    history = reusable(history)
    settled = Options(history, options)
    source = prepare(history, settled, name)
    args = ["shrink", f"--model={model}", "--format=jsonl", *settled.args, "--", source.argument]
    deadline = time.monotonic() + settled.settings.timeout
    with _progress.shown() as show:
        code, out, told = _native.call(["tribunal", *args], source.histories, None, show)
    if code == 0:
        return None

    has_part = code == 1 and bool(out)
    is_late = code == 3 and time.monotonic() >= deadline
    if not has_part and not is_late:
        # A consistent history can have any exit code, if it is vacuous or has a problem. So ask for the verdict.
        plain = Options(history, {**options, "export": None, "output": None, "no_explain": True})
        with suppress(UsageError):
            results = Question(f"{model}").ask(plain, prepare(history, plain, name))
            # Without a problem, 2 means that an option was refused.
            if _hold(results) and (code != 2 or any(result.problems for result in results)):
                return None
    if code == 2:
        # This raises an error that says what is wrong, and where.
        check(history, model, name=name, **options)
    if code != 1:
        raise HistoryError(told.strip() or "there is nothing to check")
    part = History.of_lines(out)
    return Shrunk([operation["id"] for operation in part], part, told)


def _hold(results: Sequence[Result]) -> bool:
    """Return whether the histories satisfy the model, and are not all empty."""
    verdicts = {result.verdict for result in results}
    return "consistent" in verdicts and verdicts <= {"consistent", "inapplicable"}


def certify(
    history: Source,
    certificate: Union[Result, Mapping[str, Any], Path],
    *,
    model: Optional[str] = None,
    **options: Any,
) -> Certified:
    """Check a certificate again, with code that shares nothing with the engine.

    ``certificate`` is a result, the value of its ``to_dict``, a bare certificate with its ``model``, or a file with one of them.
    """
    if isinstance(certificate, (str, os.PathLike)):
        with open(certificate, "rb") as file:
            claim = file.read()
    else:
        claim = json.dumps(certificate.to_dict() if isinstance(certificate, Result) else certificate).encode()
    if options.get("join"):
        # The result lists the other files.
        history = _files(history)[0]
    name = options.pop("name", "history")
    settled = Options(history, options)
    source = prepare(history, settled, name)
    args = [
        "certify",
        "--format=jsonl",
        *arguments({"model": model}),
        *settled.args,
        "--",
        source.argument,
        "-",
    ]
    _, lines, _ = call(args, source, claim)
    found = list(decode_lines(lines))
    worst = max(found, key=lambda one: _WORTH.index(one["verification"]))
    if worst["verification"] == "error":
        raise HistoryError(worst["reason"])
    return Certified(worst["verification"], worst.get("reason"))


_WORTH = ["verified", "unverified", "error", "refuted"]


def generate(operations: int = 1000, **options: Any) -> History:
    """Make a random history: valid, or with a planted ``violation``.

    The options are those of ``tribunal generate``, such as ``spec``, ``model``, ``processes``, ``keys`` and ``seed``.
    """
    _, lines, _ = call(["generate", f"--operations={operations}", "--format=jsonl", *arguments(options)])
    return History.of_lines(lines)


def quorum(configuration: Union[Mapping[str, Any], Path, None] = None, **options: Any) -> Quorum:
    """Check a quorum configuration: is it safe, what does it survive, what does it cost.

    ``configuration`` is a file, or the content of one. The options are those of ``tribunal quorum``: ``quorum(n=5, r=2, w=4)``.
    """
    args, data = ["quorum"], None
    for option, value in options.items():
        args += [f"-{option}{value}"] if len(option) == 1 else arguments({option: value})
    if isinstance(configuration, Mapping):
        args, data = [*args, "-"], json.dumps(configuration).encode()
    elif configuration is not None:
        args.append(os.fspath(configuration))
    code, record, _ = call([*args, "--format=json"], data=data)
    _, text, _ = call([*args, "--format=human"], data=data)
    return Quorum(json.loads(record), text, code == 0)
