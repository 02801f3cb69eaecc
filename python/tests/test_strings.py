"""A string means the same in every encoding of a table, and what it means in a list of dicts."""

import csv
import io
import random
import sys
from collections import Counter

import pandas
import polars
import pyarrow
import pyarrow.csv
import pyarrow.feather
import pyarrow.parquet
import pytest

import tables
import tribunal
import tribunal.dask
from test_frames import as_csv, damage, data_types, operation, verdict
from tribunal._cluster import engine

dask = pytest.importorskip("dask")
frames = pytest.importorskip("dask.dataframe")

#: A reader of CSV would take some strings of each pool for one value.
POOLS = [
    ["", "a", "b"],
    ["", " ", "\t"],
    ["a", " a", "a ", "a\n", "\u00a0a", "\x1fa"],
    ["7", " 7", "7 "],
    ["[1]", " [1]", "true ", "true"],
]
ARROW_TYPES = {
    "string": pyarrow.string(),
    "large_string": pyarrow.large_string(),
    "string_view": pyarrow.string_view(),
    "dictionary": pyarrow.dictionary(pyarrow.int8(), pyarrow.string()),
}


@pytest.fixture(autouse=True)
def _small_parts(monkeypatch):
    monkeypatch.setattr(engine, "PART", 3)
    with dask.config.set({"scheduler": "synchronous", "dataframe.convert-string": False}):
        yield


def retyped(table, kind):
    strings = [field.with_type(kind) if field.type == pyarrow.string() else field for field in table.schema]
    return table.cast(pyarrow.schema(strings))


def without_pyarrow(frame, **options):
    with pytest.MonkeyPatch.context() as patch:
        patch.setitem(sys.modules, "pyarrow", None)
        return tribunal.check(frame, **options)


def as_group(table, **options):
    [result] = tribunal.check_all(table.append_column("run", [[""] * len(table)]), by="run", **options)
    return result


def encodings(table, folder):
    """Each encoding of a table by name, with the function that checks it."""
    for name, kind in ARROW_TYPES.items():
        yield name, tribunal.check, retyped(table, kind)
    yield "batches", tribunal.check, pyarrow.RecordBatchReader.from_batches(table.schema, table.to_batches(2))
    yield "group", as_group, table

    pyarrow.parquet.write_table(table, folder / "a.parquet", row_group_size=2, compression=None)
    pyarrow.feather.write_feather(retyped(table, ARROW_TYPES["dictionary"]), folder / "a.arrow")
    yield "Parquet", tribunal.check, folder / "a.parquet"
    yield "Feather", tribunal.check, folder / "a.arrow"
    yield "Dask on Parquet", tribunal.dask.check, folder / "a.parquet"

    strings = [field.name for field in table.schema if field.type == pyarrow.string()]
    for kind in (object, "string", "category"):
        frame = table.to_pandas().astype(dict.fromkeys(strings, kind))
        yield f"pandas, {kind}", tribunal.check, frame
        yield f"Dask, {kind}", tribunal.dask.check, frames.from_pandas(frame, npartitions=3)
    yield "pandas without pyarrow", without_pyarrow, table.to_pandas()

    frame = polars.from_arrow(table)
    objects = (polars.Series(name, frame[name].to_list(), polars.Object) for name in strings)
    yield "polars", tribunal.check, frame
    yield "polars, categorical", tribunal.check, frame.cast({polars.String: polars.Categorical})
    yield "polars, objects", tribunal.check, frame.with_columns(objects)


def assert_verdict(table, expected, folder, **options):
    for name, check, source in encodings(table, folder):
        assert verdict(check, source, **options) == expected, (name, table.to_pylist())


def drawn(seed):
    """A run of registers or queues, one call at a time. With an odd seed, one result is drawn at random."""
    draw = random.Random(seed)
    values, keys = draw.choice(POOLS), draw.choice([["x"], ["x", " x", "x "], ["x", ""]])
    update, query = draw.choice([("write", "read"), ("enqueue", "dequeue")])

    # Only a value that is stored shows that the empty string is no gap.
    calls = [(update, keys[0], value) for value in values]
    calls += [(draw.choice([update, query]), draw.choice(keys), draw.choice(values)) for _ in range(5)]
    calls.append((query, keys[0], None))

    rows, contents = [], {key: [] for key in keys}
    for at, (f, key, value) in enumerate(calls):
        held = contents[key]
        if f == update:
            held.append(value)
        elif f == "read":
            value = held[-1] if held else None
        else:
            value = held.pop(0) if held else None
        rows.append(operation(draw.choice(["c", "c "]), f, value, 2 * at, key=key))

    if seed % 2:
        draw.choice([row for row in rows if row["f"] == query])["value"] = draw.choice([*values, None])
    return rows


def test_random_strings(tmp_path):
    seen = Counter()
    for seed in tables.seeds(30):
        rows = drawn(seed)
        expected = tribunal.check(rows).verdict
        assert seed % 2 or expected == "consistent"
        assert_verdict(tables.as_table(rows), expected, tmp_path)
        seen[expected] += 1
    assert min(seen["consistent"], seen["violated"]) > 5


HISTORIES = {
    "a lost empty string": ([operation(0, "write", "", 0), operation(1, "read", None, 2)], "violated"),
    "a read before its write": ([operation(0, "read", "", 0), operation(0, "write", "", 2)], "violated"),
    "an empty key": ([operation(0, "write", 1, 0, key=""), operation(0, "read", 1, 2)], "violated"),
    "a lost word for null": (
        [operation(0, "write", "NULL", 0), operation(0, "read", None, 2)],
        "violated",
    ),
    "a word for null in a queue": (
        [operation(0, "enqueue", "null", 0), operation(0, "dequeue", "null", 2)],
        "consistent",
    ),
    "null as in CSV": (
        [operation(0, "read", "NULL", 0), operation(0, "write", "NULL", 2), operation(0, "read", "\\N", 4)],
        "consistent",
    ),
    "results in their own column": (
        [operation(0, "write", "", 0), operation(0, "read", None, 2, result="")],
        "consistent",
    ),
    "no error": (
        [
            operation(0, "write", 1, 0, outcome="", error=""),
            operation(0, "write", 2, 2, outcome=" ok "),
            operation(0, "read", 1, 4, error=""),
        ],
        "violated",
    ),
    "gaps that are filled": (
        [operation(0, "read", "", 0), operation(0, "write", "", 2), operation(0, "delete", "", 4)],
        "consistent",
    ),
}


@pytest.mark.parametrize("name", HISTORIES)
def test_what_a_string_means(name, tmp_path):
    rows, expected = HISTORIES[name]
    assert_verdict(tables.as_table(rows), expected, tmp_path)


def test_a_mapping_says_which_column_has_the_values(tmp_path):
    rows = [operation(0, "peek", "", 0), operation(0, "stow", "", 2)]
    table = tables.as_table(rows).rename_columns({"value": "what"})
    mapping = {"fields": {"value": "what"}, "functions": {"peek": "read", "stow": "write"}}
    assert_verdict(table, "violated", tmp_path, mapping=mapping)


def test_a_category_of_several_types_keeps_them_in_each_partition():
    rows = [operation(0, "write", 5, 0, key=1), operation(1, "read", 5, 2, key="1")]
    frame = pandas.DataFrame(rows).astype({"key": "category"})
    assert tribunal.check(frame).verdict == "violated"
    assert tribunal.dask.check(frames.from_pandas(frame, npartitions=2)).verdict == "violated"


@pytest.mark.parametrize("spec", data_types())
def test_a_frame_may_keep_the_gaps_and_blanks_of_its_csv_file(spec):
    more = {"cas": 0.3, "mismatches": True} if spec == "register" else {}
    for seed in range(2):
        history = tribunal.generate(30, spec=spec, seed=seed, keys=2, info=0.1, fail=0.05, **more)
        if seed % 2:
            damage(history, seed)
        options = {name: history.header[name] for name in ("spec", "initial") if name in history.header}
        expected = verdict(tribunal.check, history.to_jsonl())

        text = as_csv(history)
        aligned = "\n".join(" | ".join(row) for row in csv.reader(io.StringIO(text)))
        for name, frame in {
            "pyarrow": pyarrow.csv.read_csv(io.BytesIO(text.encode())),
            "pandas": pandas.read_csv(io.StringIO(text), dtype=str, keep_default_na=False),
            "bars": pandas.read_csv(io.StringIO(aligned), sep="|", quoting=csv.QUOTE_NONE),
        }.items():
            assert verdict(tribunal.check, frame, **options) == expected, (seed, name)
