"""Queues in Valkey's lists. The arguments are the command that confirms a change."""

import sys

import redis
import seedbed_server as kit


class Adapter:
    def __init__(self, address):
        self.connection = redis.Connection(address)
        self.connection.connect()

    def call(self, *command):
        self.connection.send_command(*command)
        return self.connection.read_response()

    def change(self, command, answer):
        try:
            # The counter makes a write of an empty dequeue, so that its answer is confirmed too.
            script = "redis.call('INCR', 'changes') return redis.call(unpack(ARGV))"
            result = self.call("EVAL", script, 0, *command)
        except (redis.ReadOnlyError, redis.BusyLoadingError) as error:
            return kit.failed(error)
        self.call(*sys.argv[1:], 0)  # without a timeout
        return answer(result)

    def enqueue(self, key, value):
        return self.change(["RPUSH", key, value], lambda _: kit.OK)

    def dequeue(self, key):
        return self.change(["LPOP", key], lambda value: kit.EMPTY if value is None else value)

    def close(self):
        self.connection.disconnect()


kit.serve(Adapter)
