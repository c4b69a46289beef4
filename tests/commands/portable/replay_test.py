"""A replay says whether it is the recorded run, and why not."""

import os
import re
import signal
import subprocess
import time

from harness import FOUND, PASS, REFUSED, SEEDBED, full, quick, slow
from machines import CLOSED, EXEC, GO_CACHE, HUNT, PROGRAMS, RELEASED, Case


class Causes(Case):
    """The command's events depend on `input` and the length of EDITOR, and it prints EDITOR."""

    def setUp(self):
        super().setUp()
        self.server.write("input", "1\n")
        self.server.variables["EDITOR"] = "ed"
        script = 'read -r n <input; sleep $n ${#EDITOR}; echo "$EDITOR $TZ"; [ $n = 0 ]'
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--no-shrink", "--record", "a.repro",
                            "--", "sh", "-c", script, TZ="EST5")

    def expect_only_cause(self, found, cause):
        self.assertEqual(found["outcome"], "same_failure")
        self.assertIn(cause, found["causes"][0])
        self.assertEqual(found["causes"][1:], [c for c in found["causes"] if "less likely" in c])

    def test_the_manifest_has_no_path_of_this_machine(self):
        text = self.server.read("a.repro")
        self.assertIn('project { name: "input" digest: ', text)
        self.assertNotRegex(text, r'"/|/usr|build-server')

    def test_a_variable_is_named(self):
        self.expect_only_cause(self.server.reproduction(FOUND, "a.repro", EDITOR="vim"), "EDITOR")
        text = self.server.seedbed(FOUND, "exec", "--replay", "a.repro", EDITOR="vim").text
        self.assertRegex(text, "another run with the same failure.*Cause: .*EDITOR")

    def test_other_bytes_are_another_run(self):
        found = self.server.reproduction(FOUND, "a.repro", EDITOR="vi")
        self.expect_only_cause(found, "EDITOR")
        self.assertIn("other bytes were printed", found["explanation"])

    def test_a_trace_with_other_inputs_is_no_nondeterminism(self):
        self.server.seedbed(FOUND, "replay", "a.repro", "--trace", "a.trace")
        (cause,) = self.server.json(FOUND, "replay", "a.trace", EDITOR="vim")["causes"]
        self.assertIn("EDITOR", cause)

    def test_contents_count_and_times_do_not(self):
        os.utime(self.server.folder / "input", (2e9, 2e9))
        self.expect_only_cause(self.server.reproduction(FOUND, "a.repro", EDITOR="vim"), "EDITOR")
        self.server.write("input", "2\n")
        os.utime(self.server.folder / "input", (1e9, 1e9))
        self.expect_only_cause(self.server.reproduction(FOUND, "a.repro"), "have changed: input")

    def test_a_harmless_variable_is_restored(self):
        found = self.server.reproduction(FOUND, "a.repro", TZ="CET-1", CI=None)
        self.assertEqual(found["outcome"], "same_run")
        self.assertEqual(found["restored_variables"], ["CI", "TZ"])

    def test_a_reproduced_failure_exits_with_1_in_spite_of_stale_lines(self):
        stale = 'choice { site: "thread.switch" scope: "n1.1" ordinal: 9999 }'
        self.server.edit("a.repro", "\nscript {", "\nscript { " + stale)
        self.assertTrue(self.server.json(FOUND, "replay", "a.repro")["stale"])

    def test_after_a_fix_exec_says_what_it_tried(self):
        self.server.write("input", "0\n")
        text = self.server.seedbed(PASS, "exec", "--replay", "a.repro").text
        self.assertRegex(text, r"not reproduced by the .* schedule, nor by \d+ near it.*input")

    def test_the_folder_may_move(self):
        self.server.folder = self.server.folder.rename(self.place / "laptop")
        self.assertEqual(self.server.reproduction(FOUND, "a.repro")["outcome"], "same_run")
        self.server.seedbed(FOUND, "exec", "--replay", "a.repro")


@slow
class Rebuilds(Case):
    def test_a_stall_finds_its_line_again(self):
        self.server.copy(PROGRAMS / "seats.c")
        build = [self.tool("cc"), "-g", "-O1", "-pthread", "-o", "seats", "seats.c"]
        self.server.run(PASS, *build)
        self.server.seedbed(FOUND, *EXEC, "--seeds", "300", "--record", "a.repro", "--set",
                            "options.supervision.stall_at=memory", "--", "./seats")
        self.assertRegex(self.server.read("a.repro"), 'stall { .*function: "sell" file: "seats.c"')
        self.server.run(PASS, *build, "-fcf-protection", "-fstack-protector-all")
        found = self.server.json(FOUND, "exec", "--replay", "a.repro")["reproduction"]
        self.assertTrue(found["moved_stalls"], found)
        self.assertIn("have changed: seats", found["causes"][0])

    def test_a_released_reproducer_of_exec_whose_absolute_folder_has_moved(self):
        self.server.copy(*(RELEASED / "files-9763bd3c/exec").iterdir())
        self.server.run(PASS, self.tool("cc"), "-g", "-pthread", "-o", "counter", "counter.c")
        self.server.edit("counter.repro", ' directory: "."', ' directory: "/gone/checkout"')
        self.assertIn("counter 1", self.server.seedbed(FOUND, "exec", "--replay",
                                                       "counter.repro").text)
        self.assertIn("Succeeds", self.server.seedbed(FOUND, "replay", "counter.repro").text)


class SetUp(Case):
    def test_a_data_directory_that_cannot_be_made_is_one_finding(self):
        self.server.write("s.textproto", """
            protocol: "servers"
            role { name: "db" command: "sleep 99" }
            options { data { image { role: "db" command: "ls --no-such-option" } } }
            """)
        hunt = self.server.json(FOUND, *HUNT[:-1], "s.textproto", "--seeds", "80")
        self.assertEqual(hunt["runs"], 1)
        self.assertIn("has no data directory", str(hunt["failures"]))


@full
class RepeatCommands(Case):
    def expect_same_failure(self, first, words):
        commands = re.findall(r"^ +(cd .*)$", first.stdout + first.stderr, re.M)
        self.assertTrue(commands, first.text)
        for command in commands:
            again = self.server.run(None, "sh", "-c", command)
            self.assertNotEqual(again.returncode, 0, again.text)
            self.assertIn(words, again.text)

    def test_go_keeps_the_flags_of_the_build(self):
        self.server.variables["GOCACHE"] = GO_CACHE
        self.server.write("go.mod", "module shop\n\ngo 1.19\n")
        self.server.write("shop.go", "package shop\n")
        self.server.write("shop_test.go", """\
            //go:build integration

            package shop

            import "testing"

            func TestStock(t *testing.T) { t.Fatal("out of stock") }
            """)
        first = self.server.run(FOUND, self.tool("go"), "test", "-tags", "integration", "-exec",
                                f"{SEEDBED} exec --seeds 1 --", ".")
        self.expect_same_failure(first, "out of stock")

    def test_cargo_keeps_its_variables(self):
        self.server.variables["RUSTUP_HOME"] = os.environ.get("RUSTUP_HOME",
                                                              os.path.expanduser("~/.rustup"))
        self.server.write("Cargo.toml", '[package]\nname = "shop"\nversion = "0.1.0"\n')
        self.server.write("src/lib.rs", """
            #[test]
            fn stock() {
                panic!("{} is out of stock", std::env::var("CARGO_PKG_NAME").unwrap());
            }
            """)
        runner = {"CARGO_TARGET_X86_64_UNKNOWN_LINUX_GNU_RUNNER": f"{SEEDBED} exec --seeds 1 --"}
        first = self.server.run(None, self.tool("cargo"), "test", "--lib", "--offline", **runner)
        self.expect_same_failure(first, "shop is out of stock")


@slow
class Closed(Case):
    def test_programs_get_fixed_values_and_the_named_variables(self):
        self.server.write("input", "")
        (self.server.folder / "input").chmod(0o664)
        script = 'echo "$PWD $HOME $USER $LANG $JOB_NUMBER/$REGION"; stat -c "%a %Y" input'
        words = ["exec", "--closed", "--set=options.supervision.pass_env=REGION", "--", "sh", "-c"]
        first = self.server.seedbed(PASS, *words, script, REGION="west").stdout
        self.assertRegex(first, "^/simulated/project /simulated/home seedbed C.UTF-8 /west\n644 ")
        os.utime(self.server.folder / "input", (1e9, 1e9))
        self.assertEqual(self.laptop().seedbed(PASS, *words, script, REGION="west").stdout, first)

    def test_the_path_counts_only_where_it_finds_a_program_of_the_command(self):
        for name in "helper", "sleep":
            self.server.write(f"../{name}/{name}", "#!/bin/sh\n")
            (self.server.folder / f"../{name}/{name}").chmod(0o755)
        script = 'helper() { echo "$PATH"; }; helper; sleep 1; exit 1'
        self.server.seedbed(FOUND, *EXEC, "--closed", "--seeds", "1", "--record", "a.repro", "--",
                            "sh", "-c", script)
        helper, sleep = (self.server.reproduction(FOUND, "a.repro", PATH=f"../{name}:/usr/bin")
                         for name in ("helper", "sleep"))
        self.assertEqual(helper["outcome"], "same_run")
        self.assertIn("PATH (another value)", " ".join(sleep["causes"]))

    def test_another_machine_gives_the_same_run(self):
        self.record_race("--closed")
        self.add_register()
        self.add_bank()
        files = ["race.repro"]
        for name in "kv", "bank":
            kept = self.server.folder / self.server.keep(f"{name}.textproto", CLOSED)
            files.append(kept.rename(self.server.folder / f"{name}.repro").name)
        laptop = self.laptop()
        laptop.run(PASS, "python3", "-m", "compileall", "-q", ".")
        for file in files:
            with self.subTest(file):
                found = laptop.reproduction(FOUND, file, PYTHONHASHSEED="5", TERM="vt100")
                self.assertEqual(found["outcome"], "same_run", found)


@slow
class Processor(Case):
    def test_the_address_of_a_large_mapping_does_not_depend_on_the_file_system(self):
        script = """if True:
            import ctypes, mmap, sys
            with open(sys.argv[1]) as file:
                for descriptor in file.fileno(), -1:
                    memory = mmap.mmap(descriptor, 4 << 20, mmap.MAP_PRIVATE)
                    print(ctypes.addressof(ctypes.c_char.from_buffer(memory)) % (2 << 20))
            """
        self.server.write("mapping.py", script)
        (self.server.folder / "large").write_bytes(bytes(5 << 20))
        words = ["exec", "--closed", "--", "python3", "-S", "mapping.py", "large"]
        offsets = self.server.seedbed(PASS, *words).stdout
        self.assertNotIn("0", offsets.split())  # the kernel would align them for huge pages

    def test_rdrand_is_hidden(self):
        self.server.write("dice.cc", """
            #include <cstdio>
            #include <random>
            int main() { return std::printf("%u\\n", std::random_device()()) > 0; }
            """)
        self.server.run(PASS, self.tool("c++"), "-o", "dice", "dice.cc")
        self.server.seedbed(None, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "./dice")
        self.assertIn("the same run", self.server.seedbed(None, "replay", "a.repro").text)

    def test_programs_and_their_libraries_see_one_virtual_processor(self):
        self.server.write("ask.c", r"""
            #include <cpuid.h>
            #include <stdio.h>
            #include <sys/auxv.h>
            #include <unistd.h>
            int main(void) {
              unsigned a, b, c, d, name[9] = {0};
              for (int i = 0; i < 2; ++i)
                __cpuid(0x80000002 + i, name[4 * i], name[4 * i + 1], name[4 * i + 2],
                        name[4 * i + 3]);
              __cpuid(1, a, b, c, d);
              printf("%s %x rdrand=%u ", (char*)name, a, c >> 30 & 1);
              asm volatile("xgetbv" : "=a"(a), "=d"(d) : "c"(0));
              printf("wide=%u cache=%ld hwcap2=%lu ", a >> 3, sysconf(_SC_LEVEL3_CACHE_SIZE),
                     getauxval(AT_HWCAP2));
              asm volatile("mov $0xa20f, %0" : "=r"(a));  // the bytes of cpuid, as an operand
              printf("%x\n", a);
            }
            """)
        compiler = self.tool("cc")
        self.server.run(PASS, compiler, "-o", "ask", "ask.c")
        self.server.run(PASS, compiler, "-shared", "-fPIC", "-o", "libask.so", "ask.c")
        in_library = "import ctypes; ctypes.CDLL('./libask.so').main()"
        for command in ["./ask"], ["python3", "-S", "-c", in_library]:
            self.assertEqual(
                self.server.seedbed(PASS, "exec", "--", *command).stdout,
                "Seedbed virtual processor 800f12 rdrand=0 wide=0 cache=8388608 hwcap2=0 a20f\n")


@slow
class Inside(Case):
    def setUp(self):
        super().setUp()
        self.server.write("count.sh",
                          "for n in 1 2 3; do echo $n >>/data/log; sleep 1; done; exit 1")
        self.server.write("s.textproto", """
            protocol: "servers"
            role { name: "counter" command: "sh count.sh" }
            limits { settle_ms: 10000 }
            """)

    @quick
    def test_a_command_sees_the_files_of_its_moment_and_changes_nothing(self):
        file = self.server.keep("s.textproto")
        self.assertIn("--inside n1", self.server.seedbed(FOUND, "replay", file, "--details").text)
        inside = ["replay", file, "--inside", "counter"]
        self.assertEqual(self.server.seedbed(PASS, *inside, "--", "cat", "/data/log").stdout,
                         "1\n2\n3\n")
        early = self.server.seedbed(9, *inside, "--at", "1.5s", "--", "sh", "-c",
                                    "cat /data/log; rm count.sh; exit 9")
        self.assertEqual(early.stdout, "1\n2\n")
        self.assertEqual(self.server.reproduction(FOUND, file)["outcome"], "same_run")

    def test_a_client_of_the_user_reaches_the_server(self):
        self.add_register()
        file = self.server.keep("kv.textproto")
        ask = "import socket; s = socket.create_connection(('n1', 7000)); s.send(b'get')\n"
        answer = self.server.seedbed(PASS, "replay", file, "--inside", "n1", "--at", "40", "--",
                                     "python3", "-S", "-c", ask + "print(s.recv(9).decode())")
        self.assertRegex(answer.stdout, r"^=\d*\n$")

    def test_a_node_on_stdin(self):
        self.add_bank()
        file = self.server.keep("bank.textproto")
        listing = self.server.seedbed(PASS, "replay", file, "--inside", "bank", "--", "ls").stdout
        self.assertIn("bank.py", listing)

    def test_mistakes_are_refused(self):
        file = self.server.keep("s.textproto")
        for words, message in ((["--inside", "n9", "--", "ls"], "n1 (counter)"),
                               (["--inside", "n1"], "name a node and a command"),
                               (["--inside", "n1", "--at", "99s", "--", "ls"], "the run ends at"),
                               (["--inside", "n1", "--at", "soon", "--", "ls"], "a time such as"),
                               (["--inside", "n1", "--", "no-such-tool"], "could not be started")):
            self.assertIn(message, self.server.seedbed(REFUSED, "replay", file, *words).text)


@slow
class Leftovers(Case):
    def setUp(self):
        super().setUp()
        self.temporary = self.place / "tmp"
        self.temporary.mkdir()
        self.server.variables["TMPDIR"] = str(self.temporary)

    def interrupt(self, number, is_due, *words):
        """Signals the command's process group, as a terminal does, once `is_due()`."""
        with subprocess.Popen([SEEDBED, *words], cwd=self.server.folder, env=self.server.variables,
                              stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL,
                              start_new_session=True) as process:
            while not is_due():
                self.assertIsNone(process.poll())
                time.sleep(0.01)
            os.killpg(process.pid, number)
        self.assertEqual(list(self.temporary.iterdir()), [], words)

    def test_signals_leave_nothing(self):
        script = "echo x >/tmp/file; while sleep 0.001; do :; done"
        self.server.write("s.textproto", f"""
            protocol: "servers"
            role {{ name: "server" command: "sh -c '{script}'" }}
            faults {{ end_ms: 30000 }}
            """)
        for words in (["run", "s.textproto"], ["exec", "--", "sh", "-c", script],
                      ["hunt", "s.textproto", "--workers", "2", "--store", "none"]):
            for number in signal.SIGINT, signal.SIGTERM:
                self.interrupt(number, lambda: any(self.temporary.glob("*/**/seedbed-node-*")),
                               *words)

    def test_an_interrupted_pack_leaves_no_part_of_its_bundle(self):
        self.server.write("test.sh", "exit 1")
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh",
                            "test.sh")
        self.server.write("test.sh", "echo x >/tmp/file; while sleep 0.001; do :; done")
        self.interrupt(signal.SIGINT, lambda: any(self.temporary.glob("*/**/seedbed-node-*")),
                       "pack", "a.repro")
        self.assertEqual(list(self.server.folder.glob("a.bundle*")), [])

    def test_fail_fast_leaves_nothing(self):
        # One seed in eight fails at once, while the other worker is in a long run.
        self.server.write("server.sh", """
            echo x >/tmp/file
            [ $(od -An -N1 -tu1 /dev/urandom) -ge 32 ] || exit 1
            while sleep 0.5; do :; done
            """)
        self.server.write("s.textproto", """
            protocol: "servers"
            role { name: "server" command: "sh server.sh" }
            options { check_health: true }
            """)
        self.server.seedbed(FOUND, "hunt", "s.textproto", "--workers", "2", "--store", "none",
                            "--fail-fast")
        self.assertEqual(list(self.temporary.iterdir()), [])

    def test_an_interrupted_hunt_writes_its_reproducers(self):
        # One seed in eight fails.
        self.server.write("server.sh", "[ $(od -An -N1 -tu1 /dev/urandom) -ge 32 ] && sleep 99")
        self.server.write("s.textproto", """
            protocol: "servers"
            role { name: "server" command: "sh server.sh" }
            options { check_health: true }
            """)
        store = ["--store", "hunt.sqlite"]
        listing = ["list", "findings", *store]
        self.interrupt(signal.SIGINT, lambda: "--seed" in self.server.seedbed(None, *listing).text,
                       "hunt", "s.textproto", *store, "--seeds", "10000", "--record", "found")
        self.assertTrue(list(self.server.folder.glob("found/*.repro")))
