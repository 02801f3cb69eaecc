#!/usr/bin/env python3
"""A single node for every workload, with one flaw in one request: `node.py WORKLOAD REQUEST FLAW`."""

import json
import sys

WORKLOAD, REQUEST, FLAW = sys.argv[1:]

# How many changes an old state lacks, and after how many requests one is applied again.
LAG = 5


def error(code):
    return {"type": "error", "code": code}


def step(state, function, key, value):
    if function != "r":
        state[key] = value if function == "w" else [*state.get(key, []), value]
    return [function, key, state.get(key) if function == "r" else value]


def apply(state, body, checks=True):
    """Returns the reply. Values are replaced and never changed, so a shallow copy keeps a state."""
    match body:
        case {"type": "echo", "echo": text}:
            state["echo"], last = text, state.get("echo", text)
            return {"echo": last if FLAW == "AnswersFromOldState" else text}
        case {"type": "generate"}:
            state["id"] = state.get("id", 0) + 1
            return {"id": state["id"]}
        case {"message": element} | {"element": element}:
            state["value"] = sorted({*state.get("value", []), element})
        case {"delta": delta}:
            state["value"] = state.get("value", 0) + delta
        case {"type": "read", "key": key}:
            return {"value": state[key]} if key in state else error(20)
        case {"type": "read"}:
            field = "messages" if WORKLOAD == "broadcast" else "value"
            return {field: state.get("value", 0 if "counter" in WORKLOAD else [])}
        case {"type": "cas", "key": key} if key not in state:
            return error(20)
        case {"type": "cas", "key": key, "from": old} if checks and state[key] != old:
            return error(22)
        case {"key": key, "value": value} | {"key": key, "to": value}:
            state[key] = value
        case {"type": "send", "key": key, "msg": message}:
            log = state.get(key, [])
            state[key] = [*log, [len(log), message]]
            return {"offset": len(log)}
        case {"type": "poll", "offsets": offsets}:
            return {"msgs": {key: state.get(key, [])[at if checks else 0 :] for key, at in offsets.items()}}
        case {"type": "commit_offsets", "offsets": offsets}:
            state["committed"] = {**state.get("committed", {}), **offsets}
        case {"type": "list_committed_offsets"}:
            return {"offsets": state.get("committed", {})}
        case {"txn": steps}:
            return {"txn": [step(state, *one) for one in steps]}
    return {}


states, retries = [{}] * (LAG + 1), {}
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    flaw = FLAW if body["type"] == REQUEST else None
    if flaw == "NeverAnswers":
        continue

    state = dict(states[-1])
    apply(state, retries.get(number, {}))
    reply = apply(dict(state) if flaw == "DropsEffect" else state, body, flaw != "IgnoresCondition")
    if flaw == "AnswersFromOldState":
        reply = apply(dict(states[-1 - LAG]), body)
    if flaw == "AppliesTwice" and "code" not in reply:
        retries[number + LAG] = body
    # Commits would let an old state catch up with the log, which is no violation.
    if body["type"] == "commit_offsets":
        states[-1] = state
    elif state != states[-1]:
        states.append(state)

    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"], **reply}
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
