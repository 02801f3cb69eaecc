"""Runs the tests of both tiers, with generating tests at their full counts, and lists those that did not run."""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

import not_run
from prerequisites import first_obstacle

HERE = Path(__file__).resolve().parent

# What each suite needs. A Rust test names its own needs.
NEEDS = {
    "rust": [],
    "python": ["java", "redis-server"],
    "web": ["rustup", "npm", "chromium"],
}

# The options of Cargo that select targets.
TARGET_OPTIONS = ["--lib", "--bin", "--bins", "--test", "--tests", "--doc", "--all-targets"]


def cargo_test(log: Path, tested: list[str], arguments: list[str]) -> list[str]:
    """A command that tests the workspace. Of the packages in `tested`, it runs only ignored tests and doctests."""
    runner = [sys.executable, "-B", str(HERE / "executable.py"), str(log), ",".join(tested)]
    config = f'target."cfg(all())".runner={json.dumps(runner, ensure_ascii=False)}'
    return [
        "cargo",
        "test",
        "--workspace",
        "--all-features",
        "--no-fail-fast",
        "--config",
        config,
        *arguments,
    ]


def rust_commands(arguments: list[str], is_second_tier: bool, log: Path) -> list[list[str]]:
    """The commands that run the Rust tests."""
    if any(word.partition("=")[0] in TARGET_OPTIONS for word in arguments):
        return [cargo_test(log, [], arguments)]

    manifest = [word for word in arguments if word.startswith("--manifest-path=")]
    command = ["cargo", "metadata", "--no-deps", "--format-version=1", *manifest]
    metadata = json.loads(subprocess.check_output(command))

    tested, left_out = [], []
    for package in metadata["packages"]:
        if is_second_tier and package["id"] in metadata["workspace_default_members"]:
            tested.append(package["name"])

        # Cargo builds an executable with `test = false` only if it is named.
        for target in package["targets"]:
            if target["kind"] == ["test"] and not target["test"]:
                left_out.append(f"--test={target['name']}")

    found = [cargo_test(log, tested, arguments)]
    if left_out:
        found.append(cargo_test(log, [], [*left_out, *arguments]))
    return found


def commands(suite: str, options: argparse.Namespace, log: Path) -> list[list[str]]:
    """The commands that run a suite."""
    arguments = options.arguments
    if suite == "python":
        return [["python/test", "-rs", "-m", "heavy or not heavy", *arguments]]

    if suite == "web":
        # The page is compared with the native program.
        program = Path(os.environ.get("CARGO_TARGET_DIR", "target"), "debug/tribunal").resolve()
        return [
            ["cargo", "test", "--no-run", "--test", "cli"],
            ["web/build"],
            ["env", f"TRIBUNAL={program}", "npm", "test", "--prefix", "web", *arguments],
        ]

    return rust_commands(arguments, options.second_tier, log)


def passes(suite: str, options: argparse.Namespace, log: Path) -> bool:
    """Runs a suite. Only the commands for Rust are independent, so only they go on after a failure."""
    has_passed = True
    for command in commands(suite, options, log):
        if has_passed or suite == "rust":
            has_passed &= subprocess.call(command) == 0
    return has_passed


def parse_arguments() -> argparse.Namespace:
    """Reads the command line."""
    parser = argparse.ArgumentParser(prog="tests/all", description=__doc__)
    parser.add_argument("--strict", action="store_true", help="fail if a prerequisite is not installed")
    parser.add_argument(
        "--second-tier",
        action="store_true",
        help="leave out what `cargo test` runs, except doctests and named targets",
    )
    parser.add_argument("suite", nargs="?", choices=NEEDS, help="run only this suite")
    parser.add_argument(
        "arguments", nargs=argparse.REMAINDER, help="passed to cargo test, pytest or npm test"
    )
    options = parser.parse_args()

    # argparse drops a leading `--`, which Cargo needs.
    if options.suite:
        options.arguments = sys.argv[sys.argv.index(options.suite) + 1 :]
    return options


def main() -> int:
    """Runs the suites, and returns the exit code."""
    options = parse_arguments()
    os.chdir(HERE.parent.parent)
    # `.cargo/config.toml` sets the second one only for the tests that Cargo starts.
    os.environ.update(TRIBUNAL_FULL="1", TRIBUNAL_ASSERT_CLAIMS="1")

    failures = []
    with tempfile.NamedTemporaryFile() as file:
        log = Path(file.name)
        for suite in [options.suite] if options.suite else NEEDS:
            if obstacle := first_obstacle(NEEDS[suite]):
                not_run.add(log, f"the {suite} suite", obstacle)
            elif not passes(suite, options, log):
                failures.append(f"the {suite} suite")
        ignored = not_run.read(log)

    for obstacle, tests in ignored.items():
        print(f"ignored, {obstacle.reason}", *tests, sep="\n    ")
        if options.strict and obstacle.is_installable:
            failures.append(obstacle.reason)

    for failure in failures:
        print(f"FAILED: {failure}")
    return 1 if failures else 0


if __name__ == "__main__":
    sys.exit(main())
