"""Times one check through each interface: python3 benches/interfaces/run.py PROGRAM FOLDER [INTERFACE...].

The interfaces are `rust`, `python` and `page`. The first two are built in FOLDER, as the manual tells users
to. The page needs `web/build` and Chromium. Each figure is the least wall time of three checks of a file,
including the text of the result. Only the program's figure includes the start of a process.
"""

import re
import subprocess
import sys
import time
from collections.abc import Callable
from pathlib import Path

RUNS = 3
SIZES = [100, 10_000, 1_000_000]
HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[1]


def rust(folder: Path) -> list[str]:
    """Builds a caller of `Check` with the dependency and the build settings of the guide."""
    settings = re.findall(r"```toml\n(.*?)```", (ROOT / "docs/guide/rust.md").read_text(), re.DOTALL)
    dependency = settings[0].replace("[dev-dependencies]", "[dependencies]").replace("../tribunal", str(ROOT))
    dependency = dependency.replace(
        "default-features = false", 'default-features = false, features = ["formats"]'
    )
    package = '[workspace]\n[package]\nname = "caller"\nedition = "2024"\n'

    crate = folder / "rust"
    (crate / "src").mkdir(parents=True, exist_ok=True)
    (crate / "Cargo.toml").write_text(package + dependency + "".join(settings[1:]))
    (crate / "src/main.rs").write_text((HERE / "caller.rs").read_text())
    subprocess.run(["cargo", "build", "--quiet", "--target-dir", "target"], cwd=crate, check=True)
    return [str(crate / "target/debug/caller")]


def python(folder: Path) -> list[str]:
    """Installs the package from source."""
    environment = folder / "python"
    subprocess.run([sys.executable, "-m", "venv", environment], check=True)
    subprocess.run([environment / "bin/pip", "install", "--quiet", ROOT / "python"], check=True)
    return [str(environment / "bin/python"), str(HERE / "caller.py")]


def page(_: Path) -> list[str]:
    """Opens the page that `web/build` has made."""
    return ["node", str(HERE / "caller.mjs")]


# Each returns a command that checks the files in its arguments, and prints the seconds and whether each passed.
CALLERS: dict[str, Callable[[Path], list[str]]] = {"rust": rust, "python": python, "page": page}


def histories(program: str, folder: Path) -> dict[Path, bool]:
    """The files to check, and whether each must pass."""
    files = {}
    for size in SIZES:
        for name, fault in (("passing", []), ("violated", ["--violation", "stale-read"])):
            path = folder / f"{size}-{name}.jsonl"
            shape = ["-n", str(size), "--keys", str(min(size // 20, 100)), "--processes", "16", "--seed", "1"]
            made = subprocess.run([program, "generate", *shape, *fault], capture_output=True, check=True)
            path.write_bytes(made.stdout)
            files[path] = not fault
    return files


def by_program(program: str, path: Path) -> tuple[float, bool]:
    """The seconds of one check, and whether it passed."""
    start = time.perf_counter()
    code = subprocess.run([program, "check", path], stdout=subprocess.DEVNULL, check=False).returncode
    return time.perf_counter() - start, code == 0


def by_caller(command: list[str], paths: list[Path]) -> list[tuple[float, bool]]:
    """The same for several checks in one process."""
    lines = subprocess.check_output([*command, *paths], text=True).splitlines()
    return [(float(seconds), passed == "true") for seconds, passed in map(str.split, lines)]


def print_row(name: str, checks: list[tuple[float, bool]], files: dict[Path, bool]) -> None:
    """Prints the least time for each file, if all verdicts are right."""
    if [passed for _, passed in checks] != list(files.values()) * RUNS:
        sys.exit(f"{name} gives a wrong verdict")
    least = [min(checks[at :: len(files)])[0] for at in range(len(files))]
    print(f"| {name} |", " | ".join(f"{1000 * seconds:,.1f}" for seconds in least), "|", flush=True)


def main(program: str, folder: Path, names: list[str]) -> None:
    """Runs the benchmark."""
    folder.mkdir(parents=True, exist_ok=True)
    commands = {name: CALLERS[name](folder) for name in names or CALLERS}
    files = histories(program, folder)
    paths = list(files) * RUNS

    print("| milliseconds |", " | ".join(path.stem.replace("-", ", ") for path in files), "|")
    print("| --- |" + " --: |" * len(files))
    print_row("program", [by_program(program, path) for path in paths], files)
    for name, command in commands.items():
        print_row(name, by_caller(command, paths), files)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]).resolve(), sys.argv[3:])
