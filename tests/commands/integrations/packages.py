"""Small packages with the layout of a release. Their command prints its path and its verb, and
becomes the program under test. tools/dev/release tests the real packages."""

import shlex
import shutil
import tarfile
import zipfile

from harness import SEEDBED
from project import INTEGRATIONS

METADATA = {
    "METADATA": "Metadata-Version: 2.1\nName: seedbed\nVersion: 1.0\nRequires-Dist: pytest\n",
    "WHEEL": "Wheel-Version: 1.0\nRoot-Is-Purelib: false\nTag: py3-none-any\n",
    "RECORD": "",
}


def make_packages(folder):
    """Returns the paths of a wheel and an archive in `folder`."""
    prefix = folder / "prefix"
    shutil.copytree(INTEGRATIONS, prefix / "share/seedbed/integrations")
    command = prefix / "bin/seedbed"
    command.parent.mkdir()
    program = shlex.quote(SEEDBED)
    command.write_text(f'#!/bin/sh\necho "$0 runs $1"\nexec {program} "$@"\n')
    command.chmod(0o755)

    wheel, archive = folder / "seedbed-1.0-py3-none-any.whl", folder / "seedbed-1.0.tar.gz"
    with zipfile.ZipFile(wheel, "w") as file:
        for path in prefix.rglob("*"):
            file.write(path, f"seedbed-1.0.data/data/{path.relative_to(prefix)}")
        for name, text in METADATA.items():
            file.writestr(f"seedbed-1.0.dist-info/{name}", text)
    with tarfile.open(archive, "w:gz") as file:
        file.add(prefix, "seedbed-1.0")
    shutil.rmtree(prefix)
    return wheel, archive
