"""Results, options and errors."""

import datetime
import html.parser
import threading
import time

import numpy
import pandas
import polars
import pyarrow
import pytest

import tribunal

STALE = [
    {"process": 0, "f": "write", "key": "x", "value": 1, "start": 0, "end": 10},
    {"process": 1, "f": "read", "key": "x", "value": 1, "start": 5, "end": 15},
    {"process": 0, "f": "write", "key": "x", "value": 2, "start": 20, "end": 30},
    {"process": 1, "f": "read", "key": "x", "value": 1, "start": 40, "end": 50},
]


def test_a_violation_is_told_to_all():
    result = tribunal.check(STALE)
    assert not result
    assert (result.verdict, result.model, result.spec, result.operations) == (
        "violated",
        "linearizable",
        "register",
        4,
    )
    assert "━read 1━" in result.text
    assert result.summary in str(result.explanation)
    assert 3 in result.explanation.operations
    assert result.to_dict()["certificate"] == result.certificate
    assert not tribunal.check(result.part), "the part violates the model by itself"
    assert repr(result).startswith("<Result history: linearizable: violated")
    page = result._repr_html_()
    html.parser.HTMLParser().feed(page)
    assert "data:image/svg+xml;base64," in page


def test_a_type_of_one_s_own(tmp_path):
    """The same by lines and by columns."""
    tickets = tmp_path / "tickets.rhai"
    tickets.write_text("fn initial() { 0 }\nfn step(state, result) { if result == state { state + 1 } }\n")
    calls = [{"process": 0, "f": "take", "result": i, "start": 10 * i, "end": 10 * i + 5} for i in range(3)]
    for kind in (list, pandas.DataFrame):
        assert tribunal.check(kind(calls), spec=str(tickets)).verdict == "consistent"
        assert (
            tribunal.check(kind([*calls, {**calls[0], "start": 90, "end": 95}]), spec=str(tickets)).verdict
            == "violated"
        )


def test_text_of_histories_stays_text():
    evil = [{**operation, "key": "<script>alert(1)</script>"} for operation in STALE]
    result = tribunal.check(evil, name="<b>")
    assert "<script" not in result._repr_html_()
    assert "<b>&lt;b&gt;</b>" in result._repr_html_()


def test_certificates():
    result = tribunal.check(STALE)
    assert tribunal.certify(STALE, result)
    assert tribunal.certify(STALE, result.certificate, model="linearizable")
    fresh = [*STALE[:3], {**STALE[3], "value": 2}]
    refuted = tribunal.certify(fresh, result)
    assert not refuted
    assert refuted.reason
    assert tribunal.certify(fresh, tribunal.check(fresh))
    with pytest.raises(tribunal.HistoryError, match="the same history"):
        tribunal.certify(STALE[:3], result)


def test_profile_and_shrink():
    profile = tribunal.profile(STALE)
    assert profile["linearizable"].verdict == "violated"
    assert "linearizable" not in profile.strongest
    assert profile.strongest
    assert "<pre>" in profile._repr_html_()
    shrunk = tribunal.shrink(STALE)
    assert shrunk.operations[-1] == 3
    assert [operation["id"] for operation in shrunk.history] == shrunk.operations
    assert not tribunal.check(shrunk.history)
    assert tribunal.shrink(STALE[:3]) is None
    with pytest.raises(tribunal.HistoryError, match="shuffle") as error:
        tribunal.shrink([{**STALE[0], "f": "shuffle"}])
    assert error.value.line == 1
    with pytest.raises(tribunal.UsageError, match="linearizable"):
        tribunal.shrink(STALE, "linearisble")


def test_generate_and_quorum():
    history = tribunal.generate(100, spec="queue", seed=7)
    assert len(history) == 100
    assert history == tribunal.generate(100, spec="queue", seed=7)
    assert tribunal.check(history)
    quorum = tribunal.quorum(n=5, r=3, w=3)
    assert quorum.verdict == "safe"
    assert not tribunal.quorum(n=5, r=2, w=2)
    assert tribunal.quorum({"n": 5, "quorum": {"r": 3, "w": 3}}).to_dict() == quorum.to_dict()


def test_many_histories(tmp_path):
    good, bad = tmp_path / "good.jsonl", tmp_path / "bad.jsonl"
    tribunal.History(STALE[:3]).save(good)
    tribunal.History(STALE).save(bad)
    (tmp_path / "torn.jsonl").write_text('{"process":0,"f":"write"\n')
    results = tribunal.check_all([good, bad, tmp_path / "torn.jsonl"], ["linearizable", "causal"])
    assert [result.verdict for result in results[::2]] == ["consistent", "violated", "error"]
    assert not results
    assert results[4].error.line == 1
    assert len(results.violated) >= 1
    assert "torn.jsonl" in tribunal.check_all(tmp_path)._repr_html_()
    with pytest.raises(tribunal.UsageError, match="check_all"):
        tribunal.check(tmp_path)
    frame = pandas.DataFrame([{**operation, "run": run} for run in (3, 4) for operation in STALE[: 7 - run]])
    told = tribunal.check_all(frame, by="run")
    assert [(result.history, result.verdict) for result in told] == [
        ("run=3", "violated"),
        ("run=4", "consistent"),
    ]


@pytest.mark.parametrize(
    ("history", "place", "message"),
    [
        ([*STALE[:1], {**STALE[1], "f": "shuffle"}], (2, 18), "shuffle"),
        (pandas.DataFrame([*STALE[:1], {**STALE[1], "f": "shuffle"}]), (2, 2), "`shuffle`"),
        (polars.DataFrame(STALE).with_columns(start=100), (1, None), "before its start"),
        (pandas.DataFrame({"a": [1]}), (None, None), "the columns a"),
        (b'{"process":0,"f":"read"', (1, 24), "the input ends"),
    ],
)
def test_errors_say_where(history, place, message):
    with pytest.raises(tribunal.HistoryError, match=message) as error:
        tribunal.check(history)
    assert (error.value.line, error.value.column) == place
    assert error.value.file == "history"


def test_arguments_that_mean_nothing():
    with pytest.raises(tribunal.UsageError, match="linearizable"):
        tribunal.check(STALE, "linearisble")
    with pytest.raises(tribunal.UsageError, match="memory"):
        tribunal.check(STALE, memory="much")
    with pytest.raises(ValueError, match="nil_read"):
        tribunal.check(STALE, nil_read="some")
    with pytest.raises(FileNotFoundError):
        tribunal.check("nowhere.jsonl")
    with pytest.raises(TypeError, match="a history is"):
        tribunal.check(7)
    with pytest.raises(tribunal.HistoryError, match="causal"):
        tribunal.check(tribunal.generate(10, spec="queue"), "causal")


def test_frames_as_people_have_them():
    """Missing cells turn integers into floats. Times and objects keep their meaning. The index is not a column."""
    frame = pandas.DataFrame(STALE)
    frame.loc[3, "value"] = numpy.nan
    assert frame["value"].dtype == float
    assert tribunal.check(frame).verdict == "violated", "it read null after a write"
    assert tribunal.check(frame[:3], initial=0, allow="untested")
    times = frame[:3].assign(
        start=pandas.to_datetime(frame["start"], unit="ms"), end=pandas.to_datetime(frame["end"], unit="ms")
    )
    assert tribunal.check(times, allow="untested")
    assert tribunal.check(times.iloc[::-1].set_index("process", drop=False), allow="untested")
    mixed = frame.astype(object)
    mixed["f"] = ["write", "read", "write", "cas"]
    mixed.at[3, "value"] = [2, 3]
    assert tribunal.check(mixed)
    mixed.at[3, "value"] = [1, 3]
    assert not tribunal.check(mixed)
    for pair, verdict in (([1, 2], "consistent"), ([2, 3], "violated")):
        lists = pyarrow.table({"process": [0, 0], "f": ["cas", "cas"], "value": [[None, 1], pair]})
        assert tribunal.check(lists, "sequential").verdict == verdict
    lazy = polars.LazyFrame({"process": [0, 1], "f": ["read", "read"], "value": [None, None]})
    assert tribunal.check(lazy, "sequential", allow="vacuous"), "nobody wrote anything"
    arrays = {
        "process": numpy.arange(3),
        "f": numpy.array(["write", "read", "read"]),
        "value": numpy.array([1, 1, 1]),
    }
    assert tribunal.check(arrays, "sequential", allow="vacuous")
    dates = [
        {
            **one,
            "start": datetime.datetime(2026, 1, 1, 0, 0, one["start"]),
            "end": datetime.datetime(2026, 1, 1, 0, 1),
        }
        for one in STALE[:2]
    ]
    assert tribunal.check(dates, allow="untested")


def test_other_threads_go_on():
    history = tribunal.generate(50_000, processes=10).to_jsonl().encode()
    counted = 0
    done = threading.Event()

    def work():
        tribunal.check(history)
        done.set()

    thread = threading.Thread(target=work)
    thread.start()
    while not done.wait(0.001):
        counted += 1
    thread.join()
    assert counted > 5


def test_an_interrupt_ends_a_check():
    import _thread
    import signal

    # A shell has its background jobs ignore it.
    before = signal.signal(signal.SIGINT, signal.default_int_handler)
    # Many overlapping enqueues of few values, into a queue that does not start empty.
    calls = [(100, "dequeue", 99, 901, 902)] + [(i, "enqueue", i % 20, i, 900) for i in range(60)]
    calls += [
        (100 + i % 12, "dequeue", (i * 7 + i // 20) % 20, 1000 + 4 * i, 1040 + 4 * i) for i in range(60)
    ]
    line = '{"process":%d,"f":"%s","value":%d,"start":%d,"end":%d}\n'
    hard = (
        '{"tribunal":1,"spec":"queue","initial":[99]}\n' + "".join(line % call for call in calls)
    ).encode()
    timer = threading.Timer(1.0, _thread.interrupt_main)
    begin = time.monotonic()
    timer.start()
    with pytest.raises(KeyboardInterrupt):
        tribunal.check(hard)
    signal.signal(signal.SIGINT, before)
    assert time.monotonic() - begin < 60
    assert tribunal.check(STALE[:3], allow="untested"), "the next one is not interrupted"


def test_logs_of_commits_and_checkpoints():
    split = [
        {"process": "a", "f": "vote", "txn": "T1", "value": "yes"},
        {"process": "b", "f": "vote", "txn": "T1", "value": "yes"},
        {"process": "a", "f": "decide", "txn": "T1", "value": "commit"},
        {"process": "b", "f": "decide", "txn": "T1", "value": "abort"},
    ]
    orphan = [
        {"process": "p", "f": "checkpoint", "snapshot": 1},
        {"process": "p", "f": "send", "message": "m1", "to": "q"},
        {"process": "q", "f": "receive", "message": "m1"},
        {"process": "q", "f": "checkpoint", "snapshot": 1},
    ]
    for log, model in [(split, "atomic-commit"), (orphan, "consistent-snapshots")]:
        assert tribunal.check(log, model).verdict == "violated"
        assert tribunal.check(log[:3], model).verdict == "consistent"


def test_a_list_that_goes_back_breaks_monotonic_reads():
    chat = [
        {"process": 0, "f": "append", "value": "a"},
        {"process": 0, "f": "append", "value": "b"},
        {"process": 1, "f": "read", "value": ["a", "b"]},
        {"process": 1, "f": "read", "value": ["a"]},
    ]
    assert tribunal.check(chat, model="monotonic-writes")
    assert "P1 saw b, but no longer saw it" in tribunal.check(chat, model="monotonic-reads").summary
