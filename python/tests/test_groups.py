"""Tables of many histories, and the functions for Spark and Dask."""

import json

import pandas
import polars
import pyarrow
import pytest

import tribunal
import tribunal.dask
from test_check import STALE

RUNS = pandas.DataFrame(
    [
        {**operation, "run": run, "rack": "a"}
        for run in (7, 8, 9)
        for operation in (STALE[:3] if run == 8 else STALE)
    ]
)


def test_a_row_for_each_group():
    shuffled = RUNS.sample(frac=1, random_state=3)
    for table in (shuffled, pyarrow.table(shuffled), polars.DataFrame(shuffled.to_dict("list"))):
        judged = tribunal.judge_groups(table, by="run").sort_by("run")
        assert judged.column_names[:3] == ["run", "verdict", "reason"]
        assert judged["run"].to_pylist() == [7, 8, 9]
        assert judged["verdict"].to_pylist() == ["violated", "consistent", "violated"]
        assert judged["operations"].to_pylist() == [4, 3, 4]
        evidence = judged["evidence"][0].as_py().encode()
        assert not tribunal.check(evidence), "it can be checked again anywhere"
        assert json.loads(judged["certificate"][2].as_py())


def test_groups_by_text_and_number_and_nothing():
    by_both = tribunal.judge_groups(RUNS, by=["key", "run"])
    assert [name for name in by_both.column_names if name in ("key", "run")] == ["key", "run"]
    assert len(by_both) == 3
    whole = tribunal.judge_groups(RUNS[RUNS["run"] == 7])
    assert whole["verdict"].to_pylist() == ["violated"]
    assert len(tribunal.judge_groups(RUNS[:0], by="run")) == 0
    with pytest.raises(tribunal.HistoryError, match="a column walk"):
        tribunal.judge_groups(RUNS, by="walk")
    wrong = tribunal.judge_groups(RUNS.assign(f=["drain", *RUNS["f"][1:]]), by="run")
    assert wrong["verdict"].to_pylist() == ["error", "consistent", "violated"]
    assert "drain" in wrong["reason"][0].as_py()


def test_groups_that_begin_in_different_batches():
    """Each batch has its own dictionary. Together they have more entries than the type of the codes can count."""
    names = [f"run {number}" for number in range(100)]
    batches, expected = [], []
    for first in (0, 2, 4):
        rows = [(code, row) for code in (first, first + 1) for row in (STALE if code % 3 else STALE[:3])]
        codes = pyarrow.array([code for code, _ in rows], pyarrow.int8())
        table = pyarrow.Table.from_pylist([row for _, row in rows])
        batches.append(table.append_column("run", pyarrow.DictionaryArray.from_arrays(codes, list(names))))
        expected += [(names[code], "violated" if code % 3 else "consistent") for code in (first, first + 1)]
    checked = tribunal.judge_groups(pyarrow.concat_tables(batches), by="run")
    assert [(row["run"], row["verdict"]) for row in checked.to_pylist()] == expected
    assert checked.schema.field("run").type == batches[0].schema.field("run").type


dask = pytest.importorskip("dask")


def frame(table, parts=3):
    import dask.dataframe as frames

    return frames.from_pandas(table, npartitions=parts)


@pytest.fixture(autouse=True)
def _synchronous():
    with dask.config.set(scheduler="synchronous", dataframe__shuffle__method="tasks"):
        yield


def test_dask_says_what_one_machine_says():
    trial = tribunal.dask.check(frame(RUNS), by="run")
    assert trial.verdict == "violated"
    assert trial.counts == {"violated": 2, "consistent": 1}
    assert trial.apart == ["run", "key"]
    assert {group["run"] for group in trial.groups} == {7, 9}
    assert "VIOLATED" in str(trial)
    assert tribunal.dask.check(frame(RUNS[RUNS["run"] == 8]), allow="untested")
    counter = pandas.DataFrame(
        [
            {"process": 0, "f": "inc", "key": "a", "value": 1, "start": 1, "end": 2},
            {"process": 1, "f": "read", "key": "b", "value": 0, "start": 3, "end": 4},
        ]
    )
    assert tribunal.dask.check(frame(counter, 1), allow="untested"), "a counter that is only read is one, too"


def test_one_tested_group_is_enough_for_a_table_but_not_for_other_files(tmp_path):
    tested = [STALE[0], {**STALE[1], "start": 11}]
    idle = {"untested": STALE[:3], "vacuous": STALE[:1]}
    for histories, code in ((idle, 4), ({**idle, "tested": tested}, 0)):
        table = pandas.DataFrame([{**row, "run": name} for name, rows in histories.items() for row in rows])
        for answered in (tribunal.check_all(table, by="run"), tribunal.dask.check(frame(table), by="run")):
            assert (answered.exit_code, bool(answered)) == (code, code == 0)

        for name, rows in histories.items():
            tribunal.History(rows).save(tmp_path / f"{name}.jsonl")
        assert tribunal.check_all(tmp_path).exit_code == 4

    assert not tribunal.check(idle["vacuous"])
    assert tribunal.check(idle["vacuous"], allow="vacuous")


@pytest.mark.parametrize("names", ["int64", "str", "category"])
def test_requirements_are_about_histories_and_not_their_keys(names):
    unread = {**STALE[0], "process": 2, "key": "y"}
    rows = [*({**one, "run": 1} for one in (*STALE[:3], unread)), {**unread, "run": 2}]
    runs = pandas.DataFrame(rows).astype({"run": names})
    for options in ({}, {"strict": True}, {"require_ops": 4}, {"require_ops": 5, "strict": True}):
        for table in (runs[:4], runs):
            results = tribunal.check_all(table, by="run", **options)
            trial = tribunal.dask.check(frame(table), by="run", **options)
            assert (trial.verdict, trial.groups, bool(trial)) == ("consistent", [], bool(results))
            assert [one.kind for one in trial.problems] == [
                one.kind for result in results for one in result.problems
            ]
            passes = [bool(result) for result in results]
            assert tribunal.judge_groups(table, by="run", **options)["reason"].is_null().to_pylist() == passes
            assert list(results.to_pandas()["reason"].isna()) == passes


def test_what_can_neither_be_split_nor_held_is_refused(monkeypatch):
    run = RUNS[RUNS["run"] == 8]
    assert tribunal.dask.check(frame(run), "causal", allow="untested")
    assert tribunal.dask.check(frame(RUNS), "causal", by="run").apart == ["run"]
    with pytest.raises(tribunal.UsageError, match="linearizable"):
        tribunal.dask.check(frame(RUNS), "linearisble", by="run")

    monkeypatch.setattr("tribunal._cluster.engine.PART", 2)
    monkeypatch.setattr("tribunal.dask._capacity", lambda: (2, 1))
    with pytest.raises(tribunal.UsageError, match=r"causal is about all objects together.*GB of memory"):
        tribunal.dask.check(frame(run), "causal")
    with pytest.raises(tribunal.UsageError, match="times"):
        tribunal.dask.check(frame(run.drop(columns=["start", "end"])))
    with pytest.raises(tribunal.UsageError, match="a transaction, or an operation"):
        tribunal.dask.check(frame(run.assign(f="txn", value='[["w","x",1]]', key=None)))


def test_skewed_keys_are_named(monkeypatch):
    monkeypatch.setattr("tribunal._cluster.driver.SMALL", 1)
    monkeypatch.setattr("tribunal.dask._capacity", lambda: (2, None))
    run = RUNS[RUNS["run"] == 8]
    many = pandas.concat([run.assign(key=key, process=run["process"] + ord(key) * 10) for key in "abc"])
    large = pandas.DataFrame(tribunal.generate(50)).assign(key="large", run=8)
    trial = tribunal.dask.check(frame(pandas.concat([many, large])), by="run")
    assert trial.verdict == "consistent"
    assert trial.skewed == [{"run": 8, "key": "large", "operations": 50}]
    assert sum(trial.counts.values()) == 4
    assert 'skewed: run=8, key="large": 50 operations' in str(trial)


def test_local_models_are_local():
    """A history satisfies such a model if and only if its part on each key does."""
    local = [
        "linearizable",
        "cache",
        "slow",
        "monotonic-reads",
        "read-your-writes",
        "mr+ryw",
        "k-atomic=2",
        "delta-atomic=9",
    ]
    for seed in range(20):
        history = tribunal.generate(30, keys=3, processes=4, seed=seed)
        reads = [operation for operation in history if operation["f"] == "read"]
        reads[0]["value"], reads[-1]["value"] = reads[-1]["value"], reads[0]["value"]
        keys = {operation["key"] for operation in history}
        parts = [[operation for operation in history if operation["key"] == key] for key in keys]
        for model in local:
            apart = all(tribunal.check(part, model).verdict != "violated" for part in parts)
            assert (tribunal.check(history, model).verdict != "violated") == apart, (seed, model)


def test_a_cluster_reports_a_violated_pair():
    steps = [(0, "write", "x", 1), (0, "write", "x", 2), (0, "write", "y", 3)]
    steps += [(1, "read", "y", 3), (1, "read", "x", 1)]
    names = ("process", "f", "key", "value")
    rows = [dict(zip(names, step), run=1, start=at, end=at) for at, step in enumerate(steps)]

    trial = tribunal.dask.check(frame(pandas.DataFrame(rows)), "monotonic-writes", by="run")
    assert not trial
    assert [problem.kind for problem in trial.problems] == ["violated-pair"]
