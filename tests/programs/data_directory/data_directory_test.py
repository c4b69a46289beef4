"""The data directory of the protocol `servers`: docs/reference/data_directory.md."""

import glob
import json
import pathlib
import re
import shutil
import subprocess
import textwrap

from harness import SeedbedTest, full, quick, slow

PROGRAMS = pathlib.Path(__file__).resolve().parent / "programs"
SKIPPED = 77
LOSE_ALL = "disk { lose_unsynced_percent: 100 }\n"
SHORT = "limits { progress_ms: 2000 settle_ms: 500 }\n"
# Private files survive every crash, so /tmp/started tells the first start from the later ones.
PRELUDE = """
import errno, mmap, os, time
from os import fsync, pread, pwrite, write
os.chdir("/data")
first = not os.path.exists("/tmp/started")
open("/tmp/started", "w").close()
def create(path): return os.open(path, os.O_RDWR | os.O_CREAT, 0o644)
def content(path): return open(path, "rb").read()
def attempt(function, *arguments):
    try: function(*arguments)
    except OSError as error: return errno.errorcode[error.errno]
    return "ok"
"""


def one_fault(name, at_ms=2000, lasts_ms=100, more=""):
    return (
        f"faults {{ begin_ms: {at_ms} end_ms: {at_ms + lasts_ms + 500} dose {{ fault: '{name}' "
        f"odds_percent: 100 duration_ms {{ min: {lasts_ms} max: {lasts_ms} }} {more} }} }}\n"
    )


class Case(SeedbedTest):
    def compile(self, name):
        subprocess.run(["cc", "-w", "-D_GNU_SOURCE", "-o", self.folder / name,
                        PROGRAMS / f"{name}.c"], check=True)

    def scenario(self, command, more=""):
        (self.folder / "s.textproto").write_text(
            f'protocol: "servers" role {{ name: "s" command: "{command}" }}\n{SHORT}{more}')

    def script(self, code, more=""):
        (self.folder / "s.py").write_text(PRELUDE + textwrap.dedent(code) + "\ntime.sleep(999)\n")
        self.scenario("/usr/bin/python3 -S s.py", more)

    def output(self, seed=1, node="n1"):
        """Runs the scenario, and returns the lines that the programs of `node` print."""
        self.result = self.json_of(
            "run", "s.textproto", "--seed", str(seed), "--set", "options.show_stderr=true")
        self.assertNotEqual(self.result["verdict"], "violation", self.log + str(self.result))
        return self.printed_by(node)

    def printed_by(self, node):
        """Seedbed's own remarks in the log begin with a parenthesis."""
        return re.findall(rf"(?m)^ *[\d.]+ {node} +([^( ].*)$", self.log)

    def outputs(self, seeds):
        return {" | ".join(self.output(seed)) for seed in range(1, seeds + 1)}


@slow
class Calls(Case):
    def expect_as_on_host(self, name):
        self.compile(name)
        (self.folder / "native").mkdir()
        native = subprocess.run([f"./{name}", "native"], cwd=self.folder, capture_output=True,
                                text=True, check=True).stdout
        self.scenario(f"./{name} /data", "faults { end_ms: 1000 } "
                      "options { supervision { switch_percent: 30 } }")
        for seed in (1, 2, 3):
            self.assertEqual(self.output(seed), [line.rstrip() for line in native.splitlines()])
            self.assertNotIn("unsupported_call: ", json.dumps(self.result["probes"]))

    def test_contents(self):
        self.expect_as_on_host("contents")

    def test_names(self):
        self.expect_as_on_host("names")

    def test_locks(self):
        self.expect_as_on_host("locks")

    def test_a_program_that_was_written_through_a_mapping_runs_and_can_be_read_meanwhile(self):
        # Linkers write their output in this way.
        self.script("""
            import subprocess
            program = content("/bin/sleep")
            for path in ("/data/sleep", "/tmp/sleep"):
                os.ftruncate(file := create(path), len(program))
                with mmap.mmap(file, 0) as memory: memory[:] = program
                os.close(file), os.chmod(path, 0o755)
                child = subprocess.Popen([path, "0.3"])
                os.sync()
                print(content(path) == program, child.poll(), child.wait())""",
                    "faults { end_ms: 2000 }")
        self.assertEqual(self.output(), ["True None 0"] * 2)

    def test_mappings(self):
        self.expect_as_on_host("mappings")

    def test_shared_memory(self):
        self.expect_as_on_host("shared_memory")

    def test_the_data_directory_is_a_file_system_of_its_own(self):
        self.script("""
            import socket
            create("file"), os.mkdir("/tmp/other")
            print(attempt(os.rename, "file", "/tmp/file"), attempt(os.link, "/tmp/started", "link"),
                  attempt(os.rename, "/data", "/moved"), os.path.ismount("/data"))
            socket.socket(socket.AF_UNIX).bind("socket")
            print(sorted(os.listdir()), attempt(os.remove, "socket"))""", "faults { end_ms: 1000 }")
        self.assertEqual(self.output(), ["EXDEV EXDEV EBUSY True", "['file', 'socket'] ok"])

    def test_shared_memory_segments_are_the_nodes_own(self):
        self.script("""
            import ctypes
            shmget = ctypes.CDLL(None).shmget
            print(*[shmget(0x5EEDBED, 9, flags) for flags in (0, 0o3600, 0o3600, 0)])""",
                    one_fault("crash"))
        self.assertEqual(self.output(), ["-1 1 -1 1"] * 2)
        self.assertNotIn(str(0x5EEDBED), pathlib.Path("/proc/sysvipc/shm").read_text())


class Store(Case):
    """Has programs/store.c, a register that makes its writes durable in one of several ways."""

    def setUp(self):
        super().setUp()
        self.compile("store")

    def store(self, method, more=""):
        self.scenario(f"./store {method}", 'history { model: "register" initial: "0" }\n' + more)

    def crash_everywhere(self, *words):
        return self.json_of("hunt", "s.textproto", "--crash-points", *words)


@slow
class Syncs(Store):
    def verdicts(self, method, more=""):
        self.store(method, "faults { end_ms: 1000 }" + more)
        hunt = self.crash_everywhere("--seeds", "2")
        return {(ending["verdict"], ending["check"]) for ending in hunt["endings"]}

    def test_correct_programs_pass_at_every_crash_point(self):
        for method in ("replace", "fsync", "fdatasync", "O_SYNC", "O_DSYNC", "sync", "syncfs",
                       "mmap_msync", "mmap_fsync", "io_submit_dsync"):
            with self.subTest(method):
                self.assertEqual(self.verdicts(method, LOSE_ALL), {("pass", "")})

    def test_a_missing_sync_is_caught(self):
        for method in ("replace_without_file_sync", "replace_without_directory_sync",
                       "replace_with_wrong_directory", "create_without_directory_sync", "nothing",
                       "sync_file_range", "mmap_async", "io_submit"):
            with self.subTest(method):
                self.assertIn(("violation", "Linearizable"), self.verdicts(method))

    @quick
    def test_an_option_lets_a_file_sync_save_a_new_name_but_not_a_later_rename(self):
        as_ext4 = LOSE_ALL + "options { data { file_sync_saves_name: true } }"
        self.assertEqual(self.verdicts("create_without_directory_sync", as_ext4), {("pass", "")})
        self.assertIn(("violation", "Linearizable"),
                      self.verdicts("replace_without_directory_sync", as_ext4))

    def test_a_kill_loses_nothing_without_any_sync(self):
        for method in ("nothing", "mmap_async", "replace_without_directory_sync"):
            self.store(method, LOSE_ALL + "faults { end_ms: 3000 dose { fault: 'kill' slots: 4 "
                       "at_disk_operation_percent: 70 max_disk_operation: 20 } }")
            ran = self.start("hunt", "s.textproto", "--seeds", "10", "--store", "none",
                             "--workers", "1")
            self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)


@full
class DirectIo(Store):
    verdicts = Syncs.verdicts

    def exec(self, *words):
        return self.start("exec", "--workers", "1", *words)

    def test_a_program_that_awaits_its_write_and_its_sync_passes(self):
        for method in "direct_sync", "direct_dsync":
            with self.subTest(method):
                self.assertEqual(self.verdicts(method, LOSE_ALL), {("pass", "")})

    def test_an_early_answer_and_an_early_sync_fail(self):
        for method in "direct_early_answer", "direct_early_sync":
            with self.subTest(method):
                self.assertIn(("violation", "Linearizable"), self.verdicts(method, LOSE_ALL))

    def test_a_kill_loses_no_pending_write(self):
        self.store("direct_early_answer", "faults { end_ms: 3000 dose { fault: 'kill' slots: 4 "
                   "at_disk_operation_percent: 100 max_disk_operation: 12 } }")
        ran = self.start("hunt", "s.textproto", "--seeds", "10", "--store", "none",
                         "--workers", "1")
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_requests_behave_as_in_linux_and_complete_in_the_order_of_the_seed(self):
        self.compile("direct_io")
        self.assertIn(subprocess.run(["./direct_io", "all", "native"], cwd=self.folder,
                                     capture_output=True, check=False).returncode, (0, SKIPPED))
        for path in "file", "/data/file":
            runs = [self.exec("--seed", seed, "./direct_io", "all", path) for seed in "1231"]
            self.assertEqual([ran.returncode for ran in runs], [0] * 4, runs)
            self.assertEqual(runs[0].stdout, runs[3].stdout)
            self.assertEqual(len({ran.stdout for ran in runs}), 3)

    def test_a_snapshot_keeps_pending_requests(self):
        self.compile("direct_io")
        ran = self.exec("--seeds", "6", "--twice", "500", "./direct_io", "all", "/data/file")
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)
        self.assertIn("run alike up to the command's first thread", ran.stderr)

    def test_a_reused_buffer_fails_in_some_seeds_and_replays(self):
        self.compile("direct_io")
        command = ["./direct_io", "reuse", "/data/file"]
        self.assertEqual({self.exec("--seed", str(seed), *command).returncode
                          for seed in range(1, 13)}, {0, 1})
        self.assertEqual(self.exec("--seeds", "12", "--record", "a.repro", *command).returncode, 1)
        ran = self.start("replay", "a.repro")
        self.assertIn("reused too early", ran.stdout + ran.stderr)


@full
class Crashes(Case):
    NAMES = """
        if first:
            os.mkdir("d"), write(create("d/kept"), b"synced"), create("doomed"), os.sync()
            os.rename("d", "e"), os.link("e/kept", "link"), os.remove("doomed")
            os.symlink("e", "symbolic")
        else:
            print(*sorted(os.listdir()), content("e/kept" if os.path.exists("e") else "d/kept"))"""

    def test_a_kill_keeps_names_and_attributes(self):
        self.script(self.NAMES + """
        if first: os.chmod("link", 0o600), os.utime("link", (1, 7))
        else: print(oct(os.stat("e/kept").st_mode), os.stat("e/kept").st_mtime,
                    os.stat("e/kept").st_nlink, os.readlink("symbolic"))""",
                    LOSE_ALL + one_fault("kill"))
        self.assertEqual(self.output(), ["e link symbolic b'synced'", "0o100600 7.0 2 e"])

    def test_names_survive_a_power_cut_in_order(self):
        self.script(self.NAMES, "disk { lose_unsynced_percent: 25 }" + one_fault("power_loss"))
        states = ("d doomed", "doomed e", "doomed e link", "e link", "e link symbolic")
        found = self.outputs(20)
        self.assertLessEqual(found, {state + " b'synced'" for state in states})
        self.assertGreaterEqual(len(found), 4)

    def test_appends_leave_a_prefix_which_may_be_torn(self):
        self.script("""
            whole = b"a" * 1500 + b"b" * 1500
            if first:
                log = create("log"); os.sync()
                write(log, whole[:1500]), write(log, whole[1500:])
            else:
                print(len(content("log")) if whole.startswith(content("log")) else "garbage")""",
                    one_fault("crash"))
        sizes = self.outputs(20)
        self.assertLessEqual(sizes, {"0", "512", "1024", "1500", "1536", "2048", "2560", "3000"})
        self.assertGreater(sizes, {"0", "1500", "3000"})

    def test_each_sector_of_an_overwrite_has_one_of_its_versions(self):
        self.script("""
            if first:
                file = create("file"); write(file, b"." * 1024); os.sync()
                pwrite(file, b"1", 0), pwrite(file, b"2", 1), pwrite(file, b"xy", 511)
            else:
                found = content("file").decode()
                print(found[:2] + found[511:513])""", one_fault("crash"))
        states = self.outputs(25)
        self.assertLessEqual({state[:3] for state in states}, {"...", "1..", "12.", "12x"})
        self.assertLessEqual({"12xy", "12x."}, states)

    def test_a_lost_truncation_takes_the_later_writes_with_it(self):
        self.script("""
            if first:
                file = create("file"); write(file, b"old" * 400); os.sync()
                os.ftruncate(file, 0), pwrite(file, b"new", 0)
            else:
                print(content("file")[:6], len(content("file")))""", one_fault("crash"))
        self.assertEqual(self.outputs(12), {"b'oldold' 1200", "b'' 0", "b'new' 3"})

    def test_write_back_saves_names_after_5_seconds_and_contents_after_35(self):
        code = """
            if first:
                write(create("file"), b"x")
                os.ftruncate(mapped := create("mapped"), 1)
                memory = mmap.mmap(mapped, 1); memory[0] = 121
                while True: time.sleep(1)
            print({name: content(name) for name in os.listdir()})"""
        for at_ms, found in ((4000, "{}"), (6000, "{'file': b'', 'mapped': b''}"),
                             (36000, "{'file': b'x', 'mapped': b'y'}")):
            self.script(code, LOSE_ALL + one_fault("crash", at_ms))
            self.assertEqual(self.output(), [found])

    def test_a_packet_leaves_only_after_the_disk_operations_before_it(self):
        (self.folder / "c.py").write_text(
            "import socket\ns = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 9000))\n"
            "while True: print(s.recv(9).decode())\n")
        self.script("""
            import socket
            if first:
                time.sleep(1)
                log, link = create("log"), socket.socket(type=socket.SOCK_DGRAM)
                for _ in range(20): write(log, b"x"), link.sendto(b"written", ("c2", 9000))
            else:
                print(len(content("log")))""",
                    'role { name: "c" client: true command: "/usr/bin/python3 -S c.py" }'
                    "disk { lose_unsynced_percent: 0 }" + one_fault(
                        "crash", more="at_disk_operation_percent: 100 max_disk_operation: 20"))
        for seed in range(1, 5):
            # The write at which the crash strikes survives, and its packet is never sent.
            (written,) = self.output(seed)
            self.assertEqual(len(self.printed_by("c2")), max(int(written) - 1, 0))

    def test_a_store_to_a_mapping_does_not_overtake_the_record_before_it(self):
        # Across such short sleeps the program's clock runs ahead of the node's.
        self.script("""
            import seedbed_client as sim
            os.ftruncate(file := create("file"), 1)
            memory = mmap.mmap(file, 1)
            if first:
                time.sleep(1 - time.time() % 1)
                for value in range(1, 100):
                    with sim.invoke("write", value): memory[0] = value
                    time.sleep(0.000_001)
            else:
                sim.invoke("read").ok(memory[0])""", "history { model: 'register' }")
        (self.folder / "r.repro").write_text(f"""seed: 1
            script {{ fault {{ id: 1 fault: "kill" target: "n1" from: "1002ms" lasts: "1s" }} }}
            scenario {{ {(self.folder / "s.textproto").read_text()} faults {{ end_ms: 3000 }} }}""")
        result = self.json_of("replay", "r.repro")
        self.assertEqual((result["verdict"], result["faults"]["kill"]), ("pass", 1), result)
        self.assertLess(result["operations"]["ok"], 100)

    def test_large_files_with_little_data_make_a_small_trace(self):
        self.script("""
            if first:
                os.posix_fallocate(wal := create("wal"), 0, 2000 << 20), pwrite(wal, b"head", 0)
                write(create("segment"), bytes(16 << 20)), pwrite(create("sparse"), b"end", 1 << 40)
                os.sync()
            else:
                print([os.path.getsize(name) >> 20 for name in sorted(os.listdir())],
                      pread(create("sparse"), 9, (1 << 40) - 1))""", one_fault("crash"))
        self.assertEqual(self.output(), [r"[16, 1048576, 2000] b'\x00end'"])
        self.start("run", "s.textproto", "--seed", "1", "--trace", "t", "--keep-files", "kept")
        self.assertLess((self.folder / "t").stat().st_size, 20_000)
        with open(self.folder / "kept/n1/_root/data/wal", "rb") as wal:
            self.assertEqual(wal.read(5), b"head\0")


@slow
class Faults(Case):
    ALWAYS = "{ min: 1000000 max: 1000000 }"

    def test_a_write_that_fails_changes_nothing(self):
        self.script("""
            results = [attempt(os.mkdir, str(i)) for i in range(10)]
            while attempt(create, "log") != "ok": pass
            log = create("log")
            writes = [attempt(write, log, b"x") for _ in range(20)]
            print(*sorted(set(results + writes)), len(os.listdir()) == results.count("ok") + 1,
                  content("log") == b"x" * writes.count("ok"))""",
                    "disk { write_error_ppm { min: 400000 max: 400000 } } faults { end_ms: 1000 }")
        self.assertEqual(self.output(), ["EIO ok True True"])

    def test_a_failed_sync_drops_writes_that_reads_still_show(self):
        self.script("""
            if first:
                file = create("file")
                for _ in range(16): write(file, b"x" * 512)
                memory = mmap.mmap(create("file"), 1)
                print(attempt(fsync, file), attempt(fsync, os.open(".", 0)), attempt(memory.flush),
                      attempt(write, os.open("file", os.O_WRONLY | os.O_DSYNC), b"x"))
                os.sync()
            print(len(content("file")), sorted(set(content("file"))))""",
                    f"disk {{ sync_error_ppm {self.ALWAYS} }}" + one_fault("crash"))
        self.assertEqual(self.output(), ["EIO EIO EIO EIO", "8192 [120]", "8192 [0, 120]"])

    def test_a_read_fails_only_if_the_page_cache_lacks_the_file(self):
        code = """
            if first: write(create("file"), b"x"), os.sync()
            print(attempt(content, "file"))"""
        for fault, second in (("kill", "ok"), ("crash", "EIO")):
            self.script(code, f"disk {{ read_error_ppm {self.ALWAYS} }}" + one_fault(fault))
            self.assertEqual(self.output(), ["ok", second])

    def test_a_full_disk_refuses_only_what_needs_space(self):
        self.script("""
            os.posix_fallocate(file := create("file"), 0, 100)
            while os.statvfs(".").f_bavail > 0: time.sleep(0.01)
            print(attempt(pwrite, file, b"x", 99), attempt(pwrite, file, b"x", 100),
                  attempt(os.posix_fallocate, file, 0, 200), attempt(create, "new"),
                  attempt(os.rename, "file", "moved"), attempt(fsync, file))
            time.sleep(0.2)
            print(attempt(pwrite, file, b"x", 100))""", one_fault("disk_full"))
        self.assertEqual(self.output(), ["ok ENOSPC ENOSPC ENOSPC ok ok", "ok"])

    def test_a_disk_fills_up_at_its_capacity(self):
        self.script("""
            write(a := create("a"), b"x" * 600_000)
            print(write(b := create("b"), b"x" * 600_000) / 4096, attempt(write, b, b"x"),
                  os.statvfs(".").f_bavail)
            os.remove("a"), os.close(a)
            print(attempt(write, b, b"x" * 600_000), os.statvfs(".").f_blocks)""",
                    "options { data { capacity_mib: 1 } } faults { end_ms: 1000 }")
        self.assertEqual(self.output(), ["109.0 ENOSPC 0", "ok 256"])

    def test_a_slow_sync_blocks_only_its_own_thread(self):
        self.script("""
            import _thread
            ticks, file = [], create("file")
            def tick():
                while True: time.sleep(0.1), ticks.append(1)
            if first:
                time.sleep(2.6), _thread.start_new_thread(tick, ()), fsync(file)
                print(len(ticks))""")
        self.assertEqual(self.last_line_with("disk_stall"), "8")
        self.assertEqual(self.last_line_with("slow_disk", magnitude=350_000), "3")

    def test_a_disk_that_breaks_its_promises_shows_after_a_crash(self):
        self.script("""
            if first:
                file = create("file"); write(file, b"a" * 512); os.sync()
                time.sleep(2.6)
                pwrite(file, b"b" * 512, 0), fsync(file)
            else:
                print(os.listdir() and bytes(sorted(set(content("file")))))""")
        self.assertEqual(self.last_line_with("slow_disk"), "b'b'")
        self.assertEqual(self.last_line_with("lying_sync", at_operation=5), "b'a'")
        self.assertEqual(self.last_line_with("phantom_write", at_operation=4), "b'a'")
        self.assertEqual(self.last_line_with("restored_disk"), "b'a'")
        self.assertEqual(self.last_line_with("wiped_disk"), "[]")
        self.assertRegex(self.last_line_with("bit_rot", begin="3s"), r"^b'(.+b|b.+)'$")

    def test_a_misdirected_write_or_read_takes_a_sector_of_another_file(self):
        self.script("""
            if first:
                write(create("other"), b"o" * 10_240), os.sync()
                time.sleep(2.6)
                write(file := create("file"), b"f"), fsync(file), os.sync()
            else:
                print(content("file"), b"f" in content("other"))""")
        self.assertEqual(self.last_line_with("misdirected_write", at_operation=5), r"b'\x00' True")
        self.assertEqual(self.last_line_with("misdirected_read", "3900ms", at_operation=8),
                         "b'o' False")

    def last_line_with(self, fault, begin="2500ms", magnitude=1, at_operation=None):
        """Replays the scenario with that fault for one second, and a crash at 4 s."""
        choice = f'choice {{ site: "disk.{fault}" scope: "n1 disk" ordinal: {at_operation} }}'
        (self.folder / "r.repro").write_text(f"""seed: 1
            script {{
              fault {{ id: 1 fault: "{fault}" target: "n1" from: "{begin}" lasts: "1s"
                       magnitude: {magnitude} }}
              fault {{ id: 2 fault: "crash" target: "n1" from: "4s" lasts: "100ms" }}
              {choice if at_operation else ""}
              choice {{ site: "disk.unsynced_write" scope: "n1 disk" ordinal: 4 }}
            }}
            scenario {{
              {(self.folder / "s.textproto").read_text()} options {{ show_stderr: true }}
              faults {{ end_ms: 5000 bounds {{ disks_lost: 1 }} }}
            }}""")
        self.start("replay", "r.repro")
        return self.printed_by("n1")[-1]


@slow
class Images(Case):
    def image(self, command, role="s"):
        return f'options {{ data {{ image {{ role: "{role}" command: "{command}" }} }} }}'

    def test_every_seed_starts_from_the_same_durable_image(self):
        (self.folder / "make.sh").write_text(
            "cd $1; mkdir d; head -c 8 /dev/urandom >d/random; ln d/random hard; ln -s d soft\n")
        self.script("""
            print(content("soft/random").hex(), os.stat("hard").st_nlink)
            pwrite(create("hard"), b"lost", 0)""",
                    self.image("sh make.sh {directory}") + LOSE_ALL + one_fault("crash"))
        (output,) = self.outputs(2)
        self.assertRegex(output, r"^(\w{16} 2) \| \1$")

    def test_the_command_takes_none_of_the_runs_time(self):
        (self.folder / "make.sh").write_text("sleep 100; echo made >/data/file\n")
        self.scenario("cat /data/file", self.image("sh make.sh") + "faults { end_ms: 1000 }")
        self.assertEqual(self.output(), ["made"])
        self.assertLess(float(self.log.split()[0]), 1)

    def test_a_command_that_fails_is_named_with_its_output(self):
        self.scenario("true", self.image("sh -c 'echo no room >&2; exit 3'"))
        reason = self.json_of("run", "s.textproto", "--seed", "1")["reason"]
        self.assertIn("exited with status 3; its last lines: no room", reason)

    def test_wrong_options_are_refused(self):
        for options, message in ((self.image("true", role="t"), "'t' is no role"),
                                 (self.image(""), "names no program"),
                                 (self.image("ls {nothing}"), "options.data.image"),
                                 ("options { data { capacity_mib: 0 } }", "choose 1 to")):
            self.scenario("true", options)
            ran = self.start("run", "s.textproto")
            self.assertEqual(ran.returncode, 4)
            self.assertIn(message, ran.stderr)


@slow
class CrashPoints(Store):
    # mkdir and a sync; then three times: create, write, sync, rename, sync; and one at the end.
    POINTS = 2 + 3 * 5 + 1

    def test_each_operation_after_the_set_up_is_tried_once(self):
        self.store("replace", "faults { end_ms: 1000 dose { fault: 'kill' slots: 9 } }")
        self.assertEqual(self.crash_everywhere()["tried"], self.POINTS)
        self.assertEqual(self.code, 0)
        self.scenario("sh -c 'sleep 1; exec ./store replace'",
                      "history { model: 'register' initial: '0' } faults { end_ms: 2000 }"
                      "setup: 'touch /data/a /data/b'")
        self.assertEqual(self.crash_everywhere()["tried_by_node"], {"n1": self.POINTS})

    def test_a_finding_names_its_operation_and_has_a_reproducer(self):
        self.store("replace_without_directory_sync", LOSE_ALL + "faults { end_ms: 1000 }")
        ran = self.start("hunt", "s.textproto", "--crash-points", "--record", "found")
        self.assertEqual(ran.returncode, 1)
        self.assertIn("a crash of n1 at its disk operation 7, on /data/db/new", ran.stdout)
        (reproducer,) = (self.folder / "found").iterdir()
        self.assertIn("after_disk_operation: 7", reproducer.read_text())
        self.assertIn("the same run, event by event", self.start("replay", reproducer).stdout)

    def test_a_hunt_without_any_point_is_inconclusive(self):
        self.store("replace", "faults { end_ms: 1000 bounds { servers_down: 0 } }")
        self.assertEqual(self.crash_everywhere()["tried"], 0)
        self.assertEqual(self.code, 2)

    def test_a_run_that_fails_without_a_crash_is_reported_as_such(self):
        self.scenario("false")
        (ending,) = self.crash_everywhere()["endings"]
        self.assertEqual(ending["first"], "seed 1, without any crash")
        self.assertEqual(self.code, 1)

    def test_options_of_other_hunts_are_refused(self):
        self.store("replace")
        ran = self.start("hunt", "s.textproto", "--crash-points", "--time", "1s")
        self.assertEqual(ran.returncode, 4)
        self.assertIn("--crash-points and --time do not go together", ran.stderr)


class Ready(Case):
    def require_packages(self, program, module, packages):
        imports = subprocess.run(["/usr/bin/python3", "-c", f"import {module}"], check=False,
                                 capture_output=True).returncode == 0
        if not imports or not (shutil.which(program) or glob.glob(f"/usr/lib/*/15/bin/{program}")):
            self.skipTest(f"needs the packages {packages}")

    def hunt(self, scenario, seeds, *words):
        """Runs the first seed twice, and returns how many runs ended with each verdict."""
        hunt = self.json_of("hunt", f"servers/{scenario}", "--seeds", str(seeds), "--store", "none",
                            "--workers", "1", "--twice", "1", "--run-timeout", "10m", *words)
        # A few seeds need not draw each fault of the scenario, which is exit code 7.
        self.assertIn(self.code, (0, 7), hunt)
        return {verdict for verdict, runs in hunt["verdicts"].items() if runs > 0}

    def expect_safe(self, scenario, seeds):
        self.assertEqual(self.hunt(scenario, seeds), {"pass"})

    def expect_weakness(self, scenario, seeds):
        self.assertIn("expected-weakness",
                      self.hunt(scenario, seeds, "--set", "disk.lose_unsynced_percent=90"))


@full
class Sqlite(Ready):
    def setUp(self):
        super().setUp()
        self.require_packages("sh", "sqlite3", "python3")

    def test_safe_settings_pass(self):
        self.expect_safe("sqlite_extra", 4)
        self.expect_safe("sqlite_full", 4)

    def test_the_other_settings_lose_commits(self):
        for scenario in ("sqlite_full_delete", "sqlite_normal", "sqlite_off"):
            with self.subTest(scenario):
                self.expect_weakness(scenario, 6)


@full
class Redis(Ready):
    def setUp(self):
        super().setUp()
        self.require_packages("redis-check-rdb", "redis", "redis-tools and python3-redis")
        self.require_redis()

    def test_always_passes(self):
        self.expect_safe("redis_always", 3)

    def test_everysec_and_no_lose_writes(self):
        self.expect_weakness("redis_everysec", 5)
        self.expect_weakness("redis_no", 5)


@full
class Postgres(Ready):
    def test_it_passes_and_repeats(self):
        self.require_packages("initdb", "psycopg2", "postgresql-15 and python3-psycopg2")
        self.expect_safe("postgres", 2)
