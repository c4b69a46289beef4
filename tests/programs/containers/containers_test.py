"""The life and the files of containers, through the command line."""

import json
import pathlib
import re
import shutil
import subprocess
import sys

from compose_harness import NO_FAULTS, ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, PYTHON, SEEDBED, quick, slow

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1] / "images"))

from builder import archive, entry, folder, host_programs, saved, tar

HERE = pathlib.Path(__file__).resolve().parent


def one_fault(fault, role):
    return (f"x-seedbed: {{disk: {{lose_unsynced_percent: 100}}, faults: {{begin_ms: 1000, "
            f"end_ms: 4000, dose: {{fault: {fault}, role: {role}, odds_percent: 100, "
            "duration_ms: 1000, max_disk_operation: 9, at_disk_operation_percent: 0}}}\n")


@slow
class EngineResults(ComposeTest):
    def compare(self, way, cases=HERE.parents[1] / "containers"):
        return subprocess.run(
            [sys.executable, HERE.parents[2] / "tools/dev/compare_engine", cases, "--stored", way,
             "--seedbed", SEEDBED], capture_output=True, text=True, check=False,
            env={"PATH": f"{self.folder}/tools:/usr/bin:/bin", "XDG_CACHE_HOME": self.folder})

    def write_engines(self, cases):
        for name in "docker", "podman":
            self.write(f"tools/{name}", f"#!/bin/sh\ncase $1 in {cases} esac\n")
            (self.folder / "tools" / name).chmod(0o755)

    def test_programs_of_the_host_give_what_the_engine_gave(self):
        self.write_engines("*) exit 1;;")
        ran = self.compare("host")
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_a_small_image_gives_what_the_engine_gave(self):
        programs = host_programs("sh", "bash", "cat", "df", "grep", "id", "ls", "mkdir", "sleep",
                                 "mountpoint", "stat", "sync", "tail", "touch")
        files = tar(entry("etc/passwd", "root:x:0:0:::\nnobody:x:65534:65534:::\n"),
                    entry("etc/group", "mail:x:8:\n"), folder("var/log"),
                    folder("var/mail", 0o2775, gid=8))
        (self.folder / "image.tar").write_bytes(archive(saved([programs, files])))
        self.write_engines(f"image) echo small;; save) cp {self.folder}/image.tar .;;")
        ran = self.compare("image")
        self.assertEqual(ran.returncode, 0, ran.stdout + ran.stderr)

    def test_another_line_or_exit_is_a_difference(self):
        self.write("case/compose.yaml", "services: {a: {command: echo one}}")
        self.write("case/case.json", json.dumps(
            {"without_engine": ["host"], "results": {"a": {"lines": ["two"], "exit": None}}}))
        ran = self.compare("host", self.folder / "case")
        self.assertEqual(ran.returncode, 1)
        self.assertIn("a, lines: the engine has ['two'], and Seedbed ['one']", ran.stdout)
        self.assertIn("a, exit: the engine has None, and Seedbed 0", ran.stdout)


class Reading(ComposeTest):
    def test_files_are_read_as_docker_reads_them(self):
        self.write("e.env", "A=1")
        self.write("f.env", "A=2\nLogging:Level=1")
        self.write("b.yaml", "services: {b: {command: included}}")
        self.write("compose.yaml", """
            include: [b.yaml]
            services:
              a: {extends: b, profiles: ['${P:-}'], env_file: [e.env, {path: f.env, format: raw}]}
            """)
        self.write("compose.override.yaml", "services: {a: {env_file: [e.env]}}")
        service = self.services()["a"]
        self.assertEqual((service["command"], service["environment"]),
                         (["included"], {"A": "2", "Logging:Level": "1"}))


@slow
class Life(ComposeTest):
    @quick
    def test_process_one_gets_orphans_and_only_the_signals_that_it_handles(self):
        self.write("main.py", """
            import os, signal, time
            os.system("kill -TERM 1; kill -KILL 1; kill -STOP 1; (sleep 0.1; exit 7) &")
            print("ids", os.getpid(), os.getppid(), "orphan", os.wait()[1] >> 8)
            signal.signal(signal.SIGHUP, lambda *_: print("reloaded"))
            os.system("kill -HUP 1")
            time.sleep(999)
            """)
        self.write("compose.yaml", f"services: {{a: {{command: {PYTHON} main.py}}}}\n", NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("ids 1 0 orphan 7", "reloaded")

    def test_a_stop_signal_without_a_handler_works_only_behind_an_init(self):
        for init, end in ("false", "has not stopped"), ("true", "killed by signal 15"):
            self.write("compose.yaml", f"services: {{a: {{command: sleep 999, init: {init}}}}}\n",
                       one_fault("graceful_stop", "a"))
            self.run_project(PASS)
            self.assertIn(end, self.log)

    def test_a_finished_job_stays_finished(self):
        self.write("compose.yaml", "services: {job: {command: mkdir /data/once}}\n",
                   one_fault("kill", "job"))
        self.run_project(PASS)

    def test_each_different_crash_behind_a_restart_policy_is_shown_with_a_seed(self):
        self.write("main.py", """
            import os, time
            starts = len(os.listdir("/data"))
            os.mkdir(f"/data/{starts}")
            if starts < 2:
                {}[time.time()]
            if starts < 3:
                len(None)
            time.sleep(999)
            """)
        self.write("compose.yaml",
                   f"services: {{a: {{command: {PYTHON} main.py, restart: always}}}}\n", NO_FAULTS)
        for _ in "the hunt", "its store":
            report = self.seedbed(None, "hunt", "compose.yaml", "--seeds", "5..7", "--workers", "2")
            report = " ".join(report.split())
            self.assertEqual(
                re.findall(r"hid this crash (\d) times, first with seed (\d): a .*?(\w+Error)",
                           report), [("6", "5", "KeyError"), ("3", "5", "TypeError")], report)
            self.assertIn("has no len()", report)

    def test_a_start_before_the_dependency_is_ready_is_named(self):
        self.write("Dockerfile", "FROM debian\nRUN true\n")
        self.write("compose.yaml", """
            services:
              db: {command: sleep 999, healthcheck: {test: sleep 2}}
              app: {build: ., command: [bash, -c, ": </dev/tcp/db/1"], depends_on: [db]}
            """, NO_FAULTS)
        self.assertRegex(self.run_project(FOUND),
                         "app was refused by db before db was ready.*condition: service_healthy")

    def test_a_dependent_starts_later_and_the_faults_wait_for_a_declared_port(self):
        self.write("compose.yaml", f"""
            services:
              db: {{command: sh -c 'echo first; sleep 3; {PYTHON} -m http.server', expose: [8000]}}
              other: {{command: echo second, depends_on: [db]}}
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("first", "second", "Serving HTTP", "the set-up is over")

    def test_only_an_optional_dependency_may_stay_unhealthy(self):
        for required, code in ("false", PASS), ("true", FOUND):
            self.write("compose.yaml", f"""
                services:
                  seed: {{command: sleep 999, healthcheck: {{test: 'false', interval: 1s}}}}
                  app:
                    command: echo started
                    depends_on: {{seed: {{condition: service_healthy, required: {required}}}}}
                """, NO_FAULTS)
            self.run_project(code)
            self.assertEqual("n2  started" in self.log, code == PASS)

    def test_a_key_without_effect_excuses_a_failed_start_only_if_it_withholds_something(self):
        for key, code in ("tty: true", INCONCLUSIVE), ("cpus: 1", FOUND):
            self.write("compose.yaml", f"services: {{a: {{command: test -t 0, {key}}}}}\n",
                       NO_FAULTS)
            self.run_project(code)


@slow
class Files(ComposeTest):
    def test_a_tmpfs_is_empty_at_each_start_and_the_mounts_below_it_stay(self):
        self.write("main.sh", """
            mkdir /run/lock && cat /run/settings || exit 0
            mkdir /run/state/started || exec sleep 999
            exit 1
            """)
        self.write("compose.yaml", """
            services:
              a:
                command: sh main.sh
                restart: on-failure
                tmpfs: [/run, /tmp]
                volumes: [/run/state]
                configs: [{source: text, target: /run/settings}]
            configs: {text: {content: "is set\\n"}}
            """, one_fault("kill", "a"))
        self.run_project(PASS)
        self.assertEqual((self.log.count("is set"), self.log.count("restarts in")), (3, 1))

    def test_a_tmpfs_holds_no_more_than_its_size(self):
        self.write("main.sh", """
            fill() { head -c 40000 /dev/zero >"/small/$1" && echo "$1 fits"; }
            fill a; fill b; rm /small/*; fill c
            """)
        self.write("compose.yaml", "services: {a: {command: sh main.sh, tmpfs: /small:size=64k}}\n",
                   NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("a fits", "No space left", "c fits")

    def test_programs_run_from_a_tmpfs_only_with_the_option_exec(self):
        self.write("main.py", """
            import mmap, os, shutil, subprocess
            def works(action):
                try: action()
                except PermissionError: return False
                return True
            for folder in "/plain", "/no", "/yes", "/last", "/long", "/dev/shm", "/plain/volume":
                program = shutil.copy("/bin/true", folder)
                with open(script := folder + "/script", "w") as file: file.write("#!/bin/sh")
                os.chmod(script, 0o755)
                mount = [line for line in open("/proc/mounts") if line.split()[1] == folder]
                print(folder, {
                    works(lambda: subprocess.run(program)), works(lambda: subprocess.run(script)),
                    works(lambda: mmap.mmap(os.open(program, 0), 0, prot=mmap.PROT_EXEC)),
                    os.access(program, os.X_OK), not os.statvfs(folder).f_flag & os.ST_NOEXEC,
                    "noexec" not in mount[0]})
            """)
        self.write("compose.yaml", f"""
            services:
              a:
                command: {PYTHON} main.py
                tmpfs: [/plain, "/no:noexec", "/yes:size=9m,exec", "/last:exec,noexec"]
                volumes: [{{type: tmpfs, target: /long}}, /plain/volume]
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("/plain {False}", "/no {False}", "/yes {True}", "/last {False}",
                             "/long {False}", "/dev/shm {False}", "/plain/volume {True}")

    def test_a_program_of_the_project_runs_although_a_tmpfs_lies_over_its_folder(self):
        shutil.copy("/bin/echo", self.folder)
        self.write("compose.yaml", f"services: {{a: {{command: ./echo it runs, "
                   f"tmpfs: {self.folder.parent}}}}}\n", NO_FAULTS)
        self.run_project(PASS)
        self.assertIn("it runs", self.log)

    def test_shared_memory_has_64_mib_unless_the_service_says_otherwise(self):
        self.write("main.sh", "for mib in 64 65 81; do fallocate -l ${mib}M /dev/shm/a && "
                   "echo $mib fit; rm /dev/shm/a; done\n")
        for keys, largest in [("", "64"), ("shm_size: 0", "64"), ("shm_size: 80m", "65"),
                              ("ipc: host", "81")]:
            self.write("compose.yaml", f"services: {{a: {{command: sh main.sh, {keys}}}}}\n",
                       NO_FAULTS)
            self.run_project(PASS)
            self.assertEqual(re.findall(r"(\d+) fit", self.log)[-1], largest, keys)

    def test_two_stars_match_within_a_name_as_in_docker(self):
        names = ["!x", "a.log", "ab", "aq/r/b", "aqb", "d/a.log", "d/x.t", "d/.t", "y", "zx"]
        for name in names:
            self.write(f"app/{name}", "")
        self.write("app/Dockerfile", "FROM debian\nWORKDIR /srv/shop\nCOPY . .\n")
        self.write("compose.yaml", "services: {a: {build: app, command: "
                   "[find, ., -type, f, -printf, '<%P>']}}\n", NO_FAULTS)
        for patterns, ignored in [
                ("**.log", ["a.log", "d/a.log"]), ("**.log\n! **/d/**", ["a.log"]),
                ("a**b", ["ab", "aq/r/b"]), ("**.?\naq**", ["aq/r/b", "aqb", "d/.t"]),
                ("[!y]x", ["!x"])]:
            self.write("app/.dockerignore", patterns)
            self.run_project(PASS)
            self.assertEqual([name for name in names if f"<{name}>" not in self.log], ignored)

    def test_a_stage_sees_only_the_global_arguments_that_it_declares(self):
        self.write("Dockerfile", """
            ARG BASE=debian HIDDEN=global DECLARED=global OWN=global GIVEN=global
            FROM $BASE AS base
            ARG DECLARED OWN=stage
            FROM base
            ENV A=${HIDDEN:-none} B=$DECLARED C=$OWN D=${GIVEN:-none}
            ARG GIVEN
            ENV E=$GIVEN
            """)
        self.write("compose.yaml", "services: {a: {build: {context: ., args: [GIVEN=given]}, "
                   "command: printenv A B C D E}}\n", NO_FAULTS)
        self.run_project(PASS)
        self.assertEqual(re.findall(r"(?m)n1 +(\w+)$", self.log),
                         ["none", "global", "stage", "none", "given"])

    def test_the_context_supplies_what_an_ignored_step_would_install(self):
        for name in "main.js", "local.ini", "node_modules/pad", "logs/a.log", "logs/keep.log":
            self.write(f"app/{name}", "")
        self.write("app/.dockerignore", "*.ini\nnode_modules\n**/*.log\n!logs/keep.*\n[.D]*\n")
        self.write("compose.yaml", "services: {a: {build: app, command: sh -c 'echo * */*'}}\n",
                   NO_FAULTS)
        for step, names in [("", "logs main.js logs/keep.log\n"),
                            ("RUN npm ci", "logs main.js node_modules logs/")]:
            self.write("app/Dockerfile", f"FROM node\nWORKDIR /srv/shop\nCOPY . .\n{step}\n")
            self.run_project(PASS)
            self.assertIn("n1  " + names, self.log)

    def test_copies_and_shared_volumes_travel_in_a_bundle_of_a_closed_environment(self):
        self.write("app/page", "a copied page\n")
        self.write("app/Dockerfile", "FROM debian\nCOPY page /pages/\n")
        self.write("compose.yaml", """
            services:
              a: {build: app, command: sleep 999, volumes: ["pages:/pages"]}
              b: {command: sh -c '! cat /www/page', volumes: ["pages:/www"]}
            volumes: {pages: }
            """, NO_FAULTS)
        self.variables["XDG_CACHE_HOME"] = str(self.folder / "cache")
        self.run_project(FOUND, "--record", "a.repro",
                         "--set", "options.supervision.closed_environment=true")
        self.seedbed(PASS, "pack", "a.repro")
        shutil.rmtree(self.folder / "app")
        self.assertIn("a copied page", self.seedbed(FOUND, "replay", "a.bundle"))


@slow
class SharedVolumes(ComposeTest):
    def write_pair(self, first, second, faults):
        self.write("a.sh", first)
        self.write("b.sh", second)
        self.write("compose.yaml", """
            services:
              a: {command: sh a.sh, volumes: ["files:/out"]}
              b: {command: sh b.sh, volumes: ["files:/in"]}
              apart: {command: sh -c 'echo apart starts; exec sleep 999'}
            volumes: {files: }
            """, faults)

    def test_a_kill_loses_nothing_and_a_power_cut_strikes_all_who_share(self):
        writer = """
            if mkdir /out/once 2>/dev/null; then touch /out/file; sync; seq 9999 >/out/file; fi
            exec sleep 999
            """
        reader = "echo b starts; while sleep 0.5; do seq 9999 | cmp -s - /in/file; echo =$?; done"
        for fault, starts, last in ("kill", 1, "=0"), ("crash", 2, "=1"):
            self.write_pair(writer, reader, one_fault(fault, "a"))
            self.run_project(PASS)
            self.assertEqual((self.log.count("b starts"), self.log.count("apart starts"),
                              re.findall(r"=\d", self.log)[-1]), (starts, 1, last), self.log)

    @quick
    def test_a_lock_holds_against_the_others_until_its_holder_is_killed(self):
        take = (f"""exec {PYTHON} -c 'import fcntl, sys, time; file = open(sys.argv[1], "w"); """
                """fcntl.lockf(file, fcntl.LOCK_EX); print(sys.argv[1]); time.sleep(999)' """)
        self.write_pair(take + "/out/lock", "sleep 0.5; " + take + "/in/lock",
                        one_fault("kill", "a"))
        self.run_project(PASS)
        self.assert_in_order("/out/lock", "kill begins", "/in/lock")
        self.assertEqual(self.log.count("/lock"), 2)

    def test_the_control_of_a_hunt_puts_the_common_disk_back(self):
        self.write_pair("while sleep 0.1; do echo >>/out/a; done", "exec sleep 999", NO_FAULTS)
        report = self.seedbed(None, "hunt", "compose.yaml", "--seeds", "1", "--store", "none")
        self.assertIn("Every run passed", report)
        self.assertNotIn("died", report)

    def test_two_services_use_asynchronous_io_on_one_disk(self):
        subprocess.run(["cc", "-D_GNU_SOURCE", "-o", self.folder / "direct_io",
                        HERE.parent / "data_directory/programs/direct_io.c"], check=True)
        self.write("compose.yaml", """
            services:
              a: {command: ./direct_io all /both/a, volumes: ["both:/both"]}
              b: {command: ./direct_io all /both/b, volumes: ["both:/both"]}
            volumes: {both: }
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assertEqual(len(re.findall(r"n\d +[a-p]{16}\n", self.log)), 2, self.log)

    def test_a_paused_writer_holds_nobody_up(self):
        self.write_pair("while :; do echo >/out/a; sleep 0.2; done",
                        "while sleep 0.2; do echo >>/in/b; echo b writes; done",
                        one_fault("pause", "a").replace("percent: 0", "percent: 100"))
        self.run_project(PASS)
        self.assert_in_order("pause begins", "b writes", "b writes", "pause ends")

    def test_much_data_passes_through_a_fifo_and_a_socket(self):
        self.write("a.py", """
            import socket
            server = socket.create_server("/out/socket", family=socket.AF_UNIX)
            with open("/out/fifo", "wb") as fifo:
                fifo.write(bytes(900_000))
            server.accept()[0].sendall(bytes(800_000))
            """)
        self.write("b.py", """
            import socket
            piped = open("/in/fifo", "rb").read()
            client = socket.socket(socket.AF_UNIX)
            client.connect("/in/socket")
            print("got", len(piped), len(client.recv(800_000, socket.MSG_WAITALL)))
            """)
        self.write_pair(f"mkfifo /out/fifo; {PYTHON} a.py", f"sleep 0.3; {PYTHON} b.py", NO_FAULTS)
        self.run_project(PASS)
        self.assertIn("got 900000 800000", self.log)

    def test_two_services_keep_one_database_of_sqlite_under_faults(self):
        ledger = f"exec {PYTHON} {HERE}/programs/ledger.py"
        self.write_pair(f"{ledger} /out a", f"{ledger} /in b", """
            x-seedbed:
              faults:
                end_ms: 5000
                dose: [{fault: kill, slots: 6}, {fault: crash, slots: 4}, {fault: pause, slots: 4}]
            """)
        for seed in "123":
            self.seedbed(PASS, "run", "compose.yaml", "--seed", seed, "--twice")
        self.run_project(PASS)
        rows = [int(count) for count in re.findall(r"sees (\d+) rows", self.log)]
        self.assertGreaterEqual(max(rows), len(rows))
        self.assertGreater(min(self.log.count("a sees"), self.log.count("b sees")), 3)
