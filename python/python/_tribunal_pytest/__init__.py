"""A fixture that records, and checks what it recorded when the test is over.

::

    @pytest.mark.tribunal(model="linearizable")
    def test_store(recorder): ...

A test fails if ``tribunal check`` fails its history, or if the model needs real time and nothing overlapped.
The history is then saved (in ``TRIBUNAL_REPORT_DIR``, else in the temporary directory), and the message says
how to check it again. The calls in the teardown of fixtures are a part of the history.

Every suite loads this module, with whatever pytest it has. So it is outside the package ``tribunal``, which it
imports only for a test that takes the fixture, and it uses nothing that old versions of pytest and pluggy lack.
"""

from __future__ import annotations

from collections.abc import Collection, Generator, Iterable
from inspect import Signature
from types import FunctionType
from typing import TYPE_CHECKING, Any, Optional

import pytest

if TYPE_CHECKING:
    from tribunal import Recorder
    from tribunal._test_recording import Recording

# These name attributes of pytest's nodes, which have no stash before pytest 7.
#: Of a test that has the fixture.
_RECORDING = "_tribunal_recording"
#: Of the classes and modules in which some test has the fixture.
_HAS_RECORDER = "_tribunal_has_recorder"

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
            setattr(node, _HAS_RECORDER, True)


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
    from tribunal._test_recording import Recording

    # With `request`, a test can add finalizers, and a fixture can take the recorder without naming it.
    has_request = "request" in _parameters(getattr(request.node, "function", None))
    is_named = "recorder" in request.node.fixturenames
    recording = Recording(request.node, has_teardown=has_request or not is_named)
    setattr(request.node, _RECORDING, recording)
    return recording.recorder


@pytest.hookimpl(tryfirst=True)
def pytest_fixture_setup(fixturedef: Any, request: pytest.FixtureRequest) -> None:
    """Note whether a fixture may record in its teardown."""
    recording = _recording(request.node)
    if recording is not None:
        recording.note_fixture(fixturedef)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None, Any, None]:
    """Check the history after the test, as a part of it. pytest reports the test before its teardown."""
    outcome = yield
    recording = _recording(item)
    if recording is None:
        if outcome.excinfo is None and _has_idle_marker(item):
            _fail(outcome, _IDLE)
    elif outcome.excinfo is not None:
        item.add_report_section("call", "tribunal", f"what was recorded until then: {recording.save()}")
    elif failure := recording.check_after_test():
        _fail(outcome, failure)


@pytest.hookimpl(hookwrapper=True)
def pytest_runtest_teardown(item: pytest.Item) -> Generator[None, Any, None]:
    """Conclude after all fixtures, because one that is older than the recorder may have been given it too."""
    outcome = yield
    recording = _recording(item)
    if recording is None:
        return

    delattr(item, _RECORDING)
    failure = recording.check_after_teardown()
    if failure is None:
        return
    if outcome.excinfo is None:
        _fail(outcome, failure)
    else:
        item.add_report_section("teardown", "tribunal", failure)


def _recording(node: object) -> Optional[Recording]:
    return getattr(node, _RECORDING, None)


def _fail(outcome: Any, message: str) -> None:
    """Fail a test from a hook wrapper. If that raised, old pluggy would not finish the wrappers around it."""
    error = pytest.fail.Exception(message, pytrace=False)
    if hasattr(outcome, "force_exception"):
        outcome.force_exception(error)
    else:
        # Before pluggy 1.1 there is no public way.
        outcome._excinfo = (type(error), error, None)


def _has_idle_marker(item: pytest.Item) -> bool:
    """For a test without our fixture. The marker of a class or a module may be meant for its other tests."""
    # A fixture of the user's may have taken its name.
    is_replaced = "recorder" in getattr(item, "fixturenames", ())
    markers = item.iter_markers_with_node("tribunal")
    return any(is_replaced or not hasattr(node, _HAS_RECORDER) for node, _ in markers)
