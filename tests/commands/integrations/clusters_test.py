"""Hunts in shards: with a real Slurm, a real GNU parallel, and the commands of Kubernetes' pods."""

import os
import re
import shutil
import signal
import subprocess
import time

from harness import ROOT, full
from project import ASSERTION, INTEGRATIONS, ProjectTest, junit_problems, sarif_run, yaml_documents
from slurm_cluster import PATIENCE_SECONDS, SlurmCluster

BANK = "scenarios/bank.textproto"
CALM = str(ROOT / "scenarios/raft/calm.textproto")


class ClusterTest(ProjectTest):
    def expect_report(self, folder, headline, runs):
        """Checks what merge.sh has left in the folder."""
        report = (folder / "hunt.txt").read_text()
        self.assertRegex(report, rf"(?ms)^{headline} .*\b{runs} runs")
        self.assertNotRegex(report, r"(?m)^  missing ")
        found = headline == "FOUND"
        self.assertEqual(len(junit_problems(folder / "hunt.xml")), found)
        self.assertEqual(len(sarif_run(folder / "hunt.sarif")["results"]), found)
        files = sorted(folder.glob("found/*"))
        self.assertEqual([file.suffix for file in files], [".html", ".repro"] * found)
        if found:
            self.assertIn(ASSERTION, self.start("seedbed", "replay", files[1]).stdout)


@full
class Slurm(ClusterTest):
    def submit(self, *arguments):
        """Returns the ids of the array and of the merge."""
        output = self.expect(0, INTEGRATIONS / "slurm/submit.sh", *arguments)
        return re.findall(r"^Job (\d+)", output, re.MULTILINE)

    def test_arrays_are_merged_whatever_happens_to_their_tasks(self):
        cluster = self.enterContext(SlurmCluster(self.place / "slurm"))
        self.environment = cluster.environment | {"PATH": self.environment["PATH"]}
        _, found = self.submit("--time=30", "a hunt", 3, BANK, "--seeds", 9)
        _, passed = self.submit("calm", 2, CALM, "--seeds", 6)
        # The second task of this array is cancelled before it starts.
        array, partial = self.submit("--hold", "partial", 2, CALM, "--seeds", 6)
        cluster.output("scancel", f"{array}_2")
        cluster.output("scontrol", "release", f"{array}_1,{partial}")
        cluster.wait_for_jobs()

        for job, code in [(found, 1), (passed, 0), (partial, 7)]:
            self.assertIn(f" ExitCode={code}:0", cluster.output("scontrol", "show", "job", job))
        self.expect_report(self.project / "a hunt", "FOUND", 9)
        self.expect_report(self.project / "calm", "PASS", 6)
        self.assertIn("shard 2 of 2: in none", (self.project / "partial/hunt.txt").read_text())


# Runs the command in the home folder of a pretended host, and opens no connection. Like sshd, it
# sets SHELL, which GNU parallel uses to start a remote job.
SSH = """\
#!/bin/bash
while [[ $1 == -* ]]; do shift; done
export HOME=${0%/bin/ssh}/$1 SHELL=/bin/bash
shift
if [[ $1 == -- ]]; then shift; fi
cd "$HOME" && exec bash -c "$*"
"""


@full
class Parallel(ClusterTest):
    HUNT = INTEGRATIONS / "parallel/hunt.sh"

    def setUp(self):
        super().setUp()
        for program in ("parallel", "rsync"):
            if shutil.which(program) is None:
                self.skipTest(f"package {program} is not installed")
        self.scenario = "scenarios/it's {} $HOME.textproto"
        shutil.copy(self.project / BANK, self.project / self.scenario)

    def test_shards_on_this_machine(self):
        self.expect(1, self.HUNT, "a {} hunt", 3, self.scenario, "--seeds", 9)
        self.expect_report(self.project / "a {} hunt", "FOUND", 9)
        self.set_bug(False)
        self.expect(0, self.HUNT, "fixed", 2, self.scenario, "--seeds", 12)
        self.expect_report(self.project / "fixed", "PASS", 12)

    def test_a_second_start_completes_the_shard_of_a_host_that_was_down(self):
        ssh = self.place / "bin/ssh"
        ssh.write_text(SSH)
        ssh.chmod(0o755)
        self.environment["PARALLEL_SSH"] = str(ssh)
        # The pretended hosts have the project at different paths, which a program would notice.
        shutil.copy(CALM, self.project / self.scenario)
        self.project = self.project.rename(self.place / "project")
        shutil.copytree(self.project, self.place / "alpha/project")
        hunt = [self.HUNT, "--sshlogin", "alpha,beta,:", "out", 3, self.scenario, "--seeds", 12]
        self.assertIn("shard 2 of 3: in none", self.expect(7, *hunt))

        shutil.copytree(
            self.place / "alpha/project/scenarios", self.place / "beta/project/scenarios"
        )
        self.expect(0, *hunt)
        self.expect_report(self.project / "out", "PASS", 12)
        for host, shard in [("alpha", "shard-1"), ("beta", "shard-2")]:
            shards = (self.place / host).glob("project/out/shard-*")
            self.assertEqual([one.name for one in shards], [shard])
        self.assertIn("earlier hunts have run", (self.project / "out/shard-1/hunt.txt").read_text())

    def test_wrong_arguments_are_named(self):
        for arguments, cause in [
            (["out", "0", BANK], "N is '0'"),
            (["out", "2"], "usage: "),
            (["-S", ":", "/out", "2", BANK], "must be a path below this folder"),
            (["out", "2", "missing.textproto"], "missing.textproto"),
        ]:
            self.assertIn(cause, self.expect(4, self.HUNT, *arguments))


@full
class Kubernetes(ClusterTest):
    """No cluster runs here. Each pod is its container's command, with the paths of this test."""

    def setUp(self):
        super().setUp()
        folder = INTEGRATIONS / "kubernetes"
        _, self.hunt = yaml_documents(folder / "hunt.yaml")
        (self.merge,) = yaml_documents(folder / "merge.yaml")
        (self.place / "integrations").symlink_to(INTEGRATIONS)
        self.results = self.place / "results"

    def pod(self, job, arguments=None, index=None):
        """Returns the command line of one pod."""
        (container,) = job["spec"]["template"]["spec"]["containers"]
        (mount,) = container["volumeMounts"]
        variables = [f"{one['name']}={one.get('value', 1)}" for one in container.get("env", [])]
        if index is not None:
            variables.append(f"JOB_COMPLETION_INDEX={index}")
        command = [
            word.replace("$$", "$")
            .replace("/usr/local/share/seedbed", str(self.place))
            .replace(mount["mountPath"], str(self.results))
            for word in container["command"] + (arguments or container["args"])
        ]
        return ["env", *variables, *command]

    def test_the_pods_run_every_shard_and_the_merge_has_their_findings(self):
        for index in range(self.hunt["spec"]["completions"]):
            self.expect(0, *self.pod(self.hunt, [BANK, "--seeds", "16"], index))
        self.expect(1, *self.pod(self.merge))
        self.expect_report(self.results, "FOUND", 16)

    def test_an_evicted_pod_fails_and_its_shard_counts_as_unfinished(self):
        command = self.pod(self.hunt, [CALM, "--time", "10m"], index=0)
        with subprocess.Popen(
            command, cwd=self.project, env=self.environment, start_new_session=True
        ) as pod:
            try:
                deadline = time.monotonic() + PATIENCE_SECONDS
                store = self.results / "shard-1/hunt.sqlite"
                while not store.exists() and pod.poll() is None and time.monotonic() < deadline:
                    time.sleep(0.05)
                pod.terminate()
                self.assertEqual(pod.wait(PATIENCE_SECONDS), 130)
            finally:
                if pod.poll() is None:
                    os.killpg(pod.pid, signal.SIGKILL)
        self.assertIn("INTERRUPTED", (store.parent / "hunt.txt").read_text())
        self.assertIn("shard 1 of 8: not finished", self.expect(7, *self.pod(self.merge)))
