"""Changes of membership, corruption that is aimed at files, and the durable first start."""

import json
import pathlib
import re
import shutil

from harness import FOUND, INCOMPLETE, PASS, REFUSED, SeedbedTest, full, quick, slow

HERE = pathlib.Path(__file__).resolve().parent
HUNT = ("hunt", "s.textproto", "--workers", "1", "--store", "none", "--twice", "0")
REPLICA = "/usr/bin/python3 -S replica.py"
STORE = f"""
    role {{
      name: "db" count: 3 spares: 1
      command: "{REPLICA} serve {{peers}}"
      join_command: "{REPLICA} serve -"
      ready: "{REPLICA} ask localhost ping"
      add_member: "{REPLICA} ask localhost add {{member}} {{members|| }}"
      remove_member: "{REPLICA} ask localhost remove {{member}} {{members|| }}"
    }}
    role {{ name: "user" client: true command: "{REPLICA} use" }}
    workload {{ operations: 12 final_operations: 2 }}
    limits {{ progress_ms: 16000 settle_ms: 0 early_final_ms: 0 }}
    """
# The servers only have to run, and to be healthy in the end.
HEALTH = "options { check_health: true %s } limits { settle_ms: 12000 settle_early: true }"


def dose(fault, more=""):
    return f'dose {{ fault: "{fault}" odds_percent: 100 {more} }}'


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        shutil.copy(HERE / "programs/replica.py", self.folder)

    def scenario(self, text, *doses, faults="after_setup: true begin_ms: 1000 end_ms: 5000"):
        self.write("s.textproto",
                   f'protocol: "servers" {text} faults {{ {faults} {" ".join(doses)} }}')

    def start(self, *words, **options):
        ended = super().start(*words, **options)
        self.log = re.sub(" +", " ", self.log)
        return ended

    def run_once(self, code, *sets, seed=1, file="s.textproto"):
        return self.json_of("run", file, "--seed", str(seed), code=code,
                            sets=("options.show_stderr=true", *sets))

    def refused(self, text):
        self.seedbed(REFUSED, "run", "s.textproto")
        self.assertIn(text, self.log)

    def shrunk(self):
        """The reproducer of the failure of seed 1, which replays."""
        self.seedbed(FOUND, "run", "s.textproto", "--seed", "1", "--json", "--record", "run.repro")
        self.seedbed(PASS, "shrink", "run.repro", "--workers", "1", "--out", "r.repro")
        self.seedbed(FOUND, "replay", "r.repro")
        return (self.folder / "r.repro").read_text()


@full
class Members(Case):
    def cluster(self, role, *doses, options=""):
        self.scenario(f'role {{ name: "db" {role} }}' + HEALTH % options, *doses)

    def test_a_correct_store_passes_and_a_lost_copy_is_found(self):
        self.scenario(STORE, dose("add_server", "slots: 2"),
                      dose("remove_server", "duration_ms { min: 0 max: 100 }"))
        faults = self.run_once(PASS)["faults"]
        self.assertEqual((faults["add_server"], faults["remove_server"]), (2, 1))
        self.assertIn("exited with status 3 while this node leaves", self.log)
        self.scenario(STORE.replace("{peers}", "{peers} no_copy"), dose("add_server"))
        self.assertIn("writes are kept", self.run_once(FOUND)["check"])

    def test_the_shrinker_keeps_one_member_and_the_newcomer(self):
        self.cluster("""count: 4 spares: 2 command: "sleep 99" add_member: "true"
            join_command: "sh -c 'sleep 1.5; exit 1'" """, dose("add_server"))
        reproducer = self.shrunk()
        self.assertRegex(reproducer, 'fault: "add_server" target: "n[34]"')
        self.assertRegex(reproducer, 'absent: "n[34]"\\s+absent: "n[12]"\\s+(quiet|})')

    def test_guided_hunts_change_members_from_snapshots(self):
        self.cluster("""count: 2 spares: 1 command: "sleep 99" ready: "true" add_member: "true"
            remove_member: "true" """, dose("add_server"), dose("remove_server"))
        said = self.one_line(PASS, *HUNT, "--seeds", "8", "--explorer", "auto")
        self.assertRegex(said, r"remove_server \([1-9]")

    def test_a_spare_runs_only_once_it_is_added_and_gets_the_lists(self):
        self.cluster("""count: 4 spares: 2 command: "sh -c 'echo first {peers|{name}}; sleep 99'"
            join_command: "sh -c 'echo joins {other_members|{name}} of {nodes|{name}}; sleep 99'"
            add_member: "echo adds {member} {member_name} {member|#{number}} to {members|{name}}"
            """, dose("add_server"))
        self.assertEqual(self.run_once(PASS)["faults"]["add_server"], 1)
        new = re.search(r"add_server begins: n([34])", self.log)[1]
        self.assert_in_order("n2 first n1,n2\n",
                             f"n1 adds 10.0.0.{new} n{new} #{new} to n1,n2,n{new}\n",
                             f"n{new} joins n1,n2 of n1,n2,n3,n4\n", "add_server ends")
        self.assertNotRegex(self.log, rf"n[34] first|n{7 - int(new)} \w")

    def test_a_majority_stays_and_a_removed_node_returns_with_an_empty_disk(self):
        self.write("db.sh", 'echo "$1" with $(ls /data); touch /data/old; sync; exec sleep 99')
        role = """count: 3 command: "sh db.sh starts" join_command: "sh db.sh joins"
            file { path: "conf" text: "x" } remove_member: "echo removes {member_name}" """
        removals = dose("remove_server", "slots: 3 duration_ms { min: 0 max: 0 }")
        self.cluster(role, removals)
        self.assertEqual(self.run_once(PASS)["faults"]["remove_server"], 1)
        self.cluster(role, removals, dose("add_server"))
        self.run_once(PASS)
        node = re.search(r"removes (n\d)", self.log)[1]
        self.assert_in_order(f"removes {node}", f"{node} joins with conf\n")

    def test_the_leader_runs_the_command_until_it_succeeds(self):
        self.write("add.sh", "echo attempt; [ -e /tmp/tried ] || { touch /tmp/tried; exit 1; }")
        self.cluster("""count: 4 spares: 1 command: "sleep 99" leader: "test {name} = n3"
            join_command: "sh -c '[ -e /data/again ] && exec sleep 99; touch /data/again; exit 1'"
            add_member: "sh add.sh" """, dose("add_server"))
        self.assertEqual(self.run_once(PASS)["faults"]["add_server"], 1)
        self.assertEqual(re.findall(r"(n\d) attempt", self.log), ["n3", "n3"])
        self.assert_in_order("n3 attempt", "n4 (the program exited with status 1 while", "joined")

    def test_a_change_that_never_succeeds_is_a_gap_and_no_finding(self):
        self.cluster("""count: 2 spares: 1 command: "sleep 99" join_command: "false"
            add_member: "false" """, dose("add_server"), dose("slow_disk", "slots: 9"))
        self.assertEqual(self.run_once(PASS)["faults"]["add_server"], 0)
        said = self.one_line(INCOMPLETE, *HUNT, "--seeds", "2")
        self.assertIn("add_server was tried, and never succeeded: `false` exited with status 1",
                      said)
        self.assertIn("no_fault:add_server", said)

    def test_a_newcomer_that_still_fails_long_after_the_faults_is_a_finding(self):
        self.cluster('count: 2 spares: 1 command: "sleep 99" join_command: "false"',
                     dose("add_server"))
        self.assertIn("`false` exited with status 1", json.dumps(self.run_once(FOUND)))

    def test_faults_leave_a_spare_alone(self):
        self.cluster('count: 3 spares: 2 command: "sleep 99"',
                     dose("slow_disk", "slots: 12"), dose("rolling_restart"))
        self.run_once(PASS)
        self.assertEqual(set(re.findall(r"slow_disk begins: (n\d)", self.log)), {"n1"})
        self.assertEqual(re.findall(r"(n\d) \(the program gets signal", self.log), ["n1"])

    def test_wrong_use_is_refused(self):
        for role, fault, text in [
            ("count: 3", dose("add_server"), "add_server needs a role with `spares`"),
            ("count: 3 spares: 1", dose("remove_server"), "needs a role with `remove_member`"),
            ("count: 2 spares: 2", "", "`count` includes the spares"),
            ('count: 2 remove_member: "true"', dose("remove_server"), "keeps a majority"),
            ('count: 3 add_member: "true"', "", "no node could be added"),
            ('count: 2 spares: 1 join_command: "echo {member}"', "", "only for add_member"),
            ('count: 2 spares: 1 leader: "true"', dose("add_server", "leader: true"), "already"),
        ]:
            self.cluster(f'command: "sleep 9" {role}', fault)
            self.refused(text)

    @quick
    def test_a_compose_file_has_the_fields(self):
        self.write("compose.yaml", """
            services:
              db:
                command: sh -c 'echo x > /data/a.log; exec sleep 99'
                scale: 2
                x-seedbed: {spares: 1, ready: sleep 1, add_member: "echo adds {member_name}"}
            x-seedbed:
              options: {data: {durable_first_start: true}}
              faults:
                end_ms: 4000
                bounds: {disks_lost: 2}
                dose:
                  - {fault: add_server, odds_percent: 100}
                  - {fault: bit_rot, files: "*.log", odds_percent: 100, slots: 4}
            """)
        self.assertGreater(self.run_once(PASS, file="compose.yaml")["faults"]["bit_rot"], 0)
        self.assert_in_order("n1 adds n2", "n2 (the first start is over")


@full
class Files(Case):
    SERVER = """
        cd /data
        if [ ! -e wal ]; then
          mkdir -p wal/0; yes | head -c 99999 > big
          echo 1111 > wal/0/a.log; echo 1111 > index; sync
        fi
        yes | head -c 99999 | cmp -s - big || echo damaged big
        for file in wal/0/a.log index; do grep -qx 1111 $file || echo damaged $file; done
        exec sleep 99
        """
    FAULTS = "begin_ms: 1000 end_ms: 3000 bounds { disks_lost: 1 }"

    def server(self, script, *doses, options=""):
        self.write("db.sh", script)
        self.scenario('role { name: "db" command: "sh db.sh" } disk { lose_unsynced_percent: 100 }'
                      + HEALTH % options, *doses, faults=self.FAULTS)

    def rot(self, pattern, options=""):
        self.server(self.SERVER,
                    dose("bit_rot", f'files: "{pattern}" magnitude {{ min: 1 max: 1 }}'),
                    dose("crash", "slots: 12 duration_ms { min: 1 max: 1 }"), options=options)

    def test_rot_strikes_only_the_files_of_its_pattern(self):
        for pattern, file in [("*.log", "wal/0/a.log"), ("wal/**", "wal/0/a.log"),
                              ("wal/*/a.*", "wal/0/a.log"), ("**/index", "index"),
                              ("/data/i*x", "index")]:
            self.rot(pattern)
            self.run_once(PASS)
            self.assertEqual(set(re.findall(r"damaged (\S+)", self.log)), {file}, pattern)
            self.assertIn(f"n1, 1 sectors, in {pattern}", self.log)

    def test_a_reproducer_keeps_the_pattern(self):
        self.rot("*.log", options='never_logged { pattern: "damaged" }')
        self.assertRegex(self.shrunk(), r'fault { id: \d+ fault: "bit_rot" .* files: "\*.log"')

    def test_a_pattern_without_a_file_does_not_fire_and_the_run_says_so(self):
        self.rot("wal/*.log")
        self.assertEqual(self.run_once(PASS)["faults"]["bit_rot"], 0)
        self.assertNotIn("bit_rot begins", self.log)
        self.assertIn("no file matched 'wal/*.log', among big index wal/0/a.log",
                      self.one_line(PASS, "run", "s.textproto", "--seed", "1"))
        self.assertIn("no_fault:bit_rot", self.one_line(INCOMPLETE, *HUNT, "--seeds", "1"))

    def test_lasting_faults_spare_other_files(self):
        script = """
            cd /data
            for file in a.log index; do
              [ -e $file ] || { echo 0$file > $file; sync; }
              [ ! -e /tmp/$file ] || cmp -s /tmp/$file $file || echo damaged $file
            done
            sleep 0.2
            for i in $(seq 50); do for file in a.log index; do
              [ -e /tmp/done ] && exec sleep 99
              echo $i$file | tee /tmp/$file | dd of=$file conv=notrunc,fsync status=none
            done; sleep 0.5; done
            """
        for fault in ("lying_sync", "phantom_write", "misdirected_write"):
            self.server(script, dose(fault, 'files: "*.log" magnitude { min: 1000 max: 1000 } '
                                            "duration_ms { min: 3000 max: 3000 }"),
                        dose("crash", "slots: 3 duration_ms { min: 1 max: 1 }"))
            self.assertGreater(self.run_once(PASS)["faults"][fault], 0)
            self.assertNotIn("damaged index", self.log)

    def test_wrong_use_is_refused(self):
        for fault, pattern, text in [("crash", "*.log", "crash cannot be aimed at files"),
                                     ("bit_rot", "wal/", "write 'wal/**'"),
                                     ("bit_rot", "../x", "can match no file")]:
            self.server("", dose(fault, f'files: "{pattern}"'))
            self.refused(text)


@slow
class FirstStart(Case):
    # It syncs the name of its identity and not the content, and cannot start with an empty one.
    SERVER = """
        cd /data; rm -f /tmp/ready
        echo starts with $(ls)
        [ -e id ] || { touch id; sync; sleep 1; %s echo me > id; }
        [ -s id ] || exit 1
        touch /tmp/ready; sleep 1; echo later > later; exec sleep 99
        """
    DURABLE = "options.data.durable_first_start=true"

    def server(self, *doses, faults, role="", talks=""):
        self.write("db.sh", self.SERVER % talks)
        self.scenario(f'role {{ name: "db" command: "sh db.sh" ready: "test -e /tmp/ready" '
                      f"{role} }}"
                      "disk { lose_unsynced_percent: 100 }" + HEALTH % "", *doses, faults=faults)

    @quick
    def test_only_what_is_written_before_readiness_becomes_durable(self):
        self.server(dose("crash"), faults="after_setup: true begin_ms: 1500 end_ms: 2000")
        self.run_once(FOUND)
        self.run_once(PASS, self.DURABLE)
        self.assert_in_order("crash ends", "starts with id\n")

    def test_an_earlier_power_cut_brings_back_the_initial_disk(self):
        self.server(dose("crash"), faults="during_setup: true begin_ms: 400 end_ms: 600",
                    role='file { path: "conf" text: "x" }')
        self.run_once(FOUND)
        self.run_once(PASS, self.DURABLE)
        self.assert_in_order("crash ends", "starts with conf\n", "the first start is over")

    def test_a_node_that_has_talked_to_another_keeps_its_files(self):
        self.server(dose("power_loss"), faults="during_setup: true begin_ms: 1400 end_ms: 1600",
                    role="count: 2",
                    talks="echo me > id; bash -c 'echo vote | tee /dev/null > /dev/udp/n1/9; "
                          "echo vote > /dev/udp/n2/9'; sleep 2;")
        self.run_once(PASS, self.DURABLE)
        self.assert_in_order("power_loss ends", "n1 starts with id\n")

    def test_the_first_start_of_a_newcomer_is_durable_too(self):
        self.server(dose("add_server"), dose("power_loss", "slots: 4"), role="count: 2 spares: 1",
                    faults="after_setup: true begin_ms: 100 end_ms: 9000")
        self.run_once(PASS, self.DURABLE)
        self.assert_in_order("n2 (the first start is over", "power_loss ends", "n2 starts with id")

    def without_ready(self, other, more=""):
        """The role db has no `ready`. It stores its identity, and later each datagram."""
        self.write("db.py", """
            import os, socket
            os.chdir("/data")
            print("starts with", [name for name in sorted(os.listdir()) if open(name).read()])
            with open("id", "a") as file: file.write("me")
            port = socket.socket(type=socket.SOCK_DGRAM)
            port.bind(("", 9))
            while True:
                request = port.recv(99)
                with open("request", "wb") as file: file.write(request)
            """)
        self.scenario('role { name: "db" command: "/usr/bin/python3 -S db.py" } '
                      f'role {{ name: "other" ready: "sleep 2" command: "{other}" }} {more} '
                      "disk { lose_unsynced_percent: 100 }" + HEALTH % "", dose("power_loss"),
                      faults="after_setup: true begin_ms: 1500 end_ms: 2000")

    def test_a_server_without_a_ready_command_is_protected_until_the_set_up_is_over(self):
        self.without_ready("sleep 99")
        self.run_once(PASS)
        self.assert_in_order("power_loss ends", "n1 starts with []")
        self.run_once(PASS, self.DURABLE)
        self.assert_in_order("power_loss ends", "n1 starts with ['id']")

    def test_its_protection_ends_before_the_first_request(self):
        self.write("ask.sh", "sleep 1; echo keep > /dev/udp/n1/9; exec sleep $1")
        for other, more in ("bash ask.sh 99", ""), ("sleep 99", 'setup: "bash ask.sh 1"'):
            self.without_ready(other, more)
            self.run_once(PASS, self.DURABLE)
            self.assert_in_order("power_loss ends", "n1 starts with ['id']")
            self.run_once(PASS, self.DURABLE, "disk.lose_unsynced_percent=0")
            self.assert_in_order("power_loss ends", "n1 starts with ['id', 'request']")
