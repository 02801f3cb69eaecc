"""Adds a release to the guard: the files that it writes, its command line, and its Rust API."""

import argparse
import shutil
import subprocess
from pathlib import Path

import api
import driven
import mapped
from program import Program
from release import ROOT, Release
from stored import INPUTS, Store

RELEASED = ROOT / "tests" / "released"

# The modules of the test that save calls, each with a file that a release must have to compile it.
HARNESS = {
    "calls": "src/lib.rs",
    "later_calls": "src/spec/transactions.rs",
    "typed_calls": "src/spec/containers.rs",
}


def save_calls(release: Release, folder: Path) -> None:
    """Compiles the harness of the test against the release, and lets it save its calls."""
    workspace = release.main()
    package = next(each["id"] for each in workspace.published() if each["name"] == "tribunal")
    modules = [module for module, needed in HARNESS.items() if (release.source / needed).exists()]

    source = release.folder / "harness.rs"
    declared = "".join(f'#[path = "{RELEASED / module}.rs"] mod {module};\n' for module in modules)
    called = "".join(f'{module}::hold(calls::Files::Write(".".as_ref()));' for module in modules)
    source.write_text(f"{declared}fn main() {{ {called} }}\n")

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

    folder.mkdir()
    subprocess.run([harness], cwd=folder, check=True)


def store(release: Release) -> None:
    """Writes the release's folder in `stored`."""
    folder = RELEASED / "stored" / release.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)

    save_calls(release, folder / "calls")
    files = Store(release.program, release.source, folder)
    files.write()
    if files.program.has("check", "--mapping"):
        mapped.write(files)
    if "run" in files.program.commands():
        driven.write(files)
    files.save_runs()

    flags = Program(release.program, INPUTS / "project").flags()
    (folder / "flags.txt").write_text("".join(f"{line}\n" for line in flags))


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
