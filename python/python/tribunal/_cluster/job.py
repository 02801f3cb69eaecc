"""What a worker does in each pass over a table."""

from __future__ import annotations

import json
import pickle
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple, Optional

from tribunal import _native
from tribunal._answers import gravest
from tribunal._cluster.engine import Chunk, Message, own_memory
from tribunal._cluster.trial import Findings
from tribunal._errors import TribunalError, UsageError
from tribunal._frames import Frame, Traits
from tribunal._groups import as_row
from tribunal._inputs import Input
from tribunal._judge import Question
from tribunal._options import Options
from tribunal._results import Result

#: Each part returns at most this many groups of each verdict with their evidence.
SHOWN = 100

#: The first byte of a message to a slice says whether it only passes through.
_REPORT = b"r"
_CALLS = b"c"


class ChunkCensus(NamedTuple):
    """What the first pass finds in a chunk."""

    place: tuple[Any, ...]
    rows: int
    histories: str
    traits: Traits
    memory: int


class Span(NamedTuple):
    """Where a chunk is in its table."""

    number: int
    first_row: int
    rows: int


class PartReport(NamedTuple):
    """The result of a part."""

    part: int
    rows: int
    findings: Findings
    history: Optional[int] = None
    """If the part has only some keys of a history: its id, with the part's ``facts``."""
    facts: str = ""


class SliceReport(NamedTuple):
    """The result of a slice of time."""

    number: int
    facts: str


@dataclass(frozen=True)
class Job:
    """A check, with what the earlier passes have found."""

    names: list[str]
    by: list[str]
    model: str
    options: dict[str, Any]
    is_frame: bool
    key_column: Optional[str] = None
    spans: Mapping[tuple[Any, ...], Span] = field(default_factory=dict)
    traits: Optional[Traits] = None
    null_usage: Optional[str] = None
    """How the whole table uses null, which decides what its strings mean."""
    plan: str = ""
    slices: int = 0
    fair_share: float = 0
    """The rows for each worker. A larger part gets all cores of its worker."""
    skewed: range = range(0)
    """The sizes of the groups that keep one worker busy when the others are done."""

    def settled(self, **others: Any) -> Options:
        """Return the options of the check, with some others."""
        import pyarrow

        return Options(pyarrow.table({}), {**self.options, **others}, has_groups=bool(self.by))

    def census(self, chunk: Chunk) -> Iterator[Message]:
        """Count the rows of each history, and see how the table uses null."""
        frame = Frame.of(chunk.table, self.settled().reading, self.by)
        obstacle = frame.obstacle() if self.by else None
        if obstacle is not None:
            raise UsageError(obstacle)

        traits = frame.traits() if self.is_frame else Traits()
        histories = self._rows([self.numbered(chunk, 1)]).census()
        yield 0, pickle.dumps(ChunkCensus(chunk.place, len(chunk.table), histories, traits, own_memory()))

    def survey(self, histories: Sequence[int], part_rows: int, chunk: Chunk) -> Iterator[Message]:
        """Summarise the rows of the histories that may be split."""
        span = self._span(chunk)
        rows = self._rows([self.numbered(chunk, span.first_row)])
        yield 0, pickle.dumps((span.number, rows.survey(histories, part_rows)))

    def route(self, chunk: Chunk) -> Iterator[Message]:
        """Send each row to its part."""
        import numpy

        span = self._span(chunk)
        table = self.numbered(chunk, span.first_row).combine_chunks()
        for part, numbers in enumerate(self._rows([table]).route(self.plan, span.number)):
            if numbers:
                yield part, _packed(table.take(numpy.frombuffer(numbers, numpy.int64) - span.first_row))

    def check_part(self, part: int, messages: list[bytes]) -> Iterator[Message]:
        """Check the histories of a part, or its keys of one history."""
        tables = list(map(_unpacked, messages))
        tables.sort(key=lambda table: table.columns[-1][0].as_py())
        report = PartReport(part, sum(map(len, tables)), Findings())
        is_large = report.rows >= self.fair_share
        options = self.settled(threads=self.options.get("threads") or (None if is_large else 1))

        histories = self._rows(tables).read(self.plan)
        results = self._ask(options, _native.PartHistory.together(histories))
        for history, result in zip(histories, results):
            if history.is_whole:
                report.findings.add_history(result, bool(self.by))
            else:
                record = json.dumps(result.to_dict())
                facts, first_slice, slices = history.facts(record, self.model, options.settings)
                report = report._replace(history=history.id, facts=facts)
                yield from ((at, _CALLS + calls) for at, calls in enumerate(slices, first_slice) if calls)

            if history.is_whole or result.operations:
                self._add_groups(report.findings, self._groups(history, result, options), tables)

        data = pickle.dumps(report)
        yield (part % self.slices, _REPORT + data) if self.slices else (0, data)

    def check_slice(self, number: int, messages: list[bytes]) -> Iterator[Message]:
        """Look at one slice of time of a split history."""
        yield from ((0, message[1:]) for message in messages if message[:1] == _REPORT)
        calls = [message[1:] for message in messages if message[:1] == _CALLS]
        yield 0, pickle.dumps(SliceReport(number, _native.check_slice(calls, self.model)))

    def numbered(self, chunk: Chunk, first_row: int) -> Any:
        """Return a column for each name, and then the numbers of the rows."""
        import numpy
        import pyarrow

        table = chunk.table
        if self.is_frame:
            frame = Frame.of(table, self.settled().reading, self.by)
            table = frame.as_part_of(self.traits or Traits(), self.by)
        own = dict(zip(table.column_names, table.columns))
        columns = [_movable(own[name]) if name in own else pyarrow.nulls(len(table)) for name in self.names]
        numbers: Any = numpy.arange(first_row, first_row + len(table), dtype=numpy.int64)
        return pyarrow.table([*columns, numbers], [*self.names, ""])

    def _span(self, chunk: Chunk) -> Span:
        span = self.spans.get(chunk.place)
        if span is None or span.rows != len(chunk.table):
            raise changed()
        return span

    def _rows(self, tables: Sequence[Any]) -> _native.Rows:
        return _native.Rows(tables, self.names, self.by, self.null_usage, self.settled().settings)

    def _ask(self, options: Options, histories: _native.Histories) -> list[Result]:
        count = len(histories)
        results = Question(self.model).ask(options, Input("-", histories))
        if len(results) != count:
            raise UsageError("an option leaves out some histories, which a cluster does not support")
        return results

    def _groups(self, history: _native.PartHistory, result: Result, options: Options) -> list[_Group]:
        """Break a result down by key, if its keys account for it."""
        whole = [_Group(history.row, False, result.operations, result)]
        if self.key_column is None or result.spec is None or result.verdict == "error":
            return whole
        keys = history.keys(result.spec)
        if not keys:
            return whole

        results = [result] * len(keys)
        if result.verdict != "consistent" and len(keys) > 1:
            results = self._ask(options, history.by_key(result.spec))
            if gravest(one.verdict for one in results) != result.verdict:
                return whole
        return [_Group(row, True, operations, one) for (row, operations), one in zip(keys, results)]

    def _add_groups(self, findings: Findings, groups: Sequence[_Group], tables: Sequence[Any]) -> None:
        findings.has_keys |= groups[0].is_key
        for group in groups:
            verdict = group.result.verdict
            findings.counts[verdict] += 1
            if verdict != "consistent" and findings.counts[verdict] <= SHOWN:
                findings.groups.append({**self._cells(group, tables), **as_row(group.result)})
            if group.operations in self.skewed:
                findings.skewed.append({**self._cells(group, tables), "operations": group.operations})

    def _cells(self, group: _Group, tables: Sequence[Any]) -> dict[str, Any]:
        """Return the values that tell a group apart."""
        names = [*self.by, self.key_column] if group.is_key and self.key_column else self.by
        for table in tables:
            at = table.columns[-1].index(group.row).as_py()
            if at >= 0:
                return {name: table.column(self.names.index(name))[at].as_py() for name in names}
        return {}


class _Group(NamedTuple):
    """A history, or one of its keys."""

    row: Optional[int]
    is_key: bool
    operations: int
    result: Result


def changed() -> TribunalError:
    """Return the error for a table whose passes disagree."""
    return TribunalError("the table has other rows each time that it is read: persist the frame, or save it")


def _packed(table: Any) -> bytes:
    """Compress rows. That takes less time than an engine needs for its many copies of them."""
    import pyarrow

    sink = pyarrow.BufferOutputStream()
    options = pyarrow.ipc.IpcWriteOptions(compression=pyarrow.Codec("zstd", 1), use_threads=False)
    with pyarrow.ipc.new_stream(sink, table.schema, options=options) as writer:
        writer.write_table(table)
    return bytes(sink.getvalue())


def _unpacked(data: bytes) -> Any:
    import pyarrow

    return pyarrow.ipc.open_stream(data, options=pyarrow.ipc.IpcReadOptions(use_threads=False)).read_all()


def _movable(column: Any) -> Any:
    """Convert the types whose rows share their data, so that a few rows do not carry that of all."""
    import pyarrow

    if pyarrow.types.is_dictionary(column.type):
        decoded = [_movable(chunk.dictionary).take(chunk.indices) for chunk in column.chunks]
        return pyarrow.chunked_array(decoded) if decoded else pyarrow.nulls(0)
    plain = {"string_view": pyarrow.large_string(), "binary_view": pyarrow.large_binary()}.get(
        str(column.type)
    )
    return column if plain is None else column.cast(plain)
