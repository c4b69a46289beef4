"""A bundle replays where none of its programs is installed."""

import hashlib
import io
import random
import subprocess
import tarfile

from harness import FOUND, INCONCLUSIVE, PASS, REFUSED, full, quick, slow
from machines import CLOSED, EXEC, PROGRAMS, Case


class BundleCase(Case):
    def pack(self, file, *options):
        """Returns a machine that has only the bundle, as a.bundle, and has replayed it."""
        recorded = self.server.json(FOUND, "replay", file)["trace_hash"]
        report = self.server.json(PASS, "pack", file, "--out", "a.bundle", *options)
        self.assertTrue(report["same_run"] and report["is_recorded_run"], report)
        bare = self.bare_machine("a.bundle")
        replayed = bare.json(FOUND, "replay", "a.bundle")
        self.assertEqual((replayed["trace_hash"], replayed["reproduction"]["outcome"]),
                         (recorded, "same_run"))
        return bare


@slow
class Bundles(BundleCase):
    def test_a_test_in_python_replays_without_python_and_takes_a_fix(self):
        self.record_race()
        bare = self.pack("race.repro")
        self.assertIn("a visit was lost", bare.seedbed(FOUND, "exec", "--replay", "a.bundle").text)
        bare.copy(PROGRAMS / "visits.py")
        bare.edit("visits.py", "count = before + 1", "count += 1")
        fixed = bare.json(None, "replay", "a.bundle", "--overlay", "visits.py")
        self.assertEqual(fixed["verdict"], "pass")
        self.assertIn("have changed: visits.py", fixed["reproduction"]["causes"][0])

    @quick
    def test_a_file_without_content_makes_the_run_inconclusive(self):
        self.server.write("test.sh", "test -f notes; exit 1")
        self.server.write("notes", "private")
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "sh",
                            "test.sh")
        bare = self.pack("a.repro")
        bare.write("test.sh", "read -r line <notes")
        text = bare.seedbed(INCONCLUSIVE, "replay", "a.bundle", "--overlay", ".").text
        self.assertRegex(text, r"lacks the content of \S+/notes")


@slow
class BundlesOfServers(BundleCase):
    @full
    def test_servers_with_a_checker_are_shrunk_and_explained(self):
        self.add_register()
        self.server.write("check.sh", """
            cat >/dev/null
            echo '{"checked": {"the run": 1}, "findings": []}'
            """)
        self.server.edit("kv.textproto", "history", 'checker { command: "sh check.sh" } history')
        bare = self.pack(self.server.keep("kv.textproto", CLOSED), "--include", "/usr/bin/wc")
        self.assertIn("the run", bare.seedbed(FOUND, "replay", "a.bundle", "--json").text)
        bare.seedbed(PASS, "shrink", "a.bundle", "--out", "small.repro", "--time", "1h")
        self.assertEqual(bare.reproduction(FOUND, "small.repro")["outcome"], "same_run")
        self.assertIn("crash", bare.seedbed(PASS, "explain", "small.repro", "--time", "1h").text)
        inside = bare.seedbed(PASS, "replay", "a.bundle", "--inside", "kv", "--", "wc", "/data/log")
        self.assertIn("/data/log", inside.stdout)

    def test_nodes_on_stdin(self):
        self.add_bank()
        self.pack(self.server.keep("bank.textproto"))

    def test_the_debugger_has_the_symbols_of_the_bundle(self):
        self.tool("gdb")
        self.server.write("wait.c", """
            #include <stdio.h>
            #include <unistd.h>
            void wait_for_stock(void) { puts("waiting"); fflush(stdout); sleep(1); }
            int main(void) { wait_for_stock(); return 1; }
            """)
        self.server.run(PASS, self.tool("cc"), "-g", "-o", "wait", "wait.c")
        self.server.write("s.textproto", 'protocol: "servers" role { name: "a" command: "./wait" }')
        self.server.seedbed(PASS, "pack", self.server.keep("s.textproto"), "--out", "a.bundle")
        events = self.server.seedbed(PASS, "show", "a.bundle", "--json").stdout.splitlines()
        event = next(line for line in events if "waiting" in line).split(",")[0].split(":")[1]
        (self.server.folder / "wait").unlink()
        text = self.server.seedbed(PASS, "replay", "a.bundle", "--debug-at", event, "--gdb",
                                   "gdb -batch -ex bt").text
        self.assertRegex(text, r"wait_for_stock \(\) at wait.c:4")


def archive_of(members):
    """`members` are pairs of a name or a TarInfo, and the content."""
    result = io.BytesIO()
    with tarfile.open(fileobj=result, mode="w", format=tarfile.GNU_FORMAT) as archive:
        for name, content in members:
            entry = name if isinstance(name, tarfile.TarInfo) else tarfile.TarInfo(name)
            entry.size = len(content)
            archive.addfile(entry, io.BytesIO(content))
    return result.getvalue()


def bundle_of(layer, format_number=1):
    """The layer needs no compression."""
    digest = "sha256:" + hashlib.sha256(layer).hexdigest()
    head = f"{format_number}\n{digest}\n{digest}\n".encode()
    return archive_of([("seedbed-bundle", head), ("layer.tar.zst", layer)])


@slow
class BadBundles(Case):
    def setUp(self):
        super().setUp()
        self.server.seedbed(FOUND, *EXEC, "--seeds", "1", "--record", "a.repro", "--", "false")
        self.server.seedbed(PASS, "pack", "a.repro")
        self.good = (self.server.folder / "a.bundle").read_bytes()

    def replay(self, content, code=REFUSED):
        (self.server.folder / "b.bundle").write_bytes(content)
        return self.server.seedbed(code, "replay", "b.bundle")

    def members(self):
        with tarfile.open(fileobj=io.BytesIO(self.good)) as outer:
            packed = outer.extractfile("layer.tar.zst").read()
        layer = subprocess.check_output([self.tool("zstd"), "-d"], input=packed)
        with tarfile.open(fileobj=io.BytesIO(layer)) as inner:
            return [(entry.name, inner.extractfile(entry).read()) for entry in inner]

    def test_damage_is_named(self):
        middle = len(self.good) // 2
        for content in (self.good[:middle], self.good[:600],
                        self.good[:middle] + b"damage" + self.good[middle + 6 :]):
            self.assertIn("the bundle b.bundle: ", self.replay(content).text)
        self.assertIn("has the format 2", self.replay(bundle_of(b"", 2)).text)

    def test_an_oversized_file_is_refused_before_it_is_unpacked(self):
        huge = tarfile.TarInfo("index")
        huge.size = 1 << 40
        self.assertRegex(self.replay(bundle_of(huge.tobuf() + bytes(4096))).text, r"\d+ GiB")

    def test_no_name_leads_out_of_the_cache(self):
        link = tarfile.TarInfo("way")
        link.type, link.linkname = tarfile.SYMTYPE, str(self.place)
        for added in ([(f"{self.place}/escaped", b"x")], [(link, b""), ("way/escaped", b"x")],
                      [("../" * 12 + f"{self.place}/escaped", b"x")]):
            replayed = self.replay(bundle_of(archive_of(self.members() + added)), None)
            self.assertIn(replayed.returncode, (FOUND, REFUSED), replayed.text)
            self.assertFalse((self.place / "escaped").exists())

    def test_a_changed_index_never_crashes_the_command(self):
        (name, index), *files = self.members()
        generator = random.Random(1)
        for _ in range(60):
            changed = bytearray(index)
            for _ in range(generator.randint(1, 4)):
                changed[generator.randrange(len(changed))] = generator.randrange(256)
            replayed = self.replay(bundle_of(archive_of([(name, bytes(changed)), *files])), None)
            self.assertIn(replayed.returncode, (0, 1, 2, 4, 5), replayed.text)
