"""Starts Seedbed's and Debian's Redis servers on loopback, and speaks RESP to them."""

import contextlib
import os
import random
import shutil
import signal
import socket
import subprocess
import tempfile
import time

from harness import SEEDBED

HOST = "127.0.0.1"
DEADLINE_SECONDS = 300


class Error(bytes):
    """An error reply."""


class Status(bytes):
    """A simple string reply."""


def eventually(condition, what):
    """Polls until `condition()` is true, and returns its value."""
    deadline = time.monotonic() + DEADLINE_SECONDS
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if value := condition():
                return value
        time.sleep(0.05)
    raise AssertionError(f"timed out waiting until {what}")


def free_ports(count):
    """Returns consecutive free ports below the range of ephemeral ones."""
    while True:
        first = random.SystemRandom().randrange(10_000, 30_000)
        with contextlib.suppress(OSError), contextlib.ExitStack() as stack:
            for port in range(first, first + count):
                stack.enter_context(socket.socket()).bind((HOST, port))
            return list(range(first, first + count))


class Connection:
    def __init__(self, port):
        self.socket = socket.create_connection((HOST, port), timeout=DEADLINE_SECONDS)
        self.input = self.socket.makefile("rb")

    def close(self):
        self.input.close()
        self.socket.close()

    def call(self, *words):
        words = [word if isinstance(word, bytes) else str(word).encode() for word in words]
        self.socket.sendall(b"*%d\r\n" % len(words) +
                            b"".join(b"$%d\r\n%s\r\n" % (len(word), word) for word in words))
        return self.read()

    def read(self):
        line = self.input.readline()
        if not line:
            raise ConnectionError("the server has closed the connection")
        kind, text = line[:1], line[1:-2]
        if kind in b"+-":
            return Status(text) if kind == b"+" else Error(text)
        if kind == b":":
            return int(text)
        if int(text) < 0:
            return None
        if kind == b"$":
            return self.input.read(int(text) + 2)[:-2]
        return [self.read() for _ in range(int(text))]


def call(port, *words):
    with contextlib.closing(Connection(port)) as connection:
        return connection.call(*words)


def is_up(port):
    return b"cluster_state:ok" in call(port, "CLUSTER", "INFO")


class Servers(contextlib.ExitStack):
    """Processes and their files, which end with the `with` block."""

    def __init__(self):
        super().__init__()
        self.directory = self.enter_context(tempfile.TemporaryDirectory())

    def spawn(self, *command, **options):
        process = self.enter_context(subprocess.Popen([str(word) for word in command], **options))
        self.callback(process.terminate)
        return process


class SeedbedCluster(Servers):
    def start(self, servers=6, masters=3, node_timeout_ms=15_000):
        """The timeout is that of Redis, so that a busy machine causes no failover."""
        self.ports = free_ports(servers)
        self.command = [SEEDBED, "serve", "redis_cluster/calm", "--data",
                        self.directory, "--set", f"servers={servers}", "--set",
                        f"options.masters={masters}", "--set",
                        f"options.node_timeout_ms={node_timeout_ms}"]
        serve = self.spawn(*self.command, "--port", self.ports[0] - 1, stdout=subprocess.PIPE,
                           text=True)
        self.pids = {}
        for line in serve.stdout:
            if line.strip() == "ready":
                break
            _, address, _, pid = line.split()
            self.pids[int(address.split(":")[1])] = int(pid)
        assert list(self.pids) == self.ports, "seedbed serve did not start its servers"
        eventually(lambda: all(map(is_up, self.ports)), "the cluster is up")

    def kill(self, port):
        os.kill(self.pids[port], signal.SIGKILL)

    def restart(self, port):
        addresses = ",".join(f"{HOST}:{one}" for one in self.ports)
        self.pids[port] = self.spawn(*self.command, "--node", self.ports.index(port) + 1,
                                     "--addresses", addresses, stdout=subprocess.DEVNULL).pid


class DebianCluster(Servers):
    """Two masters and a replica of the first, as in SeedbedCluster.start(3, 2)."""

    def start(self):
        # The package redis-server would start a service. Its program is this link into redis-tools.
        program = f"{self.directory}/redis-server"
        os.symlink(shutil.which("redis-check-rdb") or "/usr/bin/redis-check-rdb", program)
        ports = free_ports(6)
        self.ports, bus_ports = ports[:3], ports[3:]
        for port, bus_port in zip(self.ports, bus_ports, strict=True):
            os.mkdir(f"{self.directory}/{port}")
            self.spawn(program, "--bind", HOST, "--port", port, "--cluster-enabled", "yes",
                       "--cluster-port", bus_port, "--dir", f"{self.directory}/{port}",
                       "--save", "", "--repl-diskless-sync-delay", 0, stdout=subprocess.DEVNULL)
        eventually(lambda: all(call(port, "PING") for port in self.ports), "Redis has started")
        first, second, replica = self.ports
        for epoch, port in enumerate(self.ports):
            call(port, "CLUSTER", "SET-CONFIG-EPOCH", epoch + 1)
        call(first, "CLUSTER", "ADDSLOTSRANGE", 0, 8191)
        call(second, "CLUSTER", "ADDSLOTSRANGE", 8192, 16383)
        for port, other in (first, 1), (first, 2), (second, 2):
            call(port, "CLUSTER", "MEET", HOST, self.ports[other], bus_ports[other])
        master = call(first, "CLUSTER", "MYID")
        eventually(lambda: call(replica, "CLUSTER", "REPLICATE", master) == b"OK", "nodes have met")
        eventually(lambda: b"master_link_status:up" in call(replica, "INFO"), "it replicates")
        eventually(lambda: all(is_up(port) and b"slave" in call(port, "CLUSTER", "NODES")
                               for port in self.ports), "the cluster is up")
