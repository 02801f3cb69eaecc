"""Checkpoints that know their run by an identity, which has the name and the value of each option."""

import shutil

from stored import INPUTS, Store

FOLDER = "checkpoints"

# The options of each checkpoint.
OPTIONS = {
    "policy": "--deny-warnings --allow untested,no-overlap --require-ops 2 --unknown warn --strict",
    "durations": "--model eventual,linearizable --settle 5ms --clock-error 1ms --at-most staleness-max=1s",
    "numbers": "--model eventual,linearizable --settle 5 --clock-error 1 --at-most stale=50%",
    "state": '--spec register --initial 0 --initial-of {"x":7} --guards x=L --excerpt',
    "reading": "--nil-read any --keyed no --order time --input-format csv --mapping project/mapping.toml",
    "brief": "--quiet --no-explain --certificates none",
    "detailed": "--all --explain --certificates inline",
    "entries": f"--config {FOLDER}/entries.toml",
}


def write(store: Store) -> None:
    """Writes `checkpoints/`."""
    shutil.copytree(INPUTS / FOLDER, store.folder / FOLDER)
    for name, options in OPTIONS.items():
        file = f"{FOLDER}/{name}.checkpoint"

        # The older description of a run cannot express `--allow`, so only the identity can match.
        store.checkpoint(file, "--allow", "excerpt", *options.split(), f"{FOLDER}/lagging.csv")
        assert file in store.runs[-1]["arguments"], f"the release refuses {options}"


def write_misjudged(store: Store) -> None:
    """A checkpoint of a correct history that 0.1.4 calls violated. `main.rs` resumes from it."""
    rows = ["process,f,key,value,start,end"]
    for tick, call in enumerate(["write,x,1", "write,y,2", "read,x,1"]):
        flag = [f"{f},flag,{turn % 2}" for turn in range(7) for f in ("write", "read")]
        rows += [f"p,{each},{2 * tick},{2 * tick}" for each in [call, *flag]]

    history = f"{FOLDER}/coarse-clock.csv"
    (store.folder / history).write_text("\n".join(rows) + "\n")
    store.program.results("check", "--checkpoint", f"{FOLDER}/misjudged.checkpoint", history)
