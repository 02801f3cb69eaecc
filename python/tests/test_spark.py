"""Spark, on this machine: `pytest -m heavy`."""

import os
import random
import subprocess
import sys
import uuid
from functools import reduce
from pathlib import Path

import pandas
import pytest

import drawn_runs
import tables
import tribunal
import tribunal.spark
from test_cluster import operation, saved
from test_groups import RUNS
from tribunal._cluster import driver, engine, spark_plan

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
    run = df.filter("run = 8")
    assert repr(tribunal.spark.check(run)) == "<Trial linearizable: inconclusive>"
    assert tribunal.spark.check(run, allow="untested")
    assert not tribunal.spark.check(run, by="run", require_ops=4, allow="untested")
    assert tribunal.spark.check(run, "causal", allow="untested")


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
        assert tribunal.spark.check(f"{mounted(spark, tmp_path)}/{{{names}}}.parquet").verdict == "violated"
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


def mounted(spark, folder):
    """Name a folder on a file system of Hadoop, which Python cannot open."""
    table = f"m{uuid.uuid4().hex}"
    spark.conf.set(f"fs.viewfs.mounttable.{table}.link./data", folder.as_uri())
    return f"viewfs://{table}/data"


def test_a_path_means_the_same_on_every_file_system(spark, way, tmp_path):
    remote = mounted(spark, tmp_path)
    for seed, pattern in enumerate(tables.PATTERNS):
        rows = tables.in_folders(seed, tmp_path / "outcome=fail" / str(seed))
        for start in (remote, f"file:{tmp_path}"):
            tables.assert_same_keys(tribunal.spark.check(f"{start}/outcome=fail/{seed}{pattern}"), rows)


def test_random_tables_on_a_file_system_of_hadoop(spark, tmp_path):
    remote = mounted(spark, tmp_path)
    for case in map(tables.drawn, range(3000, 3000 + len(tables.seeds(30)))):
        case.save(tmp_path / str(case.seed))
        trial = tribunal.spark.check(f"{remote}/{case.seed}", case.model, by=case.by, **case.options)
        tables.assert_same(case, trial, tables.alone(case))


def test_files_that_spark_cannot_read_are_named(spark, tmp_path):
    remote = mounted(spark, tmp_path)
    with pytest.raises(FileNotFoundError):
        tribunal.spark.check(f"{remote}/*.parquet")
    saved([operation(0, "read", "x", None, 0, 1)], tmp_path / "a.parquet")
    (tmp_path / "b.csv").write_text("process,f\n")
    with pytest.warns(RuntimeWarning, match=r"b\.csv"):
        assert tribunal.spark.check(remote).operations == 1
    # The file has the schema of the other one, or is the only one of its scan.
    for value in (None, 7):
        saved([operation(0, "read", "x", value, 2, 3)], tmp_path / "c.parquet._COPYING_")
        with pytest.raises(tribunal.HistoryError, match="COPYING"):
            tribunal.spark.check(f"{remote}/*.parquet*")


@pytest.fixture
def steps(spark, tmp_path):
    """Reads a client's calls, which are correct only in the order of their files. Later files are larger."""
    calls = [{"process": 0, "f": f, "key": "x", "value": at} for at in range(40) for f in ("write", "read")]
    calls = [{**call, "step": at, "run": 1} for at, call in enumerate(calls)]
    for number, (first, end) in enumerate([(0, 1), (1, 21), (21, 80)], 9):
        saved(calls[first:end], tmp_path / "a b" / f"{number}.parquet")
    return spark.read.parquet(str(tmp_path / "a b"))


def queried(frame, query="select * from {}"):
    name = f"v{uuid.uuid4().hex}"
    frame.createTempView(name)
    return frame.sparkSession.sql(query.format(name))


def test_a_frame_keeps_the_order_of_its_files(steps, way):
    for frame in (
        queried(queried(steps.alias("a")), "select * from (select * from {} where step >= 0) b"),
        steps.hint("broadcast").withColumn("_metadata", steps.run).withColumnRenamed("step", "a.b`c"),
        steps.repartition(3).orderBy("step").limit(70),
        steps.orderBy("step").drop("step"),
        steps.orderBy(steps.step * 2),
        steps.repartition("run").sortWithinPartitions("step"),
        steps.sparkSession.createDataFrame(steps.orderBy("step").toArrow()).limit(70),
    ):
        assert tribunal.spark.check(frame, "causal", by="run").verdict == "consistent"


def test_a_frame_that_has_lost_its_order_is_refused_if_that_decides(steps, way):
    from pyspark.sql.functions import monotonically_increasing_id, rand

    timed = steps.selectExpr("*", "2 * step as start", "2 * step + 1 as end")
    for mix in (
        lambda frame: frame.limit(100),
        lambda frame: frame.repartition(3),
        lambda frame: frame.coalesce(1),
        lambda frame: frame.distinct(),
        lambda frame: frame.join(frame.select("value").distinct(), "value"),
        lambda frame: frame.filter("f = 'read'").union(frame.filter("f = 'write'")),
        lambda frame: frame.orderBy("value"),
        lambda frame: frame.orderBy((frame.step / 2).cast("int")),
        lambda frame: frame.withColumn("a", frame.value).orderBy("a").withColumn("a", frame.step),
        lambda frame: frame.orderBy(rand(1)),
        lambda frame: frame.orderBy(monotonically_increasing_id()),
        lambda frame: frame.localCheckpoint(),
        lambda frame: queried(frame, "with a as (select * from {}) select * from a"),
    ):
        with pytest.raises(tribunal.UsageError, match="order of the rows"):
            tribunal.spark.check(mix(steps), "causal")
        assert tribunal.spark.check(mix(timed), "causal").verdict == "consistent"


#: Queries after which a frame in the order of its column `step` still has it.
KEEPING = [
    "select * from {0} where value >= 0",
    "select * except (value), value + 0 as value from {0}",
    "select * from {0} where step <= (select max(step) from {0})",
    "select t.* from {0} t lateral view explode(array(1)) v as one",
    "select * from {0} tablesample (90 percent)",
    "select * from {0} order by step",
    "select * from (select * from {0} where value in (select value from {0})) order by step",
]
#: Queries after which that depends on the plan.
OTHERS = [
    "select * from {0} where value in (select value from {0} where f = 'read')",
    "select * from {0} where (value, f) not in (select value + 99, f from {0})",
    "select * from {0} where step < 0 or value in (select value from {0})",
    "select * from {0} a where exists (select 1 from {0} b where b.value = a.value)",
    "select * from {0} a where not exists (select 1 from {0} b where b.value = a.value + 99)",
    "select * from {0} a where step <= (select max(step) from {0} b where b.value = a.value)",
    "select * except (run), (select max(run) from {0} b where b.value = a.value) as run from {0} a",
    "select * except (run), int(value in (select value from {0})) as run from {0}",
    "select a.* from {0} a, lateral (select max(step) from {0} b where b.value = a.value)",
    "select * except (n) from (select *, count(*) over (partition by value) as n from {0}) where n > 0",
    "with a as (select * from {0}) select * from a",
    "with a as (select * from {0} where rand() < value + 1) "
    "select * from a where step < 40 union all select * from a where step >= 40",
    "select * from {0} where step < 40 union all select * from {0} where step >= 40",
    "select * from {0} intersect select * from {0}",
    "select * from {0} limit 70",
    "select * from {0} offset 4",
    "select /*+ repartition(1) */ * from {0}",
    "select /*+ coalesce(1) */ * from {0}",
    "select /*+ rebalance */ * from {0}",
    "select * from {0} sort by step",
    "select * from {0} distribute by run sort by step",
]


@pytest.fixture
def shuffling(spark):
    """Plans as for large tables, which are neither broadcast nor gathered in one partition."""
    settings = {
        "spark.sql.autoBroadcastJoinThreshold": "-1",
        "spark.sql.adaptive.coalescePartitions.enabled": "false",
    }
    for name, value in settings.items():
        spark.conf.set(name, value)
    yield
    for name in settings:
        spark.conf.unset(name)
    spark.catalog.clearCache()


def steps_as_read(frame):
    """The column `step` in the order that a check would see, or `None` if the frame counts as unordered."""
    disorder = tribunal.spark._disorder(frame, ["run"], {})
    if disorder is None or disorder.sorted_by == ("step",):
        return frame.toArrow()["step"].to_pylist()

    scan = spark_plan.scan_of(frame)
    if scan is None:
        return None
    df, layout = tribunal.spark._source(scan, tribunal.spark._Layout(frame.columns), True)
    chunks = tribunal.spark._chunks(df.toArrow().to_batches(), layout, 0, engine.PART)
    return [
        step for _, table in sorted(chunks, key=lambda chunk: chunk[0]) for step in table["step"].to_pylist()
    ]


@pytest.mark.usefixtures("shuffling")
def test_only_a_plan_that_keeps_the_order_is_trusted(spark, steps, tmp_path):
    rows = steps.orderBy("step").toArrow()
    one_file = spark.read.parquet(str(saved(rows.to_pylist(), tmp_path / "one.parquet")))
    sources = [one_file, steps, spark.createDataFrame(rows), steps.orderBy("step")]

    for query in KEEPING:
        for source in sources[:2]:
            assert (read := steps_as_read(queried(source, query))), query
            assert read == sorted(read), query

    draw = random.Random(0)
    plans = [(one_file, [query]) for query in OTHERS]
    plans += [(draw.choice(sources), draw.sample(KEEPING + OTHERS, 2)) for _ in tables.seeds(20)]
    for source, queries in plans:
        read = steps_as_read(reduce(queried, queries, source))
        assert read is None or read == sorted(read), (sources.index(source), queries)


@pytest.mark.usefixtures("shuffling")
def test_a_subquery_is_not_blamed_on_the_history(steps):
    # The optimiser moves a filter below a sort, but not into the cache.
    for frame in (steps, steps.orderBy("step").persist()):
        with pytest.raises(tribunal.UsageError, match="subquery"):
            tribunal.spark.check(queried(frame, OTHERS[0]), "causal")
    assert tribunal.spark.check(queried(steps, KEEPING[-1]), "causal").verdict == "consistent"


def test_a_sorted_frame_has_the_same_partitions_in_each_pass(spark, request):
    """Spark samples for their borders, and would otherwise merge partitions as small as these."""
    merges = "spark.sql.adaptive.coalescePartitions.enabled"
    spark.conf.set(merges, "false")
    request.addfinalizer(lambda: spark.conf.unset(merges))
    cells = ["id as step", "0 as process", "if(id % 2 = 0, 'write', 'read') as f", "id div 2 as value"]
    frame = spark.range(6000).selectExpr(*cells).repartition(3).orderBy("step")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(tribunal.spark, "_FEW", -1)
        patch.setattr(tribunal.spark, "_HERE", -1)
        assert tribunal.spark.check(frame, "causal").verdict == "consistent"


def test_a_persisted_frame_is_computed_again_only_for_its_order(spark, steps, way):
    from pyspark.sql.functions import udf

    calls = spark.sparkContext.accumulator(0)
    counted = steps.withColumn("value", udf(lambda value: calls.add(1) or value, "long")("value"))
    timed = counted.selectExpr("*", "2 * step as start", "2 * step + 1 as end").persist()
    assert timed.count() == calls.value == 80
    for frame in (timed, queried(timed).filter("step < 70")):
        assert tribunal.spark.check(frame, "causal").verdict == "consistent"
    assert calls.value == 80

    assert tribunal.spark.check(counted.persist(), "causal").verdict == "consistent"
    with pytest.raises(tribunal.UsageError, match="order of the rows"):
        tribunal.spark.check(steps.selectExpr("*", "uuid() as id").persist(), "causal")
    spark.catalog.clearCache()


@pytest.mark.parametrize("name", ["req.key", "a`b", "a b,c", "*", "file", "_0", "_metadata"])
def test_any_name_of_a_column(spark, way, name, tmp_path):
    for number, f in enumerate(["write", "read"]):
        row = {
            "process": 0,
            "f": f,
            name: f"k{number}",
            "value": 1,
            "start": 2 * number,
            "end": 2 * number + 1,
        }
        saved([row], tmp_path / f"{number}.parquet")
    frame = spark.read.parquet(str(tmp_path))
    for source in (mounted(spark, tmp_path), frame, frame.repartition(2)):
        trial = tribunal.spark.check(source, by=name)
        assert [group[name] for group in trial.violated] == ["k1"]


def test_the_drawn_runs(spark):
    for run in drawn_runs.runs():
        trial = tribunal.spark.check(
            spark.createDataFrame(drawn_runs.as_table(run)), **drawn_runs.options(run)
        )
        drawn_runs.assert_as_expected(run, trial, trial.warnings)
