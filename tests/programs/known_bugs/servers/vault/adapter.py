"""Folders of Vault's key-value store as sets."""

import http.client
import json

import seedbed_server as kit

# A standby also redirects after a forwarding that may have had an effect, so none may forward.
HEADERS = {"X-Vault-Token": "test", "X-Vault-No-Request-Forwarding": "true"}


class Adapter:
    def __init__(self, address):
        self.http = http.client.HTTPConnection(address, 8200)
        self.http.connect()

    def call(self, method, path, request=None):
        self.http.request(method, "/v1/kv/" + path, request, HEADERS)
        response = self.http.getresponse()
        body = response.read()
        if response.status == 307:
            return kit.failed("a standby")
        if response.status == 404 and method == "LIST" and not json.loads(body)["errors"]:
            return kit.MISSING
        if response.status not in (200, 204):
            raise OSError(response.status, body)
        return json.loads(body)["data"]["keys"] if body else kit.OK

    def add(self, key, value):
        return self.call("PUT", f"{key}/{value}", b'{"present": true}')

    def members(self, key):
        return self.call("LIST", key)

    def close(self):
        self.http.close()


kit.serve(Adapter)
