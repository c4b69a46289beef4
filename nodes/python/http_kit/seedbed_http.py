"""The client of declared HTTP operations. docs/reference/http.md says what it does.

Invariants:
1. A write is sent twice only if the declaration calls it idempotent.
2. A write is recorded as failed only if none of its requests has left the client, or if only one
   has, and the service has refused it.
3. A final turn reads every key and every item of its own. If it cannot, the run does not pass.
"""

from __future__ import annotations

import contextlib
import os
import random
import sys
import time
from collections import Counter

import seedbed
from seedbed_http_client import NotSent, Unanswered
from seedbed_http_request import Mistake, Values, text_of
from seedbed_http_session import LONG_TIMEOUT_FACTOR, Declaration, Session
from seedbed_http_setup import identity, shared_facts, sum_of

_SEEDBED_WRAPPER = True
ALL_KEYS_READ = "every key can be read after the faults"
SCALE_OF_COUNT = "seedbed.scale_of_count"  # read by sim/programs/checks/counter_scale.cc
MAX_ATTEMPTS = 3
MAX_ROUNDING = 1e-3  # of a count in floating point, in its units
TIMEOUTS = (408, 499)  # these statuses of the 400s do not say that the service did nothing
REPEATED_SHARE = 0.15  # of the idempotent writes that got an answer; as many are sent twice at once


class Client:
    def __init__(self, node: seedbed.Node, declaration: Declaration) -> None:
        self.node, self.declaration = node, declaration
        self.sessions = [Session(declaration, address)
                         for address in node.addresses(declaration.one("role"))]
        self.facts = shared_facts(node, declaration)
        # Each acknowledged item is a key too, with the values of its write.
        self.items: dict[str, Values] = {}
        self.last_written = ""  # a key
        self.scaled: set[str] = set()  # the keys for which SCALE_OF_COUNT is recorded
        self.error = ""  # of the latest operation
        self.deadline: float | None = None  # of the final reads
        for session in self.sessions:
            session.values |= self.facts.values
            with contextlib.suppress(Unanswered):
                session.log_in(identity(node.id))

    def turn(self, unique: str) -> None:
        key, session = random.choice(list(self.facts.keys)), random.choice(self.sessions)
        kind = self.node.workload.choose({"write": 5, "read": 3, "write between reads": 2})
        # A fault may have undone the latest write, and a further one would hide the loss.
        if self.error and self.last_written and not self.read(self.last_written, [session]):
            return
        if kind == "read" and self.items and (not self.declaration.read or random.random() < 0.5):
            self.read(random.choice(list(self.items)), [session])
        elif kind != "write" and self.declaration.read:
            self.read(key, [session])
        if kind != "read" and self.write(key, unique) and kind != "write":
            self.read(self.last_written, [session])

    def final_turn(self) -> None:
        if self.deadline is None:
            self.deadline = time.monotonic() + int(self.declaration.one("patience_ms")) / 1000
            for session in self.sessions:
                session.timeout *= LONG_TIMEOUT_FACTOR
        keys = [*self.facts.initial, *self.items]
        errors = {}
        for key in keys:
            for first in range(1 if key in self.items else len(self.sessions)):
                if not self.read(key, self.sessions[first:] + self.sessions[:first]):
                    errors[key] = self.error
        if len(errors) == len(keys):
            return  # the service does not answer at all, which the check Progress reports
        for key in errors:  # the service may have come back in the meantime
            self.node.always(self.read(key, self.sessions), ALL_KEYS_READ, f"{key}: {self.error}")
        self.node.always(True, ALL_KEYS_READ)

    def read(self, key: str, sessions: list[Session]) -> bool:
        """Tries each session once, or in a final turn until the deadline."""
        recorded = self.node.invoke("read", key=key)
        pause = 0.1
        while True:
            for session in sessions:
                try:
                    recorded.ok(self.result(key, session))
                    self.error = ""
                    return True
                except Unanswered as error:
                    self.error = " ".join(str(error).split())
            if self.deadline is None or time.monotonic() >= self.deadline:
                recorded.unknown(self.error)
                return False
            time.sleep(pause := min(2 * pause, 2))

    def result(self, key: str, session: Session) -> object:
        """What the history holds of a read."""
        request = self.declaration.read_item if key in self.items else self.declaration.read
        assert request is not None
        values = identity(self.node.id)
        session.log_in(values)
        found = session.read(request, {**values, **(self.items.get(key) or self.facts.keys[key])})
        if found is None and not self.facts.omits_empty:
            raise session.last_reply.error("the path selects nothing")
        is_unusual = key not in self.items and session.ending not in self.facts.endings
        if is_unusual:
            raise session.last_reply.error(
                f"the list ends with {session.ending}, which it never did before the faults")
        found, initial = found or [], self.facts.initial.get(key, [])
        if self.declaration.model == "counter":
            first = sum_of(initial, session.last_reply)
            self.record_scale(key, first)
            change = sum_of(found, session.last_reply) - first
            units = change / self.facts.unit
            if abs(units - round(units)) > MAX_ROUNDING:
                raise session.last_reply.error(
                    f"the count has changed by {change}, which is no multiple of its unit "
                    f"{self.facts.unit:g}")
            return round(units)
        texts = Counter(map(text_of, found))
        for old in initial:
            del texts[text_of(old)]
        if self.declaration.model == "register":
            return seedbed.digest(", ".join(texts)) or None
        return sorted(texts if self.declaration.model == "set" else texts.elements())

    def record_scale(self, key: str, first: float) -> None:
        """Lets a report show the number that a reply had, if the history has another one."""
        unit, tried = self.facts.unit, self.facts.change_in_trial or self.facts.unit
        if (first != 0 or unit != 1 or tried != unit) and key not in self.scaled:
            self.scaled.add(key)
            self.node.observe(SCALE_OF_COUNT,
                              {"key": key, "first": first, "unit": unit, "in_trial": tried})

    def write(self, key: str, unique: str) -> bool:
        declaration = self.declaration
        value: object = unique
        if declaration.model == "counter":
            value = random.randint(1, 9) if "value" in declaration.write.names else 1
        values = {**identity(unique), "value": value, **self.facts.keys[key]}
        keys = [key] * bool(declaration.read) + [unique] * bool(declaration.read_item)
        is_register = declaration.model == "register"
        adds = [] if is_register else [self.node.invoke("add", value, one) for one in keys]
        may_repeat = bool(declaration.one("idempotent"))
        outcomes: list[Values | Unanswered] = []
        for _ in range(MAX_ATTEMPTS if may_repeat else 1):
            if is_register:
                recorded = self.node.invoke("write", value, key)
                outcomes += self.attempt(values, copies=1)
                self.conclude(recorded, outcomes[-1:], self.is_refused(outcomes))
            else:
                has_twin = may_repeat and random.random() < REPEATED_SHARE
                outcomes += self.attempt(values, copies=2 if has_twin else 1)
            if self.is_refused(outcomes):
                break
            if answers_in(outcomes) and random.random() >= REPEATED_SHARE:
                break
        for recorded in adds:
            self.conclude(recorded, outcomes, self.is_refused(outcomes))
        if answers := answers_in(outcomes):
            self.last_written = keys[0]
            if declaration.read_item:
                self.items[unique] = {**values, **answers[0]}
        return bool(answers)

    def attempt(self, values: Values, copies: int) -> list[Values | Unanswered]:
        """Sends all copies of the write before it waits. Returns what each one has selected."""
        request = self.declaration.write
        outcomes: list[Values | Unanswered] = []
        pending = []
        for session in random.choices(self.sessions, k=copies):
            try:
                session.log_in(identity(self.node.id))
            except Unanswered as error:
                outcomes.append(NotSent(str(error)))
                continue
            try:
                pending.append((session, session.send(request, values)))
            except Unanswered as error:
                outcomes.append(error)
        for session, sent in pending:
            try:
                reply = session.receive(*sent)
                if not self.facts.acknowledges(reply):
                    session.forget_login()
                    raise reply.error("no success")
                outcomes.append(session.selected(request, values, reply))
            except Unanswered as error:
                outcomes.append(error)
        return outcomes

    def is_refused(self, outcomes: list[Values | Unanswered]) -> bool:
        """Of several copies, the service may refuse one because another has taken effect."""
        sent = [outcome for outcome in outcomes if not isinstance(outcome, NotSent)]
        status = sent[0].status if len(sent) == 1 and isinstance(sent[0], Unanswered) else 0
        is_unknown = status in TIMEOUTS or str(status) in self.declaration.all("unknown_status")
        return status // 100 == 4 and not is_unknown

    def conclude(self, recorded: seedbed.Operation, outcomes: list[Values | Unanswered],
                 is_refused: bool) -> None:
        self.error = "" if answers_in(outcomes) else " ".join(str(outcomes[-1]).split())
        if not self.error:
            recorded.ok()
        elif is_refused or all(isinstance(outcome, NotSent) for outcome in outcomes):
            recorded.fail(self.error)
        else:
            recorded.unknown(self.error)


def answers_in(outcomes: list[Values | Unanswered]) -> list[Values]:
    return [outcome for outcome in outcomes if not isinstance(outcome, Unanswered)]


def main() -> None:
    node = seedbed.Node()
    try:
        client = Client(node, Declaration(os.environ))
    except (Mistake, Unanswered) as error:
        sys.exit(f"the declaration `http` does not fit: {error}")
    for turn in node.turns():
        # Most services accept letters and digits in any field.
        client.final_turn() if turn.final else client.turn(f"{node.id}n{turn.number}")


if __name__ == "__main__":
    main()
