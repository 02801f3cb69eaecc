"""What the users of `quorum --format json` rely on: the guarantees for clients, and how many zones may fail."""

import json
import shutil

from release import Json
from stored import INPUTS, Store, select

FOLDER = "quorums"


def write(store: Store) -> None:
    """Writes `quorums/`."""
    shutil.copytree(INPUTS / FOLDER, store.folder / FOLDER)
    for path in sorted((INPUTS / FOLDER).iterdir()):
        store.record_fields("quorum", "--format", "json", path.name, folder=FOLDER, fields=fields)


def fields(printed: str) -> list[Json]:
    """The answers that follow from the quorums alone. Another counterexample or fix would be just as right."""
    report = json.loads(printed)

    record = select(report, "verdict")
    record["metrics"] = select(
        report["metrics"], "read_resilience", "write_resilience", "read_zones", "write_zones"
    )
    if report["guarantees"]:
        record["guarantees"] = [select(each, "model", "write_back", "holds") for each in report["guarantees"]]
    if report["requirements"]:
        record["requirements"] = [select(each, "name", "met") for each in report["requirements"]]
    return [record]
