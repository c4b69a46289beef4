"""A correct system under load is not blamed, and a client that starves is."""

import json
import re

from harness import FOUND, INCOMPLETE, PASS, SeedbedTest, full, slow

QUEUE = ("run two_phase_commit/books --seed 404 --once --set clients=20 --set zones=3 "
         "--set network.zone_round_trip_ms=70")


class Case(SeedbedTest):
    needs_supervisor = False

    def result_of(self, line, *codes):
        ran = self.start(line, "--json")
        self.assertIn(ran.returncode, codes or [PASS], f"{line}\n{ran.stdout[:2000]}{ran.stderr}")
        return json.loads(ran.stdout)


class Rules(Case):
    def test_a_queue_is_progress_also_in_its_trace(self):
        self.result_of(f"{QUEUE} --trace t")
        self.assertEqual(self.result_of("check t")["verdict"], "pass")

    def test_a_stated_bound_is_binding(self):
        self.assertEqual(self.result_of(f"{QUEUE} --set limits.progress_ms=10000", FOUND)["check"],
                         "Progress")

    def test_a_reproducer_of_an_earlier_release_keeps_its_deadline(self):
        self.result_of(f"{QUEUE} --record r")
        self.edit("r", "follow_queues: true", "")
        self.assertEqual(self.result_of("replay r", FOUND)["check"], "Progress")

    def test_a_client_that_is_overtaken_again_and_again_starves(self):
        run = self.result_of("run two_phase_commit/hot_keys --seed 1 "
                             "--mutant two_phase_commit.local-timestamps", FOUND)
        self.assertRegex(run["reason"], r"while \d+ later requests overtook it")

    def test_omitted_latencies_follow_the_run_and_stated_ones_do_not(self):
        run = "run redis_cluster/everything --seed 29"
        self.result_of(run)
        stated = f"{run} --set availability.concurrent_latency_ms=150"
        self.assertEqual(self.result_of(stated, FOUND)["check"], "Responsive")

    def test_a_client_does_not_spend_its_time_on_a_lost_server(self):
        self.result_of("hunt crdt/text --seeds 12 --set workload.attempts=100")


@slow
class Load(Case):
    def test_many_clients_on_a_slow_network(self):
        self.result_of("run spanner/calm --seed 1 --once --set clients=30 "
                       "--set network.latency_mean_us=15000 --set workload.think_ms=0 "
                       "--set workload.operations=2000 --set workload.final_operations=1 "
                       "--set workload.minimum_ok_percent=1")

    def test_many_clients_on_slow_disks(self):
        self.result_of("run choreography/calm --seed 1 --once --set clients=40 "
                       "--set disk.sync_mean_us=100000")

    def test_a_backlog_with_drifting_clocks(self):
        self.result_of("run cockroach/partitions --seed 1 --once --set clients=12 "
                       "--set network.latency_mean_us=15000 --set workload.operations=400")


@full
class FirstSeeds(Case):
    def test_the_first_thousand_seeds_of_everything_end_as_expected(self):
        names = [row["scenario"] for row in self.result_of("list scenarios")
                 if re.fullmatch(r"\w+/everything\w*", row["scenario"])
                 and row["protocol"] not in ("maelstrom", "servers")]
        self.assertGreaterEqual(len(names), 23)
        for name in names:
            with self.subTest(name):
                hunt = self.result_of(f"hunt {name} --seeds 1000 --store none", PASS, INCOMPLETE)
                self.assertEqual((hunt["runs"], hunt["failures"]), (1000, []))
