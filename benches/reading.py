"""Times the same operations in several forms: python3 benches/reading.py PROGRAM [OTHER_PROGRAM].

The check itself is a small part of each time. A second program, such as an earlier release, runs in turn with the first.
If the Python package and pyarrow are installed, data frames are timed too.
ONLY=WORD selects rows, and OPERATIONS=N sets the size.
"""

import importlib
import importlib.util
import json
import os
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

OPERATIONS = int(os.environ.get("OPERATIONS", "1000000"))
RUNS = 7

Operation = dict[str, Any]

COLUMNS = ["process", "f", "key", "value", "start", "end"]
PROXY_COLUMNS = ["conn", "verb", "tenant", "path", "body", "code", "at_us", "took_us"]

MAPPING = """
fields = { process = "who", f = "cmd", key = "request.k", value = "request.v", result = "reply", start = "t0", end = "t1" }
functions = { STOW = "write", FETCH = "read" }
ignore = ["span"]
rules = [{ when = { code = 503 }, outcome = "info" }]
"""

# What `inspect` drafts for the nested lines.
DRAFT = """
infer = false
fields = { process = "client", f = "op", key = "input.key", value = "input.value", result = "output.value" }
functions = { get = "read" }
"""

PATTERN = r"""
pattern = 'process=(?<process>\d+) f=(?<f>\S+) key=(?<key>\S+) value=(?<value>\S+) start=(?<start>\d+) end=(?<end>\d+)'
"""


# The columns of a proxy's log. It has no end, and probes stand between the calls.
PROXY = """
fields = { process = "conn", f = "verb", key = ["tenant", "path"], value = "body", start = "at_us", duration = "took_us" }
functions = { PUT = "write", GET = "read" }
rules = [
  { when = { verb = "PING" }, drop = true },
  { when = { code = 404 }, outcome = "ok", result = "none" },
  { when = { code = 200 }, outcome = "ok" },
]
"""

EVENTS = """
fields = { process = "who", f = "cmd", type = "step" }
functions = { STOW = "write", FETCH = "read" }
rules = [{ when = { cmd = "TICK" }, drop = true }]
"""

EDN_NAMES = 'functions = { fetch = "read", stow = "write" }'


def standard(operations: list[Operation]) -> Iterator[str]:
    """Lines as tribunal writes them."""
    return (json.dumps(operation, separators=(",", ":")) for operation in operations)


def as_csv(records: Iterator[Operation], columns: list[str]) -> Iterator[str]:
    """The rows of a CSV file."""
    yield ",".join(columns)
    for record in records:
        cells = (record.get(name, "") for name in columns)
        yield ",".join("null" if cell is None else str(cell) for cell in cells)


def table(operations: list[Operation]) -> Iterator[str]:
    """A table with the standard names."""
    return as_csv(iter(operations), COLUMNS)


def proxy_records(operations: list[Operation]) -> Iterator[Operation]:
    """The records that `PROXY` explains."""
    for number, operation in enumerate(operations):
        if number % 20 == 0:
            yield {"conn": 0, "verb": "PING", "code": 200, "at_us": operation["start"], "took_us": 1}
        is_write = operation["f"] == "write"
        yield {
            "conn": operation["process"],
            "verb": "PUT" if is_write else "GET",
            "tenant": "acme",
            "path": operation["key"],
            "body": operation["value"],
            "code": 404 if operation["value"] is None else 200,
            "at_us": operation["start"],
            "took_us": operation["end"] - operation["start"],
        }


def proxy(operations: list[Operation]) -> Iterator[str]:
    """A proxy's log as JSON Lines."""
    return standard(list(proxy_records(operations)))


def proxy_table(operations: list[Operation]) -> Iterator[str]:
    """The same as a table."""
    return as_csv(proxy_records(operations), PROXY_COLUMNS)


def batches(operations: list[Operation]) -> Iterator[str]:
    """Lines with a hundred operations each."""
    for first in range(0, len(operations), 100):
        yield json.dumps({"calls": operations[first : first + 100]}, separators=(",", ":"))


def retried(operations: list[Operation]) -> Iterator[str]:
    """Every fiftieth write is sent twice."""
    for number, operation in enumerate(operations):
        record = operation | {"req": number}
        if number % 50 == 0 and operation["f"] == "write" and operation["end"] > operation["start"] + 1:
            yield from standard([record | {"end": record["start"], "outcome": "info"}])
            record["start"] += 1
        yield from standard([record])


def event_records(operations: list[Operation]) -> Iterator[Operation]:
    """Invocations and responses, in the order of their times."""
    sides = ((op[side], side == "end", at) for at, op in enumerate(operations) for side in ("start", "end"))
    for instant, is_response, at in sorted(sides):
        operation = operations[at]
        is_open = operation["f"] == "read" and not is_response
        yield {
            "type": "ok" if is_response else "invoke",
            "process": operation["process"],
            "f": operation["f"],
            "key": operation["key"],
            "value": None if is_open else operation["value"],
            "time": instant,
        }


def events(operations: list[Operation]) -> Iterator[str]:
    """Events with the standard names."""
    return standard(list(event_records(operations)))


def own_events(operations: list[Operation]) -> Iterator[str]:
    """The events that `EVENTS` explains."""
    names = {"type": "step", "process": "who", "f": "cmd"}
    for number, event in enumerate(event_records(operations)):
        if number % 100 == 0:
            yield '{"cmd":"TICK"}'
        event["f"] = "STOW" if event["f"] == "write" else "FETCH"
        yield from standard([{names.get(name, name): value for name, value in event.items()}])


def maps(operations: list[Operation]) -> Iterator[str]:
    """Whole operations in EDN, with functions of their own."""
    for op in operations:
        function = "stow" if op["f"] == "write" else "fetch"
        value = "nil" if op["value"] is None else op["value"]
        yield (
            f'{{:process {op["process"]}, :f :{function}, :key "{op["key"]}", :value {value}, '
            f":start {op['start']}, :end {op['end']}}}"
        )


def own_names(operations: list[Operation]) -> Iterator[str]:
    """Lines that need the mapping."""
    for number, operation in enumerate(operations):
        record = {"who": operation["process"], "cmd": "FETCH", "request": {"k": operation["key"]}}
        if operation["f"] == "write":
            record["cmd"] = "STOW"
            record["request"]["v"] = operation["value"]
        else:
            record["reply"] = operation["value"]
        record |= {"code": 200, "span": number, "t0": operation["start"], "t1": operation["end"]}
        yield json.dumps(record, separators=(",", ":"))


def nested(operations: list[Operation]) -> Iterator[str]:
    """Lines with an object for the arguments, and one for the result."""
    for operation in operations:
        record = {"client": operation["process"], "op": "get", "input": {"key": operation["key"]}}
        record["output"] = {}
        if operation["f"] == "write":
            record["op"] = "put"
        record["input" if operation["f"] == "write" else "output"]["value"] = operation["value"]
        record |= {"start": operation["start"], "end": operation["end"]}
        yield json.dumps(record, separators=(",", ":"))


def text(operations: list[Operation]) -> Iterator[str]:
    """A text log, with other messages in between."""
    for number, operation in enumerate(operations):
        if number % 50 == 0:
            yield f"{number} INFO raft: heartbeat from node {number % 3}"
        yield f"{number} INFO kv: " + " ".join(f"{name}={json.dumps(operation[name])}" for name in COLUMNS)


def jepsen(operations: list[Operation], more: str = "") -> Iterator[str]:
    """Events of independent keys, with `more` at the end of each."""
    keys: dict[str, int] = {}
    for index, event in enumerate(event_records(operations)):
        value = "nil" if event["value"] is None else event["value"]
        yield (
            f"{{:index {index}, :time {event['time']}, :type :{event['type']}, :process {event['process']}, "
            f":f :{event['f']}, :value [{keys.setdefault(event['key'], len(keys))} {value}]{more}}}"
        )


def own_jepsen(operations: list[Operation]) -> Iterator[str]:
    """The same, with functions of their own."""
    return (line.replace(":read", ":fetch").replace(":write", ":stow") for line in jepsen(operations))


@dataclass
class Row:
    """A form of the operations, and the command that reads it."""

    name: str
    lines: Callable[[list[Operation]], Iterator[str]]
    mapping: str = ""
    command: str = "check"


ROWS = [
    Row("JSON Lines", standard),
    Row("JSON Lines with a mapping", own_names, MAPPING),
    Row("the same with infer = false", own_names, MAPPING + "infer = false\n"),
    Row("JSON Lines of a proxy", proxy, PROXY),
    Row("JSON Lines in batches", batches, 'each = "calls"'),
    Row("JSON Lines with retries", retried, 'fields = { request = "req" }'),
    Row("nested JSON", nested),
    Row("nested JSON with its draft", nested, DRAFT),
    Row("events", events),
    Row("events with a mapping", own_events, EVENTS),
    Row("CSV", table),
    Row("CSV of a proxy", proxy_table, PROXY),
    Row("text with a pattern", text, PATTERN),
    Row("EDN", jepsen),
    Row("EDN with a node in each event", lambda operations: jepsen(operations, ', :node "n1"')),
    Row("EDN with a mapping", own_jepsen, EDN_NAMES),
    Row("EDN operations with a mapping", maps, EDN_NAMES),
    Row("monitor", events, command="monitor"),
    Row("monitor with a mapping", own_events, EVENTS, "monitor"),
    Row("inspect", standard, command="inspect"),
    Row("inspect with a mapping", proxy, PROXY, "inspect"),
]


def generated(program: str) -> list[Operation]:
    """A consistent history of registers."""
    command = [program, "generate", "-n", str(OPERATIONS), "-p", "10", "--keys", "10"]
    lines = subprocess.run(command, capture_output=True, text=True, check=True).stdout.splitlines()
    return [record for record in map(json.loads, lines) if "f" in record]


def milliseconds(command: list[str]) -> float | None:
    """How long a command takes; None if it does not find the history consistent."""
    begin = time.perf_counter()
    code = subprocess.run(command, capture_output=True, check=False).returncode
    return (time.perf_counter() - begin) * 1e3 if code == 0 else None


def median(times: list[float | None]) -> str:
    """A cell of the table."""
    known = [value for value in times if value is not None]
    return f"{statistics.median(known):9.1f}" if len(known) == len(times) else "  refused"


def time_frames(operations: list[Operation]) -> None:
    """Prints the rows for the Python package that is installed."""
    tribunal = importlib.import_module("tribunal")
    pyarrow = importlib.import_module("pyarrow")
    calls = [{name: record.get(name) for name in PROXY_COLUMNS} for record in proxy_records(operations)]

    for name, records, options in [
        ("Python", operations, {}),
        ("Python with a mapping", calls, {"mapping": PROXY}),
    ]:
        frame = pyarrow.Table.from_pylist(records)
        times: list[float | None] = []
        for _ in range(RUNS):
            begin = time.perf_counter()
            is_consistent = bool(tribunal.check(frame, **options))
            times.append((time.perf_counter() - begin) * 1e3 if is_consistent else None)
        print(f"{name:32}", median(times))


def main(programs: list[str]) -> None:
    """Prints the table."""
    operations = generated(programs[0])
    only = os.environ.get("ONLY", "")
    print(f"{OPERATIONS:,} operations; milliseconds, the median of {RUNS} runs of each program")

    with tempfile.TemporaryDirectory() as folder:
        history = Path(folder, "history")
        mapping = Path(folder, "mapping.toml")
        for row in (row for row in ROWS if only in row.name):
            history.write_text("".join(line + "\n" for line in row.lines(operations)))
            mapping.write_text(row.mapping)
            arguments = [row.command, *(["--mapping", str(mapping)] if row.mapping else []), str(history)]

            runs = [[milliseconds([program, *arguments]) for program in programs] for _ in range(RUNS)]
            print(f"{row.name:32}", *(median(list(times)) for times in zip(*runs, strict=True)))

    if only in "Python" and all(map(importlib.util.find_spec, ["tribunal", "pyarrow"])):
        time_frames(operations)


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main(sys.argv[1:])
