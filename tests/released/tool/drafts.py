"""Mappings that `inspect` drafted, and that their users have completed and stored."""

import shutil

from program import Program
from stored import INPUTS, Store

FOLDER = "drafts"

# For each folder, the open questions of its draft, and what a user writes in their place.
ANSWERS = {
    "assumed": {},
    "refused": {'#? shelve = "NAME"': 'shelve = "write"'},
}


def write(store: Store) -> None:
    """Writes `drafts/`."""
    shutil.copytree(INPUTS / FOLDER, store.folder / FOLDER)
    for name, answers in ANSWERS.items():
        complete_and_check(store, f"{FOLDER}/{name}", answers)


def complete_and_check(store: Store, folder: str, answers: dict[str, str]) -> None:
    """The completed draft must tell the correct history from the wrong one."""
    program = Program(store.program.path, store.folder / folder)
    inspect = ["inspect", "--format", "toml", "correct.csv"]

    draft = program.run(*inspect).stdout
    for question, answer in answers.items():
        assert question in draft, draft
        draft = draft.replace(question, answer)
    (program.folder / "completed.toml").write_text(draft)

    mapping = ["--strict", "--mapping", "completed.toml"]
    store.record(*inspect, *mapping, folder=folder)
    store.record("check", "--format", "jsonl", *mapping, "correct.csv", "wrong.csv", folder=folder)

    found = [run["found"] for run in store.runs if run["folder"] == folder]
    assert found == [[], ["consistent", "violated"]], f"{folder} gives {found}"
