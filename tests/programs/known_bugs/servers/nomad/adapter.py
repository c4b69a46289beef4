"""Nomad's variables as registers. The argument is the mode of reads: log, default or stale."""

import http.client
import json
import sys

import seedbed_server as kit


class Adapter:
    def __init__(self, address):
        self.http = http.client.HTTPConnection(address, 4646)
        self.http.connect()

    def call(self, method, path, value=None):
        request = value and json.dumps({"Items": {"value": value}}).encode()
        self.http.request(method, "/v1/var/" + path, request)
        response = self.http.getresponse()
        body = response.read()
        if response.status not in (200, 404, 409):
            raise OSError(body)
        return response.status, {} if response.status == 404 else json.loads(body)

    def variable(self, key):
        if sys.argv[1] == "log":
            # Nomad has no consistent reads. A cas that cannot match goes through the log, and
            # answers with the variable.
            return self.call("PUT", f"{key}?cas=1", "never")[1]
        return self.call("GET", f"{key}?{sys.argv[1]}")[1]

    def read(self, key):
        items = self.variable(key).get("Items")
        return items["value"] if items else kit.MISSING

    def write(self, key, value):
        self.call("PUT", key, value)
        return kit.OK

    def cas(self, key, expected, value):
        found = self.variable(key)
        if found.get("Items") != {"value": expected}:
            return kit.MISMATCH
        status, _ = self.call("PUT", f"{key}?cas={found['ModifyIndex']}", value)
        return kit.OK if status == 200 else kit.MISMATCH

    def close(self):
        self.http.close()


kit.serve(Adapter)
