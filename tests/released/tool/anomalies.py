"""What the users of `profile` and `--at-most` rely on: counts of anomalies, bounds on them, and stored results.

The histories have one clock, one writer for each key and no timeouts. So their counts are exact, and a release
that can order more writes finds the same ones.
"""

import csv
import json
import shutil

from program import Program
from release import Json
from stored import INPUTS, Store, select

FOLDER = "anomalies"

HISTORIES = ["every-kind.jsonl", "fresh.jsonl", "standby.jsonl", "uncounted.jsonl", "untimed.csv"]

# A profile has many more models, and a later release may add some or apply them to more histories.
MODELS = ["linearizable", "sequential", "causal", "fifo"]

# A history, a bound that it just keeps, and one that it just exceeds.
BOUNDS = [
    ("every-kind.jsonl", "read-your-writes=1", "read-your-writes=0"),
    ("every-kind.jsonl", "monotonic-reads=2", "monotonic-reads=1"),
    ("every-kind.jsonl", "monotonic-writes=3", "monotonic-writes=2"),
    ("every-kind.jsonl", "writes-follow-reads=4", "writes-follow-reads=3"),
    ("every-kind.jsonl", "causal=10", "causal=9"),
    ("every-kind.jsonl", "stale=11", "stale=10"),
    ("standby.jsonl", "causal=0,stale=50%", "causal=0,stale=49.9%"),
    ("stuck.csv", "staleness-p50=505ms", "staleness-p50=504ms"),
    ("stuck.csv", "staleness-p99=995000us", "staleness-p99=994000us"),
    ("stuck.csv", "staleness-max=1005", "staleness-max=1004"),
]


def write(store: Store) -> None:
    """Writes `anomalies/`."""
    folder = store.folder / FOLDER
    shutil.copytree(INPUTS / FOLDER, folder)

    # The 99th percentile differs from the maximum only with a hundred stale reads.
    reads = "".join(f"bob,read,1,{start},{start + 5}\n" for start in range(20, 1030, 10))
    writes = "ann,write,1,0,5\nann,write,2,10,15\n"
    (folder / "stuck.csv").write_text("process,f,value,start_ms,end_ms\n" + writes + reads)

    counts(store)
    bounds(store)
    bounds_in_a_file(store)
    stored_results(store)


def counts(store: Store) -> None:
    """A profile counts every kind, and a violation the kinds of its model."""
    record_json(store, "profile", *HISTORIES)
    record_csv(store, "profile", *HISTORIES, "stuck.csv")
    record_json(store, "check", "--model", ",".join(MODELS), "every-kind.jsonl")


def bounds(store: Store) -> None:
    """Bounds that are kept, that are exceeded, and that cannot be measured."""
    for history, *pair in BOUNDS:
        # A check of a violated history would fail whatever its bounds.
        command = ["profile"] if history == "every-kind.jsonl" else ["check", "--model", "sequential"]
        for bound in pair:
            record_json(store, *command, "--at-most", bound, history)
        assert [run["exit"] for run in store.runs[-2:]] == [0, 1], f"{history} is not between {pair}"

    record_json(store, "profile", "--at-most", "stale=1", "untimed.csv")
    record_json(store, "profile", "--at-most", "stale=1", "uncounted.jsonl")


def bounds_in_a_file(store: Store) -> None:
    """An entry of `tribunal.toml` overrides its table, and the command line overrides both."""
    folder = f"{FOLDER}/project"
    for history in ["every-kind.jsonl", "fresh.jsonl", "standby.jsonl", "stuck.csv"]:
        shutil.copy(store.folder / FOLDER / history, store.folder / folder)

    record_json(store, "check", "fresh.jsonl", "standby.jsonl", folder=folder)
    record_json(store, "check", "stuck.csv", "standby.jsonl", folder=folder)
    record_json(store, "check", "--at-most", "stale=1", "standby.jsonl", folder=folder)
    record_json(store, "profile", "every-kind.jsonl", folder=folder)


def stored_results(store: Store) -> None:
    """`merge` reads counts and exceeded bounds from the results of the release."""
    program = Program(store.program.path, store.folder / FOLDER)

    for results, bound in [("kept.results", "stale=2"), ("exceeded.results", "stale=1")]:
        check = ["check", "--model", "sequential", "--at-most", bound, "standby.jsonl"]
        program.run(*check, "--format", "jsonl", "--output", results)
        record_json(store, "merge", results)

    # Only as shards are the results of a profile merged into a profile.
    profile = ["profile", "--no-explain", "every-kind.jsonl", "uncounted.jsonl", "untimed.csv"]
    shards = {"shard-1.results": "1/2", "shard-2.results": "2/2"}
    for results, shard in shards.items():
        program.run(*profile, "--shard", shard, "--format", "jsonl", "--output", results)

    record_json(store, "merge", *shards)
    record_csv(store, "merge", *shards)


def record_json(store: Store, *arguments: str, folder: str = FOLDER) -> None:
    """Records a run that prints JSON."""
    store.record_fields(*arguments, "--format", "json", folder=folder, fields=json_fields)


def record_csv(store: Store, *arguments: str) -> None:
    """Records a run that prints CSV."""
    store.record_fields(*arguments, "--format", "csv", folder=FOLDER, fields=csv_fields)


def json_fields(printed: str) -> list[Json]:
    """The counts and the problems of results, without their wording."""
    records = []
    for result in json.loads(printed):
        if "anomalies" in result:
            names = ["reads", "counted", "uncounted", "counts", "first", "staleness", "time_unit"]
            anomalies = select(result["anomalies"], *names)
            records.append({**select(result, "history", "model", "verdict"), "anomalies": anomalies})

        # A bound is about a history, so any of its results may have the problem.
        for problem in result.get("problems", []):
            records.append({"history": result["history"], "problems": [select(problem, "kind")]})
    return records


def csv_fields(printed: str) -> list[Json]:
    """The rows, without the columns that have wording."""
    rows = list(csv.DictReader(printed.splitlines()))
    measures = [name for name in rows[0] if name.startswith(("reads", "anomalies_", "staleness_"))]
    return [select(row, "history", "operations", "time_unit", *MODELS, *measures) for row in rows]
