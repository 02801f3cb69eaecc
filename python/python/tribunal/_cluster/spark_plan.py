"""What the plan of a Spark frame says about the order of its rows.

Spark reads the largest file first, and promises no order after a shuffle. A step that is not listed here is
taken to lose the order. That goes for the steps that the user wrote, and for those that the optimiser makes of them.
"""

from __future__ import annotations

import re
from collections.abc import Iterator, Sequence
from functools import partial
from typing import Any, Optional

from tribunal._cluster.order import Disorder, after_sorting, of_parts

#: The steps that only give a name or a hint. Most of them hide which file a row comes from.
_LABELS = {"SubqueryAlias", "View", "ResolvedHint"}
#: The steps that keep the order of rows, and pass on which file each comes from.
_ROW_BY_ROW = {*_LABELS, "Project", "Filter", "Generate", "Sample", "CollectMetrics"}
#: The steps that keep the order.
_IN_ORDER = {
    *_ROW_BY_ROW,
    *("LocalRelation", "Range", "OneRowRelation", "Union", "MapInArrow", "MapInPandas"),
    *("WithCTE", "CTERelationDef", "CTERelationRef", "BatchEvalPython", "ArrowEvalPython"),
}
_LIMITS = {"GlobalLimit", "LocalLimit", "Offset"}


def disorder(df: Any, by: Sequence[str], is_local: bool) -> Optional[Disorder]:
    """Say how a frame has lost the order of its rows, if it has."""
    steps = [df._jdf.queryExecution().analyzed()]
    sorts = []
    while steps:
        step = steps.pop()
        if step.nodeName() == "Sort" and _sorts_histories(step, by):
            if set(_names(step.references())) & set(_made_up(step)):
                return Disorder("it is sorted by random values, or by the order in which Spark has read it")
            sorts.append(step)
            continue

        cause = _loss(step, is_local)
        if cause is not None:
            return Disorder(cause)
        steps += _items(step.children())

    cause = _loss_by_optimiser(df, is_local)
    if cause is not None:
        return Disorder(cause)
    return of_parts(_after(sort, df, by) for sort in sorts)


def _loss_by_optimiser(df: Any, is_local: bool) -> Optional[str]:
    """Say why the optimised plan does not keep the order. It may lack a sort, or have a new shuffle."""
    # In the frame's own optimised plan, the cache would hide how its rows were computed.
    optimiser = df.sparkSession._jsparkSession.sessionState().optimizer()
    steps = [optimiser.execute(df._jdf.queryExecution().analyzed().clone())]
    while steps:
        step = steps.pop()
        if step.nodeName() == "Sort":
            continue

        cause = _loss(step, is_local)
        if cause is not None:
            return cause
        steps += _items(step.children())
    return None


def _after(sort: Any, df: Any, by: Sequence[str]) -> Optional[Disorder]:
    """Describe what the last sort of a frame leaves open. A later column of the same name may be another."""
    keys = [order.child() for order in _items(sort.order())]
    columns = _items(df._jdf.queryExecution().analyzed().output())
    kept = [column.name() for key in keys for column in columns if column.semanticEquals(key)]
    names = [key.name() if key.nodeName() == "AttributeReference" else key.sql() for key in keys]
    return after_sorting(names, kept, partial(_has_ties, _with_plan(df, sort.child()), keys, by))


def _has_ties(df: Any, keys: Sequence[Any], by: Sequence[str]) -> bool:
    from pyspark.sql import Column

    histories = [one for one in _items(df._jdf.queryExecution().analyzed().output()) if one.name() in by]
    as_column = df.sparkSession._jvm.org.apache.spark.sql.classic.ExpressionUtils.column
    columns = [Column(as_column(key)).alias(f"_{at}") for at, key in enumerate([*keys, *histories])]
    return not df.groupBy(*columns).count().where("count > 1").isEmpty()


def _sorts_histories(sort: Any, by: Sequence[str]) -> bool:
    """A sort within partitions is enough if each history has all its rows in one."""
    if getattr(sort, "global")():
        return True
    child = sort.child()
    if child.nodeName() == "Repartition":
        return bool(child.numPartitions() == 1)
    columns = _names(child.references()) if child.nodeName() == "RepartitionByExpression" else []
    return bool(columns) and set(columns) <= set(by)


def _made_up(step: Any) -> Iterator[str]:
    """Name the columns that a plan fills with unrepeatable functions, such as ``rand``."""
    if step.deterministic():
        return
    if step.nodeName() == "Project":
        yield from (column.name() for column in _items(step.projectList()) if not column.deterministic())
    for child in _items(step.children()):
        yield from _made_up(child)


def _loss(step: Any, is_local: bool) -> Optional[str]:
    """Say why one step does not keep the order."""
    name = step.nodeName()
    if _may_join(step):
        return f"Spark may run the subquery in its step {name} as a join"
    if name in _IN_ORDER:
        return None
    if name == "LogicalRelation" and _has_origin(step):
        has_several = len(step.relation().inputFiles()) > 1
        return (
            "Spark reads its files by size, and a later step prevents sorting them by name"
            if has_several
            else None
        )
    if name == "LogicalRDD" and not re.search("FileScan|Shuffle|Checkpoint", step.rdd().toDebugString()):
        return None
    if name == "Repartition" and step.numPartitions() == 1 and (is_local or not step.shuffle()):
        return None
    # A limit gathers all partitions in one. Those of other machines arrive in any order.
    if name in _LIMITS and (is_local or _limited(step).nodeName() == "Sort"):
        return None
    return f"Spark promises no order after its step {name}"


def _may_join(step: Any) -> bool:
    """Only a subquery with one value for all rows is known to run apart from its step."""
    subqueries = step.subqueries().size()
    if subqueries == 0:
        return False

    parts = (part for expression in _items(step.expressions()) for part in _parts(expression))
    constants = sum(part.nodeName() == "ScalarSubquery" and not part.isCorrelated() for part in parts)
    return bool(constants < subqueries)


def _parts(expression: Any) -> Iterator[Any]:
    yield expression
    for child in _items(expression.children()):
        yield from _parts(child)


def _limited(step: Any) -> Any:
    while step.nodeName() in _LIMITS or step.nodeName() in _ROW_BY_ROW:
        step = step.child()
    return step


def scan_of(df: Any) -> Optional[Any]:
    """Return an equal frame that can name the file of each row, if the rows come straight from files."""
    steps = list(_chain(df._jdf.queryExecution().analyzed()))
    plan = steps.pop()
    if plan.nodeName() != "LogicalRelation" or not _has_origin(plan):
        return None

    for step in reversed(steps):
        if step.nodeName() not in _LABELS:
            plan = step.withNewChildren(df.sparkSession._jvm.PythonUtils.toSeq([plan]))
    return _with_plan(df, plan)


def _with_plan(df: Any, plan: Any) -> Any:
    """Return another frame of the same session."""
    spark = df.sparkSession
    return type(df)(spark._jvm.org.apache.spark.sql.classic.Dataset.ofRows(spark._jsparkSession, plan), spark)


def _chain(step: Any) -> Iterator[Any]:
    """Yield the last steps of a plan that work row by row, and then their input."""
    while step.nodeName() in _ROW_BY_ROW and not _may_join(step):
        yield step
        step = step.child()
    yield step


def _has_origin(relation: Any) -> bool:
    return bool(relation.getMetadataAttributeByNameOpt("_metadata").isDefined())


def with_fixed_partitions(df: Any) -> Any:
    """Return an equal frame that has the same partitions in every pass.

    A sort finds the borders of its partitions by sampling, with another seed in each query. So all passes
    must read the output of one shuffle.
    """
    query = df.select("*")._jdf.queryExecution()
    if "rangepartitioning" not in query.executedPlan().toString():
        return df
    spark = df.sparkSession
    return type(df)(
        spark._jsparkSession.internalCreateDataFrame(query.toRdd(), df._jdf.schema(), False), spark
    )


def is_persisted(df: Any) -> bool:
    """Return whether Spark has the rows of a frame, or of one that it is made from, in its cache."""
    # A frame keeps its first plan, which may be older than the cache.
    leaves = df.select("*")._jdf.queryExecution().withCachedData().collectLeaves()
    return any(leaf.nodeName() == "InMemoryRelation" for leaf in _items(leaves))


def is_repeatable(df: Any) -> bool:
    """Return whether a frame has the same rows each time that it is computed."""
    return bool(df._jdf.queryExecution().analyzed().deterministic())


def _names(attributes: Any) -> list[str]:
    return [attribute.name() for attribute in _items(attributes.toSeq())]


def _items(sequence: Any) -> list[Any]:
    """Convert a sequence of Scala."""
    return [sequence.apply(at) for at in range(sequence.size())]
