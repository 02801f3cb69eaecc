"""Runs one Rust test executable, with the ignored tests that this machine can run.

Cargo starts it as a runner: `executable.py LOG TESTED EXECUTABLE [ARGUMENTS]`. Rust's test harness cannot
ignore a test at run time, so this reads the reason in each `#[ignore]` and selects the tests by name.
TESTED lists the packages whose first tier has run already, with commas between them.
"""

import os
import re
import subprocess
import sys
from pathlib import Path

import not_run
from prerequisites import Obstacle, first_obstacle

KINDS = ("needs ", "slow: ", "manual: ", "helper: ")


def listed(executable: str, arguments: list[str]) -> list[str]:
    """The names of the tests that these arguments select."""
    text = subprocess.check_output([executable, "--list", *arguments], text=True)
    return re.findall(r"^(.+): test$", text, re.MULTILINE)


def ignore_reasons(executable: str) -> dict[str, str]:
    """The reason of each ignored test. The harness prints it only when it is asked to run that test."""
    names = listed(executable, ["--ignored"])
    if not names:
        return {}

    text = subprocess.check_output([executable, "--exact", *names], text=True)
    reasons = dict(re.findall(r"^test (\S+) .*?\.\.\. ignored, (.*)$", text, re.MULTILINE))
    for name in names:
        if not reasons.get(name, "").startswith(KINDS):
            sys.exit(f"{name}: the reason in #[ignore] must start with one of {KINDS}")
    return reasons


def obstacle_for(reason: str) -> Obstacle | None:
    """Why a test with this reason does not run here."""
    if reason.startswith("needs "):
        return first_obstacle(reason.removeprefix("needs ").split(", "))
    if reason.startswith("manual: "):
        return Obstacle(reason, is_installable=False)
    return None


def run(log: Path, is_tested: bool, executable: str, arguments: list[str]) -> int:
    """Runs the selected tests, notes those that cannot run, and returns the exit code."""
    reasons = ignore_reasons(executable)
    selected = [name for name in listed(executable, arguments) if name in reasons or not is_tested]

    runnable, ignored = [], []
    for name in selected:
        reason = reasons.get(name, "")
        obstacle = obstacle_for(reason)
        if obstacle:
            not_run.add(log, name, obstacle)

        if obstacle or reason.startswith("helper: "):
            ignored.append(name)
        else:
            runnable.append(name)

    if ignored:
        subprocess.run([executable, "--exact", *ignored], check=True)
    # Without a name, the harness would run every test.
    if not runnable:
        return 0

    # The harness refuses these twice. The caller's filters stay, and one of them may name an ignored test.
    others = [word for word in arguments if word not in ("--exact", "--ignored", "--include-ignored")]
    skips = [f"--skip={name}" for name in ignored]
    return subprocess.call([executable, "--include-ignored", "--exact", *runnable, *skips, *others])


if __name__ == "__main__":
    log, tested, executable, *arguments = sys.argv[1:]

    # Rustdoc uses the runner too, for programs in a temporary folder that have no harness.
    if Path(executable).stem == "rust_out":
        sys.exit(subprocess.call([executable, *arguments]))

    is_tested = os.environ["CARGO_PKG_NAME"] in tested.split(",")
    sys.exit(run(Path(log), is_tested, executable, arguments))
