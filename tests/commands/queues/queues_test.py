"""A correct system under load is not blamed, and a client that starves is.

    SEEDBED=build/release/bin/seedbed python3 tests/commands/queues/queues_test.py [SUITE]
"""

import json
import os
import re
import shlex
import subprocess
import tempfile
import unittest
from pathlib import Path

SEEDBED = os.path.abspath(os.environ["SEEDBED"])
PASS, FOUND, INCOMPLETE = 0, 1, 7
QUEUE = ("run two_phase_commit/books --seed 404 --once --set clients=20 --set zones=3 "
         "--set network.zone_round_trip_ms=70")


class Case(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def seedbed(self, line, *codes):
        ran = subprocess.run([SEEDBED, *shlex.split(line), "--json"], cwd=self.folder, text=True,
                             capture_output=True, stdin=subprocess.DEVNULL, check=False)
        self.assertIn(ran.returncode, codes or [PASS], f"{line}\n{ran.stdout[:2000]}{ran.stderr}")
        return json.loads(ran.stdout)


class Rules(Case):
    def test_a_queue_is_progress_also_in_its_trace(self):
        self.seedbed(f"{QUEUE} --trace t")
        self.assertEqual(self.seedbed("check t")["verdict"], "pass")

    def test_a_stated_bound_is_binding(self):
        self.assertEqual(self.seedbed(f"{QUEUE} --set limits.progress_ms=10000", FOUND)["check"],
                         "Progress")

    def test_a_client_that_is_overtaken_again_and_again_starves(self):
        run = self.seedbed("run two_phase_commit/hot_keys --seed 1 "
                           "--mutant two_phase_commit.local-timestamps", FOUND)
        self.assertRegex(run["reason"], r"while \d+ later requests overtook it")

    def test_omitted_latencies_follow_the_run_and_stated_ones_do_not(self):
        run = "run redis_cluster/everything --seed 29"
        self.seedbed(run)
        stated = f"{run} --set availability.concurrent_latency_ms=150"
        self.assertEqual(self.seedbed(stated, FOUND)["check"], "Responsive")

    def test_a_client_does_not_spend_its_time_on_a_lost_server(self):
        self.seedbed("hunt crdt/text --seeds 12 --set workload.attempts=100")


class Load(Case):
    def test_many_clients_on_a_slow_network(self):
        self.seedbed("run spanner/calm --seed 1 --once --set clients=30 "
                     "--set network.latency_mean_us=15000 --set workload.think_ms=0 "
                     "--set workload.operations=2000 --set workload.final_operations=1 "
                     "--set workload.minimum_ok_percent=1")

    def test_many_clients_on_slow_disks(self):
        self.seedbed("run choreography/calm --seed 1 --once --set clients=40 "
                     "--set disk.sync_mean_us=100000")

    def test_a_backlog_with_drifting_clocks(self):
        self.seedbed("run cockroach/partitions --seed 1 --once --set clients=12 "
                     "--set network.latency_mean_us=15000 --set workload.operations=400")


class FirstSeeds(Case):
    def test_the_first_thousand_seeds_of_everything_end_as_expected(self):
        names = [row["scenario"] for row in self.seedbed("list scenarios")
                 if re.fullmatch(r"\w+/everything\w*", row["scenario"])
                 and row["protocol"] not in ("maelstrom", "servers")]
        self.assertGreaterEqual(len(names), 23)
        for name in names:
            with self.subTest(name):
                hunt = self.seedbed(f"hunt {name} --seeds 1000 --store none", PASS, INCOMPLETE)
                self.assertEqual((hunt["runs"], hunt["failures"]), (1000, []))


if __name__ == "__main__":
    unittest.main()
