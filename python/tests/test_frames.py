"""A frame gives the verdict of the file that it was read from."""

import csv
import datetime
import decimal
import io
import json
import os
import random
import sys
import warnings
from contextlib import suppress
from pathlib import Path

import pandas
import polars
import pyarrow
import pytest

import tribunal
from test_check import STALE

EXAMPLES = Path(__file__).parents[2] / "examples/histories"
#: Random histories for each data type.
CASES = int(os.environ.get("TRIBUNAL_CASES", "12")) // 6
#: Nanoseconds since 1970, which no float holds exactly.
NOW = 1_766_206_800_123_456_789


def data_types():
    _, listing, _ = tribunal._native.call(["tribunal", "specs"])
    names = [line.split()[0] for line in listing.decode().split("\n\n")[0].split("\n")]
    return [name for name in names if name not in ("log", "protocol")]


@pytest.fixture(params=["with pyarrow", "without pyarrow"])
def check(request, monkeypatch):
    """`tribunal.check`, for which pyarrow may be missing. pandas itself keeps it."""

    def checked(*args, function=tribunal.check, **options):
        with monkeypatch.context() as patch:
            if request.param == "without pyarrow":
                patch.setitem(sys.modules, "pyarrow", None)
            return function(*args, **options)

    return checked


def operation(process, f, value, start, **fields):
    return {"process": process, "f": f, "value": value, "start": start, "end": start + 1, **fields}


def lines(rows):
    return "".join(json.dumps(row) + "\n" for row in rows)


def read_json(text, **options):
    return pandas.read_json(io.StringIO(text), lines=True, **options)


def as_csv(history):
    text = io.StringIO()
    writer = csv.DictWriter(text, list(dict.fromkeys(name for row in history for name in row)))
    writer.writeheader()
    for row in history:
        writer.writerow(
            {name: cell if isinstance(cell, str) else json.dumps(cell) for name, cell in row.items()}
        )
    return text.getvalue()


def frames(history):
    """Each frame by name, with the options that say what the header says."""
    text, table = history.to_jsonl(), as_csv(history)
    options = {name: history.header[name] for name in ("spec", "initial") if name in history.header}
    # pandas makes 1.0 of `true`, and a barrier may return both `true` and 1.
    exact = {"dtype": False} if options["spec"] == "barrier" else {}
    yield "read_json", read_json(text, **exact), {}
    yield "read_json, nullable", read_json(text, dtype_backend="numpy_nullable", **exact), {}
    yield "read_json, no header", read_json(lines(history), **exact), options
    yield "records", read_json(text, **exact).to_dict("records"), {}
    yield "DataFrame", pandas.DataFrame(history), options
    yield "read_csv", pandas.read_csv(io.StringIO(table)), options
    yield "polars.read_csv", polars.read_csv(table.encode(), infer_schema_length=None), options
    # polars cannot read most columns of mixed types.
    with suppress(polars.exceptions.PolarsError):
        yield "polars.read_ndjson", polars.read_ndjson(text.encode(), infer_schema_length=None), {}


def damage(history, seed):
    """Let operations of one function trade their results."""
    chance = random.Random(seed)
    for field in ("result", "ok", "value"):
        done = [row for row in history if field in row and "outcome" not in row]
        for one in chance.sample(done, min(2, len(done))):
            other = chance.choice([row for row in done if row["f"] == one["f"]])
            one[field], other[field] = other[field], one[field]


def verdict(check, source, **options):
    try:
        return check(source, **options).verdict
    except tribunal.HistoryError:
        return "error"


@pytest.mark.parametrize("spec", data_types())
def test_a_frame_has_the_verdict_of_its_file(spec, check):
    more = {"cas": 0.3, "mismatches": True} if spec == "register" else {}
    for seed in range(CASES):
        history = tribunal.generate(30, spec=spec, seed=seed, keys=2, info=0.1, fail=0.05, **more)
        if seed % 2:
            damage(history, seed)
        expected = verdict(tribunal.check, history.to_jsonl())
        assert seed % 2 or expected == "consistent"
        for name, frame, options in frames(history):
            assert verdict(check, frame, **options) == expected, (seed, name)


@pytest.mark.parametrize("path", sorted(EXAMPLES.glob("*.jsonl")), ids=lambda path: path.name)
def test_the_examples(path, check):
    frame = pandas.read_json(path, lines=True)
    assert check(frame).summary == tribunal.check(path).summary
    assert "register" in check(frame, function=tribunal.inspect)


FILES = {
    "empty string": [operation(0, "write", "", 1), operation(1, "read", None, 3)],
    "empty lists": [operation(0, "read", [], 1), operation(0, "read", [], 3)],
    "list of nulls": [operation(0, "cas", [None, None], 1)],
    "long integer": [operation(0, "write", 2**70, 1), operation(0, "read", 2**70 + 1, 3)],
    "whole seconds": [operation(0, "write", 1, 0.5), operation(1, "read", None, 2.0)],
    "initial": [{"tribunal": 1, "initial": 5}, operation(0, "read", 5, 1)],
    "initial_of": [{"tribunal": 1, "initial_of": {"x": 5}}, operation(0, "read", 5, 1, key="x")],
    "excerpt": [{"tribunal": 1, "excerpt": True}, operation(0, "read", 5, 1)],
    "capacity": [
        {"tribunal": 1, "spec": "queue", "capacity": 1},
        operation(0, "enqueue", 1, 1),
        operation(0, "enqueue", 2, 3),
    ],
    "only nulls": [
        {"tribunal": 1, "spec": "hash"},
        operation(0, "hset", [1, 2], 1, result=True),
        operation(0, "hget", 1, 3, result=None),
    ],
    "events": [
        {"tribunal": 1},
        {"type": "invoke", "process": 0, "f": "write", "value": 1},
        {"type": "ok", "process": 0, "f": "write"},
        {"type": "invoke", "process": 0, "f": "read"},
        {"type": "ok", "process": 0, "f": "read", "value": None},
    ],
}


@pytest.mark.parametrize("name", FILES)
def test_what_a_frame_might_lose(name, check):
    rows = FILES[name]
    expected = tribunal.check(lines(rows)).verdict
    assert check(pandas.DataFrame(rows)).verdict == expected
    if name != "only nulls":
        assert check(polars.read_ndjson(lines(rows).encode())).verdict == expected


@pytest.mark.parametrize(
    ("written", "read"), [(7, "7"), ({"a": None}, {}), ([1.5, True], [1.5, 1]), ("[1]", [1]), ("a\u2028", 1)]
)
def test_objects_keep_their_types(written, read, check):
    for value, expected in ((written, "consistent"), (read, "violated")):
        rows = [
            operation(0, "write", written, 1),
            operation(0, "read", value, 3),
            operation(0, "write", [], 5),
        ]
        assert check(pandas.DataFrame(rows)).verdict == expected


def test_read_csv_infers_types_chunk_by_chunk(check):
    values = [7] * 1024 + ["7", "[7,8]"]
    functions = ["write"] * 1024 + ["read", "cas"]
    assert check(pandas.DataFrame({"process": 0, "f": functions, "value": values}), "sequential")


def test_types_of_polars():
    columns = {"process": [0, 0], "f": ["write", "cas"]}
    for pair, holds in (([1, 2], True), ([2, 3], False)):
        frame = polars.DataFrame({**columns, "value": polars.Series([1, pair], dtype=polars.Object)})
        assert bool(tribunal.check(frame, "sequential")) == holds


def test_a_header_in_a_table_of_pyarrow():
    table = pyarrow.table(pandas.DataFrame(FILES["initial"]))
    assert tribunal.check(table, allow="untested")
    assert tribunal.check(table, initial=6).verdict == "violated", "an option counts for more than the header"
    with pytest.raises(tribunal.UsageError, match="header rows"):
        tribunal.judge_groups(table)


def test_rounded_times_invent_no_order(check):
    """The end of the write is rounded down, to before the start of the read."""
    base = int(float(NOW))
    rows = [
        {**operation(0, "write", 1, base - 5000), "end": base + 100},
        {**operation(1, "read", None, base + 50), "end": base + 5000},
        {"process": 2, "f": "write", "value": 2, "start": base + 9000, "outcome": "info"},
    ]
    assert tribunal.check(rows, allow="untested")
    for frame in (pandas.DataFrame(rows), polars.from_pandas(pandas.DataFrame(rows))):
        with pytest.warns(RuntimeWarning, match="concurrent"):
            assert check(frame, allow="untested")
    rows[1]["start"] += 2000
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert check(pandas.DataFrame(rows)).verdict == "violated"


def test_rounded_values_are_named(check):
    rows = [operation(0, "read", None, 1), operation(0, "write", NOW, 3), operation(0, "read", NOW + 1, 5)]
    with pytest.warns(RuntimeWarning, match="column value") as caught:
        check(pandas.DataFrame(rows))
    assert caught[0].filename == __file__
    exact = pandas.DataFrame(rows).assign(value=pandas.array([None, NOW, NOW + 1], "Int64"))
    assert check(exact).verdict == "violated"


def test_a_mapping_names_the_value(check):
    rows = [operation(0, "write", 1, 1), operation(0, "read", None, 3)]
    frame = pandas.DataFrame(rows).rename(columns={"value": "what", "f": "did"})
    assert check(frame, mapping={"fields": {"value": "what", "f": "did"}}).verdict == "violated"


def test_the_index_counts_where_it_is_needed(check):
    rows = [operation(0, "write", 1, 1, key="x"), operation(0, "read", None, 3, key="y")]
    assert check(pandas.DataFrame(rows).set_index(["process", "key"]), allow="untested")
    with pytest.raises(tribunal.HistoryError, match="several columns called f"):
        check(pandas.DataFrame(rows).rename(columns={"key": "f"}))


def test_groups(check):
    def verdicts(frame, **options):
        return [(one.history, one.verdict) for one in check(frame, function=tribunal.check_all, **options)]

    mixed = [*STALE[:3], operation(0, "cas", [2, 3], 60, key="x")]
    runs = pandas.concat([pandas.DataFrame(STALE).assign(run="a"), pandas.DataFrame(mixed).assign(run="b")])
    expected = [('run="a"', "violated"), ('run="b"', "consistent")]
    assert verdicts(runs, by="run") == verdicts(runs.set_index("run"), by="run") == expected
    assert verdicts(runs[:0], by="run") == []
    with pytest.raises(tribunal.HistoryError, match="a column walk"):
        verdicts(runs, by="walk")

    read = operation(0, "read", 5, 1)
    files = [read_json(lines([{"tribunal": 1, "initial": first}, read])) for first in (5, 6)]
    joined = pandas.concat(frame.assign(run=run) for run, frame in enumerate(files))
    assert verdicts(joined, by="run") == [("run=0", "consistent"), ("run=1", "violated")]
    shared = read_json(lines([{"tribunal": 1, "initial": 5}, {**read, "run": 0}, {**read, "run": 1}]))
    assert verdicts(shared, by="run") == [("run=0", "consistent"), ("run=1", "consistent")]
    named = read_json(lines([{"history": "a"}, *STALE, {"history": "b"}, *STALE[:3]]))
    assert verdicts(named) == [("history#a", "violated"), ("history#b", "consistent")]


def test_judge_groups_names_the_missing_package(monkeypatch):
    frame = pandas.DataFrame(STALE).assign(run=1)
    monkeypatch.setitem(sys.modules, "pyarrow", None)
    with pytest.raises(tribunal.UsageError, match="pip install pyarrow"):
        tribunal.judge_groups(frame, by="run")


@pytest.mark.parametrize("width", ["decimal32", "decimal64", "decimal128", "decimal256"])
@pytest.mark.parametrize("clock", ["time32[s]", "time32[ms]", "time64[us]", "time64[ns]"])
def test_decimals_and_times_of_day(width, clock):
    starts = [datetime.time(23, 59, 50), datetime.time(23, 59, 55), datetime.time(0, 0, 5)]
    ends = [start.replace(second=start.second + 2) for start in starts]
    for seen, verdict in (("2.50", "consistent"), ("1.00", "violated")):
        values = pyarrow.array(map(decimal.Decimal, ["1", "2.5", seen]), getattr(pyarrow, width)(5, 2))
        times = {"start": pyarrow.array(starts, clock), "end": pyarrow.array(ends, clock)}
        table = pyarrow.table(
            {"process": [0, 1, 2], "f": ["write", "write", "read"], "value": values, **times}
        )
        assert tribunal.check(table).verdict == verdict
