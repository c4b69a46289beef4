"""What the actions of `seedbed play` do to a run."""

import bisect
import itertools
import json
import random

from harness import full, quick, slow
from player import SECOND, Case, Refused, changes_in, data_of, events_in

SHORT_RAFT = ("raft/calm", "--set", "faults.end_ms=4000", "--set", "workload.operations=40")
TAUGHT = ("raft/calm", "raft/lease", "two_phase_commit/calm", "calvin/calm", "saga/calm",
          "crdt/cart")
BLAMELESS = ("pass", "expected-weakness", "assumption-broken", "inconclusive")


def of_kind(events, kind):
    return [event for event in events if event.kind == kind]


def servers_of(player):
    return [node["name"] for node in player.run["nodes"] if node["is_server"]]


@slow
class Actions(Case):
    @quick
    def test_after_a_crash_of_the_leader_another_one_is_elected(self):
        player = self.play(*SHORT_RAFT)
        past, leader = player.load(SECOND), player.leader(SECOND)
        self.assertEqual(player.act(SECOND, "crash", node=leader)["kept"], len(past))
        self.assertNotEqual(player.leader(2 * SECOND), leader)
        self.assertEqual(player.verdict()["name"], "pass")
        self.assert_replays(player)

    def test_each_lasting_fault_begins_ends_and_is_undone(self):
        player = self.play(*SHORT_RAFT)
        original = player.reproducer()
        for kind, fields, name in [("crash", {"node": "n1", "permanent": True}, "crash"),
                                   ("pause", {"node": "n2"}, "pause"),
                                   ("cut", {"nodes": ["n1"], "others": ["n2", "c6"]}, "partition"),
                                   ("skew", {"node": "n3", "ms": -900}, "clock_jump")]:
            player.act(SECOND, kind, **fields)
            player.act(2 * SECOND, "end", fault=0)
            self.assertEqual([(event.label, event.time) for event in player.load()
                              if event.kind in ("fault_begin", "fault_end")],
                             [(name, SECOND + 1), (name, 2 * SECOND + 1)])
            self.assert_replays(player)
            player.act(3 * SECOND, "undo")
            self.assertEqual(player.act(3 * SECOND, "undo")["time_us"], SECOND)
            self.assertEqual(player.reproducer(), original)

    def test_a_message_is_delayed_or_dropped_at_its_sending(self):
        player = self.play(*SHORT_RAFT)
        original = player.reproducer()
        send = of_kind(player.load(SECOND), "send")[-1]

        def fate():
            return next(e for e in player.load() if e.origin == send.index and e != send)

        update = player.act(SECOND, "delay", event=send.index, ms=400)
        self.assertEqual(update["time_us"], send.time)
        self.assertAlmostEqual(fate().time - send.time, 410_000, delta=10_000)
        player.act(SECOND, "remove", fault=0)
        self.assertEqual(player.reproducer(), original)
        player.act(SECOND, "drop", event=send.index)
        self.assertEqual(fate().kind, "drop")
        self.assert_replays(player)
        with self.assertRaisesRegex(Refused, "lost already"):
            player.act(SECOND, "delay", event=send.index, ms=400)

    def test_a_crash_loses_the_writes_that_are_not_synced(self):
        player = self.play(*SHORT_RAFT)
        durable = of_kind(player.load(SECOND), "durable")[-1]
        player.act(durable.time - 10, "crash", node=durable.node)
        self.assertEqual([event for event in of_kind(player.load(2 * SECOND), "durable")
                          if event.node == durable.node and event.time > durable.time - 10], [])
        self.assertIn("disk.unsynced_write", player.reproducer())

    def test_an_action_that_cannot_fire_is_refused_and_changes_nothing(self):
        player = self.play(*SHORT_RAFT)
        with self.assertRaisesRegex(Refused, "no action to undo"):
            player.act(0, "undo")
        player.act(SECOND, "crash", node="n1")
        before = player.reproducer()
        for time, kind, fields, reason in [
                (2, "pause", {"node": "n1"}, "n1 is down or paused already"),
                (2, "crash", {"node": "c6"}, "c6 is no server"),
                (2, "crash", {"node": "n9"}, "n9"),
                (2, "cut", {"nodes": ["n2"], "others": ["n2"]}, "both sides"),
                (4, "crash", {"node": "n2"}, "All faults end at 4"),
                (0, "end", {"fault": 0}, "not in effect"),
                (2, "remove", {"fault": 1}, "no such fault"),
                (2, "drop", {"event": 1}, "does not send"),
                (2, "timeout", {"node": "n1"}, "n1 is down or paused already"),
                (2, "request", {"node": "n2", "function": "put", "subject": "x"}, "cannot ask"),
                (2, "withdraw", {"request": 1}, "no such request"),
                (2, "mutant", {"name": "../x"}, "mutant")]:
            with self.assertRaisesRegex(Refused, f"409 .*{reason}"):
                player.act(time * SECOND, kind, **fields)
        self.assertEqual(player.reproducer(), before)

    def test_a_fault_that_an_earlier_one_displaces_is_listed_but_not_saved(self):
        player = self.play(*SHORT_RAFT)
        player.act(2 * SECOND, "pause", node="n1")
        player.act(SECOND, "crash", node="n1")
        self.assertIsNone(player.state["faults"][0]["begin_us"])
        self.assertNotIn('"pause"', player.reproducer())
        player.act(SECOND + 500, "end", fault=1)
        self.assertEqual(player.state["faults"][0]["begin_us"], 2 * SECOND + 1)

    def test_a_stall_beyond_the_tolerance_is_explained_and_is_no_violation(self):
        player = self.play(*SHORT_RAFT)
        self.assertEqual(player.state["notes"], [])
        for node in "n1", "n2":
            player.act(SECOND, "crash", node=node, permanent=True)
        player.act(SECOND, "crash", node="n3")
        player.act(3 * SECOND, "end", fault=2)
        outage, stall = player.state["notes"]
        self.assertIn("3 of 5 servers are down, and this system needs 3", outage["text"])
        self.assertEqual((outage["begin_us"], outage["end_us"]), (SECOND + 1, 3 * SECOND + 1))
        self.assertIn("No request has succeeded", stall["text"])
        self.assertEqual(player.verdict()["name"], "pass")

    @quick
    def test_after_a_quiet_start_only_the_users_requests_are_sent(self):
        player = self.play(*SHORT_RAFT, "--quiet-start")
        self.assertEqual(of_kind(player.load(4 * SECOND - 1), "invoke"), [])
        follower = "n1" if player.leader(SECOND) != "n1" else "n2"
        self.act_as_previewed(player, SECOND, "request", node=follower, function="put",
                              subject="k1")
        player.act(2 * SECOND, "request", node=follower, function="get", subject="k1")
        put, get = player.state["requests"]
        self.assertIn(put["text"].split('"')[1], get["answer"])
        sent = of_kind(player.load()[get["sent_event"]:], "send")
        self.assertEqual(next(one.peer for one in sent if one.node == get["client"]), follower)
        self.assertEqual(len(of_kind(player.load(4 * SECOND - 1), "invoke")), 2)
        self.assert_replays(player)
        player.act(3 * SECOND, "withdraw", request=put["id"])
        self.assertNotIn('"', player.state["requests"][0]["answer"])
        player.act(0, "clients", wait=False)
        self.assertGreater(len(of_kind(player.load(4 * SECOND - 1), "invoke")), 40)

    def test_a_wrong_request_in_a_reproducer_is_named(self):
        player = self.play(*SHORT_RAFT)
        player.act(SECOND, "request", node="n1", function="get", subject="k1")
        for right, wrong, message in [('"get"', '"fly"', "cannot ask for fly k1"),
                                      ('server: "n1"', 'server: "c6"', "c6 does not take"),
                                      ('at: "1', 'at: "x1', "is not a time")]:
            (self.folder / "edited.repro").write_text(player.reproducer().replace(right, wrong))
            self.assertIn(message, " ".join(self.start("replay", "edited.repro").stderr.split()))

    def test_the_server_whose_timer_is_fired_wins_the_first_election(self):
        player = self.play(*SHORT_RAFT)
        for node in "n1", "n2":
            player.act(20_000, "timeout", node=node)
            self.assertEqual(player.leader(SECOND), node)
            self.assert_replays(player)
            player.act(0, "undo")

    def test_a_failure_begins_with_the_first_broken_check(self):
        player = self.play("--puzzle", "raft-lost-entry")
        for node in "n1", "n2", "n3":
            player.act(SECOND, "crash", node=node)
        first = player.state["broken_checks"][0]
        self.assertEqual(first["event"], player.state["failure_event"])
        self.assertLessEqual(first["event"], player.state["puzzle"]["solved_event"])
        self.assertRegex(first["message"], r"lost committed entries: it ends at index \d+")

    def test_a_lack_of_progress_after_a_permanent_cut_gets_a_warning(self):
        player = self.play("two_phase_commit/calm", *SHORT_RAFT[1:])
        player.act(0, "cut", nodes=["n1"], others=["n2", "n3", "n4"], permanent=True)
        self.assertIn("links never heal", player.verdict()["details"]["Warning 1"])

    def test_the_stretches_add_up_to_the_offline_page(self):
        player = self.play(*SHORT_RAFT)
        player.act(2 * SECOND, "crash", node="n1")
        player.act(SECOND, "cut", nodes=["n2"], others=["n3", "n4"])
        self.assertEqual(player.run["verdict"]["name"], "running")
        html = player.request("GET", "page")[1]
        self.assertNotIn("connect-src 'self'", html)
        page = data_of(html)
        self.assertEqual(player.load(), events_in(page))
        self.assertEqual(player.changes, changes_in(page))
        self.assertEqual(player.run["verdict"], page["verdict"])

    def test_a_preview_has_the_events_states_and_faults_of_its_action(self):
        player = self.play(*SHORT_RAFT)
        send = of_kind(player.load(SECOND // 2), "send")[-1]
        self.act_as_previewed(player, SECOND // 2, "delay", event=send.index, ms=2500)
        arrival = next(e for e in of_kind(player.load(), "receive") if e.origin == send.index)
        for time, kind, fields in [(arrival.time - 5, "skew", {"node": "n3", "ms": 5}),
                                   (SECOND, "pause", {"node": "n2"}),
                                   (3 * SECOND, "end", {"fault": 1}),
                                   (3 * SECOND, "crash", {"node": "n1", "permanent": True}),
                                   (3 * SECOND, "undo", {}),
                                   (3 * SECOND, "remove", {"fault": 1})]:
            preview = self.act_as_previewed(player, time, kind, **fields)
            self.assertEqual(preview["play"]["faults"], player.state["faults"])

    def test_a_preview_changes_nothing_and_shows_no_fault_that_cannot_fire(self):
        player = self.play(*SHORT_RAFT)
        player.act(SECOND, "crash", node="n1")
        before = player.reproducer()
        self.assertIn("run", player.preview(2 * SECOND, "pause", node="n2"))
        self.assertIsNone(player.preview(2 * SECOND, "pause", node="n1"))
        self.assertEqual(player.reproducer(), before)

    def test_the_page_of_a_plain_run_has_the_played_logs_at_its_own_events(self):
        player = self.play(*SHORT_RAFT)
        self.start("run", *SHORT_RAFT, "--seed", "1", "--html", "run.html")
        page = data_of((self.folder / "run.html").read_text())
        plain = [event.index for event in player.load() if event.label != "ShownState"]
        self.assertEqual(len(events_in(page)), len(plain))
        logs = [one._replace(event=bisect.bisect(plain, one.event))
                for one in player.changes if one.name == "log_runs"]
        self.assertGreater(len(logs), 20)
        self.assertEqual([one for one in changes_in(page) if one.name == "log_runs"], logs)

    def test_a_finding_needs_its_fault_and_its_planted_bug(self):
        bug = "raft.b01-commit-old-term"
        player = self.play(bug)
        self.assertEqual(player.verdict()["check"], "CommitTermRule")
        failure = player.state["failure_event"]
        player.act(0, "mutant", name="")
        self.assertEqual(player.state["failure_event"], 0)
        player.act(0, "mutant", name=bug)
        self.assertEqual(player.state["failure_event"], failure)
        player.act(0, "remove", fault=0)
        self.assertEqual(player.state["failure_event"], 0)


class SystemsCase(Case):
    def scenario_of_each_system(self):
        scenarios = {}
        for row in json.loads(self.start("list", "scenarios", "--json").stdout):
            system, _, name = row["scenario"].partition("/")
            if name == "calm" or system not in scenarios:
                scenarios[system] = row["scenario"]
        del scenarios["servers"], scenarios["maelstrom"]
        self.assertGreater(len(scenarios), 20)
        return scenarios.values()


@full
class Systems(SystemsCase):
    def test_every_system_takes_the_actions_and_replays_them(self):
        for scenario in self.scenario_of_each_system():
            with self.subTest(scenario):
                player = self.play(scenario)
                arrival = of_kind(player.load(400_000), "receive")[-1]
                self.act_as_previewed(player, 400_000, "drop", event=arrival.origin)
                self.act_as_previewed(player, 400_000, "cut", nodes=[arrival.node],
                                      others=[arrival.peer])
                self.act_as_previewed(player, 400_000, "crash", node="n1")
                self.assertNotIn(player.verdict()["name"], ("violation", "liveness"))
                self.assert_replays(player)


@full
class Students(SystemsCase):
    """No action of a student makes correct code fail."""

    def test_any_server_of_any_system_can_be_lost_for_good(self):
        for scenario in self.scenario_of_each_system():
            player = self.play(scenario, "--set", "workload.operations=40")
            for node in servers_of(player):
                with self.subTest(scenario=scenario, node=node):
                    player.act(200_000, "crash", node=node, permanent=True)
                    self.assertIn(player.verdict()["name"], BLAMELESS)
                    player.act(0, "undo")

    def test_random_requests_timeouts_and_losses(self):
        draw = random.Random(1)
        for scenario, start in itertools.product(TAUGHT, [(), ("--quiet-start",)]):
            player = self.play(scenario, *SHORT_RAFT[1:], *start)
            for _ in range(20):
                choice = draw.choice(player.state["request_choices"])
                server = draw.choice(servers_of(player))
                kind, fields = draw.choices([
                    ("request", {"node": draw.choice(choice["servers"]),
                                 "function": choice["function"], "subject": choice["subject"]}),
                    ("timeout", {"node": server}),
                    ("crash", {"node": server, "permanent": True})], [6, 6, 1])[0]
                try:
                    player.act(draw.randrange(2 * SECOND), kind, **fields)
                except Refused as refusal:
                    self.assertIn("down or paused already", str(refusal))
                self.assertIn(player.verdict()["name"], BLAMELESS, player.reproducer())
            self.assert_replays(player)


@slow
class Openings(Case):
    def test_a_learners_node_is_played_while_it_is_deterministic(self):
        self.start("learn", "start", "raft", "--lang", "python")
        node, answer = self.folder / "raft/node.py", self.folder / "raft/answer"
        node.write_text(node.read_text().replace('"not written yet"', 'open("answer").read()'))
        answer.write_text("one")
        player = self.play("raft", "--stage", "replication")
        player.act(0, "crash", node="n1")
        self.assert_replays(player)
        answer.write_text("two")
        with self.assertRaisesRegex(Refused, "would change the past"):
            player.act(SECOND, "crash", node="n2")

    def test_wrong_arguments_are_named(self):
        self.start("learn", "start", "raft", "--lang", "python")
        taken = str(self.play(*SHORT_RAFT).address.port)
        (self.folder / "compose.yaml").write_text("services: {app: {command: sleep 9}}\n")
        for arguments, message in [([], "name a scenario"),
                                   (["raft", "--stage", "elektion"], "election"),
                                   (["raft/calm", "--stage", "election"], "no folder"),
                                   (["raft/calm", "--port", taken], "cannot listen"),
                                   (["raft.b01-commit-old-term", "--seed", "2"], "its own seed"),
                                   (["--puzzle", "raft-lost-entri"], "raft-lost-entry"),
                                   (["compose.yaml"], "no real servers")]:
            refused = self.start("play", "--no-open", *arguments)
            self.assertEqual(refused.returncode, 4, arguments)
            self.assertIn(message, " ".join(refused.stderr.split()))
