"""Whom the server of `seedbed play` answers, and what it refuses."""

import json
import os
import random
import socket
from pathlib import Path
from urllib.parse import urlsplit

from harness import slow
from player import Case, Player, Refused

TINY_RAFT = ("raft/calm", "--set", "faults.end_ms=1000", "--set", "workload.operations=6")


class Access(Case):
    def test_it_listens_only_on_loopback(self):
        port = f":{self.play(*TINY_RAFT).address.port:04X}"
        rows = [line.split() for line in Path("/proc/net/tcp").read_text().splitlines()]
        self.assertEqual([row[1] for row in rows if row[1].endswith(port) and row[3] == "0A"],
                         ["0100007F" + port])

    def test_a_request_needs_the_token_of_this_server(self):
        player, other = self.play(*TINY_RAFT), self.play(*TINY_RAFT)
        self.assertIn("connect-src 'self'", player.request("GET", "")[1])
        for path in "/", "/reproducer", player.address.path[:-2] + "/", other.address.path:
            self.assertEqual(player.request("GET", path)[0], 403)

    def test_foreign_hosts_and_origins_are_refused(self):
        player = self.play(*TINY_RAFT)
        port = player.address.port
        for headers, status in [({"Host": f"localhost:{port}"}, 200),
                                ({"Origin": f"http://127.0.0.1:{port}"}, 200),
                                ({"Host": f"other.example:{port}"}, 403),
                                ({"Origin": f"http://127.0.0.1:{port + 1}"}, 403),
                                ({"Origin": "null"}, 403)]:
            self.assertEqual(player.request("GET", "reproducer", **headers)[0], status, headers)

    def test_the_page_can_name_no_file_and_no_command(self):
        player = self.play(*TINY_RAFT)
        (self.folder / "notes.txt").write_text("private")
        self.assertEqual(player.request("GET", "notes.txt")[0], 404)
        with self.assertRaisesRegex(Refused, "400"):
            player.act(0, "command", node="n1", command="touch made")
        player.act(0, "crash", node="n1", command="touch made", files="made")
        self.assertNotIn("made", player.reproducer())

    def test_the_address_on_the_command_line_of_the_browser_works_once(self):
        os.mkfifo(self.folder / "opened")
        (self.folder / "xdg-open").write_text('#!/bin/sh\necho "$1" >opened\n')
        (self.folder / "xdg-open").chmod(0o755)
        desktop = {**os.environ, "DISPLAY": "none", "PATH": f"{self.folder}:{os.environ['PATH']}"}
        player = Player(*TINY_RAFT, cwd=self.folder, env=desktop)
        self.addCleanup(player.close)
        path = urlsplit((self.folder / "opened").read_text().strip()).path
        self.assertEqual([player.request("GET", path)[0] for _ in range(2)], [303, 403])

    def test_a_page_with_an_outdated_run_cannot_act_and_gets_all_events_again(self):
        player = self.play(*TINY_RAFT)
        player.act(0, "crash", node="n1")
        player.state["version"] -= 1
        with self.assertRaisesRegex(Refused, "Another page"):
            player.act(0, "remove", fault=0)
        self.assertEqual(player.post("events")["kept"], 0)


@slow
class Limits(Case):
    def connect(self, player):
        connection = socket.create_connection(("127.0.0.1", player.address.port), timeout=60)
        self.addCleanup(connection.close)
        return connection

    def test_large_and_malformed_requests_are_refused(self):
        player = self.play(*TINY_RAFT)
        for request, status in [(b"POST / HTTP/1.1\r\nContent-Length: 16385\r\n\r\n{}", b"413"),
                                (b"GET / HTTP/1.1\r\nA: " + b"a" * 33000 + b"\r\n\r\n", b"431"),
                                (b"\x00\xff\r\n\r\n", b"400")]:
            connection = self.connect(player)
            connection.sendall(request)
            self.assertEqual(connection.recv(100).split()[1], status)
        for body in "", "[]", "{", '{"after":' + "[" * 8000 + "]" * 8000 + ',"version":1}':
            self.assertEqual(player.request("POST", "events", body)[0], 400)

    def test_idle_connections_lock_nobody_out(self):
        player = self.play(*TINY_RAFT)
        idle = [self.connect(player) for _ in range(70)]
        self.assertEqual(player.request("GET", "reproducer")[0], 200)
        self.assertEqual(idle[0].recv(1), b"")

    def test_random_actions_with_odd_fields_leave_a_run_that_replays(self):
        player, draw = self.play(*TINY_RAFT), random.Random(1)
        odd = [None, -1, 2**63, 2**64 - 1, 10**15, 1.5, "", "world", "<b>\0", [], [1], {}, True]
        statuses = set()
        for _ in range(300):
            action = {
                "kind": draw.choice("crash pause cut skew end remove drop delay undo".split()),
                "node": f"n{draw.randint(1, 5)}", "nodes": ["n1"], "others": ["n2", "c7"],
                "ms": 150, "fault": draw.randrange(6), "event": draw.randrange(200)}
            request = {"version": player.state["version"], "after": 10**9, "action": action,
                       "time_us": draw.randrange(1_100_000)}
            damaged = draw.choice([action, request])
            damaged[draw.choice(sorted(damaged))] = draw.choice(odd)
            status, body = player.request("POST", "act", json.dumps(request))
            self.assertNotIn("would change the past", body)
            statuses.add(status)
            player.state = json.loads(body).get("play", player.state)
        self.assertEqual(statuses, {200, 400, 409})
        self.assert_replays(player)
