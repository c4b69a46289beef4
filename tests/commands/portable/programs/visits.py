"""Counts visits. Another thread may come between the reading and the writing."""

import os

count = 0


def visit():
    global count
    before = count
    os.write(2, b"visit\n")
    count = before + 1
