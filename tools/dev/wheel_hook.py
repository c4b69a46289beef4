"""Adds the command `seedbed` to the wheel that pyproject.toml describes.

The wheel installs bin/seedbed, lib/seedbed and share/seedbed below the environment's prefix, as
`cmake --install` does. The command is built in build/release, as by tools/seedbed, so a clone
compiles it only once.

  SEEDBED_SYSTEMS      all, or none: only what runs the programs of users [all]
  SEEDBED_BUILD_DIR    a finished build, to package instead of compiling
  SEEDBED_RELEASE_DIR  for tools/dev/release: the installation that it has prepared
"""

import os
import platform
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

# These are compiled into the command, so no shared library names their packages.
HEADER_PACKAGES = ["libcli11-dev", "nlohmann-json3-dev", "libboost-context-dev"]
COMMON_LICENSES = Path("/usr/share/common-licenses")
# By value of SEEDBED_SYSTEMS, the suffix of the CMake target and of its components.
SUFFIXES = {"all": "", "none": "_for_programs"}
# Installs or names missing packages, and builds a target. The lock is that of tools/seedbed.
BUILD_SCRIPT = """
root=$1
source "$root/tools/dev/setup.sh"
require_packages "${packages_build[@]}"
exec 9>"$root/build/.lock"
flock 9
build release "$2" 9>&-
"""


class MissingLicenseError(Exception):
    """The argument names a library whose licence is not in a Debian package of this machine."""


class CommandHook(BuildHookInterface):  # type: ignore[type-arg]
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        if sys.platform != "linux":
            sys.exit(
                "seedbed: Seedbed runs only on Linux. Use its development container "
                "(.devcontainer) or a Linux virtual machine. See docs/guide/install.md."
            )
        self.staging = tempfile.TemporaryDirectory(prefix="seedbed-wheel-")
        prefix = Path(self.staging.name)
        if release := os.environ.get("SEEDBED_RELEASE_DIR"):
            shutil.copytree(release, prefix, dirs_exist_ok=True)
            system = "manylinux_2_28"
        else:
            system = install_from_source(Path(self.root), prefix)
        (prefix / "share/seedbed/installed_by_pip").touch()  # for the advice of `seedbed init`
        build_data.update(pure_python=False, tag=f"py3-none-{system}_{platform.machine()}")
        # The command is data too, so that its path to the libraries holds inside the wheel.
        for path in sorted(prefix.rglob("*")):
            if path.is_file():
                build_data["shared_data"][str(path)] = str(path.relative_to(prefix))

    def finalize(self, version: str, build_data: dict[str, Any], artifact_path: str) -> None:
        self.staging.cleanup()


def install_from_source(root: Path, prefix: Path) -> str:
    """Installs the command below `prefix`. Returns the platform tag without the processor."""
    systems = os.environ.get("SEEDBED_SYSTEMS") or "all"
    if systems not in SUFFIXES:
        sys.exit(f"seedbed: SEEDBED_SYSTEMS is '{systems}', and not all or none")
    suffix = SUFFIXES[systems]
    build = finished_build(root, f"seedbed{suffix}")
    install(build, f"command{suffix}", prefix)
    (prefix / f"bin/seedbed{suffix}").rename(prefix / "bin/seedbed")
    # Libraries are bundled only where their licences can be found. Elsewhere the wheel needs
    # this machine's, and the plain tag promises no more.
    libc, libc_version = platform.libc_ver()
    if not shutil.which("dpkg-query") or libc != "glibc":
        return "linux"
    try:
        bundle_libraries(build, f"libraries{suffix}", prefix)
    except MissingLicenseError as error:
        print(f"seedbed: found no licence of {error}, so no library is bundled", file=sys.stderr)
        shutil.rmtree(prefix / "lib")
        return "linux"
    return f"manylinux_{'_'.join(libc_version.split('.')[:2])}"


def finished_build(root: Path, target: str) -> Path:
    """Returns a build directory that has the program `target`."""
    if given := os.environ.get("SEEDBED_BUILD_DIR"):
        if not Path(given).is_absolute() or not Path(given, "bin", target).is_file():
            sys.exit(
                f"seedbed: SEEDBED_BUILD_DIR={given} is not the absolute path of a build "
                f"that has bin/{target}"
            )
        return Path(given)
    command = ["bash", "-c", BUILD_SCRIPT, "seedbed", str(root), target]
    if subprocess.run(command, check=False).returncode != 0:
        sys.exit("seedbed: the command could not be built; the lines above say why")
    return root / "build/release"


def install(build: Path, component: str, prefix: Path) -> None:
    command = ["cmake", "--install", str(build), "--component", component, "--prefix", str(prefix)]
    environment = {name: text for name, text in os.environ.items() if name != "DESTDIR"}
    subprocess.run([*command, "--strip"], stdout=subprocess.DEVNULL, env=environment, check=True)


def bundle_libraries(build: Path, component: str, prefix: Path) -> None:
    """Adds every shared library except the C library, and the licences."""
    install(build, component, prefix)
    libraries = prefix / "lib/seedbed"
    packages = {*HEADER_PACKAGES}
    for library in libraries.iterdir():
        if not library.is_symlink():
            packages.add(package_of(library.name))
    # A wheel holds no symbolic links, so each library takes the name by which it is loaded.
    for link in [path for path in libraries.iterdir() if path.is_symlink()]:
        link.resolve().replace(link)
    licenses = prefix / "share/doc/seedbed/licenses"
    licenses.mkdir(parents=True)
    for package in sorted(packages):
        notice = Path("/usr/share/doc", package, "copyright")
        if not notice.is_file():
            raise MissingLicenseError(package)
        shutil.copyfile(notice, licenses / f"{package}.txt")
        for name in re.findall(r"common-licenses/([\w.-]*\w)", notice.read_text("utf-8")):
            if (COMMON_LICENSES / name).is_file():
                shutil.copyfile(COMMON_LICENSES / name, licenses / f"{name}.txt")


def package_of(library: str) -> str:
    """The Debian package that has the shared library with this file name."""
    command = ["dpkg-query", "--search", f"*/{platform.machine()}-linux-gnu/{library}"]
    found = subprocess.run(command, capture_output=True, text=True, check=False)
    if found.returncode != 0:
        raise MissingLicenseError(library)
    return found.stdout.split(":")[0]
