"""Prepares the frames of pandas, polars and pyarrow for the engine."""

from __future__ import annotations

from collections.abc import Collection, Mapping, Sequence
from typing import Any, NamedTuple, Optional, Union

from tribunal import _cells
from tribunal._cells import ROUNDED, Columns
from tribunal._errors import HistoryError


def is_table(source: Any) -> bool:
    """Return whether the source has columns."""
    return hasattr(source, "__arrow_c_stream__") or _is_polars(source) or _is_pandas(source)


def _comes_from(source: Any, package: str) -> bool:
    return any(kind.__module__.split(".")[0] == package for kind in type(source).__mro__)


def _is_pandas(source: Any) -> bool:
    return _comes_from(source, "pandas") and hasattr(type(source), "columns")


def _is_polars(source: Any) -> bool:
    return _comes_from(source, "polars") and hasattr(source, "lazy")


def column_names(by: Union[str, Sequence[str], None]) -> list[str]:
    """Return the columns that an argument ``by`` names."""
    return [by] if isinstance(by, str) else list(by or ())


class Traits(NamedTuple):
    """The names of the columns whose cells are converted by what their other cells hold."""

    rounded: frozenset[str] = frozenset()
    """They have floats that lost digits."""
    with_strings: frozenset[str] = frozenset()
    """Among the columns of Python objects, as is the next."""
    with_others: frozenset[str] = frozenset()

    def union(self, other: Traits) -> Traits:
        """Return those of two parts of a frame together."""
        return Traits(*(own | others for own, others in zip(self, other)))


class Frame:
    """A table that only speaks Arrow's C stream interface. It can be read once, so it goes to the engine unseen."""

    def __init__(self, table: Any, names: Sequence[str], reading: Mapping[str, Any]) -> None:
        self.table = table
        self.names = list(names)
        self.reading = reading
        self.fields = _cells.fields_of(names, reading)

    @staticmethod
    def of(table: Any, reading: Mapping[str, Any], by: Sequence[str] = ()) -> Frame:
        """Wrap a table of any library."""
        if _is_pandas(table):
            return _Pandas(table, reading, by)
        if _is_polars(table):
            table = table.collect() if hasattr(table, "collect") else table
            return _Polars(table, table.columns, reading)
        if _comes_from(table, "pyarrow") and hasattr(table, "column_names"):
            return _Arrow(table, table.column_names, reading)
        return Frame(table, (), reading)

    def obstacle(self) -> Optional[str]:
        """Say why the engine cannot read the table as Arrow, and what to do about it. ``None`` if it can."""
        if self._has_header():
            return "the table has header rows of JSON Lines: drop them, and pass spec and initial as options"
        return None

    def arrow(self) -> Any:
        """Return the table as an object with Arrow's C stream interface."""
        return self.table

    def traits(self) -> Traits:
        """Look at the columns of a table of pyarrow or pandas."""
        raise NotImplementedError

    def as_part_of(self, whole: Traits, by: Sequence[str]) -> Any:
        """Like ``arrow``, for some rows of a frame with these traits. They do not change ``by``."""
        raise NotImplementedError

    def columns(self) -> Columns:
        """Return all cells as JSON values."""
        return _cells.parsed({name: self._values(name) for name in self.names}, self.reading)

    def _has_header(self) -> bool:
        markers = [name for name in _cells.HEADER_MARKERS if name in self.names]
        kinds = [self.fields[field] for field in ("f", "type") if field in self.fields]
        return bool(
            markers
            and _cells.header_rows({name: self._values(name) for name in markers + kinds}, self.fields)
        )

    def _values(self, name: str) -> list[Any]:
        return _cells.plain_column(self._list(name))

    def _list(self, name: str) -> list[Any]:
        raise NotImplementedError

    def _corrected(self, rounded: Collection[str], as_json: Collection[str]) -> Columns:
        """Return new cells for the columns that the engine would misread.

        ``rounded`` have floats that lost digits. ``as_json`` have a type that the engine does not read.
        """
        corrected = {name: _cells.as_strings(name, self._values(name)) for name in as_json}
        times = _cells.time_columns(self.fields)
        if set(times) & set(rounded):
            aligned = _cells.rounded_times({name: self._values(name) for name in times})
            corrected.update({name: _cells.as_json(name, values) for name, values in aligned.items()})
        return corrected

    def _warn_of_rounding(self, rounded: Collection[str]) -> None:
        for name in sorted(rounded):
            _cells.warn_of_rounding(name, self.fields)


class _Arrow(Frame):
    def _list(self, name: str) -> list[Any]:
        return list(self.table.column(self.names.index(name)).to_pylist())

    def arrow(self) -> Any:
        traits = self.traits()
        self._warn_of_rounding(traits.rounded)
        return self.as_part_of(traits, ())

    def traits(self) -> Traits:
        from pyarrow import compute, types

        rounded = set()
        for name, column in zip(self.names, self.table.columns):
            if types.is_float64(column.type):
                size = compute.abs(column)
                is_large = compute.and_(
                    compute.greater(size, ROUNDED[0]), compute.less_equal(size, ROUNDED[1])
                )
                if compute.any(is_large).as_py():
                    rounded.add(name)
        return Traits(frozenset(rounded))

    def as_part_of(self, whole: Traits, by: Sequence[str]) -> Any:
        import pyarrow

        corrected = self._corrected(whole.rounded, ())
        table = pyarrow.table(self.table) if corrected else self.table
        for name, cells in corrected.items():
            table = table.set_column(self.names.index(name), name, pyarrow.array(cells, pyarrow.string()))
        return table


class _Polars(Frame):
    def _list(self, name: str) -> list[Any]:
        return list(self.table[name].to_list())

    def arrow(self) -> Any:
        import polars

        rounded, as_json = [], []
        for name, kind in self.table.schema.items():
            column = self.table[name]
            if kind == polars.Float64:
                if column.abs().is_between(*ROUNDED, closed="right").any():
                    rounded.append(name)
            elif _is_private_type(kind):
                as_json.append(name)
        self._warn_of_rounding(rounded)
        corrected = self._corrected(rounded, as_json)
        return self.table.with_columns(
            polars.Series(name, cells, polars.String) for name, cells in corrected.items()
        )


def _is_private_type(kind: Any) -> bool:
    """Return whether polars exports a type in a form of its own."""
    if hasattr(kind, "inner"):
        return _is_private_type(kind.inner)
    if hasattr(kind, "fields"):
        return any(_is_private_type(field.dtype) for field in kind.fields)
    return str(kind) in ("Null", "Object", "Int128", "UInt128")


class _Pandas(Frame):
    def __init__(self, table: Any, reading: Mapping[str, Any], by: Sequence[str]) -> None:
        # The index is no column, unless an operation or `by` cannot do without it.
        levels = [level for level in table.index.names if isinstance(level, str) and level not in table]
        fields = _cells.fields_of([*map(str, table.columns), *levels], reading)
        needed = {*by, *(fields.get(field) for field in ("process", "f", "key", "start", "end"))}
        levels = [level for level in levels if level in needed]
        table = table.reset_index(level=levels) if levels else table
        super().__init__(table, [str(name) for name in table.columns], reading)
        for name in self.names:
            if self.names.count(name) > 1:
                raise HistoryError(f"found several columns called {name}, expected each name once")

    def _series(self, name: str) -> Any:
        from pandas.api.types import infer_dtype

        series = self.table.iloc[:, self.names.index(name)]
        is_mixed = series.dtype == "category" and infer_dtype(series.cat.categories).startswith("mixed")
        return series.astype(object) if is_mixed else series

    def _list(self, name: str) -> list[Any]:
        return list(self._series(name).tolist())

    def obstacle(self) -> Optional[str]:
        try:
            import pyarrow  # noqa: F401
        except ImportError:
            return "pandas needs the package pyarrow to make a table of Arrow: pip install pyarrow"
        return super().obstacle()

    def columns(self) -> Columns:
        if self._has_header():
            # The frame was read from JSON, so its strings are strings.
            return {name: self._values(name) for name in self.names}
        return super().columns()

    def arrow(self) -> Any:
        return self._converted({}).arrow()

    def traits(self) -> Traits:
        kinds = {name: _types(self._series(name)) for name in self._objects()}
        return (
            self._converted({})
            .traits()
            ._replace(
                with_strings=frozenset(name for name, own in kinds.items() if str in own),
                with_others=frozenset(name for name, own in kinds.items() if own - {str}),
            )
        )

    def as_part_of(self, whole: Traits, by: Sequence[str]) -> Any:
        texts: Columns = {}
        for name in self._objects():
            if name in by and self._series(name).dtype == object and str in _types(self._series(name)):
                texts[name] = [None if value is None else str(value) for value in self._values(name)]
            elif name not in by and name in whole.with_strings & whole.with_others:
                # A column of several types keeps them, also in a part that has only strings.
                texts[name] = _cells.as_json(name, self._values(name))
        return self._converted(texts).as_part_of(whole, by)

    def _objects(self) -> list[str]:
        """Name the columns whose cells may have several types, at least in the whole frame."""
        return [name for name in self.names if self._series(name).dtype in (object, "category")]

    def _converted(self, texts: Columns) -> _Arrow:
        """Convert the frame, with these cells for some columns."""
        import pyarrow

        table = pyarrow.table(
            {name: texts[name] if name in texts else self._array(name) for name in self.names}
        )
        return _Arrow(table, self.names, self.reading)

    def _array(self, name: str) -> Any:
        import pyarrow
        from pandas.api.types import infer_dtype

        series = self._series(name)
        # For lists, dicts and mixed values pyarrow would find a common type, which changes some of them.
        if series.dtype != object or not infer_dtype(series).startswith("mixed"):
            try:
                return pyarrow.array(series, from_pandas=True)
            except (pyarrow.ArrowException, OverflowError, TypeError):
                pass
        return pyarrow.array(_cells.as_strings(name, self._values(name)), pyarrow.string())


def _types(series: Any) -> set[type]:
    """Return the types of the cells of a column of pandas."""
    cells = series.dropna()
    return set(map(type, cells.unique() if series.dtype == "category" else cells))
