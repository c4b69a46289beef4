"""A client's session with one replica of a declared HTTP service: its login, cookies and pages.

    session = Session(Declaration(os.environ), "10.0.0.1")
    session.read(declaration.read, {"key": "k0"})   # the selected values of all pages
"""

from __future__ import annotations

import contextlib
import http.client
from collections.abc import Mapping
from urllib.parse import urljoin

from seedbed_http_client import (
    SEE_OTHER,
    SHOWN_CHARACTERS,
    Cookies,
    NotSent,
    Reply,
    Unanswered,
    connect,
    text_of_header,
)
from seedbed_http_request import Mistake, Request, Values, fill, json_path, local_part, names_in

MAX_PAGES = 1000
MAX_PASSES = 3
LONG_TIMEOUT_FACTOR = 5  # for logins, which hash passwords, and for the final reads
ABSENT = (404, 410)
PAST_LAST_PAGE = (400, 416, 422)  # further answers to the number of a page that does not exist
ON_LATER_PAGE = " on a later page"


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


class Page:
    """What one reply to a read holds."""

    def __init__(self, values: list[object] | None, rows: int = 0, shape: str = "") -> None:
        self.values = values  # None if the reply lacks the member that the path names
        self.rows = rows  # also those without a value
        self.shape = shape  # how it says "nothing", unless with an empty list: "status 404"


class Session:
    """Methods that send block, and raise Unanswered or Mistake."""

    last_reply: Reply

    def __init__(self, declaration: Declaration, address: str) -> None:
        self._declaration, self._address = declaration, address
        self.cookies = Cookies()
        self._is_logged_in = False
        self.values: dict[str, object] = {}  # that the set-up and the login have selected
        self.timeout = declaration.timeout
        # Of the latest read:
        self.pages = 0
        self.ending = ""  # such as "status 404 on a later page"; empty if it ended as a list does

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
             target: str = "") -> tuple[http.client.HTTPConnection, str, str]:
        """Returns the arguments of receive()."""
        declaration, values = self._declaration, {**self.values, **values}
        target, body = target or request.target(values), request.body(values)
        shown = " ".join(f"{request.method} {target} {body}".split())[:SHOWN_CHARACTERS]
        headers = self._headers(request, values, target)
        tls_name = declaration.one("tls") and declaration.one("host").partition(":")[0]
        try:
            connection = connect(self._address, int(declaration.one("port")), self.timeout,
                                 tls_name)
        except OSError as error:
            raise NotSent(f"{error}\n{shown}") from None
        try:
            connection.request(request.method, target, body.encode() or None, headers)
        except (OSError, ValueError) as error:  # the latter for a line break in a header
            connection.close()
            raise Unanswered(f"{error}\n{shown}") from None
        return connection, target, shown

    def receive(self, connection: http.client.HTTPConnection, target: str, shown: str) -> Reply:
        try:
            with contextlib.closing(connection), connection.getresponse() as response:
                reply = self.last_reply = Reply(shown, response)
        except (OSError, http.client.HTTPException) as error:
            raise Unanswered(f"{error}\n{shown}") from None
        self.cookies.receive(self._declaration.one("host"), target, response)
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
        offset = 0
        for number in range(MAX_PAGES):
            place = {"page": number + 1, "page0": number, "offset": offset, "cursor": following}
            target = ""
            if following and "cursor" not in request.names:
                target = local_part(urljoin(request.target({**self.values, **values, **place}),
                                            str(following)))
            reply = self.ask(request, {**place, **values}, target)
            may_be_past_end = counts_pages and number > 0
            page = self._page_in(request, values, reply,
                                 ABSENT + PAST_LAST_PAGE if may_be_past_end else ABSENT)
            self.pages = number + 1
            self.ending = page.shape and page.shape + (ON_LATER_PAGE if number else "")
            if page.values is None and number == 0:
                return None, True
            is_snapshot = number == 0 and not reply.may_be_cut
            # Some services repeat their last page. Amounts may also repeat by chance.
            content = page.values if page.values and self._declaration.model != "counter" \
                else reply.text
            if counts_pages and (not page.rows or content == previous):
                return items, is_snapshot
            items += page.values or []
            offset, previous = offset + page.rows, content
            if not counts_pages:
                current, following = following, self._next_page(request, values, reply)
                if not following or (following == current and not page.rows):
                    return items, is_snapshot
        raise self.last_reply.error(f"the list has more than {MAX_PAGES} pages")

    def _page_in(self, request: Request, values: Values, reply: Reply,
                 empty_statuses: tuple[int, ...]) -> Page:
        if reply.redirection():
            self.forget_login()
        reply.require_success(*empty_statuses)
        if reply.status in (*empty_statuses, 204):
            return Page([], shape=f"status {reply.status}")
        if not request.selections and not reply.is_json:
            lines: list[object] = [line.strip() for line in reply.text.splitlines() if line.strip()]
            return Page(lines, len(lines))
        source = next(iter(request.selections.values()), "$")
        found = self._select(source, values, reply)
        rows = 0
        if source.startswith("$"):
            rows = json_path(source, {**self.values, **values}).count_rows(reply.document)
        if found is None:
            return Page(None, rows, "an absent or null member")
        if found == [None] and not rows:
            return Page([], shape="null")
        items = [item for one in found for item in (one if isinstance(one, list) else [one])]
        return Page([item for item in items if item is not None], max(rows, len(items)))

    def _next_page(self, request: Request, values: Values, reply: Reply) -> object:
        if request is not self._declaration.read or reply.status in (*ABSENT, 204):
            return ""
        if self._declaration.one("next"):
            return (self.next_in(reply, values) or [""])[0]
        return reply.link("next")

    def next_in(self, reply: Reply, values: Values) -> list[object] | None:
        """What the declaration's `next` selects; None if the reply lacks that member."""
        return self._select(self._declaration.one("next"), values, reply)

    def _select(self, source: str, values: Values, reply: Reply) -> list[object] | None:
        kind, _, name = source.partition(":")
        if kind in ("header", "cookie"):
            value = reply.headers.get(name) if kind == "header" else self.cookies.value(name)
            return None if value is None else [text_of_header(value) if kind == "header" else value]
        path = json_path(source, {**self.values, **values})
        if not reply.is_json and source != "$":
            raise reply.error("the reply is not JSON")
        return path.select(reply.document)

    def _headers(self, request: Request, values: Values, target: str) -> dict[str, bytes]:
        headers = {"Host": self._declaration.one("host"), "User-Agent": "seedbed",
                   "Accept": "application/json, */*;q=0.5", "Content-Type": request.content_type}
        for name, template in self._declaration.headers.items():
            if unknown := names_in(template) - values.keys():
                if request is self._declaration.write:
                    raise Mistake(f"no request selects {{{min(unknown)}}} for the header {name}")
            else:
                headers[name] = fill(template, values)
        encoded = {"Cookie": self.cookies.header(self._declaration.one("host"), target)}
        encoded |= {name: value.encode() for name, value in headers.items()}
        return {name: value for name, value in encoded.items() if value}
