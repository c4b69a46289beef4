"""Cuts the power of an etcd member that has just applied a snapshot, and counts its keys.

    sudo unshare --mount --net python3 etcd_snapshot_rename.py PATH_OF_ETCD

The third member has its data on ext4 in an image. A copy of the mounted image has what a power cut
would leave. The script exits with 1 if that member then lacks keys.
"""

import base64
import contextlib
import http.client
import json
import os
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

ETCD = os.path.abspath(sys.argv[1])
KEYS = 120
PEERS = {n: f"http://127.0.0.1:2380{n}" for n in (1, 2, 3)}
# These make the leader send a snapshot after few writes. Each version ignores the other's name.
EARLY_SNAPSHOTS = {"ETCD_SNAPSHOT_COUNT": "50", "ETCD_SNAPSHOT_CATCHUP_ENTRIES": "5",
                   "ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES": "5"}


def run(*command: str) -> None:
    subprocess.run(command, check=True)


@contextlib.contextmanager
def mounted(image: str) -> Iterator[None]:
    run("mount", "-o", "loop,X-mount.mkdir", image, "disk3")
    try:
        yield
    finally:
        run("umount", "disk3")


@contextlib.contextmanager
def member(n: int) -> Iterator[None]:
    url = f"http://127.0.0.1:2379{n}"
    command = [ETCD, f"--name={n}", f"--data-dir=disk{n}/etcd", f"--log-outputs={n}.log",
               f"--listen-client-urls={url}", f"--advertise-client-urls={url}",
               f"--listen-peer-urls={PEERS[n]}", f"--initial-advertise-peer-urls={PEERS[n]}",
               "--initial-cluster=" + ",".join(f"{name}={peer}" for name, peer in PEERS.items())]
    with subprocess.Popen(command, env=EARLY_SNAPSHOTS, stderr=subprocess.DEVNULL) as process:
        try:
            yield
        finally:
            process.kill()


def wait_for(attempt: Callable[[], Any]) -> Any:
    deadline = time.monotonic() + 60
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            if result := attempt():
                return result
        time.sleep(0.01)
    raise TimeoutError


def ask(n: int, call: str, **fields: str) -> Any:
    body = {name: base64.b64encode(text.encode()).decode() for name, text in fields.items()}

    def attempt() -> Any:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 23790 + n, 2)) as link:
            link.request("POST", f"/v3/kv/{call}", json.dumps(body))
            response = link.getresponse()
            return response.status == 200 and json.load(response)

    return wait_for(attempt)


def count_keys(n: int) -> int:
    """By a linearizable read."""
    return int(ask(n, "range", key="k", range_end="l").get("count", 0))


run("ip", "link", "set", "lo", "up")
with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder), member(1), member(2):
    Path("before.img").touch()
    run("mkfs.ext4", "-q", "-b", "4096", "before.img", "512M")
    with mounted("before.img"):
        with member(3):
            count_keys(3)
        for number in range(KEYS):
            ask(1, "put", key=f"k{number}")
        with member(3):
            wait_for(lambda: "closed old backend file" in Path("3.log").read_text())
        run("cp", "before.img", "after.img")
    with mounted("after.img"), member(3):
        counts = [count_keys(n) for n in PEERS]
print(f"{KEYS} keys were written, and the members have {counts}")
sys.exit(0 if min(counts) == KEYS else 1)
