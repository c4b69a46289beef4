"""Keeps real clocks and fixed delays out of the tests in Python, C++ and JavaScript.

It reads code only. The programs that tests simulate, in strings or in files of their own, have
virtual time. Processor time is allowed, and so is a sleep in a loop that polls.
"""

import ast
import re
import unittest
from pathlib import Path

from harness import ROOT

HANG = "a deadline only ends a hang"
# The files that may break the rule, with the reason why their verdicts hold on a slow machine.
EXCEPTIONS = {
    "tests/commands/integrations/clusters_test.py": HANG,
    "tests/commands/integrations/slurm_cluster.py": HANG,
    "tests/commands/redis_cluster/real_clients_test.py":
        "sleeps at least until a key expires, and repeats a failover that has timed out",
    "tests/commands/redis_cluster/servers.py": HANG,
    "tests/commands/regressions/shrink_test.cc": "elapsed time has only lower bounds",
    "tests/engine/core/guard_test.cc": "makes the calls that the guard must catch",
    "tests/programs/data_directory/image_cache_test.py": "waits until a file is old enough",
    "tests/programs/servers/shared_start_test.py": HANG,
    "web/test/play_benchmark.mjs": "is a measurement, which no test runs",
}
PYTHON_CLOCK = re.compile(
    r"(time\.)?(time|monotonic|perf_counter|clock_gettime)(_ns)?|(\w+\.)+(now|utcnow|today)")
CLOCK_OR_DELAY = re.compile(
    r"\b((steady|system|high_resolution)_clock|clock_gettime|gettimeofday|time\((nullptr|NULL)"
    r"|sleep_for|this_thread::sleep_until|usleep|nanosleep"
    r"|(Date|performance)\.now|new Date|hrtime|setTimeout|waitForTimeout)\b")
COMMENT_OR_LITERAL = re.compile(
    r"""//[^\n]*|/\*.*?\*/|\bR"(\w*)\(.*?\)\1"|`(\\.|[^`\\])*`"""
    r"""|"(\\.|[^"\\\n])*"|(?<!\w)'(\\.|[^'\\\n])*'""", re.DOTALL)


def python_findings(node, is_polling=False):
    if isinstance(node, ast.Call):
        name = ast.unparse(node.func)
        if PYTHON_CLOCK.fullmatch(name) or (name in {"time.sleep", "sleep"} and not is_polling):
            yield node.lineno, name
    for child in ast.iter_child_nodes(node):
        yield from python_findings(child, is_polling or isinstance(node, ast.While))


def findings(suffix, text):
    """The line and the name of each clock or delay."""
    if suffix == ".py":
        return list(python_findings(ast.parse(text)))
    code = COMMENT_OR_LITERAL.sub(lambda found: "\n" * found[0].count("\n"), text)
    return [(code.count("\n", 0, found.start()) + 1, found[0])
            for found in CLOCK_OR_DELAY.finditer(code)]


def files_of_tests():
    """The tests, and the modules beside them that those in Python import."""
    files = {file for pattern in ("*_test.py", "conftest.py", "*_test.cc", "*_test.mjs")
             for file in (ROOT / "tests").rglob(pattern)} | set(ROOT.glob("web/test/*.mjs"))
    for test in [file for file in files if file.suffix == ".py"]:
        modules = re.findall(r"^(?:from|import) (\w+)", test.read_text(), re.MULTILINE)
        files.update(filter(Path.exists, (test.with_name(f"{name}.py") for name in modules)))
    # A test's own folder `programs` holds what Seedbed runs in virtual time.
    return sorted(file for file in files if "programs" not in file.relative_to(ROOT).parts[2:])


class RealTime(unittest.TestCase):
    def test_only_the_listed_tests_read_a_clock_or_sleep_for_a_fixed_time(self):
        found = {str(file.relative_to(ROOT)): lines for file in files_of_tests()
                 if (lines := findings(file.suffix, file.read_text()))}
        self.assertEqual({path: found[path] for path in found.keys() - EXCEPTIONS.keys()}, {},
                         "count work, or wait for a condition")
        self.assertEqual(EXCEPTIONS.keys() - found.keys(), set(), "these excuse nothing")

    def test_the_rule_finds_clocks_and_delays(self):
        for suffix, line in [(".py", "time.monotonic()"), (".py", "datetime.date.today()"),
                             (".py", "time.sleep(1)"), (".cc", "f(1'000, time(nullptr), 'a');"),
                             (".cc", "usleep(1);"), (".mjs", "await page.waitForTimeout(9);")]:
            self.assertEqual([number for number, _ in findings(suffix, f"\n{line}")], [2], line)

    def test_the_rule_allows_polling_processor_time_and_simulated_programs(self):
        for suffix, text in [(".py", "while busy(): time.sleep(1)"), (".py", "time.process_time()"),
                             (".py", "run('time.time()')"), (".cc", 'f(R"("\nusleep(1))");'),
                             (".cc", "// steady_clock"), (".mjs", "run(`\nDate.now()`);")]:
            self.assertEqual(findings(suffix, text), [], text)
