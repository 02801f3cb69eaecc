#!/usr/bin/env python3
"""Records what clients see of a PostgreSQL primary with a delayed standby, once for each way to route their reads.

    examples/standby.py runs && tribunal profile runs

It needs only PostgreSQL's own programs. Both servers listen on the loopback interface, and keep their data in a temporary folder.
"""

import argparse
import glob
import json
import os
import random
import shutil
import signal
import socket
import subprocess
import tempfile
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import TypedDict

ROUTINGS = ["primary", "standby", "random", "sticky", "recent", "token"]
CLIENTS = 4
KEYS = "abcdefgh"
WRITE_FRACTION = 0.2

# In seconds: a client's mean pause, and how long `recent` keeps it at the primary after a write.
PAUSE = 0.005
RECENT = 0.02

# PostgreSQL refuses to run as root.
USER = "postgres" if os.geteuid() == 0 else None


class Line(TypedDict):
    """One operation of a history."""

    process: int
    f: str
    key: str
    value: int | None
    start_us: int
    end_us: int


class Session:
    """A connection to one server. psql takes the place of a driver."""

    def __init__(self, port: int) -> None:
        command = ["psql", *address(port), "-XAtq", "-v", "ON_ERROR_STOP=1", "postgres"]
        self.psql = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        self.query("SELECT 1")

    def query(self, sql: str) -> str:
        """Runs statements that return one value in all."""
        assert self.psql.stdout is not None
        print(f"{sql};", file=self.psql.stdin, flush=True)
        line: str = self.psql.stdout.readline()
        if not line:
            raise ConnectionError(f"no result of {sql}")
        return line.strip()

    def close(self) -> None:
        """Ends psql."""
        self.psql.communicate()


class Client:
    """Writes to the primary, and reads where its routing says. Each routing has a table of its own."""

    def __init__(self, number: int, routing: str, primary: Session, standby: Session) -> None:
        self.number, self.routing, self.primary, self.standby = number, routing, primary, standby
        self.random = random.Random(number)
        self.last_write = float("-inf")
        # The primary's log up to this position holds all that the client has written.
        self.token = "0/0"

    def may_read_standby(self) -> bool:
        """Whether the next read goes to the standby. `token` waits until it may."""
        match self.routing:
            case "primary":
                return False
            case "standby":
                return True
            case "random":
                return random.random() < 0.5
            case "sticky":
                return self.number % 2 == 1
            case "recent":
                return time.monotonic() - self.last_write > RECENT
            case "token":
                while self.standby.query(f"SELECT pg_last_wal_replay_lsn() >= '{self.token}'") != "t":
                    time.sleep(PAUSE)
                return True
        raise ValueError(f"no such routing: {self.routing}")

    def read(self, key: str) -> int | None:
        """The value of a key, or None if nobody has written it."""
        server = self.standby if self.may_read_standby() else self.primary
        value = server.query(f"SELECT value FROM by_{self.routing} WHERE key = '{key}'")
        return int(value) if value else None

    def write(self, key: str, value: int) -> None:
        """Commits a value, and remembers what the routing needs to know of it."""
        self.primary.query(f"UPDATE by_{self.routing} SET value = {value} WHERE key = '{key}' RETURNING 1")
        self.last_write = time.monotonic()
        if self.routing == "token":
            self.token = self.primary.query("SELECT pg_current_wal_flush_lsn()")

    def operation(self, step: int) -> Line:
        """Runs a random operation, and returns its line of the history."""
        time.sleep(self.random.uniform(0, 2 * PAUSE))
        key = self.random.choice(KEYS)

        value: int | None
        start = time.monotonic_ns() // 1000
        if self.random.random() < WRITE_FRACTION:
            # No value is written twice, so each read names its write.
            f, value = "write", step * CLIENTS + self.number
            self.write(key, value)
        else:
            f, value = "read", self.read(key)
        end = time.monotonic_ns() // 1000

        return {"process": self.number, "f": f, "key": key, "value": value, "start_us": start, "end_us": end}


def record(routing: str, sessions: list[list[Session]], operations: int) -> list[Line]:
    """The history of one routing."""

    def run_client(number: int) -> list[Line]:
        client = Client(number, routing, *sessions[number])
        return [client.operation(step) for step in range(operations // CLIENTS)]

    with ThreadPoolExecutor(CLIENTS) as pool:
        lines = [line for own in pool.map(run_client, range(CLIENTS)) for line in own]
    return sorted(lines, key=lambda line: line["start_us"])


def address(port: int) -> list[str]:
    """The options that connect PostgreSQL's programs to a server."""
    return ["-h", "127.0.0.1", "-p", str(port), "-U", "tester"]


def run(*command: str | Path) -> None:
    """Runs a program as the user who owns the data."""
    subprocess.run(command, user=USER, cwd="/", stdout=subprocess.DEVNULL, check=True)


@contextmanager
def server(data: Path, *options: str) -> Iterator[int]:
    """Runs PostgreSQL on a free port, which it yields."""
    with socket.create_server(("127.0.0.1", 0)) as free:
        port = free.getsockname()[1]

    command = [
        "postgres",
        "-D",
        str(data),
        "-h",
        "127.0.0.1",
        "-p",
        str(port),
        "-k",
        "",
        "--fsync=off",
        *options,
    ]
    log = data.with_suffix(".log")
    with log.open("w") as errors, subprocess.Popen(command, user=USER, cwd="/", stderr=errors) as process:
        try:
            while subprocess.call(["pg_isready", "-q", *address(port)]) != 0:
                if process.poll() is not None:
                    raise RuntimeError(f"PostgreSQL did not start:\n{log.read_text()}")
                time.sleep(0.1)
            yield port
        finally:
            process.send_signal(signal.SIGQUIT)


@contextmanager
def cluster(delay: str) -> Iterator[list[list[Session]]]:
    """Starts both servers. Yields a session with the primary and one with the standby for each client."""
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        if USER:
            shutil.chown(folder, USER)

        run("initdb", "--no-sync", "--locale=C", "--auth=trust", "-U", "tester", folder / "primary")
        primary = stack.enter_context(server(folder / "primary"))
        rows = f"SELECT unnest(string_to_array('{KEYS}', NULL)) AS key, NULL::int AS value"
        tables = "".join(f"CREATE TABLE by_{routing} AS {rows};" for routing in ROUTINGS)
        run("psql", *address(primary), "-Xc", tables, "postgres")

        run("pg_basebackup", *address(primary), "--no-sync", "--checkpoint=fast", "-RD", folder / "standby")
        standby = stack.enter_context(server(folder / "standby", f"--recovery_min_apply_delay={delay}"))

        ports = primary, standby
        yield [[stack.enter_context(closing(Session(port))) for port in ports] for _ in range(CLIENTS)]


def main() -> None:
    """Records all routings into a folder."""
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("folder", type=Path, help="where the histories go; it must not exist")
    parser.add_argument("--delay", default="50ms", help="how long the standby waits to apply a commit")
    parser.add_argument("--operations", type=int, default=1600, help="of each history")
    args = parser.parse_args()

    # Debian keeps the servers out of a user's PATH.
    os.environ["PATH"] = os.pathsep.join([os.environ["PATH"], *glob.glob("/usr/lib/postgresql/*/bin")])
    args.folder.mkdir(parents=True)

    with cluster(args.delay) as sessions:
        for routing in ROUTINGS:
            lines = record(routing, sessions, args.operations)
            (args.folder / f"{routing}.jsonl").write_text("".join(json.dumps(line) + "\n" for line in lines))


if __name__ == "__main__":
    main()
