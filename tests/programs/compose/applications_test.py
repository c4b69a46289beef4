"""What happens when the services of a Compose file run: time scales, late state, Docker's
behaviour, stand-ins and outside hosts.
"""

import itertools
import os
import pathlib
import re
import shutil
import subprocess

from compose_harness import NO_FAULTS, ComposeTest
from harness import (
    FOUND,
    INCONCLUSIVE,
    PASS,
    PYTHON,
    REFUSED,
    full,
    quick,
    require,
    require_postgres,
    slow,
)

PROGRAMS = pathlib.Path(__file__).resolve().parent / "programs"


class Application(ComposeTest):
    def write_store(self, service="", extension="history: {model: set}", faults="{dose: []}"):
        shutil.copytree(PROGRAMS, self.folder, dirs_exist_ok=True)
        self.write("compose.yaml", f"""
            services:
              api:
                command: {PYTHON} item_store.py
                healthcheck: {{test: test -e /data/items && sleep 0.5}}
                {service}
            x-seedbed:
              clients: {{user: {PYTHON} item_user.py}}
              workload: {{operations: 20, final_operations: 1}}
              faults: {faults}
              {extension}
            """)

    def hunt(self, code, seeds, *words):
        return self.one_line(code, "hunt", "compose.yaml", "--seeds", str(seeds), "--workers", "1",
                             "--store", "none", *words)


@slow
class Late(Application):
    EVENTUAL = "history: {model: set, consistency: eventual}"

    def test_a_linearizable_set_stays_violated_and_says_how_late_the_item_was(self):
        self.write_store("environment: {LAST_LATE_S: 40}")
        report = self.run_project(FOUND)
        self.assertRegex(report, r"Linearizable: c2\.\d+ is late by 40 s, not lost")
        self.assertIn('consistency: "eventual"', report)

    def test_an_eventual_set_passes_with_a_late_item_and_says_that_it_looked_again(self):
        self.write_store("environment: {LAST_LATE_S: 300}", self.EVENTUAL)
        self.assertIn("failed at first: the final turns of user", self.run_project(PASS))

    def test_an_eventual_set_fails_with_a_lost_item_and_with_a_duplicate(self):
        self.write_store("environment: {DROP: c2.3}", self.EVENTUAL)
        report = self.run_project(FOUND)
        self.assertIn("EventualSet: c2.3 is lost", report)
        self.assertIn("looks for up to 600 s", report)
        self.write_store("environment: {TWICE: c2.3}", self.EVENTUAL)
        self.assertIn("EventualSet: c2.3 is there twice", self.run_project(FOUND))

    @full
    def test_a_stated_bound_is_binding(self):
        late = "environment: {LAST_LATE_S: 40}"
        self.write_store(late, self.EVENTUAL + "\n              limits: {progress_ms: 30000}")
        self.assertIn("is lost", self.run_project(FOUND))
        self.write_store(late, self.EVENTUAL)
        self.assertIn("is lost", self.run_project(FOUND, "--set", "limits.progress_ms=30000"))
        self.assertIn("is lost", self.run_project(FOUND, "--set", "limits.look_again_ms=20000"))

    @full
    def test_a_shrunk_run_still_looks_again(self):
        self.write_store("environment: {LAST_LATE_S: 40}")
        self.run_project(FOUND, "--record", "late.repro")
        self.seedbed(None, "shrink", "late.repro", "--out", "small.repro")
        report = self.seedbed(FOUND, "replay", "small.repro")
        self.assertIn("late by 40 s", " ".join(report.split()))

    def test_a_duplicate_is_named_and_its_traffic_shown_as_text(self):
        self.write_store("environment: {TWICE: c2.15}")
        report = self.run_project(FOUND, "--details")
        self.assertIn("Linearizable: c2.15 is there twice", report)
        self.assertIn("Should be: an answer with c2.15 once", report)
        self.assertIn("Traffic about c2.15 (", report)
        self.assertIn('GET / => 200 OK ["c2.', report)  # it was compressed

    def write_slow_recovery(self, seconds, extension):
        """After its first start, the service needs that long until it is healthy."""
        self.write("slow.sh", f"""
            rm -f /tmp/up
            [ -e /data/seen ] && sleep {seconds}
            touch /data/seen /tmp/up
            exec {PYTHON} -m http.server 8000
            """)
        self.write("compose.yaml", f"""
            services:
              api: {{command: sh slow.sh, healthcheck: {{test: test -e /tmp/up}}}}
            x-seedbed:
              faults: {{end_ms: 3000, dose: {{fault: kill, odds_percent: 100}}}}
              {extension}
            """)

    @full
    def test_health_and_tests_may_come_back_late_but_not_never(self):
        connect = "import socket, time; time.sleep(0.3); socket.create_connection(('api', 8000), 1)"
        for extension in "", f'tests: {PYTHON} -c "{connect}"':
            self.write_slow_recovery(100, extension)
            self.run_project(PASS)
            self.write_slow_recovery(5000, extension)
            self.assertIn("looks for up to 600 s", self.run_project(FOUND))

    def test_a_job_that_an_audit_lacks_may_come_back(self):
        self.write("queue_user.py", """
            import sys, time
            import seedbed_client as sim
            begin = time.time()
            for turn in sim.turns():
                if turn.number == 1:
                    with sim.invoke("submit", {"job": "job"}):
                        pass
                elif turn.final:
                    with sim.invoke("audit") as operation:
                        is_back = time.time() - begin > float(sys.argv[1])
                        operation.ok({"jobs": ["job"] if is_back else []})
            """)
        for seconds, code in (120, PASS), (5000, FOUND):
            self.write("compose.yaml", f"""
                services: {{api: {{command: sleep 100000}}}}
                x-seedbed:
                  clients: {{user: {PYTHON} queue_user.py {seconds}}}
                  history: {{model: job-queue}}
                  workload: {{operations: 2, final_operations: 1}}
                  faults: {{dose: []}}
                """)
            self.assertEqual("lost-job" in self.run_project(code), code == FOUND)

    def test_a_queue_cannot_be_eventual(self):
        self.write_store("", "history: {model: queue, consistency: eventual}")
        self.run_project(REFUSED)
        self.assertIn("'eventual' needs the model", self.log)


@full
class TimeScales(Application):
    def test_a_client_makes_up_for_lost_work_although_its_service_starts_slowly(self):
        self.write_store(faults="{begin_ms: 100, end_ms: 3000, dose: {fault: kill, "
                         "odds_percent: 100, duration_ms: 9000}}")
        project = self.folder / "compose.yaml"
        project.write_text(project.read_text().replace(
            f"command: {PYTHON} item_store.py",
            f"command: sh -c 'test -e /data/items && sleep 2; exec {PYTHON} item_store.py'"))
        self.assertIn("5 runs, seeds 1..5 Every run passed.", self.hunt(PASS, 5))

    def test_the_default_faults_outlast_a_worker_that_gives_up_after_six_seconds(self):
        self.write("impatient.py", """
            import socket, time
            last = time.monotonic()
            while time.monotonic() - last < 6:
                try:
                    socket.create_connection(("api", 8000), 0.3).close()
                    last = time.monotonic()
                except OSError:
                    pass
                time.sleep(1)
            print("gave up")
            time.sleep(1e6)
            """)
        self.write("compose.yaml", f"""
            services:
              api: {{command: {PYTHON} -m http.server 8000}}
              worker: {{command: {PYTHON} impatient.py}}
            x-seedbed: {{never_logged: [gave up]}}
            """)
        self.assertIn("gave up", self.hunt(FOUND, 16, "--fail-fast"))
        self.hunt(PASS, 16, "--set", "faults.end_ms=5000")

    def test_a_correct_store_passes_the_default_faults(self):
        self.write_store("restart: always", faults="{}")
        self.hunt(PASS, 30)

    def test_a_long_hunt_says_how_long_it_will_take(self):
        self.write("compose.yaml", "services: {app: {command: sleep 100000}}\n")
        words = ["hunt", "compose.yaml", "--seeds", "10000000", "--workers", "1", "--store", "none"]
        with self.spawn(*words, stdout=subprocess.DEVNULL) as hunt:
            # A line of progress would come only after the estimate.
            lines = itertools.dropwhile(lambda line: "seeds" not in line and "ETA" not in line,
                                        hunt.stderr)
            estimate = next(lines)
            hunt.terminate()
        self.assertRegex(estimate, r"will take about \d+.*--explorer auto --time 10m")


@slow
class Containers(Application):
    def test_containers_have_the_names_that_docker_gives(self):
        self.write("names.sh", """
            for name in shop-db-1 shop-web-2 db.shop_default store $(hostname); do
              echo "$name=$(getent hosts $name | cut -d' ' -f1)"
            done
            echo "web=$(getent hosts web | cut -d' ' -f1 | sort | xargs)"
            echo "both=$(getent hosts both | cut -d' ' -f1 | sort | xargs)"
            echo "self=$(hostname) $HOSTNAME $(cat /etc/hostname)"
            exec sleep 1000
            """)
        self.write("compose.yaml", """
            name: shop
            x-both: &both {default: {aliases: [both]}}
            services:
              db: {command: sleep 1000, hostname: store, networks: *both}
              web: {command: sleep 1000, scale: 2}
              app: {command: sh names.sh, hostname: mine, networks: *both}
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("shop-db-1=10.0.0.1\n", "shop-web-2=10.0.0.3\n",
                             "db.shop_default=10.0.0.1\n", "store=10.0.0.1\n", "mine=10.0.0.4\n",
                             "web=10.0.0.2 10.0.0.3\n", "both=10.0.0.1 10.0.0.4\n",
                             "self=mine mine mine\n")

    def test_requests_reach_all_replicas(self):
        self.write_store("deploy: {replicas: 2}")
        self.assertIn("is lost", self.run_project(FOUND))

    def test_names_that_are_alike_in_their_first_letters_get_different_roles(self):
        name = "notification-service-worker-high-"
        self.write("compose.yaml", f"""
            services:
              {name}priority: {{command: sleep 1000}}
              {name}volume:
                command: sh -c 'getent hosts {name}priority && exec sleep 1000'
                depends_on: [{name}priority]
            """, NO_FAULTS)
        self.run_project(PASS)

    def test_a_health_check_has_its_timeout_and_its_start_period(self):
        for check, code in [("test: sleep 6, timeout: 30s", PASS), ("test: sleep 6", PASS),
                            ("test: sleep 6, timeout: 2s", FOUND),
                            ("test: test -e /tmp/late, start_period: 3m", PASS)]:
            self.write("compose.yaml", f"""
                services:
                  app:
                    command: sh -c 'sleep 150; touch /tmp/late; exec sleep 9999'
                    healthcheck: {{{check}}}
                """, NO_FAULTS)
            self.assertEqual("its timeout is 2000 ms" in self.run_project(code), code == FOUND)

    @quick
    def test_a_container_ends_with_its_main_process(self):
        self.write("compose.yaml", """
            services:
              migrate: {command: sh -c '(sleep 0.2; echo survived) & echo migrated'}
              app:
                command: sleep 1000
                depends_on: {migrate: {condition: service_completed_successfully}}
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assertIn("migrated", self.log)
        self.assertNotIn("survived", self.log)

    def test_only_the_main_process_gets_the_stop_signal(self):
        self.write("main.sh", """
            sh -c 'trap "echo child got it" TERM; while :; do sleep 0.1; done' &
            trap 'echo main got it; sleep 1; exit 0' TERM
            wait
            """)
        self.write("compose.yaml", """
            services: {app: {command: sh main.sh}}
            x-seedbed: {faults: {end_ms: 3000, dose: {fault: graceful_stop, odds_percent: 100}}}
            """)
        self.run_project(PASS)
        self.assertIn("main got it", self.log)
        self.assertNotIn("child got it", self.log)

    def test_listing_shared_sources_hides_no_failure_but_listing_an_inbox_does(self):
        self.write("inbox/.gitkeep", "")
        for source, code in (".", FOUND), ("./inbox", INCONCLUSIVE):
            self.write("compose.yaml", f"""
                services:
                  api: {{command: sh -c 'touch /app/a; sleep 99', volumes: &it ["{source}:/app"]}}
                  worker: {{command: sh -c 'ls /app; sleep 0.3; exit 3', volumes: *it}}
                """, NO_FAULTS)
            self.assertIn("worker used /app/, which another node (api)", self.run_project(code))

    def test_listing_a_folder_of_logs_among_the_sources_hides_no_failure(self):
        self.write("out/.gitkeep", "")
        for mount, write, use, code in [(".:/app", ">>", "ls /app/out", FOUND),
                                        (".:/app", ">", "ls /app/out", INCONCLUSIVE),
                                        (".:/app", ">>", "cat /app/out/a", INCONCLUSIVE),
                                        ("./out:/app/out", ">>", "ls /app/out", INCONCLUSIVE)]:
            self.write("compose.yaml", f"""
                services:
                  api:
                    command: sh -c 'echo line {write} /app/out/a; sleep 99'
                    volumes: &it ["{mount}"]
                  worker: {{command: sh -c '{use}; sleep 0.3; exit 3', volumes: *it}}
                """, NO_FAULTS)
            self.assertIn("worker used /app/out/", self.run_project(code))

    def test_a_variable_without_a_value_is_that_of_the_included_project(self):
        self.write("compose.yaml", "include: [part/compose.yaml]\n")
        self.write("part/compose.yaml", "services: {app: {command: x, environment: [MODE]}}\n")
        self.write("part/.env", "MODE=fast\n")
        self.assertEqual(self.services()["app"]["environment"], {"MODE": "fast"})


@slow
class Dockerfiles(Application):
    @quick
    def test_the_steps_that_the_context_suffices_for_apply_and_the_others_are_named(self):
        self.write("src/entry.sh", '#!/bin/sh\necho "entry in $(basename $PWD)"\nexec "$@"\n')
        (self.folder / "src/entry.sh").chmod(0o755)
        self.write("src/main.sh", 'echo "<$A|$B|$C|$ROUTE|$MODULES|$LATER>"; exec sleep 1000\n')
        self.write("Dockerfile", """
            # syntax=docker/dockerfile:1
            ARG VERSION=1
            FROM debian AS base
            ARG VERSION
            ENV A="one two" \\
                B=v${VERSION} C=dockerfile
            RUN <<EOF
            ENV A=document
            EOF
            FROM base AS app
            WORKDIR /app
            COPY src/ .
            ENV ROUTE /api
            ENV MODULES=/opt/modules
            ENTRYPOINT ["./entry.sh"]
            HEALTHCHECK --interval=1s CMD echo healthy
            FROM app AS later
            ENV LATER=1
            """)
        self.write("compose.yaml", """
            services:
              app:
                build: {context: ., target: app, args: {VERSION: 7}}
                command: sh /app/main.sh
                environment: {C: compose}
              other: {command: sleep 1000, depends_on: {app: {condition: service_healthy}}}
            """, NO_FAULTS)
        report = self.run_project(PASS)
        self.assert_in_order("entry in app", "<one two|v7|compose|/api||>")
        self.assertIn("the Dockerfile's RUN in line 8, ENV in line 15", report)

    def test_a_health_check_inherits_the_options_that_the_service_leaves_out(self):
        for options, own, code in [("--timeout=2s", "test: sleep 6", FOUND),
                                   ("--timeout=2s", "test: sleep 6, timeout: 9s", PASS),
                                   ("--start-period=3m", "", PASS), ("", "", FOUND)]:
            self.write("Dockerfile", f"FROM debian\nHEALTHCHECK {options} CMD test -e /tmp/late\n")
            self.write("compose.yaml", f"""
                services:
                  app:
                    build: .
                    command: sh -c 'sleep 150; touch /tmp/late; exec sleep 9999'
                    healthcheck: {{{own}}}
                """, NO_FAULTS)
            self.run_project(code)

    def test_a_failure_at_the_start_is_inconclusive_if_steps_were_ignored(self):
        self.write("compose.yaml", f"""
            services:
              app: {{build: ., command: {PYTHON} -c 'open("generated.txt")'}}
            """, NO_FAULTS)
        self.write("Dockerfile", "FROM python\nRUN touch generated.txt\n")
        self.assertIn("without the Dockerfile's RUN in line 2", self.run_project(INCONCLUSIVE))
        self.write("Dockerfile", "FROM python\n")
        self.run_project(FOUND)

    def test_a_program_that_keeps_exiting_is_named_and_may_lack_what_its_build_installs(self):
        self.write_store()
        self.write("compose.yaml", f"""
            services:
              api: {{build: ., command: sh -c 'echo no module >&2; exit 1', restart: on-failure}}
            x-seedbed:
              clients: {{user: {PYTHON} item_user.py}}
              history: {{model: set}}
              workload: {{operations: 5, final_operations: 1}}
              faults: {{dose: []}}
            """)
        exits = "n1 (api) keeps exiting. The last time, it exited with status 1 after: no module"
        self.write("Dockerfile", "FROM python\nRUN pip install some_library\n")
        report = self.hunt(INCONCLUSIVE, 5)
        self.assertIn("api has never served a client", report)
        self.assertIn(exits, report)
        self.assertIn("the other seeds were not run", report)
        self.write("Dockerfile", "FROM python\n")
        self.assertIn(exits, self.run_project(FOUND))

    def test_a_program_that_the_host_lacks_is_inconclusive(self):
        self.write("compose.yaml", "services: {app: {image: x, command: sh -c no-such-program}}\n",
                   NO_FAULTS)
        self.assertIn("programs that this host lacks", self.run_project(INCONCLUSIVE))


@slow
class OutsideWorld(Application):
    def write_payments(self, faults, host):
        self.write("pay.py", """
            import urllib.error, urllib.request
            import seedbed_client as sim
            for turn in sim.turns():
                with sim.invoke("pay", turn.unique_text):
                    request = f"http://payments.example/charge/{turn.unique_text}?x=1"
                    try:
                        print("paid", urllib.request.urlopen(request, b"{}", 1).read().decode())
                    except urllib.error.HTTPError as error:
                        print("error", error.code, turn.unique_text)
                sim.always(True, "it pays")
            """)
        self.write("compose.yaml", f"""
            services: {{idle: {{command: sleep 100000}}}}
            x-seedbed:
              hosts: {{payments.example: {host}}}
              clients: {{user: {PYTHON} pay.py}}
              workload: {{operations: 100, final_operations: 1}}
              faults: {faults}
            """)

    REPLIES = """{replies: {/other: no, "POST /charge/*": {status: 201, body: '{"id": 7}'}}}"""

    @quick
    def test_a_stand_in_gives_fixed_replies(self):
        self.write_payments("{dose: []}", self.REPLIES)
        self.run_project(PASS)
        self.assertIn('paid {"id": 7}', self.log)

    @full
    def test_a_stand_in_that_fails_is_no_fault_of_the_application(self):
        self.write_payments("{dose: []}", "{command: sh -c 'exit 3', port: 80}")
        self.assertIn("only a stand-in for payments.example", self.run_project(INCONCLUSIVE))

    def test_requests_get_errors_before_or_after_their_effect(self):
        dose = "{fault: http_error, role: payments_example, slots: 8, odds_percent: 100}"
        self.write_payments(f"{{dose: {dose}}}", self.REPLIES)
        self.run_project(PASS)
        errors = {(status, f"POST /charge/{item} 201" in self.log)  # with whether it took effect
                  for status, item in re.findall(r"error (\d+) (\S+)", self.log)}
        self.assertEqual(errors, {("429", False), ("500", False), ("503", False), ("500", True),
                                  ("503", True)})

    def test_the_default_faults_include_errors_of_a_stand_in(self):
        self.write_payments("{}", self.REPLIES)
        self.assertIn('fault: "http_error"', self.seedbed(PASS, "compose", "compose.yaml"))

    def test_a_run_begins_on_its_date(self):
        self.write("compose.yaml", """
            services: {app: {command: sh -c 'date -u +%F; exec sleep 1000'}}
            """, NO_FAULTS)
        self.run_project(PASS, "--set", "clocks.start_date=2031-02-28")
        self.assertIn("2031-02-28\n", self.log)
        self.run_project(REFUSED, "--set", "clocks.start_date=2031-02-30")

    def test_a_certificate_of_today_gets_a_hint_at_a_date_that_works(self):
        require("openssl")
        subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout",
                        "key.pem", "-out", "cert.pem", "-subj", "/CN=pay.example", "-addext",
                        "subjectAltName=DNS:pay.example"],
                       cwd=self.folder, check=True, capture_output=True)
        self.write("ask.py", """
            import ssl, urllib.request
            context = ssl.create_default_context(cafile="cert.pem")
            assert urllib.request.urlopen("https://pay.example/", context=context).read() == b"yes"
            """)
        self.write("compose.yaml", f"""
            services: {{idle: {{command: sleep 100000}}}}
            x-seedbed:
              hosts: {{pay.example: {{replies: {{/: "yes"}}, certificate: cert.pem, key: key.pem}}}}
              tests: {PYTHON} ask.py
              workload: {{operations: 1}}
              faults: {{dose: []}}
            """)
        date = re.search(r"set clocks.start_date to ([-\d]+)", self.hunt(INCONCLUSIVE, 1))
        self.run_project(PASS, "--set", f"clocks.start_date={date[1]}")


@full
class StandIns(Application):
    def write_database(self, keys, extension=""):
        require_postgres()
        self.write("compose.yaml", f"""
            services:
              db:
                image: postgres
                healthcheck: {{test: pg_isready -U postgres -p 5432}}
                {keys}
            x-seedbed:
              faults: {{dose: [], end_ms: 600}}
              {extension}
            """)

    def test_postgres_takes_a_method_of_authentication_and_no_variable_of_the_shell(self):
        self.variables["PGPORT"] = "5433"
        self.write_database(
            "environment: {POSTGRES_PASSWORD: x, POSTGRES_INITDB_ARGS: --auth=scram-sha-256}",
            "no_rows: {any: SELECT 1 WHERE false}")
        self.run_project(PASS)

    def test_only_old_tags_of_postgres_need_no_password(self):
        for tag, code in ("10.0-alpine", PASS), ("9.6.16", PASS), ("11.7", REFUSED), (10, REFUSED):
            self.write("compose.yaml", f"services: {{db: {{image: 'postgres:{tag}'}}}}\n")
            scenario = self.seedbed(code, "compose", "compose.yaml")
            self.assertEqual("POSTGRES_HOST_AUTH_METHOD=trust" in scenario, code == PASS)

    def test_postgres_takes_another_configuration_file(self):
        self.write("my.conf", "listen_addresses = '*'\nmax_connections = 20\n")
        self.write_database("""environment: {POSTGRES_PASSWORD: x}
                command: postgres -c config_file=/etc/my.conf
                volumes: ["./my.conf:/etc/my.conf:ro"]""")
        self.run_project(PASS)

    def test_mariadb_reads_the_option_files_that_the_service_mounts(self):
        require("mariadb-install-db")
        self.variables["LD_LIBRARY_PATH"] = os.environ.get("LD_LIBRARY_PATH", "")
        self.write("own.cnf", "[mysqld]\nmax_connections = 23\n")
        self.write("compose.yaml", """
            services:
              db:
                image: mariadb
                environment: {MARIADB_ROOT_PASSWORD: x}
                healthcheck: {test: healthcheck.sh --connect}
                volumes: ["./own.cnf:/etc/mysql/conf.d/own.cnf:ro"]
            x-seedbed:
              faults: {dose: [], end_ms: 600}
              no_rows: {setting: SELECT 1 FROM DUAL WHERE @@max_connections != 23}
            """)
        self.run_project(PASS)

    def test_what_only_the_image_has_makes_the_run_inconclusive(self):
        self.write("init.sql", "CREATE EXTENSION of_the_image;\n")
        self.write_database("""environment: {POSTGRES_PASSWORD: x}
                volumes: ["./init.sql:/docker-entrypoint-initdb.d/init.sql:ro"]""")
        report = self.run_project(INCONCLUSIVE)
        self.assertIn("only a stand-in for postgres", report)
        self.assertIn("of_the_image", report)

    def test_a_query_is_asked_again_until_its_rows_are_gone(self):
        for seconds, code in (90, PASS), (5000, FOUND):
            query = f"SELECT 1 WHERE now() < pg_postmaster_start_time() + interval '{seconds} s'"
            self.write_database("environment: {POSTGRES_PASSWORD: x}",
                                f'no_rows: {{done: "{query}"}}')
            self.assertIn("failed at first: the query done", self.run_project(code))
