"""Which image runs, and what the cache keeps of it. A script plays the engine."""

import os
import shutil

from builder import digest, entry, tar
from harness import FOUND, PASS, REFUSED, slow
from images_test import Case, base

NO_FAULTS = "x-seedbed: {faults: {end_ms: 500, dose: []}}\n"
MIB = 1 << 20


class WithEngine(Case):
    def setUp(self):
        super().setUp()
        self.write("compose.yaml", NO_FAULTS + "services: {app: {image: shop}}")

    def tag(self, version, *layers, script="cat /version"):
        self.write_image(base(), *layers, tar(entry("version", version)), Cmd=["sh", "-c", script])
        self.write_tool("podman", f"image) echo {version};; build) echo {version} >id;;"
                                  f"save) {shutil.which('cp')} {self.folder}/image image.tar;;")


class Choice(WithEngine):
    def test_a_rebuilt_tag_runs_its_new_code(self):
        for version in "one", "two", "one":
            self.tag(version)
            self.assertEqual(self.printed("compose.yaml"), [version])
        self.assertEqual((self.folder / "calls").read_text().count("podman save"), 2)

    def test_a_program_that_the_host_lacks_runs_in_its_image_if_an_engine_answers(self):
        self.write("compose.yaml",
                   NO_FAULTS + "services: {app: {image: shop, command: cat /version}}")
        self.write_tool("docker", "*) exit 1;;")
        self.assert_refused("the service needs its image (shop)", "compose.yaml")
        self.tag("one")
        self.assertEqual(self.printed("compose.yaml"), ["one"])

    def test_the_flag_is_advised_and_reproducers_remember_it(self):
        self.tag("one", tar(entry("bug")))
        (self.folder / "tools/true").symlink_to(shutil.which("true"))
        self.write("compose.yaml", NO_FAULTS + """services:
            app: {image: shop, command: [/bin/sh, -c, '[ -e /version ] && [ ! -e /bug ]']}""")
        self.assertIn("add --images",
                      self.one_line(FOUND, "run", "compose.yaml"))
        ran = self.start("run", "compose.yaml", "--images", "--record", "a.repro", code=FOUND)
        self.assertIn("compose.yaml --images --seed", ran.stdout)
        self.seedbed(FOUND, "regress", ".")
        self.tag("two")
        self.assertIn("stays fixed", self.seedbed(PASS, "regress", "."))

    def test_a_failed_build_shows_its_lines(self):
        self.write("compose.yaml", "services: {app: {build: .}}")
        self.write_tool("podman", "build) echo STEP 2; echo no module; exit 1;;")
        errors = self.start("run", "compose.yaml", code=REFUSED).stderr
        self.assertIn("\n  STEP 2\n  no module\n", errors)
        self.assertNotIn("x-seedbed", errors)


@slow
class Cache(WithEngine):
    def size(self):
        return sum(file.stat().st_size for file in self.cache.glob("*/*"))

    def has(self, layer):
        return (self.cache / digest(layer).replace("sha256:", "layer-")).exists()

    def run_other_image(self):
        self.assertEqual(self.output_of("echo other"), ["other"])

    def test_an_edit_adds_only_its_layer(self):
        sizes = []
        for version in "123":
            self.tag(version)
            self.printed("compose.yaml")
            sizes.append(self.size())
        self.assertLess(sizes[-1] - sizes[0], 10_000)
        self.assertLess(sizes[0], 1.1 * len(base()))

    def test_what_was_unused_longest_is_dropped_and_can_come_back(self):
        layers = {name: tar(entry(name, bytes(4 * MIB))) for name in "abc"}
        self.variables["SEEDBED_IMAGE_CACHE_MIB"] = str(len(base()) // MIB + 10)
        for name, kept in zip("abacb", ["a", "ab", "ab", "ac", "bc"], strict=True):
            self.tag(name, layers[name])
            self.assertEqual(self.printed("compose.yaml"), [name])
            self.assertEqual("".join(one for one in layers if self.has(layers[one])), kept)

    def test_an_image_that_no_tool_has_any_more_is_kept_and_runs_with_a_warning(self):
        self.variables["SEEDBED_IMAGE_CACHE_MIB"] = "0"
        self.tag("one")
        self.printed("compose.yaml")
        self.write_tool("podman", "image|pull) exit 1;;")
        self.run_other_image()
        self.assertIn("may be out of date", self.start("run", "compose.yaml", code=PASS).stderr)

    def test_what_another_command_uses_is_kept_until_it_ends(self):
        self.variables["SEEDBED_IMAGE_CACHE_MIB"] = "0"
        layer = tar(entry("lines", "a line\n" * 20_000))  # the command waits until they are read
        self.tag("one", layer, script="cat /lines; cat /version")
        with self.spawn("run", "compose.yaml", "--set", "options.show_stderr=true") as user:
            while "a line" not in (user.stderr.readline() or "a line"):
                pass
            self.run_other_image()
            self.assertTrue(self.has(layer))
            self.assertIn("n1  one", user.communicate()[1])
        self.run_other_image()
        self.assertFalse(self.has(layer))

    def test_a_kill_during_the_clean_up_damages_nothing(self):
        self.variables["SEEDBED_IMAGE_CACHE_MIB"] = "0"
        layer = tar(*(entry(f"many/{number}", "x") for number in range(5000)))
        self.run_other_image()
        self.tag("one", layer, script="cat /many/0 /many/4999")
        self.printed("compose.yaml")
        self.write_image(base(), Cmd=["sh"])
        with self.spawn("run", "s.textproto") as cleaner:
            folder = self.cache / digest(layer).replace("sha256:", "layer-")
            while folder.exists() and cleaner.poll() is None:
                os.sched_yield()
            cleaner.kill()
        self.assertFalse(self.has(layer))
        self.tag("one", layer, script="cat /many/0 /many/4999")
        self.assertEqual(self.printed("compose.yaml"), ["xx"])
        self.assertEqual(list(self.cache.glob("unfinished-*")), [])
