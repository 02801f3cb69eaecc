"""The markers of the pytest plugin, and its command to check a history again."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

MARKED = """
import pytest

def record(recorder):
    with recorder.call("write", "x", 1):
        pass
    with recorder.call("read", "x") as call:
        call.returns(1)
    with recorder.call("write", "y", 1):
        pass
    for value in range(2, 6):
        with recorder.call("write", "x", value):
            pass

@pytest.mark.tribunal
def test_idle(): ...

@pytest.mark.tribunal("causal", "fifo")
def test_two_models(recorder): ...

@pytest.mark.tribunal
class TestIdle:
    def test_idle_class(self): ...

@pytest.mark.tribunal
class TestReplaced:
    @pytest.fixture
    def recorder(self): ...
    def test_replaced(self, recorder): ...

@pytest.mark.tribunal("causal", deny_warnings=True)
class TestMixed:
    def test_unrelated(self): ...

    @pytest.mark.tribunal("fifo")
    def test_inherits(self, recorder):
        record(recorder)

    @pytest.mark.tribunal(deny_warnings=False)
    def test_overrides(self, recorder):
        record(recorder)
"""


@pytest.fixture(autouse=True)
def _reports(monkeypatch, tmp_path):
    monkeypatch.setenv("TRIBUNAL_REPORT_DIR", str(tmp_path / "it's a folder"))


@pytest.fixture(params=["6.2.5", "7.2.1", pytest.__version__])
def any_pytest(request, pytester, monkeypatch):
    """A `pytester` whose subprocesses run each version."""
    if request.param != pytest.__version__:
        # `python/test` installs each there, with the pluggy of its time.
        monkeypatch.setenv("PYTHONPATH", str(Path(sys.prefix, f"pytest-{request.param}")))
        # They rewrite assertions with classes of `ast` that Python 3.12 deprecates.
        monkeypatch.setenv("PYTEST_ADDOPTS", "--assert=plain")
    found = subprocess.check_output(
        [sys.executable, "-c", "import pytest; print(pytest.__version__)"], text=True
    )
    assert found.strip() == request.param
    return pytester


UNRELATED = """
import sys, unittest, pytest

@pytest.fixture
def recorder():
    yield "of tapes"

def test_own_fixture(recorder):
    assert recorder == "of tapes"

class TestFailing(unittest.TestCase):
    def test(self):
        self.fail()

@pytest.mark.xfail
def test_expected_failure():
    1 / 0

def test_nothing_is_imported():
    assert "tribunal" not in sys.modules
"""


def test_the_plugin_does_nothing_in_a_suite_that_does_not_use_it(any_pytest, tmp_path):
    any_pytest.makepyfile(UNRELATED)
    options = ["-q", "-Werror", "--strict-markers", "-pno:cacheprovider"]
    loaded = any_pytest.runpytest_subprocess(*options)
    loaded.assert_outcomes(passed=2, failed=1, xfailed=1)

    # The last line has the duration.
    absent = any_pytest.runpytest_subprocess(*options, "-pno:tribunal")
    assert (loaded.outlines[:-1], loaded.errlines) == (absent.outlines[:-1], absent.errlines)
    assert list(tmp_path.iterdir()) == []


def test_markers_add_up_and_none_is_idle(any_pytest):
    file = any_pytest.makepyfile(MARKED)
    result = any_pytest.runpytest_subprocess("-v")
    assert dict(re.findall(r"::test_(\w+) (PASSED|FAILED|ERROR)", result.stdout.str())) == {
        **dict.fromkeys(["idle", "idle_class", "replaced", "inherits"], "FAILED"),
        **dict.fromkeys(["unrelated", "overrides"], "PASSED"),
        "two_models": "ERROR",
    }
    result.stdout.fnmatch_lines(["*checks nothing here*", "*fifo: inconclusive*"])
    any_pytest.runpytest_subprocess(f"{file}::TestMixed::test_unrelated").assert_outcomes(passed=1)


WATCHED = """
import sys

evaluated = []

def note(what):
    # pytest looks at classes too, so only what the plugin causes counts.
    frame = sys._getframe()
    while frame is not None:
        if frame.f_globals["__name__"] == "_tribunal_pytest":
            evaluated.append(what)
        frame = frame.f_back

class Lazy:
    def __get__(self, instance, owner):
        note("descriptor")

class Proxy:
    def __getattribute__(self, name):
        note(f"proxy {name}")
        return object.__getattribute__(self, name)

class Meta(type):
    def __getattribute__(cls, name):
        note(f"metaclass {name}")
        return super().__getattribute__(name)

    def __dir__(cls):
        note("dir")
        return super().__dir__()

class Base(metaclass=Meta):
    url = Lazy()

class TestOther(Base):
    settings = Proxy()

    def helper(self): ...
    helper.__wrapped__ = Proxy()

    def endless(self): ...
    endless.__wrapped__ = endless

    # Since Python 3.14, an annotation is evaluated when somebody asks for it.
    def annotated(self, path: note("annotation")): ...

    def test(self):
        assert evaluated == []
"""


def test_the_plugin_evaluates_nothing_of_a_class(pytester):
    pytester.makepyfile(WATCHED)
    pytester.runpytest_subprocess().assert_outcomes(passed=1)


MARKED_MODULE = """
import functools, pytest

pytestmark = pytest.mark.tribunal

def decorated(test):
    @functools.wraps(test)
    def wrapper(*args, **kwargs): ...
    return wrapper

def test_unrelated(): ...

class Base:
    {method}

class TestStore(Base): ...
"""


@pytest.mark.parametrize(
    ("method", "outcome"),
    [
        ("def test(self, recorder): ...", "passed"),
        ("async def test(self, *, recorder): ...", "passed"),
        ("test = staticmethod(lambda recorder: None)", "passed"),
        ("test = decorated(decorated(lambda self, recorder: None))", "passed"),
        ("def test(self): recorder = None", "failed"),
    ],
)
def test_the_marker_of_a_module_may_be_for_a_class_that_is_not_collected(pytester, method, outcome):
    file = pytester.makepyfile(MARKED_MODULE.format(method=method))
    pytester.runpytest_subprocess(f"{file}::test_unrelated").assert_outcomes(**{outcome: 1})


MAPPED = """
import pytest

@pytest.mark.tribunal(mapping={"functions": {"it's set": "write"}}, initial="$a b", name="mine")
def test(recorder):
    with recorder.call("it's set", "x", 1):
        pass
    with recorder.call("read", "x") as call:
        call.returns("$a b")
"""


def test_a_shell_takes_the_command_to_check_again(pytester):
    pytester.makepyfile(MAPPED)
    command = re.search("check it again: (.*)", pytester.runpytest_subprocess().stdout.str())[1]
    again = subprocess.run(f"{sys.executable} -m {command}", shell=True, capture_output=True, text=True)
    assert (again.returncode, again.stderr) == (1, "")
    assert "after" in again.stdout


TORN_DOWN = """
import pytest

def read(recorder, value):
    with recorder.call("read", "x") as call:
        call.returns(value)

def write(recorder):
    with recorder.client().call("write", "x", 1), recorder.client().call("write", "x", 1):
        pass

@pytest.fixture
def store(recorder):
    return recorder

@pytest.fixture
def last_reads(store):
    values = []
    yield values
    for value in values:
        read(store, value)

@pytest.fixture
def older():
    steps = []
    yield steps
    for step in steps:
        step()

def test_lost(store, last_reads):
    write(store)
    read(store, 1)
    last_reads.append(None)

def test_only_read_at_the_end(store, last_reads):
    write(store)
    last_reads.append(1)

def test_never_read(store, last_reads):
    write(store)

def test_no_teardown(store):
    write(store)

def test_violated_before(store, last_reads):
    write(store)
    read(store, None)
    last_reads.append(None)

def test_older_fixture(older, recorder):
    write(recorder)
    read(recorder, 1)
    older.append(lambda: read(recorder, None))

def test_finalizer(request, recorder):
    write(recorder)
    read(recorder, 1)
    request.addfinalizer(lambda: read(recorder, None))

def test_only_read_in_a_finalizer(request, recorder):
    write(recorder)
    request.addfinalizer(lambda: read(recorder, 1))

@pytest.fixture
def unnamed(request):
    recorder = request.getfixturevalue("recorder")
    yield recorder
    read(recorder, 1)

def test_unnamed(unnamed):
    write(unnamed)

@pytest.mark.tribunal(deny_warnings=True)
def test_open_until_then(older, store, last_reads):
    write(store)
    read(store, 1)
    call = store.client().call("write", "x", 2).__enter__()
    older.append(lambda: call.__exit__(TimeoutError, None, None))

def test_teardown_raises(older, store, last_reads):
    test_lost(store, last_reads)
    older.append(lambda: 1 / 0)

def test_skipped(store, last_reads):
    last_reads.append(7)
    pytest.skip()
"""


def test_calls_in_a_teardown_are_checked(any_pytest):
    any_pytest.makepyfile(TORN_DOWN)
    result = any_pytest.runpytest_subprocess("-v")
    outcomes = {}
    for name, outcome in re.findall(r"::test_(\w+) (PASSED|FAILED|ERROR|SKIPPED)", result.stdout.str()):
        outcomes.setdefault(name, []).append(outcome)
    assert outcomes == {
        **{name: ["PASSED", "ERROR"] for name in ("lost", "never_read", "older_fixture", "finalizer")},
        **{name: ["FAILED"] for name in ("no_teardown", "violated_before")},
        **{name: ["PASSED"] for name in ("only_read_at_the_end", "only_read_in_a_finalizer")},
        **{name: ["PASSED"] for name in ("unnamed", "open_until_then")},
        "teardown_raises": ["PASSED", "ERROR"],
        "skipped": ["SKIPPED"],
    }
    result.stdout.fnmatch_lines(["*teardown of test_teardown_raises*", "*ZeroDivisionError*", "*VIOLATED*"])
    assert "Warning" not in result.stdout.str()


OVERLAPPING = """
import pytest

@pytest.mark.parametrize("other", ["x", "y"])
@pytest.mark.tribunal(mapping={"fields": {"key": "cell"}})
def test(recorder, other):
    with recorder.client().call("write", value=1, cell="x"):
        with recorder.client().call("write", value=1, cell=other):
            pass
    with recorder.call("read", cell="x") as call:
        call.returns(1)
"""


def test_calls_overlap_on_the_keys_that_the_program_reads(pytester):
    pytester.makepyfile(OVERLAPPING)
    result = pytester.runpytest_subprocess("-v")
    result.stdout.fnmatch_lines(["*test[[]x] PASSED*", "*test[[]y] FAILED*", "*nothing was concurrent*"])
