"""The hardware that a page of results names."""
import os
import platform


def machine():
    with open("/proc/cpuinfo") as info:
        models = [line.split(": ")[1].strip() for line in info if line.startswith("model name")]
    model = models[0] if models else "an unnamed processor"
    return f"{os.cpu_count()} cores of {model}, {platform.system()} {platform.machine()}"
