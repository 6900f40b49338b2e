"""One node for Maelstrom's lin-kv, with reads and writes in memory."""

import json
import sys

KEY_DOES_NOT_EXIST = 20

data = {}
for line in sys.stdin:
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "write":
        data[body["key"]] = body["value"]
    elif body["type"] == "read" and body["key"] in data:
        reply["value"] = data[body["key"]]
    elif body["type"] == "read":
        reply.update(type="error", code=KEY_DOES_NOT_EXIST)
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
