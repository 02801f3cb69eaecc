"""A cluster says what one machine says. These tests use Dask in this process, with parts of a few rows."""

import random
import re
from collections import Counter
from pathlib import Path

import pandas
import pyarrow
import pyarrow.parquet
import pytest

import tables
import tribunal
import tribunal.dask
from tribunal._cluster import driver, engine
from tribunal._cluster.order import Disorder

dask = pytest.importorskip("dask")
frames = pytest.importorskip("dask.dataframe")


@pytest.fixture(autouse=True)
def _small_parts(monkeypatch):
    monkeypatch.setattr(engine, "PART", 3)
    with dask.config.set(scheduler="synchronous"):
        yield


@pytest.fixture
def small_workers(monkeypatch):
    """No history of more than one part fits a worker."""
    monkeypatch.setattr(tribunal.dask, "_capacity", lambda: (2, 1))


def operation(process, f, key, value, start, end, **others):
    return dict(process=process, f=f, key=key, value=value, start=start, end=end, **others)


def saved(rows, path):
    path.parent.mkdir(parents=True, exist_ok=True)
    pyarrow.parquet.write_table(tables.as_table(rows), path, compression=None)
    return path


@pytest.mark.filterwarnings("ignore:column .* holds floats")
def test_random_tables(monkeypatch, tmp_path):
    seen = Counter()
    for seed in tables.seeds(300):
        case = tables.drawn(seed)
        monkeypatch.setattr(engine, "PART", random.Random(seed).choice([7, 20, 1000]))
        whole = tables.as_table(case.rows)
        if seed % 3:
            source = case.save(tmp_path / str(seed))
        else:
            whole = whole.to_pandas()
            source = frames.from_pandas(whole, npartitions=3)

        trial = tribunal.dask.check(source, case.model, by=case.by, **case.options)
        tables.assert_same(case, trial, tables.alone(case, whole))
        seen.update([trial.verdict, *(warning["name"] for warning in trial.warnings)])
    assert (
        min(seen[name] for name in ("consistent", "violated", "untested", "no-overlap", "unread-writes")) > 5
    )


#: For each reason of a refusal, the features of which a table must have one.
REFUSALS = {
    "versions that are not sparse": {"versions"},
    "clock error": {"clock error"},
    "weaker level": {"levels"},
    "the clock does not show": {"coarse clock", "store buffers", "overlap"},
    "in one notation|written in different ways": {"other times"},
    "different data types|different meanings|a part of it has an error": {
        *tables.TYPES,
        "unused column",
        "versions",
    }
    - {"register"},
    "a length of time|show their order|one index": {"events"},
}


def test_random_tables_that_fit_no_worker(monkeypatch):
    """Nothing is checked whole here, so each answer is that of the split."""
    outcomes = Counter()
    for seed in tables.seeds(600):
        case = tables.drawn(seed)
        monkeypatch.setattr(engine, "PART", random.Random(seed).choice([3, 7, 20]))
        table = tables.as_table(case.rows)
        chunks = [engine.Chunk((first,), table.slice(first, 11)) for first in range(0, len(table), 11)]
        workers = engine.InProcess(table.column_names, chunks, is_frame=False)
        workers.memory = 1
        results = tables.alone(case)

        try:
            trial = driver.check(workers, case.model, case.by, case.options)
        except tribunal.UsageError as refusal:
            assert_justified(case, str(refusal), results)
            outcomes["refused"] += 1
            continue
        about = tables.assert_same_verdict(case, trial, results)
        names = {warning["name"] for result in results for warning in result.get("warnings", ())}
        # A part of three rows has too few values to show the role of a column.
        given = {warning["name"] for warning in trial.warnings}
        assert names - given <= {"unused-input"}, about
        assert given - names <= {"unused-input", "assumption", "coarse-clock"}, about
        outcomes[trial.verdict] += 1
    assert outcomes["consistent"] > outcomes["refused"]
    assert outcomes["violated"] > 50


def assert_justified(case, refusal, results):
    if case.model in tables.OTHERS or "at_most" in case.options or any(one.error for one in results):
        return
    causes = [features for reason, features in REFUSALS.items() if re.search(reason, refusal)]
    assert case.features & set().union(*causes), (case.seed, case.features, refusal)


def test_calls_that_touch_join_keys_only_in_a_cycle(small_workers, tmp_path):
    chain = [operation(0, "write", "a", 1, 0, 5), operation(0, "read", "b", None, 5, 9)]
    chain += [operation(1, "write", "b", 2, 0, 5)]
    path = saved([*chain, operation(1, "read", "c", None, 5, 9)], tmp_path / "chain")
    assert tribunal.dask.check(path, allow="untested")

    cycle = [*chain, operation(1, "read", "a", None, 5, 9)]
    assert tribunal.check(cycle).verdict == "violated"
    with pytest.raises(
        tribunal.UsageError, match=r"rows (1 and 2|3 and 4) are on different keys.*GB of memory"
    ):
        tribunal.dask.check(saved(cycle, tmp_path / "cycle"))

    stale = tribunal.dask.check(saved([*cycle, operation(2, "read", "a", None, 20, 21)], tmp_path / "stale"))
    assert [group["key"] for group in stale.violated] == ["a"]


def test_one_key_tests_a_model_for_all(small_workers, tmp_path):
    unread = [operation(at, "write", f"k{at}", at, 0, 9) for at in range(8)]
    for key, value, expected in (("k0", 0, []), ("other", None, ["untested"])):
        path = saved([*unread, operation(9, "read", key, value, 10, 11)], tmp_path / key)
        trial = tribunal.dask.check(path, deny_warnings=True)
        assert [warning["name"] for warning in trial.warnings] == expected
        assert bool(trial) == (not expected)
    assert "warning: [untested]" in str(trial)


def test_the_reads_of_all_keys_decide_whether_values_are_few(small_workers, tmp_path):
    """No key has enough reads for the warning by itself."""
    for repeating, expected in ((6, True), (3, False)):
        rows = []
        for at in range(8 * 16):
            key, turn = divmod(at, 16)
            value = turn // 2 % (2 if key < repeating else 8)
            rows.append(operation(0, "read" if turn % 2 else "write", f"k{key}", value, 2 * at, 2 * at + 1))
        trial = tribunal.dask.check(saved(rows, tmp_path / str(repeating)), "cache")
        assert ("few-values" in [warning["name"] for warning in trial.warnings]) == expected


@pytest.mark.parametrize("mark", ["index", "time"])
@pytest.mark.parametrize("memory", [None, 1])
def test_events_that_have_lost_their_order(mark, memory, monkeypatch, tmp_path):
    monkeypatch.setattr(tribunal.dask, "_capacity", lambda: (2, memory))
    steps = [
        (f, key, value)
        for key, seen in ("a2", "b1")
        for f, value in (("write", 1), ("write", 2), ("read", int(seen)))
    ]
    events = [
        {"process": 0, "type": kind, "f": f, "key": key, "value": value}
        for f, key, value in steps
        for kind in ("invoke", "ok")
    ]
    events = [{**event, mark: at} for at, event in enumerate(events)]
    for seed in range(5):
        random.Random(seed).shuffle(events)
        trial = tribunal.dask.check(saved(events, tmp_path / "events"))
        assert (trial.counts, trial.violated[0]["key"]) == ({"violated": 1, "consistent": 1}, "b")


def test_files_with_other_types_and_folders_that_are_columns(tmp_path):
    large = (1 << 60) + 1
    for run, seen in ((1, large), (2, large + 1)):
        folder = tmp_path / "day=9" / f"run={run}"
        saved([operation(0, "write", 7, 0.5, 0, 1)], folder / "1.parquet")
        saved([operation(0, "write", 7, large, 2, 3)], folder / "2.parquet")
        saved([operation(1, "read", "7", str(seen), 4, 5)], folder / "3")
        (folder / "_SUCCESS").touch()

    for path in (tmp_path / "day=9", f"{tmp_path}/day=9/*/*", f"file://{tmp_path}/day=9"):
        trial = tribunal.dask.check(path, by="run")
        assert (trial.operations, [group["run"] for group in trial.violated]) == (6, [2])


def test_files_that_are_not_read_are_named(tmp_path):
    with pytest.raises(FileNotFoundError):
        tribunal.dask.check(tmp_path)
    whole = saved([operation(0, "read", "x", None, 0, 1)], tmp_path / "a.parquet")
    (tmp_path / "b.csv").write_text("process,f\n")
    with pytest.warns(RuntimeWarning, match=r"b\.csv"):
        tribunal.dask.check(tmp_path)
    (tmp_path / "c.parquet").write_bytes(whole.read_bytes()[:-9])
    with pytest.raises(tribunal.HistoryError, match=r"c\.parquet"):
        tribunal.dask.check(f"{tmp_path}/*.parquet")


def test_files_of_another_file_system(tmp_path):
    import fsspec

    rows = [operation(0, "write", "x", 1, 0, 1), operation(1, "read", "x", None, 2, 3)]
    fsspec.filesystem("memory").pipe("/traces/a.parquet", saved(rows, tmp_path / "a").read_bytes())
    for path in ("memory://traces", "memory://traces/*.parquet"):
        assert tribunal.dask.check(path).verdict == "violated"


@pytest.mark.parametrize(("written", "seen"), [("", None), ("7", 7)])
def test_a_cell_means_the_same_in_every_partition(written, seen):
    rows = [operation(0, "write", "x", written, 0, 1), operation(1, "read", "x", seen, 2, 3)]
    frame = pandas.DataFrame(rows)
    assert tribunal.check(frame).verdict == "violated"
    with dask.config.set({"dataframe.convert-string": False}):
        assert tribunal.dask.check(frames.from_pandas(frame, npartitions=2)).verdict == "violated"


def test_a_frame_that_changes_between_passes_is_refused():
    frame = pandas.DataFrame(tribunal.generate(20, keys=2))
    lengths = iter(range(20, 0, -1))
    changing = frames.from_delayed([dask.delayed(lambda: frame[: next(lengths)])()], meta=frame[:0])
    with pytest.raises(tribunal.TribunalError, match="persist"):
        tribunal.dask.check(changing)


@pytest.mark.parametrize("pattern", tables.PATTERNS)
def test_a_path_means_the_same_on_every_file_system(pattern, monkeypatch, tmp_path):
    import fsspec

    monkeypatch.setattr(engine, "PART", 1000)
    monkeypatch.chdir(tmp_path)
    for seed in range(3):
        root = tmp_path / "outcome=fail" / str(seed)
        rows = tables.in_folders(seed + 10 * len(pattern), root)
        for file in filter(Path.is_file, root.rglob("*")):
            fsspec.filesystem("memory").pipe_file(str(file), file.read_bytes())
        for start in (root, f"file:{root}", f"file://{root}", f"memory://{root}", root.relative_to(tmp_path)):
            tables.assert_same_keys(tribunal.dask.check(f"{start}{pattern}"), rows)


def test_a_name_may_look_like_a_pattern(tmp_path):
    saved([operation(0, "read", "x", 7, 0, 1)], tmp_path / "{a,b}" / "[c].parquet")
    saved([operation(0, "read", "x", None, 0, 1)], tmp_path / "a" / "c.parquet")
    for name in ("{a,b}", "{a,b}/[c].parquet", "{a,b}/*", "*/\\[c].parquet"):
        assert tribunal.dask.check(f"{tmp_path}/{name}").verdict == "violated"
    assert tribunal.dask.check(f"{tmp_path}/{{a,b}}/c.parquet").verdict == "consistent"
    with pytest.raises(FileNotFoundError):
        tribunal.dask.check(f"{tmp_path}/{{a,b")


def test_random_tables_that_have_lost_their_order(monkeypatch):
    """Each gets the verdict of its own order, or is refused."""
    outcomes = Counter()
    for seed in tables.seeds(400):
        case = tables.drawn(seed)
        monkeypatch.setattr(engine, "PART", random.Random(seed).choice([20, 1000]))
        table = tables.as_table(case.rows)
        mixed = table.take(random.Random(seed).sample(range(len(table)), len(table)))
        chunks = [engine.Chunk((first,), mixed.slice(first, 11)) for first in range(0, len(table), 11)]
        workers = engine.InProcess(table.column_names, chunks, is_frame=True)
        workers.workers = 3
        if seed % 2 and {"time", "type"} <= set(table.column_names):
            case.options["order"] = "time"

        try:
            trial = driver.check(workers, case.model, case.by, case.options, Disorder("it is shuffled"))
        except tribunal.UsageError as refusal:
            outcomes[
                re.search("the order of the rows decides.*it is shuffled", str(refusal)) and "refused"
            ] += 1
            assert case.features & {"events", "coarse clock", "other times", "remarks"}, seed
            continue
        tables.assert_same_verdict(case, trial, tables.alone(case))
        outcomes["events" if "events" in case.features else "operations"] += 1
    assert outcomes.keys() == {"refused", "events", "operations"}
    assert min(outcomes.values()) > 30


def test_a_dask_frame_keeps_its_order_or_is_refused(monkeypatch):
    monkeypatch.setattr(engine, "PART", 1000)
    rows = [{"process": 0, "f": f, "key": "x", "value": at} for at in range(12) for f in ("write", "read")]
    whole = pandas.DataFrame(rows).assign(step=range(24))
    untimed = frames.from_pandas(whole, npartitions=4)
    notes = pandas.DataFrame({"value": range(12), "note": "-"})

    for frame in (
        untimed[untimed.step < untimed.step.max()],
        untimed.repartition(npartitions=2).persist(),
        untimed.merge(notes, how="left"),
        untimed.assign(note=frames.from_pandas(whole.step, npartitions=3)),
        untimed.random_split([1, 0])[0],
        untimed.shuffle("f").nsmallest(20, "step"),
        untimed.shuffle("f").sort_values("step"),
        untimed.shuffle("f").set_index("step"),
        untimed.shuffle("f").sort_values("step").drop(columns="step"),
    ):
        assert tribunal.dask.check(frame, "causal").verdict == "consistent"

    for mix in (
        lambda frame: frame.shuffle("f"),
        lambda frame: frame.sample(frac=1, random_state=1),
        lambda frame: frame.sort_values("value"),
        lambda frame: frame.set_index("key"),
        lambda frame: frame.assign(pair=frame.step // 2).set_index("pair"),
        lambda frame: frame.assign(pair=frame.step // 2).sort_values("pair").drop(columns="pair"),
        lambda frame: frame.drop_duplicates(),
        lambda frame: frame.groupby(["f", "value"]).first().reset_index(),
        lambda frame: frame.nlargest(24, "value"),
        lambda frame: frame.random_split([1, 0], shuffle=True)[0],
        lambda frame: frame.clear_divisions().assign(note=frames.from_pandas(whole.step, npartitions=3)),
        lambda frame: frame.merge(frames.from_pandas(notes, npartitions=2)),
    ):
        with pytest.raises(tribunal.UsageError, match="order of the rows"):
            tribunal.dask.check(mix(untimed), "causal")
        timed = untimed.assign(start=2 * untimed.step, end=2 * untimed.step + 1)
        assert tribunal.dask.check(mix(timed), "causal").verdict == "consistent"
