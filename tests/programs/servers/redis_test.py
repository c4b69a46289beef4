"""Debian's Redis in the ready scenarios, with redis-py as the client.

A run also depends on the machine's libraries, so a test that needs a loss tries several seeds.
"""

import importlib.util
import pathlib

from harness import PASS, SeedbedTest, full, slow

SCENARIOS = pathlib.Path(__file__).resolve().parents[3] / "scenarios/servers"
CLIENT = "role[client].command=/usr/bin/python3 redis/client.py"


@full
class Redis(SeedbedTest):
    def setUp(self):
        super().setUp()
        self.require_redis()
        if importlib.util.find_spec("redis") is None:
            self.skipTest("needs the package python3-redis")

    def run_twice(self, scenario, seed, *settings):
        """Returns the result. `run` exits with 6 if its two runs differ."""
        result = self.seedbed(PASS, "run", scenario, "--seed", str(seed), "--json", sets=settings)
        self.assertGreater(result["operations"]["ok"], 0)
        return result

    def verdict(self, name, seed, *settings):
        return self.run_twice(SCENARIOS / f"{name}.textproto", seed, *settings)["verdict"]

    @slow
    def test_a_primary_and_a_replica_pass_and_repeat(self):
        for seed in 1, 2, 3:
            self.assertEqual(self.verdict("redis_replica", seed), "pass")

    def seed_that_loses(self, name, seeds):
        for seed in seeds:
            if self.verdict(name, seed) == "expected-weakness":
                return seed
        return self.fail(f"{name} loses no write with the seeds {seeds}")

    def test_a_primary_without_persistence_empties_its_replica(self):
        self.seed_that_loses("redis_replica_volatile", range(1, 9))

    def test_sentinel_discards_writes_unless_clients_wait(self):
        seed = self.seed_that_loses("redis_sentinel", [2, 6, 8])
        self.assertEqual(self.verdict("redis_sentinel", seed, f"{CLIENT} sentinel --wait"), "pass")

    def test_a_cluster_loses_writes_unless_clients_wait(self):
        seed = self.seed_that_loses("redis_cluster", [12, 19, 10, 11])
        waits = f"{CLIENT} cluster --keys=6 --wait"
        self.assertEqual(self.verdict("redis_cluster", seed, waits), "pass")

    @slow
    def test_a_unix_socket_in_the_data_directory_serves_again_after_a_kill(self):
        (self.folder / "server.sh").write_text(
            "redis-server --dir /data --protected-mode no --appendonly yes "
            "--unixsocket /data/socket >/dev/null &\n"
            "sleep 0.2; echo answer $(redis-cli -s /data/socket ping); wait\n")
        scenario = self.folder / "unix.textproto"
        scenario.write_text(f"""protocol: "servers"
            role {{ name: "redis" command: "sh server.sh" }}
            role {{ name: "client" client: true
                    command: "/usr/bin/python3 '{SCENARIOS}/redis/client.py' single" }}
            history {{ model: "set" }}
            workload {{ operations: 4 final_operations: 1 }}
            faults {{ begin_ms: 1000 end_ms: 2000
                      dose {{ fault: "kill" odds_percent: 100 duration_ms {{ min: 9 max: 9 }} }} }}
            limits {{ progress_ms: 2000 settle_ms: 0 }}""")
        self.run_twice(scenario, 1, "options.show_stderr=true")
        self.assertGreaterEqual(self.log.count("answer"), 2)
        self.assertEqual(self.log.count("answer PONG"), self.log.count("answer"))
