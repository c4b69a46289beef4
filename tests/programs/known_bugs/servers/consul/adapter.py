"""Transactions on Consul's key-value store. The argument is the mode of reads."""

import base64
import http.client
import json
import sys

import seedbed_server as kit


def operation(kind, key, value):
    if kind == "read":  # the verb `get` would abort the transaction if the key is missing
        return {"KV": {"Verb": "get-tree", "Key": key}}
    return {"KV": {"Verb": "set", "Key": key, "Value": base64.b64encode(value.encode()).decode()}}


class Adapter:
    def __init__(self, address):
        self.http = http.client.HTTPConnection(address, 8500)
        self.http.connect()

    def transact(self, steps):
        request = json.dumps([operation(*step) for step in steps])
        self.http.request("PUT", f"/v1/txn?{sys.argv[1]}", request.encode())
        response = self.http.getresponse()
        if response.status != 200:
            raise OSError(response.read())
        entries = [result["KV"] for result in json.load(response)["Results"] or []]
        # The result of a write has no value.
        found = {each["Key"]: base64.b64decode(each["Value"]) for each in entries if each["Value"]}
        return [found.get(key, kit.MISSING) if kind == "read" else kit.OK for kind, key, _ in steps]

    def close(self):
        self.http.close()


kit.serve(Adapter)
