"""The rules of Raft that span several members, or the restarts of one."""

import seedbed


def steps(run, name):
    """Each observation of that name, after its node's previous one, or after itself at first."""
    latest = {}
    for seen in run.observations:
        if seen.name == name:
            yield latest.get(seen.node, seen), seen
            latest[seen.node] = seen


def check(run):
    leaders, states, committed = {}, {}, {}
    for last, seen in steps(run, "term"):
        term = seen.value["term"]
        run.always(term >= last.value["term"], "a term never falls",
                   f"{seen.node} went from term {last.value['term']} to {term}", [last, seen])
        if seen.value["leads"]:
            first = leaders.setdefault(term, seen)
            run.always(first.node == seen.node, "a term has one leader",
                       f"{first.node} and {seen.node} led in term {term}", [first, seen])
    for _, seen in steps(run, "applied"):
        index, term = seen.value["index"], seen.value["term"]
        first = states.setdefault(index, seen)
        run.always(first.value["checksum"] == seen.value["checksum"], "members apply the same log",
                   f"{first.node} and {seen.node} differ at index {index}", [first, seen])
        committed[term] = max(index, committed.get(term, 0))
    for last, seen in steps(run, "last entry"):
        # Two logs with entries of one term are equal up to the earlier of those entries.
        needed = min(last.value["index"], committed.get(last.value["term"], 0))
        run.always(seen.value["index"] >= needed, "a log keeps the entries that get committed",
                   f"{seen.node} dropped entry {needed}", [last, seen])


seedbed.run_checker(check)
