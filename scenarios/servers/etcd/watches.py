"""Watches on the workload's keys, recorded for the model `feed`.

A position is a revision, and its message lists its changes.
"""

import asyncio
import contextlib
import itertools
from collections.abc import Iterable

import seedbed
from member import ERRORS, WORKLOAD_RANGE, Member, revision_of
from small_grpc import Call, Message

ALL_WATCHES = 2**64 - 1  # the watch id -1
MAX_WATCHES = 24
EVENTS_PER_RECORD = 16
RECONNECT_SECONDS = 0.3


def message_of(changes: Iterable[tuple[str, str | None]]) -> str:
    return ", ".join(f"delete {key}" if value is None else f"{key}={seedbed.digest(value)}"
                     for key, value in changes)


class Watch:
    def __init__(self, node: seedbed.Node, after: int | None) -> None:
        self.node = node
        self.cursor = after  # the highest revision that was delivered; None: begin anywhere
        self.is_created = False  # on the current connection
        self.start = 0  # the revision that it asked for there
        self._recorded = after  # the cursor before `_events`
        self._events: list[object] = []

    def confirm(self, revision: int) -> None:
        self.is_created = True
        if self.cursor is None:
            self.cursor = self._recorded = revision

    def deliver(self, events: list[Message]) -> None:
        rows = [(event.part(2), bool(event.number(1))) for event in events]
        for revision, changes in itertools.groupby(rows, lambda change: change[0].number(3)):
            message = message_of((row.text(1), None if deleted else row.text(5))
                                 for row, deleted in changes)
            self._events.append([revision, message])
            if revision < self.start:
                self.node.unreachable("an event precedes its watch", [revision, self.start])
            jumps = revision - 1 != self.cursor
            self.cursor = max(self.cursor or 0, revision)
            # A jump may be a finding, whose report should show this moment.
            if jumps or len(self._events) == EVENTS_PER_RECORD:
                self.record()

    def record(self, through: int | None = None) -> None:
        if through is not None:
            self.cursor = max(self.cursor or 0, through)
        if self._events or self.cursor != self._recorded:
            operation = self.node.invoke("watch", {"after": self._recorded})
            operation.ok({"events": self._events, "through": through})
        self._events, self._recorded = [], self.cursor


class WatchStream:
    """The watches at one member. They share a stream, and resume when it breaks."""

    def __init__(self, node: seedbed.Node, member: Member) -> None:
        self.node, self.member = node, member
        self.pause_seconds = 0.0  # the consumer is slow once, after the next response
        self._watches: dict[int, Watch] = {}
        self._last_id = 0
        self._call: Call | None = None

    def add(self, after: int | None) -> None:
        if self._last_id == 0:
            self.node.spawn(self._follow())
        if len(self._watches) == MAX_WATCHES:
            self.cancel_oldest()
        self._last_id += 1
        self._watches[self._last_id] = Watch(self.node, after)
        self._create(self._last_id)

    def cancel_oldest(self) -> None:
        if self._watches:
            oldest = min(self._watches)
            self._watches.pop(oldest).record()
            if self._call:
                self._call.send({2: {1: oldest}})

    def request_progress(self) -> None:
        if self._call:
            self.node.log(f"the watches at {self.member.name} ask for their progress")
            self._call.send({3: {}})

    def reconnect(self) -> None:
        if self._call:
            self._call.channel.close()

    def has_reached(self, revision: int) -> bool:
        return all((watch.cursor or 0) >= revision for watch in self._watches.values())

    def record(self) -> None:
        for watch in self._watches.values():
            watch.record()

    def _create(self, watch_id: int) -> None:
        watch = self._watches[watch_id]
        watch.is_created = False
        start = watch.start = 0 if watch.cursor is None else watch.cursor + 1
        if self._call:
            self.node.log(f"watch {watch_id} at {self.member.name} starts at revision {start}")
            self._call.send({1: {**WORKLOAD_RANGE, 3: start, 4: True, 7: watch_id}})

    async def _follow(self) -> None:
        while True:
            with contextlib.suppress(*ERRORS):
                self._call = (await self.member.new_channel()).call("/etcdserverpb.Watch/Watch")
                for watch_id in self._watches:
                    self._create(watch_id)
                while True:
                    self._handle(await self._call.receive())
                    if pause := self.pause_seconds:
                        self.node.log(f"the watches at {self.member.name} pause for {pause:.1f} s")
                        await asyncio.sleep(pause)
                        self.pause_seconds = 0
            self.reconnect()
            self._call = None
            self.record()
            await asyncio.sleep(RECONNECT_SECONDS)

    def _handle(self, response: Message) -> None:
        watch_id, created, canceled = response.number(2), response.number(3), response.number(4)
        if watch_id == ALL_WATCHES and not created:
            for watch in self._watches.values():
                if watch.is_created:
                    watch.record(through=revision_of(response))
        elif watch_id not in self._watches:
            return
        elif canceled:
            self._watches.pop(watch_id).record()
        elif created:
            self._watches[watch_id].confirm(revision_of(response))
        elif events := response.parts(11):
            self._watches[watch_id].deliver(events)
        else:
            self._watches[watch_id].record(through=revision_of(response))
