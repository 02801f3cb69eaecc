#!/usr/bin/env python3
"""A node for each workload of `tribunal maelstrom test`: `node.py WORKLOAD [BUG]`."""

import json
import os
import queue
import subprocess
import sys
import threading
import time

WORKLOAD, BUG = [*sys.argv, ""][1:3]


class Node:
    def __init__(self):
        self.inbox = queue.Queue()
        self.postponed = []
        self.name = ""
        self.peers = []
        self.count = 0
        self.elements = set()
        self.sums = {}
        self.local = {}

    def listen(self):
        for line in sys.stdin:
            self.inbox.put(json.loads(line))
        os._exit(0)

    def send(self, dest, body):
        print(json.dumps({"src": self.name, "dest": dest, "body": body}), flush=True)

    def call(self, service, **body):
        self.count += 1
        self.send(service, {**body, "msg_id": self.count})
        while (message := self.inbox.get())["src"] != service:
            self.postponed.append(message)
        return message["body"]

    def load(self, service, key, default):
        return self.call(service, type="read", key=key).get("value", default)

    def replace(self, service, key, old, new):
        if BUG == "no-cas":
            return self.call(service, type="write", key=key, value=new)
        fields = {"from": old, "to": new, "create_if_not_exists": True}
        return self.call(service, type="cas", key=key, **fields)["type"] == "cas_ok"

    def serve(self):
        threading.Thread(target=self.listen, daemon=True).start()
        last_gossip = 0
        while True:
            if time.monotonic() > last_gossip + 0.05 and BUG != "no-retry":
                last_gossip = time.monotonic()
                self.gossip()
            try:
                message = self.postponed.pop(0) if self.postponed else self.inbox.get(timeout=0.05)
            except queue.Empty:
                continue

            body = message["body"]
            reply = getattr(self, "on_" + body.get("type", "state"))(body)
            if reply is not None:
                head = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
                self.send(message["src"], {**head, **reply})

    def gossip(self):
        if self.elements or self.sums:
            for peer in self.peers:
                self.send(peer, {"elements": list(self.elements), "sums": self.sums})

    def on_state(self, body):
        self.elements.update(body["elements"])
        for name, (version, total) in body["sums"].items():
            known = self.sums.get(name, [0, 0])
            if total > known[1] if BUG == "max" else version > known[0]:
                self.sums[name] = [version, total]

    def on_init(self, body):
        self.name = body["node_id"]
        self.peers = [name for name in body["node_ids"] if name != self.name]
        print(self.name, "is process", os.getpid(), file=sys.stderr, flush=True)
        return misbehave_at_start(self) if WORKLOAD == "start" else {}

    def on_topology(self, body):
        self.peers = body["topology"][self.name]
        return {"peers": self.peers} if BUG == "chatty" else {}

    def on_echo(self, body):
        self.count += 1
        if BUG and self.count % 3 == 0:
            return misbehave(self, body)
        return {"echo": body["echo"]}

    def on_generate(self, _):
        self.count += 1
        return {"id": self.count if BUG == "counter" else [self.name, self.count]}

    def on_broadcast(self, body):
        self.elements.add(body["message"])
        if BUG == "no-retry":
            self.gossip()
        return {}

    def on_add(self, body):
        if WORKLOAD == "g-set":
            return self.on_broadcast({"message": body["element"]})
        if WORKLOAD == "pn-counter":
            version, total = self.sums.get(self.name, [0, 0])
            self.sums[self.name] = [version + 1, total + body["delta"]]
            return {}
        while True:
            total = self.load("seq-kv", "sum", 0)
            if self.replace("seq-kv", "sum", total, total + body["delta"]):
                return {}

    def on_read(self, body):
        if BUG == "no-final-read" and time.monotonic() > self.local.setdefault("read", time.monotonic()) + 1:
            return {"type": "error", "code": 11}
        if WORKLOAD == "broadcast":
            return {"messages": list(self.elements) * (2 if BUG == "twice" else 1)}
        if WORKLOAD == "g-set":
            return {"value": list(self.elements)}
        if WORKLOAD == "pn-counter":
            return {"value": sum(total for _, total in self.sums.values())}
        if WORKLOAD == "g-counter":
            # A write of something new brings this node up to date.
            self.call("seq-kv", type="write", key=self.name, value=self.call("lin-tso", type="ts")["ts"])
            return {"value": self.load("seq-kv", "sum", 0)}
        return (
            {"type": "error", "code": 20} if BUG == "forgets" and body["msg_id"] > 9 else self.on_write(body)
        )

    def on_write(self, body):
        reply = self.call(BUG if BUG.endswith("-kv") else "lin-kv", **body)
        return {**reply, "in_reply_to": body["msg_id"]}

    on_cas = on_write

    def on_send(self, body):
        while True:
            log = self.load("lin-kv", body["key"], [])
            if self.replace("lin-kv", body["key"], log, [*log, body["msg"]]):
                return {"offset": 10 * len(log)}

    def on_poll(self, body):
        found = {}
        for key, first in body["offsets"].items():
            log = self.load("lin-kv", key, [])
            visible = enumerate(log[:-1] if BUG == "off-by-one" else log)
            found[key] = [[10 * place, message] for place, message in visible if 10 * place >= first]
        return {"msgs": found}

    def on_commit_offsets(self, _):
        return {}

    def on_list_committed_offsets(self, _):
        return {"offsets": {}}

    def on_txn(self, body):
        old = self.local if BUG == "local" else self.load("lin-kv", "root", {})
        new = dict(old)
        missing = {"zero": 0, "negative": -1}.get(BUG)
        done = []
        for function, key, value in body["txn"]:
            if function != "r":
                new[str(key)] = value if function == "w" else [*new.get(str(key), []), value]
            done.append([function, key, new.get(str(key), missing) if function == "r" else value])

        self.local = new
        if BUG == "local" or new == old or self.replace("lin-kv", "root", old, new):
            return {"txn": done[::-1] if BUG == "reversed" else done}
        return {"type": "error", "code": 30, "text": "conflict"}


def misbehave_at_start(node):
    if BUG == "no-newline":
        print("{}", end="", flush=True)
    if BUG == "wrong-type":
        return {"type": "ok"}
    if BUG == "endless-line":
        print("x" * (17 << 20), flush=True)
    if BUG == "slow":
        if node.name == "n0":
            node.send("n1", {"elements": [], "sums": {}})
        else:
            time.sleep(0.5)
        return {}
    if BUG == "child":
        child = subprocess.Popen(["sleep", "600"], start_new_session=True)
        print("its child is process", child.pid, file=sys.stderr, flush=True)
        return {}
    while BUG == "flood":
        node.send(node.name, {"padding": "x" * (64 << 10)})
    return None


def misbehave(node, body):
    reply = {"echo": body["echo"]}
    if BUG == "crash":
        raise KeyError("the third echo")
    if BUG == "exit":
        os._exit(0)
    if BUG == "print":
        print("got", body["type"], flush=True)
    if BUG == "astray":
        node.send("n99", {})
    if BUG == "bad-service":
        node.send("lin-kv", {"type": "get"})
    changes = {
        "markup": {"echo": "<img src=x onerror=pwned=1>"},
        "extra": {"node": node.name},
        "unmatched": {"in_reply_to": None},
        "busy": {"type": "error", "code": 11, "text": "busy"},
    }
    return None if BUG == "silent" else {**reply, **changes.get(BUG, {})}


if BUG == "flood":
    # Nothing is read after `init`.
    Node.listen = lambda node: node.inbox.put(json.loads(sys.stdin.readline()))
Node().serve()
