"""The pages that report benchmarks of tests/commands/bench."""
import tempfile
from pathlib import Path

from .pages import Row, cell, fill, table
from .runner import SEEDBED, Options, benchmarks, run


def trace_bytes_per_event(scenario: str) -> float:
    with tempfile.TemporaryDirectory() as folder:
        trace = Path(folder) / "run.seedtrace"
        result = run(SEEDBED, "run", scenario, "--seed", 3, "--trace", trace, "--json").json
        return float(trace.stat().st_size / result["events"])


def kernel(options: Options) -> None:
    rounds = options.size(3)
    found = benchmarks("(BareLoop|World|MostlyIdle|AndTrace|_switch|_deep)/(5|5000)$"
                       "|Choice|Cancel/20|Protobuf", rounds)
    # Alone and once, because a process keeps the memory of earlier benchmarks.
    idle = benchmarks("IdleNode", 1, warm_up=False)["BM_IdleNode/5000"]

    def time(name: str) -> str:
        return f"{cell(found[name]['ns'])} ns"

    def growth(small: str, large: str) -> str:
        few, many = found[f"BM_{small}/5"], found[f"BM_{large}/5000"]
        return f"{few['items_per_second'] / many['items_per_second']:.1f}x"

    rows: list[Row] = [
        ["token ring: one-way protobuf messages of 64 bytes",
         f"{found['BM_ProtobufMessages']['items_per_second'] / 1e6:.1f} M/s"],
        ["fiber switch, round trip, five fibers",
         f"{time('fiber_switch/5')}; Boost.Context {time('bare_switch/5')}"],
        ["the same, two calls deep",
         f"{time('fiber_switch_deep/5')}; Boost.Context {time('bare_switch_deep/5')}"],
        ["keyed choice draw", time("BM_ChoiceDraw")],
        ["timer set and cancelled", time("BM_TimerSetCancel/20")],
        ["cost per message from 5 to 5,000 nodes, mostly idle", growth("World", "WorldMostlyIdle")],
        ["the same, all busy",
         f"{growth('World', 'World')}; bare loop {growth('BareLoop', 'BareLoop')}"],
        ["resident memory of an idle node", f"{idle['resident_bytes_per_node'] / 1e3:.0f} kB"],
        ["uncompressed trace of the echo, bytes per event",
         found["BM_WorldWithFaultsAndTrace/5"]["trace_bytes_per_event"]],
        ["the same for `raft/everything`, seed 3", trace_bytes_per_event("raft/everything")]]
    fill("speed", parts=table(["quantity", "measured"], rows,
                              f"Medians of {rounds} rounds:" if rounds > 1 else "One round:"))


def raft(options: Options) -> None:
    rounds = options.size(3)
    found = benchmarks("Raft(Sat|Unb).*/(8|250)$", rounds)
    rows = []
    for label, name, clients in [("8", "Saturated", 8), ("8, without batches", "Unbatched", 8),
                                 ("250", "Saturated", 250)]:
        plain, checked = (found[f"BM_Raft{name}{suffix}/{clients}"] for suffix in ("", "Checked"))
        rows.append([label, plain["items_per_second"], checked["items_per_second"], checked["MiB"]])
    fill("speed", raft_clients=table(
        ["clients", "no checks", "all checks", "MiB, all checks"], rows,
        f"Acknowledged operations per core-second, medians of {rounds}:"))


def two_phase_commit(options: Options) -> None:
    rounds = options.size(3)
    found = benchmarks("TwoPhaseCommit", rounds)
    rows = []
    for count in (3, 9):
        plain, checked = (found[f"BM_TwoPhaseCommit{suffix}/{count}"] for suffix in ("", "Checked"))
        rows.append([count, plain["items_per_second"], checked["items_per_second"],
                     plain["events"], plain["messages"]])
    fill("speed", two_phase_commit=table(
        ["participants", "no checks", "all checks", "events each", "messages each"], rows,
        f"Transactions per core-second, medians of {rounds}:"))


def isolation(options: Options) -> None:
    rounds = options.size(3)
    sizes = [1000, 10_000, 100_000]
    found = benchmarks(f"Isolation.*/({'|'.join(map(str, sizes))})$", rounds, warm_up=False)
    kinds = {"ListsSerial": "lists, strictly serializable",
             "ListsSnapshots": "lists, snapshots with write skew",
             "RegistersSerial": "registers, strictly serializable"}
    rows = [[label, *(found[f"BM_Isolation{kind}/{size}"]["ns"] / 1e6 for size in sizes)]
            for kind, label in kinds.items()]
    fill("isolation", times=table(["transactions", *sizes], rows,
                                  f"Milliseconds without parsing, medians of {rounds}:"))
