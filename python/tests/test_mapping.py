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


def test_dicts_files_and_frames(tmp_path):
    pyarrow = pytest.importorskip("pyarrow")
    path = tmp_path / "run.jsonl"
    path.write_text("".join(json.dumps(row) + "\n" for row in ROWS))
    for history in (ROWS, path, pyarrow.Table.from_pylist(ROWS)):
        assert tribunal.check(history, mapping=MAPPING).verdict == "consistent"
        assert tribunal.check(history, mapping={**MAPPING, "rules": []}).verdict == "violated"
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
