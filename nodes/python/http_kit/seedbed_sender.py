"""Sends example requests for Seedbed, which decides what to send and when.

Each line of the input is a request in JSON, and starts a thread. Each reply becomes a line of the
record file. Bodies are in hexadecimal.
"""

from __future__ import annotations

import http.client
import json
import os
import sys
import threading
from urllib.parse import quote, urljoin, urlsplit

from seedbed_http_client import Cookies, EndlessReply, Reply, Unanswered, connect, text_of_header

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    from typing import Any

MAX_SHOWN_BYTES = 512 << 10  # twice this must fit into a record
MAX_REDIRECTS = 20
REDIRECTS_TO_GET = (301, 302, 303)
REDIRECTS_OF_METHOD = (307, 308)  # the client repeats its request at the new place
LOCAL_HOSTS = ("localhost", "127.0.0.1", "0.0.0.0")
FAILURES = (OSError, ValueError, http.client.HTTPException, Unanswered)

sessions: dict[str, Cookies] = {}
records = os.open(os.environ["SEEDBED_RECORDS"], os.O_WRONLY | os.O_APPEND)


def cookie_header(written: str, received: bytes) -> bytes:
    """A cookie that the service has set replaces the one of that name in the example."""
    pairs = [pair.strip() for pair in written.encode().split(b";") + received.split(b";")]
    return b"; ".join({pair.partition(b"=")[0]: pair for pair in pairs if pair}.values())


def exchange(connection: http.client.HTTPConnection, request: dict[str, Any],
             cookies: Cookies) -> Reply:
    host, target, body = request["host"], request["target"], bytes.fromhex(request["body"])
    connection.putrequest(request["method"], target, skip_host=True)
    connection.putheader("Host", host)
    written_cookies = ""
    for name, value in request["headers"]:
        if name.lower() == "cookie":
            written_cookies += ";" + value
        else:
            connection.putheader(name, value.encode())
    if header := cookie_header(written_cookies, cookies.header(host, target)):
        connection.putheader("Cookie", header)
    if body or request["method"] in ("POST", "PUT", "PATCH"):
        connection.putheader("Content-Length", str(len(body)))
    connection.endheaders(body)
    response = connection.getresponse()
    cookies.receive(host, target, response)
    return Reply(f"{request['method']} {target}", response)


def without_headers(request: dict[str, Any], *names: str) -> list[list[str]]:
    return [header for header in request["headers"] if header[0].lower() not in names]


def redirected(request: dict[str, Any], reply: Reply) -> dict[str, Any] | None:
    """The request that follows `reply`, unless that leads to no service (RFC 9110, 15.4)."""
    location = reply.headers.get("Location")
    if not location or reply.status not in REDIRECTS_TO_GET + REDIRECTS_OF_METHOD:
        return None
    own = urlsplit(f"http://{request['host']}{request['target']}")
    url = urlsplit(urljoin(own.geturl(), location))
    target = (url.path or "/") + ("?" + url.query if url.query else "")
    following = {**request, "target": quote(target.encode("latin-1"), safe="/?&=%:@!$'()*+,;[]")}
    # A service knows neither its published port nor the proxy in front of it.
    if url.hostname not in (own.hostname, request["address"], *LOCAL_HOSTS):
        with open("/proc/seedbed/node.json", encoding="utf-8") as file:
            nodes = json.load(file)["roles"].get(url.hostname)
        if not nodes:
            return None
        has_tls = url.scheme == "https"
        following.update(address=nodes[0]["address"], port=url.port or (443 if has_tls else 80),
                         host=url.netloc, tls_name=url.hostname if has_tls else "",
                         headers=without_headers(request, "authorization", "cookie"))
    method = request["method"]
    if (reply.status == 303 and method != "HEAD") or (reply.status < 303 and method == "POST"):
        following.update(method="GET", body="", headers=without_headers(following, "content-type"))
    return following


class Exchanges:
    """One example request, and those to which it is redirected.

    A write that is redirected to a GET has been carried out. So it keeps the status of that
    redirect, whatever becomes of the GET.
    """

    def __init__(self) -> None:
        self.was_sent = False
        self.replies: list[Reply] = []
        self.acknowledgement: Reply | None = None

    def send(self, first: dict[str, Any]) -> None:
        cookies = sessions.setdefault(first["session"], Cookies())
        if not first["keeps_cookies"]:
            cookies = cookies.copy()
        request = first
        while len(self.replies) <= MAX_REDIRECTS:
            connection = connect(request["address"], request["port"], request["timeout"],
                                 request["tls_name"])
            self.was_sent = True
            try:
                self.replies.append(reply := exchange(connection, request, cookies))
            finally:
                connection.close()
            if not first["follows_redirects"] or not (following := redirected(request, reply)):
                return
            if following["method"] != request["method"]:
                self.acknowledgement = reply
            request = following
        raise OSError(f"it was redirected more than {MAX_REDIRECTS} times")

    def headers(self, deciding: Reply) -> list[list[str]]:
        """A later request may use the `Location` or a cookie of any reply."""
        others = [reply for reply in reversed(self.replies) if reply is not deciding]
        return [[name, text_of_header(value)]
                for reply in [deciding, *others] for name, value in reply.headers.items()
                if reply is deciding or name.lower() != "location"
                or reply.status in REDIRECTS_TO_GET]


def answer(request: dict[str, Any]) -> None:
    result: dict[str, Any] = {"id": request["id"], "status": 0, "headers": []}
    exchanges = Exchanges()
    try:
        exchanges.send(request)
        deciding: Reply | None = exchanges.acknowledgement or exchanges.replies[-1]
        text = exchanges.replies[-1].text
    except FAILURES as error:
        deciding = exchanges.acknowledgement
        text = "" if deciding else str(error) or type(error).__name__
        result["is_endless"] = not deciding and isinstance(error, EndlessReply)
    if deciding:
        result.update(status=deciding.status, headers=exchanges.headers(deciding))
    body = text.encode()
    result.update(was_sent=exchanges.was_sent, body=body[:MAX_SHOWN_BYTES].hex(),
                  is_cut=len(body) > MAX_SHOWN_BYTES)
    os.write(records, json.dumps(result).encode() + b"\n")


if __name__ == "__main__":
    os.write(records, b'{"id": 0}\n')
    for line in sys.stdin:
        threading.Thread(target=answer, args=(json.loads(line),), daemon=True).start()
