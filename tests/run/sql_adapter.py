"""SQLite behind `--adapter sql`, with the bug or the habit that the argument names. Requests go to requests.jsonl."""

import contextlib
import json
import os
import re
import signal
import sqlite3
import sys
import time

HABIT = sys.argv[1]
FILE = os.path.join(os.environ["TRIBUNAL_DIR"], "store.db")

# These reads ignore the snapshot, and return the latest commit.
LATEST = {
    "index-reads-latest": r"SELECT .* WHERE s ",
    "aggregate-reads-latest": r"SELECT (COUNT|SUM|MAX)",
    "range-reads-latest": r"SELECT .* (BETWEEN|>=)",
}

# These writes miss a conflict, and go on from a new snapshot.
RESTARTS = {
    "delete-misses-conflict": r"DELETE",
    "upsert-misses-conflict": r"INSERT .* DO UPDATE",
}


def connect():
    connection = sqlite3.connect(FILE, timeout=0, isolation_level=None)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = OFF")
    return connection


class Session:
    def __init__(self):
        self.connection = connect()
        self.writes = []

    def run(self, sql):
        if sql == "BEGIN":
            self.writes = []
        sql = self.rewritten(sql)
        try:
            cursor = self.reader(sql).execute(sql)
        except sqlite3.OperationalError as error:
            if error.sqlite_errorname != "SQLITE_BUSY_SNAPSHOT":
                raise
            if HABIT == "index-update-skips-row" and re.match(r"UPDATE .* WHERE s ", sql):
                return {"changed": 0}
            if not re.match(RESTARTS.get(HABIT, "$"), sql):
                raise
            self.connection.execute("ROLLBACK")
            self.connection.execute("BEGIN")
            cursor = self.connection.execute(sql)

        rows = cursor.fetchall()
        if cursor.description:
            return {"rows": self.returned(sql, rows)}
        if cursor.rowcount > 0 and self.connection.in_transaction:
            self.writes.append(sql)
        if cursor.rowcount > 0 and re.fullmatch(r"DELETE FROM \w+", sql):
            emptied.add(sql.split()[-1])
        return {"changed": cursor.rowcount}

    def has(self, pattern):
        return self.connection.in_transaction and any(re.match(pattern, sql) for sql in self.writes)

    def rewritten(self, sql):
        if HABIT == "crashes" and sql.startswith("DELETE") and self.others():
            os.kill(os.getpid(), signal.SIGKILL)
        if HABIT == "hangs" and sql.startswith("SELECT SUM"):
            time.sleep(600)
        if HABIT == "cannot-delete" and sql.startswith("DELETE"):
            raise sqlite3.OperationalError("the page is pinned")
        if HABIT.startswith("savepoint-") and sql.startswith("ROLLBACK TO"):
            return "RELEASE p"
        if HABIT == "rollback-keeps-insert" and sql == "ROLLBACK" and self.has("INSERT"):
            return "COMMIT"
        if HABIT == "commit-loses-delete" and sql == "COMMIT" and self.has("DELETE") and self.others():
            return "ROLLBACK"
        row = re.fullmatch(r"INSERT .* VALUES \((\d), \d, 4\d\)", sql)
        if HABIT == "deleted-key-is-duplicate" and row and self.has(f"DELETE .* = {row[1]}$"):
            raise sqlite3.IntegrityError("UNIQUE constraint failed")
        return sql

    def others(self):
        return [other for other in sessions.values() if other is not self and other.connection.in_transaction]

    def reader(self, sql):
        if re.match(LATEST.get(HABIT, "$"), sql) and not self.has(""):
            return latest
        if HABIT == "scan-reads-dirty" and re.fullmatch(r"SELECT k, v FROM \w+", sql):
            return next((other for other in self.others() if other.has("")), self).connection
        return self.connection

    def returned(self, sql, rows):
        if HABIT == "counts-dead-rows" and sql.startswith("SELECT COUNT") and sql.split()[-1] in emptied:
            return [[rows[0][0] + 1]]
        if HABIT == "savepoint-and-count" and sql.startswith("SELECT COUNT"):
            return [[rows[0][0] + 1]]
        if HABIT == "index-keeps-old-entry" and " v > 0" in sql and self.has("UPDATE"):
            return sorted({*rows, *latest.execute(sql)})
        return rows


class OptimisticSession:
    """Runs a transaction again for each statement and for its commit, and aborts it only if a result has changed.

    So its commits are serial, but a transaction may have seen other values than those before its commit.
    """

    def __init__(self):
        self.results = None

    def run(self, sql):
        if sql in ("BEGIN", "ROLLBACK"):
            self.results = [] if sql == "BEGIN" else None
            return {}
        if self.results is None:
            return result_of(sql)

        latest.execute("BEGIN")
        try:
            self.validate()
            result = result_of(sql)
        finally:
            latest.rollback()
        self.results = None if sql == "COMMIT" else [*self.results, (sql, result)]
        return result

    def validate(self):
        with contextlib.suppress(sqlite3.IntegrityError):
            if all(result_of(sql) == result for sql, result in self.results):
                return
        raise sqlite3.OperationalError("a result has changed")


class IdleSession:
    """Accepts any statement, and has no catalogue."""

    def run(self, sql):
        return {"rows": [], "changed": 0}


def result_of(sql):
    cursor = latest.execute(sql)
    return {"rows": cursor.fetchall()} if cursor.description else {"changed": cursor.rowcount}


new_session = {"validates-results": OptimisticSession, "does-nothing": IdleSession}.get(HABIT, Session)
latest, sessions, emptied = connect(), {}, set()
with open("requests.jsonl", "w") as log:
    for line in sys.stdin:
        log.write(line)
        log.flush()
        request = json.loads(line)
        if request["session"] not in sessions:
            sessions[request["session"]] = new_session()

        if HABIT == "loses-a-request" and "v = 43" in request["sql"] and not os.path.exists("lost"):
            os.mkdir("lost")
            continue
        try:
            reply = {"outcome": "ok", **sessions[request["session"]].run(request["sql"])}
        except sqlite3.Error as error:
            reply = {"outcome": "fail", "error": str(error)}
        if HABIT == "omits-changed":
            reply.pop("changed", None)
        if HABIT == "own-words" and "UNIQUE" in reply.get("error", ""):
            reply["error"] = "that row is there already"
        print(json.dumps({"id": request["id"], **reply}), flush=True)
