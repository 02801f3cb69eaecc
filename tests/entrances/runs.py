"""Draws the runs that every entrance must record and check as the program does: `runs.py PROGRAM [SEED]`.

It prints a JSON object for each run:

- `options` are those of `tribunal check`, without the dashes. A value is true, a string or a list of strings.
- `steps` are played in their order on one thread. A step has the number of a call as `begin` or as `end`.
  A `client` that is a string is a session. One that is a number becomes a new process after an unknown
  outcome. A call without an end stays open, and its client makes no further call.
- `expected` is what the program says about the same run in a native file.
"""

import json
import random
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

Json = dict[str, Any]

RUNS = 60
MODELS = ["linearizable", "linearizable", "sequential", "causal", "fifo", "client-centric"]
KEYS = ["x", "y", "a key"]

# A reader or an encoder could take each of these for another one, for a status, or for nothing.
AWKWARD: list[Any] = [
    *(0, 1, -1, 7, 2**53 + 1, 1.5, True, False),
    *("", " ", "0", "7", "null", "nil", "true", "ok", "timeout", "warning: ", 'a "b"\\', "é\n"),
    *([], [1, 2], [2, 1], {"id": 1, "success": False}),
]


class Store:
    """Registers, which return an old value now and then if they are faulty."""

    def __init__(self, rng: random.Random, has_caches: bool) -> None:
        """With caches, the old value is the one that the client knew last, which the weaker models allow."""
        self.rng = rng
        self.has_caches = has_caches
        self.staleness = rng.choice([0, 0.5, 0.5] if has_caches else [0, 0.5])
        self.versions: dict[str, list[Any]] = {key: [None] for key in KEYS}
        self.known: dict[tuple[int | str, str], Any] = {}

    def apply(self, call: Json) -> Json:
        """Let a call take effect, and return the fields of its result."""
        versions = self.versions[call["key"]]
        entry = (call["client"], call["key"])
        if call["f"] == "read":
            old = self.known.get(entry) if self.has_caches else self.rng.choice(versions)
            self.known[entry] = old if self.rng.random() < self.staleness else versions[-1]
            return {"result": self.known[entry]}

        if call["f"] == "cas":
            old, new = call["value"]
            # Python takes True for 1.
            matches = json.dumps(old) == json.dumps(versions[-1])
            if matches:
                versions.append(new)
            return {"result": matches}

        versions.append(call.get("value"))
        self.known[entry] = versions[-1]
        return {}


def draw_call(rng: random.Random, keys: list[str], values: list[Any], has_cas: bool) -> Json:
    functions = ["read"] * 5 + ["write"] * 4 + ["delete"] + ["cas"] * (2 if has_cas else 0)
    call: Json = {"f": rng.choice(functions), "key": rng.choice(keys)}
    if call["f"] == "write":
        call["value"] = rng.choice(values)
    elif call["f"] == "cas":
        call["value"] = [rng.choice(values), rng.choice(values)]
    return call


def draw_unique(rng: random.Random, keys: list[str], number: int) -> Json:
    """Stale reads are counted only where each value is written once."""
    if rng.random() < 0.5:
        return {"f": "read", "key": rng.choice(keys)}
    return {"f": "write", "key": rng.choice(keys), "value": number}


def draw_steps(rng: random.Random, has_cas: bool, is_countable: bool) -> list[Json]:
    store = Store(rng, has_caches=is_countable)
    keys = rng.sample(KEYS, rng.randint(1, 2))
    values = rng.sample(AWKWARD, rng.randint(2, 6))
    clients: list[int | str] = rng.sample(["ann", "bob", 0, 1, 2], rng.randint(2 if is_countable else 1, 4))
    trouble = rng.choice([0, 0, 0.15])
    calls = 20 if is_countable else rng.choice([1, 4, 12, 20, 30, 120])

    steps: list[Json] = []
    running: dict[int | str, Json] = {}
    begun = 0
    while clients and (begun < calls or running):
        client = rng.choice(clients if begun < calls else list(running))
        if client not in running:
            call = draw_unique(rng, keys, begun) if is_countable else draw_call(rng, keys, values, has_cas)
            running[client] = {"begin": begun, "client": client, **call}
            steps.append(running[client])
            begun += 1
            continue

        call = running.pop(client)
        outcome = rng.choice(["fail", "info", "info", "open"]) if rng.random() < trouble else "ok"
        if outcome == "ok":
            steps.append({"end": call["begin"], "outcome": outcome, **store.apply(call)})
            continue

        if outcome != "fail" and rng.random() < 0.5:
            store.apply(call)
        if outcome == "open":
            clients.remove(client)
        else:
            steps.append({"end": call["begin"], "outcome": outcome})
    return steps


def native_lines(steps: list[Json]) -> list[Json]:
    """The run as a native history. The time of a step is its position."""
    operations: dict[int, Json] = {}
    clients: dict[int, int | str] = {}
    processes: dict[int | str, int] = {}
    ended = 0
    for time, step in enumerate(steps):
        if "begin" in step:
            client = clients[step["begin"]] = step["client"]
            process = client if isinstance(client, str) else processes.setdefault(client, step["begin"])
            fields: Json = {name: step[name] for name in ("f", "key", "value") if name in step}
            operations[step["begin"]] = {"process": process, **fields, "start": time, "outcome": "info"}
            continue

        ended += 1
        operation = operations[step["end"]]
        if step["outcome"] == "info":
            processes.pop(clients[step["end"]], None)
            continue

        operation.update(end=time, outcome=step["outcome"])
        if "result" in step:
            operation["ok" if operation["f"] == "cas" else "value"] = step["result"]

    lines: list[Json] = [{"tribunal": 1}, *operations.values()]
    if ended < len(operations):
        lines.append({"event": "annotation", "open_calls": len(operations) - ended})
    return lines


def check(program: str, steps: list[Json], options: Json) -> Json:
    """What the program says. It runs in an empty folder, so that it finds no configuration."""
    arguments = []
    for name, value in options.items():
        arguments += [f"--{name}"] if value is True else [f"--{name}={one}" for one in as_list(value)]

    with tempfile.TemporaryDirectory() as folder:
        lines = (json.dumps(line) + "\n" for line in native_lines(steps))
        Path(folder, "run.jsonl").write_text("".join(lines), encoding="utf-8")
        command = [program, "check", "--format=jsonl", *arguments, "run.jsonl"]
        done = subprocess.run(command, cwd=folder, capture_output=True, check=False)

    if not done.stdout:
        sys.exit(f"{command} gave no result: {done.stderr.decode()}")
    result = json.loads(done.stdout)
    if result["exit_code"] != done.returncode:
        sys.exit(f"{command} exits with {done.returncode}, but its result is {result}")

    warnings = sorted({warning["name"] for warning in result.get("warnings", ())})
    return {**{name: result[name] for name in ("verdict", "exit_code", "answer")}, "warnings": warnings}


def as_list(value: str | list[str]) -> list[str]:
    return value if isinstance(value, list) else [value]


def draw_run(rng: random.Random, program: str) -> Json:
    has_bound = rng.random() < 0.25
    # A bound decides only where the model allows stale reads.
    model = rng.choice(MODELS[2:] if has_bound else MODELS)
    is_countable = has_bound and rng.random() < 0.85
    steps = draw_steps(rng, model in ("linearizable", "sequential"), is_countable)

    options: Json = {"model": model}
    if has_bound:
        options["at-most"] = ["stale=0"]
    if rng.random() < 0.5:
        options["deny-warnings"] = True
    expected = check(program, steps, options)

    # The names come from the program, so a new warning is allowed without a list here.
    if expected["warnings"] and rng.random() < 0.4:
        options["allow"] = rng.sample(expected["warnings"], rng.randint(1, len(expected["warnings"])))
        expected = check(program, steps, options)
    return {"options": options, "steps": steps, "expected": expected}


def main() -> None:
    program = sys.argv[1]
    if Path(program).exists():
        program = str(Path(program).resolve())
    rng = random.Random(int(sys.argv[2]) if len(sys.argv) > 2 else 1)

    for number in range(RUNS):
        print(json.dumps({"name": f"run-{number}", **draw_run(rng, program)}))


if __name__ == "__main__":
    main()
