import json
import sys

history = [op for op in json.loads(sys.stdin.readline())["history"] if op["outcome"] == "ok"]
audits, orders, writes, reads = (
    [op for op in history if op["f"] == f] for f in ("audit", "order", "write", "read")
)
checked, findings = {"charged once": 0, "shipped": 0, "fresh price": len(reads)}, []


def report(check, message, *operations):
    findings.append(
        {"check": check, "message": message, "events": [op["event"] for op in operations]}
    )


for audit in audits[-1:]:
    for order in orders:
        row = audit["result"].get(order["value"], {"charges": 0, "shipped": False})
        checked["charged once"] += 1
        checked["shipped"] += 1
        if row["charges"] != 1:
            report(
                "charged once", f"order {order['value']} has {row['charges']} charges", order, audit
            )
        if not row["shipped"]:
            report(
                "shipped", f"order {order['value']} was confirmed and never shipped", order, audit
            )
ended = {0: 0} | {write["value"]: write["end_event"] for write in writes}
for read in reads:
    for write in writes:
        if (
            ended.get(read["result"], float("inf")) < write["event"]
            and write["end_event"] < read["event"]
        ):
            report(
                "fresh price",
                f"read {read['result']} after the price became {write['value']}",
                write,
                read,
            )
print(json.dumps({"checked": checked, "findings": findings}))
