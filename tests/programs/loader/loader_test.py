"""The loader's defaults through the command line."""


from compose_harness import ComposeTest
from harness import FOUND, PASS, slow

SLEEPERS = """
    services:
      a: {image: example, command: sleep 100000, restart: always}
      b: {image: example, command: sleep 100000, restart: always}
    """
# The job syncs its new file, but not the folder. ext4 keeps such a file, and POSIX need not.
UNSYNCED_FOLDER = """
    services:
      job:
        image: example
        command: sh -c 'echo hello > /out/greeting && sync /out/greeting'
        volumes: ["shared:/out"]
      reader:
        image: example
        command: sh -c 'grep -q hello /in/greeting && exec sleep 1000'
        volumes: ["shared:/in"]
        depends_on: {job: {condition: service_completed_successfully}}
    volumes:
      shared:
    x-seedbed:
      faults: {end_ms: 2000, dose: [{fault: power_loss, odds_percent: 100}]}
      options:
        data: {durable_first_start: false}
    """
# Like the entry point of the image `postgres`, the first start leaves a line unsynced.
UNSYNCED_FIRST_START = """
    services:
      db:
        image: example
        command: >
          sh -c '[ -e /data/rules ] || { touch /data/rules; sync; echo allow >> /data/rules; };
                 grep -q allow /data/rules && touch /tmp/up && exec sleep 100000'
        volumes: ["db:/data"]
        healthcheck: {test: "test -e /tmp/up"}
      proxy: {image: example, command: sleep 100000}
    volumes:
      db:
    x-seedbed:
      faults: {end_ms: 2000, dose: [{fault: power_loss, odds_percent: 100}]}
      disk: {lose_unsynced_percent: 100}
    """


class Settings(ComposeTest):
    def test_a_bound_in_a_setting_keeps_the_power_on(self):
        self.write("compose.yaml", SLEEPERS)

        def faults(*words):
            return self.seedbed(PASS, "run", "compose.yaml", "--seed=1", "--json", *words)["faults"]

        self.assertIn("power_loss", faults())
        self.assertNotIn("power_loss", faults("--set=faults.bounds.power_loss=false"))

    def test_a_sweep_completes_each_point_with_the_settings(self):
        self.write("compose.yaml", SLEEPERS)
        points = self.seedbed(PASS, "compare", "compose.yaml", "--seeds=1", "--json",
                              "--sweep=faults.begin_ms=0,20000")
        self.assertEqual([point["point"]["faults.begin_ms"] for point in points], [0, 20000])
        self.seedbed(PASS, "compare", "compose.yaml", "--seeds=1", "--sweep=faults.end_ms=900,2000")
        self.assertNotIn("variants of a draw", self.log)
        self.write("kit.textproto", """
            protocol: "servers" role { name: "store" command: "sleep 100000" }
            options { kit { adapter: "true" } }""")
        # This adapter exits at once, so each point that loads has a violation.
        self.seedbed(FOUND, "compare", "kit.textproto", "--seeds=1", "--sweep=workload.keys=1,2",
                     "--set=options.kit.workload=set")
        self.seedbed(FOUND, "compare", "kit.textproto", "--seeds=1",
                     "--sweep=options.kit.workload=set,queue")


@slow
class Disks(ComposeTest):
    def test_a_compose_file_without_http_gets_ext4(self):
        self.write("compose.yaml", UNSYNCED_FOLDER)
        self.seedbed(PASS, "run", "compose.yaml", "--seed=2")

    def test_a_first_start_is_protected_beside_a_service_without_a_health_check(self):
        self.write("compose.yaml", UNSYNCED_FIRST_START)
        self.run_project(PASS)
        self.run_project(FOUND, "--set=options.data.durable_first_start=false")
