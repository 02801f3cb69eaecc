"""Small random tables with any mix of features, and the comparison of a cluster with one machine."""

import datetime
import json
import os
import random
from collections import Counter
from typing import NamedTuple

import pyarrow
import pyarrow.parquet

import tribunal
from tribunal._cluster.engine import Stage, file_order

LOCAL = ["cache", "slow", "monotonic-reads", "read-your-writes", "mr+ryw", "k-atomic=2", "delta-atomic=3"]
OTHERS = ["sequential", "causal", "fifo", "monotonic-writes"]
#: The update and the read of each data type.
TYPES = {
    "register": ("write", "read"),
    "counter": ("add", "read"),
    "queue": ("enqueue", "dequeue"),
    "set": ("add", "read"),
    "mutex": ("acquire", "release"),
}
#: Each feature, with how often a table has it.
FEATURES = {
    "events": 0.3,
    "coarse clock": 0.25,
    "clock error": 0.1,
    "levels": 0.08,
    "failures": 0.4,
    "new clients": 0.3,
    "large integers": 0.2,
    "stale reads": 0.5,
    "store buffers": 0.25,
    "one at a time": 0.15,
    "one value": 0.06,
    "late writes": 0.15,
    "remarks": 0.2,
    "unused column": 0.15,
    "ids": 0.1,
    "other names": 0.15,
    "other times": 0.2,
    "by client": 0.25,
    "overlap": 0.05,
    "runs": 0.25,
    "no clients": 0.05,
    "cas and deletes": 0.25,
    "error texts": 0.15,
    "versions": 0.15,
}


def seeds(usual):
    """`TRIBUNAL_CASES` asks for more."""
    return range(max(usual, int(os.environ.get("TRIBUNAL_CASES", 0))))


class Drawn(NamedTuple):
    seed: int
    rows: list
    model: str
    by: list
    options: dict
    features: set

    def save(self, folder):
        """Write up to twelve files, each with only the columns that it uses."""
        draw = random.Random(self.seed)
        folder.mkdir()
        cuts = sorted(
            draw.sample(range(1, len(self.rows)), min(draw.choice([0, 1, 2, 11]), len(self.rows) - 1))
        )
        for number, (first, end) in enumerate(zip([0, *cuts], [*cuts, None])):
            table = as_table(self.rows[first:end])
            pyarrow.parquet.write_table(
                table, folder / f"{number}.parquet", draw.choice([3, 1000]), compression=None
            )
        return folder


def as_table(rows):
    names = dict.fromkeys(name for row in rows for name in row)
    return pyarrow.table({name: [row.get(name) for row in rows] for name in names})


def drawn(seed):
    draw = random.Random(seed)
    features = {name for name, share in FEATURES.items() if draw.random() < share}
    kind = draw.choice(["register"] * 6 + list(TYPES))
    features.add(kind)
    model = draw.choice(["linearizable"] * 16 + (LOCAL + OTHERS if kind == "register" else []))

    runs = []
    for run in range(3 if "runs" in features else 1):
        # All runs are written alike.
        style = random.Random(seed + 1)
        rows = _spelled(_operations(draw, kind, features), style, features)
        runs.append([{**row, "run": run} for row in rows] if "runs" in features else rows)
    turns = [iter(own) for own in runs]
    order = [run for run, own in enumerate(runs) for _ in own]
    draw.shuffle(order)
    rows = [next(turns[run]) for run in order]

    choices = {"deny_warnings": True, "strict": True, "require_ops": 15, "allow": ["no-overlap"]}
    options = {name: value for name, value in choices.items() if draw.random() < 0.25}
    if "clock error" in features:
        options["clock_error"] = draw.choice([0, 3, 40])
    if kind == "register" and draw.random() < 0.06:
        options["at_most"] = "stale=0"
    if "other names" in features:
        names = {"key": "cell", "process": "who"}
        rows = [{names.get(name, name): cell for name, cell in row.items()} for row in rows]
        options["mapping"] = {"fields": names}
    if {"versions", "register"} <= features:
        options.setdefault("mapping", {}).update(
            draw.choice([{"versions": True}, {"versions": "sparse"}, {}])
        )
    return Drawn(seed, rows, model, ["run"] if "runs" in features else [], options, features)


def _operations(draw, kind, features):
    """Run some clients against a store, which may return old states."""
    offset = 1 << 60 if "large integers" in features else 0
    keys = [offset + key for key in range(3)] if offset else list("wxyz")[: draw.randint(2, 4)]
    free = [0] * draw.randint(2, 4)
    names = list(range(len(free)))
    operations = []
    for _ in range(draw.choice([4, 8, 12, 24, 48])):
        client = min(range(len(free)), key=lambda client: free[client] + draw.randint(0, 6))
        start = (max(free) if "one at a time" in features else free[client]) + draw.randint(1, 4)
        free[client] = start + draw.randint(1, 6)
        row = {"process": names[client], "key": draw.choice(keys), "start": start, "end": free[client]}
        if "failures" in features and draw.random() < 0.25:
            row["outcome"] = draw.choice(["fail", "info"])
            names[client] += len(free) * (row["outcome"] == "info" and "new clients" in features)
        operations.append(row)

    states = {key: [] for key in keys}
    for number, row in enumerate(sorted(operations, key=lambda row: draw.uniform(row["start"], row["end"]))):
        state = states[row["key"]]
        if row.get("outcome") == "fail" or (row.get("outcome") == "info" and draw.random() < 0.5):
            state = list(state)
        is_update = draw.random() < 0.5 or ("late writes" in features and 3 * number > 2 * len(operations))
        is_stale = "stale reads" in features and draw.random() < 3 / len(operations)
        value = 1 if "one value" in features else number + 1 + offset * (kind != "counter")
        state = state[:-1] if is_stale else state
        if kind == "register" and "cas and deletes" in features and draw.random() < 0.3:
            row.update(_cas_or_delete(state, value))
        else:
            row.update(_step(kind, state, is_update, value, row))
        if {"versions", "register"} <= features and "outcome" not in row:
            row["version"] = len(state)

    if "store buffers" in features and kind == "register":
        operations += _store_buffers(draw, max(free) + 20, [offset + 8, offset + 9] if offset else "pq")
    for row in operations:
        _disguise(draw, row, features)
    if "overlap" in features:
        draw.choice(operations)["end"] += 9
    return sorted(operations, key=lambda row: row["start"])


def _step(kind, state, is_update, value, row):
    update, read = TYPES[kind]
    if kind == "mutex":
        if state and state != [row["process"]]:
            return {"f": update, "outcome": "fail"}
        state[:] = [] if state else [row["process"]]
        return {"f": update if state else read}
    if is_update:
        state.append(value)
        return {"f": update, "value": json.dumps(value) if kind == "set" else value}

    if kind == "counter":
        result = sum(state)
    elif kind == "set":
        result = json.dumps(sorted(set(state)))
    else:
        result = (state.pop(0) if kind == "queue" else state[-1]) if state else None
    return {"f": read, "value": None if "outcome" in row else result}


def _cas_or_delete(state, value):
    old = state[-1] if state else None
    is_delete = old is None or value % 3 == 0
    state.append(None if is_delete else value)
    return {"f": "delete"} if is_delete else {"f": "cas", "old": old, "new": value}


def _store_buffers(draw, start, keys):
    """Two clients write a key each, and may then miss the other's write. Each key alone allows that."""
    gap = draw.choice([0, 0, 1])
    for client, (own, other) in enumerate([keys, keys[::-1]], 100):
        yield {"process": client, "f": "write", "key": own, "value": 99, "start": start, "end": start + 1}
        seen = draw.choice([None, None, 99])
        yield {
            "process": client,
            "f": "read",
            "key": other,
            "value": seen,
            "start": start + 1 + gap,
            "end": start + 3,
        }


def _disguise(draw, row, features):
    if "coarse clock" in features:
        row.update(start=row["start"] // 5, end=row["end"] // 5)
    if "levels" in features and "register" in features:
        row["level"] = "sequential" if row["f"] == "read" else "linearizable"
    if "mutex" in features and "large integers" in features:
        row.update(lock=row["key"], key=draw.choice("ab"))
    if "unused column" in features and ("remarks" in features or draw.random() < 0.2):
        row["shelf"] = draw.choice(["upper", "lower"])


def _spelled(operations, style, features):
    """Write operations as some recorder would."""
    times = (
        style.choice(["fractions", "dates", "timestamps", "durations", "none"])
        if "other times" in features
        else ""
    )
    if "events" in features:
        rows = _events(operations, style, features)
    else:
        rows = [{**row, "end": None} if row.get("outcome") == "info" else row for row in operations]
        if "no clients" in features:
            rows = [{name: cell for name, cell in row.items() if name != "process"} for row in rows]
        if "error texts" in features:
            rows = [_with_error(row) for row in rows]
        if "ids" in features:
            rows = [{**row, "id": number % 40} for number, row in enumerate(rows)]
        if "remarks" in features:
            rows.insert(
                2,
                style.choice(
                    [{"event": "annotation", "text": "pause", "time": 3}, {"event": "crash", "time": 9}]
                ),
            )
    if "by client" in features:
        rows.sort(key=lambda row: str(row.get("process")))
    return [_with_times(row, times) for row in rows]


def _with_error(row):
    error = {"fail": "no route to shard", "info": "timeout"}.get(row.get("outcome"))
    return {**{name: cell for name, cell in row.items() if name != "outcome"}, "error": error}


def _events(operations, style, features):
    marks = style.choice([(), ("index",), ("time",), ("index", "time"), ("index", "time", "own index")])
    omits_keys = style.random() < 0.5
    events = []
    for row in operations:
        common = {name: cell for name, cell in row.items() if name not in ("start", "end", "outcome")}
        common["process"] = str(row["process"])
        asked = {"value": None} if row["f"] in ("read", "dequeue") else {}
        events.append({**common, "type": "invoke", "time": row["start"], **asked})
        events.append({**common, "type": row.get("outcome", "ok"), "time": row["end"]})
        if omits_keys:
            del events[-1]["key"]
    if "remarks" in features:
        events.append({"process": "nemesis", "type": "info", "f": "pause", "time": 3})
    events.sort(key=lambda event: event["time"])

    counts = Counter()
    for event in events:
        counter = event["process"] if "own index" in marks else None
        counts[counter] += 1
        if "index" in marks:
            event["index"] = counts[counter]
        if "time" not in marks:
            del event["time"]
    return events


def _with_times(row, notation):
    row = dict(row)
    if notation == "durations" and "end" in row:
        end = row.pop("end")
        row["latency"] = None if end is None else end - row["start"]
    for name in [name for name in ("start", "end", "time") if name in row]:
        if notation == "none":
            del row[name]
        elif row[name] is None:
            continue
        elif notation == "fractions":
            row[name] = 1_700_000_000 + row[name] / 8
        elif notation == "timestamps":
            row[name] = timestamp(row[name])
        elif notation == "dates":
            moment = datetime.datetime(2026, 1, 1) + datetime.timedelta(milliseconds=row[name])
            row[name] = moment.isoformat(timespec="milliseconds") + "Z"
    return row


def timestamp(nanoseconds):
    return pyarrow.scalar(1_700_000_000_000_000_000 + nanoseconds, pyarrow.timestamp("ns"))


def alone(case, table=None):
    """The results of one machine."""
    table = as_table(case.rows) if table is None else table
    return tribunal.check_all(table, case.model, by=case.by, **case.options)


def assert_same_verdict(case, trial, results):
    verdicts = {result.verdict for result in results}
    expected = next(one for one in ("violated", "error", "consistent", "inapplicable") if one in verdicts)
    about = f"seed {case.seed}: {case.model} {case.features} {case.options}\n{trial}\n{results}"
    assert trial.verdict == expected, about
    assert trial.operations == sum(result.operations for result in results), about
    assert +Counter(trial.reads) == sum((Counter(result.reads) for result in results), Counter()), about
    if case.by:
        assert {f"run={group['run']}" for group in trial.violated} == {
            one.history for one in results.violated
        }, about
    return about


def assert_same(case, trial, results):
    about = assert_same_verdict(case, trial, results)
    warnings = [
        {**warning, "history": result.history} if case.by else warning
        for result in results
        for warning in result.get("warnings", ())
    ]
    assert sorted(trial.warnings, key=str) == sorted(warnings, key=str), about
    problems = [problem.kind for result in results for problem in result.problems]
    assert sorted(problem.kind for problem in trial.problems) == sorted(problems), about
    assert bool(trial) == bool(results), about


def dying_once(name, marker):
    """Makes stages. In the one of this name, the second task ends its own process at its first attempt."""

    def stage(tasks, work):
        def dying(task, messages):
            if work.__name__ == name and task == 1 and not marker.exists():
                marker.touch()
                os._exit(9)
            return work(task, messages)

        return Stage(tasks, dying)

    return stage


#: Names of folders that a careless reader merges, decodes or takes for a pattern.
FOLDER_KEYS = [
    "1",
    "01",
    "1e0",
    "x",
    "X",
    "a%2Fb",
    "a b",
    "a*",
    "[a]",
    "{a,b}",
    "é",
    "__HIVE_DEFAULT_PARTITION__",
]
#: All of these name the same files, from the folder of `in_folders`.
PATTERNS = [
    "",
    "/",
    "/*",
    "/*/*/*",
    "/**/*.parquet",
    "/{*[1a],*[^1a]}",
    "/key=?*/{more/{*,none},less}",
    "/k\\ey=*",
]


def in_folders(seed, root):
    """Save untimed events with the key only in the names of folders. Return the same rows as one table."""
    draw = random.Random(seed)
    rows = []
    for number, name in enumerate(
        sorted(draw.sample(FOLDER_KEYS, 5), key=lambda name: file_order(f"{name}/"))
    ):
        key = {"a%2Fb": "a/b", "__HIVE_DEFAULT_PARTITION__": None}.get(name, name)
        value = draw.choice([number, f"v{number}"])
        # If two keys were merged, the read of nothing would be a violation.
        files = {
            9: [("read", None), ("write", value)],
            10: [("read", None if seed % 4 == number else value)] * 9,
        }
        folder = root / f"key={name}" / "more"
        folder.mkdir(parents=True)
        (folder / "_SUCCESS").touch()
        for file, calls in files.items():
            events = [
                {
                    "process": 0,
                    "type": kind,
                    "f": f,
                    "value": None if (kind, f) == ("invoke", "read") else seen,
                }
                for f, seen in calls
                for kind in ("invoke", "ok")
            ]
            pyarrow.parquet.write_table(as_table(events), folder / f"{file}.parquet", compression=None)
            rows += ({**event, "key": key} for event in events)
    return rows


def assert_same_keys(trial, rows):
    keys = {row["key"] for row in rows}
    verdicts = Counter(tribunal.check([row for row in rows if row["key"] == key]).verdict for key in keys)
    assert (trial.counts, trial.operations) == (verdicts, len(rows) // 2), str(trial)
