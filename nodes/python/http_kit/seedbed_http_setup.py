"""The set-up of a declared HTTP service, before any fault.

The first client sends the requests of `setup` and `create`, tries the declaration, and tells the
other clients what it has learnt:

    facts = shared_facts(node, declaration)   # raises Mistake
"""

from __future__ import annotations

import itertools
import json
import math
import os
import random
import re
import socket
import time
from collections.abc import Callable
from functools import partial

from seedbed_http_client import Misfit, Reply, Unanswered
from seedbed_http_request import Mistake, Request, Values, text_of
from seedbed_http_session import ABSENT, ON_LATER_PAGE, Declaration, Session

TYPE_CHECKING = False  # importing `typing` would cost each start several milliseconds
if TYPE_CHECKING:
    from typing import TypeVar

    import seedbed

    T = TypeVar("T")

TRIAL_KEY = "trial1"
PATIENCE_SECONDS = 60
PAUSES_FOR_STALE_READS = (0, 1, 4, PATIENCE_SECONDS / 4, PATIENCE_SECONDS / 2)
WRITES_FOR_SECOND_PAGE = (4, 8, 16, 32, 64, 128)  # after each, the trial waits for stale reads
UNIT_DIGITS = 9  # after the point; further ones are errors of floating point
FACTS_PORT = 7357
FACTS_FILE = "/tmp/seedbed_http_facts"  # outside of the data directory, so it outlives a crash


class Facts:
    def __init__(self) -> None:
        self.values: dict[str, object] = {}  # that `setup` has selected
        self.keys: dict[str, dict[str, object]] = {}  # each with the values of its placeholders
        self.initial: dict[str, list[object]] = {}  # what each key holds after the set-up
        self.redirection: list[str | None] = []  # that acknowledges a write; see parts_of()
        self.omits_empty = False  # a reply lacks the selected member while there is no value
        self.endings = [""]  # the values of Session.ending with which a whole list has ended
        self.unit: float = 1  # by which a write of 1 changes a count; negative if the count falls
        self.change_in_trial: float = 0  # for each write of 1; 0 if the writes disagreed

    def acknowledges(self, reply: Reply) -> bool:
        """False if the reply leads elsewhere than those of the trial did."""
        parts = parts_of(reply.redirection())
        return parts[:1] == self.redirection[:1] and len(parts) == len(self.redirection) and all(
            usual is None or _without_ids(usual) == _without_ids(parts[i])
            for i, usual in enumerate(self.redirection))


def parts_of(redirection: str) -> list[str]:
    """The status, and then the words of the place with their separators."""
    return re.split(r"([ /?&=#])", redirection) if redirection else []


def _without_ids(part: str) -> str:
    return re.sub(r"[\w-]*\d[\w-]*", "", part)


def common_redirection(first: str, second: str) -> list[str | None]:
    """The parts of `second`. None stands for an id that has no digit, such as a slug."""
    earlier, parts = parts_of(first), parts_of(second)
    if len(earlier) != len(parts):
        return [*parts]
    return [part if _without_ids(part) == _without_ids(earlier[i]) else None
            for i, part in enumerate(parts)]


def identity(unique: str) -> dict[str, object]:
    """The placeholders that identify one request."""
    digits = f"{random.getrandbits(120):030x}"
    return {"unique": unique, "number": random.randrange(1, 1 << 31),
            "uuid": f"{digits[:8]}-{digits[8:12]}-4{digits[12:15]}-8{digits[15:18]}-{digits[18:]}"}


def sum_of(found: list[object], reply: Reply) -> float:
    try:
        total = sum(one if isinstance(one, int) else float(text_of(one)) for one in found)
        round(total)  # refuses infinity and NaN
    except (ValueError, OverflowError):
        raise reply.error("the result is no number") from None
    return total


def unit_of(change: float) -> float:
    """The largest power of ten that divides `change`, with its sign.

    A count may be in cents, or may fall. Any other factor could be a write that counts twice.
    """
    digits = str(abs(round(change * 10 ** UNIT_DIGITS)))
    zeros = len(digits) - len(digits.rstrip("0"))
    return math.copysign(float(f"1e{zeros - UNIT_DIGITS}"), change) if change else 1


def patiently(attempt: Callable[[], T]) -> T:
    """Waits for a service that is still starting."""
    begin = time.monotonic()
    while True:
        try:
            return attempt()
        except Unanswered as error:
            waited = time.monotonic() - begin
            if isinstance(error, Misfit) or waited > PATIENCE_SECONDS:
                raise Mistake(str(error)) from None
            time.sleep(0.1 + waited / 2)


class Preparation:
    def __init__(self, declaration: Declaration, address: str) -> None:
        self._declaration, self._address = declaration, address
        self._facts = Facts()
        self._session = self._new_session()
        self._uniques = (f"setup{number}" for number in itertools.count(1))

    def prepare(self, keys: list[str]) -> Facts:
        declaration, facts = self._declaration, self._facts
        facts.values = self._send_all("setup", {})
        self._log_in_anew()
        of_key = {"key"}.union(*(one.selections for one in declaration.requests("create")))
        has_keys = all(one.names & of_key for one in (declaration.write, declaration.read) if one)
        for key in [*keys, TRIAL_KEY] if has_keys else keys[:1]:
            facts.keys[key] = self._send_all("create", {"key": key})
        self._try(facts.keys.pop(TRIAL_KEY) if has_keys else facts.keys[keys[0]])
        if declaration.read:
            for key, values in facts.keys.items():
                facts.initial[key] = self._read(declaration.read, values) or []
                self._learn_ending()
        return facts

    def _new_session(self) -> Session:
        session = Session(self._declaration, self._address)
        session.values |= self._facts.values
        session.timeout = PATIENCE_SECONDS / 2
        return session

    def _log_in_anew(self) -> None:
        self._session = self._new_session()
        patiently(lambda: self._session.log_in(identity(next(self._uniques))))

    def _send_all(self, field: str, values: dict[str, object]) -> dict[str, object]:
        for request in self._declaration.requests(field):
            selected = patiently(partial(self._send, request, values))
            values |= {name: selected[name] for name in request.selections}
        return values

    def _send(self, request: Request, values: Values) -> dict[str, object]:
        """Returns the values of all placeholders, and what the request selects."""
        unique = next(self._uniques)
        value = 1 if self._declaration.model == "counter" else unique
        own = {**identity(unique), "value": value, **values}
        return own | self._session.selected(request, own, self._session.ask(request, own))

    def _read(self, request: Request, values: Values) -> list[object] | None:
        own = {**identity(next(self._uniques)), **values}
        return patiently(lambda: self._session.read(request, own))

    def _try(self, values: Values) -> None:
        declaration = self._declaration
        before = self._read(declaration.read, values) if declaration.read else []
        self._facts.omits_empty = before is None
        self._learn_ending()
        redirections, changes = [], set()
        for _ in range(2):  # the second one shows a conflict with the first
            written = patiently(partial(self._send, declaration.write, values))
            redirections.append(self._session.last_reply.redirection())
            self._facts.redirection = common_redirection(redirections[0], redirections[-1])
            if declaration.read_item:
                self._await_write(declaration.read_item, written, [])
            if declaration.read:
                earlier = before or []
                before = self._await_write(declaration.read, written, earlier)
                if declaration.model == "counter":
                    reply = self._session.last_reply
                    changes.add(round(sum_of(before, reply) - sum_of(earlier, reply), UNIT_DIGITS))
        if len(changes) == 1:
            self._facts.change_in_trial = changes.pop()
        declared_unit = float(declaration.one("unit") or 0)
        self._facts.unit = declared_unit or unit_of(self._facts.change_in_trial)
        if declaration.read and declaration.one("next"):
            self._reach_second_page(declaration.read, values)
        request = declaration.read or declaration.read_item
        assert request is not None
        if self._session.cookies and self._read(request, written):
            self._log_in_anew()
            if not self._read(request, written) and not declaration.one("eventual"):
                raise self._session.last_reply.error("a second session does not see the writes")

    def _learn_ending(self) -> None:
        """Call it after a read that has returned the whole list."""
        ending = self._session.ending
        # What stands for an empty list also stands for an empty last page.
        for one in ending, ending.removesuffix(ON_LATER_PAGE) + ON_LATER_PAGE:
            if one not in self._facts.endings:
                self._facts.endings.append(one)

    def _reach_second_page(self, request: Request, values: Values) -> None:
        """Otherwise a mistake in `next` would show only in the run, as lost writes."""
        written: list[object] = []
        for count in WRITES_FOR_SECOND_PAGE if self._declaration.model.endswith("set") else ():
            while len(written) < count:
                sent = patiently(partial(self._send, self._declaration.write, values))
                written.append(sent["value"])
                # An empty last page may show only when the one before it is just full.
                found = self._read(request, values) or []
                if all(value in found for value in written):
                    self._learn_ending()
            lacking = self._await_values(request, values, written)
            session, reply = self._session, self._session.last_reply
            if not lacking:
                self._learn_ending()
            elif session.ending:
                raise reply.error(f"the list lacks {lacking[0]}, and ends with {session.ending}")
            elif session.pages == 1 and session.next_in(reply, values) is None:
                raise reply.error(f"the list lacks {lacking[0]}, and no reply has the member "
                                  f"{self._declaration.one('next')} of `next`")
            if lacking or session.pages > 1:
                return

    def _await_values(self, request: Request, values: Values,
                      written: list[object]) -> list[object]:
        """Returns those of `written` that the read still lacks."""
        for pause in PAUSES_FOR_STALE_READS:
            time.sleep(pause)
            found = self._read(request, values) or []
            if not (lacking := [value for value in written if value not in found]):
                break
        return lacking

    def _await_write(self, request: Request, written: Values, before: list[object]) -> list[object]:
        """A readable reply that merely lacks the write is left to the model."""
        is_counter = self._declaration.model == "counter"
        for pause in PAUSES_FOR_STALE_READS:
            time.sleep(pause)
            found, reply = self._read(request, written), self._session.last_reply
            if found and len(found) > 1 and self._declaration.model == "register":
                raise reply.error("the read of a register selects several values")
            if found and (sum_of(found, reply) != sum_of(before, reply) if is_counter
                          else written["value"] in found):
                if request is self._declaration.read:
                    self._learn_ending()
                return found
        is_elsewhere = not is_counter and text_of(written["value"]) in reply.text
        if found != before or is_elsewhere or reply.status in ABSENT or self._facts.redirection:
            raise reply.error(f"the read does not select {written['value']}, which was written")
        return before


def shared_facts(node: seedbed.Node, declaration: Declaration) -> Facts:
    """Blocks until the first client has set the service up."""
    path = f"{FACTS_FILE}_{node.id}"
    if not os.path.exists(path):
        is_first = node.id == node.roles[node.role][0]
        text = _prepare_for_all(node, declaration) if is_first else _receive(node)
        with open(path, "wb") as copy:
            copy.write(text)
    facts = Facts()
    with open(path, "rb") as file:
        vars(facts).update(json.load(file))
    return facts


def _prepare_for_all(node: seedbed.Node, declaration: Declaration) -> bytes:
    server = node.addresses(declaration.one("role"))[0]
    facts = Preparation(declaration, server).prepare(node.workload.keys)
    text = json.dumps(vars(facts)).encode()

    def tell(address: str) -> None:
        try:
            with socket.create_connection((address, FACTS_PORT)) as other:
                other.sendall(text)
        except OSError as error:
            raise Unanswered(f"the client at {address}: {error}") from None

    for address in node.addresses(node.role)[1:]:
        patiently(partial(tell, address))
    return text


def _receive(node: seedbed.Node) -> bytes:
    own = node.addresses(node.role)[node.roles[node.role].index(node.id)]
    with socket.create_server((own, FACTS_PORT)) as listener, listener.accept()[0] as first:
        return first.makefile("rb").read()
