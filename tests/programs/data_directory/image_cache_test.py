"""The cache of prepared data directories: docs/reference/data_directory.md."""

import os
import time

from data_directory_test import Case
from harness import slow

MAKE = """cd /data; mkdir d; head -c 8 /dev/urandom >d/random; ln d/random hard; ln -s d soft
truncate -s 1M sparse; echo end >>sparse; chmod 640 sparse; cd "$OLDPWD"
{ cat input; ls folder; [ -e absent ] && echo present; echo "$FLAVOUR"; } >/data/text
"""
SHOW = "cd /data; cat text; ls -lRi --full-time; cksum hard sparse; sleep 99"


@slow
class ImageCache(Case):
    def setUp(self):
        super().setUp()
        self.cache = self.temporary_folder()
        self.variables["XDG_CACHE_HOME"] = str(self.cache)
        (self.folder / "folder").mkdir()
        for name, text in ("make.sh", MAKE), ("show.sh", SHOW), ("input", "first\n"):
            self.write_aged(name, text)
        self.scenario("sh show.sh", """faults { end_ms: 1000 }
            options { data { image { role: "s" command: "sh make.sh" } } }""")

    def write_aged(self, name, text):
        """Returns when the file is old enough for the cache to trust its times."""
        (self.folder / name).write_text(text)
        while time.time() < (self.folder / name).stat().st_ctime + 0.05:
            time.sleep(0.01)

    def stored(self):
        """An image that is made again gets a new inode."""
        return {file: file.stat().st_ino for file in self.cache.glob("seedbed/data/*")}

    def run_and_hash(self):
        return self.output(), self.result["trace_hash"]

    def test_a_second_command_has_the_same_run_without_making_the_image(self):
        first = self.run_and_hash()
        stored = self.stored()
        self.assertEqual(len(stored), 1)
        self.assertEqual(self.run_and_hash(), first)
        self.assertEqual(self.stored(), stored)

    def test_each_input_that_changes_makes_a_new_image(self):
        self.assertEqual(self.output()[0], "first")
        times = (self.folder / "input").stat()
        self.write_aged("input", "other\n")
        os.utime(self.folder / "input", ns=(times.st_atime_ns, times.st_mtime_ns))
        self.assertEqual(self.output()[0], "other")
        for name, line in ("input", "third"), ("folder/entry", "entry"), ("absent", "present"):
            self.write_aged(name, line + "\n")
            self.assertIn(line, self.output())
        self.variables["FLAVOUR"] = "lemon"
        self.assertIn("lemon", self.output())

    def test_a_damaged_or_unusable_cache_changes_no_run(self):
        first = self.run_and_hash()
        (file,) = self.stored()
        whole = file.read_bytes()
        for damaged in whole[:len(whole) // 2], whole.replace(b"first", b"wrong"), b"":
            file.write_bytes(damaged)
            self.assertEqual(self.run_and_hash(), first)
            self.assertEqual(file.read_bytes(), whole)
        file.unlink()
        file.parent.rmdir()
        file.parent.touch()
        self.assertEqual(self.run_and_hash(), first)

    def test_the_oldest_images_are_removed(self):
        folder = self.cache / "seedbed/data"
        folder.mkdir(parents=True)
        for number in range(100):
            (folder / str(number)).touch()
            os.utime(folder / str(number), (number, number))
        self.output()
        self.assertEqual(len(self.stored()), 100)
        self.assertFalse((folder / "0").exists())
