"""Adds items to item_store.py, and reads them all in the end."""

import gzip
import json
from urllib.request import Request, urlopen

import seedbed_client as sim

for turn in sim.turns():
    if turn.final:
        with sim.invoke("read") as operation:
            request = Request("http://api:8000/", headers={"Accept-Encoding": "gzip"})
            operation.ok(json.loads(gzip.decompress(urlopen(request, timeout=1).read())))
    else:
        with sim.invoke("add", turn.unique_text):
            urlopen(f"http://api:8000/{turn.unique_text}", b"", timeout=1).read()
