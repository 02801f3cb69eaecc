"""The snippets of the README and of docs/python.md run as they are pasted; reports have ids; long work shows progress."""

import io
import re
import shutil
import subprocess
import sys
import time
from pathlib import Path
from types import SimpleNamespace

import pytest

import tribunal

ROOT = Path(__file__).parents[2]
SNIPPETS = [
    pytest.param(code, id=f"{page}-{at}", marks=[pytest.mark.heavy] if "tribunal.spark" in code else [])
    for page in ("README.md", "docs/python.md")
    for at, code in enumerate(re.findall(r"```python\n(.*?)```", (ROOT / page).read_text("utf-8"), re.DOTALL))
]


@pytest.fixture
def own_redis(tmp_path, monkeypatch):
    """Lead `redis.Redis()` to a server of this test, and never to one that runs on the machine."""
    redis = pytest.importorskip("redis")
    if not shutil.which("redis-server"):
        pytest.skip("there is no redis-server")
    with subprocess.Popen(["redis-server", "--port", "0", "--unixsocket", "socket"], cwd=tmp_path) as server:
        while not (tmp_path / "socket").exists() and server.poll() is None:
            time.sleep(0.02)
        client = redis.Redis
        monkeypatch.setattr(redis, "Redis", lambda: client(unix_socket_path="socket"))
        yield
        server.kill()


@pytest.mark.parametrize("code", SNIPPETS)
def test_a_snippet_runs(code, tmp_path, monkeypatch, request):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SPARK_LOCAL_IP", "127.0.0.1")
    shutil.copytree(ROOT / "examples/histories", "examples/histories")
    shutil.copy("examples/histories/stale-cache.jsonl", "history.jsonl")
    if "traces" in code:
        Path("traces").mkdir()
        frame = pytest.importorskip("pandas").DataFrame(list(tribunal.generate(100, keys=2)))
        # Where musl is installed beside glibc, as for a release, Spark loads the wrong library for Snappy.
        frame.assign(run=1).to_parquet("traces/a.parquet", compression=None)
    if "redis" in code:
        request.getfixturevalue("own_redis")
        exec(code, {})
        return
    Path("pasted.py").write_text(code, "utf-8")
    runner = ["-m", "pytest"] if "pytest" in code else []
    subprocess.run([sys.executable, *runner, "pasted.py"], check=True)


def test_ids_of_dicts_are_shown():
    read = {"process": 0, "f": "read", "value": 1, "start": 0, "end": 1, "request_id": "r-7"}
    assert "request_id r-7" in str(tribunal.check([read]))


@pytest.mark.parametrize("place", ["terminal", "notebook", "log"])
def test_progress_is_shown_only_where_somebody_watches(place, monkeypatch):
    stderr, cell = io.StringIO(), []
    stderr.isatty = lambda: place == "terminal"
    monkeypatch.setattr(sys, "stderr", stderr)

    def display(data, **_):
        cell.append(data["text/plain"])
        return SimpleNamespace(update=display)

    if place == "notebook":
        monkeypatch.setitem(
            sys.modules, "IPython", SimpleNamespace(get_ipython=lambda: SimpleNamespace(kernel=1))
        )
        monkeypatch.setitem(sys.modules, "IPython.display", SimpleNamespace(display=display))
    # The check waits for a pipe that stays silent for a while.
    with subprocess.Popen(["sleep", "3"], stdout=subprocess.PIPE) as silent:
        tribunal.check_all(f"/dev/fd/{silent.stdout.fileno()}")
    assert ("0 histories done" in stderr.getvalue()) == (place == "terminal")
    assert any("0 histories done" in line for line in cell) == (place == "notebook")
    assert cell[-1:] in ([], [""])
