"""A client and a checker of server.py, as functions for pytest and as a command.

They are correct, unless the variable MISTAKE says otherwise. workload_test.go has the same in Go.
"""

import json
import os
import socket
import sys
import threading

import seedbed

MISTAKE = os.environ["MISTAKE"]


def ask(node, request):
    port = 7001 if MISTAKE == "wrong_port" else 7000
    with socket.create_connection((node.addresses("register")[0], port), timeout=0.3) as server:
        server.sendall(request.encode())
        return server.recv(100).decode().split("=")[1]


def expect_too_much(count):
    assert count < 0, "an expectation fails"


def write(node, value):
    with node.invoke("write", value) as operation:
        if MISTAKE == "writes_raise":
            int(value)
        elif MISTAKE == "writes_are_refused":
            operation.fail("HTTP 401")
        else:
            ask(node, value)
    return operation


def read(node):
    with node.invoke("read") as operation:
        operation.ok(ask(node, "get"))
    return operation


def make_mistake_in_turn(node, number):
    if MISTAKE == "client_crashes":
        raise KeyError("a typo")
    if MISTAKE == "client_asserts":
        expect_too_much(number)
    if MISTAKE == "client_asserts_in_a_thread":
        threading.Thread(target=expect_too_much, args=[number]).start()
    if MISTAKE == "client_fails_the_test":
        __import__("pytest").fail("an expectation fails")
    if MISTAKE == "client_skips_the_test":
        __import__("pytest").skip("not today")
    if MISTAKE == "client_swaps_arguments":
        node.always("negative", number < 0)
    if MISTAKE == "goal_is_never_met":
        node.sometimes(number < 0, "a miracle")


def user(node):
    def take_turn(turn):
        make_mistake_in_turn(node, turn.number)
        if MISTAKE == "operations_never_end":
            node.invoke("read")
            return
        writes = turn.number % 3 == 1 and not turn.final
        operation = write(node, f"v{turn.number}") if writes else read(node)
        if MISTAKE == "client_gives_up" and operation.error:
            sys.exit()

    if MISTAKE != "client_takes_no_turns":
        node.on_turn(take_turn)


def checker(run):
    if MISTAKE == "checker_examines_nothing":
        return None
    possible = {""}
    for op in run.history:
        if op.f == "write" and op.outcome != "fail":
            possible = {op.value} | (possible if op.outcome == "unknown" else set())
        elif op.outcome == "ok":
            run.always(op.result in possible, "reads are fresh", f"got {op.result!r}", [op])
    if MISTAKE == "checker_crashes":
        raise KeyError("a typo")
    if MISTAKE == "checker_exits":
        sys.exit()
    if MISTAKE == "checker_asserts":
        expect_too_much(len(run.history))
    if MISTAKE == "checker_asserts_in_a_thread":
        threading.Thread(target=expect_too_much, args=[len(run.history)]).start()
    if MISTAKE == "checker_fails_the_test":
        __import__("pytest").fail("an expectation fails")
    if MISTAKE == "checker_skips_the_test":
        __import__("pytest").skip("not today")
    if MISTAKE == "checker_swaps_arguments":
        run.always("empty", not run.history, "there are operations")
    return {"checker_returns_false": False, "checker_returns_findings": ["lost"]}.get(MISTAKE)


async def async_checker(run):
    checker(run)


def generating_checker(run):
    yield checker(run)


CHECKER = {
    "checker_is_async": async_checker,
    "checker_yields_findings": generating_checker,
}.get(MISTAKE, checker)


def test_workload(hunt):
    from pytest_seedbed import Role

    hunt(
        Role("python3 -S server.py", name="register"),
        Role(user, client=True),
        protocol="servers",
        checker=[] if MISTAKE == "no_check" else CHECKER,
        workload={"operations": 20},
        faults={"end_ms": 2000, "dose": [{"fault": "crash", "slots": 2}]},
        network=dict.fromkeys(["loss_permille", "duplicate_permille", "reorder_permille"], (0, 0)),
        set=json.loads(os.environ["SETTINGS"]),
        seeds=2,
    )


if __name__ == "__main__":
    if sys.argv[1] == "checker":
        seedbed.run_checker(CHECKER)
    else:
        this_node = seedbed.Node()
        user(this_node)
        this_node.run()
