"""Runs the suite in one mode: quick, ci or full. tools/test calls it after the set-up.

    python3 -m suite.command MODE [STAGE...]
"""

import sys
import traceback

from suite import builds, costs
from suite.record import Pass, Record, read_pass
from suite.results import Outcome, Results
from suite.stages import Stage, stages_of

USAGE_ERROR = 4


def run_stage(stage: Stage, record: Record, results: Results) -> None:
    """Leaves the stage out if it has passed on the same sources, and otherwise records its pass."""
    file = record.file_for(stage) if stage.is_remembered else None
    if file and (earlier := read_pass(file)):
        results.say("left out", f"{stage.name}: {earlier.passed} tests passed before, "
                                "and nothing has changed for them")
        for test, reason in earlier.skipped:
            results.add(test, Outcome.SKIPPED, reason)
        return
    results.say("stage", stage.name)
    counts_before, skips_before = results.counts.copy(), len(results.skips)
    has_run = stage.run(results)
    counts = results.counts - counts_before
    if file and has_run and not counts[Outcome.FAILED]:
        new = Pass(counts[Outcome.PASSED], results.skips[skips_before:])
        if obstacle := record.add(stage, file, new):
            results.say("record", f"the pass of {stage.name} is not recorded: {obstacle}")


def run_suite(mode: str, stages: list[Stage], results: Results) -> None:
    switch = "OFF" if mode == "quick" else "ON"
    settings = {"SEEDBED_TESTS": "ON", "SEEDBED_SLOW_TESTS": switch, "SEEDBED_BENCHMARKS": switch}
    if not builds.configure("release", settings, results):
        return
    record = Record(mode)
    for stage in stages:
        run_stage(stage, record, results)
    if mode != "full" and (over := costs.over_budget(results.costs)):
        results.say("note", "the tests took more processor time than their budget for "
                            + ", ".join(over))


def main() -> int:
    mode, *names = sys.argv[1:]
    stages = {stage.name: stage for stage in stages_of(mode)}
    if unknown := [name for name in names if name not in stages]:
        print(f"tools/test: there is no stage '{unknown[0]}'; this mode has {', '.join(stages)}",
              file=sys.stderr)
        return USAGE_ERROR
    results = Results()
    try:
        run_suite(mode, [stages[name] for name in names or stages], results)
    except builds.BrokenReleaseError:
        results.say("note", "the other stages need that build, and did not run")
    except KeyboardInterrupt:
        results.add("the suite was interrupted", Outcome.FAILED)
    except Exception:  # the closing line must say that the suite failed, whatever went wrong
        results.add("the suite broke down", Outcome.FAILED, traceback.format_exc())
    results.close()
    return 1 if results.counts[Outcome.FAILED] else 0


if __name__ == "__main__":
    sys.exit(main())
