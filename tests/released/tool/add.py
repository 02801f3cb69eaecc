"""Records the files that a release writes or accepts, and what it says about them."""

import argparse
import shutil
import subprocess
from pathlib import Path

import anomalies
import checkpoints
import deltas
import drafts
import driven
import mapped
import named_warnings
import quorums
from release import ROOT, Release
from stored import Store

RELEASED = ROOT / "tests" / "released"

# It cannot read Jepsen's G2 workload.
FIRST_RELEASE = "3a1aac3f"

# The modules of the test that save calls, each with a file that a release must have to compile it.
HARNESS = {
    "calls": "src/lib.rs",
    "later_calls": "src/spec/transactions.rs",
    "typed_calls": "src/spec/containers.rs",
    "named_calls": "src/harness/log.rs",
    "memory": "src/spec/memory.rs",
}


def run_program(release: Release, modules: list[str], body: str, folder: Path) -> None:
    """Compiles modules of the test against the release, and runs these statements in a folder."""
    workspace = release.build()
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


def store(release: Release) -> None:
    """Writes the release's full folder beside its build, and keeps what is new in `stored`."""
    folder = release.folder / "stored" / release.name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)

    save_calls(release, folder / "calls")

    files = Store(release.program, release.source, folder)
    files.write()
    if release.name != FIRST_RELEASE:
        files.g2_certificates()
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
    if (release.source / "checker/src/engine/linearizable/used_up.rs").exists():
        files.used_up_certificate()
        checkpoints.write_misjudged(files)
    if "run" in files.program.commands():
        driven.write(files)
        # `adapters.rs` runs the release's adapters on each of its workloads.
        workloads = files.program.values("run", "--workload")
        (folder / "flags.txt").write_text(f"run --workload {' '.join(workloads)}\n")
    files.save_runs()

    deltas.add(release.name, folder)


def main() -> None:
    """Builds the release in `target/released`, and adds it."""
    parser = argparse.ArgumentParser(prog="tests/released/add", description=__doc__)
    parser.add_argument("commit")
    release = Release(parser.parse_args().commit)

    store(release)
    print(f"added {release.name}; now run: tests/all rust --test released")


if __name__ == "__main__":
    main()
