"""log_store.py [BUG]: a store with a log of checksummed commits, which is correct without BUG."""

import marshal
import os
import sys
from binascii import crc32

import seedbed_store

BUG = sys.argv[1] if len(sys.argv) > 1 else ""


def record_of(changes):
    body = marshal.dumps(changes)
    return len(body).to_bytes(4) + crc32(body).to_bytes(4) + body


class Store:
    def __init__(self, settings):
        folder = "/tmp" if BUG == "outside_data" else settings.directory
        self.log = open(folder + "/log", "a+b", buffering=0)
        self.log.seek(0)
        self.values, self.has_failed = {}, False
        data, end = self.log.readall(), 0
        while body := data[end + 8:end + 8 + int.from_bytes(data[end:end + 4])]:
            if crc32(body).to_bytes(4) != data[end + 4:end + 8]:
                break
            self.values.update(marshal.loads(body))
            end += 8 + len(body)
        if BUG == "refuses_torn_log" and end < len(data):
            raise ValueError("the log is corrupt")
        if BUG == "repairs_in_place":
            self.log.truncate(0)
            self.log.write(data[:end])
        self.log.truncate(end)
        os.fsync(self.log)

    def get(self, key):
        if BUG == "returns_text":
            return "text"
        if BUG == "raises_for_missing_key":
            return self.values[key]
        return self.values.get(key)

    def keys(self):
        return [key for key, value in self.values.items()
                if value is not None or BUG == "lists_deleted_keys"]

    def commit(self, changes):
        if self.has_failed:
            raise OSError("an earlier commit has failed")
        if BUG == "deletes_empty_values":
            changes = [(key, value or None) for key, value in changes]
        try:
            for part in [[change] for change in changes] if BUG == "splits" else [changes]:
                record = record_of(part)
                if self.log.write(record) != len(record):
                    raise OSError("short write")
            if BUG != "no_sync":
                os.fsync(self.log)
        except OSError:
            if BUG == "aborts":
                os.abort()
            if BUG != "ignores_errors":
                self.has_failed = True
                raise
        if BUG != "stale_reads":
            self.values.update(changes)

    def close(self):
        self.log.close()


if BUG == "no_close":
    del Store.close
if BUG != "never_serves":
    seedbed_store.serve(Store)
