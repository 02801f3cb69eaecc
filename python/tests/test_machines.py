"""Recordings of several machines."""

import json
from pathlib import Path

import pytest

import tribunal

WRITE = {"f": "write", "value": 1, "start": 20, "end": 25}
READ = {"f": "read", "value": 1, "start": 10, "end": 15}


def test_files_are_joined_under_a_clock_error(tmp_path: Path) -> None:
    files = [tmp_path / "a.jsonl", tmp_path / "b.jsonl"]
    for file, operation in zip(files, [WRITE, READ]):
        file.write_text(json.dumps(operation) + "\n")

    assert tribunal.check(tmp_path, join=True, clock_error=4).verdict == "violated"
    result = tribunal.check(files, join=True, clock_error=5, allow="untested")
    assert result
    assert result.reads == {"checked": 1, "total": 1}
    assert tribunal.certify(files, result, join=True)
    assert isinstance(tribunal.profile(files, join=True), tribunal.Profile)

    with pytest.raises(FileNotFoundError, match="missing"):
        tribunal.check([*files, tmp_path / "missing.jsonl"], join=True)
    with pytest.raises(tribunal.UsageError, match="paths"):
        tribunal.check([[WRITE], [READ]], join=True)


def test_operations_in_memory_take_a_clock_error_and_may_overlap() -> None:
    assert tribunal.check([{**WRITE, "process": 0}, {**READ, "process": 1}], clock_error=5, allow="untested")

    pipelined = [{**READ, "process": 0, "end": 30}, {**WRITE, "process": 0}]
    assert tribunal.check(pipelined, mapping={"overlap": True}, allow="untested")
    with pytest.raises(tribunal.HistoryError, match="overlap = true"):
        tribunal.check(pipelined)
