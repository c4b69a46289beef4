"""The limits and costs of programs do not depend on the machine's load."""

import contextlib
import json
import os
import pathlib
import resource
import signal
import subprocess
import textwrap
import time

from harness import INCONCLUSIVE, SeedbedTest, full, require_supervisor, slow

# An echo node, which calls first() when its first request comes. It cooperates if told to.
NODE = """
import json, mmap, os, signal, sys, time
def send(dest, **body): print(json.dumps({"src": "n1", "dest": dest, "body": body}), flush=True)
def stop_if_asked():
    try: order = os.read(os.open("orders", os.O_RDONLY | os.O_NONBLOCK), 1)
    except BlockingIOError: return
    if order == b"s": os.kill(os.getpid(), signal.SIGSTOP)
def first():
%s
offer = {"sim": {}} if "cooperative" in sys.argv else {}
for m in map(json.loads, sys.stdin):
    b = m["body"]
    if b["type"] == "echo": first(); first = lambda: None
    fields = offer if b["type"] == "init" else {"echo": b.get("echo")}
    if "msg_id" in b: send(m["src"], type=b["type"] + "_ok", in_reply_to=b["msg_id"], **fields)
    if offer: send("sim", type="done")
"""
CHECKER = NODE[: NODE.index("offer =")] + "input(); first(); print('{\"findings\": []}')\n"


def additions_in(seconds):
    """The N for which sum(range(N)) takes about that much processor time."""
    before = time.process_time()
    sum(range(2_000_000))
    return int(2_000_000 * seconds / (time.process_time() - before))


class Case(SeedbedTest):
    needs_supervisor = False  # except at the level "supervised"

    def write_program(self, name, template, code):
        body = textwrap.indent(textwrap.dedent(code).strip("\n"), "    ")
        (self.folder / name).write_text(template % body)

    def scenario(self, level, code, more="", name="s"):
        """Writes a scenario whose node runs `code` once, or at the level "checker" its checker."""
        self.write_program(f"{name}.py", NODE, "pass" if level == "checker" else code)
        if level == "checker":
            self.write_program("check.py", CHECKER, code)
            more += ' checker { command: "/usr/bin/python3 -S check.py" }'
        self.level = "supervised" if level == "supervised" else "unmodified"
        (self.folder / f"{name}.textproto").write_text(
            f'command: "/usr/bin/python3 -S {name}.py {level}" servers: 1 '
            f'workload {{ kind: "echo" operations: 10 }} faults {{ end_ms: 1000 }} {more}')

    def begin(self, verb, *words, name="s", cores=None):
        seeds = ["--seed", "1"] if verb == "run" else ["--workers", "1"]
        if self.level == "supervised":
            require_supervisor()
        process = self.enterContext(self.spawn(
            verb, f"{name}.textproto", "--level", self.level, "--json", *seeds, *words,
            stderr=None, preexec_fn=cores and (lambda: os.sched_setaffinity(0, cores))))
        self.addCleanup(process.kill)
        return process

    def result_of(self, process):
        result = json.loads(process.communicate()[0])
        self.code = process.returncode
        if self.level == "supervised":
            self.assertFalse(result["probes"].get("maelstrom.no_supervisor"))
        return result

    def run_it(self, *words, **options):
        return self.result_of(self.begin("run", *words, **options))

    def hunt(self, *words):
        return self.result_of(self.begin("hunt", *words))

    def expect(self, result, verdict, *parts):
        self.assertEqual(result["verdict"], verdict, result.get("reason"))
        for part in parts:
            self.assertIn(part, result["reason"])


@full
class Starved(Case):
    def setUp(self):
        super().setUp()
        # Each call of stop_if_asked() reads one byte. A checker that wrote would not stay native.
        os.mkfifo(self.folder / "orders")
        self.orders = self.enterContext((self.folder / "orders").open("r+b", buffering=0))

    def stopped_program(self):
        while True:
            for process in pathlib.Path("/proc").glob("[0-9]*"):
                with contextlib.suppress(OSError):
                    if ((process / "cwd").readlink() == self.folder.resolve()
                            and (process / "stat").read_text().split()[2] == "T"):
                        return int(process.name)
            time.sleep(0.01)

    def stop_for_longer_than(self, limit_ms, process):
        """Waits until a program has stopped itself, and lets it go on once another run has found
        that its own node has slept for `limit_ms`."""
        pid = self.stopped_program()
        self.scenario("cooperative", "time.sleep(1000)", name="witness")
        witness = self.run_it("--set", f"options.step_limit_ms={limit_ms}", name="witness")
        self.expect(witness, "violation", "hung")
        os.kill(pid, signal.SIGCONT)
        return self.result_of(process)

    def test_a_program_that_gets_no_processor_keeps_verdict_and_hash(self):
        for level, limit_ms in (("unmodified", 300), ("cooperative", 300), ("checker", 1200)):
            with self.subTest(level):
                self.scenario(level, "stop_if_asked()", "options { step_limit_ms: 300 }")
                idle = self.run_it()
                # The first run of a process is a rehearsal, whose verdict does not count.
                self.orders.write(b"-s")
                starved = self.stop_for_longer_than(limit_ms, self.begin("run"))
                self.expect(starved, "pass")
                self.assertEqual((self.code, starved["trace_hash"]), (0, idle["trace_hash"]))

    def test_a_hunt_waits_for_a_run_that_gets_no_processor(self):
        self.orders.write(b"s")
        self.scenario("cooperative", "stop_if_asked()")
        hunt = self.begin("hunt", "--seeds", "1", "--twice", "0", "--store", "none",
                          "--run-timeout", "1s")
        self.assertEqual(self.stop_for_longer_than(1000, hunt)["verdicts"]["pass"], 1)

    def test_a_supervised_program_among_busy_loops_keeps_verdict_and_hash(self):
        # Each half of the step takes a sixteenth of the limit, and the program gets a twentieth of
        # a core. Context switches add to its processor time, so a narrower margin would not hold.
        self.scenario("supervised", f"""
            sum(range({additions_in(0.04)}))
            for _ in range(20): sum(range({additions_in(0.002)})), os.write(1, b"")""",
                      "options { step_limit_ms: 640 }")
        idle = self.run_it()
        cores = {max(os.sched_getaffinity(0))}
        for _ in range(19):
            loop = self.enterContext(subprocess.Popen(
                ["sh", "-c", "while kill -0 $PPID; do :; done"],
                preexec_fn=lambda: os.sched_setaffinity(0, cores)))
            self.addCleanup(loop.kill)
        starved = self.run_it(cores=cores)
        self.expect(starved, "pass")
        self.assertEqual((self.code, starved["trace_hash"]), (0, idle["trace_hash"]))


@slow
class Backstop(Case):
    STOP = "os.kill(os.getpid(), signal.SIGSTOP)"
    LIMITS = "options { step_limit_ms: 1000000 } limits { real_step_ms: 200 }"

    def test_it_is_inconclusive_and_names_its_option(self):
        for level, code in (("unmodified", self.STOP), ("cooperative", self.STOP),
                            ("checker", self.STOP), ("supervised", "while True: pass"),
                            ("supervised", "while True: os.write(1, b'')")):
            with self.subTest(level=level, code=code):
                self.scenario(level, code, self.LIMITS)
                self.expect(self.run_it(), "inconclusive", "too busy", "limits.real_step_ms")
                self.assertEqual(self.code, INCONCLUSIVE)

    def test_a_hunt_does_not_keep_such_a_run(self):
        self.scenario("supervised", "while True: pass", self.LIMITS)
        for _ in range(2):
            hunt = self.hunt("--seeds", "1", "--store", "kept")
            self.assertEqual((hunt["verdicts"]["inconclusive"], hunt["runs_before"]), (1, 0))
            self.assertEqual(self.code, INCONCLUSIVE)

    def test_no_explorer_hides_such_a_run(self):
        self.scenario("cooperative", self.STOP, self.LIMITS)
        for explorer in ("dense", "pct"):
            hunt = self.hunt("--seeds", "2", "--store", "none", "--explorer", explorer)
            self.assertEqual(hunt["verdicts"]["inconclusive"], 2, explorer)

    def test_that_of_a_hunt_is_inconclusive_and_names_its_option(self):
        self.scenario("cooperative", "os.kill(os.getppid(), signal.SIGSTOP)")
        hunt = self.hunt("--seeds", "1", "--store", "none", "--run-timeout", "200ms")
        self.assertEqual((self.code, hunt["verdicts"]["inconclusive"]), (INCONCLUSIVE, 1))
        self.assertIn("raise --run-timeout", hunt["failures"][0]["message"])


@slow
class Hangs(Case):
    LIMIT = "options { step_limit_ms: 200 }"
    BUSY, WAITS = "it is busy", "it waits for something"

    def test_each_kind_is_a_violation(self):
        in_child = "if os.fork(): os.wait()\nsum(range(10**15))"
        in_many_children = "while True: os.system('while [ $((i += 1)) -lt 3000 ]; do :; done')"
        for level, code, how in (
            ("unmodified", "while True: pass", self.BUSY),
            ("cooperative", in_child, self.BUSY),
            ("cooperative", in_many_children, self.BUSY),
            ("cooperative", "sys.stdin.read()", self.WAITS),
            ("cooperative", "while True: time.sleep(0.01); print(file=sys.stderr)", self.WAITS),
            ("cooperative", "os.close(1); time.sleep(1000)", "closed its stdout"),
            ("checker", "time.sleep(1000)", self.WAITS),
            ("supervised", in_child, "a loop without system calls"),
            ("supervised", in_many_children, "a loop that never waits"),
            ("supervised", "while True: os.write(1, b''), sum(range(1000))", "never waits"),
        ):
            with self.subTest(level=level, code=code):
                self.scenario(level, code, self.LIMIT)
                self.expect(self.run_it(), "violation", how)

    def test_an_endless_loop_is_reported_at_one_place(self):
        self.scenario("supervised", "while True: str(12345).split('3')", self.LIMIT)
        first, second = self.run_it(), self.run_it()
        self.expect(first, "violation", "a loop without system calls", second["reason"])
        self.assertEqual(first["trace_hash"], second["trace_hash"])

    def test_a_hunt_ends_a_run_whose_program_spins_or_sleeps(self):
        for level, code in (("cooperative", "while True: pass"), ("supervised", "while True: pass"),
                            ("cooperative", "time.sleep(1000)")):
            with self.subTest(level=level, code=code):
                self.scenario(level, code, "options { step_limit_ms: 1000000 }")
                hunt = self.hunt("--seeds", "1", "--store", "none", "--run-timeout", "500ms")
                self.assertEqual(hunt["verdicts"]["hang"], 1)


class Memory(Case):
    # Four children read 30 MiB of their parent, or write them. Then the node computes for long
    # enough that its memory is sampled.
    FORKS = """
        memory = %s
        memory[::4096] = b"x" * (30 << 8)
        for _ in range(4):
            done, says = os.pipe()
            if os.fork() == 0:
                %s
                os.write(says, b"x"), signal.pause()
            os.read(done, 1)
        sum(range(%d))"""
    SHARED, PRIVATE = "mmap.mmap(-1, 30 << 20)", "bytearray(30 << 20)"
    READ, WRITE = "memory[::4096]", "memory[::4096] = b'y' * (30 << 8)"
    LIMIT = "options { memory_limit_mib: 90 }"

    def run_forks(self, level, memory, use, seconds):
        self.scenario(level, self.FORKS % (memory, use, additions_in(seconds)), self.LIMIT)
        return self.run_it()

    def test_what_processes_share_counts_once(self):
        for level in ("cooperative", "supervised"):
            for memory, use in ((self.SHARED, self.WRITE), (self.PRIVATE, self.READ)):
                with self.subTest(level=level, memory=memory):
                    self.expect(self.run_forks(level, memory, use, 0.06), "pass")

    def test_copies_add_up(self):
        for level in ("cooperative", "supervised"):
            with self.subTest(level):
                self.expect(self.run_forks(level, self.PRIVATE, self.WRITE, 3), "violation",
                            "took more than 90 MiB")

    def test_a_short_peak_counts(self):
        self.scenario("supervised", f"""
            mmap.mmap(-1, 88 << 20, flags=mmap.MAP_PRIVATE | mmap.MAP_POPULATE).close()
            sum(range({additions_in(0.1)}))""", self.LIMIT)
        self.expect(self.run_it(), "violation", "took more than 90 MiB")


@slow
class Costs(Case):
    """Each test compares two accounts of the same work. The work is a fixed number of additions, so
    its share of the whole is the same on a slow machine."""

    def expect_agrees_with_rusage(self, *words):
        def seconds_of_children():
            usage = resource.getrusage(resource.RUSAGE_CHILDREN)
            return usage.ru_utime + usage.ru_stime

        before = seconds_of_children()
        hunt = self.hunt("--seeds", "3", "--store", "none", *words)
        reported = hunt["runs"] / hunt["runs_per_core_second"]
        reported += sum(control["core_ns"] for control in hunt["controls"]) / 1e9
        # The rest is the hunt's main process, which also runs the program once to find its files.
        self.assertAlmostEqual(reported / (seconds_of_children() - before), 0.85, delta=0.17)
        return reported

    def test_the_speed_of_each_explorer_agrees_with_rusage(self):
        self.scenario("supervised", "sum(range(6_000_000))")
        for explorer in ("uniform", "dense", "auto"):
            with self.subTest(explorer):
                self.expect_agrees_with_rusage("--explorer", explorer, "--twice", "1000")

    def test_checkers_count(self):
        self.scenario("checker", "sum(range(9_000_000))")
        self.expect_agrees_with_rusage()

    def test_real_servers_count(self):
        self.scenario("supervised", "pass")
        (self.folder / "s.textproto").write_text("""protocol: "servers" faults { end_ms: 1000 }
            role { name: "s" command: "sh -c '/usr/bin/python3 -S -c \\"$0\\"; sleep 1000' "
                                       "sum(range(9_000_000))" }""")
        self.expect_agrees_with_rusage()

    def test_grandchildren_and_kept_processes_count(self):
        """Nobody waits for these, so the node notes its own time as the reference."""
        self.scenario("cooperative", "pass")
        self.write_program("s.py",
                           NODE.replace('{"sim": {}}', '{"sim": {"restart": "kept" in sys.argv}}')
                           .replace("first(); first = lambda: None", "first()"), """
            before = time.process_time()
            sum(range(900_000))
            with open("times", "a") as file: print(time.process_time() - before, file=file)""")
        for kept in ("", "kept"):
            with self.subTest(kept):
                (self.folder / "times").write_text("")
                reported = self.expect_agrees_with_rusage(
                    "--command", f"sh -c '/usr/bin/python3 -S s.py cooperative {kept}; exit'")
                noted = sum(map(float, (self.folder / "times").read_text().split()))
                self.assertGreater(reported / noted, 1)
