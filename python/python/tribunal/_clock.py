"""The times of a recorder's events."""

from __future__ import annotations

import importlib.util
import threading
import time
import warnings
from collections.abc import Callable
from typing import Optional


def _unpatched_clock() -> Callable[[], int]:
    """Take ``monotonic_ns`` from a new copy of ``time``, because a test may have patched it before this import."""
    spec = time.__spec__
    assert spec.loader is not None
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    read: Callable[[], int] = module.monotonic_ns
    return read


_REAL = _unpatched_clock()


class Clock:
    """Gives each event a later time than all before it, even if ``read`` is coarse, stands still or steps back.

    So a call that ended before another began precedes it in the history, and calls that ran together overlap.
    """

    def __init__(self, read: Optional[Callable[[], int]]) -> None:
        self._read = _REAL if read is None else read
        # A signal handler may record while its thread is here.
        self._lock = threading.RLock()
        self._reading: Optional[int] = None
        self._latest: Optional[int] = None

    def now(self) -> int:
        """Return the time of an event that happens now."""
        with self._lock:
            reading = self._read()
            steps_back = self._reading is not None and reading < self._reading
            self._reading = reading
            now = self._latest = reading if self._latest is None else max(reading, self._latest + 1)

        if steps_back:
            warnings.warn("the clock steps back, and is taken to stand still", RuntimeWarning, stacklevel=3)
        return now

    def follow_leases(self) -> None:
        """Read the clock by which a test computes the end of a lease: ``time.monotonic_ns``, even if it is patched."""
        if self._read is _REAL:
            self._read = lambda: time.monotonic_ns()
