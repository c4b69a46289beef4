"""What each file system loses, and how it fills up: docs/reference/data_directory.md.

With SEEDBED_FULL=1, GroupCommit tries 500 seeds, and RealImages runs if it may mount.
"""

import shutil
import subprocess
import unittest

from data_directory_test import LOSE_ALL, PROGRAMS, Case, one_fault
from harness import IS_FULL_SUITE, full, slow

POWER = f"/usr/bin/python3 -S {PROGRAMS / 'power.py'}"
CALM = "faults { end_ms: 1000 }"
SYSTEMS = ("", "ext4", "xfs", "posix")
# What each case of power.py leaves on those file systems, if all is lost that can be.
WORST = {
    "dsync_range": ["a=new000..old"] * 4,
    "msync_range": ["a=old000..new"] * 4,
    "dsync_past_append": ["a=oldnew..new"] + ["a=old000..new"] * 3,
    "name_by_file_sync": ["a=old", "a=old b=new", "a=old b=new", "a=old"],
    "name_by_synced_append": ["a=oldnew", "a=oldnew b=", "a=oldnew b=", "a=oldnew"],
    "rename_by_data_sync": ["a=old"] * 4,
    "rename_by_file_sync": ["a=old", "b=old", "b=old", "a=old"],
    "replace_by_rename": ["a=", "a=new", "a=", "a=(000)?"],
    "truncate": ["a=old", "a=o b=", "a=o b=", "a=old"],
    "other_directory": ["a=old b= d/c="] * 3 + ["a=old"],
}


def on(system):
    return f"options {{ data {{ file_system: '{system}' }} }}"


class Power(Case):
    def power(self, case, system, odds=LOSE_ALL):
        self.scenario(f"{POWER} {case} /data", on(system) + odds + one_fault("crash"))


@full
class GroupCommit(Case):
    def verdicts(self, version, seeds):
        self.compile("group_commit")
        self.scenario(f"./group_commit {version}", on("ext4") + one_fault("crash", 70))
        hunt = self.json_of("hunt", "s.textproto", "--seeds", str(seeds), "--store", "none",
                            "--workers", "1", "--twice", "1", "--set", "faults.end_ms=180")
        return {verdict: runs for verdict, runs in hunt["verdicts"].items() if runs > 0}

    def test_counting_after_the_sync_is_caught(self):
        self.assertIn("violation", self.verdicts("wrong", 10))

    def test_counting_before_the_sync_passes(self):
        seeds = 500 if IS_FULL_SUITE else 10
        self.assertEqual(self.verdicts("right", seeds), {"pass": seeds})

    def test_synchronous_writes_that_share_a_position_do_not_overlap(self):
        self.script("""
            file = os.open("file", os.O_WRONLY | os.O_CREAT | os.O_DSYNC)
            for child in range(4):
                if os.fork() > 0: continue
                for _ in range(5): write(file, b"x"), write(create(str(child)), b"y"), os.sync()
                os._exit(0)
            while attempt(os.wait) == "ok": pass
            print(len(content("file")))""", CALM)
        self.assertEqual(self.outputs(2), {"20"})


@full
class FileSystems(Power):
    def test_each_keeps_what_its_rules_say(self):
        for case, states in WORST.items():
            for system, state in zip(SYSTEMS, states, strict=True):
                with self.subTest(case=case, system=system):
                    self.power(case, system)
                    self.assertRegex("".join(self.output()), f"^{state}$")

    def test_an_append_can_leave_zeros_on_ext4_but_not_on_xfs(self):
        self.power("append", "ext4")
        self.assertEqual(self.outputs(6), {"a=old b=", "a=old000000 b="})
        self.power("append", "xfs")
        self.assertEqual(self.outputs(6), {"a=old b="})

    def test_a_run_with_torn_appends_can_be_recorded(self):
        self.script("""
            files = [create(str(name)) for name in range(30)]
            os.sync()
            for file in files: write(file, b"x" * 9000)""", on("ext4") + one_fault("crash"))
        self.json_of("run", "s.textproto", "--seed", "1", "--record", "a.repro")
        self.assertIn("disk.", (self.folder / "a.repro").read_text())

    def test_ext4_commits_early_and_writes_a_file_that_was_emptied(self):
        for system, found in (("ext4", "b'new' 2 ef53"), ("xfs", "b'old' 1 58465342")):
            self.script("""
                with open("a", "w" if first else "r") as file:
                    if first: file.write("old")
                if first:
                    os.sync(), create("b")
                    with open("a", "w") as file: file.write("new")
                else:
                    print(content("a"), len(os.listdir()), end=" "), os.system("stat -fc %t .")""",
                        on(system) + LOSE_ALL + one_fault("crash", 7000))
            self.assertEqual(self.output(), [found])

    def test_posix_loses_names_in_any_order(self):
        self.script("""
            if first: [create(str(name)) for name in range(30)]
            else: print(max(map(int, os.listdir())) >= len(os.listdir()))""",
                    on("posix") + one_fault("crash"))
        self.assertEqual(self.output(), ["True"])

    def test_random_calls_of_two_processes_keep_the_journals_invariants(self):
        for system in SYSTEMS:
            self.script("""
                os.fork()
                def draw(limit): return int.from_bytes(os.urandom(2)) % limit
                def path(): return "/".join("abc"[draw(3)] for _ in range(1 + draw(2)))
                def file(): return os.open(path(), os.O_RDWR | os.O_CREAT | draw(2) * os.O_DSYNC)
                calls = [lambda: os.mkdir(path()), lambda: os.rmdir(path()),
                         lambda: os.rename(path(), path()), lambda: os.link(path(), path()),
                         lambda: os.remove(path()), lambda: fsync(os.open(path(), 0)),
                         lambda: os.ftruncate(file(), draw(20000)),
                         *[lambda: pwrite(file(), b"x" * draw(5000), draw(20000))] * 2]
                for _ in range(150): attempt(calls[draw(len(calls))])
                time.sleep(0.1), print("done")""", on(system) + one_fault("crash"))
            for seed in range(1, 11 if IS_FULL_SUITE else 2):
                self.assertEqual("".join(self.output(seed)), "done" * 4)


@slow
class Space(Case):
    def on_one_mib(self, code):
        self.script(code, "options { data { capacity_mib: 1 } }" + CALM)
        return self.output()

    def test_a_hole_takes_space_when_it_is_filled(self):
        self.assertEqual(self.on_one_mib("""
            pwrite(file := create("a"), b"x", 16 << 20)
            print(os.stat("a").st_blocks, write(file, bytes(2 << 20)) / 4096,
                  attempt(write, file, b"x"), pwrite(file, b"x", 0))"""), ["8 255.0 ENOSPC 1"])

    def test_punching_a_hole_frees_its_whole_blocks(self):
        self.assertEqual(self.on_one_mib("""
            import ctypes
            write(file := create("a"), bytes(1 << 20))
            ctypes.CDLL(None).fallocate(file, 3, ctypes.c_long(1), ctypes.c_long(3 * 4096))
            print(os.statvfs(".").f_bavail, write(file, bytes(9999)))"""), ["2 8192"])

    def test_a_file_without_a_name_takes_space_until_it_is_closed(self):
        self.assertEqual(self.on_one_mib("""
            files = os.open(".", os.O_TMPFILE | os.O_RDWR), create("a")
            os.remove("a")
            for file in files: write(file, b"x"), print(os.statvfs(".").f_bavail)
            for file in files: os.close(file), print(os.statvfs(".").f_bavail)"""),
            ["255", "254", "255", "256"])

    def test_stores_beyond_the_capacity_raise_sigbus(self):
        self.assertEqual(self.on_one_mib("""
            os.ftruncate(file := create("a"), 2 << 20)
            if os.fork() == 0:
                memory = mmap.mmap(file, 0)
                memory.write(b"x" * (2 << 20)), memory.flush(), os._exit(0)
            print(os.WTERMSIG(os.wait()[1]))"""), ["7"])


@slow
class Errors(Case):
    def test_a_write_caches_only_its_own_bytes(self):
        self.script("""
            file = create("a")
            if first: write(file, b"x" * 8192), os.sync()
            else: print(pwrite(file, b"y", 8192), pread(file, 1, 8192), attempt(content, "a"))""",
                    "disk { read_error_ppm { min: 1000000 max: 1000000 } }" + one_fault("crash"))
        self.assertEqual(self.output(), ["1 b'y' EIO"])

    def test_each_open_file_learns_of_a_failed_sync(self):
        self.script("""
            seen = []
            for _ in range(60):
                one, two = create("a"), create("a")
                write(two, b"x")
                if attempt(fsync, one) == "EIO": seen.append([attempt(fsync, two) for _ in "12"])
            print({results[0] for results in seen}, ["EIO", "ok"] in seen)""",
                    "disk { sync_error_ppm { min: 200000 max: 200000 } }" + CALM)
        self.assertEqual(self.output(), ["{'EIO'} True"])

    def test_an_image_is_made_by_the_roles_user_and_names_refused_calls(self):
        (self.folder / "make.py").write_text(
            "import ctypes, os, sys\nIO_URING_SETUP = 425\n"
            "ctypes.CDLL(None).syscall(IO_URING_SETUP, 0, 0)\nsys.exit(os.stat('/data').st_uid)\n")
        self.scenario("true", "options { user { role: 's' id: 42 } "
                      "data { image { role: 's' command: '/usr/bin/python3 -S make.py' } } }")
        self.assertRegex(self.json_of("run", "s.textproto", "--seed", "1")["reason"],
                         "status 42 after Seedbed refused it .*io_uring_setup")


class Tears(Case):
    def states(self, option, offset):
        """What a power cut leaves of a write of four bytes, in each of many files."""
        self.script(f"""
            files = [create(str(name)) for name in range(80)]
            if first:
                for file in files: write(file, b"aaaa")
                os.sync()
                for file in files: pwrite(file, b"bbbb", {offset})
            else: print(*{{pread(file, 9, 0).decode() for file in files}})""",
                    f"options {{ data {{ torn_sectors: {option} }} }}" + one_fault("crash"))
        return set(self.output()[0].split())

    def test_a_sector_is_atomic_without_the_option(self):
        self.assertEqual(self.states("false", 0), {"aaaa", "bbbb"})

    def test_an_overwrite_can_end_at_any_byte(self):
        self.assertEqual(self.states("true", 0), {"aaaa", "baaa", "bbaa", "bbba", "bbbb"})

    def test_an_append_can_end_at_any_byte(self):
        self.assertEqual(self.states("true", 4), {"aaaa" + "b" * count for count in range(5)})


@slow
class Eviction(Case):
    ALWAYS = "options { data { evict_percent: 100 } }"
    FAILING_SYNCS = "disk { sync_error_ppm { min: 1000000 max: 1000000 } }" + CALM
    AFTER_FAILED_SYNCS = """
        files = [create(str(name)) for name in range(20)]
        for file in files: write(file, b"old")
        os.sync()
        mappings = [mmap.mmap(file, 3) for file in files if {mapped}]
        for file in files: pwrite(file, b"new", 0), attempt(fsync, file)
        print(*sorted({{pread(file, 3, 0).decode() for file in files}}))"""

    def test_it_shows_what_a_failed_sync_dropped_unless_the_file_is_mapped(self):
        for option, mapped, seen in (("", False, "new"), (self.ALWAYS, False, "new old"),
                                     (self.ALWAYS, True, "new")):
            self.script(self.AFTER_FAILED_SYNCS.format(mapped=mapped), option + self.FAILING_SYNCS)
            self.assertEqual(self.output(), [seen])
            self.assertEqual(self.result["probes"]["servers.eviction"] > 0, bool(option))

    def test_it_shows_damage_without_a_crash(self):
        rot = one_fault("bit_rot").replace("dose", "bounds { disks_lost: 1 } dose")
        for option, is_intact in (("", "True"), (self.ALWAYS, "False")):
            self.script("""
                write(create("a"), b"x" * 9000), os.sync(), time.sleep(2.6), os.sync()
                print(content("a") == b"x" * 9000)""", option + rot)
            self.assertEqual(self.output(), [is_intact])

    def test_it_changes_nothing_on_a_healthy_disk(self):
        self.script("""
            from random import randbytes, randrange
            file, other, copy = create("a"), create("b"), create("/tmp/a")
            dsync = os.open("a", os.O_WRONLY | os.O_DSYNC)
            for step in range(300):
                kind, offset, data = randrange(8), randrange(30000), randbytes(randrange(6000))
                if kind == 0: fsync(file)
                elif kind < 3: os.ftruncate(file, offset), os.ftruncate(copy, offset)
                else: pwrite(dsync if kind == 3 else file, data, offset), pwrite(copy, data, offset)
                fsync(other)
                assert pread(file, 40000, 0) == pread(copy, 40000, 0), step
            print("equal")""", self.ALWAYS + "faults { end_ms: 3000 }")
        self.assertEqual(self.outputs(2), {"equal"})

    def test_more_than_a_hundred_percent_are_refused(self):
        self.scenario("true", "options { data { evict_percent: 101 } }")
        self.assertIn("choose 0 to 100", self.start("run", "s.textproto").stderr)


@slow
class Panics(Case):
    PANICS = ("os.abort()", "os.kill(os.getpid(), 11)", "os._exit(134)",
              "write(2, b'panic: no sync'), os._exit(2)",
              "write(2, b'thread 1 panicked at a.rs:1:1:'), os._exit(101)")

    def reason_after_disk_error(self, reaction, options):
        self.script(f"if first and attempt(fsync, create('a')) == 'EIO': {reaction}",
                    f"options {{ {options} }}" + Eviction.FAILING_SYNCS)
        self.result = self.json_of("run", "s.textproto", "--seed", "1")
        return self.result["reason"]

    def test_a_panic_is_a_finding_with_the_option(self):
        for panic in self.PANICS:
            self.assertIn("panicked: ", self.reason_after_disk_error(panic, "forbid_panics: true"))
            self.assertEqual(self.result["verdict"], "violation")

    def test_a_restart_policy_does_not_excuse_it(self):
        options = "forbid_panics: true service { role: 's' restart: 'always' }"
        self.assertIn("panicked: ", self.reason_after_disk_error("os.abort()", options))

    def test_an_orderly_exit_is_excused_and_so_is_a_panic_without_the_option(self):
        for reaction, options in (("os._exit(2)", "forbid_panics: true"), ("os.abort()", "")):
            self.reason_after_disk_error(reaction, options)
            self.assertEqual(self.result["probes"]["servers.fail_stop"], 1)


class Reports(Case):
    def test_a_failure_says_what_was_lost_and_whether_ext4_could_lose_it(self):
        self.script("""
            if not first: os._exit(1)
            log = create("log"); os.sync()
            fsync(create("new")), os.rename("new", "db"), write(log, b"abc"), write(log, b"de")
            for name in range(50): create(str(name))""", LOSE_ALL + one_fault("crash"))
        for words in (("run", "s.textproto", "--seed", "1", "--trace", "t"), ("check", "t")):
            report = " ".join(self.start(*words, "--details").stdout.split())
            for line in ("power cut lost the new name /data/new; ext4 would keep that: try --set "
                         "options.data.file_system=ext4",
                         "power cut lost the rename of /data/new to /data/db; ext4 could lose",
                         "power cut lost data of 2 writes in bytes 0 to 4 of /data/log; ext4",
                         "power cut lost 49 more"):
                self.assertIn(line, report)


@full
@unittest.skipUnless(IS_FULL_SUITE, "needs SEEDBED_FULL=1")
class RealImages(Power):
    def mounted(self, image, command):
        script = f"mount -o loop {image} m && {command} && umount m"
        return subprocess.run(["unshare", "-m", "sh", "-c", script], cwd=self.folder, text=True,
                              capture_output=True, check=False)

    def expect_simulated(self, system, *options):
        if not shutil.which(f"mkfs.{system}"):
            self.skipTest(f"needs mkfs.{system}")
        (self.folder / "m").mkdir()
        with open(self.folder / "image", "wb") as image:
            image.truncate(320 << 20)
        subprocess.run([f"mkfs.{system}", "-q", *options, image.name], check=True)
        if self.mounted("image", "true").returncode != 0:
            self.skipTest("may not mount an image")
        for case in (*WORST, "append"):
            with self.subTest(case):
                # A copy of a mounted image holds what the device would have at a power cut.
                self.mounted("image", f"mkdir m/{case} && sync -f m && {POWER} {case} m/{case} "
                             "&& cp --sparse=always image cut").check_returncode()
                native = self.mounted("cut", f"{POWER} {case} m/{case}").stdout.splitlines()
                self.power(case, system, odds="")
                print(system, case, *native)
                self.assertTrue(any(self.output(seed) == native for seed in range(1, 60)), native)

    def test_ext4(self):
        self.expect_simulated("ext4", "-b", "4096")

    def test_xfs(self):
        self.expect_simulated("xfs")
