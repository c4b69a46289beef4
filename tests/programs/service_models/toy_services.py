"""A feed, a lock and a job queue, each correct or with one planted bug, and clients for them.

A service has a method for each function, and `client`: a generator that yields a function and a
value, and is sent the result, or None.
"""

import heapq
import itertools
import random

REFUSED = object()
LEASE_MS = 60


class Service:
    def __init__(self, seed, bug):
        self.random = random.Random(seed)
        self.bug = bug
        self.now = 0
        self.unique = itertools.count(1)

    def has(self, bug):
        return self.bug == bug and self.random.random() < 0.3


class Feed(Service):
    name = "feed"
    last_request = ("watch", {"after": 0})
    bugs = {
        "resumes too early": "old-event", "reorders": "old-event", "skips": "missed-event",
        "announces the head": "early-progress", "ends early": "lost-message",
        "forgets the tail": "conflicting-position", "fills a gap": "stale-position",
        "keeps what it refused": "phantom-event", "appends twice": "duplicate-message"}

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.log = {}

    def publish(self, message):
        if self.log and self.has("forgets the tail"):
            self.log.popitem()
        for _ in range(2 if self.has("appends twice") else 1):
            position = max(self.log, default=9) + (-1 if self.has("fills a gap") else 2)
            self.log[position] = message
        if self.has("keeps what it refused"):
            return REFUSED
        return {"position": self.random.choice([position, position, None])}

    def watch(self, after):
        start = after - self.has("resumes too early")
        due = sorted(event for event in self.log.items() if event[0] > start)
        events = due[self.has("skips"):self.random.randint(1, 5) if after else None]
        is_all = len(events) == len(due)
        announces = is_all or self.has("announces the head")
        return {"events": events[::-1] if self.has("reorders") else events,
                "through": max(self.log, default=0) if announces else None,
                "end": is_all or self.has("ends early")}

    def client(self):
        cursor = 0
        while True:
            yield "publish", {"message": self.random.choice([next(self.unique), "again"])}
            if found := (yield "watch", {"after": cursor}):
                cursor = max(cursor, found["through"] or 0, *(at for at, _ in found["events"]))


class Lease(Service):
    name = "lease"
    last_request = ("inspect", None)
    bugs = {
        "grants a held lock": "two-holders", "expires early": "lost-lease",
        "forgets a renewal": "two-holders", "forgets a revocation": "revived-lease",
        "expires late": "overdue-lease", "keeps what it refused": "phantom-holder",
        "repeats a token": "stale-token", "lowers the token": "stale-token",
        "accepts any token": "unfenced-write"}

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.holder, self.end, self.token, self.fence = None, 0, 0, 0

    def current(self):
        return self.holder if self.now < self.end else None

    def grant(self, holder, ttl_ms):
        if self.current() and not self.has("grants a held lock"):
            return REFUSED
        factor = 0 if self.has("expires early") else 5 if self.has("expires late") else 1
        self.holder, self.end = holder, self.now + ttl_ms * factor
        self.token += 0 if self.has("repeats a token") else 1
        token = -self.token if self.has("lowers the token") else self.token
        return REFUSED if self.has("keeps what it refused") else {"token": token}

    def renew(self, holder, ttl_ms):
        if self.current() != holder:
            return REFUSED
        if not self.has("forgets a renewal"):
            self.end = self.now + ttl_ms
        return {}

    def revoke(self, holder):
        if self.current() == holder and not self.has("forgets a revocation"):
            self.holder = None
        return {}

    def inspect(self, grace_ms=None):
        return {"holder": self.current()}

    def fenced_write(self, token):
        if token < self.fence and not self.has("accepts any token"):
            return REFUSED
        self.fence = token
        return {}

    def client(self):
        while True:
            holder = {"holder": next(self.unique)}
            granted = yield "grant", {**holder, "ttl_ms": LEASE_MS}
            for _ in range(self.random.randint(1, 12) if granted else 1):
                ttl_ms = self.random.choice([LEASE_MS, LEASE_MS, LEASE_MS // 3])
                yield self.random.choice([
                    ("renew", {**holder, "ttl_ms": ttl_ms}), ("revoke", holder),
                    ("inspect", {"grace_ms": 0}), ("fenced-write", granted or {"token": 0})])


class JobQueue(Service):
    name = "job-queue"
    last_request = ("audit", None)
    bugs = {
        "drops a new job": "lost-job", "drops a taken job": "lost-job",
        "keeps what it refused": "phantom-job", "forgets a finish": "revived-job",
        "does not hide a job": "two-workers", "forgets an attempt": "too-many-attempts",
        "ignores the delay": "early-job"}

    def __init__(self, *arguments):
        super().__init__(*arguments)
        self.due, self.attempts = {}, {}

    def submit(self, job, max_attempts, delay_ms):
        if not self.has("drops a new job"):
            self.due[job] = self.now + (0 if self.has("ignores the delay") else delay_ms)
        self.attempts[job] = max_attempts
        return REFUSED if self.has("keeps what it refused") else {}

    def take(self, lease_ms):
        for job, due in self.due.items():
            if due <= self.now and self.attempts[job] > 0:
                self.attempts[job] -= not self.has("forgets an attempt")
                self.due[job] = self.now + (0 if self.has("does not hide a job") else lease_ms)
                if self.has("drops a taken job"):
                    del self.due[job]
                return {"job": job}
        return {"job": None}

    def finish(self, job):
        if not self.has("forgets a finish"):
            self.due.pop(job, None)
        return {}

    def abandon(self, job):
        if job in self.due:
            self.due[job] = self.now
        return {}

    def audit(self):
        return {"jobs": list(self.due)}

    def client(self):
        while True:
            yield "submit", {"job": next(self.unique), "max_attempts": 2, "delay_ms": 40}
            for _ in range(3):
                taken = yield "take", {"lease_ms": LEASE_MS}
                if taken and taken["job"]:
                    yield self.random.choice([("finish", taken), ("abandon", taken),
                                              ("audit", None)])


def history(kind, seed, bug=None, operations=150):
    """Returns the events of four clients, with `seed` as their key. Some requests are lost, and
    some take effect long after their client has given up."""
    service = kind(seed, bug)
    draw = service.random
    events, agenda, numbers = [], [], itertools.count()
    processes = iter(range(seed * 1000, seed * 1000 + operations))

    def after(delay, *call):
        heapq.heappush(agenda, (service.now + delay, next(numbers), call))

    def record(request, **fields):
        events.append({**request, "key": seed, "time": service.now * 10**6, **fields})

    def apply(request):
        return getattr(service, request["f"].replace("-", "_"))(**(request["value"] or {}))

    def begin(client, result):
        if (process := next(processes, None)) is None:
            return
        request = dict(zip(("f", "value"), client.send(result), strict=True), process=process)
        record(request, type="invoke")
        if draw.random() > 0.15:
            after(draw.randint(0, 5), serve, client, request)
            return
        after(10, end, client, request, "info", None)
        if draw.random() < 0.6:
            after(draw.randint(0, 100), apply, request)

    def serve(client, request):
        result = apply(request)
        outcome = ("fail", None) if result is REFUSED else ("ok", result)
        after(draw.choice([0, 1, 2, 3, 4, 5, 80]), end, client, request, *outcome)

    def end(client, request, outcome, result):
        record(request, type=outcome, value=result)
        after(draw.randint(0, 10), begin, client, result)

    for _ in range(4):
        after(1, begin, service.client(), None)
    while agenda:
        service.now, _, (action, *arguments) = heapq.heappop(agenda)
        action(*arguments)
    last = dict(zip(("f", "value"), kind.last_request, strict=True), process=seed * 1000 + 999)
    record(last, type="invoke")
    record(last, type="ok", value=apply(last))
    return events
