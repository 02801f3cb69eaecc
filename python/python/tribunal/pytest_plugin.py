"""A fixture that records, and checks what it recorded when the test is over.

::

    @pytest.mark.tribunal(model="linearizable")
    def test_store(recorder): ...

A test fails if ``tribunal check`` fails its history, or if the model needs real time and nothing overlapped.
The history is then saved (in ``TRIBUNAL_REPORT_DIR``, else in the temporary directory), and the message says
how to check it again. The calls in the teardown of fixtures are a part of the history.
"""

from __future__ import annotations

import itertools
import os
import re
import shlex
import tempfile
import warnings
from collections.abc import Collection, Generator, Iterable
from dataclasses import dataclass, field
from inspect import Signature, isasyncgenfunction, isgeneratorfunction
from pathlib import Path
from types import FunctionType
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


class _Checked(NamedTuple):
    """The check of what a test had recorded at some time."""

    history: History
    result: Optional[Result]
    failure: Optional[str]


@dataclass
class _Recording:
    """A test that has the fixture."""

    recorder: Recorder
    fixtures: set[str] = field(default_factory=lambda: {"recorder"})
    """Those that got the recorder, also through others."""
    has_teardown: bool = False
    """Something may record after the test."""
    pending: Optional[_Checked] = None
    """The check after the test, unless the test has failed."""


_RECORDING = pytest.StashKey[_Recording]()
_NUMBERS = itertools.count()

#: The options of the marker that are for the recorder, not for the check.
_OF_RECORDER = ("fails", "stream", "clock")
#: The classes and modules in which some test has the fixture.
_HAS_RECORDER = pytest.StashKey[bool]()

#: Without an overlap, only a test that has asked for none passes, and it needs no warning of that.
_WAIVED_WARNING = "no-overlap"

_IDLE = "the marker `tribunal` checks nothing here: take the fixture `recorder`, and record the calls with it"
_SERIAL = (
    "no two operations overlapped: nothing was concurrent, so the test proves too little "
    "(overlapping=False lets it pass)"
)


def pytest_configure(config: pytest.Config) -> None:
    """Register the marker."""
    config.addinivalue_line(
        "markers",
        "tribunal(model='linearizable', overlapping=True, …): how the fixture `recorder` checks: the options of tribunal.check; "
        "`fails` are exceptions by which an operation certainly had no effect",
    )


@pytest.hookimpl(hookwrapper=True)
def pytest_pycollect_makeitem(collector: pytest.Collector, obj: object) -> Generator[None, Any, None]:
    """Note where the fixture is used, also by tests that this run does not select."""
    outcome = yield
    made = outcome.get_result() if outcome.excinfo is None else None
    uses = [getattr(item, "fixturenames", ()) for item in (made if isinstance(made, list) else [made])]
    if isinstance(made, pytest.Class):
        # A run of one test does not collect the other classes of its module.
        uses += map(_parameters, _attributes(obj))
    if any("recorder" in names for names in uses):
        for node in collector.listchain():
            node.stash[_HAS_RECORDER] = True


def _attributes(test_class: object) -> Iterable[object]:
    """Return the attributes of a class as they are stored, with those that it inherits.

    Every suite loads this plugin, so none of the user's code may run here. ``getattr``, ``vars`` and
    ``inspect`` would call descriptors and the hooks of a metaclass, and ``isinstance`` those of a proxy.
    """
    if not issubclass(type(test_class), type):
        return ()

    attributes: dict[str, object] = {}
    for base in reversed(vars(type)["__mro__"].__get__(test_class)):
        attributes.update(vars(type)["__dict__"].__get__(base))
    return attributes.values()


def _parameters(attribute: object) -> Collection[str]:
    """Name the parameters of a method, under its decorators. ``inspect.signature`` evaluates annotations."""
    if type(attribute) is staticmethod:
        attribute = attribute.__func__

    names: Collection[str] = ()
    seen = set()
    while type(attribute) is FunctionType and attribute not in seen:
        seen.add(attribute)
        declared = vars(attribute).get("__signature__")
        if type(declared) is Signature:
            return declared.parameters

        code = attribute.__code__
        names = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        attribute = vars(attribute).get("__wrapped__")
    return names


@pytest.fixture
def recorder(request: pytest.FixtureRequest) -> Recorder:
    """Record the calls of a test and its fixtures; they are checked when it is over."""
    options = _options(request.node)
    recorder = Recorder(**{name: options[name] for name in _OF_RECORDER if name in options})

    # With `request`, a test can add finalizers, and a fixture can take the recorder without naming it.
    has_request = "request" in _parameters(getattr(request.node, "function", None))
    is_named = "recorder" in request.node.fixturenames
    request.node.stash[_RECORDING] = _Recording(recorder, has_teardown=has_request or not is_named)
    return recorder


@pytest.hookimpl(tryfirst=True)
def pytest_fixture_setup(fixturedef: Any, request: pytest.FixtureRequest) -> None:
    """Note whether a fixture may record in its teardown."""
    recording = request.node.stash.get(_RECORDING, None)
    if recording is None or recording.fixtures.isdisjoint(fixturedef.argnames):
        return

    recording.fixtures.add(fixturedef.argname)
    yields = isgeneratorfunction(fixturedef.func) or isasyncgenfunction(fixturedef.func)
    recording.has_teardown |= yields or "request" in fixturedef.argnames


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, None]:
    """Check the history after the test, as a part of it. pytest reports the test before its teardown."""
    outcome = yield
    recording = item.stash.get(_RECORDING, None)
    if recording is None:
        if outcome.excinfo is None and _has_idle_marker(item):
            outcome.force_exception(pytest.fail.Exception(_IDLE, pytrace=False))
        return
    if outcome.excinfo is not None:
        saved = _save(item, recording.recorder.history())
        item.add_report_section("call", "tribunal", f"what was recorded until then: {saved}")
        return

    checked = _check(item, recording.recorder.history())
    # A teardown may add the final reads or end the open calls, but it undoes no violation.
    is_violated = checked.result is not None and checked.result.answer == "violated"
    if checked.failure is None or (recording.has_teardown and not is_violated):
        recording.pending = checked
    else:
        outcome.force_exception(_failure(item, checked))


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Generator[None, Any, None]:
    """Conclude after all fixtures, because one that is older than the recorder may have been given it too."""
    outcome = yield
    recording = item.stash.get(_RECORDING, None)
    if recording is None:
        return
    del item.stash[_RECORDING]
    recording.recorder.close()
    if recording.pending is None:
        return

    history = recording.recorder.history()
    before = recording.pending.history
    is_unchanged = history == before and history._facts == before._facts
    checked = recording.pending if is_unchanged else _check(item, history)
    if checked.failure is None:
        _warn(item, checked)
    elif outcome.excinfo is None:
        outcome.force_exception(_failure(item, checked))
    else:
        item.add_report_section("teardown", "tribunal", str(_failure(item, checked)))


def _has_idle_marker(item: pytest.Item) -> bool:
    """For a test without our fixture. The marker of a class or a module may be meant for its other tests."""
    # A fixture of the user's may have taken its name.
    is_replaced = "recorder" in getattr(item, "fixturenames", ())
    markers = item.iter_markers_with_node("tribunal")
    return any(is_replaced or _HAS_RECORDER not in node.stash for node, _ in markers)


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


def _failure(item: pytest.Item, checked: _Checked) -> BaseException:
    again = _again(item, checked.history, _check_options(item))
    return pytest.fail.Exception(f"{checked.failure}\n{again}", pytrace=False)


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
