"""Stores each release as an archive of its difference from the release before. `deltas.rs` rebuilds it."""

import gzip
import io
import stat
import tarfile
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
    """What an archive keeps of a file."""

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
        files = files | read_archive(archive_of(name))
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
        write_archive(archive_of(name), delta(before, files))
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


def archive_of(release: str) -> Path:
    """Where the delta of a release is stored."""
    return STORED / f"{release}.tar.gz"


def read_archive(path: Path) -> Files:
    """The files of an archive."""
    files = {}
    with tarfile.open(path) as archive:
        for member in archive:
            content = archive.extractfile(member)
            assert content, f"{member.name} in {path.name} is no file"
            files[member.name] = File(content.read(), is_executable=bool(member.mode & stat.S_IXUSR))
    return files


def write_archive(path: Path, files: Files) -> None:
    """Replaces an archive, unless it has these files already. Another zlib would compress them differently."""
    if path.exists() and read_archive(path) == files:
        return

    packed = io.BytesIO()
    with tarfile.open(fileobj=packed, mode="w") as archive:
        for name, file in sorted(files.items()):
            member = tarfile.TarInfo(name)
            member.size = len(file.content)
            member.mode = 0o755 if file.is_executable else 0o644
            archive.addfile(member, io.BytesIO(file.content))
    path.write_bytes(gzip.compress(packed.getvalue(), mtime=0))
