"""A release, built from its commit: its program and its libraries."""

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from typing import Any

Json = Any

ROOT = Path(__file__).resolve().parents[3]


@dataclass
class Workspace:
    """A workspace that Cargo has built."""

    target: Path
    metadata: Json
    messages: list[Json]

    def published(self) -> list[Json]:
        """The packages that users can depend on."""
        members = self.metadata["workspace_members"]
        return [each for each in self.metadata["packages"] if each["id"] in members and each["publish"] != []]

    def library(self, package: str) -> Json:
        """Cargo's message about the library of a package, or None if it was not built."""
        artifacts = [each for each in self.messages if each["reason"] == "compiler-artifact"]
        kinds = (["lib"], ["rlib"], ["proc-macro"])
        found = [
            each for each in artifacts if each["package_id"] == package and each["target"]["kind"] in kinds
        ]
        return found[-1] if found else None

    def externs(self, package: str) -> list[str]:
        """The compiler's arguments that find the dependencies of a package."""
        node = next(each for each in self.metadata["resolve"]["nodes"] if each["id"] == package)
        # Cargo puts each crate into a folder of its own.
        files = [file for each in self.messages for file in each.get("filenames", ())]
        folders = sorted({str(Path(file).parent) for file in files})
        arguments = [word for folder in folders for word in ("-L", f"dependency={folder}")]
        for dependency in node["deps"]:
            if library := self.library(dependency["pkg"]):
                arguments += ["--extern", f"{dependency['name']}={library['filenames'][0]}"]
        return arguments


class Release:
    """The sources of a commit in `target/released`, and what is built from them. A second run builds nothing."""

    def __init__(self, commit: str) -> None:
        self.name = output(["git", "rev-parse", "--short=8", f"{commit}^{{commit}}"], ROOT).strip()
        self.folder = ROOT / "target" / "released" / self.name
        self.source = self.folder / "source"
        self.target = self.folder / "target"
        self.program = self.target / "debug" / "tribunal"

        if not self.source.exists():
            self.source.mkdir(parents=True)
            archive = subprocess.check_output(["git", "archive", self.name], cwd=ROOT)
            subprocess.run(["tar", "-xm"], input=archive, cwd=self.source, check=True)

    def build(self) -> Workspace:
        """Builds the program and the libraries, and keeps what Cargo said."""
        kept = self.folder / "main.json"
        if not kept.exists():
            common = ["--locked", "--all-features"]
            build = ["cargo", "build", "--workspace", "--lib", "--bin", "tribunal", *common]
            build += [f"--target-dir={self.target}", "--message-format=json-render-diagnostics"]
            messages = [json.loads(line) for line in output(build, self.source).splitlines()]

            describe = ["cargo", "metadata", "--format-version=1", "--filter-platform=host-tuple", *common]
            metadata = json.loads(output(describe, self.source))
            kept.write_text(json.dumps([metadata, messages]))
        return Workspace(self.target, *json.loads(kept.read_text()))


def output(command: list[str], folder: Path) -> str:
    """What a command prints. It must succeed."""
    return subprocess.check_output(command, cwd=folder, text=True)
