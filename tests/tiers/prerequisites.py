"""Finds out whether this machine has what a test needs.

Nothing here asks tribunal. Otherwise a bug in it could turn off the tests that would find that bug.
"""

import glob
import os
import shutil
import socket
import subprocess
import tempfile
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from functools import cache

# Debian keeps servers out of a user's PATH. The tests look in the same folders.
PATH = os.pathsep.join([os.environ["PATH"], "/usr/sbin", *glob.glob("/usr/lib/postgresql/*/bin")])

BROWSERS = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"]


@dataclass(frozen=True)
class Obstacle:
    """Why a test cannot run here."""

    reason: str
    # Installing something would remove it. That is not so when the kernel refuses.
    is_installable: bool = True


def first_obstacle(needs: Iterable[str]) -> Obstacle | None:
    """What stands in the way of a test with these needs. A missing program comes before a refusal."""
    found = filter(None, map(probe, needs))
    return max(found, key=lambda obstacle: obstacle.is_installable, default=None)


@cache
def probe(need: str) -> Obstacle | None:
    """Tries one prerequisite. Every name that is not listed here is a program."""
    match need:
        case "chromium":
            return any_program(*BROWSERS)
        case "duckdb":
            return python_package("duckdb", "DUCKDB_PYTHON")
        case "nats-py":
            return python_package("nats", "NATS_PYTHON")
        case "FUSE":
            return any_program("fusermount3") or refusal(need, mount_fuse())
        case "privileged namespaces":
            return namespaces(need, [])
        case "user namespaces":
            return namespaces(need, ["--user", "--map-root-user", "--mount"])
        case "network namespaces":
            return probe("privileged namespaces") and probe("user namespaces")
        case _:
            return any_program(need)


def any_program(*names: str) -> Obstacle | None:
    """Looks for a program that may have any of these names."""
    if any(shutil.which(name, path=PATH) for name in names):
        return None
    return Obstacle(f"{names[0]} is not installed")


def python_package(module: str, variable: str) -> Obstacle | None:
    """Imports a module in the Python that an environment variable names."""
    python = os.environ.get(variable, "python3")
    if error_of([python, "-c", f"import {module}"]):
        return Obstacle(f"{python} cannot import {module}; set {variable} to a Python that can")
    return None


def namespaces(need: str, options: list[str]) -> Obstacle | None:
    """Makes a network namespace with the kinds of devices that the tests use."""
    devices = "ip link add switch type bridge && ip link add near type veth peer name far"
    command = ["unshare", *options, "--net", "sh", "-c", devices]
    return first_obstacle(["unshare", "ip"]) or refusal(need, error_of(command))


def mount_fuse() -> str | None:
    """Mounts an empty file system, and unmounts it. Returns the error, if there is one."""
    ours, theirs = socket.socketpair()
    with ours, theirs, tempfile.TemporaryDirectory() as folder:
        # fusermount3 needs a socket over which it can send the open device.
        mount = ["env", f"_FUSE_COMMFD={theirs.fileno()}", "fusermount3", folder]
        return error_of(mount, [theirs.fileno()]) or error_of(["fusermount3", "-u", "-z", folder])


def refusal(need: str, error: str | None) -> Obstacle | None:
    """The obstacle for a failed request to the kernel."""
    return Obstacle(f"the kernel refuses {need} ({error})", is_installable=False) if error else None


def error_of(command: list[str], descriptors: Sequence[int] = ()) -> str | None:
    """Runs a command. If it fails, returns the last line of its message."""
    environment = {**os.environ, "PATH": PATH}
    try:
        subprocess.run(
            command, env=environment, pass_fds=descriptors, capture_output=True, text=True, check=True
        )
    except OSError as error:
        return str(error)
    except subprocess.CalledProcessError as error:
        return str(error.stderr.strip() or error).splitlines()[-1]
    return None
