"""Restarts from templates, early final turns, stretched sleeps, and faults aimed at requests."""

import json
import re
import textwrap

from harness import PASS, SeedbedTest, quick, slow

SCENARIO = """protocol: "servers"
role { name: "server" command: "/usr/bin/python3 -S server.py" }
role { name: "client" client: true command: "/usr/bin/python3 -S client.py" }
workload { operations: 10 final_operations: 2 }
faults { end_ms: 4000 }
limits { progress_ms: 16000 settle_ms: 0 }
"""
PRELUDE = """import os, socket, sys, threading, time
import seedbed_client as sim
def say(*words): print("SAID", *words)
"""
CLIENT = """
    sim.always(True, "something is judged")
    for turn in sim.turns():
        with sim.invoke("read"):
            if turn.final:
                say(turn.number)
"""


def dose(fault):
    return (f'faults.dose[{fault}]={{fault: "{fault}" slots: 2 odds_percent: 100 '
            "duration_ms { min: 10 max: 20 }}")


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        (self.folder / "s.textproto").write_text(SCENARIO)
        self.write_programs(server="time.sleep(99)", client=CLIENT)

    def write_programs(self, **programs):
        for name, text in programs.items():
            (self.folder / f"{name}.py").write_text(PRELUDE + textwrap.dedent(text))

    def run_with(self, line, *settings, code=PASS):
        return self.start(line, sets=settings, code=code)

    def said(self, node, *settings, code=0):
        """The virtual time and the words of each say() in a run, which must repeat."""
        ended = self.run_with("run s.textproto --seed 1 --twice", "options.show_stderr=true",
                              *settings, code=code)
        self.report = " ".join(ended.stdout.split())
        self.assertIn("run twice the same", self.report)
        lines = re.findall(rf"(\d+\.\d+) ?s? +{node}\b.*SAID (.*)", ended.stderr)
        return [(float(time), words) for time, words in dict.fromkeys(lines)]


@slow
class Templates(Case):
    def starts(self, server, *settings, fault="kill"):
        self.write_programs(server=textwrap.dedent(server) + "\ntime.sleep(99)")
        said = self.said("n1", "role[server].restart_from_template=true", dose(fault), *settings)
        return [words for _, words in said]

    @quick
    def test_a_restart_skips_the_loading_but_not_the_recovery_and_the_run_says_so(self):
        said = self.starts("""
            say("loaded")
            with open("/data/starts", "a") as file:
                say(file.tell())
                file.write("x")
            """)
        self.assertEqual(said, ["loaded", "0", "1", "2"])
        self.assertRegex(self.report, r"kept the process ids.*server, up to openat \(2 times\)")

    def test_threads_open_files_and_the_monotonic_clock_go_on_after_a_power_cut(self):
        said = self.starts("""
            began, go = time.monotonic(), threading.Event()
            source = os.open("server.py", os.O_RDONLY)
            same = os.dup(source)
            os.read(source, 7)
            def finish():
                go.wait()
                say(os.read(source, 1) + os.read(same, 1), time.monotonic() > began)
            threading.Thread(target=finish).start()
            socket.socket().close()
            say("loaded")
            os.listdir("/data")
            go.set()
            """, fault="crash")
        self.assertEqual(said, ["loaded"] + ["b'os' True"] * 3)

    def test_a_restart_sees_the_files_that_were_missing_at_first(self):
        for look in 'os.path.exists("own/lock")', '"lock" in os.listdir("own")':
            (self.folder / "own").mkdir(exist_ok=True)
            said = self.starts(f'found = {look}; open("own/lock", "w"); say(found)')
            self.assertEqual(said, ["False", "True", "True"])

    def test_a_restart_repeats_each_contact_with_the_world(self):
        for contact in ('sim.reachable("here")', 'os.system("true")', "kept = os.pipe()",
                        'socket.socket(type=socket.SOCK_DGRAM).sendto(b"", ("c2", 1))'):
            said = self.starts(f'{contact}; say("after"); os.listdir("/data")')
            self.assertEqual(said, ["after"] * 3, contact)

    def test_an_upgrade_starts_the_other_command(self):
        said = self.starts('os.listdir("/data"); say(sys.argv[-1])', "start_version=earlier",
                           "role[server].earlier_command=/usr/bin/python3 -S server.py old",
                           fault="upgrade")
        self.assertEqual(said, ["old", "server.py"])


@slow
class EarlyFinalTurns(Case):
    def finals(self, *settings, code=0):
        said = self.said("c2", "limits.early_final_ms=500", *settings, code=code)
        return [round(time, 1) for time, _ in said]

    @quick
    def test_they_begin_after_the_stated_time(self):
        self.assertEqual(self.finals(), [4.5, 4.5])

    def test_they_wait_until_the_servers_are_ready(self):
        self.write_programs(server='time.sleep(3); os.mkdir("/data/busy"); time.sleep(2.5); '
                            'os.rmdir("/data/busy"); time.sleep(99)')
        self.assertEqual(self.finals("role[server].ready=test ! -e /data/busy"), [5.9, 5.9])

    def test_they_wait_for_the_normal_turns_of_other_clients(self):
        self.write_programs(client=CLIENT + """
            elif sim.name == "c3":
                time.sleep(6 - time.time() % 60)""")
        self.assertEqual(self.finals("role[client].count=2"), [6.0, 6.0])

    def test_they_are_repeated_until_they_succeed(self):
        self.write_programs(client=CLIENT + """
                if time.time() % 60 < 5.2:
                    raise TimeoutError""")
        self.assertEqual(self.finals(), [4.5, 5.0, 5.5, 5.5])

    def test_servers_that_never_answer_get_the_usual_time_and_verdict(self):
        self.write_programs(client=CLIENT + """
                raise TimeoutError""")
        self.assertEqual(self.finals(code=1).count(12.0), 2)
        self.assertIn("no operation of any client ended ok", self.report)

    def test_a_client_that_leaves_without_an_answer_does_not_pass(self):
        self.write_programs(client=CLIENT + """
                raise TimeoutError
        if turn.final:
            break""")
        ended = self.run_with("hunt s.textproto --seeds 2 --store none", "limits.early_final_ms=0",
                              dose("pause"), code=7)
        self.assertIn("client_left", ended.stdout)

    def test_a_time_without_effect_or_within_an_excuse_is_refused(self):
        ended = self.run_with("run servers/redis_cluster", "limits.early_final_ms=0", code=4)
        self.assertIn("would excuse the final turns", ended.stderr)
        ended = self.run_with("run s.textproto", "limits.early_final_ms=4000", code=4)
        self.assertIn("choose less than 4000", ended.stderr)
        ended = self.run_with("run maelstrom/echo --command cat", "limits.early_final_ms=0", code=4)
        self.assertIn('protocol: "servers"', ended.stderr)


class Sleeps(Case):
    def test_short_sleeps_are_stretched_unless_a_thread_waits_for_the_disk(self):
        self.write_programs(server="""
            import ctypes
            def nap():
                began = time.monotonic()
                ctypes.CDLL(None).usleep(20)
                say(time.monotonic() - began > 0.005)
            def write():
                file = os.open("/data/file", os.O_CREAT | os.O_WRONLY | os.O_SYNC)
                for _ in range(20):
                    os.write(file, b"x")
            nap()
            threading.Thread(target=write).start()
            nap()
            """)
        said = self.said("n1", "options.supervision.min_sleep_us=5000")
        self.assertEqual([words for _, words in said], ["True", "False"])


@slow
class AimedFaults(Case):
    def test_auto_interrupts_a_brief_request_that_uniform_seeds_miss(self):
        self.write_programs(server="""
            sim.always(not os.path.exists("/data/busy"), "no request was interrupted")
            link = socket.socket(type=socket.SOCK_DGRAM)
            link.bind(("", 7000))
            while True:
                request = link.recvfrom(9)
                os.mkdir("/data/busy")
                os.rmdir("/data/busy")
                link.sendto(*request)
            """, client="""
            link = socket.socket(type=socket.SOCK_DGRAM)
            link.settimeout(0.1)
            for turn in sim.turns():
                with sim.invoke("echo"):
                    link.sendto(b"x", ("n1", 7000))
                    link.recv(9)
            """)
        hunt = "hunt s.textproto --seeds 10 --workers 1 --store none --twice 0 --fail-fast --json"
        settings = dose("kill"), "role[server].restart_from_template=true"
        self.run_with(hunt, *settings)
        (found,) = json.loads(self.run_with(hunt + " --explorer auto", *settings, code=1).stdout)[
            "failures"]
        replayed = self.run_with(f"replay {found['reproducer']}", code=1)
        self.assertIn("the same run, event by event", replayed.stdout)
