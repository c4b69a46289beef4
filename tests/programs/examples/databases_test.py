"""The rows of databases in the outcome of a trial."""

import glob
import json
import pathlib
import re
import shutil
import unittest

from compose_harness import ComposeTest
from harness import PASS, full, quick, slow

CONSOLE = "/usr/bin/python3 -S console.py"


def request(script, target="/"):
    return {"method": "POST", "role": "api", "port": 8000, "host": "api", "target": target,
            "body": script}


class Database(ComposeTest):
    def setUp(self):
        super().setUp()
        shutil.copy(pathlib.Path(__file__).with_name("console.py"), self.folder)

    def changes(self, before, tested, target="/", **more):
        """Runs a trial of two scripts. Returns lines such as '+ db.orders id=1 name="ann"'."""
        trial = {"before": [request(before)], "tested": [request(tested, target)]} | more
        self.write("compose.yaml", json.dumps({
            "services": {
                "db": self.SERVICE,
                "api": {"command": f"{CONSOLE} {self.CLIENT}", "expose": [8000],
                        "depends_on": {"db": {"condition": "service_healthy"}}}},
            "x-seedbed": {"options": {"examples": {"trial": trial}}}}))
        return self.changes_in("compose.yaml")

    def changes_in(self, file):
        self.seedbed(PASS, "run", file, "--seed", "1", "--once", "--trace", "run.seedtrace",
                     "--set", "options.show_stderr=true")
        self.assertNotRegex(self.log, "ERROR|FATAL|Aborted|denied")
        events = self.seedbed(PASS, "show", "run.seedtrace")
        [look] = re.findall("says examples.Look: (.*)", events)
        self.assertNotIn("status: 500", look)
        lines = []
        for record in look.split('{subject: "')[1:]:
            fields = re.findall(r'\{name: "(.*?)", value: "(.*?)"\}(?=, \{name|\])', record)
            lines.append(" ".join(["-" if "is_gone: true" in record else "+", record.split('"')[0],
                                   *map("=".join, fields)]))
        return sorted(lines)


class SqlTests:
    def test_new_changed_and_deleted_rows_are_seen_also_in_a_new_table(self):
        self.assertEqual(self.changes(
            """CREATE TABLE orders (id serial PRIMARY KEY, doc json);
               CREATE VIEW ids AS SELECT id FROM orders;
               CREATE TABLE orders_seq (next_val bigint); INSERT INTO orders_seq VALUES (1);
               INSERT INTO orders (doc) VALUES ('1'), ('{"a": 2}'), (NULL);""",
            """DELETE FROM orders WHERE id = 3; UPDATE orders_seq SET next_val = 51;
               UPDATE orders SET id = 7 WHERE id = 2;
               INSERT INTO orders VALUES (8, '{"a":\n{"b": "é"}}');
               CREATE TABLE late (a int); INSERT INTO late VALUES (1), (1);"""),
            ["+ db.late a=1", "+ db.late a=1", '+ db.orders doc.a.b="é" id=8',
             "+ db.orders doc.a=2 id=7", "- db.orders doc.a=2 id=2", "- db.orders doc=null id=3"])

    def test_ids_are_skipped(self):
        self.assertEqual(self.changes(
            """CREATE TABLE orders (id serial PRIMARY KEY, a bigint, b bigint);
               CREATE SEQUENCE pooled INCREMENT BY 50;
               CREATE TABLE orders_seq (next_val bigint); INSERT INTO orders_seq VALUES (1);""",
            f"INSERT INTO orders (a, b) SELECT {self.NEXT_POOLED}, next_val FROM orders_seq;",
            skipped_ids=100), ["+ db.orders a=5001 b=101 id=101"])

    def test_the_changes_of_a_large_table_are_seen_and_a_locked_one_hides_no_other(self):
        self.assertEqual(self.changes(
            f"""CREATE TABLE large (a int); INSERT INTO large SELECT * FROM {self.MANY_ROWS};
                CREATE TABLE locked (a int); INSERT INTO locked VALUES (1);
                CREATE TABLE small (a int);""",
            f"""INSERT INTO large VALUES (0); DELETE FROM large WHERE a = 5999;
                UPDATE large SET a = -a WHERE a IN (7, 8); UPDATE large SET a = 8 WHERE a = -8;
                BEGIN; DELETE FROM large WHERE a = 9; ROLLBACK;
                INSERT INTO small VALUES (1); {self.LOCK};""",
            "/and_stay", wait_ms=1000),
            ["+ db.large a=-7", "+ db.large a=0", "+ db.small a=1", "- db.large a=5999",
             "- db.large a=7"])

    def test_a_cascade_into_a_large_table_is_seen(self):
        self.assertEqual(self.changes(
            f"""CREATE TABLE parent (a int PRIMARY KEY); INSERT INTO parent VALUES (1);
                CREATE TABLE large (a int, p int, FOREIGN KEY (p) REFERENCES parent (a)
                                    ON DELETE CASCADE);
                INSERT INTO large (a) SELECT * FROM {self.MANY_ROWS};
                INSERT INTO large VALUES (0, 1);""",
            "DELETE FROM parent;"), ["- db.large a=0 p=1", "- db.parent a=1"])


@full
@unittest.skipUnless(glob.glob("/usr/lib/postgresql/*/bin/initdb"), "needs the package postgresql")
class Postgres(SqlTests, Database):
    SERVICE = {"image": "postgres", "healthcheck": {"test": "pg_isready -U ann"},
               "environment": {"POSTGRES_USER": "ann", "POSTGRES_PASSWORD": "x"}}
    CLIENT = "psql -Xq -v ON_ERROR_STOP=1 postgresql://ann:x@db/ann"
    NEXT_POOLED = "nextval('pooled')"
    MANY_ROWS = "generate_series(1, 6000)"
    LOCK = "BEGIN; LOCK locked"

    def test_the_truncation_of_a_large_table_is_seen(self):
        self.assertIn("- db.large a=1", self.changes(
            "CREATE TABLE large AS SELECT 1 AS a FROM generate_series(1, 600);", "TRUNCATE large;"))

    def test_other_schemas_and_databases_and_partitions_are_read(self):
        self.assertEqual(self.changes(
            """CREATE SCHEMA "it's"; CREATE TABLE "it's".t (t int) PARTITION BY RANGE (t);
               CREATE TABLE part PARTITION OF "it's".t DEFAULT; CREATE DATABASE own;
               \\connect own
               CREATE TABLE things (a int);""",
            "INSERT INTO part VALUES (1);\n\\connect own\nINSERT INTO things VALUES (2);"),
            ["+ db.it's.t t=1", "+ db.own.things a=2"])


@full
@unittest.skipUnless(shutil.which("mariadb-install-db"), "needs the package mariadb-server")
class MariaDB(SqlTests, Database):
    SERVICE = {"image": "mysql", "healthcheck": {"test": "healthcheck.sh"},
               "environment": {"MYSQL_ROOT_PASSWORD": "r", "MYSQL_DATABASE": "shop"}}
    CLIENT = "mariadb --no-defaults --default-character-set=utf8mb4 -hdb -uroot -pr shop"
    NEXT_POOLED = "NEXTVAL(pooled)"
    MANY_ROWS = "seq_1_to_6000"
    LOCK = "LOCK TABLES locked WRITE"

    def test_binary_columns_and_other_databases_are_read(self):
        self.assertEqual(self.changes(
            """CREATE DATABASE own; CREATE TABLE own.`it's` (
                 a blob, b bit, c text CHARACTER SET latin1, d text COLLATE utf8mb4_bin);""",
            "INSERT INTO own.`it's` VALUES (x'00ff', 1, 'é', 'd');"),
            ['+ db.own.it\'s a="00ff" b=1 c="é" d="d"'])


@slow
class Redis(Database):
    SERVICE = {"image": "redis", "command": ["--requirepass", "a b", "--port", "7000"],
               "healthcheck": {"test": "true"}}
    CLIENT = "redis-cli -h db -p 7000 -a 'a b'"

    def setUp(self):
        super().setUp()
        self.require_redis()

    @quick
    def test_each_key_without_an_expiry_and_each_member_is_a_record(self):
        self.assertEqual(self.changes(
            "RPUSH jobs old kept",
            """LPOP jobs
               SET user:7:doc '{"a": {"b": 1}}'
               SET session x EX 1000
               SET bytes "\\xff"
               HSET cart n 2
               ZADD ranks 3 ann
               XADD events * kind paid
               SELECT 2
               SADD seen x"""),
            ['+ db.bytes key="bytes" value="ÿ"', '+ db.cart key="cart" n="2"',
             '+ db.events key="events" kind="paid"', '+ db.ranks key="ranks" score="3" value="ann"',
             '+ db.seen database=2 key="seen" value="x"',
             '+ db.user:*:doc key="user:7:doc" value.a.b=1', '- db.jobs key="jobs" value="old"'])

    def test_a_change_among_many_members_is_seen(self):
        self.assertEqual(self.changes("RPUSH jobs" + " x" * 6000, "LSET jobs 5500 y"),
                         ['+ db.jobs key="jobs" value="y"', '- db.jobs key="jobs" value="x"'])

    def test_the_password_may_be_in_a_shell_line_or_in_a_file(self):
        self.write("redis.conf", 'port 7000\nrequirepass "a b"\n')
        for service in (
                {"command": ["sh", "-c", 'exec redis-server --port 7000 --requirepass "$$WORD"'],
                 "environment": {"WORD": "a b"}},
                {"command": "/etc/own.conf", "volumes": ["./redis.conf:/etc/own.conf"]}):
            with self.subTest(service["command"]):
                self.SERVICE = Redis.SERVICE | service
                self.assertEqual(self.changes("PING", "SET a 1"), ['+ db.a key="a" value="1"'])

    def test_the_client_is_started_again_if_it_loses_its_connection(self):
        self.assertEqual(self.changes("PING", "SET a 1\nCLIENT KILL TYPE normal"),
                         ['+ db.a key="a" value="1"'])

    def test_the_database_of_a_scenario_file_is_read(self):
        self.write("shop.textproto", f"""
            protocol: "servers"
            role {{ name: "db" command: "--requirepass x" }}
            role {{ name: "api" command: "{CONSOLE} redis-cli -h db -a x" }}
            options {{
              service {{ role: "db" database: "redis" }}
              examples {{ trial {{ tested {{
                method: "POST" role: "api" port: 8000 host: "api" target: "/" body: "SET a 1"
              }} }} }}
            }}""")
        self.assertEqual(self.changes_in("shop.textproto"), ['+ db.a key="a" value="1"'])


@slow
class Sqlite(ComposeTest):
    changes_in = Database.changes_in

    def changes(self, path, before, tested):
        shutil.copy(pathlib.Path(__file__).with_name("console.py"), self.folder)
        trial = {"before": [request(before)], "tested": [request(tested, "/and_stay")],
                 "wait_ms": 1000}
        self.write("compose.yaml", json.dumps({
            "services": {"api": {"command": f"{CONSOLE} {CONSOLE} --sqlite {path}",
                                 "volumes": ["/var/lib/own"], "expose": [8000]}},
            "x-seedbed": {"options": {"examples": {"trial": trial}}}}))
        return self.changes_in("compose.yaml")

    def test_only_committed_rows_are_read_with_either_journal(self):
        for path, mode in ("app.db", "WAL"), ("/var/lib/own/app", "DELETE"):
            with self.subTest(mode):
                self.assertEqual(self.changes(
                    path,
                    f"PRAGMA journal_mode = {mode}; CREATE VIRTUAL TABLE words USING fts5 (a); "
                    "CREATE TABLE t (id integer PRIMARY KEY, a); INSERT INTO t VALUES (1, 0.5)",
                    "UPDATE t SET a = x'00ff'; INSERT INTO words VALUES ('w'); "
                    "PRAGMA cache_size = 1; BEGIN; UPDATE t SET a = zeroblob(200000)"),
                    ['+ api.t a="00ff" id=1', '+ api.words_content c0="w" id=1',
                     '+ api.words_docsize id=1 sz="01"', "- api.t a=0.5 id=1"])

    def test_changes_are_seen_in_large_tables_long_values_and_new_tables(self):
        before = ("CREATE TABLE large AS WITH RECURSIVE n(a) AS (SELECT 1 UNION ALL SELECT a + 1 "
                  "FROM n WHERE a < 20000) SELECT a FROM n; "
                  "CREATE TABLE long (a); INSERT INTO long VALUES (printf('%20000s', 'a')); "
                  "CREATE TABLE old (a); INSERT INTO old VALUES (1)")
        self.assertEqual(
            self.changes("/var/lib/own/app", before, "DELETE FROM large WHERE a = 3; "
                         "UPDATE large SET a = 0 WHERE a = 19000"),
            ["+ api.large a=0", "- api.large a=19000", "- api.large a=3"])
        # Only the last page of overflow changes.
        changes = self.changes("/var/lib/own/app", before,
                               "UPDATE long SET a = printf('%20000s', 'b')")
        self.assertEqual([line[:10] for line in changes], ["+ api.long", "- api.long"])
        self.assertEqual(self.changes("/var/lib/own/app", before, "ALTER TABLE old RENAME TO new"),
                         ["+ api.new a=1", "- api.old a=1"])
