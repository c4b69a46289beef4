"""HTTP itself (RFC 9110): one request on a connection of its own, its reply, and cookies.

    connection = connect("10.0.0.1", 8000, timeout=1)
    connection.request("GET", "/notes")
    reply = Reply("GET /notes", connection.getresponse())
"""

from __future__ import annotations

import http.client
import io
import json
import re
import time

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    from http.cookiejar import Cookie, CookieJar
    from typing import Any
    from urllib.request import Request

MAX_BODY_BYTES = 16 << 20
MAX_REPLY_SECONDS = 60  # the timeout of a connection holds only between two of its bytes
SHOWN_CHARACTERS = 160
SEE_OTHER = (302, 303)
_QUOTED = r'"(?:[^"\\]|\\.)*"'
_LINK = re.compile(rf'<([^>]*)>((?:[^",]|{_QUOTED})*)')
_LINK_PARAMETER = re.compile(rf';\s*([^\s;=]+)\s*(?:=\s*({_QUOTED}|[^\s;]*))?')


class Unanswered(Exception):
    """A request has no usable answer, so its effect is unknown."""

    status = 0  # of the reply, if there is one


class NotSent(Unanswered):
    """The request has not left the client."""


class Misfit(Unanswered):
    """The service has answered, but not as the declaration says."""


class EndlessReply(TimeoutError):
    """A reply without a length has begun, and has not ended in time."""


class _ReaderWithDeadline(io.RawIOBase):
    def __init__(self, source: Any) -> None:
        self._source, self._deadline = source, time.monotonic() + MAX_REPLY_SECONDS

    def readable(self) -> bool:
        return True

    def readinto(self, buffer: Any) -> Any:
        if time.monotonic() > self._deadline:
            raise TimeoutError("timed out")
        return self._source.readinto(buffer)

    def close(self) -> None:
        self._source.close()
        super().close()


class _FinalResponse(http.client.HTTPResponse):
    """Has a deadline, and skips all interim replies, such as 103. The base class skips only 100."""

    def begin(self) -> None:
        self.fp = io.BufferedReader(_ReaderWithDeadline(self.fp.detach()))
        super().begin()
        while self.status // 100 == 1 and self.status != http.client.SWITCHING_PROTOCOLS:
            vars(self)["headers"] = None  # or begin() reads nothing
            super().begin()


def connect(address: str, port: int, timeout: float,
            tls_name: str = "") -> http.client.HTTPConnection:
    """Blocks, and raises OSError. With a `tls_name`, any certificate is accepted."""
    connection = http.client.HTTPConnection(address, port, timeout)
    connection.response_class = _FinalResponse
    connection.connect()
    if tls_name:
        import ssl

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        context.set_alpn_protocols(["http/1.1"])
        connection.sock = context.wrap_socket(connection.sock, server_hostname=tls_name)
    return connection


def text_of_header(value: str) -> str:
    """The library reads the bytes of a header as Latin-1, but most services mean UTF-8."""
    return value.encode("latin-1").decode(errors="replace")


class Reply:
    def __init__(self, request: str, response: http.client.HTTPResponse) -> None:
        """Blocks. Raises OSError, HTTPException and Misfit."""
        self.request, self.status, self.headers = request, response.status, response.headers
        has_length = response.length is not None or response.chunked
        try:
            body = response.read(MAX_BODY_BYTES)
        except TimeoutError:
            if response.length is None:
                raise EndlessReply("the reply is a stream that does not end") from None
            raise
        if response.length or len(body) == MAX_BODY_BYTES:
            raise OSError(f"the reply is incomplete after {len(body)} bytes")
        self.text = ""
        self.text = self._decoded(body).decode("utf-8-sig", errors="replace")
        try:
            self.document, self.is_json = json.loads(self.text), True
        except (ValueError, RecursionError):
            self.document, self.is_json = self.text.strip(), False
        self.may_be_cut = not has_length and not self.is_json

    def error(self, why: str) -> Unanswered:
        shown = " ".join(f"{self.headers.get('Location', '')} {self.text[:2000]}".split())
        kind = Unanswered if self.status >= 500 or self.status in (408, 429) else Misfit
        error = kind(f"{why}\n{self.request}\n=> {self.status} {shown[:SHOWN_CHARACTERS]}")
        error.status = self.status
        return error

    def require_success(self, *other_statuses: int) -> None:
        if self.status // 100 != 2 and self.status not in other_statuses:
            raise self.error("no success")

    def redirection(self) -> str:
        """The status and the place to which the reply leads; empty if it is no redirect."""
        is_redirect = self.status in SEE_OTHER
        return f"{self.status} {self.headers.get('Location', '')}" if is_redirect else ""

    def link(self, relation: str) -> str:
        """The target of the first header `Link` with that relation (RFC 8288); empty if none."""
        for target, parameters in _LINK.findall(",".join(self.headers.get_all("Link", []))):
            relations = [value for name, value in _LINK_PARAMETER.findall(parameters)
                         if name.lower() == "rel"]
            if relations and relation in relations[0].strip('"').lower().split():
                return str(target)
        return ""

    def _decoded(self, body: bytes) -> bytes:
        """Some services compress their replies although the client has asked for `identity`."""
        codings = ",".join(self.headers.get_all("Content-Encoding", [])).lower()
        for coding in reversed(codings.replace(",", " ").split()):
            if not body or coding == "identity":
                continue
            if coding not in ("gzip", "x-gzip", "deflate"):
                raise self.error(f"the reply has the encoding {coding}, which cannot be read")
            import zlib

            stream = zlib.decompressobj(wbits=32 + zlib.MAX_WBITS)  # detects either header
            try:
                body = stream.decompress(body, MAX_BODY_BYTES)
            except zlib.error:
                raise self.error(f"the reply is not in its encoding {coding}") from None
            if not stream.eof:
                raise OSError(f"the reply is incomplete after {len(body)} bytes")
        return body


class Cookies:
    """The cookies of one session (RFC 6265).

    A service may not know its own name, and often stands behind a proxy that ends TLS. So a cookie
    with any `Domain` goes to all hosts, and `Secure` is ignored.
    """

    def __init__(self) -> None:
        self._jar: CookieJar | None = None  # its import is slow, and most services set no cookie

    def __bool__(self) -> bool:
        return bool(self._jar)

    def copy(self) -> Cookies:
        other = Cookies()
        if self._jar:
            other._jar = _new_jar()
            for cookie in self._jar:
                other._jar.set_cookie(cookie)
        return other

    def receive(self, host: str, target: str, response: http.client.HTTPResponse) -> None:
        if "Set-Cookie" not in response.headers:
            return
        if self._jar is None:
            self._jar = _new_jar()
        for cookie in self._jar.make_cookies(response, _request_of_jar(host, target)):
            cookie.secure = False
            self._jar.set_cookie(cookie)

    def header(self, host: str, target: str) -> bytes:
        """The value of the header `Cookie`, with the bytes that the service has sent."""
        if self._jar is None:
            return b""
        request = _request_of_jar(host, target)
        self._jar.add_cookie_header(request)
        return request.get_header("Cookie", "").encode("latin-1")

    def value(self, name: str) -> str | None:
        return next((text_of_header(cookie.value or "") for cookie in self._jar or ()
                     if cookie.name == name), None)


def _new_jar() -> CookieJar:
    from http.cookiejar import CookieJar, DefaultCookiePolicy

    class AnyDomain(DefaultCookiePolicy):
        def domain_return_ok(self, domain: str, request: object) -> bool:
            return True

        def return_ok_domain(self, cookie: Cookie, request: Request) -> bool:
            return cookie.domain_specified or super().return_ok_domain(cookie, request)

    return CookieJar(AnyDomain(strict_ns_domain=DefaultCookiePolicy.DomainStrictNonDomain))


def _request_of_jar(host: str, target: str) -> Request:
    from urllib.request import Request

    return Request(f"http://{host}{target}")
