"""Lets a release write the files that its users have stored, and records how it ran on them.

`runs.jsonl` has a line for each run: the arguments, the exit code, and the verdicts or verifications that it printed.
A run that measures something has selected `fields` of its output in place of the verdicts.
"""

import json
import re
import shutil
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from program import Program
from release import ROOT, Json

INPUTS = ROOT / "tests" / "released" / "inputs"

# A history of `inputs` or of the seeds is kept with the first of these models that gives it a verdict.
MODELS = ["linearizable", "serializable", "sequential"]

# Small enough for the verifier to enumerate.
SIZE = ["--operations", "7", "--processes", "3", "--at", "0.5"]


@dataclass(frozen=True)
class Result:
    """A verdict of the release, and the line in which it wrote it."""

    model: str
    line: str
    json: Json

    @property
    def history(self) -> str:
        """The file of its history."""
        return str(self.json["history"]).split("#")[0]

    def traits(self) -> set[object]:
        """What it is an example of. A few results are chosen that have all traits between them."""
        verdict = self.json["verdict"]
        words = set(vocabulary(self.json.get("certificate")))
        claims = (self.json.get("explanation") or {}).get("claims", [])
        words |= {f"{claim['claim']}: {word}" for claim in claims for word in vocabulary(claim)}
        return {
            self.model,
            (self.json.get("spec"), verdict),
            frozenset(words & set(self.json.get("certificate", []))),
        } | words


def vocabulary(json: Json, field: str = "") -> Iterator[str]:
    """The fields of a certificate, and the names of its kinds and rules."""
    if isinstance(json, dict):
        for name, value in json.items():
            yield name
            yield from vocabulary(value, name)
    elif isinstance(json, list):
        for value in json:
            yield from vocabulary(value, field)
    elif isinstance(json, str) and field not in ("text", "key", "process", "value"):
        yield f"{field}={json}"


def corrected(release: str) -> set[str]:
    """The histories on which a release is known to be wrong."""
    rows = [line.split() for line in (INPUTS.parent / "corrected.txt").read_text().splitlines()]
    return {row[1] for row in rows if row[:1] == [release]}


def select(record: Json, *names: str) -> Json:
    """Those of the named fields that an object has."""
    return {name: record[name] for name in names if name in record}


class Store:
    """The folder of a release's files."""

    def __init__(self, program: Path, source: Path, folder: Path) -> None:
        self.program = Program(program, folder)
        self.source = source
        self.folder = folder
        self.runs: list[Json] = []

    def write(self) -> None:
        """Writes the files that every release has."""
        for name in ("histories", "project"):
            shutil.copytree(INPUTS / name, self.folder / name)
        for seed in (ROOT / "formats" / "tests" / "seeds").iterdir():
            shutil.copy(seed, self.folder / "histories" / f"seed-{seed.name}")

        given = self.given()
        results = given + self.chosen(self.candidates(), given)
        kept = {result.history for result in results}
        for path in (self.folder / "histories").iterdir():
            if f"histories/{path.name}" not in kept:
                path.unlink()

        self.verdicts(results)
        self.outputs()
        self.project()

    def save_runs(self) -> None:
        """Writes `runs.jsonl`."""
        lines = [json.dumps(run, separators=(",", ":")) + "\n" for run in self.runs]
        (self.folder / "runs.jsonl").write_text("".join(lines))

    def record(self, *arguments: str, folder: str = ".", **more: object) -> None:
        """Runs the program, and notes how that ended. What the release refuses, or cannot decide, it did not promise."""
        ran = Program(self.program.path, self.folder / folder).run(*arguments)
        printed = [json.loads(line) for line in ran.stdout.split("\n") if line.startswith('{"history"')]
        found = [each.get("verification") or each["verdict"] for each in printed]
        if ran.returncode == 2 or "unknown" in found:
            print(f"not kept: {' '.join(arguments)}: {ran.stderr.strip()[:200]}")
            return
        self.runs.append(
            {"folder": folder, "arguments": arguments, "exit": ran.returncode, "found": found, **more}
        )

    def record_fields(self, *arguments: str, folder: str, fields: Callable[[str], list[Json]]) -> None:
        """Runs the program, and notes its exit code and the fields that a function selects from its output."""
        ran = Program(self.program.path, self.folder / folder).run(*arguments)
        assert ran.stdout, f"{' '.join(arguments)}: {ran.stderr}"

        selected = fields(ran.stdout)
        assert selected, f"{' '.join(arguments)} printed nothing to compare"
        self.runs.append(
            {"folder": folder, "arguments": arguments, "exit": ran.returncode, "fields": selected}
        )

    def check(self, model: str, histories: list[str]) -> list[Result]:
        """The results for the files whose histories all get a verdict."""
        lines = self.program.results("check", "--model", model, "--timeout", "2s", *histories)
        results = [Result(model, line, parsed) for line, parsed in lines]
        open_ = corrected(self.folder.name) | {
            each.history for each in results if each.json["verdict"] not in ("consistent", "violated")
        }
        return [each for each in results if each.history not in open_]

    def given(self) -> list[Result]:
        """Histories of every format, and with the operations that a reader adds."""
        left = sorted(f"histories/{path.name}" for path in (self.folder / "histories").iterdir())
        results = []
        for model in MODELS:
            results += self.check(model, left)
            left = [history for history in left if all(history != each.history for each in results)]
        print(len(left), "inputs get no verdict from this release")
        return results

    def candidates(self) -> list[Result]:
        """Results for the release's litmus histories, and for what it generates."""
        asked: dict[str, list[str]] = defaultdict(list)
        models = self.program.values("check", "--model")
        for path in sorted((self.source / "corpus" / "litmus").glob("*/*")):
            history = f"histories/{path.parent.name}-{path.name}"
            shutil.copy(path, self.folder / history)
            for model in set(re.findall(r"[\w-]+", path.read_text())).intersection(models):
                asked[model].append(history)

        for spec in self.program.values("generate", "--spec"):
            asked["linearizable"] += self.generated(spec, "histories")
        for model in models:
            if self.generate(f"histories/{model}.jsonl", "--model", model):
                asked[model].append(f"histories/{model}.jsonl")

        return [result for model in sorted(asked) for result in self.check(model, asked[model])]

    def generated(self, spec: str, folder: str) -> list[str]:
        """A valid history of a data type, and one with the first violation that can be injected into it."""
        valid, violated = f"{folder}/{spec}.jsonl", f"{folder}/{spec}-violated.jsonl"
        if not self.generate(valid, "--spec", spec, "--info", "0.1"):
            return []
        kinds = self.program.values("generate", "--violation")
        is_injected = any(self.generate(violated, "--spec", spec, "--violation", kind) for kind in kinds)
        return [valid, violated] if is_injected else [valid]

    def generate(self, file: str, *arguments: str) -> bool:
        """Whether the release can generate such a history."""
        return self.program.run("generate", *SIZE, *arguments, "--output", file).returncode == 0

    def chosen(self, candidates: list[Result], given: list[Result]) -> list[Result]:
        """Covers the traits of all candidates, greedily by traits per byte."""
        covered = set().union(*(each.traits() for each in given))
        left = [
            (each, each.traits(), len(each.line), (self.folder / each.history).stat().st_size)
            for each in candidates
        ]
        left = [entry for entry in left if "#" not in entry[0].json["history"]]
        chosen: list[Result] = []
        while left := [entry for entry in left if entry[1] - covered]:
            files = {each.history for each in chosen}
            best, traits, _, _ = max(
                left,
                key=lambda entry: (
                    len(entry[1] - covered) / (entry[2] + entry[3] * (entry[0].history not in files))
                ),
            )
            chosen.append(best)
            covered |= traits
        return chosen

    def verdicts(self, results: list[Result]) -> None:
        """Each history has its verdict, and each result is certified and merged."""
        asked: dict[tuple[str, str], set[str]] = defaultdict(set)
        for result in results:
            asked[result.model, result.json["verdict"]].add(result.history)
        for (model, _), histories in sorted(asked.items()):
            self.record("check", "--format", "jsonl", "--model", model, *sorted(histories))

        (self.folder / "results.jsonl").write_text("".join(result.line + "\n" for result in results))
        # The oldest release certifies no folder.
        takes_folder = "folder" in self.program.run("certify", "-h").stdout
        for history in ["histories"] if takes_folder else sorted({result.history for result in results}):
            self.record("certify", "--format", "jsonl", history, "results.jsonl")
        self.record("merge", "--format", "jsonl", "results.jsonl")

    def outputs(self) -> None:
        """What else a run leaves: an array of results, a profile, certificates in files, shards and checkpoints."""
        histories = ["queue.jsonl", "histories/stale-events.jsonl", "histories/keyed.edn"]
        self.generate(histories[0], "--spec", "queue")
        (self.folder / "certificates").mkdir()

        self.program.run(
            "check", histories[1], "--model", "sequential,regular", "--format", "json", "-o", "array.json"
        )
        self.record("certify", "--format", "jsonl", histories[1], "array.json")
        self.record("merge", "--format", "jsonl", "array.json")
        self.record("monitor", "--format", "jsonl", histories[1])

        self.program.run("profile", histories[0], "--format", "jsonl", "-o", "profile.jsonl")
        self.record("certify", "--format", "jsonl", histories[0], "profile.jsonl")

        for history in histories:
            before = set((self.folder / "certificates").iterdir())
            self.program.run("check", history, "--certificates", "certificates")
            for path in set((self.folder / "certificates").iterdir()) - before:
                self.record("certify", "--format", "jsonl", history, f"certificates/{path.name}")

        if self.program.has("check", "--shard"):
            for shard in (1, 2):
                self.program.run(
                    "check",
                    *histories,
                    f"--shard={shard}/2",
                    "--format",
                    "jsonl",
                    "-o",
                    f"shard-{shard}.jsonl",
                )
            self.record("merge", "--format", "jsonl", "shard-1.jsonl", "shard-2.jsonl")
            # The jobs of one run may have different versions, so a history stays in its shard.
            self.record("check", "--format", "jsonl", "--shard=1/2", *histories)

        if self.program.has("check", "--checkpoint"):
            self.checkpoint("plain.checkpoint", *histories)
            self.checkpoint(
                "options.checkpoint", histories[1], "--model=causal,strict", "--spec=register", "--initial=1"
            )

    def checkpoint(self, file: str, *arguments: str) -> None:
        """Writes a checkpoint, and records a run that resumes from it."""
        command = ["check", "--checkpoint", file, *arguments]
        self.program.results(*command)
        self.record(*command, "--format", "jsonl", resumes=True)

    def joined(self) -> None:
        """A history of several files, whose results name them. It is violated unless their clocks may differ."""
        shutil.copytree(INPUTS / "joined", self.folder / "joined")
        for results, options in [("joined.jsonl", []), ("joined-clocks.jsonl", ["--clock-error", "20"])]:
            check = ["check", "--format", "jsonl", "--join", *options, "joined"]
            self.record(*check)
            self.program.run(*check, "--output", results)
            self.record("certify", "--format", "jsonl", "joined", results)
            self.record("merge", "--format", "jsonl", results)

    def rare_certificates(self) -> None:
        """The forms of certificates that no small generated history has."""
        repeated_values = "P1: W(x)1 W(y)1\nP2: W(x)1 W(y)1\nP3: R(y)1 R(x)NIL\n"

        # Whole views for so many clients would have millions of entries.
        calls = ((client, f) for client in range(2100) for f in ("write", "read"))
        rows = (f"{client},{f},{client},{2 * at},{2 * at + 1}\n" for at, (client, f) in enumerate(calls))
        short_lived_clients = "process,f,value,start,end\n" + "".join(rows)

        for history, text in [("cases.hist", repeated_values), ("windows.csv", short_lived_clients)]:
            certificate = self.certified(history, text, "causal")
            assert Path(history).stem in certificate, f"{history} has another form of certificate"

    def used_up_certificate(self) -> None:
        """A value comes back once more than it was written. A shorter history would get a core."""
        timeouts = 400
        rows = [f"t{client},write,1,info,0,1" for client in range(timeouts)]
        for at in range(2, 4 * timeouts + 3, 4):
            rows += [f"p,write,2,ok,{at},{at + 1}", f"p,read,1,ok,{at + 2},{at + 3}"]

        text = "\n".join(["process,f,value,outcome,start,end", *rows, ""])
        certificate = self.certified("used-up.csv", text, "linearizable")
        assert certificate["kind"] == "used-up", "the history has another kind of certificate"

    def g2_certificates(self) -> None:
        """Violations of Jepsen's G2 workload. They name their keys by numbers, which depend on the release."""
        pairs = [(7, "[1 nil]", "ok"), (7, "[nil 2]", "fail"), (8, "[nil 3]", "ok")]
        write_skew = [*pairs, (9, "[4 nil]", "ok"), (9, "[nil 5]", "ok")]
        same_table = [*pairs, (9, "[4 nil]", "ok"), (9, "[5 nil]", "ok")]

        for name, inserts in [("g2-write-skew", write_skew), ("g2-same-table", same_table)]:
            events = [
                f"{{:process {client}, :type :{outcome if is_response else 'invoke'}, :f :insert, :value [{pair} {ids}]}}\n"
                for is_response in (False, True)
                for client, (pair, ids, outcome) in enumerate(inserts)
            ]
            certificate = self.certified(f"{name}.edn", "".join(events), "serializable")
            assert "anomaly" in certificate, f"{name} is not violated"

    def certified(self, history: str, text: str, model: str) -> Json:
        """Writes a history and its result, which is certified and merged. Returns the certificate."""
        (self.folder / history).write_text(text)
        check = ["check", "--model", model, history]
        self.record(*check, "--format", "jsonl")
        [(line, result)] = self.program.results(*check, "--certificates", "inline")

        results = f"{Path(history).stem}.jsonl"
        (self.folder / results).write_text(line + "\n")
        self.record("certify", "--format", "jsonl", history, results)
        self.record("merge", "--format", "jsonl", results)
        return result["certificate"]

    def project(self) -> None:
        """Options in a file, specs in Rhai, and quorum configurations."""
        self.record("check", "late.jsonl", folder="project")
        self.record("check", "--config", "project/tribunal.toml", "project/late.jsonl")
        self.record("check", "--config=types.toml", "unpaid.jsonl", folder="project")
        for history in ["paid.jsonl", "unpaid.jsonl"]:
            self.record(
                "check", "--format", "jsonl", "--spec", "project/turnstile.rhai", f"project/{history}"
            )
        for configuration in ["majority.toml", "disjoint.toml"]:
            self.record("quorum", f"project/{configuration}")

        # A user's spec begins as the source of a built-in type.
        for spec in ["queue", "set", "deque", "versioned-register"]:
            source = self.program.run("specs", "--source", spec)
            if source.returncode == 0:
                (self.folder / "project" / f"{spec}.rhai").write_text(source.stdout)
                histories = self.generated(spec, "project")
                self.record("check", "--format", "jsonl", "--spec", f"project/{spec}.rhai", *histories)
