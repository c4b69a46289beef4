"""For each line of input, prints a row for each message that a consumer of JetStream still owes."""

import json
import sys
from urllib.request import urlopen

for _ in sys.stdin:
    with urlopen(f"http://127.0.0.1:{sys.argv[2]}/jsz?accounts=true&consumers=true") as reply:
        accounts = json.load(reply).get("account_details", [])
    print("seedbed_begin")
    for stream in (one for account in accounts for one in account.get("stream_detail", [])):
        for consumer in stream.get("consumer_detail", []):
            row = f"{stream['name']}\t{json.dumps({'message': 'waiting'})}\n"
            print(end=row * (consumer["num_pending"] + consumer["num_ack_pending"]))
    print("seedbed_end")
