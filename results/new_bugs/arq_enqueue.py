"""Forces the bug of arq_enqueue.md without Seedbed, in a Redis of its own. Exits with 1 if so."""

import asyncio
import importlib
import pickle
import subprocess
import sys
import tempfile

import redis


async def enqueue(path: str) -> bool:
    def disconnect_and_serialize(job: object) -> bytes:  # arq calls it between WATCH and EXEC
        redis.Redis(unix_socket_path=path).client_kill_filter(_type="normal")
        return pickle.dumps(job)

    await asyncio.sleep(2)  # the server starts
    arq = importlib.import_module("arq")
    store = arq.ArqRedis(unix_socket_path=path, job_serializer=disconnect_and_serialize)
    try:
        result = await store.enqueue_job("send_mail")
    except redis.RedisError as error:
        print("raised", repr(error))
        return True
    print("returned", result, "with the keys", keys := await store.keys())
    return bool(keys)


with tempfile.TemporaryDirectory() as folder:
    command = ["redis-server", "--port", "0", "--unixsocket", "socket", "--save", ""]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.DEVNULL) as server:
        try:
            sys.exit(not asyncio.run(enqueue(f"{folder}/socket")))
        finally:
            server.terminate()
