"""Reads Parquet files as they were written. The engines' own readers round integers and drop columns."""

from __future__ import annotations

import errno
import glob
import itertools
import os
import re
import warnings
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from typing import Any, NamedTuple, Optional
from urllib.parse import unquote

from tribunal._cluster import engine
from tribunal._cluster.engine import Chunk, file_order
from tribunal._errors import HistoryError

#: A task reads up to this many chunks. That is one row group, as pyarrow writes them.
_CHUNKS = 4
_ENDINGS = (".parquet", ".parq", ".pq")


class File(NamedTuple):
    """A Parquet file."""

    system: Any
    path: str
    constants: dict[str, Any]
    """The columns that its folders name, as in ``run=3/part.parquet``."""
    names: list[str]
    groups: list[int]
    """The number of rows in each row group."""


class Piece(NamedTuple):
    """Consecutive rows of a file."""

    file: File
    first: int
    rows: int


@dataclass
class Task:
    """The pieces that one worker reads at a time."""

    pieces: list[Piece]

    def chunks(self, columns: Optional[Sequence[str]], length: int) -> Iterator[Chunk]:
        """Read the pieces, in chunks of at most ``length`` rows."""
        import pyarrow

        for piece in self.pieces:
            try:
                yield from _chunks(piece, columns, length)
            except pyarrow.ArrowInvalid as error:
                raise _broken(piece.file.path, error) from None


class Dataset:
    """The files that a path names: one file, a folder with its subfolders, or a pattern."""

    def __init__(self, path: str) -> None:
        system, pattern, matches = _matches(path)
        paths = sorted({file for match in matches for file in _files(system, match)}, key=file_order)
        if not paths:
            raise FileNotFoundError(errno.ENOENT, "No Parquet file", path)

        root = pattern if matches == [pattern] else re.split(r"[^/]*[*?\[]", pattern)[0]
        with ThreadPoolExecutor() as threads:
            self._files = list(threads.map(lambda file: _describe(system, file, root), paths))
        self.names = list(dict.fromkeys(name for file in self._files for name in file.names))
        self.rows = sum(sum(file.groups) for file in self._files)

    def tasks(self) -> list[Task]:
        """Cut large files, and bundle small ones."""
        tasks = [Task([])]
        rows = 0
        for piece in itertools.chain.from_iterable(map(_pieces, self._files)):
            if rows and rows + piece.rows > engine.PART:
                tasks.append(Task([]))
                rows = 0
            tasks[-1].pieces.append(piece)
            rows += piece.rows
        return tasks


def _matches(path: str) -> tuple[Any, str, list[str]]:
    """Return the file system of a path, the path within it, and what that matches."""
    from pyarrow import fs

    path = path.removeprefix("file://")
    if "://" in path:
        # Dask brings this package.
        import fsspec

        remote, pattern = fsspec.core.url_to_fs(path)
        return fs.PyFileSystem(fs.FSSpecHandler(remote)), pattern, list(remote.glob(pattern))

    # A worker has another working directory.
    pattern = os.path.abspath(os.path.expanduser(path)).replace(os.sep, "/")
    if os.path.exists(pattern):
        return fs.LocalFileSystem(), pattern, [pattern]
    matches = [match.replace(os.sep, "/") for match in glob.glob(pattern, recursive=True)]
    return (
        fs.LocalFileSystem(),
        pattern,
        [match for match in matches if not _is_hidden(os.path.basename(match))],
    )


def _is_hidden(name: str) -> bool:
    """Whether engines keep their own bookkeeping under such a name, as in ``_SUCCESS``."""
    return name.startswith((".", "_")) and "=" not in name


def _files(system: Any, match: str) -> Iterator[str]:
    from pyarrow import fs

    if system.get_file_info(match).is_file:
        yield match
        return
    for entry in system.get_file_info(fs.FileSelector(match, recursive=True)):
        if not entry.is_file or any(map(_is_hidden, entry.path[len(match) :].split("/"))):
            continue
        if entry.path.endswith(_ENDINGS) or _begins_as_parquet(system, entry.path):
            yield entry.path
        else:
            warnings.warn(
                f"{entry.path} is no Parquet file, and was not checked", RuntimeWarning, stacklevel=1
            )


def _begins_as_parquet(system: Any, path: str) -> bool:
    with system.open_input_file(path) as file:
        return bool(file.read(4) == b"PAR1")


def _describe(system: Any, path: str, root: str) -> File:
    import pyarrow.parquet

    with system.open_input_file(path) as source:
        try:
            file = pyarrow.parquet.ParquetFile(source)
        except pyarrow.ArrowInvalid as error:
            raise _broken(path, error) from None
    names = file.schema_arrow.names
    if len(set(names)) < len(names):
        raise HistoryError("found several columns of one name, expected each name once", path)

    folders = [folder.split("=", 1) for folder in path[len(root) :].split("/")[:-1] if "=" in folder]
    constants = {unquote(name): _constant(text) for name, text in folders if unquote(name) not in names}
    groups = [file.metadata.row_group(group).num_rows for group in range(file.num_row_groups)]
    return File(system, path, constants, [*names, *constants], groups)


def _constant(text: str) -> Any:
    if text == "__HIVE_DEFAULT_PARTITION__":
        return None
    return int(text) if re.fullmatch(r"0|-?[1-9][0-9]{0,17}", text) else unquote(text)


def _broken(path: str, error: Exception) -> HistoryError:
    return HistoryError(f"found a file of Parquet that cannot be read ({error}), expected a whole one", path)


def _pieces(file: File) -> Iterator[Piece]:
    """Cut a file between its row groups, and within those that are too long for a task."""
    longest = _CHUNKS * engine.PART
    total = sum(file.groups)
    first = 0
    for end in itertools.accumulate(file.groups):
        if end - first >= engine.PART or end == total:
            yield from (Piece(file, at, min(longest, end - at)) for at in range(first, end, longest))
            first = end


def _chunks(piece: Piece, columns: Optional[Sequence[str]], length: int) -> Iterator[Chunk]:
    import pyarrow

    file = piece.file
    stored = [name for name in file.names if name not in file.constants]
    wanted = [name for name in stored if columns is None or name in columns]
    # Counting the rows needs no column.
    blank = pyarrow.record_batch({stored[0]: pyarrow.nulls(piece.rows)})
    batches = _batches(piece, wanted, length) if wanted else [blank]

    for first, table in zip(range(0, piece.rows, length), engine.in_lengths(batches, length)):
        rows = min(length, piece.rows - first)
        table = table.slice(0, rows)
        for name, value in file.constants.items():
            table = table.append_column(name, pyarrow.repeat(value, rows))
        yield Chunk((file_order(file.path), piece.first + first), table)


def _batches(piece: Piece, columns: list[str], length: int) -> Iterator[Any]:
    """Read from the first row of a piece to the end of its last row group."""
    import pyarrow.parquet

    starts = [0, *itertools.accumulate(piece.file.groups)]
    end = piece.first + piece.rows
    groups = [at for at in range(len(starts) - 1) if starts[at] < end and piece.first < starts[at + 1]]
    skipped = piece.first - starts[groups[0]]

    with piece.file.system.open_input_file(piece.file.path) as source:
        file = pyarrow.parquet.ParquetFile(source, buffer_size=1 << 20, pre_buffer=False)
        for batch in file.iter_batches(length, groups, columns, use_threads=False):
            if skipped < len(batch):
                yield batch.slice(skipped)
            skipped = max(skipped - len(batch), 0)
