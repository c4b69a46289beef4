"""The client of web_server.py: it adds items, and reads them all in the end."""

import json
from urllib.error import HTTPError
from urllib.request import urlopen

import seedbed_client as sim

for turn in sim.turns():
    if turn.final:
        with sim.invoke("read") as operation:
            operation.ok(json.load(urlopen("http://store:8000/", timeout=1)))
        continue
    with sim.invoke("add", turn.unique_text) as operation:
        try:
            urlopen(f"http://store:8000/{turn.unique_text}", b"", timeout=1).read()
        except HTTPError as error:
            # Only 429 says that the request had no effect. Any other outcome is unknown.
            if error.code != 429:
                raise
            operation.fail("429")
