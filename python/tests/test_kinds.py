"""The verdict of the program, through each kind of input."""

import os
from pathlib import Path

import polars
import pytest

import tribunal
from kinds import columns, is_table, kinds, read

LITMUS = sorted(Path(__file__).parents[2].glob("corpus/litmus/*/*.hist"))
#: Random histories for each data type; 1,100 make 10,000 of them all.
CASES = int(os.environ.get("TRIBUNAL_CASES", "12"))


def verdict(history, model, **options):
    try:
        return tribunal.check(history, model, **options).verdict
    except tribunal.HistoryError:
        return "error"


@pytest.mark.parametrize("family", sorted({path.parent.name for path in LITMUS}))
def test_litmus_histories(family, tmp_path):
    """Two models: one that checks every data type, one that checks registers."""
    paths = [path for path in LITMUS if path.parent.name == family]
    told = {
        (result.history, result.model): result.verdict
        for result in tribunal.check_all(paths, ["sequential", "causal"])
    }
    assert len(told) >= 2 * len(paths)
    for path in paths:
        # Some files hold several histories.
        if (str(path), "causal") not in told:
            continue
        history = read(path)
        for model in ("sequential", "causal"):
            expected = told[str(path), model]
            for kind, source, options in kinds(history, tmp_path):
                assert verdict(source, model, **options) == expected, (path, model, kind)


SPECS = (
    "register",
    "counter",
    "append-list",
    "set",
    "queue",
    "stack",
    "priority-queue",
    "mutex",
    "semaphore",
)


@pytest.mark.parametrize("spec", SPECS)
def test_random_histories(spec, tmp_path):
    """Valid histories, and some with a changed result that may be invalid. All kinds of input give the same verdict."""
    found = set()
    for seed in range(CASES):
        history = tribunal.generate(
            40, spec=spec, seed=seed, keys=2, processes=4, info=0.1, fail=0.05, values="5"
        )
        if seed % 2:
            reads = [
                one
                for one in history
                if one["f"] in ("read", "dequeue", "pop", "poll") and "outcome" not in one
            ]
            if len(reads) > 2:
                reads[-1]["value"], reads[0]["value"] = reads[0].get("value"), reads[-1].get("value")
        told = [
            (kind, verdict(source, "linearizable", **options))
            for kind, source, options in kinds(history, tmp_path)
        ]
        assert len({verdict for _, verdict in told}) == 1, (seed, told)
        found.add(told[0][1])
    assert "consistent" in found
    assert spec in ("set", "mutex", "semaphore") or CASES < 10 or "violated" in found


def test_large_tables_are_read_in_parts(tmp_path):
    """Several threads read them, and the results do not depend on that."""
    history = tribunal.generate(200_000, keys=5, processes=8, violation="stale-read")
    (tmp_path / "history.jsonl").write_text(history.to_jsonl())
    frame = polars.DataFrame([dict(operation) for operation in history])
    whole = tribunal.check(tmp_path / "history.jsonl")
    told = [tribunal.check(frame, threads=threads) for threads in (1, 2, 3)]
    assert [result.verdict for result in told] == ["violated"] * 3
    assert {result.summary for result in told} == {whole.summary}
    # Row 150,000 is wrong, in the third part.
    wrong = frame.with_columns(
        f=polars.when(polars.int_range(polars.len()) == 149_999).then(polars.lit("shuffle")).otherwise("f")
    )
    for threads in (1, 2, 3):
        with pytest.raises(tribunal.HistoryError, match="shuffle") as error:
            tribunal.check(wrong, threads=threads)
        assert error.value.line == 150_000


def test_tables_are_tables():
    """The kinds above are worth something only if most histories can be tables."""
    histories = [read(path) for path in LITMUS[::7]]
    assert sum(map(is_table, histories)) > len(histories) / 2
    assert columns(histories[0])
