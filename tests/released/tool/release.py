"""A release, built from its commit: its program, its libraries, and rustdoc's description of them."""

import json
import os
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

    def stable(self) -> list[Json]:
        """The published packages with a stable API. The others are required in one exact version."""
        required = [each for package in self.published() for each in package["dependencies"]]
        internal = {each["name"] for each in required if each["req"].startswith("=")}
        return [each for each in self.published() if each["name"] not in internal]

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
        arguments = ["-L", f"dependency={self.target}/debug/deps"]
        for dependency in node["deps"]:
            if library := self.library(dependency["pkg"]):
                arguments += ["--extern", f"{dependency['name']}={library['filenames'][0]}"]
        return arguments

    def describe(self, package: Json) -> Json:
        """Rustdoc's JSON of a package. `cargo doc` would compile every dependency a second time."""
        library = self.library(package["id"])
        name = library["target"]["name"]
        command = ["rustdoc", library["target"]["src_path"], "--crate-name", name]
        command += ["--edition", package["edition"], "--cap-lints", "allow", *self.externs(package["id"])]
        command += ["-Zunstable-options", "--output-format", "json", "-o", str(self.target / "json")]
        for feature in library["features"]:
            command += ["--cfg", f'feature="{feature}"']

        if library["target"]["kind"] == ["proc-macro"]:
            command += ["--crate-type", "proc-macro", "--extern", "proc_macro"]
        else:
            command += ["--crate-type", "lib"]

        environment = {
            "RUSTC_BOOTSTRAP": "1",
            "CARGO_PKG_NAME": package["name"],
            "CARGO_PKG_VERSION": package["version"],
            "CARGO_MANIFEST_DIR": str(Path(package["manifest_path"]).parent),
        }
        for message in self.messages:
            if message["reason"] == "build-script-executed" and message["package_id"] == package["id"]:
                environment["OUT_DIR"] = message["out_dir"]

        subprocess.run(command, check=True, env={**os.environ, **environment})
        return json.loads((self.target / "json" / f"{name}.json").read_text())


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

    def main(self) -> Workspace:
        """Builds the program and the libraries of the main workspace."""
        return self.build("main", ".", ["build", "--workspace", "--lib", "--bin", "tribunal"])

    def arrow(self) -> Workspace | None:
        """Checks `tribunal-arrow`, which is in the workspace of the Python package."""
        for folder in ("formats/arrow", "arrow"):
            if (self.source / folder).exists():
                return self.build("arrow", folder, ["check", "--lib"])
        return None

    def build(self, name: str, folder: str, command: list[str]) -> Workspace:
        """Runs Cargo in a folder of the sources, and keeps what it said."""
        kept = self.folder / f"{name}.json"
        if not kept.exists():
            here = self.source / folder
            common = ["--locked", "--all-features"]
            said = output(
                [
                    "cargo",
                    *command,
                    *common,
                    f"--target-dir={self.target}",
                    "--message-format=json-render-diagnostics",
                ],
                here,
            )
            messages = [json.loads(line) for line in said.splitlines()]
            metadata = json.loads(
                output(
                    ["cargo", "metadata", "--format-version=1", "--filter-platform=host-tuple", *common], here
                )
            )
            kept.write_text(json.dumps([metadata, messages]))
        return Workspace(self.target, *json.loads(kept.read_text()))

    def described(self, workspace: Workspace) -> dict[str, Json]:
        """Rustdoc's JSON of each published package of a workspace, by the name of its crate."""
        crates = {}
        for package in workspace.published():
            name = package["name"].replace("-", "_")
            kept = self.target / "json" / f"{name}.json"
            crates[name] = json.loads(kept.read_text()) if kept.exists() else workspace.describe(package)
        return crates


def output(command: list[str], folder: Path) -> str:
    """What a command prints. It must succeed."""
    return subprocess.check_output(command, cwd=folder, text=True)
