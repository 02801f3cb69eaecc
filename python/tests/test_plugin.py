"""The markers of the pytest plugin, and its command to check a history again."""

import re
import subprocess
import sys

import pytest

MARKED = """
import pytest

def record(recorder):
    with recorder.call("read", "x") as call:
        call.returns(None)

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


def test_markers_add_up_and_none_is_idle(pytester):
    file = pytester.makepyfile(MARKED)
    result = pytester.runpytest_subprocess("-v")
    assert dict(re.findall(r"::test_(\w+) (PASSED|FAILED|ERROR)", result.stdout.str())) == {
        **dict.fromkeys(["idle", "idle_class", "replaced", "inherits"], "FAILED"),
        **dict.fromkeys(["unrelated", "overrides"], "PASSED"),
        "two_models": "ERROR",
    }
    result.stdout.fnmatch_lines(["*checks nothing here*", "*fifo was not tested*"])
    pytester.runpytest_subprocess(f"{file}::TestMixed::test_unrelated").assert_outcomes(passed=1)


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
