"""Lists and dicts of histories, and their results as frames."""

import pandas
import polars
import pytest

import tribunal
from test_check import STALE

FRESH = STALE[:3]


def verdicts(results):
    return [(result.history, result.verdict) for result in results]


def forms(rows, path):
    history = tribunal.History(rows)
    history.save(path)
    frame = pandas.DataFrame(rows)
    text = history.to_jsonl()
    columns = frame.to_dict("list")
    return [
        rows,
        tuple(rows),
        history,
        path,
        str(path),
        text,
        text.encode(),
        frame,
        polars.DataFrame(rows),
        columns,
    ]


def test_histories_of_every_kind_in_lists_and_dicts(tmp_path):
    good, bad = forms(FRESH, tmp_path / "good.jsonl"), forms(STALE, tmp_path / "bad.jsonl")
    for one, other in zip(good, bad):
        assert [result.verdict for result in tribunal.check_all([one, other])] == ["consistent", "violated"]
        named = tribunal.check_all({"f": one, 7: other})
        assert verdicts(named) == [("f", "consistent"), ("7", "violated")]
        assert named[1].text.startswith("7")
    mixed = [one for pair in zip(good, bad) for one in pair]
    assert [result.verdict for result in tribunal.check_all(iter(mixed))] == ["consistent", "violated"] * len(
        good
    )
    assert len(tribunal.check_all(tmp_path.glob("*.jsonl"))) == 2
    assert verdicts(tribunal.check_all({"all": tmp_path}))[0] == ("all/bad.jsonl", "violated")


def test_names_options_and_errors():
    wrong = [{**STALE[0], "f": "shuffle"}]
    results = tribunal.check_all([FRESH, wrong, [], iter(STALE)], name="run")
    assert verdicts(results) == [
        ("run#0", "consistent"),
        ("run#1", "error"),
        ("run#2", "inapplicable"),
        ("run#3", "violated"),
    ]
    assert (results[1].error.file, results[1].error.line) == ("run#1", 1)
    read = [{**STALE[1], "value": 5}]
    assert tribunal.check_all(
        [read, pandas.DataFrame(read)], ["linearizable", "causal"], initial=5, allow="untested"
    )
    frame = pandas.DataFrame(STALE).assign(run=1)
    assert verdicts(tribunal.check_all({"a": frame}, by="run")) == [("a#run=1", "violated")]


def test_one_history_stays_one():
    for history in (STALE, iter(STALE), pandas.DataFrame(STALE).to_dict("list")):
        assert verdicts(tribunal.check_all(history)) == [("history", "violated")]
    for empty in ([], {}, {"process": [], "f": []}):
        assert verdicts(tribunal.check_all(empty)) == [("history", "inapplicable")]


def test_errors_name_the_cause(tmp_path):
    for histories in ([FRESH, STALE], {"a": FRESH}, ["a.jsonl", "b.jsonl"]):
        with pytest.raises(TypeError, match="check_all"):
            tribunal.check(histories)
    with pytest.raises(TypeError, match="a list of operations"):
        tribunal.check(STALE[0])
    with pytest.raises(tribunal.UsageError, match="by names columns"):
        tribunal.check_all([tmp_path], by="run")
    with pytest.raises(tribunal.HistoryError, match="shuffle"):
        tribunal.shrink(iter([{**STALE[0], "f": "shuffle"}]))


def test_profiles(tmp_path):
    tribunal.History(FRESH).save(tmp_path / "good.jsonl")
    assert isinstance(tribunal.profile(tmp_path), tribunal.Profile)
    assert len(tribunal.profile_all(tmp_path)) == 1
    tribunal.History(STALE).save(tmp_path / "bad.jsonl")
    (tmp_path / "torn.jsonl").write_text('{"process":0,"f":"write"\n')
    bad, good, torn = (profiles := tribunal.profile(tmp_path, allow="untested")).values()
    assert bad.weakest_violated == tribunal.profile(STALE).weakest_violated
    assert good["linearizable"]
    assert (good.error, torn.error.line) == (None, 1)
    assert all(name in str(profiles) and name in profiles._repr_html_() for name in profiles)
    frame = profiles.to_pandas()
    assert list(frame[frame["weakest"]]["model"]) == bad.weakest_violated
    assert list(tribunal.profile({"a": STALE})) == ["a"]
    assert list(tribunal.profile(pandas.DataFrame(STALE).assign(run=1), by="run")) == ["run=1"]
    with pytest.raises(tribunal.HistoryError):
        tribunal.profile(tmp_path / "torn.jsonl")


def test_results_as_frames():
    results = tribunal.check_all({"a": FRESH, "b": STALE, "c": [{**STALE[0], "f": "shuffle"}]})
    for frame in (results.to_pandas(), pandas.DataFrame(results), pandas.DataFrame(list(results))):
        assert list(zip(frame["history"], frame["verdict"])) == verdicts(results)
    frame = results.to_pandas()
    assert "shuffle" in frame["error"][2]
    for some in (results[0], results[:0], results.violated):
        assert list(some.to_pandas()) == list(frame)
    profile = tribunal.profile(STALE)
    assert list(profile.to_pandas().query("strongest")["model"]) == profile.strongest
    assert len({*results, *results}) == 3
    assert results[0] != results[0].to_dict()


def test_frames_have_the_counts_of_anomalies():
    late = [
        {"process": 0, "f": "write", "value": 1, "start": 0, "end": 2},
        {"process": 1, "f": "read", "value": None, "start": 7, "end": 8},
    ]
    profile = tribunal.profile(late)
    assert profile.anomalies["counts"]["stale"] == 1
    columns = ["reads", "anomalies_stale", "anomalies_read_your_writes", "staleness_max"]
    assert profile.to_pandas()[columns].drop_duplicates().values.tolist() == [[1, 1, 0, 5]]

    assert tribunal.check(late, "causal", at_most={"stale": 1}, allow="untested")
    assert tribunal.check(late, "causal", at_most="stale=0").problems[0].kind == "above-bound"


@pytest.mark.parametrize("separator", "\u2028\u2029\x85\x0b\x0c\x1c")
def test_only_a_newline_ends_a_line(separator):
    text = f"a{separator}b"
    history = tribunal.History({**one, "key": text} for one in STALE)
    assert tribunal.History.of_lines(history.to_jsonl()) == history
    result = tribunal.check(history, name=text)
    assert (result.verdict, result.part[0]["key"]) == ("violated", text)
    assert tribunal.certify(history, result, name=text)
    assert tribunal.shrink(history).history[0]["key"] == text
    assert tribunal.profile(history).weakest_violated
    assert tribunal.judge_groups(pandas.DataFrame(history), by="key")["key"].to_pylist() == [text]
