"""Uses of a release's API: for each promise, Rust items that compile only while the promise is kept.

A use is what a user's program would contain, so it does not care where an item is defined, or whether it is documented. It stands
alone, so the uses of several releases can be joined as sets.
"""

from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import replace
from functools import partial

from names import Item, Names, UnnameableError
from release import Json
from syntax import Generics, Syntax, angled

# Traits that stable Rust cannot name, and `Drop`, which is of no use as a bound.
UNHELD = {"Drop", "Freeze", "UnsafeUnpin", "StructuralPartialEq", "TrivialClone"}

Lines = Iterator[str]


def function(generics: Generics, inputs: list[str], output: str, body: str, name: str = "f") -> str:
    """A function. Its parameters are `a0`, `a1` and so on."""
    parameters = ", ".join(f"a{place}: {each}" for place, each in enumerate(inputs))
    arrow = f" -> {output}" if output else ""
    return f"fn {name}{generics.declared}({parameters}){arrow}{generics.where} {{ {body} }}"


def implies(generics: Generics, predicate: str) -> str:
    """Compiles if the predicate holds for all arguments that meet the bounds."""
    needs = generics + Generics(predicates=(predicate,))
    if not generics.declared:
        return function(needs, [], "", "")
    return f"{function(needs, [], '', '', 'g')} {function(generics, [], '', f'g{generics.turbofish}()')}"


def pattern(variant: Item) -> str:
    """Matches a variant. One without fields may become a constant, which keeps its old name."""
    is_plain = variant.inner["kind"] == "plain" and variant.is_exhaustive
    return variant.name if is_plain else f"{variant.name} {{ .. }}"


class Uses:
    """Collects the uses of the items of some crates."""

    def __init__(self, names: Names, crates: set[str]) -> None:
        self.names = names
        self.lines: list[str] = []
        # What cannot be held by its signature, because a type in it has no public path.
        self.gaps: set[str] = set()

        for key, paths in sorted(names.paths.items(), key=lambda each: each[1][0]):
            for path in paths:
                if path.split("::")[0] in crates:
                    self.add_path(names.items.get(key), path, paths[0])

    def add_path(self, item: Item | None, path: str, first: str) -> None:
        """An item is used in full by its first path. Its other paths must lead to the same item."""
        self.lines.append(f"use {path} as _;")
        if item is None:
            return

        syntax = Syntax(self.names, item.crate)
        match item.kind:
            case "function":
                self.add(path, lambda: self.call(syntax, item, path, Generics()))
            case "constant":
                self.add(path, lambda: iter([f"const C: {syntax.type(item.inner['type'])} = {path};"]))
            case "static":
                self.add(path, lambda: iter([f"static S: &{syntax.type(item.inner['type'])} = &{path};"]))
            case "type_alias":
                self.add(path, lambda: self.same(syntax, item, path, syntax.type(item.inner["type"])))
            case "struct" | "enum" if path != first:
                applied = syntax.generics(item.inner["generics"]).applied
                self.add(path, lambda: self.same(syntax, item, path, first + applied))
            case "struct" | "enum":
                self.add(path, lambda: self.data(syntax, item, path))
                bounds = syntax.generics(item.inner["generics"]).predicates
                self.add_impls(syntax, item.others(item.inner["impls"]), path, bounds)
            case "trait":
                self.add_trait(syntax, item, path)

    def add(self, path: str, uses: Callable[[], Lines]) -> None:
        """Adds each use in a scope of its own."""
        try:
            for use in uses():
                self.lines.append(f"const _: () = {{ {use} }};")
        except UnnameableError as error:
            self.gaps.add(f"{path} has {error}")

    def same(self, syntax: Syntax, item: Item, path: str, other: str) -> Lines:
        """A path is another name of a type."""
        generics = syntax.generics(item.inner["generics"]).outliving()
        yield function(generics, [f"Is<{path}{generics.applied}>"], f"Is<{other}>", "a0")

    def call(self, syntax: Syntax, item: Item, path: str, outer: Generics) -> Lines:
        """A function takes its arguments, and returns its result."""
        signature, header = item.inner["sig"], item.inner["header"]
        own = syntax.generics(item.inner["generics"])
        generics = outer + own
        inputs = [syntax.type(each) for _, each in signature["inputs"]]

        # What a method returns borrows from `self`. A free function must say so.
        returning = syntax
        if inputs and signature["inputs"][0][0] == "self" and inputs[0].startswith("&"):
            receiver = signature["inputs"][0][1]
            returning = replace(syntax, elided=receiver["borrowed_ref"]["lifetime"] or "'this")
            if returning.elided == "'this":
                inputs[0] = returning.type(receiver)
                generics = Generics(lifetimes=("'this",)) + generics

        body = f"{path}{own.turbofish}({', '.join(f'a{place}' for place in range(len(inputs)))})"
        body += ".await" if header["is_async"] else ""
        body = f"unsafe {{ {body} }}" if header["is_unsafe"] else body
        prefix = "const " if header["is_const"] else "async " if header["is_async"] else ""
        try:
            output = returning.type(signature["output"]) if signature["output"] else ""
        except UnnameableError:
            yield function(generics, inputs, "", f"{body};")
            raise
        yield prefix + function(generics, inputs, output, body)

    def data(self, syntax: Syntax, item: Item, path: str) -> Lines:
        """The fields of a struct, or the variants of an enum."""
        generics = syntax.generics(item.inner["generics"]).outliving()
        this = path + generics.applied
        syntax = replace(syntax, this=this)
        if item.kind == "struct":
            yield from self.fields(syntax, item, path, generics)
            return

        variants = item.others(item.inner["variants"])
        for variant in variants:
            yield from self.fields(syntax, variant, f"{path}::{variant.name}", generics)

        is_closed = item.is_exhaustive and not item.inner["has_stripped_variants"]
        if is_closed:
            arms = " ".join(f"{path}::{pattern(variant)} => {{}}" for variant in variants)
            yield function(generics, [this], "", f"match a0 {{ {arms} }}")

        # An open enum promises only the numbers that it states: a new variant may stand anywhere.
        if all(variant.inner["kind"] == "plain" and variant.is_exhaustive for variant in variants):
            number = -1
            for variant in variants:
                stated = variant.inner["discriminant"]
                number = int(stated["value"]) if stated else number + 1
                if is_closed or stated:
                    yield f"assert!({path}::{variant.name} as i128 == {number});"

    def fields(self, syntax: Syntax, item: Item, path: str, generics: Generics) -> Lines:
        """The fields of a struct or a variant have their types. If they are all it has, they construct it."""
        kind = item.inner["kind"]
        inner: Json = [] if isinstance(kind, str) else next(iter(kind.values()))
        is_named = isinstance(inner, dict)
        ids = inner["fields"] if is_named else inner
        is_whole = not (inner["has_stripped_fields"] if is_named else None in ids)
        fields = item.others([each for each in ids if each is not None])

        for field in fields:
            body = f"match a0 {{ {path} {{ {field.name}: ref x, .. }} => is(x), _ => loop {{}} }}"
            yield function(generics, [syntax.this], f"Is<{syntax.type(field.inner)}>", body)

        if is_whole and item.is_exhaustive:
            values = [f"{field.name}: " * is_named + f"a{place}" for place, field in enumerate(fields)]
            joined = ", ".join(values)
            body = (
                f"{path} {{ {joined} }}"
                if is_named
                else path
                if isinstance(kind, str)
                else f"{path}({joined})"
            )
            yield function(generics, [syntax.type(field.inner) for field in fields], syntax.this, body)
        elif item.kind == "variant":
            yield function(generics, [syntax.this], "bool", f"matches!(a0, {path} {{ .. }})")

    def add_impls(self, syntax: Syntax, impls: list[Item], path: str, own: tuple[str, ...] = ()) -> None:
        """The methods and constants of a type, and the traits that it implements."""
        traits: dict[tuple[Generics, str], set[str]] = defaultdict(set)
        for impl in impls:
            inner = impl.inner
            if inner["blanket_impl"] or inner["is_negative"]:
                continue
            if inner["trait"] and inner["trait"]["path"].split("::")[-1] in UNHELD:
                continue

            try:
                generics, inside, bound = self.header(syntax, impl)
            except UnnameableError:
                # A trait that is private, or is implemented for a private type, promises nothing.
                continue
            if inner["is_synthetic"]:
                # Rustdoc leaves the type's own bounds out of the impls of `Send` and its like.
                generics += Generics(predicates=own)
            if bound:
                traits[generics, inside.this].add(bound)
                continue
            for member in impl.others(inner["items"]):
                self.add(
                    f"{path}::{member.name}", partial(self.member, inside, member, inside.this, generics)
                )

        for (generics, this), bounds in traits.items():
            self.lines.append(
                f"const _: () = {{ {implies(generics, f'{this}: ' + ' + '.join(sorted(bounds)))} }};"
            )

    def header(self, syntax: Syntax, impl: Item) -> tuple[Generics, Syntax, str]:
        """The generics of an impl, the syntax inside it, and its trait with the associated types."""
        named = replace(syntax, elided="'i")
        inside = replace(syntax, this=named.type(impl.inner["for"]))
        named = replace(named, this=inside.this)

        bound = ""
        if trait := impl.inner["trait"]:
            types = [each for each in impl.others(impl.inner["items"]) if each.kind == "assoc_type"]
            bound = named.path(trait, [f"{each.name} = {named.type(each.inner['type'])}" for each in types])

        generics = inside.generics(impl.inner["generics"])
        is_elided = any(f"'i{after}" in inside.this + bound for after in " ,>")
        return (Generics(lifetimes=("'i",) * is_elided) + generics).outliving(), inside, bound

    def member(self, syntax: Syntax, item: Item, owner: str, generics: Generics) -> Lines:
        """A function, a constant or a type in an impl or a trait."""
        path = f"<{owner}>::{item.name}"
        if item.kind == "function":
            yield from self.call(syntax, item, path, generics)
        elif item.kind == "assoc_const":
            output = replace(syntax, elided="'static").type(item.inner["type"])
            yield function(generics, [], output, path)
        else:
            yield implies(generics, f"{path}: {syntax.bounds(item.inner['bounds'])}")

    def add_trait(self, syntax: Syntax, item: Item, path: str) -> None:
        """What a trait offers to its callers, and what it asks of its implementers."""
        syntax = replace(syntax, this="This")
        own = syntax.generics(item.inner["generics"])
        trait = path + own.applied
        generics = own + Generics(types=("This",), predicates=(f"This: {trait}",))

        for member in item.others(item.inner["items"]):
            self.add(
                f"{path}::{member.name}", partial(self.member, syntax, member, f"This as {trait}", generics)
            )
        self.add(path, lambda: iter([implies(generics, f"This: {syntax.bounds(item.inner['bounds'])}")]))
        self.add(path, lambda: self.implementers(syntax, item, path))
        self.add_impls(syntax, item.others(item.inner["implementations"]), path)

    def implementers(self, syntax: Syntax, item: Item, path: str) -> Lines:
        """One type provides only what is required, and one provides everything. Neither has more than the bounds ask for."""
        members = item.others(item.inner["items"])
        types = [each for each in members if each.kind == "assoc_type"]
        parameters = ["Anything", *(f"My{each.name}" for each in types)]
        syntax = replace(syntax, this="Self")
        own = syntax.generics(item.inner["generics"])

        predicates = [f"Self: {syntax.bounds(item.inner['bounds'])}"]
        predicates += [f"My{each.name}: {syntax.bounds(each.inner['bounds'])}" for each in types]
        generics = own + Generics(types=tuple(parameters), predicates=tuple(predicates))
        mine = f"Mine{angled(parameters)}"
        unsafe = "unsafe " * item.inner["is_unsafe"]
        head = f"struct {mine}({', '.join(parameters)}); {unsafe}impl{generics.declared} {path}{own.applied} for {mine}"

        required = [
            each for each in members if not each.inner.get("has_body") and not each.inner.get("value")
        ]
        # A trait without items that every fitting type has is another name for its bounds.
        impls = item.others(item.inner["implementations"])
        is_alias = not members and any("generic" in each.inner["for"] for each in impls)
        for provided in [] if is_alias else [required, members]:
            yield f"{head}{generics.where} {{ {' '.join(self.provided(syntax, each) for each in provided)} }}"

        if item.inner["is_dyn_compatible"] and not is_alias:
            arguments = angled(
                [*own.lifetimes, *own.names, *(f"{each.name} = My{each.name}" for each in types)]
            )
            yield function(own + Generics(types=tuple(parameters)), [f"&dyn {path}{arguments}"], "", "")

    def provided(self, syntax: Syntax, item: Item) -> str:
        """An item of a trait as its implementer writes it."""
        if item.kind == "assoc_type":
            return f"type {item.name} = My{item.name};"
        if item.kind == "assoc_const":
            return f"const {item.name}: {syntax.type(item.inner['type'])} = panic!();"

        signature: Json = item.inner["sig"]
        inputs = [syntax.type(each) for _, each in signature["inputs"]]
        output = syntax.type(signature["output"]) if signature["output"] else ""
        text = function(syntax.generics(item.inner["generics"]), inputs, output, "loop {}", item.name)
        is_method = bool(inputs) and signature["inputs"][0][0] == "self"
        return text.replace("(a0: ", "(self: ", 1) if is_method else text
