"""The log of tests that did not run. It is a file, because each test executable has its own process."""

import json
from collections import defaultdict
from pathlib import Path

from prerequisites import Obstacle


def add(log: Path, test: str, obstacle: Obstacle) -> None:
    """Notes that a test did not run."""
    with log.open("a") as file:
        print(json.dumps([test, obstacle.reason, obstacle.is_installable]), file=file)


def read(log: Path) -> dict[Obstacle, list[str]]:
    """The tests that each obstacle has kept from running."""
    tests = defaultdict(list)
    for line in log.read_text().splitlines():
        test, reason, is_installable = json.loads(line)
        tests[Obstacle(reason, is_installable)].append(test)
    return tests
