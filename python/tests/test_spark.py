"""Spark, on this machine: `pytest -m heavy`."""

import pandas
import pytest

import tribunal
from test_groups import RUNS

pytestmark = pytest.mark.heavy
pytest.importorskip("pyspark")


@pytest.fixture(scope="module")
def spark():
    import tribunal.spark

    session = tribunal.spark.session("local[2]", spark_ui_enabled=False, spark_sql_shuffle_partitions=4)
    yield session
    session.stop()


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
    with pytest.raises(tribunal.UsageError, match="causal is about all"):
        tribunal.spark.check(df, "causal")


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
