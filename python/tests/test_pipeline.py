"""The package and the program give the same answer."""

import json
import random
import re
import subprocess
import sys

import pytest

import tribunal
from test_check import STALE
from tribunal._options import arguments

FIELDS = {
    "process": ["process", "client", "thread"],
    "f": ["f", "op", "operation"],
    "value": ["value", "val"],
}
FUNCTIONS = [("read", "write"), ("GET", "SET"), ("get", "put"), ("load", "store"), ("LOOK", "STOW")]
DOUBTFUL = {"was": [1, 2], "code": [200, 503], "rack": ["a", "b"], "applied": [True, False], "ttl": [1, 50]}
RUN_PROBLEMS = ["run-failed", "run-error", "run-incomplete", "run-inconclusive"]


def program(*args):
    done = subprocess.run([sys.executable, "-m", "tribunal", *args], capture_output=True, check=False)
    return done.returncode, done.stdout.decode()


def of_run(operations, problem):
    conclusion = {"event": "annotation", "problem": problem, "text": "it went wrong"}
    return [{"tribunal": 1, "run": {"seed": 1}}, *operations, conclusion]


def foreign_history(rng):
    names = {field: rng.choice(spellings) for field, spellings in FIELDS.items()}
    read, write = rng.choice(FUNCTIONS)
    extras = rng.sample(list(DOUBTFUL), rng.choice([0, 0, 1, 2]))
    rows, value = [], 0
    for at in range(rng.randint(1, 7)):
        writes = at == 0 or rng.random() < 0.5
        value += writes
        is_stale = not writes and rng.random() < 0.3
        row = {"process": at % 3, "f": write if writes else read, "value": value - is_stale}
        row.update(start=10 * at, end=10 * at + rng.choice([5, 15]))
        row.update({extra: rng.choice(DOUBTFUL[extra]) for extra in extras})
        rows.append({names.get(field, field): cell for field, cell in row.items()})
    return of_run(rows, rng.choice(RUN_PROBLEMS)) if rng.random() < 0.15 else rows


def meaning(results):
    fields = ("model", "spec", "verdict", "vacuous", "notes", "warnings", "problems", "summary", "error")
    return [{field: result.get(field) for field in fields} for result in results]


def test_every_kind_of_input_gets_the_answer_of_the_program(tmp_path):
    choices = {
        "strict": True,
        "require_ops": 4,
        "no_explain": True,
        "excerpt": True,
        "initial": 0,
        "nil_read": "any",
        "order": "time",
        "total_timeout": "1h",
    }
    path, seen = tmp_path / "history.jsonl", set()
    for seed in range(120):
        rng = random.Random(seed)
        rows = foreign_history(rng)
        options = {name: value for name, value in choices.items() if rng.random() < 0.25}
        models = rng.choice(["linearizable", "sequential,causal"])
        path.write_text("".join(json.dumps(row, separators=(",", ":")) + "\n" for row in rows))

        code, lines = program("check", "--format=jsonl", "-m", models, *arguments(options), path)
        expected = meaning(map(json.loads, lines.splitlines()))
        # A vacuous history satisfies the model, so only a problem makes its result false.
        passes = code == 0 or all(one["vacuous"] and not one["problems"] for one in expected)
        for history in (path, path.read_bytes(), rows):
            results = tribunal.check_all(history, models, name=str(path), **options)
            assert (meaning(results), bool(results)) == (expected, passes), (seed, history)
        for result in results:
            seen |= {result.verdict, *(one.kind for one in result.problems), "notes" if result.notes else ""}
    assert seen >= {"consistent", "violated", "error", "notes", "vacuous", "too-few-operations", "run-error"}


def test_every_option_of_the_program_is_taken(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    with pytest.raises(tribunal.UsageError, match="unexpected argument nonsense"):
        tribunal.check_all(STALE, nonsense=True)
    names = set(re.findall(r"^ {2,6}(?:-\w, )?--([a-z-]+)", program("check", "--help")[1], re.MULTILINE))
    assert len(names) > 30
    complaints = ""
    for name in names - {"help", "mapping"}:
        try:
            tribunal.check_all(STALE, **{name.replace("-", "_"): True})
        except tribunal.UsageError as error:
            complaints += f"{error}\n"
    assert "unexpected" not in complaints


def test_options_of_the_batch(tmp_path):
    runs = tmp_path / "runs"
    (runs / "deep").mkdir(parents=True)
    tribunal.History(STALE[3:]).save(runs / "deep/read.jsonl")
    batch = {"recursive": True, "checkpoint": tmp_path / "checkpoint", "report": tmp_path / "bug.md"}
    assert tribunal.check_all(runs, initial=2, **batch)[0].verdict == "violated"
    assert "--initial=2" in batch["report"].read_text("utf-8")
    assert tribunal.check_all(runs, initial_of='{"x":1}', allow="untested", **batch), (
        "other options are another run"
    )


def test_only_verdicts():
    result = tribunal.check(STALE, no_explain=True)
    assert (result.verdict, result.explanation) == ("violated", None)
    assert not any(one.explanation for one in tribunal.profile(STALE, no_explain=True).values())


def test_a_doubt_makes_a_result_false():
    refused = [
        {"process": 0, "f": "write", "value": 1, "outcome": "fail"},
        {"process": 0, "f": "read", "value": None},
    ]
    result = tribunal.check(refused, "causal")
    assert not result
    assert [warning["name"] for warning in result["warnings"]] == ["untested"]

    denied = tribunal.check(refused, "causal", allow=[])
    assert [problem.kind for problem in denied.problems] == ["denied-warning"]
    assert not tribunal.profile(refused)
    assert tribunal.check(refused, "causal", deny_warnings=True, allow=["no-overlap", "untested"])
    with pytest.raises(tribunal.UsageError, match="did you mean `untested`"):
        tribunal.check(refused, "causal", allow="untest")


def test_a_skipped_history_makes_results_false(tmp_path):
    (tmp_path / "run.hist").write_text("P1: W(x)1 R(x)1\n")
    (tmp_path / "more").mkdir()
    (tmp_path / "more/run.hist").write_text("P1: W(x)1 R(x)1\n")
    for check in (tribunal.check_all, tribunal.profile_all):
        assert not check(tmp_path)
        assert check(tmp_path, allow="skipped-files")


def test_a_profile_that_cannot_be_made_is_false():
    assert tribunal.profile_all([STALE, b"{ torn"]).answer == "error"
    assert not tribunal.profile_all([STALE, b"{ torn"])
    assert not tribunal.profile([])


def test_a_profile_with_a_problem_is_false():
    assert tribunal.profile(STALE, require_ops=4)
    assert [one.kind for one in tribunal.profile(STALE, require_ops=5).problems] == ["too-few-operations"]
    assert not tribunal.profile_all(STALE, require_ops=5)


def test_a_consistent_history_has_nothing_to_shrink():
    assert tribunal.shrink(STALE[:1]) is None
    assert tribunal.shrink(STALE[:1], strict=True) is None
    for problem in RUN_PROBLEMS:
        result = tribunal.check(of_run(STALE[:3], problem), allow=["untested", "incomplete-run"])
        # What an interrupted run recorded can still pass, if its warning is allowed.
        assert bool(result) == (problem == "run-incomplete")
        assert bool(result) == ("warning: it went wrong" in result.notes)

        assert tribunal.shrink(of_run(STALE[:3], problem), timeout=600) is None
        assert tribunal.shrink(of_run(STALE, problem)).operations
    with pytest.raises(tribunal.HistoryError):
        tribunal.shrink(tribunal.History())


def test_advice_names_keywords_that_work():
    history = [{"process": 0, "f": "read", "key": "x", "value": 7, "start": 1, "end": 2}]
    result = tribunal.check(history)
    assert "`initial=7` makes the history right" in " ".join(result.text.split())
    assert "--initial '7'" in " ".join(result.to_dict()["notes"])
    assert tribunal.check(history, initial=7).verdict == "consistent"


def test_an_error_names_keywords():
    history = [{"process": 0, "f": "read", "value": None, "rack": 1, "start": 1, "end": 2}]
    with pytest.raises(tribunal.HistoryError) as raised:
        tribunal.check(history, strict=True)
    assert "(`strict`)" in raised.value.message
    assert "the file or the dict of `mapping`" in raised.value.message
    assert "--" not in raised.value.message
