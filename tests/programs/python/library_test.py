"""Records reach checks and checkers unchanged, and the guide quotes the example as it is."""

import re

from harness import ROOT


def test_records_reach_a_checker_although_the_programs_print(project):
    project.write(
        """
        import pytest
        print("while the module is imported")

        class Odd:
            def __init__(self):
                self.itself, self.set, self.keys = self, {10, 9}, {(1, 2): float("nan")}
                self.others = [b"\\xff", object(), "\\ud800"]

        def recorder(node):
            node.declare("a final turn")

            @node.on_turn
            def turn(turn):
                print("in a turn")
                os.system("echo from a child")
                node.invoke("default", 5, key="k").ok()
                node.invoke("none", 5).ok(None)
                node.invoke("refused").fail("no")
                node.invoke("lost").unknown(TimeoutError("late"))
                node.invoke("open")
                node.observe("facts", [node.role, node.roles, turn.number, Odd()])
                if turn.final:
                    node.reachable("a final turn")

        def check(run):
            print("in a checker")
            seen = [(op.f, op.key, op.outcome, op.result, op.error) for op in run.history[:5]]
            run.always(seen == [
                ("default", "k", "ok", 5, None),
                ("none", None, "ok", None, None),
                ("refused", None, "fail", None, "no"),
                ("lost", None, "unknown", None, "TimeoutError('late')"),
                ("open", None, "unknown", None, None),
            ], "operations", str(seen), run.history[:5])
            odd = {"itself": "...", "set": [9, 10], "keys": {"[1, 2]": "nan"},
                   "others": ["b'\\\\xff'", "<object object>", "\\\\ud800"]}
            facts = run.observations[0]
            expected = ["recorder", {"counter": ["n1"], "recorder": ["c2"]}, 1, odd]
            run.always(facts.value == expected, "observations", str(facts), [facts])
            run.always(1.0 == pytest.approx(1), "pytest is imported on demand", "")

        def test_it(hunt):
            hunt(DURABLE, Role(recorder, client=True), checker=check, **CALM,
                 expect={"gap": ["never_ok:refused", "never_ok:lost", "never_ok:open",
                                 "no_contact"]},
                 options={"supervision": {"level": "SUPERVISED"}, "step_limit_ms": 60000})
        """
    )
    assert "seeds run: 2" in project.pytest(code=0)


def test_built_in_models_and_workloads_judge_functions(project):
    project.write(
        """
        def forgetful(node):
            @node.on_turn
            def turn(turn):
                node.invoke("write", turn.number).ok()
                node.invoke("read").ok(None)

        def lost(node):
            user(node)
            node.unreachable("never here", {"why": {"b", "a"}})

        def echo(node):
            node.on("echo")(lambda request: {"echo": request["echo"]})

        def test_model(hunt): hunt(DURABLE, Role(forgetful, client=True), history={}, **CALM)
        def test_unreachable(hunt): hunt(DURABLE, Role(lost, client=True), **CALM)
        def test_echo(hunt):
            hunt(command=echo, workload={"kind": "echo", "operations": 20}, seeds=2)
        """
    )
    failures = project.failures()
    assert sorted(failures) == ["test_model", "test_unreachable"]
    assert "Linearizable" in failures["test_model"]
    assert re.search(r'never here.*\["a","b"\]', failures["test_unreachable"])


def test_the_example_is_short_and_the_guide_quotes_it():
    example = (ROOT / "nodes/python/project/test_job_queue.py").read_text()
    assert len(example.splitlines()) < 80
    guide = (ROOT / "docs/reference/libraries/pytest.md").read_text()
    walk_through = guide.split("\n## Assertions")[0]
    blocks = re.findall(r"```python\n(.*?)```", walk_through, re.S)
    assert blocks and all(block in example for block in blocks)
