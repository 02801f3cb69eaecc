"""A mapping means the same for every kind of input."""

import json

import pytest

import tribunal

MAPPING = {
    "fields": {"process": "who", "f": "did", "value": "what"},
    "functions": {"STOW": "write", "LOOK": "read"},
    "rules": [{"when": {"code": [409, 503]}, "outcome": "info"}],
}
ROWS = [
    {"who": 0, "did": "STOW", "what": 1, "code": 200, "start": 0, "end": 1},
    {"who": 1, "did": "STOW", "what": 2, "code": 503, "start": 2, "end": 3},
    {"who": 2, "did": "LOOK", "what": 1, "code": 200, "start": 4, "end": 5},
]


@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig", "utf-16"])
def test_a_file_opens_in_each_encoding(tmp_path, encoding):
    path = tmp_path / "mapping.toml"
    text = """[read]
fields = { process = "who", f = "did", value = "what" }
functions = { STOW = "write", LOOK = "read" }
ignore = ["code"]
"""
    path.write_text(text, encoding=encoding)
    assert tribunal.check(ROWS, mapping=path).verdict == "violated"


def test_dicts_files_and_frames(tmp_path):
    pyarrow = pytest.importorskip("pyarrow")
    path = tmp_path / "run.jsonl"
    path.write_text("".join(json.dumps(row) + "\n" for row in ROWS))
    for history in (ROWS, path, pyarrow.Table.from_pylist(ROWS)):
        assert tribunal.check(history, mapping=MAPPING).verdict == "consistent"
        ignored = {**MAPPING, "rules": [], "ignore": ["code"]}
        assert tribunal.check(history, mapping=ignored).verdict == "violated"
        with pytest.raises(tribunal.HistoryError, match="code"):
            tribunal.check(history, mapping={**MAPPING, "rules": []}, strict=True)


def test_the_inferred_mapping_is_read_back():
    rows = [{"client": 0, "op": "SET", "value": 1}, {"client": 0, "op": "GET", "value": 1}]
    mapping = tribunal.inspect(rows, toml=True)
    assert 'SET = "write"' in mapping
    assert tribunal.check(rows, "sequential", mapping=mapping).verdict == "consistent"


def test_a_bad_mapping_is_named():
    with pytest.raises(ValueError, match="mapping:1:"):
        tribunal.check(ROWS, mapping={"feilds": {}})


def timed(*operations):
    return [{"process": 0, **one, "start": 2 * at, "end": 2 * at + 1} for at, one in enumerate(operations)]


def as_table(rows):
    pyarrow = pytest.importorskip("pyarrow")
    names = dict.fromkeys(name for row in rows for name in row)
    return pyarrow.table({name: [row.get(name) for row in rows] for name in names})


def test_a_column_that_would_change_the_verdict_is_an_error():
    rows = timed(
        {"f": "write", "value": 5}, {"f": "write", "value": 6, "was": 5}, {"f": "write", "value": 7, "was": 5}
    )
    for history in (rows, as_table(rows)):
        with pytest.raises(tribunal.HistoryError, match='old = "was"'):
            tribunal.check(history)


def test_rows_of_statements_are_transactions():
    rows = timed(
        {"process": 1, "txn": 1, "f": "SELECT", "value": 0},
        {"process": 2, "txn": 2, "f": "SELECT", "value": 0},
        {"process": 1, "txn": 1, "f": "UPDATE", "value": 1},
        {"process": 2, "txn": 2, "f": "UPDATE", "value": 2},
    )
    for history in (rows, as_table(rows)):
        assert tribunal.check(history, "serializable", initial=0).verdict == "violated"


def test_a_word_that_is_the_initial_value_is_that_string():
    rows = timed({"f": "read", "value": "none"})
    for history in (rows, as_table(rows)):
        assert tribunal.check(history, initial="none").verdict == "consistent"
