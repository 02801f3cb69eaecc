"""Adds a release to the guard: the files that it writes, its command line, and its Rust API."""

import argparse
import shutil
import subprocess
from pathlib import Path

import anomalies
import api
import checkpoints
import deltas
import drafts
import driven
import mapped
import named_warnings
import quorums
from program import Program
from release import ROOT, Release
from stored import INPUTS, Store

RELEASED = ROOT / "tests" / "released"

# The modules of the test that save calls, each with a file that a release must have to compile it.
HARNESS = {
    "calls": "src/lib.rs",
    "later_calls": "src/spec/transactions.rs",
    "typed_calls": "src/spec/containers.rs",
    "named_calls": "src/harness/log.rs",
    "memory": "src/spec/memory.rs",
}

# The same for the modules that assert what the library answers.
PROGRAMS = {
    "checks": "src/checking.rs",
    "later_checks": "src/harness/log.rs",
    "warnings": "report/src/warning.rs",
}

# The tests of `regressions.rs`, each with the releases that fail it.
REGRESSIONS = {
    "a_state_may_hold_one_part": ["7ec78ab1"],
    "a_violation_costs_a_small_multiple_of_a_pass": ["7ec78ab1"],
    "a_transaction_result_may_add_steps": ["7ec78ab1"],
    "a_small_u128_is_saved": ["7ec78ab1"],
    "a_small_i128_is_saved": ["7ec78ab1"],
}


def run_program(release: Release, modules: list[str], body: str, folder: Path) -> None:
    """Compiles modules of the test against the release, and runs these statements in a folder."""
    workspace = release.main()
    package = next(each["id"] for each in workspace.published() if each["name"] == "tribunal")

    source = release.folder / "harness.rs"
    declared = "".join(f'#[path = "{RELEASED / module}.rs"] mod {module};\n' for module in modules)
    source.write_text(f"{declared}fn main() {{ {body} }}\n")

    harness = release.folder / "harness"
    library = workspace.library(package)["filenames"][0]
    command = [
        "rustc",
        "--edition=2024",
        "--cap-lints=allow",
        "--crate-name=released",
        str(source),
        "-o",
        str(harness),
    ]
    subprocess.run([*command, f"--extern=tribunal={library}", *workspace.externs(package)], check=True)
    subprocess.run([harness], cwd=folder, check=True)


def save_calls(release: Release, folder: Path) -> None:
    """Lets the harness of the test save its calls with the release."""
    modules = [module for module, needed in HARNESS.items() if (release.source / needed).exists()]
    called = "".join(f'{module}::hold(calls::Files::Write(".".as_ref()));' for module in modules)

    folder.mkdir()
    run_program(release, modules, called, folder)


def confirm_answers(release: Release) -> None:
    """Runs the test's assertions against the release, because the test may only expect what the release did."""
    modules = [module for module, needed in PROGRAMS.items() if (release.source / needed).exists()]
    called = "".join(f'{module}::hold(".".as_ref());' for module in modules)

    # A release that compiles `later_checks.rs` also has the API that `regressions.rs` uses.
    if "later_checks" in modules:
        modules.append("regressions")
        called += "".join(regression_statement(release, test) for test in REGRESSIONS)

    if modules:
        run_program(release, modules, called, INPUTS)


def regression_statement(release: Release, test: str) -> str:
    """Rust code that runs a test. A release with the regression must fail, or else the test misses it."""
    if release.name not in REGRESSIONS[test]:
        return f"regressions::{test}();"

    announcement = f'eprintln!("{release.name} is known to fail {test}:");'
    return f'{announcement} std::panic::catch_unwind(regressions::{test}).expect_err("{test} must fail");'


def store(release: Release) -> None:
    """Writes the release's full folder beside its build, and keeps what is new in `stored`."""
    folder = release.folder / "stored" / release.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)

    save_calls(release, folder / "calls")
    confirm_answers(release)

    files = Store(release.program, release.source, folder)
    files.write()
    if files.program.has("check", "--mapping"):
        mapped.write(files)
    if files.program.has("check", "--join"):
        files.joined()
        files.rare_certificates()
    if files.program.has("check", "--at-most"):
        anomalies.write(files)
        quorums.write(files)
    if files.program.has("check", "--deny-warnings"):
        named_warnings.write(files)
        drafts.write(files)
        checkpoints.write(files)
    if (release.source / "pipeline/src/quorum/sizes.rs").exists():
        quorums.write_sizes(files)
    if "run" in files.program.commands():
        driven.write(files)
    files.save_runs()

    flags = Program(release.program, INPUTS / "project").flags()
    (folder / "flags.txt").write_text("".join(f"{line}\n" for line in flags))

    deltas.add(release.name, folder)


def main() -> None:
    """Builds the release in `target/released`, and adds it."""
    parser = argparse.ArgumentParser(prog="tests/released/add", description=__doc__)
    parser.add_argument("commit")
    release = Release(parser.parse_args().commit)

    api.add(release)
    store(release)
    print(f"added {release.name}; now run: tests/all rust --test released --lib")


if __name__ == "__main__":
    main()
