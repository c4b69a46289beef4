"""A shortage of the host makes a run inconclusive, and no store keeps that run."""

import hashlib
import io
import json
import os
import pathlib
import shutil
import subprocess
import sys
import tarfile

from harness import FOUND, INCONCLUSIVE, PASS, PYTHON, SEEDBED, SeedbedTest, slow

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1] / "images"))

import builder

GIB = 1 << 30
ONE_WORKER = ("--seeds", "2", "--workers", "1")

# The server does its work after a fault has fired.
SERVERS = """
protocol: "servers"
role { name: "app" command: "sh app.sh" }
options { check_health: true }
faults { end_ms: 1000 dose { fault: "pause" odds_percent: 100 duration_ms { min: 9 max: 9 } } }
limits { progress_ms: 3000 settle_ms: 3000 }
"""
ECHO = f"""
command: "{PYTHON} node.py" servers: 1
workload {{ kind: "echo" operations: 4 }} faults {{ end_ms: 100 }}
"""
# It runs %s for each request, and answers wrongly if that fails.
NODE = """
import json, os, sys
for m in map(json.loads, sys.stdin):
    b = m["body"]
    try:
        if b["type"] == "echo": %s
    except OSError:
        b["echo"] = "wrong"
    reply = {"type": b["type"] + "_ok", "in_reply_to": b.get("msg_id"), "echo": b.get("echo")}
    print(json.dumps({"src": "n1", "dest": m["src"], "body": reply}), flush=True)
"""
FILL = "head -c 2000000 /dev/zero >/tmp/cache.bin"
# Asks for a mapping with a size and a protection, and exits with a status.
MAP = """import mmap, sys
try: mmap.mmap(-1, %d, mmap.MAP_PRIVATE, %d)
except OSError: pass
sys.exit(%d)"""


class Case(SeedbedTest):
    def setUp(self):
        super().setUp()
        (self.folder / "tmp").mkdir()
        self.variables |= {"TMPDIR": f"{self.folder}/tmp", "XDG_CACHE_HOME": f"{self.folder}/cache"}
        self.write("servers.textproto", SERVERS)
        self.write("echo.textproto", ECHO)
        self.server(FILL)
        self.node("pass")
        self.assertFalse(self.run_seed([], "echo")["probes"].get("maelstrom.no_supervisor"))

    def server(self, work):
        self.write("app.sh", f"sleep 2; {work} && exec sleep 1000\n")

    def node(self, work):
        self.write("node.py", NODE % work)

    def start_on(self, host, *words, **options):
        """`host` is the command that runs Seedbed on a poorer machine."""
        return self.call(*host, self.program, *words, code=None, **options)

    def json_on(self, host, verb, *words, **options):
        ran = self.start_on(host, verb, "--json", *words, **options)
        self.assertTrue(ran.stdout, f"exit code {self.code}: {ran.stderr}")
        return json.loads(ran.stdout)

    def run_seed(self, host, name, *words):
        return self.json_on(host, "run", f"{name}.textproto", "--seed", "1", *words)

    def python(self, host, code, **options):
        words = ["--set", "options.supervision.stall_percent=0", "--", *PYTHON.split(), "-c", code]
        return self.json_on(host, "exec", *words, **options)["run"]

    def expect_shortage(self, finding, remedy):
        text = finding.get("reason") or finding.get("message", "")
        self.assertEqual(finding.get("cause"), "host_exhausted", text)
        self.assertIn(remedy, text)
        self.assertEqual(finding.get("verdict", "inconclusive"), "inconclusive")

    def expect_next_hunt_to_run_again(self, host, remedy, name="servers"):
        words = [f"{name}.textproto", *ONE_WORKER, "--store", "hunt.sqlite", "--gaps", "warn"]
        first = self.json_on(host, "hunt", *words)
        self.assertEqual((self.code, first["verdicts"]["inconclusive"]), (INCONCLUSIVE, 2))
        self.expect_shortage(first["failures"][0], remedy)
        self.assertEqual(self.json_on([], "list", "findings", "--store", "hunt.sqlite"), [])
        second = self.json_on([], "hunt", *words)
        self.assertEqual((self.code, second["runs_before"]), (PASS, 0))

    def in_namespace(self, script):
        if subprocess.run(["unshare", "-rm", "mount", "-t", "tmpfs", "none", self.folder / "tmp"],
                          capture_output=True, check=False).returncode != 0:
            self.skipTest("user namespaces are refused")
        return ["unshare", "-rm", "sh", "-c", f'{script} && exec "$@"', "sh"]


@slow
class Limits(Case):
    SMALL_FILES = ("prlimit", "--fsize=1000000")
    LITTLE_MEMORY = ("prlimit", f"--as={2 * GIB}")

    def test_a_hunt_repeats_the_seeds_that_a_limit_of_file_size_has_spoilt(self):
        self.expect_next_hunt_to_run_again(self.SMALL_FILES, "ulimit -f")

    def test_a_shortage_is_no_pass_even_if_the_scenario_accepts_inconclusive_runs(self):
        self.server(f"({FILL} || true)")
        self.write("servers.textproto", SERVERS + 'expect { accept: "inconclusive" }')
        self.expect_shortage(self.run_seed(self.SMALL_FILES, "servers"), "ulimit -f")
        self.assertEqual(self.code, INCONCLUSIVE)

    def test_a_wrong_answer_after_a_lack_of_descriptors_is_no_violation(self):
        self.node("[os.open('node.py', 0) for _ in range(400)]")
        self.expect_shortage(self.run_seed(["prlimit", "--nofile=1024"], "echo"), "ulimit -n")

    def test_too_few_descriptors_for_the_supervisor_are_a_shortage(self):
        self.expect_shortage(self.run_seed(["prlimit", "--nofile=100"], "servers"), "ulimit -n")

    def test_exec_and_test_are_inconclusive(self):
        self.json_on(self.SMALL_FILES, "exec", *ONE_WORKER, "--", "sh", "-c", FILL)
        self.assertEqual(self.code, INCONCLUSIVE)
        result = self.json_on(self.SMALL_FILES, "test", "servers.textproto", *ONE_WORKER)
        self.assertEqual(self.code, INCONCLUSIVE)
        self.assertIn("ulimit -f", result["message"])

    def test_a_limit_that_the_program_sets_is_part_of_the_test(self):
        self.server(f"ulimit -f 8; {FILL}")
        self.run_seed(self.SMALL_FILES, "servers")
        self.assertEqual(self.code, FOUND)

    def test_refused_memory_is_a_shortage_even_if_the_program_goes_on(self):
        code = "import mmap\ntry: [mmap.mmap(-1, 1 << 29) for _ in range(5)]\nexcept OSError: pass"
        self.expect_shortage(self.python(self.LITTLE_MEMORY, code), "ulimit -v")

    def test_a_refused_reservation_counts_only_if_its_process_fails(self):
        free = self.python([], MAP % (8 * GIB, 0, 0))
        limited = self.python(self.LITTLE_MEMORY, MAP % (8 * GIB, 0, 0))
        self.assertEqual((self.code, limited["trace_hash"]), (PASS, free["trace_hash"]))
        self.expect_shortage(self.python(self.LITTLE_MEMORY, MAP % (8 * GIB, 0, 3)), "ulimit -v")

    def test_an_impossible_mapping_excuses_nothing(self):
        self.assertEqual(self.python(self.LITTLE_MEMORY, MAP % (1 << 60, 3, 3))["cause"], "exit")

    def test_a_refused_fork_is_a_shortage(self):
        # The limit counts all threads of a user, and does not apply to root.
        limit, user = 1, {}
        if os.geteuid() == 0:
            limit, user = 10, {"user": 100_000 + os.getpid(), "group": 65534}
            self.folder.chmod(0o755)
            self.program = shutil.copy(SEEDBED, self.folder)
        code = "import os, time\nfor _ in range(20):\n  if os.fork() == 0: time.sleep(9); break"
        try:
            run = self.python(["prlimit", f"--nproc={limit}"], code, **user)
        except OSError as error:
            self.skipTest(f"there is no other user: {error}")
        self.expect_shortage(run, "ulimit -u")

    def test_a_checker_that_meets_a_limit_withdraws_the_violation_of_another_check(self):
        self.node("raise OSError")
        self.write("echo.textproto", ECHO + 'checker { command: "sh check.sh" }')
        self.write("check.sh", "exec head -c 2000000 /dev/zero >tmp/big")
        result = self.run_seed(self.SMALL_FILES, "echo")
        self.expect_shortage(result, "ulimit -f")
        self.assertNotIn("violation", [check["status"] for check in result["checks"]])

    def test_an_image_that_cannot_be_unpacked_leaves_nothing_in_the_cache(self):
        def tar(**files):
            with tarfile.open(fileobj=(stream := io.BytesIO()), mode="w") as archive:
                for name, content in files.items():
                    info = tarfile.TarInfo(name)
                    info.size = len(content)
                    archive.addfile(info, io.BytesIO(content))
            return stream.getvalue()

        layer = tar(big=bytes(2_000_000))
        config = {"architecture": "amd64", "os": "linux", "config": {"Cmd": ["/big"]},
                  "rootfs": {"diff_ids": ["sha256:" + hashlib.sha256(layer).hexdigest()]}}
        text = json.dumps(config).encode()
        name = hashlib.sha256(text).hexdigest() + ".json"
        manifest = json.dumps([{"Config": name, "Layers": ["layer"]}]).encode()
        members = {"layer": layer, name: text, "manifest.json": manifest}
        (self.folder / "image.tar").write_bytes(tar(**members))
        self.write("compose.yaml", "services: {app: {image: app, x-seedbed: {image: image.tar}}}")
        ran = self.start_on(self.SMALL_FILES, "run", "compose.yaml")
        self.assertEqual(self.code, INCONCLUSIVE, ran.stderr)
        self.assertIn("ulimit -f", ran.stderr)
        self.assertEqual(os.listdir(self.folder / "cache/seedbed/images"), [])


@slow
class FullFolder(Case):
    def setUp(self):
        super().setUp()
        self.full = self.in_namespace("mount -t tmpfs -o size=200k,nr_inodes=50 none tmp")

    def test_a_hunt_repeats_the_seeds_that_a_full_folder_has_spoilt(self):
        self.expect_next_hunt_to_run_again(self.full, "TMPDIR")

    def test_each_way_to_fill_the_folder_is_a_shortage(self):
        self.write("big", "x" * 500_000)
        for code in (
            "import os; os.write(os.open('new', os.O_CREAT | os.O_WRONLY), bytes(500000))",
            "open('big', 'a')",
            "[open(str(name), 'w') for name in range(100)]",
            "import mmap; f = open('new', 'w+'); f.truncate(500000); "
            "mmap.mmap(f.fileno(), 0).write(bytes(500000))",
            "import mmap; f = open('/data/new', 'w+'); f.write('x' * 500000); f.flush(); "
            "mmap.mmap(f.fileno(), 0)",
        ):
            with self.subTest(code):
                self.expect_shortage(self.python(self.full, code), "TMPDIR")

    def test_an_access_beyond_the_end_of_a_mapped_file_is_the_programs_fault(self):
        code = ("import mmap; f = open('new', 'w+'); f.truncate(9000); "
                "m = mmap.mmap(f.fileno(), 0); f.truncate(0); m[8000]")
        self.assertEqual(self.python(self.full, code)["cause"], "exit")

    def test_a_node_without_the_supervisor_that_dies_is_excused(self):
        self.node("os.system('head -c 500000 /dev/zero >tmp/big') and sys.exit(1)")
        self.expect_shortage(self.run_seed(self.full, "echo", "--level", "unmodified"), "TMPDIR")


@slow
class NoExecution(Case):
    def test_a_cache_with_noexec_is_named_and_no_verdict(self):
        (self.folder / "cache").mkdir()
        host = self.in_namespace("mount -t tmpfs -o noexec none cache")
        layer = builder.host_programs("sleep")
        (self.folder / "image.tar").write_bytes(builder.archive(builder.saved([layer])))
        self.write("image.textproto", SERVERS.replace("sh app.sh", "sleep 1000").replace(
            "check_health: true", 'check_health: true service { role: "app" image: "image.tar" }'))
        self.expect_next_hunt_to_run_again(host, "cache with noexec (set XDG_CACHE_HOME", "image")

    def test_a_temporary_folder_with_noexec_is_named_and_no_verdict(self):
        host = self.in_namespace("mount -t tmpfs -o noexec none tmp")
        for use in "os.execl('/data/a', 'a')", "mmap.mmap(os.open('/data/a', 0), 0, prot=5)":
            code = f"import mmap, os, shutil; shutil.copy('/bin/true', '/data/a'); {use}"
            self.expect_shortage(self.python(host, code), "noexec (set TMPDIR")
            self.python([], code)
            self.assertEqual(self.code, PASS)


@slow
class Kills(Case):
    """A mock file replaces the kernel's counter of out-of-memory kills."""

    def setUp(self):
        super().setUp()
        self.write("vmstat", "oom_kill 0\n")
        self.host = self.in_namespace(
            "mount --bind vmstat /proc/vmstat && mount -t tmpfs none /sys/fs/cgroup")

    def hunt_with_kill_of(self, victim, counted):
        count = "os.system('echo oom_kill $(date +%s%N) >vmstat'); " if counted else ""
        self.node(f"{count}os.kill(os.{victim}(), 9)")
        words = [*ONE_WORKER, "--level", "unmodified", "--store", "none"]
        return self.json_on(self.host, "hunt", "echo.textproto", *words)["failures"][0]

    def test_a_killed_node_is_excused_only_if_the_kernel_has_counted_a_kill(self):
        self.assertEqual(self.hunt_with_kill_of("getpid", counted=False)["cause"], "exit")
        self.expect_shortage(self.hunt_with_kill_of("getpid", counted=True), "out of memory")

    def test_a_killed_worker_is_excused_only_if_the_kernel_has_counted_a_kill(self):
        self.assertEqual(self.hunt_with_kill_of("getppid", counted=False)["verdict"], "crash")
        self.expect_shortage(self.hunt_with_kill_of("getppid", counted=True), "out of memory")

    def test_only_a_kill_from_outside_excuses_a_supervised_program(self):
        self.assertEqual(self.python([], "import os; os.kill(os.getpid(), 9)")["cause"], "exit")
        # The kernel sends SIGKILL at the hard limit of processor time.
        run = self.python(["prlimit", "--cpu=1"], "while True: pass")
        self.expect_shortage(run, "killed from outside")
