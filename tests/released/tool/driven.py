"""What `tribunal run` of a release has stored: histories, results, certificates and scripts. The adapters stay beside them."""

import shutil

from program import Program
from stored import INPUTS, Store

ADAPTER = ["--", "python3", "-S", "adapter.py"]
SHARED_ADAPTER = ["--adapter", "shared", "--", "python3", "-SB", "shared_adapter.py"]
SQL_ADAPTER = ["--adapter", "sql", "--dialect", "sqlite", "--", "python3", "-S", "sql_adapter.py"]

# One needs etcd, and the other SQL.
NOT_FOR_ADAPTER = ["watch", "scenarios"]

# Enough operations for every function, and few enough to keep.
SIZE = ["--clients", "3", "--keys", "2", "--rate", "100", "--duration", "400ms"]

# The server only stands for one: what counts is how its faults are recorded.
FAULTS = [
    "--start",
    "sleep 600",
    "--fault",
    "kill,pause",
    "--fault-command",
    "true",
    "--heal-command",
    "true",
]

# A short run may prove too little, or miss the violation.
ATTEMPTS = 40


def write(store: Store) -> None:
    """Writes `run/`."""
    folder = store.folder / "run"
    shutil.copytree(INPUTS / "run", folder)

    for workload in store.program.values("run", "--workload"):
        if workload in NOT_FOR_ADAPTER:
            continue
        options = [*SIZE, "--workload", workload, "--model", "linearizable"]
        hold(store, workload, 0, *options, *ADAPTER)
        hold(store, f"{workload}-lossy", 1, *options, "--skip-warm-up", *ADAPTER, "lossy")

    hold(store, "faults", 0, "--rate", "15", "--duration", "4s", "-m", "linearizable", *FAULTS, *ADAPTER)
    hold(store, "sqlite", 0, *SIZE, "sqlite:store/test.db", "--model", "serializable")
    hold(store, "profile", 0, *SIZE, "--workload", "counter", *ADAPTER)

    options = [
        *SIZE,
        "--model",
        "serializable",
        "--certificates",
        "certificates",
        "--workload",
        "list-append",
    ]
    drive(store, "certified", 1, *options, "--skip-warm-up", *ADAPTER, "lossy")
    for path in sorted((folder / "certificates").iterdir()):
        store.record(
            "certify", "--format", "jsonl", "certified.jsonl", f"certificates/{path.name}", folder="run"
        )

    if store.program.has("run", "--adapter"):
        hold(store, "shared", 0, *SIZE, "--model", "linearizable", *SHARED_ADAPTER)
        hold(store, "sql", 0, *SIZE, "--model", "serializable", *SQL_ADAPTER)
        scripts(store)
    if "maelstrom" in store.program.commands():
        maelstrom(store)


def scripts(store: Store) -> None:
    """Lets scenarios save a script. It and the written one must tell the correct store from the lossy one."""
    folder = store.folder / "run"
    options = [
        "--workload=scenarios",
        "--scenarios=4",
        "--forms=savepoint",
        "--seed=1",
        "--model=serializable",
    ]
    drive(store, "scenarios", 1, *options, *SQL_ADAPTER, "lossy")
    next(folder.glob("tribunal_*")).rename(folder / "saved")
    (folder / "scenarios.results").unlink()
    for history in ["scenarios.jsonl", "saved/1.jsonl"]:
        store.record("check", "--format", "jsonl", "--model", "serializable", history, folder="run")

    for script in ["saved/1.sql", "written.sql"]:
        drive(store, "replay", 0, "--replay", script, *SQL_ADAPTER)
        drive(store, "replay", 1, "--replay", script, *SQL_ADAPTER, "lossy")
    for path in folder.glob("replay.*"):
        path.unlink()
    for path in folder.glob("tribunal_*"):
        shutil.rmtree(path)


def maelstrom(store: Store) -> None:
    """Keeps the history and the results of a correct node, and of a lossy one."""
    program = Program(store.program.path, store.folder / "run")
    options = [
        "--bin=./node.py",
        "--node-count=2",
        "--concurrency=2n",
        "--time-limit=1",
        "--rate=100",
        "--seed=1",
    ]
    for mode, code in [("correct", 0), ("lossy", 1)]:
        ran = program.run("maelstrom", "test", *options, mode)
        if ran.returncode != code:
            raise RuntimeError(
                f"the {mode} node exits with {ran.returncode}, not {code}: {ran.stdout}{ran.stderr}"
            )

        kept = program.folder / f"node-{mode}"
        kept.mkdir()
        for name in ["history.jsonl", "results.json"]:
            shutil.copy(program.folder / "store" / "latest" / name, kept)
        shutil.rmtree(program.folder / "store")

        store.record("check", "--format", "jsonl", "history.jsonl", folder=f"run/{kept.name}")
        store.record(
            "certify", "--format", "jsonl", "history.jsonl", "results.json", folder=f"run/{kept.name}"
        )


def drive(store: Store, name: str, code: int, *arguments: str) -> None:
    """Repeats a run until it exits with this code. It leaves its history and its results."""
    program = Program(store.program.path, store.folder / "run")
    outputs = ["--history", f"{name}.jsonl", "--format", "jsonl", "--output", f"{name}.results"]
    for _ in range(ATTEMPTS):
        (program.folder / f"{name}.jsonl").unlink(missing_ok=True)
        (program.folder / "store").mkdir()
        ran = program.run("run", *outputs, *arguments)
        shutil.rmtree(program.folder / "store")
        if ran.returncode == code:
            return
    raise RuntimeError(f"{name} exits with {ran.returncode}, not {code}: {ran.stderr}")


def hold(store: Store, name: str, code: int, *arguments: str) -> None:
    """Runs the release, and records what becomes of the files of that run."""
    drive(store, name, code, *arguments)
    history, results = f"{name}.jsonl", f"{name}.results"

    store.record("check", "--strict", "--format", "jsonl", history, folder="run")
    store.record("certify", "--format", "jsonl", history, results, folder="run")
    store.record("merge", "--format", "jsonl", results, folder="run")
