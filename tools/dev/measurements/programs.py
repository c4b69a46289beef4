"""The pages on programs and servers under the supervisor, and on libraft."""
import csv
import re
import shutil
import sqlite3
import tempfile
from collections import Counter
from contextlib import closing
from pathlib import Path
from statistics import median

from .pages import RESULTS, ROOT, MeasurementError, Row, cell, fill, table
from .runner import BUILD, JUDGED, SEEDBED, Options, hunt, run

# Name, and the commands that print the version, build the node and start it.
RUNTIMES = [
    ("C++, GCC", "g++ -dumpfullversion", "g++ -std=c++20 -pthread -o cpp ticker.cc", "./cpp"),
    ("Rust", "rustc --version", "rustc --edition 2021 -o rs rust/ticker.rs", "./rs"),
    ("Go", "go version", "cd go && CGO_ENABLED=0 go build -o ticker .", "go/ticker"),
    ("Python", "/usr/bin/python3 --version", "true", "/usr/bin/python3 ticker.py"),
    ("Node", "node --version", "true", "node ticker.js"),
    ("Java", "java --version", "javac --release 11 Ticker.java", "java -cp . Ticker")]

BUSY = "--concurrency 2n --rate 1000"
TRANSACTIONS = f"txn-rw-register {BUSY} --availability total --consistency-models"
PARTITIONS = "--nemesis partition"
# The challenge's time limit, and its other flags.
CHALLENGES = {
    "1": (10, "echo --node-count 1"),
    "2": (30, f"unique-ids --node-count 3 --rate 1000 --availability total {PARTITIONS}"),
    "3a": (20, "broadcast --node-count 1 --rate 10"),
    "3b": (20, "broadcast --node-count 5 --rate 10"),
    "3c": (20, f"broadcast --node-count 5 --rate 10 {PARTITIONS}"),
    "3d": (20, "broadcast --node-count 25 --rate 100 --latency 100"),
    "3e": (20, "broadcast --node-count 25 --rate 100 --latency 100"),
    "4": (20, f"g-counter --node-count 3 --rate 100 {PARTITIONS}"),
    "5a": (20, f"kafka --node-count 1 {BUSY}"),
    "5b": (20, f"kafka --node-count 2 {BUSY}"),
    "5c": (20, f"kafka --node-count 2 {BUSY}"),
    "6a": (20, f"{TRANSACTIONS} read-uncommitted --node-count 1"),
    "6b": (20, f"{TRANSACTIONS} read-uncommitted --node-count 2 {PARTITIONS}"),
    "6c": (20, f"{TRANSACTIONS} read-committed --node-count 2 {PARTITIONS}")}
NEMESIS_INTERVAL = 10  # Maelstrom's default, in seconds
SHORTENING = 5  # divides the time limit and that interval

SERVER_SCENARIOS = ("etcd", "postgres", "redis_always", "sqlite_full")
# The command that prints each server's version.
SERVERS = {
    "etcd": "etcd --version",
    "Postgres": "PATH=$PATH:/usr/lib/postgresql/15/bin postgres --version",
    "Redis": "redis-server --version",
    "SQLite": "/usr/bin/python3 -c 'import sqlite3; print(sqlite3.sqlite_version)'"}


def extract(pattern: str, text: str) -> str:
    if not (found := re.search(pattern, text, re.DOTALL)):
        raise MeasurementError(f"expected {pattern} in this output:\n{text}")
    return found[1]


def version(command: str) -> str:
    return extract(r"(\d+(\.\d+)+)", run("sh", "-c", command).text)


def runtimes(_: Options) -> None:
    rows = []
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary) / "programs"
        shutil.copytree(ROOT / "tests/programs/guest/programs", folder)
        for name, version_command, build, node in RUNTIMES:
            run("sh", "-c", build, cwd=folder)
            command = [SEEDBED, "run", "maelstrom/unique-ids", "--command", node, "--seed", 1]
            # The command makes two runs.
            start = run(*command, "--set", "faults={end_ms: 1000}",
                        "--set", "workload.operations=4", cwd=folder).seconds / 2
            whole = run(*command, "--set", "faults.end_ms=60000", cwd=folder).seconds / 2
            rows.append([f"{name} {version(version_command)}", round(60 / whole), f"{start:.2f}"])
    fill("programs", runtimes=table(
        ["runtime", "virtual seconds per core-second", "start, core-seconds"], rows))


def challenges(options: Options) -> None:
    nodes = {name: options.input(f"glomers/{name}") for name in CHALLENGES}
    rows, speeds = [], []
    interval = options.size(NEMESIS_INTERVAL // SHORTENING)
    for name, (full_limit, flags) in CHALLENGES.items():
        limit = options.size(full_limit // SHORTENING)
        with tempfile.TemporaryDirectory() as folder:
            test = run(SEEDBED, "maelstrom", "test", "-w", *flags.split(), "--bin", nodes[name],
                       "--time-limit", limit, "--nemesis-interval", interval, "--seed", 1,
                       cwd=Path(folder))
        messages = float(extract(r":servers.*?:msgs-per-op ([\d.]+)", test.text))
        # Counting the idle wait before the final reads would flatter a short test.
        speeds.append(limit / test.seconds)
        rows.append([name, limit, test.seconds, float(f"{speeds[-1]:.2g}"), messages])
    fill("maelstrom", challenges=table(
        ["challenge", "time limit", "core-seconds", "speed", "server messages per operation"], rows,
        f"All are valid. The median speed is {median(speeds):.2g}."))


def grading(options: Options) -> None:
    seeds = options.size(2)
    with tempfile.TemporaryDirectory() as temporary:
        folder = Path(temporary)
        run(ROOT / "tests/commands/learn/make_class", SEEDBED, folder / "class")
        graded = run(SEEDBED, "learn", "grade", *sorted(folder.glob("class/*")), "--exercise",
                     "docs/examples/seats", "--seeds", seeds, "--key", "winter", "--jobs", 1,
                     "--csv", folder / "grades.csv", accept=(0, 4))  # 4: not all have points
        with (folder / "grades.csv").open(encoding="utf-8-sig") as file:
            grades = Counter((re.sub(r"-\d+$", "", Path(row["name"]).name), row["points"])
                             for row in csv.DictReader(file))
    fill("grading", grades=table(
        ["submission", "copies", "points"],
        ([name, count, points] for (name, points), count in grades.items()),
        f"With `--seeds {seeds}`, grading takes {graded.seconds:.0f} core-seconds, "
        "builds included."))


def servers(options: Options) -> None:
    seeds = options.size(2)
    versions = ", ".join(f"{name} {version(command)}" for name, command in SERVERS.items())
    rows = []
    for name in SERVER_SCENARIOS:
        result = hunt(f"servers/{name}", seeds, "--twice", 0)
        if failures := result.json["failures"]:
            raise MeasurementError(f"servers/{name} has a finding: {failures[0]['message']}")
        verdicts = ", ".join(f"{count} {verdict}"
                             for verdict, count in result.json["verdicts"].items() if count)
        once = sum(control["core_ns"] for control in result.json["controls"]) / 1e9
        rows.append([f"`{name}`", verdicts, f"{(result.seconds - once) / seeds:.1f}",
                     f"{once:.1f}"])
    fill("real_systems", hunts=table(
        ["scenario", "verdicts", "core-seconds per seed", "core-seconds once per hunt"], rows,
        f"`seedbed hunt servers/SCENARIO --seeds {seeds} --twice 0`, with {versions}:"))


def redis_speed(_: Options) -> None:
    def cost(name: str, setting: str, short: int, long: int) -> float:
        """Returns core-seconds per unit of the setting, without the cost of starting."""
        first, second = (hunt(RESULTS / "real_systems" / f"{name}.textproto", 1, "--twice", 0,
                              "--set", setting.format(size)).seconds for size in (short, long))
        return (second - first) / (long - short)

    millisecond = cost("redis_idle", "faults.end_ms={}", 5000, 65_000)
    request = cost("redis_load", "role[load].command=redis-benchmark -h n1 -t set -c 4 -n {} -q",
                   1000, 10_000)
    fill("real_systems", redis=(
        f"The idle cluster runs {1e-3 / millisecond:.0f} virtual seconds per core-second. "
        f"A request costs {cell(request * 1e6)} µs."))


def libraft(options: Options) -> None:
    seeds = options.size(3000)
    rows: list[Row] = []
    for name in ("everything", "stalls"):
        with tempfile.TemporaryDirectory() as folder:
            store = Path(folder) / "hunt.sqlite"
            seconds = run(BUILD / "bin" / "libraft", "hunt",
                          f"docs/examples/libraft/scenarios/{name}.textproto",
                          "--seeds", f"100001..{100_000 + seeds}", "--workers", 1, "--twice", 0,
                          "--store", store, accept=JUDGED).seconds
            with closing(sqlite3.connect(store)) as database:
                rows += [[f"`{name}`", f"`{check}`" if check else "none", count,
                          f"{(first - 100_000) * seconds / seeds:.2g}"]
                         for check, count, first in database.execute(
                             "select noticed_by, count(*), min(seed) from findings group by 1")]
    fill("real_systems", libraft=table(
        ["scenario", "check", "findings", "core-seconds until the first"], rows,
        f"Uniform hunts of {seeds:,} seeds each, from seed 100001:"))
