"""A correct store of notes. Its argument chooses an ordinary way of speaking HTTP."""

import gzip
import json
import random
import socket
import sys
from urllib.parse import parse_qs, urlsplit

STYLE = sys.argv[1]
PAGE = 5
rows = {"offset": [{"text": None}], "null_page": [{"text": "sample"}]}.get(STYLE, [])
reads = 0


def reply(status, body, *headers):
    data = json.dumps(body).encode()
    if STYLE == "gzip":
        data, headers = gzip.compress(data), [*headers, "Content-Encoding: gzip"]
    if STYLE == "brotli":
        headers = [*headers, "Content-Encoding: br"]
    lines = [f"HTTP/1.1 {status} X", *headers, f"Content-Length: {len(data)}", "", ""]
    if STYLE == "hints":
        lines[:0] = ["HTTP/1.1 103 Early Hints", "Link: </a.css>; rel=preload", ""]
    return "\r\n".join(lines).encode() + data


def read(query):
    global reads
    reads += 1
    is_unwell = reads > 12 and reads % 7 == 0  # as if what lies behind it were out of reach
    if STYLE == "graphql" and is_unwell:
        return reply(200, {"data": {"notes": None}, "errors": [{"message": "no database"}]})
    if STYLE == "graphql":
        return reply(200, {"data": {"notes": rows}})
    if STYLE == "gateway" and is_unwell:
        return reply(404, "no route to the service")
    if STYLE not in ("pages", "link", "offset", "past_end", "null_page"):
        return reply(200, {"items": rows})
    number = int(query.get("page", [1])[0])
    first = int(query.get("offset", [(number - 1) * PAGE])[0])
    page, has_more = rows[first:first + PAGE], first + PAGE < len(rows)
    if STYLE == "past_end" and not page and number > 1:
        return reply(400, "there is no such page")
    if STYLE == "null_page":  # only a full page has a cursor
        return reply(200, {"items": page or None, "position": (len(page) == PAGE) * (first + PAGE)})
    link = [f'Link: </notes?page={number + 1}>; rel="last next"'] * (has_more and STYLE == "link")
    return reply(200, {"items": page, "nextPage": number + 1 if has_more else None,
                       "position": str(first + len(page))}, *link)


def answer(method, url, cookies, body):
    if url.path == "/login" and STYLE == "expires":
        return reply(200, {}, "Set-Cookie: pending=gone; Expires=Thu, 01 Jan 1970 00:00:00 GMT")
    if url.path == "/login" and STYLE == "path":
        return reply(200, {}, "Set-Cookie: pending=elsewhere; Path=/admin")
    if url.path == "/login":
        return reply(200, {}, "Set-Cookie: user=zo\u00eb; Domain=example.com; Secure")
    if "pending" in cookies or (STYLE == "accent" and cookies != "user=zo\u00eb"):
        return reply(401, "log in")
    if url.path != "/notes":
        return reply(404, "no such page")
    if method == "GET":
        return read(parse_qs(url.query))
    rows.append(json.loads(body))
    if STYLE == "slug":
        return reply(303, "", "Location: /notes/" + "".join(random.choices("bcdfghjklm", k=8)))
    return reply(201, {})


if STYLE == "tls":
    import ssl
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain("cert.pem", "key.pem")
    context.sni_callback = lambda _, name, __: (
        None if name == "api" else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME)
listener = socket.create_server(("", 8000))
while True:
    try:
        connection = listener.accept()[0]
        if STYLE == "tls":
            connection = context.wrap_socket(connection, server_side=True)
        with connection, connection.makefile("rb") as stream:
            method, target, _ = stream.readline().decode().split()
            pairs = (line.decode().split(":", 1) for line in iter(stream.readline, b"\r\n"))
            headers = {name.lower(): value.strip() for name, value in pairs}
            body = stream.read(int(headers.get("content-length", 0)))
            connection.sendall(answer(method, urlsplit(target), headers.get("cookie", ""), body))
    except (OSError, ValueError):
        pass
