"""The cost of tests/commands/bench/programs: natively, and under two builds of Seedbed."""
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from .limited import Place, Sample, measure, place_in, verdict_of
from .pages import ROOT, MeasurementError, Row, fill, table
from .runner import SEEDBED, Options, run

PYTHON = "/usr/bin/python3 -S"
PYTEST = f"{shlex.quote(sys.executable)} -m pytest"
NO_STALLS = "--set options.supervision.stall_percent=0"
LONG_SECONDS = 5  # a measurement that takes longer is not repeated


@dataclass(frozen=True)
class Case:
    name: str
    command: str
    build: str = "true"
    options: str = ""  # of `seedbed exec`
    seeds: int = 1
    # If set, `seedbed run` gets a scenario with this text, in which {} is the command.
    scenario: str = ""
    expected: str = "pass"
    runs_natively: bool = True


def in_c(name: str, flags: str = "") -> str:
    return f"cc -g {flags} -pthread -o {name} {name}.c"


SERVER = 'role { name: "server" command: "{}" } options { step_limit_ms: 1000 check_health: true }'
TWO_NODES = """
role { name: "server" command: "{}" } role { name: "client" command: "{client}" }
options { check_health: true } limits { settle_ms: 600000 }"""
CONNECTIONS = (300, 3000, 800, 8000)
THREADS = (100, 1000, 300, 3000)


def cases_of_connections(count: int) -> Iterator[Case]:
    line = f"{PYTHON} connections.py {{}} {count}"
    for kind in ("blocking", "threads", "epoll", "unix"):
        yield Case(f"connections_{kind}_{count}", line.format(kind), options=NO_STALLS)
    yield Case(f"connections_nodes_{count}", line.format("server"), runs_natively=False,
               scenario=TWO_NODES.replace("{client}", line.format("client")))


CASES = [
    Case("busy_loop", "./busy_loop", in_c("busy_loop"), NO_STALLS),
    Case("busy_worker", f"{PYTHON} busy_worker.py"),
    Case("calibration", "./calibration", in_c("calibration"), scenario=SERVER),
    Case("hot_loop", "java HotLoop", "javac HotLoop.java", scenario=SERVER),
    Case("hot_loop_xbatch", "java -Xbatch HotLoop", "javac HotLoop.java", scenario=SERVER),
    Case("stretches", "./stretches", in_c("stretches", "-O1"), NO_STALLS),
    Case("stretches_after_spin", "./stretches spin", in_c("stretches", "-O1"), NO_STALLS),
    Case("tight_timeout", "./tight_timeout", in_c("tight_timeout"), seeds=200, expected="fail"),
    Case("lost_update_c", "./lost_update", in_c("lost_update"), seeds=200, expected="fail"),
    Case("lost_update_python", f"{PYTHON} lost_update.py", seeds=60, expected="fail",
         options="--set options.supervision.stall_at=memory"),
    Case("distant_race", "java -XX:TieredStopAtLevel=1 DistantRace", "javac DistantRace.java",
         seeds=100, expected="fail"),
    Case("unused_code", "./unused", "go build -C web -o ../unused ./unused", seeds=40),
    Case("unused_code_no_stalls", "./unused", "go build -C web -o ../unused ./unused", NO_STALLS,
         seeds=40),
    Case("go_http", "./web.test", "go test -C web -c -o ../web.test", seeds=20),
    Case("pytest_threads", f"{PYTEST} -q -p no:cacheprovider jobs", f"{PYTEST} --version", seeds=8),
    Case("urgent_byte", f"{PYTHON} urgent_byte.py"),
    Case("endless_output", "yes", expected="limit", runs_natively=False),
    *(Case(f"threads_{count}", f"./threads {count}", in_c("threads"), NO_STALLS)
      for count in THREADS),
    *(case for count in CONNECTIONS for case in cases_of_connections(count)),
]
# Besides these pairs, each size is compared with its tenth.
COMPARED_WITH = {"hot_loop": "hot_loop_xbatch", "stretches_after_spin": "stretches",
                 "unused_code": "unused_code_no_stalls"}
# The tables of results/programs.md: each case, and what its program does.
PUBLISHED = {
    "work": {"busy_loop": "works until another thread's timer expires",
             "calibration": "enlarges a loop until it takes a microsecond",
             "hot_loop": "runs a hot loop in Java",
             "stretches": "computes between short sleeps",
             "stretches_after_spin": "does the same after one spin loop",
             "busy_worker": "spins in five Python threads until they are stopped"},
    "hunts": {"unused_code": "links Go's `net/http`",
              "unused_code_no_stalls": "does the same, and runs without stalls",
              "go_http": "tests an HTTP server in Go",
              "pytest_threads": "tests threads with pytest"},
    "growth": {"threads_300": "starts 300 threads that meet and sleep",
               "threads_3000": "starts 3,000 such threads",
               "connections_epoll_800": "serves 800 TCP connections with `epoll`",
               "connections_epoll_8000": "serves 8,000 such connections"}}


def arguments_of(case: Case, folder: Path) -> list[str]:
    """The arguments for Seedbed. Writes the case's scenario into `folder`."""
    if case.scenario:
        path = folder / f"{case.name}.textproto"
        path.write_text('protocol: "servers"\n' + case.scenario.replace("{}", case.command))
        return ["run", str(path), "--seed", "1"]
    seeds = "--seed 1" if case.seeds == 1 else f"--seeds {case.seeds} --workers 1"
    return shlex.split(f"exec {seeds} {case.options} -- {case.command}")


def medians(commands: dict[str, tuple[list[str], Place]], rounds: int,
            limit: float) -> dict[str, Sample]:
    """Runs the commands in turn, so that a change of the machine's load affects all alike."""
    samples: dict[str, list[Sample]] = {name: [] for name in commands}
    for _ in range(rounds):
        for name, (command, place) in commands.items():
            if all(s.status is not None and s.seconds < LONG_SECONDS for s in samples[name]):
                samples[name].append(measure(command, place, limit))
    return {name: sorted(taken, key=lambda sample: sample.seconds)[len(taken) // 2]
            for name, taken in samples.items()}


def ratio(sample: Sample | None, other: Sample | None) -> object:
    """Empty unless both have ended."""
    if sample is None or other is None or sample.status is None or other.status is None:
        return ""
    return sample.seconds / other.seconds


def row_of(case: Case, samples: dict[str, Sample]) -> Row:
    native, present = samples.get("native"), samples["present"]
    verdict = verdict_of(present)
    return [f"`{case.name}`", case.seeds, native.seconds if native else "",
            samples["baseline"].seconds, verdict_of(samples["baseline"]), present.seconds,
            verdict if verdict == case.expected else f"**{verdict}**, not {case.expected}",
            ratio(present, samples["baseline"])]


def comparisons(results: dict[str, dict[str, Sample]]) -> Iterator[Row]:
    for name, samples in results.items():
        other = COMPARED_WITH.get(name, name.removesuffix("0"))
        if other != name and other in results:
            yield [f"`{name}`", f"`{other}`",
                   *(ratio(samples.get(column), results[other].get(column))
                     for column in ("native", "baseline", "present"))]


def compare(builds: dict[str, Path], pattern: str, scratch: Path, *, rounds: int,
            limit: float) -> bool:
    """Prints the tables. `builds` has "baseline" and "present". True if all verdicts are right."""
    cases = [case for case in CASES if re.search(pattern, case.name)]
    if not cases:
        raise MeasurementError(f"no case matches; they are {', '.join(c.name for c in CASES)}")
    folder = Path(shutil.copytree(ROOT / "tests/commands/bench/programs", scratch / "programs"))
    results, rows, unbuilt = {}, [], []
    for case in cases:
        print(f"  {case.name}", file=sys.stderr)
        if subprocess.run(case.build, shell=True, cwd=folder, stdout=sys.stderr).returncode != 0:
            unbuilt.append(case.name)
            continue
        lines = {name: [str(path), *arguments_of(case, folder)] for name, path in builds.items()}
        if case.runs_natively:
            lines["native"] = shlex.split(case.command)
        commands = {name: (line, place_in(folder, scratch / name)) for name, line in lines.items()}
        results[case.name] = medians(commands, rounds, limit)
        rows.append(row_of(case, results[case.name]))
    print(table(["case", "seeds", "native", "baseline", "verdict", "present", "verdict",
                 "present / baseline"], rows,
                "Core-seconds of one native run, and of the whole command of Seedbed:"))
    if compared := list(comparisons(results)):
        print("\n" + table(["case", "divided by", "native", "baseline", "present"], compared))
    if unbuilt:
        raise MeasurementError(f"could not be built: {', '.join(unbuilt)}")
    return all(verdict_of(results[case.name]["present"]) == case.expected for case in cases)


def published_row(case: Case, description: str, folder: Path, rounds: int) -> Row:
    run("sh", "-c", case.build, cwd=folder)
    lines = {"native": shlex.split(case.command),
             "present": [str(SEEDBED), *arguments_of(case, folder)]}
    samples = medians({name: (line, place_in(folder, folder.parent / name))
                       for name, line in lines.items()}, rounds, limit=60)
    if (verdict := verdict_of(samples["present"])) != case.expected:
        raise MeasurementError(f"{case.name}: {verdict}, not {case.expected}")
    return [f"`{case.name}`", description, case.seeds,
            *(float(f"{sample.seconds:.2g}") for sample in samples.values())]


def computing(options: Options) -> None:
    cases = {case.name: case for case in CASES}
    with tempfile.TemporaryDirectory() as scratch:
        folder = Path(shutil.copytree(ROOT / "tests/commands/bench/programs",
                                      Path(scratch) / "programs"))
        for block, descriptions in PUBLISHED.items():
            rows = [published_row(cases[name], description, folder, options.size(1))
                    for name, description in descriptions.items()]
            fill("programs", **{block: table(
                ["case", "the program", "seeds", "one native run", "Seedbed, all seeds"], rows)})
