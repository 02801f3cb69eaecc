"""A fixture that records, and checks what it recorded when the test is over.

::

    @pytest.mark.tribunal(model="linearizable")
    def test_store(recorder): ...

A test fails if its history violates the model, if no verdict was found, or if the history proves nothing: no result could have
been wrong, or the model needs real time and nothing overlapped. The history is then saved (in ``TRIBUNAL_REPORT_DIR``, else
in the temporary directory), and the message says how to check it again.
"""

from __future__ import annotations

import itertools
import os
import re
import shlex
import tempfile
import warnings
from collections.abc import Collection, Generator, Iterable
from inspect import Signature
from pathlib import Path
from types import FunctionType
from typing import Any, Optional

import pytest

from tribunal import _native
from tribunal._errors import TribunalError
from tribunal._history import History
from tribunal._mapping import as_toml
from tribunal._options import Options
from tribunal._recorder import Recorder
from tribunal._results import Result

_RECORDER = pytest.StashKey[Recorder]()
_NUMBERS = itertools.count()

#: The options of the marker that are for the recorder, not for the check.
_OF_RECORDER = ("fails", "stream", "clock")
#: The classes and modules in which some test has the fixture.
_HAS_RECORDER = pytest.StashKey[bool]()

_IDLE = "the marker `tribunal` checks nothing here: take the fixture `recorder`, and record the calls with it"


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
def recorder(request: pytest.FixtureRequest) -> Generator[Recorder, None, None]:
    """Record the calls of a test; they are checked when it is over."""
    options = _options(request.node)
    recorder = Recorder(**{name: options[name] for name in _OF_RECORDER if name in options})
    request.node.stash[_RECORDER] = recorder
    yield recorder
    recorder.close()


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, None]:
    """Check the history after the test, as a part of it."""
    outcome = yield
    recorder = item.stash.get(_RECORDER, None)
    if recorder is None:
        if outcome.excinfo is None and _has_idle_marker(item):
            outcome.force_exception(pytest.fail.Exception(_IDLE, pytrace=False))
        return
    if outcome.excinfo is not None:
        saved = _save(item, recorder)
        item.add_report_section("call", "tribunal", f"what was recorded until then: {saved}")
        return
    failure = _judge(item, recorder)
    if failure is not None:
        outcome.force_exception(pytest.fail.Exception(failure, pytrace=False))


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


def _judge(item: pytest.Item, recorder: Recorder) -> Optional[str]:
    options = {name: value for name, value in _options(item).items() if name not in _OF_RECORDER}
    must_overlap = options.pop("overlapping", _native.needs_times(str(options.get("model", "linearizable"))))
    history = recorder.history()
    try:
        result = recorder.check(**options)
    except TribunalError as error:
        return f"what was recorded cannot be checked: {error}\n\n{_again(item, recorder, options)}"
    if not result or result.get("vacuous"):
        text = result.text
    elif must_overlap and not overlaps(history):
        text = (
            "no two operations overlapped: nothing was concurrent, so the test proves too little "
            "(overlapping=False lets it pass)"
        )
    else:
        _warn(item, result)
        return None
    return f"{text}\n{_again(item, recorder, options)}"


def _warn(item: pytest.Item, result: Result) -> None:
    """Put the warnings of a pass into pytest's summary. Only ``deny_warnings`` makes them fail the test."""
    file, line, _ = item.location
    with warnings.catch_warnings():
        warnings.simplefilter("always")
        for warning in result.get("warnings", ()):
            # Without an overlap, only a test that has asked for none gets here.
            if not warning.get("allowed") and warning["name"] != "no-overlap":
                text = f"[{warning['name']}] {warning['message']}"
                warnings.warn_explicit(text, RuntimeWarning, file, (line or 0) + 1)


def overlaps(history: History) -> bool:
    """Return whether two calls on one object ran at the same time, and both took effect."""
    until: dict[str, int] = {}
    done = [operation for operation in history if "f" in operation and "outcome" not in operation]
    for operation in sorted(done, key=lambda operation: int(operation["start"])):
        what = repr((operation.get("key"), operation.get("lock")))
        if operation["start"] < until.get(what, 0):
            return True
        until[what] = operation["end"]
    return False


def _again(item: pytest.Item, recorder: Recorder, options: dict[str, Any]) -> str:
    saved = _save(item, recorder)
    others = {name: value for name, value in options.items() if name not in ("model", "mapping", "name")}
    words = [
        "tribunal",
        "check",
        "-m",
        str(options.get("model", "linearizable")),
        *Options(None, others).args,
    ]
    if options.get("mapping") is not None:
        mapping = saved.with_suffix(".toml")
        mapping.write_text(as_toml(options["mapping"]), encoding="utf-8")
        words.append(f"--mapping={mapping}")
    return f"  history: {saved}\n  check it again: {shlex.join([*words, str(saved)])}"


def _save(item: pytest.Item, recorder: Recorder) -> Path:
    directory = Path(os.environ.get("TRIBUNAL_REPORT_DIR") or Path(tempfile.gettempdir()) / "tribunal")
    directory.mkdir(parents=True, exist_ok=True)
    name = re.sub(r"\W+", "-", item.name).strip("-")
    path = directory / f"{name}-{os.getpid()}-{next(_NUMBERS)}.jsonl"
    recorder.save(path)
    return path
