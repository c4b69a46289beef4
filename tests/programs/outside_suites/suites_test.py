"""Runs the tests of CPython or Go under the supervisor.

    SEEDBED_FULL=1 SEEDBED=build/release/bin/seedbed suites_test.py cpython|go [MODULE...]

A test that does not pass is repeated natively, as an unprivileged user in namespaces of its own. If
it passes there, limits.txt must name it. At least 99 % of the tests that pass natively must pass.
"""

import fnmatch
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "harness"))

from harness import IS_FULL_SUITE, SEEDBED

HERE = pathlib.Path(__file__).resolve().parent
SKIPPED = 77
ENVIRONMENT = {"PATH": f"/usr/sbin:/usr/bin:{os.environ['PATH']}", "LANG": "C.UTF-8"}
LIMITS = [line.split()[0] for line in (HERE / "limits.txt").read_text().splitlines()
          if line and not line.startswith("#")]


class CPythonModule:
    PACKAGE = f"libpython3.{sys.version_info.minor}-testsuite"
    NAMES = tuple(f"test_{name}" for name in (
        "asyncio.test_events", "asyncio.test_sendfile", "asyncio.test_sock_lowlevel",
        "asyncio.test_streams", "asyncio.test_subprocess", "epoll", "fcntl", "mmap", "os", "poll",
        "posix", "select", "selectors", "shutil", "signal", "socket", "ssl", "subprocess",
        "tempfile", "threading", "time"))
    IS_INSTALLED = pathlib.Path(os.__file__).with_name("test").joinpath("test_os.py").exists()

    def __init__(self, name, scratch):
        self.directory = scratch
        self.listing = [sys.executable, shutil.copy(HERE / "cpython_module.py", scratch), name]

    def command(self, tests):
        (self.directory / "tests.txt").write_text("\n".join(tests))
        return [*self.listing, str(self.directory / "tests.txt")]


class GoPackage:
    PACKAGE = "golang-go"
    NAMES = ("os", "net", "time", "sync", "os/signal", "os/exec")
    IS_INSTALLED = shutil.which("go") is not None

    def __init__(self, name, scratch):
        self.binary = str(scratch / "package.test")
        subprocess.run(["go", "test", "-c", "-vet=off", "-o", self.binary, name], check=True,
                       cwd=scratch, env={**os.environ, "CGO_ENABLED": "0"})
        root = subprocess.check_output(["go", "env", "GOROOT"], text=True).strip()
        self.directory = pathlib.Path(root, "src", name)
        self.listing = [self.binary, "-test.list=^Test"]

    def command(self, tests):
        return [self.binary, "-test.short", "-test.v", "-test.parallel=1", "-test.timeout=300s",
                f"-test.run=^({'|'.join(tests)})$"]


def natively(command, directory, scratch):
    """Some tests would set the host name or the clock, or use the network."""
    is_root = os.geteuid() == 0
    temporary = tempfile.mkdtemp(dir=scratch)
    os.chmod(temporary, 0o777)
    user = ["--reuid=65534", "--regid=65534", "--clear-groups"] if is_root else []
    return subprocess.run(
        ["unshare", *([] if is_root else ["--map-current-user", "--keep-caps"]), "--net", "--uts",
         "--ipc", "--pid", "--mount-proc", "--kill-child", "sh", "-c", 'ip link set lo up && "$@"',
         "sh", "setpriv", *user, "--inh-caps=-all", "timeout", "600", *command],
        cwd=directory, env={**ENVIRONMENT, "TMPDIR": temporary, "HOME": temporary}, check=False,
        stdin=subprocess.DEVNULL, capture_output=True, text=True, errors="replace",
    ).stdout.splitlines()


def simulated(command, directory, scratch):
    (scratch / "start.sh").write_text(f"cd {shlex.quote(str(directory))}\n{shlex.join(command)}\n"
                                      "echo the suite has ended\n")
    (scratch / "s.textproto").write_text(
        'protocol: "servers" options { show_stderr: true step_limit_ms: 10000 }\n'
        'role { name: "s" command: "sh start.sh" env: "TMPDIR=/data" env: "HOME=/tmp" }\n'
        "limits { settle_ms: 900000 }\n")
    with subprocess.Popen([SEEDBED, "run", "s.textproto", "--seed", "1"], cwd=scratch, text=True,
                          env={**ENVIRONMENT, "TMPDIR": str(scratch)}, errors="replace",
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT) as run:
        for line in run.stdout:
            if line.endswith("the suite has ended\n"):
                run.kill()  # it would repeat the seed
            yield re.sub(r"^ *[\d.]+ n1  ", "", line.rstrip())


def results_of(run, module, tests, scratch):
    """Returns each test's verdict and output. A test that ends the program fails."""
    results = {}
    while left := [test for test in tests if test not in results]:
        running, output = None, []
        for line in run(module.command(left), module.directory, scratch):
            output.append(line)
            if found := re.fullmatch(r"=== (?:RUN|CONT) +([^/ ]+)", line):
                running, output = found[1], []
            elif found := re.match(r"--- (\w+): ([^/ ]+)( |$)", line):
                results[found[2]] = found[1], output
        if running is None:
            return dict.fromkeys(left, ("SKIP", output)) | results
        results.setdefault(running, ("FAIL", output))
    return results


def judge(kind, name, scratch):
    """Returns the number of tests that pass, and the names of those that pass only natively."""
    module = kind(name, scratch)
    tests = [line for line in natively(module.listing, module.directory, scratch) if line]
    assert tests, f"{name} lists no tests; are namespaces permitted?"
    ours = results_of(simulated, module, tests, scratch)
    doubtful = [test for test in tests if ours[test][0] != "PASS"]
    native = results_of(natively, module, doubtful, scratch)
    failed = [test for test in doubtful if native[test][0] == "PASS"]
    print(f"{name}: {len(tests) - len(doubtful)} pass, {len(failed)} only natively", flush=True)
    for test in failed:
        verdict, output = ours[test]
        details = [] if is_declared(test) else [line for line in output if "PASS" not in line]
        print(f"  {verdict} {test}", *details[-8:], sep="\n      ", flush=True)
    return len(tests) - len(doubtful), failed


def is_declared(test):
    return any(fnmatch.fnmatchcase(test, pattern) for pattern in LIMITS)


def main():
    kind = {"cpython": CPythonModule, "go": GoPackage}[sys.argv[1]]
    if not IS_FULL_SUITE:
        print("only tools/test --full runs outside suites")
        return SKIPPED
    if not kind.IS_INSTALLED:
        print(f"package {kind.PACKAGE} is not installed")
        return SKIPPED
    passed, failed = 0, []
    for name in sys.argv[2:] or kind.NAMES:
        with tempfile.TemporaryDirectory() as scratch:
            os.chmod(scratch, 0o755)
            count, names = judge(kind, name, pathlib.Path(scratch))
        passed += count
        failed += names
    print(f"{passed} of {passed + len(failed)} pass")
    return 0 if all(map(is_declared, failed)) and passed >= 99 * len(failed) else 1


if __name__ == "__main__":
    sys.exit(main())
