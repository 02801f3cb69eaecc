"""Each way into the package gives the verdict, the warnings and the answer of the program."""

import itertools
import json
import random
import re
import subprocess
from pathlib import Path

import pandas
import polars
import pytest

import drawn_runs
import tribunal
import tribunal.dask
from drawn_runs import as_rows, as_table, assert_as_expected, options, recorded, runs
from tribunal._cluster import engine
from tribunal._test_recording import _WAIVED_WARNING


def as_objects(run):
    return pandas.DataFrame(as_rows(run), dtype=object)


def as_history(run):
    return recorded(run).history()


def read_back(run):
    return tribunal.History.of_lines(as_history(run).to_jsonl())


def streamed(run):
    recorded(run, stream="stream.jsonl").close()
    return "stream.jsonl"


def saved(run):
    recorded(run).save("saved.jsonl")
    return "saved.jsonl"


def as_polars(run):
    return polars.from_arrow(as_table(run))


@pytest.fixture(autouse=True)
def _own_folder(monkeypatch, tmp_path):
    monkeypatch.chdir(tmp_path)


@pytest.mark.parametrize(
    "source", [recorded, as_history, read_back, streamed, saved, as_objects, as_table, as_polars]
)
def test_check(source):
    for run in runs():
        result = tribunal.check(source(run), **options(run))
        assert_as_expected(run, result, result.get("warnings", ()))


@pytest.mark.parametrize("source", [as_objects, as_table])
def test_dask(source, monkeypatch):
    dask = pytest.importorskip("dask")
    frames = pytest.importorskip("dask.dataframe")
    monkeypatch.setattr(engine, "PART", 1000)
    with dask.config.set({"dataframe.convert-string": False, "scheduler": "synchronous"}):
        for run in runs():
            rows = source(run)
            if isinstance(rows, pandas.DataFrame):
                table = frames.from_pandas(rows, npartitions=2)
            else:
                table = "run.parquet"
                polars.from_arrow(rows).write_parquet(table)
            trial = tribunal.dask.check(table, **options(run))
            assert_as_expected(run, trial, trial.warnings)


@pytest.mark.parametrize("part", [25, 1000])
@pytest.mark.parametrize("file", ["saved.jsonl", "stream.jsonl"])
def test_a_split_or_shuffled_frame_keeps_its_open_calls(file, part, monkeypatch):
    dask = pytest.importorskip("dask")
    frames = pytest.importorskip("dask.dataframe")
    monkeypatch.setattr(engine, "PART", part)
    recorder = tribunal.Recorder(stream="stream.jsonl", clock=itertools.count().__next__)
    for key, value in itertools.product("xyz", range(10)):
        with recorder.call("write", key, value), recorder.client().call("read", key) as call:
            call.returns(value)
    recorder.client().call("write", "x", 10).__enter__()
    recorder.save("saved.jsonl")
    recorder.close()

    rows = pandas.DataFrame(map(json.loads, Path(file).read_text().splitlines()[1:]))
    frame = frames.from_pandas(rows, npartitions=3)
    with dask.config.set(scheduler="synchronous"):
        for table in frame, frame.sample(frac=1, random_state=1):
            trial = tribunal.dask.check(table.assign(run=1), by="run", deny_warnings=True)
            assert ([warning["name"] for warning in trial.warnings], trial.exit_code) == (["open-calls"], 4)


def exit_code(*arguments):
    return subprocess.run([drawn_runs.PROGRAM, *arguments], capture_output=True, check=False).returncode


def test_profiles():
    codes = set()
    for number, run in enumerate(runs()[::2]):
        required = [run["options"]["model"]] if number % 3 else []
        flags = {"deny_warnings": True} if number % 5 == 0 else {}
        arguments = [*(f"--require={model}" for model in required), *["--deny-warnings"] * len(flags)]
        code = exit_code("profile", *arguments, saved(run))
        codes.add(code)

        profile = tribunal.profile(recorded(run), require=required or None, **flags)
        profiles = tribunal.profile_all(recorded(run), require=required or None, **flags)
        is_vacuous = code == 4 and not profile.problems
        assert (profile.exit_code, bool(profile)) == (code, code == 0 or is_vacuous), run["name"]
        assert (profiles.exit_code, bool(profiles)) == (code, bool(profile)), run["name"]
        assert all(bool(result) <= (result.verdict == "consistent") for result in profile.values())
    assert codes >= {0, 1, 4}


def test_several_histories_have_the_exit_code_of_their_job():
    files = [f"{run['name']}.jsonl" for run in runs()]
    for file, run in zip(files, runs()):
        recorded(run).save(file)
    Path("torn.jsonl").write_text('{"process": 0, "f": ')
    tribunal.History().save("empty.jsonl")

    draw = random.Random(1)
    codes = set()
    for number in range(30):
        some = draw.sample([*files, *["torn.jsonl", "empty.jsonl"] * 6], draw.randint(1, 3))
        flags = {"deny_warnings": True} if number % 2 else {}
        code = exit_code("check", "--model=linearizable", *["--deny-warnings"] * len(flags), *some)
        codes.add(code)
        assert tribunal.check_all(some, **flags).exit_code == code, some
    assert codes == {0, 1, 2, 4}


PLAYED = """
import itertools, json, pathlib, pytest
from drawn_runs import Clock, options, play

CLOCK = Clock()
RUNS = [
    pytest.param(
        run, id=run["name"], marks=pytest.mark.tribunal(**options(run), clock=CLOCK, overlapping=False)
    )
    for run in json.loads(pathlib.Path("runs.json").read_text())
]

@pytest.fixture
def steps(recorder, run):
    steps = play(recorder, CLOCK, run["steps"])
    yield steps
    list(steps)

@pytest.mark.parametrize("run", RUNS)
def test(steps, run):
    list(itertools.islice(steps, int(len(run["steps"]) * {fraction})))
"""

REPORTED = """
import json

def pytest_runtest_logreport(report):
    print("\\nreported", json.dumps([report.nodeid, report.failed, None]))

def pytest_warning_recorded(warning_message, nodeid):
    print("\\nreported", json.dumps([nodeid, False, str(warning_message.message)]))
"""


@pytest.mark.parametrize("fraction", [1, 0.5], ids=["in the test", "half in a teardown"])
def test_the_plugin(fraction, pytester, monkeypatch):
    monkeypatch.setenv("TRIBUNAL_REPORT_DIR", str(pytester.path))
    monkeypatch.setenv("PYTHONPATH", str(Path(__file__).parent))
    pytester.makefile(".json", runs=json.dumps(runs()))
    pytester.makeconftest(REPORTED)
    pytester.makepyfile(PLAYED.format(fraction=fraction))
    output = pytester.runpytest_subprocess().stdout.str()
    reports = list(map(json.loads, re.findall("^reported (.*)", output, re.MULTILINE)))

    for run in runs():
        own = [report for report in reports if report[0].endswith(f"[{run['name']}]")]
        failures = sum(is_failed for _, is_failed, _ in own)
        shown = {re.match(r"\[(.*?)\]", warning)[1] for _, _, warning in own if warning}

        expected = run["expected"]
        fails = expected["exit_code"] != 0
        silent = {_WAIVED_WARNING, *run["options"].get("allow", ())}
        assert own, run["name"]
        assert failures == fails, run["name"]
        assert shown == (set() if fails else set(expected["warnings"]) - silent), run["name"]
