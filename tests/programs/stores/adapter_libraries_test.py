"""The three libraries for adapters speak the same lines: docs/reference/server_kit.md."""

import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from harness import full

NODES = Path(__file__).resolve().parents[3] / "nodes"
# Each adapter answers with its arguments, so that their order and types show.
EXCHANGES = {
    "increment k0": "ok",
    "count k0": "=-7",
    "transfer k0 k1 1000": "failed k0>k1:1001",
    "balances k0 k1": "list =2 missing",
    "lease k0 c4.1 4000": "=4001",
    "lock k0 c4.1": "lock_busy",
    "unlock k0 c4.1": "mismatch",
    "generate k0": "=k0",
    "publish k0 c4.1": "=k0c4.1",
    "fetch k0 -1": "list =-1 =k0",
    "operate compact 10.0.0.2": "failed 10.0.0.2",
}
OFFERED = {request.split()[0] for request in EXCHANGES} - {"operate"} | {"burst", "operate:compact"}
# `read` returns only once all three requests have begun.
BURST = ["burst 3", "read a", "read b", "read c"]
PYTHON = """
import decimal, threading, seedbed_server as kit
together = threading.Barrier(3)
class Adapter:
    def __init__(self, address): pass
    def increment(self, key): return kit.OK
    def count(self, key): return decimal.Decimal(-7)
    def transfer(self, a, b, amount): return kit.failed(f"{a}>{b}:{amount + 1}")
    def balances(self, accounts): return [len(accounts), kit.MISSING]
    def lease(self, key, holder, ttl_ms): return ttl_ms + 1
    def lock(self, key, holder): return kit.LOCK_BUSY
    def unlock(self, key, holder): return kit.MISMATCH
    def generate(self, key): return key
    def publish(self, key, value): return key + value
    def fetch(self, key, after): return [(int(after), key.encode())]
    def operate_compact(self, target): return kit.failed(target)
    def read(self, key): together.wait(); return key
kit.serve(Adapter)
"""
GO = """package main
import ("fmt"; "sync")
var together sync.WaitGroup
func main() { together.Add(3); Serve(func(string) (Adapter, error) { return Adapter{
  Increment: func(string) (Answer, error) { return OK, nil },
  Count: func(string) (Answer, error) { return Value("-7"), nil },
  Transfer: func(a, b string, amount int64) (Answer, error) {
    return Failed(fmt.Sprint(a, ">", b, ":", amount+1)), nil },
  Balances: func(accounts []string) (Answer, error) {
    return List([]Answer{Value(fmt.Sprint(len(accounts))), Missing}), nil },
  Lease: func(_, _ string, ttlMs int64) (Answer, error) { return Value(fmt.Sprint(ttlMs+1)), nil },
  Lock: func(_, _ string) (Answer, error) { return LockBusy, nil },
  Unlock: func(_, _ string) (Answer, error) { return Mismatch, nil },
  Generate: func(key string) (Answer, error) { return Value(key), nil },
  Publish: func(key, value string) (Answer, error) { return Value(key + value), nil },
  Fetch: func(key, after string) (Answer, error) { return Values([]string{after, key}), nil },
  Commands: map[string]func(string) (Answer, error){
    "compact": func(target string) (Answer, error) { return Failed(target), nil }},
  Read: func(key string) (Answer, error) {
    together.Done(); together.Wait(); return Value(key), nil },
}, nil }) }
"""
JAVA = """import java.util.List;
class Adapter extends SeedbedServer implements SeedbedServer.CounterOperations,
    SeedbedServer.BankOperations, SeedbedServer.LeaseOperations, SeedbedServer.LockOperations,
    SeedbedServer.IdOperations, SeedbedServer.LogOperations, SeedbedServer.OperatorCommands {
  static final java.util.concurrent.Phaser together = new java.util.concurrent.Phaser(3);
  public Answer read(String key) { together.arriveAndAwaitAdvance(); return value(key); }
  public List<String> commands() { return List.of("compact"); }
  public Answer operate(String command, String target) { return failed(target); }
  public Answer increment(String key) { return OK; }
  public Answer count(String key) { return value("-7"); }
  public Answer transfer(String a, String b, long n) { return failed(a + ">" + b + ":" + (n + 1)); }
  public Answer balances(List<String> a) { return list(List.of(value("" + a.size()), MISSING)); }
  public Answer lease(String key, String holder, long ttlMs) { return value("" + (ttlMs + 1)); }
  public Answer lock(String key, String holder) { return LOCK_BUSY; }
  public Answer unlock(String key, String holder) { return MISMATCH; }
  public Answer generate(String key) { return value(key); }
  public Answer publish(String key, String value) { return value(key + value); }
  public Answer fetch(String key, String after) { return values(List.of(after, key)); }
  public void close() {}
  public static void main(String[] words) throws Exception { serve(address -> new Adapter()); }
}
// An adapter of another workload may have helpers with those names.
abstract class Earlier extends SeedbedServer { private void publish(String key, String value) {} }
"""


class Case(unittest.TestCase):
    def converse(self, library, name, source, command):
        if not shutil.which(command.split()[0]):
            self.skipTest(f"{command.split()[0]} is not installed")
        folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        shutil.copy(NODES / library, folder)
        (folder / name).write_text(source)
        requests = [request.replace(" ", " 10.0.0.1 60000 ", 1) + "\n"
                    for request in ("connect ", *EXCHANGES, *BURST)]
        ran = subprocess.run(["sh", "-c", command], cwd=folder, input="".join(requests), text=True,
                             capture_output=True, env={**os.environ, "SEEDBED_RECORDS": os.devnull},
                             check=False)
        self.assertEqual(ran.returncode, 0, ran.stderr)
        greeting, operations, *replies = ran.stdout.splitlines()
        self.assertEqual(greeting, "adapter 1")
        self.assertCountEqual(operations.split(), ["ok", "read", *OFFERED])
        self.assertEqual(replies[:len(EXCHANGES)], list(EXCHANGES.values()))
        self.assertCountEqual(replies[len(EXCHANGES):], ["0 =a", "1 =b", "2 =c"])


class Python(Case):
    def test_passes_arguments_and_answers(self):
        self.converse("python/seedbed_server.py", "adapter.py", PYTHON,
                      f"{sys.executable} adapter.py")


@full
class Go(Case):
    def test_passes_arguments_and_answers(self):
        self.converse("go/server/adapter/seedbed_server.go", "adapter.go", GO,
                      "go build -o adapter *.go && ./adapter")


@full
class Java(Case):
    def test_passes_arguments_and_answers(self):
        self.converse("java/server/SeedbedServer.java", "Adapter.java", JAVA,
                      "javac *.java && java Adapter")
