"""Checks what a test has recorded with the fixture of the pytest plugin, ``_tribunal_pytest``."""

from __future__ import annotations

import itertools
import os
import re
import shlex
import tempfile
import warnings
from inspect import isasyncgenfunction, isgeneratorfunction
from pathlib import Path
from typing import Any, NamedTuple, Optional

import pytest

from tribunal import _native
from tribunal._errors import TribunalError
from tribunal._history import History
from tribunal._inputs import prepare
from tribunal._judge import check
from tribunal._mapping import as_toml
from tribunal._options import Options
from tribunal._recorder import Recorder
from tribunal._results import Result

_NUMBERS = itertools.count()

#: The options of the marker that are for the recorder, not for the check.
_OF_RECORDER = ("fails", "stream", "clock")

#: Without an overlap, only a test that has asked for none passes, and it needs no warning of that.
_WAIVED_WARNING = "no-overlap"

_SERIAL = (
    "no two operations overlapped: nothing was concurrent, so the test proves too little "
    "(overlapping=False lets it pass)"
)


class _Checked(NamedTuple):
    """The check of what a test had recorded at some time."""

    history: History
    result: Optional[Result]
    failure: Optional[str]


class Recording:
    """A test that has the fixture. Its checks return the message of a failure."""

    def __init__(self, item: pytest.Item, has_teardown: bool) -> None:
        options = _options(item)
        self.recorder = Recorder(**{name: options[name] for name in _OF_RECORDER if name in options})
        self._item = item
        self._fixtures = {"recorder"}
        """Those that got the recorder, also through others."""
        self._has_teardown = has_teardown
        """Something may record after the test."""
        self._pending: Optional[_Checked] = None
        """The check after the test, unless the test has failed."""

    def note_fixture(self, fixturedef: Any) -> None:
        """Note whether a fixture may record in its teardown."""
        if self._fixtures.isdisjoint(fixturedef.argnames):
            return

        self._fixtures.add(fixturedef.argname)
        yields = isgeneratorfunction(fixturedef.func) or isasyncgenfunction(fixturedef.func)
        self._has_teardown |= yields or "request" in fixturedef.argnames

    def save(self) -> Path:
        """Write the history so far to a new file."""
        return _save(self._item, self.recorder.history())

    def check_after_test(self) -> Optional[str]:
        """Check the history so far. A failure that a teardown could undo waits for it."""
        checked = _check(self._item, self.recorder.history())
        # A teardown may add the final reads or end the open calls, but it undoes no violation.
        is_violated = checked.result is not None and checked.result.answer == "violated"
        if checked.failure is None or (self._has_teardown and not is_violated):
            self._pending = checked
            return None
        return _failure(self._item, checked)

    def check_after_teardown(self) -> Optional[str]:
        """Stop recording, and check the whole history unless the test has failed."""
        self.recorder.close()
        if self._pending is None:
            return None

        history = self.recorder.history()
        before = self._pending.history
        is_unchanged = history == before and history._facts == before._facts
        checked = self._pending if is_unchanged else _check(self._item, history)
        if checked.failure is not None:
            return _failure(self._item, checked)

        _warn(self._item, checked)
        return None


def _options(item: Any) -> dict[str, Any]:
    """Merge the markers of a test, its class and its module. For each option, the nearest one counts."""
    options: dict[str, Any] = {}
    for marker in reversed(list(item.iter_markers("tribunal"))):
        if len(marker.args) > 1:
            pytest.fail(
                "the marker `tribunal` takes one model, and would not check the others", pytrace=False
            )
        options.update(marker.kwargs)
        if marker.args:
            options["model"] = marker.args[0]
    return options


def _check_options(item: pytest.Item) -> dict[str, Any]:
    """Return the options of the markers that are those of ``check``."""
    own = (*_OF_RECORDER, "overlapping")
    return {name: value for name, value in _options(item).items() if name not in own}


def _check(item: pytest.Item, history: History) -> _Checked:
    options = _check_options(item)
    try:
        result = check(history, **options)
    except TribunalError as error:
        return _Checked(history, None, f"what was recorded cannot be checked: {error}\n")
    if result.exit_code != 0:
        return _Checked(history, result, result.text)

    must_overlap = _options(item).get("overlapping", _native.needs_times(result.model))
    if must_overlap and not overlaps(history, **_program_options(options), mapping=options.get("mapping")):
        return _Checked(history, result, _SERIAL)
    return _Checked(history, result, None)


def _program_options(options: dict[str, Any]) -> dict[str, Any]:
    """Leave out the options that the command line takes in another form."""
    return {name: value for name, value in options.items() if name not in ("model", "mapping", "name")}


def _failure(item: pytest.Item, checked: _Checked) -> str:
    again = _again(item, checked.history, _check_options(item))
    return f"{checked.failure}\n{again}"


def _warn(item: pytest.Item, checked: _Checked) -> None:
    """Put the advice of a pass into pytest's summary. Only ``deny_warnings`` makes it fail the test."""
    assert checked.result is not None
    file, line, _ = item.location
    with warnings.catch_warnings():
        warnings.simplefilter("always")
        for warning in checked.result.get("warnings", ()):
            if not warning.get("allowed") and warning["name"] != _WAIVED_WARNING:
                text = f"[{warning['name']}] {warning['message']}"
                warnings.warn_explicit(text, RuntimeWarning, file, (line or 0) + 1)


def overlaps(history: History, **options: Any) -> bool:
    """Return whether two calls on one object ran at the same time, and both took effect."""
    histories = prepare(history, Options(history, options)).histories
    return histories is not None and histories.overlapping_pairs() > 0


def _again(item: pytest.Item, history: History, options: dict[str, Any]) -> str:
    saved = _save(item, history)
    words = [
        "tribunal",
        "check",
        "-m",
        str(options.get("model", "linearizable")),
        *Options(None, _program_options(options)).args,
    ]
    if options.get("mapping") is not None:
        mapping = saved.with_suffix(".toml")
        mapping.write_text(as_toml(options["mapping"]), encoding="utf-8")
        words.append(f"--mapping={mapping}")
    return f"  history: {saved}\n  check it again: {shlex.join([*words, str(saved)])}"


def _save(item: pytest.Item, history: History) -> Path:
    directory = Path(os.environ.get("TRIBUNAL_REPORT_DIR") or Path(tempfile.gettempdir()) / "tribunal")
    directory.mkdir(parents=True, exist_ok=True)
    name = re.sub(r"\W+", "-", item.name).strip("-")
    path = directory / f"{name}-{os.getpid()}-{next(_NUMBERS)}.jsonl"
    history.save(path)
    return path
