"""Checks recorded histories for linearizability, isolation levels and other consistency models, and shows what is wrong.

>>> import tribunal
>>> history = [
...     {"process": 0, "f": "write", "key": "x", "value": 1, "start": 0, "end": 10},
...     {"process": 1, "f": "read", "key": "x", "value": None, "start": 20, "end": 30},
... ]
>>> result = tribunal.check(history, initial=None)
>>> result.verdict
'violated'
"""

from tribunal._errors import HistoryError, TribunalError, UsageError
from tribunal._groups import judge_groups
from tribunal._history import History
from tribunal._judge import certify, check, check_all, generate, inspect, profile, profile_all, quorum, shrink
from tribunal._recorder import Call, Client, Recorder
from tribunal._results import (
    Certified,
    Explanation,
    Problem,
    Profile,
    Profiles,
    Quorum,
    Result,
    Results,
    Shrunk,
)

__all__ = [
    "Call",
    "Certified",
    "Client",
    "Explanation",
    "History",
    "HistoryError",
    "Problem",
    "Profile",
    "Profiles",
    "Quorum",
    "Recorder",
    "Result",
    "Results",
    "Shrunk",
    "TribunalError",
    "UsageError",
    "certify",
    "check",
    "check_all",
    "generate",
    "inspect",
    "judge_groups",
    "profile",
    "profile_all",
    "quorum",
    "shrink",
]
