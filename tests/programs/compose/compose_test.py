"""Compose files as scenarios, through the command line."""

import os
import pathlib
import shutil

from compose_harness import NO_FAULTS, ComposeTest
from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, full, require_postgres, slow

SHOP = pathlib.Path(__file__).resolve().parents[1] / "known_bugs/shop"
ONE_KILL = "x-seedbed: {faults: {end_ms: 3000, dose: {fault: kill, odds_percent: 100}}}\n"


class Reading(ComposeTest):
    def test_variables_come_from_the_environment_and_from_env_files(self):
        self.variables["OUTER"] = "outer"
        self.write(".env", "OUTER=hidden\nexport EMPTY=\nTAG='$1' # note\nTWO=\"a\\n${TAG}\"\n")
        self.write("app.env", "KEPT=${OUTER} b # note\nREPLACED=file\n")
        self.write("compose.yaml", """
            services:
              app:
                env_file: [app.env, {path: absent.env, required: false}]
                environment:
                  REPLACED: 1.10
                  TWO:
                  NOWHERE:
                  FORMS: $OUTER ${EMPTY:-${TAG}} <${EMPTY-x}> ${TAG:+y} $$z ${UNSET}.
            """)
        self.assertEqual(self.services()["app"]["environment"],
                         {"KEPT": "outer b", "REPLACED": "1.1", "TWO": "a\n$1",
                          "FORMS": "outer $1 <> y $z ."})
        self.assertIn("compose.yaml:9: the variable UNSET is not set", self.log)

    def test_an_override_file_merges_by_the_rules_of_each_key(self):
        self.write("compose.yaml", """
            x-base: &base {environment: [A=1, B=2], user: "7"}
            services:
              app:
                <<: *base
                user: "8"
                command: [a, b]
                volumes: ["./one:/x:ro", "./kept:/y"]
                healthcheck: {test: [CMD, old]}
              other: {<<: *base, command: c}
            """)
        self.write("compose.override.yaml", """
            services:
              app:
                environment: {B: 3}
                command: [d]
                volumes: ["./two:/x"]
                healthcheck: {test: [CMD, new]}
              other: {environment: !override {C: 4}, user: !reset null}
            """)
        app, other = self.services().values()
        self.assertEqual((app["environment"], app["command"], app["user"]),
                         ({"A": "1", "B": "3"}, ["d"], "8"))
        self.assertEqual(app["healthcheck"]["test"], ["CMD", "new"])
        self.assertEqual([(one["source"], one["read_only"]) for one in app["volumes"]],
                         [(str(self.folder / "two"), False), (str(self.folder / "kept"), False)])
        self.assertEqual((other["environment"], other["user"]), ({"C": "4"}, ""))

    def test_compose_file_and_arguments_replace_the_override_file(self):
        self.write("compose.yaml", "services: {app: {command: base}}")
        self.write("compose.override.yaml", "services: {app: {user: override}}")
        self.write("test.yaml", "services: {app: {command: a 'b c' d\\ e}}")
        named = self.services("compose.yaml", "test.yaml")
        self.assertEqual((named["app"]["command"], named["app"]["user"]), (["a", "b c", "d e"], ""))
        self.write(".env", "COMPOSE_FILE=compose.yaml:test.yaml")
        self.assertEqual(self.services(), named)

    def test_paths_of_extended_and_included_files_count_from_those_files(self):
        self.write("base/common.yaml", "services: {web: {build: ., environment: [A=1]}}")
        self.write("part/compose.yaml", "services: {queue: {build: {}, image: $IMAGE}}")
        self.write("part/.env", "IMAGE=broker")
        self.write("compose.yaml", """
            include: [part/compose.yaml]
            services:
              app: {extends: {file: base/common.yaml, service: web}, environment: [B=2]}
            """)
        app, queue = self.services().values()
        self.assertEqual(app["build"]["context"], str(self.folder / "base"))
        self.assertEqual(app["environment"], {"A": "1", "B": "2"})
        self.assertEqual((queue["image"], queue["build"]["context"]),
                         ("broker", str(self.folder / "part")))

    def test_profiles_select_services(self):
        self.write("compose.yaml", "services: {a: {image: a}, b: {image: b, profiles: [debug]}}")
        self.assertEqual(list(self.services()), ["a"])
        self.variables["COMPOSE_PROFILES"] = "other,debug"
        self.assertEqual(list(self.services()), ["a", "b"])

    def test_files_as_people_save_them_read_like_clean_ones(self):
        files = {"compose.yaml": "services:\n  a:\n    command: |\n      x $V\n", ".env": "V=é\n"}
        for encoding in ("utf-8", "utf-8-sig", "utf-16"):
            for name, text in files.items():
                (self.folder / name).write_bytes(text.replace("\n", "\r\n").encode(encoding))
            self.assertEqual(self.services()["a"]["command"], ["x", "é"])

    def test_the_shop_is_translated_without_warnings(self):
        scenario = self.seedbed(PASS, "compose", SHOP / "compose.yaml")
        self.assertIn('command: "python customer.py"', scenario)
        self.assertEqual(self.log, "")

    def test_limits_and_privileges_have_a_warning_and_labels_have_none(self):
        self.write("compose.yaml", """\
            services:
              a: {command: "true", labels: [x], ports: ["80:80"]}
              b: {command: "true", mem_limit: 1g}
            """)
        self.seedbed(PASS, "compose", "compose.yaml")
        self.assertEqual(self.log, "seedbed: warning: compose.yaml:3: mem_limit is not simulated\n")

    def test_a_service_runs_without_what_it_takes_from_outside(self):
        self.write("compose.yaml", """\
            services:
              a:
                command: "true"
                scale: 2
                extra_hosts: ["host.docker.internal:host-gateway"]
                pid: host
                networks: {default: {mac_address: "02:00:00:00:00:01"}}
                volumes:
                  - /run/docker.sock:/run/docker.sock
                  - ./media:/media
            """)
        scenario = self.seedbed(PASS, "compose", "compose.yaml")
        self.assert_in_order(":6: pid is not", ":7: mac_address is not",
                             ":9: the host's socket /run/docker.sock is not",
                             ":10: sharing writes to /media among nodes is not")
        self.assertEqual(self.log.count("warning"), 5)
        self.assertIn('target: "/media"', scenario)
        self.assertIn('host_socket: "/run/docker.sock"', scenario)

    def test_only_the_health_script_of_the_image_is_replaced(self):
        query = "mariadb --no-defaults -useedbed -e"
        self.write("healthcheck.sh", "exit 1")
        for keys, replaced, kept in (
            ("[CMD, healthcheck.sh, --connect]}", True, ""),
            ("' /usr/local/bin/healthcheck.sh --connect'}", True, ""),
            ("'healthcheck.sh --connect && ./schema'}", True, "&& ./schema"),
            ("[CMD, sh, ./schema-healthcheck.sh]}", False, "sh ./schema-healthcheck.sh"),
            ("[CMD, ./healthcheck.sh]}", False, "./healthcheck.sh"),
            ("'test -e healthcheck.sh'}", False, "test -e healthcheck.sh"),
            ("healthcheck.sh}, volumes: ['./healthcheck.sh:/usr/local/bin/healthcheck.sh']",
             False, "healthcheck.sh"),
        ):
            with self.subTest(keys):
                self.write("compose.yaml", "services: {db: {image: mariadb, environment: "
                           f"[MARIADB_ROOT_PASSWORD=a], healthcheck: {{test: {keys}}}}}")
                scenario = self.seedbed(PASS, "compose", "compose.yaml")
                (ready,) = (line for line in scenario.splitlines() if " ready: " in line)
                self.assertEqual(query in ready, replaced, ready)
                self.assertIn(kept, ready)

    def test_a_redis_server_of_the_user_is_not_replaced(self):
        self.write("compose.yaml", "services: {a: {image: redis, command: /opt/own/redis-server}}")
        self.assertIn("/opt/own/redis-server", self.seedbed(PASS, "compose", "compose.yaml"))

    def test_numbers_and_dates_without_quotes_are_printed_anew(self):
        values = {"1_000": "1000", "+5": "5", "-010": "-8", "089": "89", "0o17": "15", "0b11": "3",
                  "0X1f": "31", "1e3": "1000", ".5": "0.5", "0.00001": "1e-05", "12e45": "1.2e+46",
                  "1234567.0": "1.234567e+06", "2024-01-02": "2024-01-02 00:00:00 +0000 UTC",
                  "2024-01-02T03:04:05Z": "2024-01-02 03:04:05 +0000 UTC", "'010'": "010"}
        values |= {same: same for same in ("1.2.3", "nan", "_1", "2024-13-45", "1" * 20, "22:22")}
        self.write("compose.yaml", "services:\n  a:\n    environment:\n"
                   + "".join(f"      V{i:02}: {text}\n" for i, text in enumerate(values)))
        self.assertEqual(list(self.services()["a"]["environment"].values()), list(values.values()))

    def test_a_command_is_split_as_docker_splits_it(self):
        self.write("compose.yaml", r"""
            services:
              a:
                entrypoint: a "b\nc" 'd\n' $$(e; f) `g h`
                command: i 2>log && j
            """)
        service = self.services()["a"]
        self.assertEqual(service["entrypoint"], ["a", "b\nc", "d\\n", "$(e; f)", "`g h`"])
        self.assertEqual(service["command"], ["i"])
        self.assertIn("compose.yaml:5: command: no shell reads this '>'", self.log)

    def test_an_env_file_sees_the_variables_of_its_service(self):
        self.write("app.env", "A=file\n", r'B="$A \0101" C=2')
        self.write("compose.yaml", "services: {a: {env_file: app.env, environment: [A=own]}}")
        self.assertEqual(self.services()["a"]["environment"], {"A": "own", "B": "own A", "C": "2"})

    def test_the_last_file_names_the_project(self):
        self.write(".env", "COMPOSE_PATH_SEPARATOR=;\nCOMPOSE_FILE=compose.yaml;last.yaml")
        self.write("compose.yaml", "name: first\nservices: {a: {image: $COMPOSE_PROJECT_NAME}}")
        self.write("last.yaml", "name: My.App")
        self.assertEqual(self.services()["a"]["image"], "myapp")

    def test_a_service_depends_on_those_whose_network_or_volumes_it_uses(self):
        self.write("compose.yaml", """
            services: {a: {network_mode: "service:b", volumes_from: ["c:ro"]}, b: {}, c: {}}
            """)
        service = self.services()["a"]
        self.assertEqual((sorted(service["depends_on"]), service["networks"]), (["b", "c"], []))

    def test_rare_spellings_read_as_in_docker(self):
        self.write("compose.yaml", """
            services:
              a:
                build: github.com/a/b
                volumes: [".:/x:ro,rw"]
                healthcheck: {test: t, disable: "y"}
            """)
        service = self.services()["a"]
        self.assertEqual(service["build"]["context"], "github.com/a/b")
        self.assertFalse(service["volumes"][0]["read_only"])
        self.assertEqual(service["healthcheck"]["test"], [])


class Refusals(ComposeTest):
    def refuse(self, text, line, *parts):
        self.write("compose.yaml", text)
        self.seedbed(REFUSED, "run", "compose.yaml")
        for part in (f"compose.yaml:{line}: ", *parts):
            self.assertIn(part, self.log)

    def test_a_mistake_in_a_service_is_named_with_its_line(self):
        for key, message in {
            "network_mode: host": "network_mode: this key cannot be simulated",
            "enviroment: []": "did you mean 'environment'",
            "command: again": "appears twice",
            "restart: often": "no restart policy",
            "scale: many": "expected a number",
            "depends_on: [absent]": "'absent' is no service",
            "depends_on: {b: {condition: service_healthy}}": "b has no healthcheck",
            "volumes: ['data:/data']": "'data' is not declared",
            "volumes: ['./a:b']": "volumes: the target 'b' is no absolute path",
            "pid: service:b": "pid: this key cannot be simulated",
            "pre_start: [{command: env}]": "pre_start: this key cannot be simulated",
            "networks: {default: {ipv4_address: 10.1.1.1}}": "ipv4_address: this key cannot",
            "user: ${WHO:?say who}": "WHO needs a value: say who",
            "user: ${WHO": "malformed variable",
            "user: [a": "malformed YAML",
            "user:\u00a0a: b: c": "the line has a no-break space",
            "env_file: absent.env": "absent.env cannot be read",
            "extends: a": "a cycle",
            "healthcheck: {test: [CMD, no-such-program]}": "no program no-such-program",
            "x-seedbed: {redy: x}": "did you mean 'ready'",
            "x-seedbed: {ready: '{nowhere}'}": "is no placeholder",
        }.items():
            with self.subTest(key):
                self.refuse(f"services:\n  b: {{command: env}}\n  a:\n    command: env\n    {key}",
                            6 if key == "user: [a" else 5, message)

    def test_a_mistake_in_a_scenario_field_is_named_with_its_line(self):
        start = "services: {a: {command: env}}\nx-seedbed:\n  faults:\n"
        self.refuse(start + "    dose: [{fault: kil}]", 4, "did you mean 'kill'")
        self.refuse(start + "    end_ms: soon", 4, "expected a whole number")
        self.refuse(start + "    end_ms: 99999999999", 4, "range")

    def test_a_tab_in_the_indentation_is_named(self):
        self.refuse("services:\n\ta: {command: env}", 2, "indent with spaces, not tabs")

    def test_a_service_needs_a_program(self):
        self.refuse("services:\n  web: {user: root}", 2, "web: ", "needs an image, a build or")
        self.refuse("services:\n  web: {build: {ssh: [default]}}", 2, "ssh: Seedbed cannot build")
        self.refuse("services:\n  db: {image: postgres}", 2, "POSTGRES_PASSWORD")

    def test_a_cycle_of_dependencies_is_refused(self):
        self.refuse("services: {a: {command: env, depends_on: [b]},\n"
                    "  b: {command: env, depends_on: [a]}}", 1, "cycle among a, b")

    def test_a_refused_key_can_be_ignored(self):
        text = "services:\n  a: {command: env, network_mode: host"
        self.refuse(text + "}", 2, "x-seedbed: {ignore: [network_mode]}")
        self.write("compose.yaml", text, ", x-seedbed: {ignore: [network_mode]}}")
        self.seedbed(PASS, "compose", "compose.yaml")

    def test_input_past_a_limit_is_refused_by_that_limit(self):
        """Each message names the bound on the work at which the reader has stopped."""
        self.refuse("x-a: " + "[" * 500_000, 1, "nested more than 64")
        self.refuse("name: " + "${A:-" * 100_000, 1, "nested more than 64")
        self.refuse("#" * (2 << 20), 1, "larger than 1 MiB")
        self.refuse("include: [compose.yaml]", 1, "a cycle")
        doubled = "".join(f", &a{i + 1} [*a{i}, *a{i}]" for i in range(40))
        self.refuse(f"x-a: [&a0 x{doubled}]", 1, "more than 200000 values")
        self.write(".env", "A=x\n", "A=$A$A\n" * 60)
        self.seedbed(REFUSED, "run", "compose.yaml")
        self.assertRegex(self.log, r"\.env:\d+: .* 16 MiB")


class Runs(ComposeTest):
    def test_services_start_in_the_order_of_their_conditions(self):
        self.write("compose.yaml", """
            services:
              app:
                command: sh -c 'echo app starts; getent hosts My.DB store; exec sleep 999'
                depends_on: {migrate: {condition: service_completed_successfully}}
              migrate:
                command: sh -c 'echo migration begins; sleep 1; echo migration ends'
                depends_on: {My.DB: {condition: service_healthy}}
              My.DB:
                container_name: store
                command: sh -c 'sleep 2; echo db serves; touch /data/up; exec sleep 999'
                healthcheck: {test: test -e /data/up}
            x-seedbed: {faults: {end_ms: 3000, dose: {fault: power_loss, odds_percent: 100}}}
            """)
        self.run_project(PASS)
        self.assert_in_order("db serves", "migration begins", "migration ends", "app starts",
                             "my.db", "store", "power_loss begins", "app starts")
        self.assertRegex(self.log, r"10\.0\.0\.3 +store")
        self.assertNotIn("migration begins", self.log.split("power_loss begins")[1])

    def test_the_restart_policy_decides_whether_an_exit_is_a_finding(self):
        for status, policy, code in ((1, "no", FOUND), (1, "on-failure:1", FOUND),
                                     (1, "on-failure:2", PASS), (0, "on-failure", FOUND),
                                     (0, "always", PASS)):
            with self.subTest(policy):
                self.write("app.sh", f"echo >>/data/n; [ $(wc -l </data/n) = 3 ] || exit {status}\n"
                           "touch /data/up; exec sleep 999")
                self.write("compose.yaml", f"""
                    services:
                      app:
                        command: sh app.sh
                        restart: "{policy}"
                        healthcheck: {{test: [CMD, test, -e, /data/up]}}
                    """, NO_FAULTS)
                self.run_project(code, "--set", "limits.setup_ms=4000")

    @full
    def test_a_service_that_does_not_recover_is_found_and_replayed(self):
        self.write("app.sh", "mkdir /data/lock || echo locked >/data/stuck; exec sleep 999")
        self.write("compose.yaml", """
            services:
              app: {command: sh app.sh, healthcheck: {test: "! cat /data/stuck"}}
            """, ONE_KILL)
        report = self.run_project(FOUND, "--record", "stuck.repro")
        self.assertIn("after the faults, n1 (app) failed its health check", report)
        self.assertIn("Healthy", self.seedbed(FOUND, "replay", "stuck.repro"))
        self.seedbed(PASS, "shrink", "stuck.repro", "--out", "small.repro", "--time", "1h")
        self.assertIn("Healthy", self.seedbed(FOUND, "replay", "small.repro"))
        self.write("app.sh", "exec sleep 999")
        self.assertIn("a pass shows only that the servers became healthy", self.run_project(PASS))
        self.seedbed(PASS, "regress", "stuck.repro", "--nearby", "2")

    @slow
    def test_a_crash_loop_is_not_healthy(self):
        self.write("compose.yaml", """
            services:
              app: {command: sh -c 'mkdir /data/lock && exec sleep 999', restart: always}
            """, ONE_KILL)
        self.assertIn("was not running: it exited with status 1", self.run_project(FOUND))

    def test_mounts_show_the_files_of_the_host_and_never_change_them(self):
        self.write("src/note", "from the host\n")
        self.write("token", "a secret\n")
        self.write("src/app.sh", """
            cat note /run/secrets/token /etc/app/inline
            echo changed >/srv/compose-test/note; cat note
            stat -c 'device %d' /data /srv/compose-test/. /var/lib/compose-test /tmp
            echo "$TEXT as $(id -u)"; exec sleep 999
            """)
        self.write("compose.yaml", """
            services:
              app:
                command: sh app.sh
                user: "1234"
                working_dir: /srv/compose-test
                environment: {TEXT: "{name} 'é'"}
                volumes: ["./src:/srv/compose-test", "state:/var/lib/compose-test"]
                secrets: [token]
                configs: [{source: inline, target: /etc/app/inline}]
            volumes: {state: }
            secrets: {token: {file: token}}
            configs: {inline: {content: "written {here}\\n"}}
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("from the host", "********", "written {here}", "changed",
                             "{name} 'é' as 1234")
        disk, bound, named, private = [part.split()[0] for part in self.log.split("device ")[1:5]]
        self.assertEqual((bound, named), (disk, disk))
        self.assertNotEqual(private, disk)
        self.assertEqual((self.folder / "src/note").read_text(), "from the host\n")
        self.assertFalse(os.path.lexists("/srv/compose-test"))

    def test_the_printed_scenario_gives_the_same_run(self):
        self.write("app/main.sh", "exec sleep 999")
        self.write("compose.yaml", """
            services:
              app: {build: app, scale: 2, x-seedbed: {command: "sh main.sh {name}"}}
            """)
        self.write("same.textproto", self.seedbed(PASS, "compose", "compose.yaml"))
        first, second = (self.seedbed(PASS, "run", name, "--seed", "3", "--json")
                         for name in ("compose.yaml", "same.textproto"))
        self.assertEqual(first["trace_hash"], second["trace_hash"])
        self.assertGreater(sum(first["faults"].values()), 0)


class SharedMounts(ComposeTest):
    def write_project(self, reader, mount="./files:/in", writer_mount="./files:/out"):
        self.write("compose.yaml", f"""
            services:
              writer:
                command: sh -c 'mkdir -p /out/sub /out/__pycache__; echo >/out/sub/a'
                volumes: ["{writer_mount}"]
              reader:
                command: sh -c 'sleep 0.3; {reader}'
                volumes: ["{mount}"]
            """, NO_FAULTS)

    def test_a_failure_is_inconclusive_if_a_node_uses_what_another_one_wrote(self):
        self.write("tree/sub/old", "")
        for path, *project in (("/in/sub", "cat /in/sub/a"), ("/in/", "ls /in | grep sub"),
                               ("/in/a", "cat /in/a", "./tree/sub:/in:ro", "./tree:/out")):
            with self.subTest(path):
                self.write_project(*project)
                self.assertRegex(self.run_project(INCONCLUSIVE),
                                 rf"reader used {path}\S*, which another node \(writer\) changed")
        self.run_project(FOUND, "--set", "options.ignore_shared_mounts=true")

    def test_a_failure_counts_if_the_nodes_use_different_files(self):
        self.write_project("echo >/in/b; cat /in/b /in/c /in/__pycache__/d")
        self.assertNotIn("which another node", self.run_project(FOUND))

    def test_a_run_that_passes_mentions_the_shared_file(self):
        self.write_project("ls /in")
        self.assertIn("reader used /in/", self.run_project(PASS))

    def test_a_socket_explains_a_failure_only_if_a_program_has_looked_for_it(self):
        self.write_project("test -S /srv/none/a.sock", "./a.sock:/srv/none/a.sock")
        self.assertIn("reader looked for the host's socket", self.run_project(INCONCLUSIVE))
        self.write_project("false", "./a.sock:/srv/none/a.sock")
        self.assertIn("was not simulated: the host's socket", self.run_project(FOUND))


@full
class Images(ComposeTest):
    def run_database(self, code, options, command="true", rest=""):
        self.write("in/s.textproto", f"""\
            protocol: "servers" role {{ name: "app" command: "{command}" }} {rest}
            options {{ check_health: true show_stderr: true {options} }}
            faults {{ after_setup: true end_ms: 600 }} limits {{ settle_ms: 2000 }}
            """)
        return self.seedbed(code, "run", "in/s.textproto", "--seed", "1", "--record", "s.repro")

    def check_sql_database(self, kind, client, variable):
        self.write("in/z.sql", "CREATE TABLE t (n int);")
        self.write("in/a.sql", "INSERT INTO t VALUES (4710);")
        options = f"""service {{ role: "db" database: "{kind}" schema: ["z.sql", "a.sql"] }}
                      no_rows {{ sql: "SELECT n FROM t" }}"""
        report = self.run_database(FOUND, options, f"{client} 'UPDATE t SET n = n + 1'",
                                   f'role {{ name: "db" env: "{variable}=shop" }}')
        self.assertIn("4711", report)

    def test_a_scenario_gets_postgres_and_its_schema_from_one_line(self):
        require_postgres()
        self.check_sql_database("postgres", "psql postgresql://postgres@db/shop -c", "POSTGRES_DB")

    def test_a_scenario_gets_mariadb_and_its_schema_from_one_line(self):
        if not shutil.which("mariadb-install-db"):
            self.skipTest("needs the package mariadb-server")
        self.check_sql_database("mariadb", "mariadb -h db -uroot shop -e", "MARIADB_DATABASE")

    def test_the_role_of_a_database_adds_options_and_a_reproducer_has_all_of_it(self):
        self.require_redis()
        self.run_database(PASS, 'service { role: "cache" database: "redis" }',
                          "redis-cli -h cache config get maxmemory",
                          'role { name: "cache" command: "--maxmemory 1234567{number}" }')
        self.assertIn("n1  12345672", self.log)
        self.seedbed(PASS, "replay", "s.repro")

    def test_a_mistake_in_a_database_is_refused(self):
        for fields, message in {
            'role: "db" database: "oracle"': "none of postgres, mariadb and redis",
            'database: "redis"': "needs a `role`",
            'role: "app" database: "redis"': "has only options",
            'role: "app" schema: "a.sql"': "a schema needs a database",
            'role: "db" database: "redis" schema: "a.sql"': "Redis has no schema",
            'role: "db" database: "postgres" schema: "a.sql"': "schema: there is no file",
            'role: "db" database: "postgres" schema: "s.textproto"': "no .sql or .sh file",
        }.items():
            with self.subTest(fields):
                self.run_database(REFUSED, f"service {{ {fields} }}")
                self.assert_in_order("in/s.textproto:2:", message)

    def test_postgres_has_its_user_password_database_and_schema(self):
        require_postgres()
        self.write("init/1.sql", "CREATE TABLE t (n int);\nCOPY t FROM stdin;\n41\n\\.\n")
        self.write("init/2.sh", 'psql -U "$POSTGRES_USER" "$POSTGRES_DB" -c "UPDATE t SET n = n+1"')
        self.write("query.sh", """
            psql postgresql://ann:wrong@db/shop -c ''
            psql "postgresql://ann:it's@db/shop" -At \\
              -c "SELECT 'found', n, current_setting('max_connections') FROM t"
            """)
        self.write("compose.yaml", """
            services:
              db:
                image: postgres:15-alpine
                command: -c max_connections=17 -c shared_buffers=8MB
                environment: {POSTGRES_USER: ann, POSTGRES_PASSWORD: it's, POSTGRES_DB: shop}
                volumes: ["./init:/docker-entrypoint-initdb.d:ro"]
                healthcheck: {test: pg_isready -U ann}
              query:
                image: postgres:15
                command: sh query.sh
                depends_on: {db: {condition: service_healthy}}
            """, NO_FAULTS)
        self.assertIn("db for postgres:15-alpine", self.run_project(PASS))
        self.assert_in_order("password authentication failed", "found|42|17")

    def test_redis_takes_its_arguments_and_keeps_its_data_on_the_disk(self):
        self.require_redis()
        self.write("compose.yaml", """
            services:
              cache:
                image: redis:7
                command: --maxmemory 12345678
                healthcheck: {test: redis-cli ping}
              query:
                command: sh -c 'for x in dir maxmemory; do redis-cli -h cache config get $$x; done'
                depends_on: {cache: {condition: service_healthy}}
            """, NO_FAULTS)
        self.run_project(PASS)
        self.assert_in_order("n2  dir", "n2  /data", "n2  12345678")
