"""What the users of `quorum --format json` rely on: guarantees, resilience, and the safe sizes."""

import json
import shutil

from release import Json
from stored import INPUTS, Store, select

FOLDER = "quorums"
SIZES = "sizes"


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


def write_sizes(store: Store) -> None:
    """Writes `sizes/`, whose configurations leave out `r`, `w` or both."""
    shutil.copytree(INPUTS / SIZES, store.folder / SIZES)
    for path in sorted((INPUTS / SIZES).iterdir()):
        store.record_fields("quorum", "--format", "json", path.name, folder=SIZES, fields=sizes)


def sizes(printed: str) -> list[Json]:
    """The safe pairs with their figures, without the sentences about them."""
    return [select(json.loads(printed), "verdict", "safe_pairs", "all")]
