"""Stores the folder of each release as its difference from the release before. `deltas.rs` rebuilds it."""

import shutil
import stat
from dataclasses import dataclass
from pathlib import Path

from release import ROOT

STORED = ROOT / "tests" / "released" / "stored"
ORDER = STORED.parent / "releases.txt"
HEADER = "# Each release, and how many files it has. `stored/` has only what differs from the line before.\n"

# Lists the files of the release before that a release no longer has.
REMOVED = "removed.txt"


@dataclass(frozen=True)
class File:
    """What git keeps of a file."""

    content: bytes
    is_executable: bool


# The files of a folder, by their relative paths.
Files = dict[str, File]


def add(name: str, folder: Path) -> None:
    """Stores the full folder of a release. One that is added again keeps its place in the order."""
    releases = read_releases()
    releases[name] = read_folder(folder)
    assert REMOVED not in releases[name], f"the name {REMOVED} is reserved"

    # Replacing a release also changes the delta of the next one.
    write_releases(releases)


def read_releases() -> dict[str, Files]:
    """All files of each release, in the order of the releases."""
    rows = [line.split() for line in ORDER.read_text().splitlines() if not line.startswith("#")]

    releases = {}
    files: Files = {}
    for name, count in rows:
        files = files | read_folder(STORED / name)
        if removed := files.pop(REMOVED, None):
            for path in removed.content.decode().splitlines():
                del files[path]

        assert len(files) == int(count), f"{name} has {len(files)} files, but {ORDER.name} says {count}"
        releases[name] = files
    return releases


def write_releases(releases: dict[str, Files]) -> None:
    """Writes the delta of each release, and their order."""
    before: Files = {}
    for name, files in releases.items():
        write_folder(STORED / name, delta(before, files))
        before = files

    ORDER.write_text(HEADER + "".join(f"{name} {len(files)}\n" for name, files in releases.items()))


def delta(before: Files, after: Files) -> Files:
    """The new and the changed files, and a list of the removed ones if there are any."""
    files = {path: file for path, file in after.items() if before.get(path) != file}
    if removed := sorted(before.keys() - after.keys()):
        listing = "".join(f"{path}\n" for path in removed)
        files[REMOVED] = File(listing.encode(), is_executable=False)
    return files


def read_folder(folder: Path) -> Files:
    """The files of a folder, at any depth."""
    files = {}
    for path in folder.rglob("*"):
        if path.is_file():
            is_executable = bool(path.stat().st_mode & stat.S_IXUSR)
            files[path.relative_to(folder).as_posix()] = File(path.read_bytes(), is_executable)
    return files


def write_folder(folder: Path, files: Files) -> None:
    """Replaces a folder with these files."""
    shutil.rmtree(folder, ignore_errors=True)
    for name, file in files.items():
        path = folder / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(file.content)
        path.chmod(0o755 if file.is_executable else 0o644)
