"""Shows the progress of long work: in a notebook, on a terminal, and nowhere else."""

import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any, Callable, Optional


class _Notebook:
    def __init__(self) -> None:
        self.handle: Any = None

    def __call__(self, line: str) -> None:
        if self.handle is not None:
            self.handle.update({"text/plain": line}, raw=True)
        elif line:
            display = sys.modules["IPython.display"].display
            self.handle = display({"text/plain": line}, raw=True, display_id=True)


class _Terminal:
    def __init__(self) -> None:
        self.width = 0

    def __call__(self, line: str) -> None:
        line = line[: shutil.get_terminal_size().columns - 1]
        if line or self.width:
            sys.stderr.write(f"\r{line.ljust(self.width)}\r")
            sys.stderr.flush()
        self.width = len(line)


@contextmanager
def shown() -> Iterator[Optional[Callable[[str], None]]]:
    """Yield a function that replaces the shown line, if there is a screen. Remove the line at the end."""
    show: Optional[Callable[[str], None]] = None
    if "IPython.display" in sys.modules and hasattr(sys.modules["IPython"].get_ipython(), "kernel"):
        show = _Notebook()
    elif getattr(sys.stderr, "isatty", bool)():
        show = _Terminal()
    try:
        yield show
    finally:
        if show is not None:
            show("")
