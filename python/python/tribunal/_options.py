"""The keyword arguments of a call."""

from __future__ import annotations

import json
import os
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import Any, Optional

from tribunal import _native
from tribunal._frames import is_table
from tribunal._mapping import as_toml


class _Unset:
    def __repr__(self) -> str:
        return "…"


#: Marks an argument that was not given, because ``None`` is a value.
UNSET: Any = _Unset()


class Options:
    """The options for reading and checking a source."""

    def __init__(self, source: object, options: Mapping[str, Any], *, has_groups: bool = False) -> None:
        """The groups of a table count as the histories of one file."""
        self._has_groups = has_groups
        given = dict(options)
        given["input_format"] = given.pop("format", None)
        if given.get("keyed") is not None:
            given["keyed"] = "yes" if given["keyed"] else "no"
        if not given.get("allow"):
            given.pop("allow", None)
        mapping = given.pop("mapping", None)
        if mapping is not None:
            given["mapping_text"] = as_toml(mapping)
        initial = given.pop("initial", UNSET)
        if initial is not UNSET:
            given["initial"] = _value(initial, is_table(source))
        self._given = given

    @cached_property
    def settings(self) -> _native.Settings:
        """For the parsers and the pipeline. Raises ``UsageError`` if a value is invalid."""
        return _native.Settings(by_long_name({**self._given, "one_file": self._has_groups}))

    @property
    def reading(self) -> dict[str, str]:
        """What the conversion of a table depends on."""
        reading = {"spec": self._given.get("spec"), "mapping": self._given.get("mapping_text")}
        return {name: as_text(value) for name, value in reading.items() if value is not None}

    @property
    def args(self) -> list[str]:
        """In the form of the command line."""
        return arguments(self._given)


def arguments(options: Mapping[str, Any]) -> list[str]:
    """Write options in the form of the command line."""
    named = by_long_name(options)
    return [f"--{name}" if value is None else f"--{name}={value}" for name, value in named.items()]


def by_long_name(options: Mapping[str, Any]) -> dict[str, Optional[str]]:
    """Return the options that are set. A flag has no value."""
    return {
        name.replace("_", "-"): None if value is True else as_text(value)
        for name, value in options.items()
        if value is not None and value is not False
    }


def as_text(value: object) -> str:
    """Write the value of an option as its parser reads it."""
    if isinstance(value, os.PathLike):
        return os.fsdecode(value)
    if isinstance(value, Mapping):
        return ",".join(f"{key}={member}" for key, member in value.items())
    if isinstance(value, Iterable) and not isinstance(value, str):
        return ",".join(map(str, value))
    return f"{value}"


def _value(value: Any, in_table: bool) -> str:
    """Write a value as JSON. For a table, write it as a cell: a text may be a number, and a whole float is an integer."""
    if in_table and isinstance(value, str):
        return value
    if in_table and isinstance(value, float) and value.is_integer():
        value = int(value)
    return json.dumps(value)
