"""licenses.py TOOLCHAIN PREFIX: writes PREFIX/share/doc/seedbed/licenses, with an index.

It covers each library in PREFIX/lib/seedbed and what is compiled into the command, and fails if
one of them has no licence.
"""

import json
import re
import sys
from pathlib import Path
from typing import Any

Package = dict[str, Any]  # a record of the toolchain's conda-meta

WEB = Path(__file__).resolve().parents[3] / "web"
# Libraries of headers, the static libarchive, and the start-up code of glibc.
COMPILED_IN = {"cli11", "libarchive", "libboost-headers", "nlohmann_json", "sysroot_linux-64"}


def declared_licenses(package: Package) -> Path:
    return Path(package["extracted_package_dir"], "info/licenses")


def license_text(name: str, packages: dict[str, Package], toolchain: Path) -> str:
    if name == "libsqlite":  # in the public domain, as the head of its header says
        return (toolchain / "include/sqlite3.h").read_text("utf-8").split("*****")[0]
    package = packages[name]
    files = sorted(path for path in declared_licenses(package).rglob("*") if path.is_file())
    files += [toolchain / path for path in package["files"] if "share/licenses/" in path]
    if not files:
        sys.exit(f"the package {name} has no licence file")
    # GCC's exception and the LGPL of elfutils are additions to the GPL.
    if package["license"].startswith(("GPL-3.0", "LGPL-3.0")):
        files.append(declared_licenses(packages["binutils_impl_linux-64"]) / "COPYING3")
    return "\n\n".join(file.read_text("utf-8", "replace") for file in files)


def package_of(library: Path, packages: dict[str, Package]) -> str:
    for name, package in packages.items():
        if f"lib/{library.name}" in package["files"]:
            return name
    sys.exit(f"{library.name} is not from a package of the toolchain, so its licence is unknown")


def license_of_zydis(toolchain: Path) -> str:
    """The comment that begins its header. tools/dev/release copies Zydis into the toolchain."""
    comment = (toolchain / "include/Zydis/Zydis.h").read_text("utf-8").split("*/")[0]
    return f"Copyright (c) Florian Bernd and Joel Höner\n\n{comment}*/\n"


def license_in_page(name: str) -> str:
    """The licence of a JavaScript library, from the page that the command embeds."""
    page = (WEB / "dist/page.html").read_text("utf-8")
    found = re.search(rf"This page contains {name}:\s*(.*?)(This page contains|-->)", page, re.S)
    if found is None:
        sys.exit(f"web/dist/page.html has no licence of {name}")
    return found[1]


def main(toolchain: Path, prefix: Path) -> None:
    records = [json.loads(path.read_bytes()) for path in toolchain.glob("conda-meta/*.json")]
    packages = {record["name"]: record for record in records}
    libraries = (prefix / "lib/seedbed").iterdir()
    bundled = {package_of(path, packages) for path in libraries if "libZydis." not in path.name}
    folder = prefix / "share/doc/seedbed/licenses"
    folder.mkdir(parents=True)
    index = []
    for name in sorted(bundled | COMPILED_IN):
        (folder / f"{name}.txt").write_text(license_text(name, packages, toolchain), "utf-8")
        index.append("{name} {version} (conda-forge, {build}): {license}".format(**packages[name]))
    (folder / "zydis.txt").write_text(license_of_zydis(toolchain), "utf-8")
    zydis_version = (toolchain / "lib/libZydis.so").resolve().name.removeprefix("libZydis.so.")
    index.append(f"zydis {zydis_version}: MIT")
    for name, version in json.loads((WEB / "package.json").read_bytes())["dependencies"].items():
        (folder / f"{name}.txt").write_text(license_in_page(name), "utf-8")
        index.append(f"{name} {version} (npm)")
    (folder / "INDEX").write_text("\n".join(index) + "\n", "utf-8")


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
