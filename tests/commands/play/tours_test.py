"""The tours of `seedbed play`, and the accounts on its stage. web/test clicks through the tours."""

import json

from harness import slow
from player import SECOND, Case, Refused

HEAD = 'title: "Mine"\nscenario: "raft/calm"\nquiet_start: true\nset: "faults.end_ms=2000"\n'
LAST = 'step { say: "The end." }\n'


class Files(Case):
    def test_a_mistake_in_a_tour_is_reported_with_its_line(self):
        def step(fields):
            return f'{HEAD}step {{ say: "Look." until: "10ms" }}\nstep {{ {fields} }}\n{LAST}'

        mistakes = [
            (HEAD + "stop {}\n", r"5:\d+: .*no field named"),
            (HEAD, "1: a tour needs a title, a scenario and a step"),
            (HEAD.replace("raft/calm", "raft/clam") + LAST, "2: .*raft/clam"),
            (HEAD + 'mutant: "none"\n' + LAST, "5: .*none"),
            (HEAD + LAST + 'puzzle: "raft-lost"\n', "6: unknown puzzle"),
            (HEAD + 'step { say: "On." until: "1s" }\n', "5: the last step"),
            (step('until: "1s"'), "6: a step needs a sentence"),
            (step('say: "A" until: "5ms"'), "6: the tour has passed 5ms"),
            (step('say: "A" until: "soon"'), "6: 'soon' is not a time"),
            (step('say: "A" until: "900s"'), "6: the run ends at"),
            (step('say: "A" press: "Crash"'), "6: `press` and `node`"),
            (step('say: "A" press: "Burn" node: "n1"'), "6: .*no button 'Burn'"),
            (step('say: "A" press: "Crash" node: "n9"'), "6: n9 is no server"),
            (step('say: "A" press: "Restart" node: "n1"'), "6: no crash of n1"),
            (step('say: "A" press: "Request" node: "n1" request: "pot k1"'), "6: .*put k1"),
        ]
        for text, message in mistakes:
            with self.subTest(message):
                (self.folder / "my.textproto").write_text(text)
                result = self.start("play", "--tour", "my.textproto", "--no-open")
                self.assertEqual(result.returncode, 4)
                self.assertRegex(result.stderr, "my.textproto:" + message)

    def test_an_unknown_tour_is_answered_with_the_known_ones(self):
        self.assertIn("calvin, crdt, raft", self.start("play", "--tour", "paxos").stderr)


@slow
class Steps(Case):
    def test_a_step_has_the_same_run_however_the_page_comes_to_it(self):
        player = self.play("--tour", "two_phase_commit")
        runs = []
        for step in range(len(player.state["tour"]["steps"])):
            player.act(0, "step", step=step)
            runs.append(player.reproducer())
        for step in (3, 9, 0, 7):
            player.act(SECOND, "step", step=step)
            self.assertEqual(player.reproducer(), runs[step])
        self.assert_replays(player)

    def test_a_tour_refuses_other_actions(self):
        player = self.play("--tour", "raft")
        self.assertRaisesRegex(Refused, "only its own steps", player.act, 0, "crash", node="n1")
        self.assertRaisesRegex(Refused, "no such step", player.act, 0, "step", step=99)

    def test_a_tour_leads_to_its_puzzles_and_to_no_others(self):
        player = self.play("--tour", "saga")
        self.assertEqual(player.request("POST", "puzzle", '{"name": "commit-blocked"}')[0], 409)
        first = player.state["next_puzzles"][0]
        self.assertEqual(player.request("POST", "puzzle", json.dumps(first))[0], 200)
        player.post("events")
        self.assertEqual(player.state["puzzle"]["name"], first["name"])
        self.assertEqual(player.state["next_puzzles"][0]["name"], "saga-past-the-pivot")
        self.assertIsNone(player.state["tour"])


@slow
class Balances(Case):
    def test_the_last_balances_are_on_their_servers_and_keep_the_sum(self):
        for scenario in ("two_phase_commit/calm", "calvin/calm"):
            player = self.play(scenario, "--set", "workload.operations=30",
                               "--set", "faults.end_ms=2000")
            accounts = player.state["accounts"]
            balances = {(account["name"], server): account["opening"]
                        for account in accounts for server in account["servers"]}
            opening = dict(balances)
            player.events = []
            while len(player.events) < player.state["last_event"]:
                for change in player.post("events")["balances"]:
                    balances[change["account"], change["server"]] = change["balance"]
            self.assertEqual(len(accounts), 6)
            self.assertEqual(balances.keys(), opening.keys())
            self.assertNotEqual(balances, opening)
            self.assertEqual(sum(balances.values()), sum(opening.values()), scenario)
