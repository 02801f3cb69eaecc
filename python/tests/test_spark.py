"""Spark, on this machine: `pytest -m heavy`."""

import os
import subprocess
import sys
from pathlib import Path

import pandas
import pytest

import tables
import tribunal
import tribunal.spark
from test_cluster import operation, saved
from test_groups import RUNS
from tribunal._cluster import driver, engine

pytestmark = pytest.mark.heavy
pytest.importorskip("pyspark")


def started(master):
    """One process has one session at a time, and it lives until a test needs another master."""
    from pyspark.sql import SparkSession

    running = SparkSession.getActiveSession()
    if running is not None and running.sparkContext.master != master:
        running.stop()
    return tribunal.spark.session(master, spark_ui_enabled=False, spark_sql_shuffle_partitions=4)


@pytest.fixture(scope="module", autouse=True)
def _on_loopback():
    from pyspark.sql import SparkSession

    with pytest.MonkeyPatch.context() as patch:
        patch.setenv("SPARK_LOCAL_IP", "127.0.0.1")
        yield
    if SparkSession.getActiveSession() is not None:
        SparkSession.getActiveSession().stop()


@pytest.fixture
def spark():
    return started("local[2]")


@pytest.fixture(params=["brought here", "judged by workers"])
def way(request, monkeypatch):
    """Take small tables both ways."""
    if request.param == "judged by workers":
        monkeypatch.setattr(tribunal.spark, "_FEW", -1)
        monkeypatch.setattr(tribunal.spark, "_HERE", -1)
    return request.param


def test_spark_says_what_one_machine_says(spark, way):
    df = spark.createDataFrame(RUNS)
    trial = tribunal.spark.check(df, by="run")
    assert trial.counts == {"violated": 2, "consistent": 1}
    assert trial.apart == ["run", "key"]
    assert "VIOLATED" in str(trial)
    assert tribunal.spark.check(df.filter("run = 8"))
    assert not tribunal.spark.check(df.filter("run = 8"), by="run", require_ops=4)
    assert tribunal.spark.check(df.filter("run = 8"), "causal")


def test_the_function_is_what_apply_in_arrow_takes(spark):
    import functools

    df = spark.createDataFrame(RUNS)
    judge = functools.partial(tribunal.judge_groups, by=["run"])
    judged = df.groupBy("run").applyInArrow(lambda table: judge(table), tribunal.spark.schema(df, "run"))
    told = {row["run"]: row["verdict"] for row in judged.collect()}
    assert told == {7: "violated", 8: "consistent", 9: "violated"}


def test_random_traces(spark, way):
    runs = [
        pandas.DataFrame(tribunal.generate(200, keys=4, seed=seed)).assign(run=seed) for seed in range(20)
    ]
    assert tribunal.spark.check(spark.createDataFrame(pandas.concat(runs)), by="run").counts == {
        "consistent": 80
    }


def test_files_and_shuffled_events(spark, way, tmp_path):
    calls = [
        {"run": run, "index": 2 * at + (kind == "ok"), "process": 0, "type": kind, "f": f, "value": value}
        for run, seen in ((1, 5), (2, 4))
        for at, (f, value) in enumerate([("write", 4), ("write", 5), ("read", seen)])
        for kind in ("invoke", "ok")
    ]
    # See test_docs.py for why the file is not compressed.
    events = pandas.DataFrame(calls).sample(frac=1, random_state=3)
    events.to_parquet(tmp_path / "events.parquet", compression=None)
    trial = tribunal.spark.check(tmp_path / "events.parquet", "sequential", by="run")
    assert trial.counts == {"violated": 1, "consistent": 1}
    assert [group["run"] for group in trial.violated] == [2]
    nothing = spark.read.parquet(str(tmp_path)).filter("run = 3")
    assert tribunal.spark.check(nothing, by="run").verdict == "inapplicable"


def test_rows_keep_the_order_of_their_files(spark, way, tmp_path):
    """Only that order tells the calls of one tick apart, and Spark reads the larger file first."""
    saved([operation(0, "write", "x", 1, 0, 0)], tmp_path / "9.parquet")
    saved([operation(0, "read", "x", 1, at, at) for at in range(200)], tmp_path / "10.parquet")
    frame = spark.read.parquet(str(tmp_path))
    for source in (tmp_path, f"{tmp_path}/{{9,10}}.parquet", frame.filter("process = 0")):
        assert tribunal.spark.check(source, "causal").verdict == "consistent"

    # Now the write is the last row, although it has the first time.
    reordered = tribunal.spark.check(frame.orderBy("f"), "causal")
    assert reordered.verdict == "error"
    assert "the order of the lines" in str(reordered)


def test_sparks_own_reader_keeps_nanoseconds_and_all_columns(spark, tmp_path):
    times = [tables.timestamp(at) for at in range(4)]
    saved([operation(0, "write", "x", 1, *times[:2])], tmp_path / "a.parquet")
    saved([operation(0, "write", "x", 2, *times[2:], outcome="fail")], tmp_path / "b.parquet")
    saved([operation(1, "read", "x", 2, *times[2:])], tmp_path / "c.parquet")
    saved([operation(1, "write", "x", 3, *times[2:])], tmp_path / "d.parquet")
    saved([operation(2, "read", "x", 3, *times[:2])], tmp_path / "e.parquet")
    for names in ("a,b,c", "d,e"):
        assert tribunal.spark.check(f"{tmp_path}/{{{names}}}.parquet").verdict == "violated"
    assert spark.conf.get("spark.sql.legacy.parquet.nanosAsLong") == "false"


@pytest.mark.parametrize("master", ["local[2]", "local-cluster[2,1,1024]"])
def test_a_worker_that_dies_costs_no_result(master, monkeypatch, tmp_path):
    started(master)
    monkeypatch.setattr(tribunal.spark, "_FEW", -1)
    monkeypatch.setattr(engine, "PART", 200)
    monkeypatch.setattr(driver, "Stage", tables.dying_once("check_part", tmp_path / "died"))
    history = tribunal.generate(600, keys=8, seed=1, violation="stale-read")
    trial = tribunal.spark.check(saved(history, tmp_path / "a.parquet"))
    assert (tmp_path / "died").exists()
    assert (trial.counts, trial.operations) == ({"violated": 1, "consistent": 7}, len(history))


def test_random_tables_on_executors(monkeypatch, tmp_path):
    spark = started("local-cluster[2,1,1024]")
    monkeypatch.setattr(engine, "PART", 20)
    for case in map(tables.drawn, range(2000, 2016)):
        source = case.save(tmp_path / str(case.seed))
        if case.seed % 2 and "other times" not in case.features:
            source = spark.createDataFrame(tables.as_table(case.rows))
        trial = tribunal.spark.check(source, case.model, by=case.by, **case.options)
        tables.assert_same(case, trial, tables.alone(case))


SUBMITTED = """
import tribunal.spark
print(tribunal.spark.check("a.parquet").verdict)
context = tribunal.spark.session().sparkContext
print(context.master, context.appName, bool(context.statusTracker().getJobIdsForGroup()))
"""


def test_a_submitted_job_runs_on_its_cluster(tmp_path):
    saved(tribunal.generate(10), tmp_path / "a.parquet")
    (tmp_path / "job.py").write_text(SUBMITTED)
    submit = [Path(sys.executable).with_name("spark-submit"), "--conf", "spark.ui.enabled=false"]
    printed = subprocess.check_output(
        [*submit, "--master", "local-cluster[1,1,1024]", "--name", "nightly", "job.py"],
        cwd=tmp_path,
        env={**os.environ, "PYSPARK_PYTHON": sys.executable},
        text=True,
    )
    assert {"consistent", "local-cluster[1,1,1024] nightly True"} <= {*printed.splitlines()}


@pytest.mark.parametrize("written", ["", " ", "NULL"])
def test_a_string_is_not_null(spark, way, written, tmp_path):
    rows = [operation(0, "write", "x", written, 0, 1), operation(1, "read", "x", None, 2, 3)]
    path = str(saved(rows, tmp_path / "a.parquet"))
    assert tribunal.spark.check(path).verdict == "violated"
    assert tribunal.spark.check(spark.read.parquet(path)).verdict == "violated"
