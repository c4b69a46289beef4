"""power.py CASE FOLDER: the first start writes, and the one after a power cut says what is left."""

import mmap
import os
import sys
import time

FAR = 8 << 20  # no folio of the page cache reaches that far


def written(name, data=b"", flags=0):
    file = os.open(name, os.O_RDWR | os.O_CREAT | flags)
    os.write(file, data)
    return file


def durable(far=b""):
    os.pwrite(file := written("a", b"old"), far, FAR)
    os.fsync(file)
    os.fsync(os.open(".", os.O_RDONLY))
    return file


def dsync_range():
    os.pwrite(durable(b"old"), b"new", FAR)
    written("a", b"new", os.O_DSYNC)


def msync_range():
    memory = mmap.mmap(durable(b"old"), 0)
    memory[FAR:], memory[:3] = b"new", b"new"
    memory.flush(FAR, 3)


def dsync_past_append():
    os.write(durable(), b"new")
    os.pwrite(written("a", flags=os.O_DSYNC), b"new", FAR)


def append():
    file = durable()
    for _ in range(2):
        time.sleep(0.02)
        os.write(file, b"new")
    os.fsync(written("b"))


def name_by_file_sync():
    durable()
    os.fdatasync(written("b", b"new"))


def name_by_synced_append():
    file = durable()
    written("b")
    os.write(file, b"new")
    os.fdatasync(file)


def rename_by_data_sync():
    file = durable()
    os.rename("a", "b")
    os.fdatasync(file)


def rename_by_file_sync():
    file = durable()
    os.rename("a", "b")
    os.fsync(file)


def replace_by_rename():
    durable()
    os.close(written("b", b"new"))
    os.rename("b", "a")
    time.sleep(0.3)
    os.fsync(os.open(".", os.O_RDONLY))


def truncate():
    os.ftruncate(durable(), 1)
    os.fsync(written("b"))


def other_directory():
    durable()
    os.mkdir("d")
    written("b")
    written("d/c")
    os.fsync(os.open("d", os.O_RDONLY))


def state(name):
    file = os.open(name, os.O_RDONLY)
    far = os.pread(file, 3, FAR)
    text = os.read(file, 6) + b".." + far if far else os.read(file, 99)
    return name + "=" + text.decode().replace("\0", "0")


os.chdir(sys.argv[2])
if names := [name for name in ("a", "b", "d/c") if os.path.exists(name)]:
    print(*map(state, names))
else:
    globals()[sys.argv[1]]()
