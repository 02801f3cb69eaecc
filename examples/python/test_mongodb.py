"""A MongoDB replica set that loses its primary, recorded with five values and their versions.

    pip install ./python pytest pymongo
    pytest examples/python/test_mongodb.py

Run these in the root of a clone. The test needs mongod on the path.
"""

from __future__ import annotations

import contextlib
import random
import shutil
import socket
import subprocess
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pymongo
import pytest
from pymongo.errors import PyMongoError, ServerSelectionTimeoutError

import tribunal

pytestmark = pytest.mark.skipif(shutil.which("mongod") is None, reason="there is no mongod")

CLIENTS = 4
KEYS = ["x", "y", "z"]
VALUES = 5


class Member:
    """A mongod on the loopback interface that can be killed."""

    def __init__(self, directory: Path) -> None:
        """Start it with an empty directory."""
        with socket.socket() as free:
            free.bind(("127.0.0.1", 0))
            port = free.getsockname()[1]
        directory.mkdir()
        self.address = f"127.0.0.1:{port}"
        listen = ["--bind_ip", "127.0.0.1", "--port", str(port), "--nounixsocket"]
        self._command = ["mongod", *listen, "--replSet", "test", "--dbpath", str(directory)]
        self.start()

    def start(self) -> None:
        """Start it, without waiting for it."""
        self._process = subprocess.Popen(self._command, stdout=subprocess.DEVNULL)

    def kill(self) -> None:
        """Kill it, as a power cut would."""
        self._process.kill()
        self._process.wait()

    def command(self, *command: Any) -> dict[str, Any]:
        """Wait until it answers, and run a command."""
        with pymongo.MongoClient(
            self.address, directConnection=True, serverSelectionTimeoutMS=60_000
        ) as client:
            return client.admin.command(*command)


@pytest.fixture
def members(tmp_path: Path) -> Iterator[list[Member]]:
    """Start a replica set of three members."""
    members = [Member(tmp_path / name) for name in "abc"]
    try:
        for member in members:
            member.command("ping")
        hosts = [{"_id": number, "host": member.address} for number, member in enumerate(members)]
        members[0].command("replSetInitiate", {"_id": "test", "members": hosts})
        yield members
    finally:
        for member in members:
            member.kill()


def wait_for_primary(members: list[Member]) -> Member:
    """Return the primary, once it has replicated a write to all these members."""
    with pymongo.MongoClient(
        [member.address for member in members], w=len(members), timeoutMS=120_000
    ) as client:
        client.test.probes.insert_one({})
        primary = client.admin.command("hello")["primary"]
    return next(member for member in members if member.address == primary)


class Client:
    """A causally consistent session. Each document counts its writes, and that count is the version."""

    def __init__(
        self, name: str, recorder: tribunal.Recorder, members: list[Member], settings: dict[str, Any]
    ) -> None:
        """Connect with these settings."""
        self.connection = pymongo.MongoClient(
            [member.address for member in members], replicaSet="test", **settings
        )
        self._registers = self.connection.test.registers
        self._session = self.connection.start_session(causal_consistency=True)
        self._recorded = recorder.session(name)
        self._random = random.Random(name)
        self.acknowledged: list[str] = []

    def write(self, key: str, value: int) -> None:
        """Write a value. An exception leaves the outcome unknown, and the call without a version."""
        update = {"$set": {"value": value}, "$inc": {"version": 1}}
        with self._recorded.call("write", key, value) as call:
            written = self._registers.find_one_and_update(
                {"_id": key},
                update,
                upsert=True,
                return_document=pymongo.ReturnDocument.AFTER,
                session=self._session,
            )
            call.at_version(written["version"])
        self.acknowledged.append(f"{value} to {key} at version {written['version']}")

    def read(self, key: str) -> None:
        """Read a value with its version."""
        with self._recorded.call("read", key) as call:
            found = self._registers.find_one({"_id": key}, session=self._session) or {
                "value": None,
                "version": 0,
            }
            call.returns(found["value"])
            call.at_version(found["version"])

    def work(self, rounds: int) -> None:
        """Write and read in turn, and continue after errors."""
        for _ in range(rounds):
            with contextlib.suppress(PyMongoError), pymongo.timeout(1):
                self.write(self._random.choice(KEYS), self._random.randrange(VALUES))
            with contextlib.suppress(PyMongoError), pymongo.timeout(1):
                self.read(self._random.choice(KEYS))


def fail_over(members: list[Member], **settings: Any) -> tuple[tribunal.Recorder, list[str]]:
    """Let clients write to a primary without secondaries, and then go on with those secondaries alone.

    Return the recording, and the writes that only the old primary had when it acknowledged them.
    """
    recorder = tribunal.Recorder(versions=True, fails=ServerSelectionTimeoutError)
    primary = wait_for_primary(members)
    secondaries = [member for member in members if member is not primary]
    clients = [Client(f"client {number}", recorder, members, settings) for number in range(CLIENTS)]

    def work(rounds: int) -> None:
        with ThreadPoolExecutor(CLIENTS) as pool:
            list(pool.map(lambda client: client.work(rounds), clients))

    work(50)
    recorder.annotate("kill the secondaries")
    for member in secondaries:
        member.kill()
    for client in clients:
        client.acknowledged.clear()
    work(2)
    lost = [write for client in clients for write in client.acknowledged]

    recorder.annotate("kill the primary, and start the secondaries")
    primary.kill()
    for member in secondaries:
        member.start()
    wait_for_primary(secondaries)
    # A new write would hide a lost one, so the clients read first.
    for client in clients:
        for key in KEYS:
            client.read(key)

    recorder.annotate("start the old primary, which rolls back")
    primary.start()
    wait_for_primary(members)
    work(50)
    for client in clients:
        client.connection.close()
    return recorder, lost


def test_majority_writes_survive(members: list[Member]) -> None:
    """Secondaries may answer with old values, but never with older ones than a session has seen."""
    recorder, lost = fail_over(members, w="majority", readConcernLevel="majority", readPreference="nearest")
    assert not lost
    for model in ["client-centric", "causal-convergent"]:
        result = recorder.check(model)
        print(result)
        assert result.verdict == "consistent"
        assert not result.get("warnings")


def test_other_writes_are_rolled_back(members: list[Member]) -> None:
    """The primary acknowledges writes that no other member gets."""
    recorder, lost = fail_over(members, w=1)
    result = recorder.check("read-your-writes")
    print(result)
    assert result.verdict == "violated"
    assert any(write in result["summary"] for write in lost)
