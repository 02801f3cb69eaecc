"""What is recorded of calls, in threads and in asyncio, and what the fixture makes of it."""

import asyncio
import copy
import itertools
import json
import pickle
import random
import shutil
import subprocess
import sys
import threading
import time
from pathlib import Path

import freezegun
import pytest

import tribunal
from tribunal._native import returns_value


class Refused(Exception):
    """The system says that nothing happened."""


def test_how_calls_end():
    recorder = tribunal.Recorder(fails=Refused, initial=0)
    client = recorder.client()
    with client.call("write", "x", None):
        pass
    with client.call("read", "x") as call:
        assert call.returns(None) is None
    with pytest.raises(TimeoutError), client.call("write", "x", 1):
        raise TimeoutError
    with pytest.raises(Refused), client.call("write", "x", 2):
        raise Refused
    with client.call("cas", "x", [1, 2]) as call:
        call.answers(False)
    with client.call("write", "x", 3) as call:
        call.unknown()
    with client.call("write", "x", 4) as call:
        call.fail()
    history = recorder.history()
    told = [(one["process"], one.get("value", "nothing"), one.get("outcome", "ok")) for one in history]
    assert told == [
        (0, None, "ok"),
        (0, None, "ok"),
        (0, 1, "info"),
        (1, 2, "fail"),
        (1, [1, 2], "ok"),
        (1, 3, "info"),
        (2, 4, "fail"),
    ]
    assert "end" not in history[2]
    assert history.header == {"initial": 0}
    assert history[4]["ok"] is False


@pytest.mark.parametrize("model", ["read-your-writes", "causal", "sequential"])
@pytest.mark.parametrize(
    ("is_session", "reads", "verdict"),
    [
        (True, [None], "violated"),
        (False, [None], "consistent"),
        # The write that timed out may take effect late.
        (True, [1, 2], "consistent"),
    ],
)
def test_only_a_session_keeps_its_order_across_a_timeout(model, is_session, reads, verdict, tmp_path):
    stream = tmp_path / "stream.jsonl"
    recorder = tribunal.Recorder(stream=stream)
    ann = recorder.session("ann") if is_session else recorder.client()

    with ann.call("write", "x", 1):
        pass
    with pytest.raises(TimeoutError), ann.call("write", "x", 2):
        raise TimeoutError
    for value in reads:
        with ann.call("read", "x") as call:
            call.returns(value)
    recorder.close()

    assert recorder.check(model).verdict == verdict
    assert tribunal.check(stream, model).verdict == verdict


def test_a_name_is_one_process():
    recorder = tribunal.Recorder()
    for client in recorder.session("ann"), recorder.client(), recorder.session(0), recorder.session("ann"):
        with client.call("write", "x", 1):
            pass
    assert [one["process"] for one in recorder.history()] == ["ann", 0, "0", "ann"]

    with recorder.session("ann").call("write", "x", 2):
        with pytest.raises(RuntimeError, match="other than 'ann'"), recorder.session("ann").call("read", "x"):
            pass
    with pytest.raises(ValueError, match="another name"):
        recorder.session("nemesis")


def test_misuse_is_told():
    client = tribunal.Recorder().client()
    with client.call("write", "x", 1) as call:
        with pytest.raises(RuntimeError, match="one thing at a time"), client.call("read", "x"):
            pass
    with pytest.raises(RuntimeError, match="once"), call:
        pass


@pytest.mark.parametrize(("result", "code"), [(b"2", 0), ("2", 4), (b"1", 1), (2, 0)])
@pytest.mark.parametrize("spec", ["register", "map"])
def test_only_bytes_may_stand_for_a_number(tmp_path, spec, result, code):
    recorder = tribunal.Recorder(spec=spec, stream=tmp_path / "stream.jsonl")
    for value in 1, 2:
        with recorder.call("set", "x", value):
            pass
    with recorder.call("get", "x") as call:
        call.returns(result)
    recorder.close()

    assert len(recorder.history()) == 3
    for source in recorder, tmp_path / "stream.jsonl":
        assert tribunal.check(source).exit_code == code


def test_a_shared_client_gets_a_warning_although_its_error_is_caught(tmp_path):
    recorder = tribunal.Recorder(stream=tmp_path / "stream.jsonl")
    client = recorder.client()
    with client.call("write", "x", 1), pytest.raises(RuntimeError), client.call("read", "x"):
        pass
    with client.call("read", "x") as call:
        call.returns(1)
    recorder.close()

    for source in recorder, tmp_path / "stream.jsonl":
        result = tribunal.check(source)
        assert (result.answer, result.operations) == ("inconclusive", 2)
        assert "shared-client" in [warning["name"] for warning in result["warnings"]]


def test_a_call_is_open_only_until_it_ends():
    recorder = tribunal.Recorder()
    with recorder.call("write", "x", 1):
        with recorder.client().call("read", "x") as call:
            call.returns(1)
        assert "open-calls" in [warning["name"] for warning in recorder.check()["warnings"]]
    assert "open-calls" not in [warning["name"] for warning in recorder.check().get("warnings", ())]


def test_a_history_has_an_entry_only_for_each_call():
    recorder = tribunal.Recorder()
    with recorder.call("write", "x", 1):
        with pytest.raises(RuntimeError), recorder.call("read", "x"):
            pass
        history = recorder.history()

    copies = copy.copy(history), pickle.loads(pickle.dumps(history)), history.of_lines(history.to_jsonl())
    for same in (history, *copies):
        assert [operation["f"] for operation in same] == ["write"]
        assert {"open-calls", "shared-client"} <= {one["name"] for one in tribunal.check(same)["warnings"]}


def test_threads_and_tasks_are_clients():
    recorder = tribunal.Recorder()
    store, barrier = {}, threading.Barrier(3)

    def work(value):
        barrier.wait()
        with recorder.call("write", "x", value):
            store["x"] = value
        with recorder.call("read", "x") as call:
            call.returns(store["x"])

    threads = [threading.Thread(target=work, args=(value,)) for value in range(3)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    async def task(value):
        async with recorder.call("write", "y", value):
            await asyncio.sleep(0)
            store["y"] = value
        with recorder.call("read", "y") as call:
            await asyncio.sleep(0)
            call.returns(store["y"])

    async def tasks():
        await asyncio.gather(*map(task, range(3)))

    asyncio.run(tasks())
    assert len({one["process"] for one in recorder.history()}) == 6
    assert recorder.check()


def test_a_cancelled_task_leaves_an_unknown_call():
    recorder = tribunal.Recorder()

    async def main():
        async def hang():
            async with recorder.call("write", "x", 1):
                await asyncio.sleep(60)

        task = asyncio.create_task(hang())
        await asyncio.sleep(0.01)
        task.cancel()
        with pytest.raises(asyncio.CancelledError):
            await task

    asyncio.run(main())
    assert recorder.history()[0]["outcome"] == "info"


def test_a_stream_outlives_the_process(tmp_path):
    path = tmp_path / "stream.jsonl"
    recorder = tribunal.Recorder(stream=path, spec="register")
    with recorder.call("write", "x", 1):
        recorder.annotate("kill n1")
    open_call = recorder.client().call("write", "x", 2)
    open_call.__enter__()
    lines = [json.loads(line) for line in path.read_text().splitlines()]
    assert [line.get("type") for line in lines] == [None, "invoke", None, "ok", "invoke"]
    result = tribunal.check(path, "sequential")
    assert result.operations == 2
    recorder.close()


def test_a_clock_that_steps_back_does_not_reorder_a_client():
    recorder = tribunal.Recorder(clock=iter([40, 50, 7, 8]).__next__)
    with recorder.call("write", "x", 1):
        pass
    with pytest.warns(RuntimeWarning, match="steps back"), recorder.call("read", "x") as call:
        call.returns(None)
    assert recorder.check("read-your-writes").verdict == "violated"


@pytest.mark.filterwarnings("ignore:the clock steps back")
@pytest.mark.parametrize("advances", [[0], [0, 0, 0, 0, 1], [0, 0, 1000], [-1000, 0, 1000]])
def test_events_keep_their_order_under_any_clock(advances):
    draw = random.Random(0)
    readings = itertools.accumulate(iter(lambda: draw.choice(advances), None), initial=10**6)
    recorder = tribunal.Recorder(clock=readings.__next__)
    calls = [recorder.client().call("write", "x", value) for value in range(50)]

    events = []
    for call in draw.sample(calls * 2, 100):
        if (call, "start") in events:
            call.__exit__(None, None, None)
            events.append((call, "end"))
        else:
            events.append((call.__enter__(), "start"))

    times = [call.operation()[field] for call, field in events]
    assert times == sorted(set(times))


def test_a_clock_that_was_patched_during_the_import_is_not_kept():
    script = """
from unittest import mock
with mock.patch("time.monotonic_ns", side_effect=AssertionError):
    import tribunal
tribunal.Recorder().annotate("now")
"""
    subprocess.run([sys.executable, "-c", script], check=True)


@pytest.mark.parametrize(("seconds", "verdict"), [(60, "consistent"), (59, "violated")])
def test_a_lease_ends_by_a_frozen_clock(seconds, verdict):
    recorder = tribunal.Recorder()
    ann, bob = recorder.session("ann"), recorder.session("bob")
    with freezegun.freeze_time() as frozen:
        with ann.call("acquire", lock="L", until=time.monotonic_ns() + 60 * 10**9):
            pass
        with ann.call("write", "x", 1):
            pass
        frozen.tick(seconds)
        with bob.call("acquire", lock="L"):
            pass
        with bob.call("read", "x") as call:
            call.returns(None)
    assert recorder.check("release").verdict == verdict


TEST = """
import pytest

@pytest.mark.tribunal("linearizable")
def test_stale(recorder):
    one, other = recorder.client(), recorder.client()
    with one.call("write", "x", 1), other.call("read", "x") as call:
        call.returns(1)
    with one.call("write", "x", 2):
        pass
    with other.call("read", "x") as call:
        call.returns(1)

@pytest.mark.tribunal(model="linearizable", overlapping=False)
def test_good(recorder):
    with recorder.call("write", "x", 1):
        pass
    with recorder.call("read", "x") as call:
        call.returns(1)

def test_one_after_the_other(recorder):
    test_good(recorder)

@pytest.mark.tribunal("causal")
def test_without_real_time(recorder):
    test_good(recorder)

@pytest.mark.filterwarnings("error")
@pytest.mark.tribunal("causal")
def test_advised(recorder):
    test_good(recorder)
    for value in range(2, 6):
        with recorder.call("write", "x", value):
            pass

@pytest.mark.tribunal("causal")
def test_untested(recorder):
    with recorder.call("read", "x") as call:
        call.returns(None)

def test_vacuous(recorder):
    with recorder.client().call("write", "x", 1), recorder.client().call("write", "x", 2):
        pass

def test_nothing(recorder):
    pass

def test_fails_by_itself(recorder):
    with recorder.call("write", "x", 1):
        assert False
"""


def test_the_fixture_judges_at_the_end(pytester, monkeypatch, tmp_path):
    monkeypatch.setenv("TRIBUNAL_REPORT_DIR", str(tmp_path))
    pytester.makepyfile(TEST)
    result = pytester.runpytest_subprocess("-p", "no:cacheprovider")
    result.assert_outcomes(passed=3, failed=6)
    result.stdout.fnmatch_lines(["*VIOLATED*", "*check it again: tribunal check -m linearizable *"])
    text = result.stdout.str()
    assert "nothing was concurrent" in text
    assert "RuntimeWarning: [unread-writes]" in text
    assert "causal was not tested" in text
    saved = sorted(tmp_path.glob("*.jsonl"))
    assert len(saved) == 6
    stale = next(path for path in saved if path.name.startswith("test_stale"))
    assert tribunal.check(stale).verdict == "violated"


def test_what_is_recorded_gets_the_verdict_of_the_definitions():
    """The calls of histories in which features meet, made again by a recorder."""
    house = Path(__file__).resolve().parents[2]
    if shutil.which("cargo") is None or not (house / "tests" / "definitions").is_dir():
        pytest.skip("the definitions are part of the repository, and need cargo")
    command = ["cargo", "run", "--quiet", "--package", "tribunal-definitions", "--", "300"]
    made = subprocess.run(command, cwd=house, capture_output=True, text=True, check=True).stdout
    told = set()
    for case in map(json.loads, made.splitlines()):
        header, *lines = case["lines"]
        recorder = tribunal.Recorder(**{name: value for name, value in header.items() if name != "tribunal"})
        clients, calls = {}, {}
        moments = [
            (line[name], name, at)
            for at, line in enumerate(lines)
            for name in ("start", "end")
            if name in line
        ]
        for _, moment, at in sorted(moments):
            if moment == "start":
                calls[at] = begin(clients.setdefault(lines[at]["process"], recorder.client()), lines[at])
            else:
                end(calls.pop(at), lines[at])
        for at, call in calls.items():
            call.unknown()
            end(call, lines[at])
        for model in ("linearizable", "sequential"):
            verdict = recorder.check(model).verdict
            assert (verdict == "consistent") == case[model], (model, case, recorder.history().to_jsonl())
            told.add((model, verdict))
    assert len(told) == 4


def begin(client, line):
    """Call as somebody who does not know the answer."""
    known = {"process", "f", "key", "value", "start", "end", "outcome", "ok", "result", "fence"}
    members = {name: value for name, value in line.items() if name not in known}
    is_argument = "value" in line and not returns_value(line["f"])
    value = {"value": line["value"]} if is_argument else {}
    return client.call(line["f"], line.get("key"), **value, **members).__enter__()


def end(call, line):
    """Tell what was answered."""
    if "ok" in line:
        call.answers(line["ok"])
    if "result" in line:
        call.returns(line["result"])
    elif "value" in line and returns_value(line["f"]):
        call.returns(line["value"])
    if line.get("outcome") == "fail":
        call.fail()
    call.__exit__(None, None, None)


@pytest.mark.parametrize(
    ("until", "crashes", "fence", "verdict"),
    [
        (0, False, 8, "consistent"),
        (999, True, 8, "consistent"),
        (999, False, 8, "violated"),
        (0, False, 7, "violated"),
    ],
)
def test_a_lock_may_be_refused_and_end_with_its_lease_or_its_holder(until, crashes, fence, verdict):
    recorder = tribunal.Recorder(clock=iter(range(999)).__next__)
    ann, bob = recorder.session("ann"), recorder.session("bob")
    with ann.call("acquire", lock="L", until=until) as call:
        call.returns(7)
    with ann.call("write", "x", 1):
        pass
    with ann.call("read", "x") as call:
        call.returns(1)
    with bob.call("acquire", lock="L") as call:
        call.answers(False)
    if crashes:
        ann.crash()
    with bob.call("acquire", lock="L") as call:
        call.returns(fence)
    with bob.call("read", "x") as call:
        call.returns(None)

    assert recorder.check("release").verdict == verdict


@pytest.mark.parametrize(("version", "verdict"), [(1, "violated"), (2, "consistent")])
def test_a_version_says_which_write_a_read_saw(version, verdict, tmp_path):
    recorder = tribunal.Recorder(versions=True, stream=tmp_path / "stream.jsonl")
    for made in [1, 2]:
        with recorder.call("write", "x", 7) as call:
            call.at_version(made)
    with recorder.call("read", "x") as call:
        call.returns(7)
        call.at_version(version)
    recorder.close()
    for history in [recorder, tmp_path / "stream.jsonl"]:
        assert tribunal.check(history, "client-centric").verdict == verdict
