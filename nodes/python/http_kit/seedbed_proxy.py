"""Runs one file of requests by its own tool, behind a proxy that hands each request to Seedbed.

The first line of the input names the file. Each request becomes a line of the record file, and the
next line of the input is its reply. The last record has `lines` and `unsent`. Bodies are in
hexadecimal.
"""

from __future__ import annotations

import base64
import json
import os
import re
import ssl
import subprocess
import sys
import tempfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from seedbed_runners import PLACEHOLDER, RUNNERS, Account, Run, text_of

MAX_BODY_BYTES = 1000 << 10  # twice this must fit into a record
MAX_SILENCE_SECONDS = 300
FRAMING = ("content-length", "transfer-encoding", "content-encoding", "connection")
SCRATCH = Path(tempfile.mkdtemp())


def record(message: dict[str, Any]) -> None:
    with open(os.environ["SEEDBED_RECORDS"], "ab", buffering=0) as records:
        records.write(json.dumps({"runner": message}).encode() + b"\n")


def with_variables(text: str) -> str:
    return re.sub(PLACEHOLDER.format(r"([\w.-]+?)"), r"{{\1}}", text)


def as_utf8(text: str) -> str:
    """http.server reads each byte as a character."""
    return with_variables(text.encode("latin-1").decode(errors="replace"))


class Proxy(ThreadingHTTPServer):
    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.lock = threading.Lock()
        self.users: list[str] = []
        self.unsent: list[tuple[int, str]] = []  # after the position of the request
        self.cookies: list[tuple[str, str]] = []  # that replies have set, after their hosts
        self.last_request = time.monotonic()

    def tls(self) -> ssl.SSLContext:
        key = SCRATCH / "key.pem"
        with self.lock:
            if not key.exists():
                subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt",
                                "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=seedbed",
                                "-keyout", key, "-out", key], check=True, capture_output=True)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(key)
        return context

    def without_given_cookies(self, host: str, header: str) -> str:
        """Seedbed's own client will send these, with the values of its run."""
        given = [pair for own, pair in self.cookies if own == host]
        latest = {pair.partition("=")[0]: pair for pair in given}.values()
        pairs = [pair.strip() for pair in header.split(";")]
        if any(pair in given and pair not in latest for pair in pairs):
            self.unsent.append((len(self.users), "it has the cookie of an earlier login, and "
                                                 "Seedbed keeps only the latest of each name"))
        return "; ".join(pair for pair in pairs if pair not in given)

    def exchange(self, handler: Handler, body: bytes) -> dict[str, Any]:
        url = handler.origin + handler.path
        host = re.split("[/?]", url + "//")[2]
        headers = []
        for name, value in handler.headers.items():
            is_cookie = name.lower() == "cookie"
            kept = self.without_given_cookies(host, value) if is_cookie else value
            if not name.lower().startswith("proxy-") and (kept or not is_cookie):
                headers.append([name, as_utf8(kept)])
        if len(body) > MAX_BODY_BYTES:
            self.unsent.append((len(self.users), "its body is larger than 1000 KiB"))
            url, body = "", b""
        self.users.append(handler.user())
        record({"method": handler.command, "headers": headers,
                "url": re.sub(r"%7B%7B([\w.-]+)%7D%7D", r"{{\1}}", as_utf8(url), flags=re.I),
                "body": with_variables(body.decode("latin-1")).encode("latin-1").hex()})
        reply: dict[str, Any] = json.loads(sys.stdin.readline())
        self.cookies += [(host, value.partition(";")[0].strip())
                         for name, value in reply["headers"] if name.lower() == "set-cookie"]
        self.last_request = time.monotonic()
        return reply


class Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    server: Proxy
    origin = ""  # within a tunnel, whose requests have only paths
    credentials = ""

    def __getattr__(self, name: str) -> Any:
        if not name.startswith("do_"):
            raise AttributeError(name)
        return self.open_tunnel if name == "do_CONNECT" else self.relay

    def user(self) -> str:
        self.credentials = self.headers.get("Proxy-Authorization", self.credentials)
        return base64.b64decode(self.credentials.partition(" ")[2]).decode(errors="replace")

    def open_tunnel(self) -> None:
        self.user()
        self.origin = "https://" + self.path.removesuffix(":443")
        self.send_response_only(200)
        self.end_headers()
        self.request = self.server.tls().wrap_socket(self.request, server_side=True)
        self.setup()
        self.close_connection = False

    def body(self) -> bytes:
        if "chunked" not in self.headers.get("Transfer-Encoding", "").lower():
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chunks = []
        while size := int(self.rfile.readline().partition(b";")[0], 16):
            chunks.append(self.rfile.read(size + 2)[:size])
        self.rfile.readline()
        return b"".join(chunks)

    def relay(self) -> None:
        body = self.body()
        with self.server.lock:
            reply = self.server.exchange(self, body)
        body = bytes.fromhex(reply["body"])
        self.send_response_only(reply["status"])
        for name, value in reply["headers"]:
            if name.lower() not in FRAMING:
                self.send_header(name, value.encode().decode("latin-1"))
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)


def run_behind(proxy: Proxy, run: Run, variables: dict[str, str]) -> str:
    """Returns why the tool has not reached the end of the file, if so."""
    address = f"127.0.0.1:{proxy.server_port}"
    environment = {"PATH": os.environ["PATH"], "HOME": str(SCRATCH), "LANG": "C.UTF-8",
                   "SEEDBED_PROXY": address, "http_proxy": f"http://{address}",
                   "https_proxy": f"http://{address}"} | variables | run.environment
    errors = SCRATCH / "errors"
    with errors.open("wb") as stderr:
        tool = subprocess.Popen(run.command, cwd=run.folder, env=environment, stderr=stderr,
                                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
    while tool.poll() is None:
        time.sleep(0.1)
        with proxy.lock:
            if time.monotonic() - proxy.last_request > MAX_SILENCE_SECONDS:
                tool.kill()
                return f"{run.command[0]} was stopped after 5 minutes without a request"
    if tool.returncode in run.codes_at_end:
        return ""
    said = " ".join(text_of(errors).split())[-300:]
    return f"{run.command[0]} has ended with exit code {tool.returncode}{said and ': ' + said}"


def main() -> None:
    order = json.loads(sys.stdin.readline())
    os.chdir(order["folder"])
    proxy = Proxy()
    threading.Thread(target=proxy.serve_forever, args=(3600,), daemon=True).start()
    run = RUNNERS[order["program"]](Path(order["path"]), order["text"], SCRATCH)
    failure = run_behind(proxy, run, order["variables"])
    proxy.lock.acquire()  # no request may follow the last record
    try:
        account = run.account(proxy.users)
    except (OSError, LookupError):
        account, failure = Account(), failure or f"{run.command[0]} has written no report"
    if not (proxy.users or account.unsent or failure):
        failure = f"{run.command[0]} has sent no request through `http_proxy`"
    lines = account.lines if len(account.lines) == len(proxy.users) else []
    account.unsent += [(lines[i] if lines else 0, why) for i, why in proxy.unsent]
    record({"lines": lines, "unsent": account.unsent + ([(0, failure)] if failure else [])})


if __name__ == "__main__":
    main()
