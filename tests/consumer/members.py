"""Checks that public structs only grow at their end, so that initialisers keep their meaning.

    members.py PREFIX            compares an installation with tests/released/members.txt
    members.py PREFIX --write    for a release: writes that file from the installation

Clang says which structs are aggregates, the kind that braces fill member by member. Without Clang,
the script exits with 77.
"""

import re
import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PUBLIC_HEADERS = ROOT / "tools/dev/cmake/public_headers.txt"
RELEASED = ROOT / "tests/released/members.txt"
HEADING = "# Each released struct, with its first members. tests/consumer/members.py checks them."
NODE = re.compile(r"([|` -]*)(\w+) (.*)")


def syntax_tree(source, include):
    return subprocess.run(
        ["clang++", "-std=c++20", "-fsyntax-only", "-w", f"-I{include}", "-Xclang", "-ast-dump",
         "-Xclang", "-ast-dump-filter=seedbed", "-x", "c++", "-"],
        input=source, stdout=subprocess.PIPE, text=True, check=True).stdout


@dataclass
class Scope:
    name: str = ""
    is_public: bool = False  # whether a user can name what is declared in it from here on


def aggregates(tree):
    """The bases and members of each public aggregate in their order, by its full name."""
    found = {}
    scopes = [Scope("::", True)]  # one for each node of the tree that encloses the present one
    for node in filter(None, map(NODE.match, tree.splitlines())):
        indentation, kind, rest = node.groups()
        del scopes[len(indentation) // 2 + 1:]
        outer, scope, words = scopes[-1], Scope(), rest.partition(" '")[0].split()
        if kind == "AccessSpecDecl" and outer.name:
            outer.is_public = words[-1] == "public"
        elif kind == "NamespaceDecl":
            scope = Scope(f"{outer.name}{rest.removesuffix(' nested').split()[-1]}::", True)
        elif kind == "ClassTemplateDecl":
            scope = outer
        elif kind == "CXXRecordDecl" and outer.is_public and words[-1] == "definition":
            scope = Scope(f"{outer.name}{words[-2]}::", words[-3] != "class")
        elif kind == "DefinitionData" and outer.name and "aggregate" in words:
            found[outer.name] = []
        elif kind in ("FieldDecl", "public") and outer.name in found:
            found[outer.name].append(words[-1] if kind == "FieldDecl" else "(base)")
        scopes.append(scope)
    return {name.removeprefix("::seedbed").strip(":"): members
            for name, members in found.items() if members}


def aggregates_of(headers, include):
    return aggregates(syntax_tree("".join(f"#include <{name}>\n" for name in headers), include))


def rows_of(file):
    return [line.split() for line in file.read_text().splitlines() if not line.startswith("#")]


def main():
    if not shutil.which("clang++"):
        print("package clang is not installed")
        return 77
    headers = [re.sub(r"\.proto$", ".pb.h", row[0]) for row in rows_of(PUBLIC_HEADERS) if row]
    present = aggregates_of(headers, Path(sys.argv[1]) / "include/seedbed")
    if sys.argv[2:] == ["--write"]:
        rows = [" ".join([name, *members]) for name, members in sorted(present.items())]
        RELEASED.write_text("\n".join([HEADING, *rows]) + "\n")
    broken = [f"{name} was released as {members}, and now is {present.get(name, 'no aggregate')}"
              for name, *members in rows_of(RELEASED)
              if present.get(name, [])[:len(members)] != members]
    print(*broken, f"{len(broken)} of {len(present)} structs changed before their end", sep="\n")
    return 1 if broken else 0


if __name__ == "__main__":
    sys.exit(main())
