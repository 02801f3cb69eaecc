"""A real server, killed in the middle of the work, recorded and checked.

    pip install ./python pytest redis
    pytest examples/python

Run these in the root of a clone. The test needs redis-server on the path.
"""

from __future__ import annotations

import contextlib
import shutil
import socket
import subprocess
import threading
import time
from pathlib import Path

import pytest
import redis

import tribunal

pytestmark = pytest.mark.skipif(shutil.which("redis-server") is None, reason="there is no redis-server")

CLIENTS = 6
CALLS = 150


class Server:
    """A redis-server on the loopback interface that can be killed."""

    def __init__(self, directory: Path, *, logs: bool) -> None:
        """Log each write to the disk before it is acknowledged, or none at all."""
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            self.port = free.getsockname()[1]
        log = ["--appendonly", "yes" if logs else "no", "--appendfsync", "always"]
        listen = ["--bind", "127.0.0.1", "--port", str(self.port)]
        self._command = ["redis-server", *listen, "--save", "", *log, "--dir", str(directory)]
        self.start()

    def start(self) -> None:
        """Start it, and wait until it answers."""
        self._process = subprocess.Popen(self._command, stdout=subprocess.DEVNULL)
        for _ in range(1000):
            with contextlib.suppress(redis.RedisError), self.connect() as connection:
                connection.ping()
                return
            time.sleep(0.01)
        raise TimeoutError("redis-server does not answer")

    def kill(self) -> None:
        """Kill it, as a power cut would."""
        self._process.kill()
        self._process.wait()

    def connect(self) -> redis.Redis:
        """Connect a client that gives up soon, and never retries: a write sent twice would be two writes."""
        patience = {"socket_timeout": 0.5, "socket_connect_timeout": 0.5}
        return redis.Redis(port=self.port, **patience, retry=None)


def work(server: Server, recorder: tribunal.Recorder, number: int) -> None:
    """Write and read, and continue after errors. An exception leaves the outcome of its call unknown."""
    connection = server.connect()
    for i in range(CALLS):
        key = f"k{i % 3}"
        with contextlib.suppress(redis.RedisError):
            if (i + number) % 2:
                value = number * CALLS + i
                with recorder.call("write", key, value):
                    connection.set(key, value)
            else:
                with recorder.call("read", key) as call:
                    found = connection.get(key)
                    call.returns(None if found is None else int(found))
        time.sleep(0.001)


def load(server: Server, recorder: tribunal.Recorder) -> None:
    """Let clients work while the server is killed and comes back."""
    clients = [threading.Thread(target=work, args=(server, recorder, number)) for number in range(CLIENTS)]
    for client in clients:
        client.start()
    time.sleep(0.1)
    recorder.annotate("kill -9")
    server.kill()
    server.start()
    for client in clients:
        client.join()


def test_what_is_logged_survives(recorder: tribunal.Recorder, tmp_path: Path) -> None:
    """The fixture checks after the test: every acknowledged write must still be there."""
    server = Server(tmp_path, logs=True)
    load(server, recorder)
    server.kill()


def test_what_is_not_logged_is_lost(tmp_path: Path) -> None:
    """Without a log, a write is lost, which is a violation."""
    recorder = tribunal.Recorder()
    server = Server(tmp_path, logs=False)
    # A value that is there before the server dies, and that nobody replaces.
    with recorder.call("write", "kept", 1):
        server.connect().set("kept", 1)
    load(server, recorder)
    with recorder.call("read", "kept") as call:
        call.returns(server.connect().get("kept"))
    server.kill()
    result = recorder.check()
    print(result)
    assert result.verdict == "violated"
