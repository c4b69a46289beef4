"""Starts one ZooKeeper server on loopback, and changes `/` and a child of it in one transaction."""

import socket
import subprocess
import tempfile
from pathlib import Path

from kazoo.client import KazooClient

with tempfile.TemporaryDirectory() as folder, socket.socket() as reserved:
    reserved.bind(("127.0.0.1", 0))
    port = reserved.getsockname()[1]
    reserved.close()
    settings = Path(folder, "zoo.cfg")
    settings.write_text(f"dataDir={folder}\nclientPort={port}\nclientPortAddress=127.0.0.1\n"
                        "admin.enableServer=false\n4lw.commands.whitelist=mntr\n")
    command = ["java", "org.apache.zookeeper.server.ZooKeeperServerMain", str(settings)]
    with subprocess.Popen(command, stdout=subprocess.DEVNULL) as server:
        try:
            client = KazooClient(f"127.0.0.1:{port}")
            client.start(timeout=60)
            transaction = client.transaction()
            transaction.set_data("/", b"x")
            transaction.create("/child")
            transaction.commit()
            with socket.create_connection(("127.0.0.1", port)) as monitor:
                monitor.sendall(b"mntr")
                print(*(line for line in monitor.makefile() if "digest_mismatches" in line), end="")
        finally:
            server.terminate()
