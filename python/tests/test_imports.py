"""The structure of the package."""

import ast
import graphlib
from pathlib import Path

import tribunal


def test_no_modules_import_each_other():
    root = Path(tribunal.__file__).parent
    imports = {}
    for file in root.rglob("*.py"):
        module = ".".join(file.relative_to(root.parent).with_suffix("").parts)
        lines = [
            node for node in ast.walk(ast.parse(file.read_text("utf-8"))) if isinstance(node, ast.ImportFrom)
        ]
        imports[module] = {line.module for line in lines}
        imports[module] |= {f"{line.module}.{one.name}" for line in lines for one in line.names}

    order = list(graphlib.TopologicalSorter(imports).static_order())
    assert (
        order.index("tribunal._inputs") < order.index("tribunal._judge") < order.index("tribunal._recorder")
    )
