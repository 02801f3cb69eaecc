"""Records what the clients of a test did and saw, in threads and in asyncio."""

from __future__ import annotations

import asyncio
import json
import operator
import threading
import weakref
from collections.abc import Callable, Iterable, Mapping
from types import TracebackType
from typing import Any, Optional, TypeVar, Union

from tribunal._clock import Clock
from tribunal._history import History, HistorySource, Path, encode
from tribunal._judge import check
from tribunal._native import returns_value
from tribunal._results import Result

Raised = Union[type[BaseException], tuple[type[BaseException], ...]]
_Value = TypeVar("_Value")

#: Marks a value that was not given, because ``None`` is a value.
_NOTHING: Any = object()


def _as_it_is(value: Any) -> Any:
    """Copy a value, so that later changes to the object are not recorded."""
    if value is None or isinstance(value, (str, int, float)):
        return value
    return json.loads(encode({"value": value}))["value"]


def _has_bytes(value: Any) -> bool:
    if isinstance(value, Mapping):
        return any(map(_has_bytes, value.values()))
    if isinstance(value, (list, tuple, set, frozenset)):
        return any(map(_has_bytes, value))
    return isinstance(value, bytes)


def _note_open_calls(calls: Iterable[Call]) -> list[dict[str, Any]]:
    """Return the annotation for the calls that nobody has ended, if there are any."""
    count = sum(call._end is None for call in calls)
    return [{"event": "annotation", "open_calls": count}] if count else []


class Recorder(HistorySource):
    """Records the calls of one test run.

    A call is a block: the block runs between the call's start and its end. If the block ends without an exception, the call took
    effect. After an exception the outcome is unknown, unless the exception is one of ``fails``: with those the system
    says that nothing happened. Exceptions are passed on.

    >>> recorder = Recorder()
    >>> store = {}
    >>> with recorder.call("write", "x", 1):
    ...     store["x"] = 1
    >>> with recorder.call("read", "x") as call:
    ...     call.returns(store["x"])
    1
    >>> len(recorder.history())
    2

    Each thread and each asyncio task is a separate client. If one of them does the work of several clients, take
    a ``client`` for each. For models without real time, such as ``causal``, take a ``session`` for each.

    ``stream`` is a file that is written as the test runs: it outlives a process that is killed. ``clock`` replaces
    ``time.monotonic_ns``. If it has not advanced, an event is recorded one nanosecond after the last one.
    """

    def __init__(
        self,
        *,
        fails: Raised = (),
        stream: Optional[Path] = None,
        clock: Optional[Callable[[], int]] = None,
        **header: Any,
    ) -> None:
        """Start to record. ``header`` describes the whole history: ``spec``, ``initial``, ``versions``."""
        self._fails = fails
        self._clock = Clock(clock)
        self._header = header
        self._calls: list[Call] = []
        self._remarks: list[dict[str, Any]] = []
        self._facts: dict[str, dict[str, Any]] = {}
        self._processes = 0
        self._lock = threading.Lock()
        self._clients: weakref.WeakKeyDictionary[Any, Client] = weakref.WeakKeyDictionary()
        self._sessions: dict[str, Client] = {}
        self._stream = None if stream is None else open(stream, "w", encoding="utf-8", buffering=1)  # noqa: SIM115
        self._write({"tribunal": 1, **header})

    def client(self) -> Client:
        """Take a new client: it does one thing at a time, and is a new process after each unknown outcome."""
        return Client(self)

    def session(self, name: str) -> Client:
        """Return the client of this name, which stays one process across timeouts.

        Use it for models without real time, such as ``read-your-writes``: they do not order the calls of a ``client``
        after a timeout behind those before it. The name ``nemesis`` is reserved for faults.
        """
        # A number would share its process with an unnamed client.
        name = str(name)
        if name == "nemesis":
            raise ValueError('the events of "nemesis" are read as faults: give the session another name')

        with self._lock:
            return self._sessions.setdefault(name, Client(self, name))

    def call(self, f: str, key: Any = None, value: Any = _NOTHING, **members: Any) -> Call:
        """Record a call by the client of this thread or task: see ``Client.call``."""
        try:
            owner: Any = asyncio.current_task()
        except RuntimeError:
            owner = None
        owner = owner or threading.current_thread()
        with self._lock:
            client = self._clients.get(owner)
            if client is None:
                client = self._clients[owner] = Client(self)
        return client.call(f, key, value, **members)

    def annotate(self, text: str) -> None:
        """Record a remark, such as a fault that is injected."""
        self._add_event({"event": "annotation", "time": self._clock.now(), "text": text})

    def history(self) -> History:
        """The history so far. A call that has not ended has an unknown outcome, and gets a warning."""
        calls = list(self._calls)
        # They are counted first, so that a call that ends meanwhile does not lose its result unnoticed.
        open_calls = _note_open_calls(calls)
        history = History([*self._remarks, *(call.operation() for call in calls)], self._header)
        history._facts = [*self._facts.copy().values(), *open_calls]
        return history

    def check(self, model: str = "linearizable", **options: Any) -> Result:
        """Check what was recorded: see ``tribunal.check``."""
        return check(self, model, **options)

    def save(self, path: Path) -> None:
        """Write what was recorded to a file, for ``tribunal check``."""
        self.history().save(path)

    def close(self) -> None:
        """Close the stream."""
        if self._stream is not None:
            for annotation in _note_open_calls(self._calls):
                self._write(annotation)
            self._stream.close()
            self._stream = None

    def _add_event(self, event: dict[str, Any]) -> None:
        self._remarks.append(event)
        self._write(event)

    def _process(self) -> int:
        with self._lock:
            self._processes += 1
            return self._processes - 1

    def _note(self, fact: str, value: Any) -> None:
        """State a fact about the calls, unless it is stated already."""
        if fact not in self._facts:
            self._facts[fact] = {"event": "annotation", fact: value}
            self._write(self._facts[fact])

    def _write(self, line: Mapping[str, Any]) -> None:
        if self._stream is not None:
            self._stream.write(encode(line) + "\n")


class Client:
    """A client, which makes one call at a time."""

    def __init__(self, recorder: Recorder, name: Optional[str] = None) -> None:
        self._recorder = recorder
        self._name = name
        self._process: Union[int, str, None] = name
        self._last_process: Union[int, str, None] = None
        self._is_busy = False
        self._lock = threading.Lock()

    def call(self, f: str, key: Any = None, value: Any = _NOTHING, **members: Any) -> Call:
        """Record a call: ``with client.call("write", "x", 1): …``, also ``async with``.

        ``f``, ``key`` and ``value`` go into the history under these names. So do ``members``, such as ``lock`` or ``old``.
        """
        operation = {"f": f, **{name: _as_it_is(member) for name, member in members.items()}}
        if key is not None:
            operation["key"] = _as_it_is(key)
        if value is not _NOTHING:
            operation["value"] = _as_it_is(value)
        if "until" in members:
            self._recorder._clock.follow_leases()
        return Call(self._recorder, self, operation)

    def crash(self) -> None:
        """Record that this client has crashed. Its locks may then pass to others, which publishes none of its writes."""
        if self._last_process is not None:
            now = self._recorder._clock.now()
            self._recorder._add_event({"event": "crash", "process": self._last_process, "time": now})

    def _begin(self) -> Union[int, str]:
        with self._lock:
            if self._process is None:
                self._process = self._recorder._process()
            if self._is_busy:
                # The error may end only one thread of a test, or be caught.
                self._recorder._note("shared_client", self._process)
                how = "Recorder.client()" if self._name is None else f"a name other than {self._name!r}"
                raise RuntimeError(f"a client does one thing at a time: take another one with {how}")

            self._is_busy = True
            self._last_process = self._process
            return self._process

    def _end(self, is_known: bool) -> None:
        with self._lock:
            self._is_busy = False
            if not is_known and self._name is None:
                # Its call may still take effect, so the client continues as a new process.
                self._process = None


class Call:
    """A call of a client, from the beginning of its block to the end."""

    __slots__ = ("_client", "_end", "_operation", "_outcome", "_process", "_recorder", "_start")

    def __init__(self, recorder: Recorder, client: Client, operation: dict[str, Any]) -> None:
        self._recorder = recorder
        self._client = client
        self._operation = operation
        self._process: Union[int, str] = -1
        self._outcome: Optional[str] = None
        self._start = 0
        self._end: Optional[int] = None

    def returns(self, value: _Value) -> _Value:
        """Record the value that the call returned, as it is now, and return it."""
        member = "value" if returns_value(self._operation["f"]) else "result"
        self._operation[member] = _as_it_is(value)
        if _has_bytes(value):
            self._recorder._note("results_in_bytes", True)
        return value

    def answers(self, yes: bool) -> bool:
        """Record whether a ``cas`` matched, an element was there or a lock was granted, and return that answer."""
        self._operation["ok"] = yes
        return yes

    def at_version(self, version: int) -> None:
        """Record the version that the call made, or up to which it read. It is evidence if the recorder has ``versions``."""
        self._operation["version"] = operator.index(version)

    def fail(self) -> None:
        """Record that the call certainly had no effect, however its block ends."""
        self._outcome = "fail"

    def unknown(self) -> None:
        """Record that nobody knows whether the call had an effect, however its block ends."""
        self._outcome = "info"

    def operation(self) -> dict[str, Any]:
        """Return the call as an operation of a history."""
        operation = {"process": self._process, **self._operation, "start": self._start}
        if self._end is None or self._outcome == "info":
            operation["outcome"] = "info"
            return operation
        operation["end"] = self._end
        if self._outcome == "fail":
            operation["outcome"] = "fail"
        return operation

    def __enter__(self) -> Call:
        if self._process != -1:
            raise RuntimeError("an operation happens once: record the next one with another")
        self._process = self._client._begin()
        recorder = self._recorder
        if recorder._stream is not None:
            recorder._write(self._event("invoke", recorder._clock.now()))
        recorder._calls.append(self)
        # As late as possible, because the code before it is not part of the call.
        self._start = recorder._clock.now()
        return self

    def __exit__(
        self,
        kind: Optional[type[BaseException]],
        error: Optional[BaseException],
        traceback: Optional[TracebackType],
    ) -> None:
        end = self._recorder._clock.now()
        if self._outcome is None:
            fails = kind is not None and issubclass(kind, self._recorder._fails)
            self._outcome = "ok" if kind is None else "fail" if fails else "info"
        self._end = end
        if self._recorder._stream is not None:
            self._recorder._write(self._event(self._outcome, end))
        self._client._end(self._outcome != "info")

    async def __aenter__(self) -> Call:
        return self.__enter__()

    async def __aexit__(
        self,
        kind: Optional[type[BaseException]],
        error: Optional[BaseException],
        traceback: Optional[TracebackType],
    ) -> None:
        self.__exit__(kind, error, traceback)

    def _event(self, kind: str, instant: int) -> dict[str, Any]:
        return {"type": kind, "process": self._process, **self._operation, "time": instant}
