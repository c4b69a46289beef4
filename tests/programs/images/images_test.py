"""Roles in container images, through the command line.

Under root, Seedbed runs as the user 65534. Its PATH has only the test's own tools.
"""

import concurrent.futures
import gzip
import json
import os
import pathlib
import random
import shutil
import subprocess
import textwrap
import unittest

from builder import (
    archive,
    configuration,
    digest,
    entry,
    folder,
    hard_link,
    host_programs,
    layout,
    program,
    saved,
    symlink,
    tar,
)
from harness import FOUND, PASS, REFUSED, SEEDBED, SeedbedTest, slow

NOBODY = 65534
AS_USER = {"user": NOBODY, "group": NOBODY, "extra_groups": []} if os.getuid() == 0 else {}
USERS = tar(entry("etc/passwd", "root:x:0:0::/root:/bin/sh\nann:x:70:71::/home/ann:/bin/sh\n"),
            entry("etc/group", "staff:x:71:\nmail:x:8:bob,ann\n"))
SLOW_COUNTER = "i=0; while :; do i=$((i+1)); echo $i >/data/n; sleep 0.5; done"
CLIENT = """#!/bin/sh
record() { echo "$1" >>"$SEEDBED_RECORDS"; }
while record '{"type": "turn"}' && read -r turn; do
  record '{"type": "invoke", "id": 1, "f": "read"}'
  record '{"type": "ok", "id": 1}'
  record '{"type": "assert", "kind": "always", "name": "runs", "holds": true}'
done
"""


def base():
    return host_programs("sh", "cat", "id", "ls", "readlink", "rm", "sleep")


class Case(SeedbedTest):
    program = "seedbed"

    def setUp(self):
        super().setUp()
        self.folder.chmod(0o777)
        self.cache = self.folder / "cache/seedbed/images"
        self.variables = {"PATH": str(self.folder / "tools"), "OF_HOST": "yes",
                          "XDG_CACHE_HOME": str(self.folder / "cache")}
        # The user may be unable to reach the program by its path.
        file = self.enterContext(open(SEEDBED, "rb")).fileno()
        self.process_options = {"executable": f"/proc/self/fd/{file}", "pass_fds": [file],
                                "errors": "replace", **AS_USER}

    def write(self, name, *parts, mode=0o755):
        return super().write(name, *parts, mode=mode)

    def write_image(self, *layers, **settings):
        self.write("image", archive(saved(layers, **settings)))

    def write_tool(self, name, cases):
        self.write(f"tools/{name}", f"""\
            #!/bin/sh
            echo {name} "$@" >>{self.folder}/calls
            case $1 in {cases} esac
            """)

    def write_scenario(self, role="", service="", rest="faults { end_ms: 500 }"):
        self.write("s.textproto", f"""
            protocol: "servers"
            role {{ name: "app" {role} }}
            options {{ check_health: true service {{ role: "app" image: "image" {service} }} }}
            limits {{ settle_ms: 3000 settle_early: true }}
            {rest}
            """)

    def printed(self, file="s.textproto"):
        """The lines that n1 prints."""
        ran = self.start("run", file, "--seed", "1", "--set", "options.show_stderr=true", code=PASS)
        lines = [line.split(" n1  ", 1)[1] for line in ran.stderr.splitlines() if " n1  " in line]
        return [line for line in lines if not line.startswith("(")]

    def output_of(self, script, *layers, role="", service="", **settings):
        self.write_image(base(), *layers, Cmd=["sh", "-c", script], **settings)
        self.write_scenario(role, service)
        return self.printed()

    def assert_refused(self, text, file="s.textproto"):
        self.assertIn(text, self.start("run", file, code=REFUSED).stderr)


class Runs(Case):
    def test_a_role_has_the_user_variables_and_directory_of_its_image(self):
        script = 'id; echo "$HOME $A $B <$OF_HOST> $HOSTNAME"; pwd; ls -m /; readlink /proc/$$/exe'
        self.assertEqual(
            self.output_of(script, USERS, role='env: "B=role"', User="ann", WorkingDir="/srv/a",
                           Env=["A={x}", "B=image"])[:3],
            ["uid=70(ann) gid=71(staff) groups=71(staff),8(mail)", "/home/ann {x} role <> n1",
             "/srv/a"])
        listing, executable = self.printed()[3:]
        self.assertRegex(listing, r"^bin, data, dev, etc, lib.*, proc, srv, sys")
        self.assertEqual(executable, "/bin/sh")

    def test_a_command_replaces_the_images_and_follows_its_entry_point(self):
        layer = tar(program("opt/enter", '#!/opt/shell -e\necho "$0 $# $*"'),
                    symlink("opt/shell", "/bin/sh"))
        self.write_image(base(), layer, Entrypoint=["enter", "it's"], Cmd=["", "b c"],
                         Env=["PATH=/opt"])
        for role, service, expected in [
                ("", "", "/opt/enter 3 it's  b c"),
                ('command: "{name}"', "", "/opt/enter 2 it's n1"),
                ("", 'entrypoint: ["enter", "other"]', "/opt/enter 1 other"),
                ('command: "enter alone"', 'entrypoint: ""', "/opt/enter 1 alone")]:
            self.write_scenario(role, service)
            self.assertEqual(self.printed(), [expected])

    def test_owners_and_modes_apply_and_changes_are_private(self):
        layer = tar(entry("secret", "x", mode=0o600), folder("own", uid=70),
                    entry("own/a", "old\n", uid=70), entry("own/b", uid=70))
        script = ("cat /secret 2>/dev/null || echo closed; echo new >>/own/a; rm /own/b;"
                  "cat /own/*; cat /own/a >/data/a; ls /data /proc/seedbed/seedbed.py")
        expected = ["closed", "old", "new", "/proc/seedbed/seedbed.py", "/data:", "a"]
        self.assertEqual(self.output_of(script, layer, service='user: "70:5"'), expected)
        self.assertEqual(self.printed(), expected)

    def run_compiled(self, compiler, *flags, loader):
        """The program names a loader that the host lacks."""
        self.write("main.c", """
            #include <stdio.h>
            #include <stdlib.h>
            static char zeros[100000];
            int deep(int n) { volatile char a[1000] = {1}; return n ? deep(n - 1) + a[0] : 0; }
            int main(int count, char** words) {
              for (int i = 0; i < 2500; ++i) if (!malloc(60000)) return 1;
              printf("%s %d %d\\n", words[0], zeros[count] + zeros[99999], deep(4000));
            }""")
        subprocess.run([compiler, "main.c", "-Wl,--dynamic-linker=/own/ld.so", *flags],
                       cwd=self.folder, check=True)
        layer = tar(program("bin/main", (self.folder / "a.out").read_bytes()),
                    program("own/ld.so", pathlib.Path(loader).read_bytes()))
        self.assertEqual(self.output_of("main && /bin/main", layer),
                         ["main 0 4000", "/bin/main 0 4000"])

    def test_a_program_gets_the_glibc_loader_of_its_image(self):
        for flags in [("-fpie", "-pie"), ("-no-pie",)]:
            self.run_compiled("gcc", *flags, loader="/lib64/ld-linux-x86-64.so.2")

    @unittest.skipUnless(shutil.which("musl-gcc"), "needs musl-tools")
    def test_a_program_gets_the_musl_loader_of_its_image(self):
        self.run_compiled("musl-gcc", loader="/lib/ld-musl-x86_64.so.1")

    def test_a_program_of_the_host_is_absent(self):
        self.write_image(base(), Cmd=["/usr/bin/env"])
        self.write_scenario()
        report = self.one_line(FOUND, "run", "s.textproto")
        self.assertIn("there is no program /usr/bin/env", report)

    def test_a_volume_lies_on_the_disk_and_begins_with_the_files_of_the_image(self):
        script = "cat /var/v/f; echo new >/var/v/f; sync; stat -c %d /data /var/v/f /var; sleep 99"
        self.write_image(base(), host_programs("stat", "sync"), tar(entry("var/v/f", "first\n")),
                         Cmd=["sh", "-c", script], Volumes={"/var/v": {}})
        self.write_scenario(rest='faults { end_ms: 2000 dose { fault: "crash" odds_percent: 100 }}')
        self.assertEqual(self.printed(), ["first", "2", "2", "1", "new", "2", "2", "1"])

    def test_a_hunt_with_a_client_in_an_image_continues_from_snapshots(self):
        self.write_image(base(), tar(program("client", CLIENT)), Cmd=["sh", "-c", SLOW_COUNTER])
        self.write("s.textproto", """
            protocol: "servers"
            role { name: "app" ready: "cat /data/n" }
            role { name: "user" client: true command: "/client" }
            options {
              service { role: "app" image: "image" }
              service { role: "user" image: "image" }
            }
            workload { operations: 6 }
            faults { after_setup: true begin_ms: 300 end_ms: 900 dose { fault: "kill" } }
            limits { progress_ms: 2000 }
            """)
        ran = self.start("hunt", "s.textproto", "--explorer", "auto", "--seeds", "1..6",
                         "--workers", "1", "--store", "none", code=PASS)
        if "built with a sanitizer" not in " ".join(ran.stdout.split()):  # which has no snapshots
            self.assertNotIn("no snapshot", ran.stdout)

    def test_a_reproducer_names_the_digest_and_replay_notices_another(self):
        self.write_image(base(), Cmd=["sh", "-c", "exit 3"])
        self.write_scenario()
        reproducer = self.folder / "run.repro"
        self.seedbed(FOUND, "run", "s.textproto", "--seed", "1", "--record", reproducer)
        old, new = (digest(configuration([base()], Cmd=["sh", "-c", f"exit {n}"])) for n in (3, 4))
        self.assertIn(f'image {{ name: "app" digest: "{old}" }}', reproducer.read_text())
        self.assertNotIn("differ", self.seedbed(FOUND, "replay", reproducer))
        self.write_image(base(), Cmd=["sh", "-c", "exit 4"])
        report = self.start("replay", reproducer).stdout
        self.assertIn("the images of these roles differ: app", report)

    def test_a_bundle_needs_no_image(self):
        self.write_image(base(), Cmd=["sh", "-c", "ls /bin >&2; sleep 1; exit 3"])
        self.write_scenario()
        self.seedbed(FOUND, "run", "s.textproto", "--seed", "1", "--record", "run.repro")
        self.seedbed(PASS, "pack", "run.repro")
        self.write_image(base(), Cmd=["sh", "-c", "exit 4"])
        shutil.rmtree(self.cache)
        self.assertIn("the same run", self.seedbed(FOUND, "replay", "run.bundle"))


class Layers(Case):
    def test_whiteouts_hide_only_the_layers_below(self):
        lower = tar(*(entry(name) for name in ["t/a/gone", "t/a/kept", "t/b/old", "t/c/d/e"]),
                    entry("t/f/below"), entry("t/größe", "linked\n"), symlink("t/l", "a"))
        upper = tar(entry("t/a/.wh.gone"), entry("t/b/new"), entry("t/b/.wh..wh..opq"),
                    entry("t/.wh.c"), entry("./t/f"), hard_link("t/h", "t/größe"), entry("t/l/m"))
        self.assertEqual(self.output_of("cd /t; echo * */*; cat h", lower, upper),
                         ["a b f größe h l a/kept a/m b/new l/kept l/m", "linked"])

    def test_an_opaque_folder_that_replaces_a_link_leaves_its_target(self):
        lower = tar(entry("t/real/kept"), symlink("t/link", "real"))
        upper = tar(folder("t/link"), entry("t/link/.wh..wh..opq"), entry("t/link/new"))
        self.assertEqual(self.output_of("cd /t; echo */*", lower, upper), ["link/new real/kept"])

    def test_the_first_entry_of_an_index_that_fits_is_taken(self):
        files = layout([base()], Cmd=["sh", "-c", "echo first"])
        entries = json.loads(files["index.json"])["manifests"]
        variant = {"digest": "sha256:" + "0" * 64,
                   "platform": {"os": "linux", "architecture": "amd64", "variant": "v3"}}
        files["index.json"] = json.dumps({"manifests": [*entries, variant]}).encode()
        self.write("image", archive(files))
        self.write_scenario()
        self.assertEqual(self.printed(), ["first"])

    def test_all_formats_give_the_same_files(self):
        def zstd(data):
            return subprocess.run(["zstd"], input=data, capture_output=True, check=True).stdout

        def quick_gzip(data):
            return gzip.compress(data, 1)

        layers, settings = [base(), tar(), tar(entry("a", "text"))], {"Cmd": ["cat", "/a"]}
        self.write_scenario()
        images = [quick_gzip(archive(saved(layers, **settings))),
                  archive(layout(layers, zstd if shutil.which("zstd") else bytes, **settings))]
        for image in images:
            self.write("image", image)
            self.assertEqual(self.printed(), ["text"])
            shutil.rmtree(self.cache)
        (self.folder / "image").unlink()
        for name, content in layout(layers, quick_gzip, **settings).items():
            self.write(f"image/{name}", content)
        self.assertEqual(self.printed(), ["text"])

    def test_parallel_processes_share_the_cache_and_later_ones_read_no_layer(self):
        files = saved([base()], Cmd=["sh", "-c", "echo ran"])
        self.write("image", archive(files))
        self.write_scenario()
        with concurrent.futures.ThreadPoolExecutor() as pool:
            self.assertEqual(list(pool.map(self.printed, ["s.textproto"] * 4)), [["ran"]] * 4)
        self.assertEqual([path.name for path in self.cache.iterdir()],
                         [digest(base()).replace("sha256:", "layer-")])
        del files["0/layer.tar"]
        self.write("image", archive(files))
        self.assertEqual(self.printed(), ["ran"])

    def test_absolute_paths_and_links_stay_within_the_image(self):
        outside = self.folder / "outside"
        self.write("outside/host", "of the host")
        outside.chmod(0o777)
        layer = tar(entry(f"{outside}/a"), symlink("out", str(outside)), entry("out/b"),
                    symlink("up", "../" * 20 + str(outside)), entry("up/c"), entry("out/.wh.host"))
        self.assertEqual(self.output_of("cd /out; echo *", layer), ["a b c"])
        self.assertEqual([path.name for path in outside.iterdir()], ["host"])
        self.assertFalse(any(path.is_symlink() for path in self.cache.rglob("*")))


class Refusals(Case):
    def setUp(self):
        super().setUp()
        self.write_scenario()

    def test_entries_that_lead_outside_are_refused(self):
        self.write("host", "of the host")
        for entries, text in [
                ([entry("../../../../escaped")], "has '..' in its path"),
                ([hard_link("a", str(self.folder / "host"))], "a hard link to no file"),
                ([hard_link("a", "../../../../host")], "has '..' in its path"),
                ([symlink("a", "a"), entry("a/b")], "too many links"),
                ([entry("a"), entry("a/b")], "lies below a file"),
                ([entry(".")], "replaces the root")]:
            self.write_image(tar(*entries), Cmd=["a"])
            self.assert_refused(text)
        self.assertEqual(list(self.folder.rglob("escaped")), [])
        self.assertEqual((self.folder / "host").stat().st_nlink, 1)

    def test_content_must_have_its_digest(self):
        files = saved([tar(entry("a", "1"))], Cmd=["a"])
        self.write("image", archive(files | {"0/layer.tar": tar(entry("a", "2"))}))
        self.assert_refused("its content has the digest " + digest(tar(entry("a", "2"))))
        self.assertEqual(list(self.cache.iterdir()), [])
        name = json.loads(files["manifest.json"])[0]["Config"]
        self.write("image", archive(files | {name: files[name] + b" "}))
        self.assert_refused("has the digest")

    def test_a_large_image_is_refused_before_it_is_unpacked(self):
        self.write_image(entry("large", size=9 << 30)[0].tobuf(), Cmd=["a"])
        self.assert_refused("exceed 8 GiB")
        self.write_image(*[tar()] * 129, Cmd=["a"])
        self.assert_refused("more than 128 layers")

    def test_mistakes_are_named_with_the_line(self):
        self.assert_refused("s.textproto:3")
        self.write("image", "no archive")
        self.assert_refused("cannot be read")
        self.write_image(architecture="arm64")
        self.assert_refused("not for linux/amd64")
        self.write_image()
        self.assert_refused("neither the role nor its image has a command")
        self.write("image", archive({"manifest.json": '[{"Config": "../s.textproto"}]'}))
        self.assert_refused("outside of it")
        self.write("image", archive({"index.json": "[" * 500_000 + "]" * 500_000}))
        self.assert_refused("a digest is not")
        self.write_image(USERS, Cmd=["a"])
        for service, text in [('user: "bob"', 'has no user "bob"'),
                              ('mount { source: "gone" target: "/a" }', "gone to mount"),
                              ('mount { source: "." target: "/proc/a" }', "mounted at /proc/a")]:
            self.write_scenario(service=service)
            self.assert_refused(text)

    def test_mutated_images_are_refused_or_run(self):
        draw = random.Random(1)

        def mutated(data, end):
            data = bytearray(data)
            for _ in range(draw.randint(1, 3)):
                data[draw.randrange(min(end, len(data)))] = draw.choice(b'\0./"[{:,019a\xff')
            return bytes(data)

        def name():
            return "/".join(draw.choices(["a", "b", ".", "", ".wh.a", ".wh..wh..opq", ".wh."],
                                         [9, 9, 2, 2, 2, 1, 1], k=draw.randint(1, 3))) or "a"

        makers = [entry, folder, lambda at: symlink(at, name()), lambda at: hard_link(at, name())]
        for number in range(60):
            layers = [tar(*(draw.choice(makers)(name()) for _ in range(3))) for _ in range(2)]
            if number % 3 == 0:
                layers[0] = mutated(layers[0], 1500)
            files = draw.choice([saved, layout])(layers, Cmd=["/a"], WorkingDir=name())
            if number % 3 == 1:
                last = list(files)[-1]
                files[last] = mutated(files[last], 200)
            self.write("image", archive(files))
            ran = self.start("run", "s.textproto", "--seed", "1")
            self.assertIn(ran.returncode, (FOUND, REFUSED), ran.stdout + ran.stderr)


@slow
class Compose(Case):
    NO_FAULTS = "x-seedbed: {faults: {end_ms: 600, dose: []}}\n"

    def test_a_service_runs_in_its_archive_with_its_mounts(self):
        self.write_image(base(), USERS, tar(entry("app/hidden"), entry("app/modules/m")),
                         Entrypoint=["absent"], Cmd=["absent"])
        self.write("code/main", "echo $A; id -u; echo * modules/*; cat /etc/a/b; echo x >main")
        self.write("b.conf", "mounted")
        self.write("compose.yaml", self.NO_FAULTS + textwrap.dedent("""
            services:
              app:
                build: .
                x-seedbed: {image: image}
                entrypoint: [sh, main]
                environment: {A: "{a}"}
                user: ann
                working_dir: /app
                volumes: [./code:/app, /app/modules, ./b.conf:/etc/a/b:ro]
            """))
        self.assertEqual(self.printed("compose.yaml"),
                         ["{a}", "70", "main modules modules/m", "mounted"])
        self.assertIn("echo", (self.folder / "code/main").read_text())

    def test_the_health_check_and_the_stop_signal_of_an_image_count(self):
        main = "trap 'echo got QUIT; exit 0' QUIT; while :; do sleep 1; done"
        project = """
            services:
              app: {x-seedbed: {image: image}}
              web:
                x-seedbed: {image: image}
                command: sleep 1000
                healthcheck: {disable: true}
                depends_on: {app: {condition: service_healthy}}
            x-seedbed:
              faults: {end_ms: 3000, dose: {fault: graceful_stop, role: app, odds_percent: 100}}
            """
        self.write("compose.yaml", project)
        self.write_image(base(), Cmd=["sh", "-c", main], StopSignal="SIGQUIT",
                         Healthcheck={"Test": ["CMD-SHELL", "sleep 2"]})
        self.assertEqual(self.printed("compose.yaml"), ["got QUIT"])
        self.write_image(base(), Cmd=["sh", "-c", main.replace("' QUIT", "' 37")],
                         StopSignal="SIGRTMIN+3", Healthcheck={"Test": ["CMD", "sleep", "2"]})
        self.assertEqual(self.printed("compose.yaml"), ["got QUIT"])
        self.write_image(base(), Cmd=["sh", "-c", main],
                         Healthcheck={"Test": ["CMD", "sleep", "2"], "Timeout": 10**9})
        self.assertIn("its timeout is 1000 ms",
                      " ".join(self.start("run", "compose.yaml").stdout.split()))
        self.write_image(base(), Cmd=["sh", "-c", main])
        self.assertIn("has no health check",
                      " ".join(self.start("run", "compose.yaml").stdout.split()))

    def test_the_start_period_of_an_image_lengthens_the_set_up(self):
        self.write("compose.yaml", """
            services:
              app: {x-seedbed: {image: image}}
              web:
                x-seedbed: {image: image}
                command: sleep 1000
                healthcheck: {disable: true}
                depends_on: {app: {condition: service_healthy}}
            x-seedbed:
              limits: {setup_ms: 5000}
              faults: {end_ms: 1000, dose: {fault: pause, odds_percent: 100}}
            """)

        def write_image(start_seconds):
            self.write_image(base(), Cmd=["sh", "-c", "sleep 20; echo > /ready; sleep 1000"],
                             Healthcheck={"Test": ["CMD-SHELL", "test -e /ready"],
                                          "StartPeriod": start_seconds * 10**9})

        write_image(30)
        self.seedbed(PASS, "run", "compose.yaml", "--seed", "1")
        write_image(3)
        self.assertIn("plus 3000 ms for the start periods of images",
                      " ".join(self.start("run", "compose.yaml").stdout.split()))

    def test_skopeo_gets_a_digest_without_its_tag_and_may_write_the_other_format(self):
        self.write("image", archive(layout([base()], Cmd=["sh", "-c", "echo fetched"])))
        pinned = "@sha256:" + "1" * 64
        self.write("compose.yaml",
                   self.NO_FAULTS + f"services: {{app: {{image: 'own.invalid:5000/a:1{pinned}'}}}}")
        copy = f"{shutil.which('cp')} {self.folder}/image image.tar"
        self.write_tool("skopeo", f'copy) [ "$3" = oci-archive:image.tar ] && {copy};;')
        self.assertEqual(self.printed("compose.yaml"), ["fetched"])
        self.assertEqual((self.folder / "calls").read_text().splitlines()[-1],
                         f"skopeo copy docker://own.invalid:5000/a{pinned} oci-archive:image.tar")

    def test_a_named_image_is_fetched_once_by_the_first_tool_that_can(self):
        self.write_image(base(), Cmd=["sh", "-c", "echo fetched"])
        self.write("compose.yaml", self.NO_FAULTS + "services: {app: {image: 'own.invalid/a:1'}}")
        self.assert_refused("takes docker, podman or skopeo", "compose.yaml")
        copy = f"{shutil.which('cp')} {self.folder}/image image.tar"
        self.write_tool("docker", "*) echo no daemon >&2; exit 1;;")
        self.assert_refused('exited with status 1: "no daemon"', "compose.yaml")
        known = digest(configuration([base()], Cmd=["sh", "-c", "echo fetched"]))
        for tool, cases, fetch in [
                ("skopeo", f"inspect) echo manifest;; copy) {copy};;",
                 "copy docker://own.invalid/a:1 docker-archive:image.tar"),
                ("podman", f"pull) : >pulled;; image) [ -e pulled ] && echo {known};;"
                           f"save) {copy};;", "save -o image.tar own.invalid/a:1")]:
            shutil.rmtree(self.cache)
            (self.folder / "calls").unlink()
            self.write_tool(tool, cases)
            for _ in range(2):
                self.assertEqual(self.printed("compose.yaml"), ["fetched"])
            calls = (self.folder / "calls").read_text().splitlines()
            self.assertEqual([call for call in calls if "image.tar" in call], [f"{tool} {fetch}"])

    def write_engine(self, name, image_id):
        copy = f"{shutil.which('cp')} {self.folder}/image image.tar"
        self.write_tool(name, f"build) echo sha256:{image_id} >id;; save) {copy};;")

    def test_an_image_is_built_by_the_first_engine_that_works_and_saved_if_it_changed(self):
        self.write("my app/Own", "")
        self.write(".env", "B=it is")
        self.write("compose.yaml", self.NO_FAULTS + textwrap.dedent("""
            services:
              app:
                image: own
                build: {context: my app, dockerfile: Own, target: last, args: [A=1, B, UNSET]}
              worker: {image: own}
            """))
        self.assert_refused("building it takes docker or podman", "compose.yaml")
        self.write_tool("docker", "*) echo no daemon >&2; exit 1;;")
        self.assert_refused('exited with status 1: "no daemon"', "compose.yaml")
        build = (f"podman build --iidfile=id --format=docker --file={self.folder}/my app/Own "
                 f"--target=last --build-arg=A=1 --build-arg=B=it is {self.folder}/my app")
        for version, saves in (("1", 1), ("1", 0), ("2", 1)):
            (self.folder / "calls").unlink()
            self.write_image(base(), Cmd=["sh", "-c", f"echo {version}"])
            self.write_engine("podman", version)
            self.assertEqual(self.printed("compose.yaml"), [version])
            self.assertEqual((self.folder / "calls").read_text().splitlines()[2:],
                             [build] + saves * [f"podman save -o image.tar sha256:{version}"])

    def test_a_hunt_builds_once_if_the_file_prefers_images_to_the_programs_of_the_host(self):
        self.write_image(base())
        self.write_engine("docker", "1")
        self.write("compose.yaml", """
            services: {app: {build: ., command: sleep 99}}
            x-seedbed: {images: true, faults: {end_ms: 600, dose: []}, expect: {gap: only_health}}
            """)
        self.seedbed(PASS, "hunt", "compose.yaml", "--seeds", "1..4", "--workers", "2")
        self.assertEqual((self.folder / "calls").read_text().count("docker build"), 1)

    def test_a_name_cannot_be_an_option_of_the_tool(self):
        self.write("compose.yaml", "services: {app: {image: '--all x'}}")
        self.assert_refused("no name of an image", "compose.yaml")
