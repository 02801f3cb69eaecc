#!/usr/bin/env python3
"""A Maelstrom node that passes the requests of `lin-kv` on to the service of that name.

It ends at any message that the released protocol does not have. With the argument `lossy`, its reads return a value that nobody wrote.
"""

import json
import sys
from typing import Any

Json = Any

IS_LOSSY = sys.argv[1:] == ["lossy"]

# The request of a client, by the id under which it was passed on.
waiting: dict[int, Json] = {}


def send(source: str, destination: str, body: Json) -> None:
    """Sends a message."""
    print(json.dumps({"src": source, "dest": destination, "body": body}), flush=True)


def reply(request: Json, body: Json) -> None:
    """Answers a request."""
    if IS_LOSSY and body["type"] == "read_ok":
        body["value"] = -1
    send(request["dest"], request["src"], body | {"in_reply_to": request["body"]["msg_id"]})


for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    match message["body"]:
        case {"type": "init", "node_id": str(), "node_ids": list()}:
            reply(message, {"type": "init_ok"})
        case {"type": "read" | "write" | "cas", "key": _}:
            waiting[number] = message
            send(message["dest"], "lin-kv", message["body"] | {"msg_id": number})
        case {"type": "read_ok" | "write_ok" | "cas_ok" | "error", "in_reply_to": int(asked)}:
            reply(waiting.pop(asked), message["body"])
        case _:
            sys.exit(f"not a released message: {line}")
