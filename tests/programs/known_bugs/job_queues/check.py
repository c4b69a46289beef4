"""A job whose only delivery has failed waits before its first retry."""

import seedbed

MIN_WAIT_MS = 1000  # RETRY_SECONDS of jobs.py, less one for queues that round down


def check(run):
    steps = {}
    for operation in run.history:
        if operation.f in ("take", "abandon") and (named := operation.result or operation.value):
            steps.setdefault(named["job"], []).append(operation)
    run.examined("a retry waits", len(steps))
    for job, operations in steps.items():
        if [operation.f for operation in operations[:3]] == ["take", "abandon", "take"]:
            waited = operations[2].ms - operations[1].ms
            run.always(waited >= MIN_WAIT_MS, "a retry waits",
                       f"{job} ran again {waited:.0f} ms after it failed", operations[:3])


seedbed.run_checker(check)
