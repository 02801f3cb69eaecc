"""Turns each kind of mapping into the TOML that the program reads."""

from __future__ import annotations

import json
import os
from collections.abc import Mapping
from typing import Any, Union

from tribunal import _native
from tribunal._errors import UsageError

#: The entries of the ``[read]`` table as a dict, a path of a TOML file, or the text of one in several lines.
MappingSource = Union[Mapping[str, Any], str, "os.PathLike[str]"]


def as_toml(mapping: MappingSource) -> str:
    """Return the text of a mapping. Each entry of a dict has a line, so that an error names it."""
    if isinstance(mapping, Mapping):
        entries = mapping.get("read", mapping)
        return "".join(f"{_string(name)} = {_value(value)}\n" for name, value in entries.items())
    if isinstance(mapping, str) and ("\n" in mapping or ("=" in mapping and not os.path.exists(mapping))):
        return mapping
    with open(mapping, "rb") as file:
        return _native.decode_text(file.read())


def _string(name: object) -> str:
    return json.dumps(str(name), ensure_ascii=False).replace("\x7f", "\\u007f")


def _value(value: object) -> str:
    if value is None:
        return '{ json = "null" }'
    if isinstance(value, str):
        return _string(value)
    if isinstance(value, (bool, int, float)):
        return json.dumps(value)
    if isinstance(value, Mapping):
        entries = ", ".join(f"{_string(name)} = {_value(inner)}" for name, inner in value.items())
        return f"{{ {entries} }}"
    if isinstance(value, (list, tuple, set, frozenset, range)):
        return f"[{', '.join(map(_value, value))}]"
    raise UsageError(f"a mapping holds strings, numbers, lists and dicts, not a {type(value).__name__}")
