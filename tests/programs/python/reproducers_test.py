"""A failure keeps a reproducer, which guards against that bug and gets in no other way."""

import re
import shlex

BUGGY = "def test_it(hunt): hunt(Role(counter), USER, **SMALL, seeds=20)"
FIXED = "def test_it(hunt): hunt(DURABLE, USER, **SMALL, seeds=2)"
SHRINK = "--seedbed-shrink-time=10m"


def test_a_failure_is_repeated_by_its_seed_and_by_its_reproducer_in_a_moved_folder(project):
    project.write(BUGGY)
    output = project.pytest(SHRINK, code=1)
    headline = re.search(r"^seed \d+: numbers are new: .*test_it.py:\d+.*$", output, re.M)[0]
    assert "CRASH" in output
    (kept,) = project.kept()
    assert str(project.folder.parent) not in kept.read_text()

    repeat = shlex.split(re.search(r"^repeat: +pytest (.*)", output, re.M)[1])
    output = project.pytest(SHRINK, *repeat, code=1)
    assert headline in output and "seeds run: 1\n" in output

    kept.write_bytes(b"\xef\xbb\xbf" + kept.read_bytes().replace(b"\n", b"\r\n"))
    project.folder = project.folder.rename(project.folder.with_name("moved"))
    output = project.pytest("moved", code=1, cwd=project.folder.parent)
    assert "a kept reproducer still fails: numbers are new" in output


def test_a_kept_reproducer_runs_the_present_programs_and_hides_nothing(project):
    project.write(BUGGY)
    project.pytest(SHRINK, code=1)
    (kept,) = project.kept()

    # The fix changes the role's command, and the reproducer has become stale.
    project.write(FIXED)
    stale = 'choice { site: "network.loss" scope: "n1>c2" label: "gone" nth: 99 }'
    kept.write_text(kept.read_text().replace("script {", "script {\n  " + stale))
    assert "seeds run: 2, kept reproducers replayed: 1" in project.pytest(code=0)

    # The bug is back with an unrelated edit, and in another scenario whose seeds have no faults.
    edit = 'def chatty(node): user(node); node.send("n1", {"type": "hello"})\n'
    back = 'def test_it(hunt): hunt(Role(counter), Role(chatty, name="user", client=True), **CALM)'
    project.write(edit + back)
    assert "a kept reproducer still fails: numbers are new" in project.pytest(code=1)

    project.write(FIXED)
    kept.write_text(kept.read_text().replace("script {", "<<<<<<< HEAD\nscript {"))
    output = project.pytest(code=1)
    assert "a kept reproducer is damaged" in output and kept.name in output


def test_parametrised_tests_in_a_package_keep_their_own_reproducers_under_xdist(project):
    project.write("", "pack age/tests/__init__.py", prelude="")
    project.write("", "pack age/tests/programs.py")
    project.write("raise SystemExit('not the standard one')", "pack age/tests/random.py", "")
    project.write(
        """
        import functools, pytest
        from pytest_seedbed import Role
        from . import programs

        def server(node, durable):
            return programs.counter(node, durable)

        class TestCounter:
            @pytest.mark.parametrize("durable", [pytest.param(False, id="a/b c"), True])
            def test_it(self, hunt, durable):
                role = Role(functools.partial(server, durable=durable))
                hunt(role, programs.USER, **programs.SMALL, seeds=10)
        """,
        "pack age/tests/test_it.py",
        prelude="",
    )
    failures = project.failures("-n2")
    assert list(failures) == ["test_it[a/b c]"], failures
    assert "'pack age/tests/test_it.py::TestCounter::test_it[a/b c]'" in failures["test_it[a/b c]"]
    (kept,) = project.kept()
    assert kept.parent.name.startswith("TestCounter.test_it_a_b_c-")


def test_a_scenario_file_with_command_lines_keeps_a_reproducer(project):
    project.write(
        """
        import sys, seedbed
        node = seedbed.Node()
        node.run(lambda: counter(node)) if node.role == "counter" else (user(node), node.run())
        """,
        "programs/main.py",
    )
    project.write(
        """
        command: "python3 main.py"
        role { name: "counter" }
        role { name: "user" client: true }
        faults { dose { fault: "crash" odds_percent: 100 } }
        """,
        "programs/it.textproto",
        prelude="",
    )
    project.write(
        'def test_it(hunt): hunt(file="programs/it.textproto", set=["workload.operations=8"])'
    )
    assert "numbers are new" in project.pytest(code=1)
    project.folder = project.folder.rename(project.folder.with_name("moved"))
    assert "a kept reproducer still fails: numbers are new" in project.pytest(code=1)
