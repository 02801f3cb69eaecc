"""What the users of `--deny-warnings` and `--allow` rely on: the names of warnings, and the exit codes."""

import json
import shutil

from program import Program
from release import Json
from stored import INPUTS, Store, select

FOLDER = "warnings"

PASSED = 0
DENIED = 4

# The arguments of a check that gives each warning about a history.
CHECKS = {
    "untested": "untested.csv",
    "few-successes": "few-successes.csv",
    "vacuous": "sound.csv vacuous.csv",
    "unread-writes": "unread-writes.csv",
    "no-overlap": "no-overlap.csv",
    "split-clients": "--model causal split-clients.csv",
    "partial-order": "--model causal --mapping overlap.toml partial-order.csv",
    "incomplete-run": "incomplete-run.jsonl",
    "coarse-clock": "coarse-clock.csv",
    "skewed-clocks": "--model sequential --at-most stale=0 skewed-clocks.csv",
    "lower-bound": "--model fifo --at-most stale=0 lower-bound.csv",
    "uncounted-reads": "--model sequential --at-most stale=1 uncounted-reads.csv",
    "allowed-anomalies": "--model read-your-writes allowed-anomalies.csv",
    "unused-input": "unused-result.jsonl",
    "assumption": "assumption.csv",
    "excerpt": "--excerpt excerpt.csv",
    "unmet-expectation": "--model sequential unmet-expectation.hist",
    "few-values": "--model sequential few-values.csv",
    "shared-client": "shared-client.jsonl",
    "unchecked-locks": "--model release sound.csv",
    "data-race": "--model release data-race.csv",
    "wrong-lock": "--model entry --guards x=m wrong-lock.csv",
}

# The same for the warnings about a whole job, which no result lists unless they are denied.
JOBS = {
    "skipped-files": "with-subfolder",
    "unmatched-entry": "--config unmatched-entry.toml with-notes",
}

# Only the library gives the first two, and only `merge` the last.
OTHERS = ["open-calls", "spec-declaration", "unnamed"]


def write(store: Store) -> None:
    """Writes `warnings/`."""
    shutil.copytree(INPUTS / FOLDER, store.folder / FOLDER)
    program = Program(store.program.path, store.folder / FOLDER)

    known = set(program.warnings())
    lacking = known - {*CHECKS, *JOBS, *OTHERS}
    assert not lacking, f"add a history for each of these warnings: {lacking}"

    for name, arguments in CHECKS.items():
        if name in known:
            deny_and_allow(store, program, name, f"check {arguments}")
    for name, arguments in JOBS.items():
        record(store, DENIED, f"check --deny-warnings {arguments}")
        record(store, PASSED, f"check --deny-warnings --allow {name} {arguments}")

    deny_and_allow(store, program, "no-overlap", "profile --require linearizable no-overlap.csv")
    deny_and_allow(store, program, "no-overlap", "monitor events.jsonl")
    policy_in_a_file(store)
    stored_results(store, program)


def deny_and_allow(store: Store, program: Program, name: str, command: str) -> None:
    """Records that this one name decides the exit code. The other warnings of the command are allowed."""
    results = program.results(*command.split())
    found = {warning["name"] for _, result in results for warning in result.get("warnings", [])}
    assert name in found, f"{command} gives {found}, but not {name}"

    others = " ".join(f"--allow {other}" for other in sorted(found - {name}))
    record(store, DENIED, f"{command} --deny-warnings {others}")
    record(store, PASSED, f"{command} --deny-warnings --allow {','.join(sorted(found))}")


def policy_in_a_file(store: Store) -> None:
    """An entry of `tribunal.toml` overrides its table, and the command line overrides both."""
    for code, command in [
        (DENIED, "check ../unread-writes.csv"),
        (PASSED, "check ../no-overlap.csv"),
        (PASSED, "check ../untested.csv"),
        (PASSED, "check ../few-successes.csv"),
        (DENIED, "check --deny-warnings ../few-successes.csv"),
        (DENIED, "profile --require linearizable ../no-overlap.csv"),
        (DENIED, "monitor ../events.jsonl"),
    ]:
        record(store, code, command, folder=f"{FOLDER}/project")


def stored_results(store: Store, program: Program) -> None:
    """`merge` reads the names of warnings, and the policy of a shard, from the results of the release."""
    check = ["check", "--format", "jsonl", "untested.csv"]
    program.run(*check, "--output", "plain.results")
    deny_and_allow(store, program, "untested", "merge plain.results")

    shard = [*check, "--shard", "1/1", "--deny-warnings"]
    program.run(*shard, "--output", "denied.results")
    record(store, DENIED, "merge denied.results")
    program.run(*shard, "--allow", "untested", "--output", "allowed.results")
    record(store, PASSED, "merge allowed.results")

    plain = (program.folder / "plain.results").read_text()
    (program.folder / "later.results").write_text(plain.replace('"untested"', '"of-a-later-release"'))
    record(store, DENIED, "merge --deny-warnings later.results")
    record(store, PASSED, "merge --deny-warnings --allow unnamed later.results")


def record(store: Store, code: int, command: str, folder: str = FOLDER) -> None:
    """Records a run, which must exit with this code."""
    store.record_fields(*command.split(), "--format", "jsonl", folder=folder, fields=fields)
    assert store.runs[-1]["exit"] == code, f"expected exit code {code}: {store.runs[-1]}"


def fields(printed: str) -> list[Json]:
    """The warnings and the problems of results, without their wording."""
    results = [json.loads(line) for line in printed.splitlines()]
    results = [result for result in results if "history" in result]

    # A later release may change the models of a profile, so only the required one counts.
    if any("strongest" in result for result in results):
        results = [result for result in results if result["model"] == "linearizable"]

    records = []
    for result in results:
        selected = select(result, "history", "model", "verdict")
        if "warnings" in result:
            selected["warnings"] = [select(each, "name", "allowed") for each in result["warnings"]]

        # Null matches an absent field. So a new denied warning is a change that `corrected.txt` can accept.
        selected["problems"] = [select(each, "kind") for each in result.get("problems", [])] or None
        records.append(selected)
    return records
