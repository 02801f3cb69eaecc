"""The program of a release, and the command line that its help describes."""

import json
import re
import subprocess
from dataclasses import dataclass
from pathlib import Path

from release import Json


def listed(text: str) -> list[str]:
    """The possible values that a help text or an error names."""
    found = re.search(r"\[possible values: ([^\]]*)\]", " ".join(text.split()))
    return found[1].split(", ") if found else re.findall(r"^ +- ([\w-]+)(?::|$)", text, re.MULTILINE)


@dataclass(frozen=True)
class Option:
    """An option of a command."""

    names: list[str]
    values: list[str]


@dataclass(frozen=True)
class Program:
    """A program, and the folder that it runs in."""

    path: Path
    folder: Path

    def run(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        """Runs it, whatever its exit code."""
        return subprocess.run(
            [self.path, *arguments], cwd=self.folder, stdin=subprocess.DEVNULL, capture_output=True, text=True
        )

    def results(self, *arguments: str) -> list[tuple[str, Json]]:
        """The lines of JSON that it prints, each as it stands and parsed."""
        lines = self.run(*arguments, "--format", "jsonl").stdout.split("\n")
        return [(line, json.loads(line)) for line in lines if line]

    def commands(self, *parent: str) -> list[str]:
        """The names of its commands, or of those inside one."""
        # They may stand under several headings, but always before the options.
        listed = self.run(*parent, "-h").stdout.partition("\nOptions:")[0]
        names = [name for name in re.findall(r"^  ([a-z][\w-]*)  ", listed, re.MULTILINE) if name != "help"]
        assert parent or "check" in names, f"no commands were found in this help: {listed}"
        return names

    def options(self, *command: str) -> list[Option]:
        """The options that the help of a command lists."""
        options = []
        for entry in re.split(r"\n(?=  -\w|      --\w)", self.run(*command, "--help").stdout)[1:]:
            head = entry.strip().split("\n")[0].split("  ")[0]
            names = re.findall(r"(?:^|, )(--?[\w-]+)", head)
            values = self.models() if "<MODEL>" in head else listed(re.split(r"\n\S", entry)[0])
            if "--allow" in names:
                values = self.warnings()
            options.append(Option(names, values))
        return options

    def models(self) -> list[str]:
        """The names of all models. They are too many for the help, so only completions have them."""
        script = self.run("completions", "bash").stdout
        return script.partition("--model)")[2].split('"')[1].split()

    def warnings(self) -> list[str]:
        """The names of all warnings. Only the error about an unknown name lists them."""
        error = self.run("check", "--allow", "?").stderr
        found = re.search(r"the names are (.*)", error)
        assert found, error
        return found[1].split(", ")

    def values(self, command: str, name: str) -> list[str]:
        """The values that the help lists for an option."""
        return next((each.values for each in self.options(command) if name in each.names), [])

    def has(self, command: str, name: str) -> bool:
        """Whether a command has this option."""
        return any(name in each.names for each in self.options(command))
