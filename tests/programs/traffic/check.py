"""Blames the last order."""

import json
import sys

order = json.loads(sys.stdin.readline())["history"][-1]
finding = {"message": f"order {order['value']} has 2 charges", "events": [order["end_event"]]}
print(json.dumps({"findings": [finding]}))
