"""The tidy rule for tools/dev/suite/groups.py: a group declares every file that it uses.

    python3 tests/suite/declarations_test.py [SUITE]

A group uses what its C++ files include, and the paths, scenarios and protocols
that its tests mention.
"""

import re
import sys
import unittest
from functools import cache
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tools/dev"))

from suite.groups import ENGINE, GROUPS, Group, groups_in  # noqa: E402
from suite.tree import git_paths  # noqa: E402

FILES = frozenset(path for path in git_paths("ls-files", "-z", "--cached", "--others",
                                             "--exclude-standard") or [] if (ROOT / path).is_file())
COMMENT = re.compile(r'''^\s*(//|# ).*|^\s*"""[A-Z`](?s:.*?)"""$''', re.MULTILINE)
PATH = re.compile(r"(?<![\w.-])\w+/[\w./-]*\w")
PROTOCOL = re.compile(r"\bprotocol[:=]\W+(\w+)")


@cache
def text_of(path):
    return (ROOT / path).read_text(errors="replace")


@cache
def includes_of(path):
    if not path.endswith((".cc", ".h", ".proto")):
        return set()
    names = re.findall(r'^(?:#include|import) "(.*)"', text_of(path), re.MULTILINE)
    return {name.replace(".pb.h", ".proto") for name in names} & FILES


@cache
def files_by_folder():
    files = {}
    for path in FILES:
        for folder in Path(path).parents:
            files.setdefault(str(folder), set()).add(path)
    return files


def mentions_in(text):
    """What a test names: for each mention, the files of which it uses at least one."""
    code = COMMENT.sub("", text)
    words = PATH.findall(code.replace('" / "', "/"))
    words += [f"protocols/{name}/spec.cc" for name in PROTOCOL.findall(code)]
    named = {path for word in words for path in (word, f"scenarios/{word}.textproto")}
    folders = files_by_folder()
    return {path: folders.get(path, {path}) for path in named if path in FILES or path in folders}


def undeclared_uses(group):
    """Follows the includes through the files of no group too, such as tests/storm.h."""
    unread = [path for path in FILES if group.names(path)]
    seen, findings = set(unread), []
    while unread:
        path = unread.pop()
        for included in includes_of(path) - seen:
            if group.depends_on(included):
                seen.add(included)
                unread.append(included)
            else:
                findings.append(f"{group.name}: {path} includes {included}")
        if path.startswith(group.tests) and not path.endswith(".md"):
            findings += [f"{group.name}: {path} mentions {name}"
                         for name, files in mentions_in(text_of(path)).items()
                         if not any(map(group.depends_on, files))]
    return sorted(findings)


class Tree(unittest.TestCase):
    def test_each_group_declares_what_it_uses(self):
        findings = [finding for group in GROUPS if not group.reads_everything
                    for finding in undeclared_uses(group)]
        self.assertFalse(findings, "\n" + "\n".join(findings))

    def test_each_declared_path_exists(self):
        for group in GROUPS:
            for prefix in (*group.tests, *(p for each in group.sources for p in each.prefixes)):
                self.assertTrue(any(path.startswith(prefix) for path in FILES), prefix)

    def test_each_folder_with_tests_is_in_one_group(self):
        for file in ROOT.glob("tests/*/CMakeLists.txt"):
            folder = f"tests/{file.parent.name}/"
            if re.search(r"_(test|suites)\(", file.read_text()) and folder != "tests/smoke/":
                self.assertTrue(groups_in(folder), f"{folder} is in no group, so it always runs")
                self.assertEqual(sum(folder in group.tests for group in GROUPS), 1, folder)


class Rules(unittest.TestCase):
    def test_an_include_of_an_undeclared_file_is_found(self):
        findings = undeclared_uses(Group("narrow", ("tests/raft/",), (ENGINE,)))
        self.assertIn("narrow: tests/raft/scenario_test.cc includes protocols/raft/spec.h",
                      findings)

    def test_paths_and_scenarios_count_unless_they_stand_in_a_comment(self):
        text = 'run("raft/calm", ROOT / "nodes" / "python/echo.py")\n# as in docs/STYLE.md\n'
        self.assertEqual(set(mentions_in(text)),
                         {"scenarios/raft/calm.textproto", "nodes/python/echo.py"})


if __name__ == "__main__":
    if not FILES:
        print("the sources are not a git clone")
        sys.exit(77)
    unittest.main()
