"""Starts `seedbed play`, and speaks to it as its page does."""

import base64
import gzip
import http.client
import itertools
import json
import re
import subprocess
from collections import namedtuple
from urllib.parse import urlsplit

from harness import SEEDBED, SeedbedTest

SECOND = 1_000_000
LISTED_MESSAGES = 40  # as in web/src/play/message_list.tsx

Event = namedtuple("Event", "index time kind node peer label text origin")
Change = namedtuple("Change", "event node group name value")


class Refused(Exception):
    pass


def events_in(run):
    rows, strings = run["events"], run["strings"]
    names = [node["name"] for node in run["nodes"]]
    times = list(itertools.accumulate(rows["time"]))
    return [Event(index, times[i], strings[rows["kind"][i]], names[rows["node"][i]],
                  names[rows["peer"][i]], strings[rows["label"][i]], strings[rows["text"][i]],
                  index - rows["origin"][i])
            for i, index in enumerate(itertools.accumulate(rows["index"]))]


def changes_in(run):
    state = run["state"]
    slots = [state["slots"][slot] for slot in state["slot"]]
    return [Change(event, run["nodes"][slots[i]["node"]]["name"], slots[i]["group"],
                   slots[i]["name"], run["strings"][state["value"][i]])
            for i, event in enumerate(itertools.accumulate(state["event"]))]


def data_of(html):
    return json.loads(gzip.decompress(base64.b64decode(re.search('id="data">(.*?)<', html)[1])))


class Player:
    def __init__(self, *arguments, **options):
        self.process = subprocess.Popen([SEEDBED, "play", *arguments], stdout=subprocess.PIPE,
                                        text=True, **options)
        self.address = urlsplit(next(line for line in self.process.stdout if "://" in line).strip())
        self.events, self.changes = [], []
        self.state = {"version": 0, "last_event": 1}

    def close(self):
        self.process.terminate()
        self.process.communicate()
        return self.process.returncode

    def request(self, method, path, body=None, **headers):
        connection = http.client.HTTPConnection(self.address.netloc, timeout=120)
        try:
            connection.request(method, path if path.startswith("/") else self.address.path + path,
                               body, headers)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def post(self, name, **fields):
        fields = {"version": self.state["version"], "after": len(self.events), **fields}
        status, body = self.request("POST", name, json.dumps(fields))
        update = json.loads(body)
        if status != 200:
            raise Refused(f"{status} {update['reason']}")
        self.state, self.run, kept = update["play"], update["run"], update["kept"]
        self.events = self.events[:kept] + events_in(self.run)
        self.changes = [one for one in self.changes if one.event <= kept] + changes_in(self.run)
        return update

    def load(self, time=float("inf")):
        """Returns the events up to that time."""
        while len(self.events) < self.state["last_event"]:
            if self.events and self.events[-1].time > time:
                break
            self.post("events")
        return [event for event in self.events if event.time <= time]

    def act(self, time, kind, **fields):
        self.load(time)
        return self.post("act", time_us=time, action={"kind": kind, **fields})

    def latest_send(self, time, message):
        """`message` is "SENDER RECEIVER LABEL". The page must list it at that time."""
        sends = [event for event in self.load(time) if event.kind == "send"]
        for send in reversed(sends[-LISTED_MESSAGES:]):
            if f"{send.node} {send.peer} {send.label}" == message:
                return send
        raise LookupError(f"the page lists no message {message} at {time} us")

    def perform(self, step):
        """Takes a step of solutions.json, which names a message instead of its event."""
        action = dict(step["action"])
        if "message" in action:
            action["event"] = self.latest_send(step["time_us"], action.pop("message")).index
        return self.act(step["time_us"], **action)

    def preview(self, time, kind, **fields):
        self.load(time)
        request = {"version": self.state["version"], "after": len(self.events), "time_us": time,
                   "action": {"kind": kind, **fields}}
        return json.loads(self.request("POST", "preview", json.dumps(request))[1])

    def leader(self, time):
        last = len(self.load(time))
        return [one.node for one in self.changes
                if one.event <= last and (one.name, one.value) == ("leads", "yes")][-1]

    def verdict(self):
        request = {"version": self.state["version"], "after": self.state["last_event"]}
        return json.loads(self.request("POST", "events", json.dumps(request))[1])["run"]["verdict"]

    def reproducer(self):
        return self.request("GET", "reproducer")[1]


class Case(SeedbedTest):
    needs_supervisor = False

    def play(self, *arguments):
        player = Player("--no-open", *arguments, cwd=self.folder)
        self.addCleanup(lambda: self.assertEqual(player.close(), 0))
        player.post("events")
        return player

    def act_as_previewed(self, player, time, kind, **fields):
        preview = player.preview(time, kind, **fields)
        self.assertEqual(player.act(time, kind, **fields)["time_us"], preview["time_us"])
        self.assertEqual(player.state["version"], preview["play"]["version"])
        kept, events = preview["kept"], events_in(preview["run"])
        last = events[-1]
        self.assertGreater(last.time, preview["time_us"])
        self.assertEqual(events, player.load(last.time)[kept:last.index])
        self.assertEqual(changes_in(preview["run"]),
                         [one for one in player.changes if kept < one.event <= last.index])
        return preview

    def assert_replays(self, player):
        """A browser saves the reproducer in another folder than that of the server."""
        downloads = self.folder / "downloads"
        downloads.mkdir(exist_ok=True)
        text = player.reproducer()
        (downloads / "play.repro").write_text(text)
        replay = self.start("replay", "play.repro", "--json", cwd=downloads)
        self.assertIn(replay.returncode, (0, 1, 2), replay.stderr)
        result = json.loads(replay.stdout)
        self.assertIn(f'trace_hash: "0x{result["trace_hash"]}"', text)
        self.assertEqual(result["verdict"], player.verdict()["name"])
