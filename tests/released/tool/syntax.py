"""Rust source for the types, bounds and generics of rustdoc's JSON."""

from collections.abc import Iterable
from dataclasses import dataclass, replace

from names import Names
from release import Json

# Shorter than their paths, and in scope everywhere.
PRELUDE = {"Option", "Result", "Vec", "String", "Box", "Clone", "Copy", "Send", "Sync", "Unpin", "Sized"}
PRELUDE |= {
    "Eq",
    "PartialEq",
    "Ord",
    "PartialOrd",
    "Default",
    "From",
    "Into",
    "AsRef",
    "Fn",
    "FnMut",
    "FnOnce",
}
PRELUDE |= {"Iterator", "IntoIterator", "ExactSizeIterator", "Debug", "Hash", "UnwindSafe", "RefUnwindSafe"}
NAMESAKES = {"std::io::Result", "std::fmt::Result", "std::thread::Result"}


def angled(parts: Iterable[str]) -> str:
    """`<a, b>`, or nothing."""
    joined = ", ".join(parts)
    return f"<{joined}>" if joined else ""


@dataclass(frozen=True)
class Generics:
    """Generic parameters. Their bounds are all in the `where` clause, so that two lists can be joined."""

    lifetimes: tuple[str, ...] = ()
    types: tuple[str, ...] = ()
    predicates: tuple[str, ...] = ()

    def __add__(self, other: "Generics") -> "Generics":
        return Generics(
            self.lifetimes + other.lifetimes, self.types + other.types, self.predicates + other.predicates
        )

    def outliving(self) -> "Generics":
        """With each type outliving each lifetime. A type like `Pending<'a, S>` implies that, and rustdoc does not say so."""
        types = [each for each in self.types if not each.startswith("const ")]
        return self + Generics(
            predicates=tuple(f"{each}: {life}" for each in types for life in self.lifetimes)
        )

    @property
    def names(self) -> list[str]:
        """The names of the types and constants."""
        return [each.removeprefix("const ").split(":")[0] for each in self.types]

    @property
    def declared(self) -> str:
        """As they follow the name of a function."""
        return angled(self.lifetimes + self.types)

    @property
    def applied(self) -> str:
        """As they follow the name of a type."""
        return angled([*self.lifetimes, *self.names])

    @property
    def turbofish(self) -> str:
        """As they follow a function that is called."""
        return f"::{angled(self.names)}" if self.types else ""

    @property
    def where(self) -> str:
        """The `where` clause, or nothing."""
        return f" where {', '.join(self.predicates)}" if self.predicates else ""


@dataclass(frozen=True)
class Syntax:
    """Writes types of one crate as they are written outside it."""

    names: Names
    crate: Json
    # What `Self` stands for.
    this: str = "Self"
    # The name to give to elided lifetimes.
    elided: str | None = None

    def lifetime(self, name: str | None) -> str:
        """A lifetime, which may be elided."""
        return name if name and name != "'_" else self.elided or "'_"

    def type(self, json: Json) -> str:
        """Any type."""
        ((kind, inner),) = json.items()
        match kind:
            case "resolved_path":
                return self.path(inner)
            case "generic":
                return self.this if inner == "Self" else str(inner)
            case "primitive":
                return "!" if inner == "never" else str(inner)
            case "tuple":
                return f"({', '.join(map(self.type, inner))}{',' if len(inner) == 1 else ''})"
            case "slice":
                return f"[{self.type(inner)}]"
            case "array":
                return f"[{self.type(inner['type'])}; {inner['len']}]"
            case "borrowed_ref":
                lifetime = f"{self.lifetime(inner['lifetime'])} ".replace("'_ ", "")
                return f"&{lifetime}{'mut ' if inner['is_mutable'] else ''}{self.operand(inner['type'])}"
            case "raw_pointer":
                return f"*{'mut' if inner['is_mutable'] else 'const'} {self.operand(inner['type'])}"
            case "impl_trait":
                return f"impl {self.bounds(inner)}"
            case "dyn_trait":
                traits = [self.binder(each) + self.path(each["trait"]) for each in inner["traits"]]
                lifetimes = [self.lifetime(inner["lifetime"])] if inner["lifetime"] else []
                return f"dyn {' + '.join(traits + lifetimes)}"
            case "function_pointer":
                inputs = [each for _, each in inner["sig"]["inputs"]]
                return f"{self.binder(inner)}fn{self.call(inputs, inner['sig']['output'])}"
            case "qualified_path":
                owner = self.type(inner["self_type"])
                # Rustdoc has no arguments for the trait of `T::Item`, so that stays as short as it was.
                if inner["trait"] and inner["trait"]["path"]:
                    owner = f"<{owner} as {self.path(inner['trait'])}>"
                return f"{owner}::{inner['name']}{self.arguments(inner['args'])}"
        raise ValueError(f"a type of an unknown kind: {json}")

    def operand(self, json: Json) -> str:
        """A type behind `&`, where `+` needs parentheses."""
        text = self.type(json)
        return f"({text})" if text.startswith(("dyn ", "impl ")) and " + " in text else text

    def path(self, json: Json, more: Iterable[str] = ()) -> str:
        """A named type or a trait with its arguments, and `more` of them."""
        path = self.names.path(self.crate, json["id"])
        name = path.split("::")[-1]
        if path.startswith("std::") and name in PRELUDE and path not in NAMESAKES:
            path = name
        return path + self.arguments(json["args"], more)

    def arguments(self, json: Json, more: Iterable[str] = ()) -> str:
        """Generic arguments, in angle brackets or as those of `Fn`."""
        if not json:
            return angled(more)
        if call := json.get("parenthesized"):
            return self.call(call["inputs"], call["output"])

        parts = [self.term(each) for each in json["angle_bracketed"]["args"]]
        for constraint in json["angle_bracketed"]["constraints"]:
            binding = constraint["binding"]
            if "equality" in binding:
                parts.append(f"{constraint['name']} = {self.term(binding['equality'])}")
            else:
                parts.append(f"{constraint['name']}: {self.bounds(binding['constraint'])}")
        return angled([*parts, *more])

    def term(self, json: Json) -> str:
        """One generic argument."""
        ((kind, inner),) = json.items()
        if kind == "lifetime":
            return self.lifetime(inner)
        return self.type(inner) if kind == "type" else str(inner["expr"])

    def call(self, inputs: list[Json], output: Json) -> str:
        """`(A, B) -> C`. Lifetimes that are elided here belong to this call."""
        inside = replace(self, elided=None)
        return f"({', '.join(map(inside.type, inputs))})" + (
            f" -> {inside.operand(output)}" if output else ""
        )

    def binder(self, json: Json) -> str:
        """`for<'a> `, or nothing."""
        names = angled(each["name"] for each in json["generic_params"])
        return f"for{names} " if names else ""

    def bounds(self, bounds: list[Json]) -> str:
        """`A + B + 'a`."""
        return " + ".join(map(self.bound, bounds))

    def bound(self, json: Json) -> str:
        """One bound."""
        ((kind, inner),) = json.items()
        if kind == "outlives":
            return self.lifetime(inner)
        if kind == "use":
            return f"use<{', '.join(next(iter(each.values())) for each in inner)}>"
        return self.binder(inner) + ("?" if inner["modifier"] == "maybe" else "") + self.path(inner["trait"])

    def generics(self, json: Json) -> Generics:
        """The parameters of an item, without those that `impl Trait` stands for, and without defaults."""
        lifetimes, types, predicates = [], [], []
        for parameter in json["params"]:
            name = parameter["name"]
            ((kind, inner),) = parameter["kind"].items()
            if kind == "lifetime" and name != "'_":
                lifetimes.append(name)
                predicates += [f"{name}: {outlived}" for outlived in inner["outlives"]]
            elif kind == "const":
                types.append(f"const {name}: {self.type(inner['type'])}")
            elif kind == "type" and not inner["is_synthetic"]:
                types.append(name)
                predicates += [f"{name}: {self.bounds(inner['bounds'])}"] if inner["bounds"] else []

        predicates += map(self.predicate, json["where_predicates"])
        return Generics(tuple(lifetimes), tuple(types), tuple(predicates))

    def predicate(self, json: Json) -> str:
        """One predicate of a `where` clause."""
        ((kind, inner),) = json.items()
        if kind == "lifetime_predicate":
            return f"{inner['lifetime']}: {' + '.join(inner['outlives'])}"
        return f"{self.binder(inner)}{self.type(inner['type'])}: {self.bounds(inner['bounds'])}"
