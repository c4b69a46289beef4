"""bundle.py PREFIX: binds the staged command to the libraries in PREFIX/lib/seedbed.

Seedbed needs a newer libstdc++ than manylinux_2_28 lets a wheel take from the system, so a release
has its own. auditwheel cannot bundle that library: it takes the name libstdc++.so.6, and any
version GLIBCXX_*, for a demand on the system. So the copy gets a private file name, which
auditwheel must then find in the wheel, and its users stop naming versions of it. Demands on glibc
stay as they are. The copy keeps its SONAME, so that a node that is a shared object uses it too.
"""

import sys
from pathlib import Path

import lief  # type: ignore[import-not-found, unused-ignore]

SYSTEM_RUNTIME = "libstdc++.so.6"
PRIVATE_RUNTIME = "libstdc++-seedbed.so.6"


def use_private_runtime(path: Path) -> None:
    binary = lief.ELF.parse(path)
    if binary is None:
        sys.exit(f"{path} is not an ELF file")
    if (needed := binary.get_library(SYSTEM_RUNTIME)) is not None:
        binary.remove_version_requirement(SYSTEM_RUNTIME)
        needed.name = PRIVATE_RUNTIME
        binary.write(path)


def main(prefix: Path) -> None:
    libraries = prefix / "lib/seedbed"
    # A wheel holds no symbolic links, so each library takes the name by which it is loaded.
    for link in [path for path in libraries.iterdir() if path.is_symlink()]:
        link.resolve().replace(link)
    (libraries / SYSTEM_RUNTIME).rename(libraries / PRIVATE_RUNTIME)
    for path in [prefix / "bin/seedbed", *libraries.iterdir()]:
        use_private_runtime(path)


if __name__ == "__main__":
    main(Path(sys.argv[1]))
