"""Times `tribunal check` on the same operations in several forms: python3 benches/reading.py PROGRAM [OTHER_PROGRAM].

The check itself is a small part of each time. A second program, such as an earlier release, runs in turn with the first.
"""

import json
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

OPERATIONS = 1_000_000
RUNS = 7

Operation = dict[str, Any]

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


def standard(operations: list[Operation]) -> Iterator[str]:
    """Lines as tribunal writes them."""
    return (json.dumps(operation, separators=(",", ":")) for operation in operations)


def table(operations: list[Operation]) -> Iterator[str]:
    """The rows of a CSV file."""
    columns = ["process", "f", "key", "value", "start", "end"]
    yield ",".join(columns)
    for operation in operations:
        yield ",".join("null" if operation[name] is None else str(operation[name]) for name in columns)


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
        fields = ("process", "f", "key", "value", "start", "end")
        yield f"{number} INFO kv: " + " ".join(f"{name}={json.dumps(operation[name])}" for name in fields)


def jepsen(operations: list[Operation], more: str = "") -> Iterator[str]:
    """Events of independent keys, with `more` at the end of each."""
    keys: dict[str, int] = {}
    events = sorted(
        (op[side], side == "end", at) for at, op in enumerate(operations) for side in ("start", "end")
    )
    for index, (instant, is_response, at) in enumerate(events):
        operation = operations[at]
        is_open = operation["value"] is None or (operation["f"] == "read" and not is_response)
        pair = f"[{keys.setdefault(operation['key'], len(keys))} {'nil' if is_open else operation['value']}]"
        kind = "ok" if is_response else "invoke"
        yield (
            f"{{:index {index}, :time {instant}, :type :{kind}, :process {operation['process']}, "
            f":f :{operation['f']}, :value {pair}{more}}}"
        )


# Each row: its name, its lines, and its mapping.
ROWS: list[tuple[str, Callable[[list[Operation]], Iterator[str]], str | None]] = [
    ("JSON Lines", standard, None),
    ("JSON Lines with a mapping", own_names, MAPPING),
    ("the same with infer = false", own_names, MAPPING + "infer = false\n"),
    ("nested JSON", nested, None),
    ("nested JSON with its draft", nested, DRAFT),
    ("CSV", table, None),
    ("text with a pattern", text, PATTERN),
    ("EDN", jepsen, None),
    ("EDN with a node in each event", lambda operations: jepsen(operations, ', :node "n1"'), None),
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


def main(programs: list[str]) -> None:
    """Prints the table."""
    operations = generated(programs[0])
    print(f"{OPERATIONS:,} operations; milliseconds, the median of {RUNS} runs of each program")

    with tempfile.TemporaryDirectory() as folder:
        history = Path(folder, "history")
        mapping = Path(folder, "mapping.toml")
        for name, lines, entries in ROWS:
            history.write_text("".join(line + "\n" for line in lines(operations)))
            mapping.write_text(entries or "")
            arguments = ["check", *(["--mapping", str(mapping)] if entries else []), str(history)]

            runs = [[milliseconds([program, *arguments]) for program in programs] for _ in range(RUNS)]
            print(f"{name:32}", *(median(list(times)) for times in zip(*runs, strict=True)))


if __name__ == "__main__":
    if len(sys.argv) < 2:
        sys.exit(__doc__)
    main(sys.argv[1:])
