"""The node of seedbed.py as functions, for clients of real servers. Every node can import it.

    import random, redis
    import seedbed_client as sim

    store = redis.Redis(sim.addresses("redis")[0], socket_timeout=1, decode_responses=True)
    for turn in sim.turns():
        if turn.final or random.random() < 0.5:
            with sim.invoke("read", key="x") as operation:
                operation.ok(store.get("x"))
        else:
            with sim.invoke("write", turn.unique_text, key="x"):
                store.set("x", turn.unique_text)

Calls block, and may be made from any thread. Clocks, sockets and threads are simulated, so use
them as you always do. What the program prints goes to its node's log.
"""

from __future__ import annotations

import os
import sys

if not os.environ.get("SEEDBED_RECORDS"):  # the program may run with a cleared environment
    if not os.path.exists("/proc/seedbed/node.json"):
        raise ImportError('seedbed_client works only in a scenario with protocol: "servers"')
    os.environ["SEEDBED_RECORDS"] = "/proc/seedbed/sdk.jsonl"

TYPE_CHECKING = False  # importing `typing` would cost each start of a client several milliseconds
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Literal

    import seedbed
elif not hasattr(getattr(seedbed := sys.modules.get("seedbed"), "Node", None), "turns"):
    # `import seedbed` could find another file of that name beside the program. It would also read
    # the clock, which takes virtual time.
    seedbed = type(sys)("seedbed")
    seedbed.__file__ = os.path.join(os.path.dirname(__file__), "seedbed.py")
    if not os.path.exists(seedbed.__file__):  # this file is a copy
        seedbed.__file__ = "/proc/seedbed/seedbed.py"
    with open(seedbed.__file__, "rb", buffering=0) as _file:
        exec(compile(_file.read(), seedbed.__file__, "exec"), vars(seedbed))
    sys.modules.setdefault("seedbed", seedbed)

_SEEDBED_WRAPPER = True  # the place of an assertion is the caller of this module
_node = seedbed.Node()

name: str = _node.id  # "c4", which is also the host name
number: int = int(name[1:])  # 4
role: str = _node.role
address: str = _node.addresses(role)[_node.roles[role].index(name)]  # "10.0.0.4"
workload, digest = _node.workload, seedbed.digest


class Turn:
    """One step of a client, as a rule one operation. `final` is true after the faults."""

    def __init__(self, line: str) -> None:
        count, phase, seed = line.split()
        self.number, self.final, self.seed = int(count), phase == "final", int(seed)
        self.unique: int = number * 1_000_000 + self.number  # no other turn of the run has it
        self.unique_text = f"{name}.{self.number}"
        self.burst, self.for_operator = 1, False  # as in seedbed.Turn


def turns() -> Iterator[Turn]:
    """Yields each turn when it is due, and seeds `random` for it."""
    for turn in _node.turns():
        own = Turn(f"{turn.number} {'final' if turn.final else 'normal'} {turn.seed}")
        if hasattr(turn, "burst"):  # as with `workload`
            own.burst, own.for_operator = turn.burst, turn.for_operator
        yield own


def addresses(of_role: str) -> list[str]:
    """The addresses of the nodes of a role. The shrinker may remove nodes."""
    return _node.addresses(of_role)


def names(of_role: str) -> list[str]:
    """The host names of the nodes of a role, in the same order."""
    addresses(of_role)  # refuses an unknown role
    return list(_node.roles[of_role])


class Operation(seedbed.Operation):
    """An operation that has begun. End it with ok(), fail() or unknown(), or use `with`."""

    def __init__(self, function: str, value: object, key: object) -> None:
        super().__init__(_node, function, value, key)


def invoke(function: str, value: object = None, *, key: object = None) -> Operation:
    """Begins an operation. Call it before the request leaves."""
    return Operation(function, value, key)


def always(holds: object, title: str, details: object = None) -> None:
    """The run fails if `holds` is ever false. The program goes on."""
    _node.always(holds, title, details)


def sometimes(holds: object, title: str, details: object = None) -> None:
    """A hunt reports a gap if `holds` is true in none of its runs."""
    _node.sometimes(holds, title, details)


def reachable(title: str, details: object = None) -> None:
    """Hunts count the runs that get here."""
    _node.reachable(title, details)


def unreachable(title: str, details: object = None) -> None:
    """The run fails if it gets here."""
    _node.unreachable(title, details)


def declare(kind: Literal["always", "sometimes", "reachable", "unreachable"], title: str) -> None:
    """Announces an assertion of that kind, which a run may never reach."""
    _node.declare(title, kind)


def observe(title: str, value: object = None) -> None:
    """Records a fact, for diagrams and for a checker of your own."""
    _node.observe(title, value)


def near_miss(title: str, distance: float) -> None:
    """Tells guided hunts how far the node is from something rare: smaller is nearer."""
    _node.near_miss(title, distance)
