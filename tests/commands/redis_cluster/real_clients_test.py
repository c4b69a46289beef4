"""redis_cluster on real sockets, with Debian's redis-cli, redis-py and redis-server."""

import contextlib
import logging
import random
import shutil
import subprocess
import threading
import time
import unittest

from harness import full, quick, slow
from servers import (
    DEADLINE_SECONDS,
    HOST,
    Connection,
    DebianCluster,
    Error,
    SeedbedCluster,
    call,
    eventually,
    is_up,
)

try:
    import redis
except ImportError:
    redis = None


def setUpModule():
    logging.disable()  # redis-py logs each redirect and each refused connection.
    if redis is None:
        raise unittest.SkipTest("package python3-redis is not installed")
    if not shutil.which("redis-cli"):
        raise unittest.SkipTest("package redis-tools is not installed")


def cli(*words):
    return subprocess.run(["redis-cli", *map(str, words)], capture_output=True, text=True,
                          stdin=subprocess.DEVNULL, timeout=DEADLINE_SECONDS, check=False)


def awaits_a_failover(test):
    """Gives the test's cluster a short node timeout."""
    test.settings = {"node_timeout_ms": 1500}
    return test


class ClusterTest(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(SeedbedCluster())
        self.cluster.start(**getattr(getattr(self, self._testMethodName), "settings", {}))
        self.ports = self.cluster.ports

    def master_of(self, key, informant):
        slot = call(informant, "CLUSTER", "KEYSLOT", key)
        return next(master[1] for first, last, master, *_ in call(informant, "CLUSTER", "SLOTS")
                    if first <= slot <= last)

    def await_replication(self, key):
        """Waits until the replica has all earlier writes to the master of `key`."""
        with contextlib.closing(Connection(self.master_of(key, self.ports[0]))) as master:
            self.assertEqual(master.call("SET", f"{{{key}}}marker", 1), b"OK")
            self.assertEqual(master.call("WAIT", 1, 0), 1)

    def passes_check(self):
        result = cli("--cluster", "check", f"{HOST}:{self.ports[0]}")
        return (result.returncode == 0 and "All nodes agree" in result.stdout and
                "All 16384 slots covered" in result.stdout and "WARNING" not in result.stdout)

    def reshard(self, source, target, slots):
        result = cli("--cluster", "reshard", f"{HOST}:{source}", "--cluster-from",
                     call(source, "CLUSTER", "MYID").decode(), "--cluster-to",
                     call(target, "CLUSTER", "MYID").decode(), "--cluster-slots", slots,
                     "--cluster-yes")
        self.assertEqual(result.returncode, 0, result.stdout[-1000:] + result.stderr)


@slow
class RedisCli(ClusterTest):
    @awaits_a_failover
    def test_follows_moved_and_reads_a_key_after_its_master_was_killed(self):
        first, master = self.ports[0], self.ports[2]
        self.assertIn(f"MOVED 12182 {HOST}:{master}", cli("-p", first, "set", "foo", "bar").stdout)
        self.assertEqual(cli("-c", "-p", first, "set", "foo", "bar").stdout, "OK\n")
        self.assertTrue(self.passes_check())
        self.await_replication("foo")

        self.cluster.kill(master)
        eventually(lambda: self.master_of("foo", first) == self.ports[5], "the replica is promoted")
        eventually(lambda: cli("-c", "-p", first, "get", "foo").stdout == "bar\n", "foo is served")
        self.assertEqual(cli("-c", "-p", first, "append", "foo", "!").stdout, "4\n")

        self.cluster.restart(master)
        eventually(lambda: b"role:slave" in call(master, "INFO"), "the old master is a replica")
        eventually(self.passes_check, "redis-cli --cluster check passes")
        with contextlib.closing(Connection(master)) as replica:
            replica.call("READONLY")
            eventually(lambda: replica.call("GET", "foo") == b"bar!", "the replica has caught up")

    def test_keys_and_deadlines_survive_the_death_of_all_servers(self):
        cli("-c", "-p", self.ports[0], "set", "foo", "bar", "exat", 4_000_000_000)
        for port in self.ports:
            self.cluster.kill(port)
        for port in self.ports:
            eventually(lambda port=port: cli("-p", port, "ping").returncode != 0, "it is dead")
            self.cluster.restart(port)
        eventually(lambda: cli("-c", "-p", self.ports[0], "expiretime", "foo").stdout ==
                   "4000000000\n", "foo is served")

    @quick
    def test_a_protocol_error_closes_only_its_own_connection(self):
        good = self.enterContext(contextlib.closing(Connection(self.ports[0])))
        bad = self.enterContext(contextlib.closing(Connection(self.ports[0])))
        value = bytes(range(256)) * 4096
        self.assertEqual(good.call("SET", "bar", value), b"OK")
        bad.socket.sendall(b"*1\r\n$1048577\r\n")
        self.assertEqual(bad.read(), b"ERR Protocol error: invalid bulk length")
        self.assertRaises(ConnectionError, bad.read)
        self.assertEqual(good.call("GET", "bar"), value)


@full
class RedisPy(ClusterTest):
    def setUp(self):
        super().setUp()
        nodes = [redis.cluster.ClusterNode(HOST, port) for port in self.ports]
        self.client = redis.RedisCluster(startup_nodes=nodes, socket_timeout=DEADLINE_SECONDS)
        self.addCleanup(self.client.close)

    @awaits_a_failover
    def test_reads_and_writes_through_a_failover(self):
        values = {f"key{i}": str(i).encode() for i in range(50)}
        for key, value in values.items():
            self.assertTrue(self.client.set(key, value, ex=3600))
        self.await_replication("foo")
        self.cluster.kill(self.ports[2])
        survivors = self.ports[:2] + self.ports[3:]

        def reads_all():
            with contextlib.suppress(redis.RedisError, redis.exceptions.RedisClusterException):
                return {key: self.client.get(key) for key in values} == values

        eventually(reads_all, "all keys are served")
        eventually(lambda: all(map(is_up, survivors)), "the cluster is up")
        self.assertEqual(self.client.get_node_from_key("foo").port, self.ports[5])
        self.assertEqual(self.client.incr("foo"), 1)
        pipeline = self.client.pipeline()
        for key in values:
            pipeline.ttl(key)
        self.assertTrue(all(3000 < ttl <= 3600 for ttl in pipeline.execute()))

    def test_loses_no_increment_while_redis_cli_moves_its_slots(self):
        source, target = self.ports[:2]
        tags = [tag for tag in map(str, range(20_000)) if redis.crc.key_slot(tag.encode()) < 20]
        counts = {f"{{{tag}}}{i}": 0 for tag in tags[:8] for i in range(25)}
        for key in counts:
            self.client.set(key, 0)
        done = threading.Event()
        failures = []

        def increment():
            keys = random.Random(1)
            try:
                while not done.is_set():
                    key = keys.choice(list(counts))
                    counts[key] += 1
                    self.assertEqual(self.client.incr(key), counts[key])
            except (AssertionError, redis.RedisError) as failure:
                failures.append(failure)

        writer = threading.Thread(target=increment)
        writer.start()
        try:
            eventually(lambda: failures or sum(counts.values()) > 10, "the writer has begun")
            self.reshard(source, target, 20)
        finally:
            done.set()
            writer.join()
        self.assertEqual(failures, [])
        self.assertEqual({key: int(self.client.get(key)) for key in counts}, counts)
        self.assertEqual((call(source, "DBSIZE"), call(target, "DBSIZE")), (0, len(counts)))
        eventually(self.passes_check, "redis-cli --cluster check passes")

    def test_follows_ask_while_a_slot_is_half_moved(self):
        source, target = self.ports[:2]
        self.client.mset({"{bar}1": "a", "{bar}2": "b"})
        call(target, "CLUSTER", "SETSLOT", 5061, "IMPORTING", call(source, "CLUSTER", "MYID"))
        call(source, "CLUSTER", "SETSLOT", 5061, "MIGRATING", call(target, "CLUSTER", "MYID"))
        self.assertEqual(call(source, "MIGRATE", HOST, target, "{bar}1", 0, 60_000), b"OK")
        self.assertEqual(call(source, "GET", "{bar}1"), f"ASK 5061 {HOST}:{target}".encode())
        self.assertEqual((self.client.get("{bar}1"), self.client.get("{bar}2")), (b"a", b"b"))


# For each command, the kinds of its arguments. A kind that ends in * occurs up to three times.
GRAMMAR = {
    "get": "key", "getdel": "key", "strlen": "key", "incr": "key", "decr": "key", "type": "key",
    "ttl": "key", "pttl": "key", "expiretime": "key", "pexpiretime": "key", "persist": "key",
    "set": "key value set_option*", "setnx": "key value", "getset": "key value",
    "append": "key value", "setex": "key seconds value", "psetex": "key milliseconds value",
    "incrby": "key number", "decrby": "key number", "mset": "pair pair*", "msetnx": "pair pair*",
    "mget": "key key*", "del": "key key*", "unlink": "key key*", "exists": "key key*",
    "expire": "key seconds presence*", "pexpire": "key milliseconds presence*",
    "expireat": "key date comparison*", "pexpireat": "key date_ms comparison*",
    "ping": "value*", "echo": "value", "select": "database", "dbsize": "", "asking": "",
    "readonly": "", "readwrite": "", "cluster keyslot": "key", "cluster myid": "",
    "cluster countkeysinslot": "slot", "cluster getkeysinslot": "slot limit",
    "cluster nonsense": "value*", "nonsense": "value*",
}
MAX = 2**63 - 1
INVALID = ["x", "", "1.5", "+1", "01", " 1", MAX + 1]
# Valid times are far apart and far ahead, so that the moment of execution does not matter.
CHOICES = {
    "key": ["{bar}1", "{bar}2", "{bar}3", b"{bar}\r\n\xff\0", "{bar}1", "{bar}2", "foo", ""],
    "value": ["a", "", "7", "-3", "10", MAX, -MAX - 1, b"\0\xff\r\n", "x" * 200],
    "number": [0, 1, -1, 5, 1000, MAX, -MAX - 1, *INVALID],
    "seconds": [10_000, 20_000, 30_000] * 4 + [0, -5, MAX, -MAX, *INVALID],
    "milliseconds": [10_000_000, 20_000_000] * 6 + [0, -5, MAX, *INVALID],
    "date": [4_000_000_000, 4_000_010_000, 4_000_020_000] * 4 + [0, -1, MAX, *INVALID],
    "date_ms": [4_000_000_000_000, 4_000_010_000_499, 4_000_020_000_500] * 4 + [0, -1, *INVALID],
    "presence": ["nx", "XX", "XX", "sometimes"], "comparison": ["NX", "xx", "gt", "LT", "GT", "lt"],
    "database": [0, 1, "x"], "slot": [5061, 5061, 12182, 0, -1, 16384, "x"],
    "limit": [100, 100, 0, -1, "x"],
}
SET_OPTIONS = ["nx", "XX", "get", "KEEPTTL", "ex seconds", "PX milliseconds", "exat date",
               "PXAT date_ms", "ex", "never"]


def draw_words(generator, kinds):
    words = []
    for kind in kinds.split():
        for _ in range(generator.randrange(4) if kind.endswith("*") else 1):
            name = kind.rstrip("*")
            if name == "set_option":
                words += draw_words(generator, generator.choice(SET_OPTIONS))
            elif name == "pair":
                words += draw_words(generator, "key value")
            else:
                words.append(generator.choice(CHOICES.get(name, [name])))
    return words


class Side:
    """Connections to the three nodes of one cluster. Replies name nodes by their index."""

    def __init__(self, test, cluster):
        self.ports = cluster.ports
        self.nodes = [test.enterContext(contextlib.closing(Connection(port)))
                      for port in self.ports]
        self.ids = [node.call("CLUSTER", "MYID") for node in self.nodes]

    def call(self, node, words):
        names = {f"<id{i}>": name for i, name in enumerate(self.ids)}
        names |= {f"<port{i}>": port for i, port in enumerate(self.ports)}
        return self.neutral(self.nodes[node].call(*(names.get(word, word) for word in words)))

    def neutral(self, reply):
        if isinstance(reply, list):
            return [self.neutral(element) for element in reply]
        if not isinstance(reply, bytes):
            return reply
        kind = type(reply)
        for i, (name, port) in enumerate(zip(self.ids, self.ports, strict=True)):
            reply = reply.replace(name, b"<id%d>" % i).replace(b":%d" % port, b":<port%d>" % i)
        return kind, reply


@slow
class SameRepliesAsRedis(unittest.TestCase):
    def setUp(self):
        ours = self.enterContext(SeedbedCluster())
        ours.start(servers=3, masters=2)
        theirs = self.enterContext(DebianCluster())
        theirs.start()
        self.sides = Side(self, ours), Side(self, theirs)
        self.covered = set()

    def both(self, node, *words):
        self.covered.add(str(words[0]).lower())
        return [side.call(node, words) for side in self.sides]

    def same(self, node, *words):
        ours, theirs = self.both(node, *words)
        name = str(words[0]).lower()
        if name in {"ttl", "pttl", "expiretime", "pexpiretime"} and isinstance(theirs, int):
            # Only absolute deadlines are exact.
            unit = 1000 if name.startswith("p") else 1
            is_relative = theirs > 0 and (name.endswith("ttl") or theirs < 4_000_000_000 * unit)
            self.assertAlmostEqual(ours, theirs, delta=100 * unit * is_relative, msg=words)
        elif words[1:2] == ("getkeysinslot",) and isinstance(theirs, list):
            self.assertCountEqual(ours, theirs, words)
        else:
            self.assertEqual(ours, theirs, (node, words))
        return ours

    def run_sequence(self, seed, length):
        generator = random.Random(seed)
        for _ in range(length):
            name = generator.choice([*GRAMMAR, "set", "set", "set", "asking", "asking"])
            words = name.split() + draw_words(generator, GRAMMAR[name])
            if generator.random() < 0.04 and len(words) > 1:
                words.pop()
            elif generator.random() < 0.04:
                words.append("extra")
            node = generator.choice([0, 0, 1])
            self.same(node, *words)
            if words[0] == "set" and len(words) > 1:
                self.same(node, "pexpiretime", words[1])

    def check_migration(self):
        for words in ("16384 stable", "x stable", "5061 sideways <id1>", "5061 migrating",
                      "5061 migrating unknown", "5061 importing <id1>", "12182 migrating <id1>",
                      "12182 importing unknown", "5061 node unknown", "5061 migrating <id2>",
                      "5061 stable", "5061"):
            self.same(0, "cluster", "setslot", *words.split())
        self.same(2, "cluster", "setslot", 5061, "stable")
        self.same(0, "mset", "{bar}1", 1, "{bar}2", 2, "{bar}3", 3)
        self.same(0, "expireat", "{bar}1", 4_000_000_000)
        self.same(1, "cluster", "setslot", 5061, "importing", "<id0>")
        self.same(0, "cluster", "setslot", 5061, "migrating", "<id1>")
        self.same(0, "cluster", "setslot", 5061, "node", "<id1>")
        migrate = 0, "migrate", HOST, "<port1>"
        self.same(*migrate, "{bar}absent", 0, 60_000)
        self.same(*migrate, "{bar}1", 0, 60_000, "sideways")
        self.same(*migrate, "{bar}1", 0, 60_000, "keys", "{bar}2")
        self.same(*migrate, "{bar}1", 0, "x")
        self.same(0, "persist", "{bar}1")  # Redis sends a time to live, which shifts the deadline.
        self.assertEqual(self.same(*migrate, "{bar}1", 0, 60_000)[1], b"OK")
        self.assertTrue(self.same(0, "get", "{bar}1")[1].startswith(b"ASK 5061"))
        self.assertTrue(self.same(0, "mget", "{bar}1", "{bar}2")[1].startswith(b"TRYAGAIN"))
        self.run_sequence(seed=4, length=1500)
        for key in CHOICES["key"][:4]:
            self.same(0, "persist", key)
        self.same(*migrate, "", 0, 60_000, "replace", "keys", *CHOICES["key"][:4])
        for node in 1, 0:
            self.assertEqual(self.same(node, "cluster", "setslot", 5061, "node", "<id1>")[1], b"OK")
        self.run_sequence(seed=5, length=300)

    def check_replica(self):
        self.same(0, "set", "hello", "world")
        self.assertEqual(self.same(0, "wait", 1, 0), 1)
        for node, words in (1, "1 20"), (2, "1 20"), (0, "x 0"), (0, "1 x"), (0, "1 -1"), (0, "1"):
            self.same(node, "wait", *words.split())
        for words in ("get hello", "readonly", "get hello", "get foo", "set hello x", "readwrite",
                      "get hello"):
            self.same(2, *words.split())

    def check_topology(self):
        """Compares what does not depend on timing or on features that Seedbed lacks."""
        views = []
        for side in self.sides:
            eventually(lambda side=side: len(side.call(0, ["cluster", "slots"])[0]) == 4,
                       "the replica is listed")
            slots = [[first, last, [(host, side.ports.index(port), *rest)
                                    for host, port, *rest in nodes]]
                     for first, last, *nodes in side.call(0, ["cluster", "slots"])]
            nodes = sorted([row[0], row[1].split(b"@")[0], row[2], row[3], *row[6:]] for row in
                           map(bytes.split, side.call(0, ["cluster", "nodes"])[1].splitlines()))
            shards = sorted((bounds, sorted((node[1], node[::2], node[9]) for node in members))
                            for _, bounds, _, members in side.call(0, ["cluster", "shards"]))
            info = side.call(0, ["cluster", "info"])[1].splitlines()[:7]
            views.append((slots, nodes, shards, info))
        self.assertEqual(*views)
        self.same(0, "info", "cluster")
        self.covered.add("command")
        ours, theirs = ({row[0]: [row[1], *row[3:6]] for row in side.nodes[0].call("command")}
                        for side in self.sides)
        for name in ours.keys() - {b"migrate"}:
            self.assertEqual(ours[name], theirs[name], name)
        return {name.decode() for name in ours}

    def check_framing(self):
        for text in (b"ping\r\n\r\n  echo  \"a\\x41\\n\" \r\necho 'it\\'s'\n*0\r\nquit\r\nping\r\n",
                     b"echo \"open\r\n", b"echo \"a\"b\r\n", b"*x\r\n", b"*1\r\n:1\r\n",
                     b"*1\r\n$-1\r\n", b"ping\r\n*1\r\n$x\r\n"):
            outputs = []
            for side in self.sides:
                with contextlib.closing(Connection(side.ports[0])) as connection:
                    connection.socket.sendall(text)
                    outputs.append(connection.input.read())
            self.assertEqual(*outputs)
        self.covered.add("quit")

    def check_expiry(self):
        self.same(0, "set", "hello", "soon", "px", 20)
        time.sleep(0.05)  # expiry is the subject, and a slow machine only makes the wait longer
        self.assertIsNone(self.same(0, "get", "hello"))
        self.same(0, "set", "hello", "late", "exat", 1)
        self.assertIsNone(self.same(0, "get", "hello"))

    def await_owner(self, node, key):
        """Waits until, in both clusters, the other nodes redirect to `node` and share its epoch."""
        def agrees(side):
            epochs = {side.call(one, ["cluster", "info"])[1].splitlines()[7] for one in range(3)}
            replies = [side.call(one, ["persist", key]) for one in range(3) if one != node]
            # Until the former owner hears of the change, it answers with a number.
            return len(epochs) == 1 and all(
                isinstance(one, tuple) and one[1].endswith(b"<port%d>" % node) for one in replies)

        try:
            eventually(lambda: all(map(agrees, self.sides)), f"node {node} serves {key}")
        except AssertionError:
            for name, side in zip(("Seedbed", "Redis"), self.sides, strict=True):
                for one in range(3):
                    print(f"node {one} of {name} sees", side.call(one, ["cluster", "nodes"])[1])
            raise

    def check_stale_ask(self):
        """REDIS-W8: a client follows the ASK of a slot's first move during its third."""
        def begin(source, target):
            self.same(target, "cluster", "setslot", 3443, "importing", f"<id{source}>")
            self.same(source, "cluster", "setslot", 3443, "migrating", f"<id{target}>")

        def finish(source, target):
            for node in target, source:
                self.same(node, "cluster", "setslot", 3443, "node", f"<id{target}>")
            self.await_owner(target, "user1000")

        begin(0, 1)
        self.assertEqual(self.same(0, "set", "user1000", "late")[1][:8], b"ASK 3443")
        finish(0, 1)
        begin(1, 0)
        finish(1, 0)
        self.same(0, "set", "user1000", "early")
        begin(0, 1)
        self.same(1, "asking")
        self.assertEqual(self.same(1, "set", "user1000", "late")[1], b"OK")
        self.assertEqual(self.same(0, "get", "user1000")[1], b"early")
        # Redis ignores claims to a slot that it imports. So a failover during the move can leave
        # the slot without an owner at node 1, which then refuses every key.
        self.same(1, "asking")
        self.same(1, "del", "user1000")
        for node in 0, 1:
            self.same(node, "cluster", "setslot", 3443, "stable")

    def repeat_failover(self, side):
        """A manual failover is given up after 5 s, so an operator repeats it until it succeeds."""
        asked = time.monotonic()

        def is_master():
            nonlocal asked
            if time.monotonic() - asked > 6:
                asked = time.monotonic()
                print(f"side {self.sides.index(side)} repeats its failover", flush=True)
                side.call(2, ["cluster", "failover"])
            return b"myself,master" in side.call(2, ["cluster", "nodes"])[1]

        eventually(is_master, f"node 2 of side {self.sides.index(side)} is a master")

    def check_manual_failover(self):
        self.same(0, "cluster", "failover")
        self.same(2, "cluster", "failover", "sideways")
        self.same(0, "set", "hello", "kept")
        self.assertEqual(self.same(2, "cluster", "failover")[1], b"OK")
        for side in self.sides:
            self.repeat_failover(side)
        self.await_owner(2, "hello")
        self.assertEqual(self.same(2, "get", "hello")[1], b"kept")
        self.assertEqual(self.same(0, "cluster", "failover", "takeover")[1], b"OK")
        self.await_owner(0, "hello")

    def test_every_command(self):
        self.check_replica()
        supported = self.check_topology()
        self.check_framing()
        self.check_expiry()
        for seed in 1, 2, 3:
            self.run_sequence(seed, length=1500)
        self.check_migration()
        self.check_stale_ask()
        self.check_manual_failover()
        self.assertEqual(supported - self.covered, set())
        self.assertEqual(self.same(0, "nonsense")[0], Error)
