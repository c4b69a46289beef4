"""Tests of build/site and of its generator. `tools/dev/site --test` runs them after the build."""

import html
import os
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from urllib.parse import unquote

ROOT = Path(__file__).resolve().parents[2]
SITE = ROOT / "build/site"


def search(query: str) -> list[str]:
    """Returns the pages that a search from disk finds in Chromium, best first."""
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as profile:
        command = [
            "chromium",
            "--headless",
            "--disable-gpu",
            "--disable-background-networking",
            "--disable-component-update",
            "--no-first-run",
            "--host-resolver-rules=MAP * ~NOTFOUND",
            *(["--no-sandbox"] if os.geteuid() == 0 else []),
            f"--user-data-dir={profile}",
            "--virtual-time-budget=10000",
            "--dump-dom",
            f"{(SITE / 'search.html').as_uri()}?q={query}",
        ]
        ran = subprocess.run(command, capture_output=True, text=True, timeout=600)
    assert ran.returncode == 0, ran.stderr
    return re.findall(r'<a href="([^"#]+)[^"]*" data-score=', ran.stdout)


class BuiltSite(unittest.TestCase):
    def test_a_search_for_fsync_leads_first_to_the_data_directory(self) -> None:
        found = search("fsync")
        self.assertEqual(found[:1], ["docs/reference/data_directory.html"], found)

    def test_pages_load_only_files_of_the_site_and_local_links_have_targets(self) -> None:
        references = {
            (str(page.parent), tag, unquote(html.unescape(url)))
            for page in SITE.rglob("*.html")
            for tag, url in re.findall(
                r'<(\w+)[^<>]* (?:href|src)="([^"#?]+)', page.read_text(encoding="utf-8")
            )
        }
        self.assertLessEqual({"a", "img", "link", "script"}, {tag for _, tag, _ in references})
        missing = [
            (folder, url)
            for folder, tag, url in references
            if not (tag == "a" and "://" in url) and not Path(folder, url).is_file()
        ]
        self.assertEqual(missing, [])

    def test_llms_txt_has_a_summary_and_leads_to_the_markdown_of_the_pages(self) -> None:
        text = (SITE / "llms.txt").read_text(encoding="utf-8")
        self.assertRegex(text, r"\A# Seedbed\n\n> Seedbed .+\n\n## ")
        pages = re.findall(r"^- \[.+?\]\((.+?)\): \S", text, re.MULTILINE)
        self.assertLessEqual({"docs/concepts.md", "integrations/skills/seedbed/SKILL.md"}, {*pages})
        for page in pages:
            self.assertEqual((SITE / page).read_bytes(), (ROOT / page).read_bytes(), page)


class Generator(unittest.TestCase):
    def setUp(self) -> None:
        self.clone = Path(self.enterContext(tempfile.TemporaryDirectory()))
        subprocess.run(["git", "init", "--quiet", self.clone], check=True)
        shutil.copytree(ROOT / "tools/dev", self.clone / "tools/dev")
        (self.clone / "build").mkdir()
        (self.clone / "build/site-venv").symlink_to(ROOT / "build/site-venv")
        self.write("docs/README.md", "# Index\n\n## Task\n\n[Results](../results/README.md)")
        self.write("results/README.md", "# Results")
        self.write("results/speed.md", "# Speed\n\n## JUnit's `cases`")

    def write(self, path: str, text: str) -> None:
        (self.clone / path).parent.mkdir(exist_ok=True)
        (self.clone / path).write_text(text + "\n")

    def build(self, readme: str) -> subprocess.CompletedProcess[str]:
        self.write("README.md", "# Start\n\n" + readme)
        return subprocess.run([self.clone / "tools/dev/site"], capture_output=True, text=True)

    def test_linked_sources_are_published_without_ignored_files(self) -> None:
        self.write("sim/env.h", "#include <map>")
        self.write("sim/local.log", "private")
        self.write(".gitignore", "*.log")
        ran = self.build("[a](sim) [b](sim/env.h) [c](results/speed.md#junits-cases) [d](#start)")
        self.assertEqual(ran.returncode, 0, ran.stderr)
        site = self.clone / "build/site"
        self.assertIn('href="source/sim/env.h.html"', (site / "index.html").read_text())
        self.assertIn("#include &lt;map&gt;", (site / "source/sim/env.h.html").read_text())
        self.assertIn('href="sim/env.h.html"', (site / "source/sim.html").read_text())
        self.assertEqual(list(site.rglob("local.log*")), [])

    def test_dead_links_and_an_unlisted_page_fail_the_build(self) -> None:
        self.write("docs/unlisted.md", "# Unlisted")
        ran = self.build(
            "[a](no-page.md) [b](no-file.h) [c](results/speed.md#no-anchor) [d](#no-section) "
            "![e](no-image.png)"
        )
        self.assertEqual(ran.returncode, 1, ran.stderr)
        for name in ["no-page", "no-file", "no-anchor", "no-section", "no-image"]:
            self.assertRegex(ran.stderr, f"README.md.*WARNING.*{name}")
        self.assertRegex(ran.stderr, "unlisted.md.*WARNING")


if __name__ == "__main__":
    unittest.main()
