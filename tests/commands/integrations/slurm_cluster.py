"""A Slurm cluster of one node, in a folder of its own, whose daemons listen on loopback only.

    with SlurmCluster(folder) as cluster:
        subprocess.run(["sbatch", ...], env=cluster.environment)

The programs may be installed, or only unpacked from Debian's packages (tools/dev/setup.sh).
"""

import contextlib
import os
import pwd
import shutil
import socket
import subprocess
import time
from collections.abc import Callable
from pathlib import Path
from unittest import SkipTest

# Nothing takes this long unless it hangs.
PATIENCE_SECONDS = 240

CONFIGURATION = """\
ClusterName=seedbed
SlurmctldHost=localhost(127.0.0.1)
SlurmctldPort={ports[0]}
SlurmdPort={ports[1]}
CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
SlurmUser={user}
SlurmdUser={user}
AuthType=auth/munge
AuthInfo=socket={folder}/munge.socket
PluginDir={plugins}
StateSaveLocation={folder}/state
SlurmdSpoolDir={folder}/spool
SlurmctldPidFile={folder}/slurmctld.pid
SlurmdPidFile={folder}/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
MpiDefault=none
MailProg=/bin/true
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
SchedulerParameters=sched_min_interval=0,batch_sched_delay=0,sched_interval=1
MessageTimeout=60
ReturnToService=2
SlurmdParameters=config_overrides
NodeName=localhost NodeAddr=127.0.0.1 CPUs=4
PartitionName=all Nodes=ALL Default=YES State=UP
"""


def find_program(name: str, package: str) -> Path:
    path = f"{os.environ['PATH']}:/usr/sbin"
    found = shutil.which(name, path=path) or shutil.which(f"{name}-wlm", path=path)
    if found is None:
        raise SkipTest(f"package {package} is not installed")
    return Path(found).resolve()


def free_ports() -> list[int]:
    with socket.socket() as first, socket.socket() as second:
        for one in (first, second):
            one.bind(("127.0.0.1", 0))
        return [one.getsockname()[1] for one in (first, second)]


class SlurmCluster:
    def __init__(self, folder: Path) -> None:
        """Raises SkipTest if Slurm cannot run here."""
        self.folder = folder
        self.daemons: list[subprocess.Popen[bytes]] = []
        self.programs = {
            name: find_program(name, package)
            for name, package in [
                ("munged", "munge"),
                ("sbatch", "slurm-client"),
                ("slurmctld", "slurmctld"),
                ("slurmd", "slurmd"),
                ("slurmstepd", "slurmd"),
            ]
        }
        prefix = self.programs["slurmd"].parent.parent
        self.plugins = next(prefix.glob("lib/*/slurm-wlm"), None)
        if self.plugins is None:
            raise SkipTest("package slurm-wlm-basic-plugins is not installed")
        if Path("/proc/self/setgroups").read_text().strip() == "deny":
            raise SkipTest("Slurm cannot set the groups of a job in this user namespace")
        # No setting of a real cluster may reach the clients.
        self.environment = {
            name: value
            for name, value in os.environ.items()
            if not name.startswith(("SLURM", "SBATCH", "SQUEUE", "SINFO", "SCANCEL"))
        }
        self.environment["SLURM_CONF"] = str(folder / "slurm.conf")
        self.environment["LD_LIBRARY_PATH"] = str(self.plugins)

    def __enter__(self) -> "SlurmCluster":
        try:
            self._start()
        except BaseException:
            self._stop()
            raise
        return self

    def __exit__(self, *_: object) -> None:
        try:
            for job in self.output("squeue", "--noheader", "--format=%F").split():
                self.output("scancel", job)
            self.wait_for_jobs()
        finally:
            self._stop()

    def output(self, *command: str) -> str:
        """Raises CalledProcessError if the command fails."""
        return subprocess.check_output(command, env=self.environment, text=True).strip()

    def wait_for_jobs(self) -> None:
        self.wait_until(lambda: not self.output("squeue", "--noheader"), "the jobs end")

    def wait_until(self, condition: Callable[[], object], what: str) -> None:
        deadline = time.monotonic() + PATIENCE_SECONDS
        while not condition():
            if time.monotonic() > deadline or any(one.poll() is not None for one in self.daemons):
                logs = [log.read_text()[-2000:] for log in sorted(self.folder.glob("*.log"))]
                raise TimeoutError("\n".join([f"waited in vain until {what}", *logs]))
            time.sleep(0.2)

    def _start(self) -> None:
        folder = self.folder
        for name in ("state", "spool"):
            (folder / name).mkdir(parents=True)
        key = folder / "munge.key"
        key.touch(0o600)
        key.write_bytes(os.urandom(128))
        user = pwd.getpwuid(os.getuid()).pw_name
        (folder / "slurm.conf").write_text(
            CONFIGURATION.format(ports=free_ports(), user=user, folder=folder, plugins=self.plugins)
        )
        # Slurm starts slurmstepd with an environment of its own.
        stepd = folder / "slurmstepd"
        stepd.write_text(
            f"#!/bin/sh\nLD_LIBRARY_PATH='{self.plugins}' exec '{self.programs['slurmstepd']}'\n"
        )
        stepd.chmod(0o700)
        try:
            # Without --force, munged refuses a socket that other users cannot reach.
            files = [f"--{name}-file={folder}/munge.{name}" for name in ("key", "pid", "seed")]
            self._spawn("munged", "-F", "--force", f"--socket={folder}/munge.socket", *files)
            self.wait_until((folder / "munge.socket").exists, "munged listens")
            self._spawn("slurmctld", "-D")
            self._spawn("slurmd", "-D", "-N", "localhost", "-d", str(stepd))
            self.wait_until(self._is_idle, "the node is idle")
            trial = folder / "trial.out"
            self.output("sbatch", f"--output={trial}", "--wrap=echo ran")
            self.wait_for_jobs()
            self.wait_until(lambda: trial.exists() and "ran" in trial.read_text(), "a job has run")
        except TimeoutError as error:
            raise SkipTest(f"Slurm does not run here: {error}") from None

    def _is_idle(self) -> bool:
        with contextlib.suppress(subprocess.CalledProcessError):
            return self.output("sinfo", "--noheader", "--format=%T") == "idle"
        return False

    def _spawn(self, name: str, *arguments: str) -> None:
        with (self.folder / f"{name}.log").open("w") as log:
            command = [str(self.programs[name]), *arguments]
            self.daemons.append(
                subprocess.Popen(command, env=self.environment, stdout=log, stderr=log)
            )

    def _stop(self) -> None:
        for daemon in reversed(self.daemons):
            daemon.terminate()
            try:
                daemon.wait(30)
            except subprocess.TimeoutExpired:
                daemon.kill()
                daemon.wait()
