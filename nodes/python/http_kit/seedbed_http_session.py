"""A client's session with one replica of a declared HTTP service: its login, cookies and pages.

    session = Session(Declaration(os.environ), "10.0.0.1")
    session.read(declaration.read, {"key": "k0"})   # the selected values of all pages
"""

from __future__ import annotations

import contextlib
import http.client
import json
import re
from collections.abc import Mapping
from urllib.parse import urljoin

from seedbed_http_request import Mistake, Request, Values, fill, json_path, local_part, names_in

MAX_BODY_BYTES = 16 << 20
MAX_PAGES = 1000
MAX_PASSES = 3
SHOWN_CHARACTERS = 160
LONG_TIMEOUT_FACTOR = 5  # for logins, which hash passwords, and for the final reads
ABSENT = (404, 410)
SEE_OTHER = (302, 303)


class Unanswered(Exception):
    """A request has no usable answer, so its effect is unknown."""


class NotSent(Unanswered):
    """The request has not left the client."""


class Misfit(Unanswered):
    """The service has answered, but not as the declaration says."""


class Declaration:
    """Each variable SEEDBED_HTTP_* holds a field and its value (sim/programs/plan/http_kit.h)."""

    def __init__(self, variables: Mapping[str, str]) -> None:
        self._fields = [variables[name].partition(" ") for name in sorted(variables)
                        if name.startswith("SEEDBED_HTTP_")]
        lines = [line.partition(":") for line in self.all("header")]
        self.headers = {name.strip().title(): value.strip() for name, _, value in lines}
        self._content_type = self.headers.pop("Content-Type", "")
        self.model = self.one("model")
        [self.write] = self.requests("write")
        self.read, self.read_item = (next(iter(self.requests(name)), None)
                                     for name in ("read", "read_item"))
        self.timeout = int(self.one("timeout_ms")) / 1000

    def all(self, field: str) -> list[str]:
        return [value for name, _, value in self._fields if name == field]

    def one(self, field: str) -> str:
        return "".join(self.all(field))

    def requests(self, field: str) -> list[Request]:
        return [Request(text, self._content_type) for text in self.all(field)]


class Reply:
    def __init__(self, request: str, response: http.client.HTTPResponse) -> None:
        self.request, self.status, self.headers = request, response.status, response.headers
        has_length = response.length is not None or response.chunked
        body = response.read(MAX_BODY_BYTES)
        if response.length or len(body) == MAX_BODY_BYTES:
            raise OSError(f"the reply is incomplete after {len(body)} bytes")
        self.text = body.decode("utf-8-sig", errors="replace")
        try:
            self.document, self.is_json = json.loads(self.text), True
        except (ValueError, RecursionError):
            self.document, self.is_json = self.text.strip(), False
        self.may_be_cut = not has_length and not self.is_json

    def error(self, why: str) -> Unanswered:
        shown = " ".join(f"{self.headers.get('Location', '')} {self.text[:2000]}".split())
        kind = Unanswered if self.status >= 500 or self.status in (408, 429) else Misfit
        return kind(f"{why}\n{self.request}\n=> {self.status} {shown[:SHOWN_CHARACTERS]}")

    def require_success(self, *other_statuses: int) -> None:
        if self.status // 100 != 2 and self.status not in other_statuses:
            raise self.error("no success")

    def redirection(self) -> str:
        """Where the reply leads, without ids; empty if it is no redirect."""
        place = re.sub(r"[\w-]*\d[\w-]*", "", self.headers.get("Location", ""))
        return f"{self.status} {place}" if self.status in SEE_OTHER else ""


class Session:
    """Methods that send block, and raise Unanswered or Mistake."""

    last_reply: Reply

    def __init__(self, declaration: Declaration, address: str) -> None:
        self._declaration, self._address = declaration, address
        self.cookies: dict[str, str] = {}
        self._is_logged_in = False
        self.values: dict[str, object] = {}  # that the set-up and the login have selected
        self.timeout = declaration.timeout

    def log_in(self, identity: Values) -> None:
        if self._is_logged_in:
            return
        requests = self._declaration.requests("login")
        for name in (name for request in requests for name in request.selections):
            self.values.pop(name, None)  # a service may refuse a login with an expired token
        usual, self.timeout = self.timeout, LONG_TIMEOUT_FACTOR * self.timeout
        try:
            for request in requests:
                self.values |= self.selected(request, identity, self.ask(request, identity))
        finally:
            self.timeout = usual
        self._is_logged_in = True

    def forget_login(self) -> None:
        self._is_logged_in = False

    def ask(self, request: Request, values: Values, target: str = "") -> Reply:
        return self.receive(*self.send(request, values, target))

    def send(self, request: Request, values: Values,
             target: str = "") -> tuple[http.client.HTTPConnection, str]:
        """Returns the arguments of receive()."""
        values = {**self.values, **values}
        target, body = target or request.target(values), request.body(values)
        shown = " ".join(f"{request.method} {target} {body}".split())[:SHOWN_CHARACTERS]
        connection = self._connection()
        failure: type[Unanswered] = NotSent
        try:
            connection.connect()
            failure = Unanswered
            connection.request(request.method, target, body.encode() or None,
                               self._headers(request, values))
        except (OSError, ValueError) as error:  # the latter for a line break in a header
            connection.close()
            raise failure(f"{error}\n{shown}") from None
        return connection, shown

    def receive(self, connection: http.client.HTTPConnection, shown: str) -> Reply:
        try:
            with contextlib.closing(connection), connection.getresponse() as response:
                reply = self.last_reply = Reply(shown, response)
        except (OSError, http.client.HTTPException) as error:
            raise Unanswered(f"{error}\n{shown}") from None
        for line in reply.headers.get_all("Set-Cookie", []):
            name, _, value = line.partition(";")[0].strip().partition("=")
            self.cookies[name] = value
            if not value or re.search(r";\s*max-age=(0|-)", line, re.IGNORECASE):
                del self.cookies[name]
        if reply.status in (401, 403):
            self.forget_login()
        return reply

    def selected(self, request: Request, values: Values, reply: Reply) -> dict[str, object]:
        """The named selections of a request that has succeeded."""
        reply.require_success(*SEE_OTHER)
        named = {}
        for name, source in request.selections.items():
            found = self._select(source, values, reply)
            if not found or found[0] is None:
                raise reply.error(f"{source} selects nothing")
            named[name] = found[0]
        return named

    def read(self, request: Request, values: Values) -> list[object] | None:
        """None if the reply lacks the member that the path names."""
        earlier = None
        for _ in range(MAX_PASSES):
            found, is_snapshot = self._read_pages(request, values)
            if is_snapshot or found == earlier:
                return found
            earlier = found
        raise Unanswered("the pages changed while they were read")

    def _read_pages(self, request: Request, values: Values) -> tuple[list[object] | None, bool]:
        """Also returns True if one whole reply had all values."""
        items: list[object] = []
        previous: object = None
        following: object = ""
        counts_pages = bool(request.names & {"page", "page0", "offset"})
        if counts_pages and any("[?" in path for path in request.selections.values()):
            raise Mistake("a filter hides where numbered pages end: filter in the request instead")
        for page in range(MAX_PAGES):
            place = {"page": page + 1, "page0": page, "offset": len(items), "cursor": following}
            target = ""
            if following and "cursor" not in request.names:
                target = local_part(urljoin(request.target({**self.values, **values, **place}),
                                            str(following)))
            reply = self.ask(request, {**place, **values}, target)
            found = self._values_in(request, values, reply)
            if found is None and page == 0:
                return None, True
            # Some services repeat their last page. Amounts may also repeat by chance.
            content = reply.text if self._declaration.model == "counter" else found
            if counts_pages and (not found or content == previous):
                return items, page == 0 and not reply.may_be_cut
            items += found or []
            previous = content
            if not counts_pages and not (following := self._next_page(request, values, reply)):
                return items, page == 0 and not reply.may_be_cut
        raise self.last_reply.error(f"the list has more than {MAX_PAGES} pages")

    def _values_in(self, request: Request, values: Values, reply: Reply) -> list[object] | None:
        if reply.redirection():
            self.forget_login()
        reply.require_success(*ABSENT)
        if reply.status in (*ABSENT, 204):
            return []
        if not request.selections and not reply.is_json:
            return [line.strip() for line in reply.text.splitlines() if line.strip()]
        found = self._select(next(iter(request.selections.values()), "$"), values, reply)
        return found and [item for one in found
                          for item in (one if isinstance(one, list) else [one]) if item is not None]

    def _next_page(self, request: Request, values: Values, reply: Reply) -> object:
        if request is not self._declaration.read or reply.status in (*ABSENT, 204):
            return ""
        if source := self._declaration.one("next"):
            return (self._select(source, values, reply) or [""])[0]
        links = ",".join(reply.headers.get_all("Link", []))
        link = re.search(r'<([^>]*)>[^<]*\brel="?next\b', links)
        return link[1] if link else ""

    def _select(self, source: str, values: Values, reply: Reply) -> list[object] | None:
        kind, _, name = source.partition(":")
        if kind in ("header", "cookie"):
            value = reply.headers.get(name) if kind == "header" else self.cookies.get(name)
            return None if value is None else [value]
        path = json_path(source, {**self.values, **values})
        if not reply.is_json and source != "$":
            raise reply.error("the reply is not JSON")
        return path.select(reply.document)

    def _connection(self) -> http.client.HTTPConnection:
        port = int(self._declaration.one("port"))
        if not self._declaration.one("tls"):
            return http.client.HTTPConnection(self._address, port, self.timeout)
        import ssl

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return http.client.HTTPSConnection(self._address, port, timeout=self.timeout,
                                           context=context)

    def _headers(self, request: Request, values: Values) -> dict[str, bytes]:
        headers = {"Host": self._declaration.one("host"), "User-Agent": "seedbed",
                   "Accept": "application/json, */*;q=0.5", "Content-Type": request.content_type,
                   "Cookie": "; ".join(map("=".join, self.cookies.items()))}
        for name, template in self._declaration.headers.items():
            if unknown := names_in(template) - values.keys():
                if request is self._declaration.write:
                    raise Mistake(f"no request selects {{{min(unknown)}}} for the header {name}")
            else:
                headers[name] = fill(template, values)
        return {name: value.encode() for name, value in headers.items() if value}
