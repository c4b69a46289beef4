"""One declared request, as docs/reference/http.md specifies it, and the escaping of its values.

    request = Request('POST /{key} {"text": "{value}"} -> id=$.id')
    request.body({"value": 'a"b'})   # {"text": "a\\"b"}
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping
from urllib.parse import quote, urlsplit

from seedbed_json_path import QUOTED, JsonPath

Values = Mapping[str, object]
_PLACEHOLDER = re.compile(r"\{(\{[A-Za-z_]\w*\})\}|\{([A-Za-z_]\w*)\}")
_SELECTION = r"(?:\w+=)?(?:\$(?=[.\[\s]|$)|header:|cookie:)"
_URL_SYNTAX = "/?&=%:@!$'()*+,;[]"


class Mistake(Exception):
    """The declaration is wrong, or does not fit the service."""


class Request:
    def __init__(self, text: str, content_type: str = "") -> None:
        request, *rest = re.split(rf"\s+->\s+(?={_SELECTION})", text.strip(), maxsplit=1)
        match = re.fullmatch(r"([A-Za-z]+)\s+([/{]\S*)\s*(.*)", request, re.DOTALL)
        if not match or re.search(r"(^|\s)->", re.sub(QUOTED, "", match[3])):
            raise Mistake(f"`{text}` is not of the form METHOD /PATH [BODY] [-> $.PATH]")
        self.method, self._path, self._body = match[1].upper(), match[2], match[3]
        self.content_type = self._body and (content_type or _type_of(self._body))
        self.names = names_in(text)
        self.selections: dict[str, str] = {}  # by name; a result has none
        for part in re.split(rf",?\s+(?={_SELECTION})", rest[0]) if rest else []:
            name, _, source = part.partition("=") if re.match(r"\w+=", part) else ("", "", part)
            self.selections[name] = source

    def target(self, values: Values) -> str:
        path, start = self._path, ""
        if first := _PLACEHOLDER.match(path):
            path, start = path[first.end():], local_part(fill(first[0], values))
        return quote(start + fill(path, values, _percent_encoded), safe=_URL_SYNTAX)

    def body(self, values: Values) -> str:
        if "json" in self.content_type:
            return _fill_quoted(self._body, values)
        if "xml" in self.content_type:
            return fill(self._body, values, lambda value: re.sub(
                "[<>&'\"]", lambda sign: f"&#{ord(sign[0])};", text_of(value)))
        is_form = "urlencoded" in self.content_type
        return fill(self._body, values, _percent_encoded if is_form else text_of)


def names_in(template: str) -> set[str]:
    return {match[2] for match in _PLACEHOLDER.finditer(template) if match[2]}


def text_of(value: object) -> str:
    return value if isinstance(value, str) else json.dumps(value)


def fill(template: str, values: Values, escape: Callable[[object], str] = text_of) -> str:
    if unknown := names_in(template) - values.keys():
        raise Mistake(f"{{{min(unknown)}}} has no value in `{template}`; there are "
                      + ", ".join(sorted(values)))
    return _PLACEHOLDER.sub(lambda match: match[1] or escape(values[match[2]]), template)


def json_path(template: str, values: Values) -> JsonPath:
    def as_bracket(match: re.Match[str]) -> str:  # a value after a dot is one name, too
        return f"{match[1] or ''}['{match[2]}']" if match[2] else match[0]

    bracketed = re.sub(rf"{QUOTED}|(?:(\.\.)|\.)(\{{\w+\}})", as_bracket, template)
    try:
        return JsonPath(_fill_quoted(bracketed, values))
    except ValueError as error:
        raise Mistake(str(error)) from None


def local_part(url: str) -> str:
    """A service may not know its own name, so the host of its URLs is ignored."""
    return quote(urlsplit(url)._replace(scheme="", netloc="", fragment="").geturl(), _URL_SYNTAX)


def _type_of(body: str) -> str:
    if body[0] in '{["' and not _PLACEHOLDER.match(body):
        return "application/json"
    is_form = re.match(r"[\w.{}\[\]%-]+=", body)
    return "application/x-www-form-urlencoded" if is_form else "text/plain; charset=utf-8"


def _percent_encoded(value: object) -> str:
    return quote(text_of(value), safe="")


def _fill_quoted(template: str, values: Values) -> str:
    def within_quotes(value: object) -> str:
        return json.dumps(text_of(value))[1:-1].replace("'", "\\u0027")

    return "".join(fill(part, values, within_quotes if position % 2 else json.dumps)
                   for position, part in enumerate(re.split(f"({QUOTED})", template)))
