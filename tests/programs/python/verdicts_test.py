"""Whatever keeps a hunt from showing something fails its test, with a message that names it."""

from xml.etree import ElementTree


def expect_messages(failures, expected):
    assert sorted(failures) == sorted(expected)
    for name, parts in expected.items():
        for part in parts:
            assert part in " ".join(failures[name].split()), failures[name]


def test_broken_programs_fail_and_keep_no_reproducer(project):
    project.write(
        """
        def dying(node):
            node.on_turn(lambda turn: {}["missing"])

        def hanging(node):
            node.on_turn(lambda turn: __import__("time").sleep(1000))

        def unrepeatable(node):
            user(node)
            node.send("n1", {"type": "note", "text": os.urandom(8).hex()})

        def dying_checker(run): 1 / 0
        def returning_checker(run): return False
        def idle_checker(run): pass

        def test_client(hunt): hunt(DURABLE, Role(dying, client=True), **CALM)
        def test_hangs(hunt):
            hunt(Role(hanging), Role(hanging, name="hanging2", client=True), **CALM,
                 options={"step_limit_ms": 1000})
        def test_random(hunt): hunt(DURABLE, Role(unrepeatable, client=True), **CALM)
        def test_checker(hunt): hunt(DURABLE, USER, checker=dying_checker, **CALM)
        def test_returns(hunt): hunt(DURABLE, USER, checker=returning_checker, **CALM)
        def test_nonsense(hunt): hunt(DURABLE, USER, checker="echo nonsense", **CALM)
        def test_idle(hunt): hunt(DURABLE, USER, checker=idle_checker, **CALM)
        """
    )
    expected = {
        "test_client": ["ProgramRuns", "dying", "KeyError: 'missing'", "--seedbed-seed 1"],
        "test_hangs": ["ProgramRuns", "test_it.py hanging", "hung for 1000 ms"],
        "test_random": ["nondeterminism", "--seedbed-seed 1"],
        "test_checker": ["CheckerRuns", "dying_checker", "ZeroDivisionError"],
        "test_returns": ["CheckerRuns", "must call run.always() or run.report()"],
        "test_nonsense": ["CheckerRuns", "echo nonsense"],
        "test_idle": ["2 of 2 runs were inconclusive", "examined nothing"],
    }
    expect_messages(project.failures(), expected)
    assert project.kept() == []


def test_invalid_arguments_name_their_cause(project):
    project.write(
        """
        def test_field(hunt): hunt(DURABLE, USER, workload={"operation": 5})
        def test_fault(hunt): hunt(DURABLE, USER, faults={"dose": [{"fault": "crush"}]})
        def test_value(hunt): hunt(DURABLE, USER, workload={"operations": {5}})
        def test_lambda(hunt): hunt(Role(lambda node: None), USER)
        def test_argument(hunt): hunt(Role(functools.partial(counter, durable=object())), USER)
        def test_no_role(hunt): hunt(counter)
        def test_nothing(hunt): hunt()
        def test_program(hunt): hunt(Role("./absent --fast"), USER)
        def test_file(hunt): hunt(file="absent.textproto")
        def test_sockets(hunt): hunt(DURABLE, USER, protocol="servers")
        def test_seeds(hunt): hunt(DURABLE, USER, seeds=0)
        """
    )
    expected = {
        "test_field": ["the scenario is invalid", "did you mean 'operations'", '"operation": 5'],
        "test_fault": ["the scenario is invalid", "crush"],
        "test_value": ["workload.operations={5}"],
        "test_lambda": ["top level of a module"],
        "test_argument": ["the argument durable="],
        "test_no_role": ["takes Role(...)"],
        "test_nothing": ["at least one Role"],
        "test_program": ["there is no file", "absent"],
        "test_file": ["cannot read the scenario", "absent.textproto"],
        "test_sockets": ["has no messages between nodes"],
        "test_seeds": ["seeds=0"],
    }
    expect_messages(project.failures(), expected)
    assert "is no seed" in project.pytest("--seedbed-seed=-1", code=4)


def test_texts_reach_a_role_unchanged(project):
    project.write(
        r"""
        TEXT = '"\\ \N{GRINNING FACE} \u2028 \udcff'

        def reader(node):
            user(node)
            node.always(False, "seen", os.environ["TEXT"] == TEXT and os.environ["CODE"])

        def test_it(hunt):
            hunt(DURABLE, Role(reader, client=True, env={"TEXT": TEXT, "CODE": "1e3"}), **CALM)
        """
    )
    expect_messages(project.failures(), {"test_it": ["seen", "1e3"]})


def test_a_gap_fails_unless_it_is_allowed_or_fewer_seeds_are_run(project):
    project.write(
        """
        def hopeful(node):
            user(node)
            node.sometimes(False, "a miracle")

        def test_fails(hunt): hunt(DURABLE, Role(hopeful, client=True), **CALM)
        def test_warns(hunt): hunt(DURABLE, Role(hopeful, client=True), gaps="warn", **CALM)
        """
    )
    expect_messages(project.failures(), {"test_fails": ["gaps", "sometimes: a miracle"]})
    for option in ("--seedbed-gaps=warn", "--seedbed-seeds=1"):
        output = project.pytest(option, "-k", "fails", code=0)
        assert "SeedbedWarning" in output and "a miracle" in output


def test_a_warning_is_in_the_junit_file(project):
    project.write(
        """
        def hopeful(node):
            user(node)
            node.sometimes(False, "a miracle")

        def test_gap(hunt): hunt(DURABLE, Role(hopeful, client=True), gaps="warn", **CALM)
        def test_no_call(hunt): pass
        """
    )
    project.pytest("--junitxml=junit.xml", code=0)
    properties = ElementTree.parse(project.folder / "junit.xml").iter("property")
    gap, no_call = [one.get("value") for one in properties if one.get("name") == "seedbed warning"]
    assert "a miracle" in gap and "never calls it" in no_call


def test_fewer_seeds_excuse_no_operation_that_never_succeeds(project):
    project.write(
        """
        def refused(node):
            user(node)
            node.invoke("login").fail("HTTP 401")

        def test_fails(hunt): hunt(DURABLE, Role(refused, client=True), **CALM)
        def test_declared(hunt):
            hunt(DURABLE, Role(refused, client=True), expect={"gap": ["never_ok:login"]}, **CALM)
        """
    )
    expect_messages(project.failures("--seedbed-seeds=1"), {"test_fails": ["login", "HTTP 401"]})


def test_the_ways_in_which_python_tests_fail_also_fail_a_hunt(project, monkeypatch):
    monkeypatch.setenv("PYTHONOPTIMIZE", "1")
    project.write(
        """
        import pytest

        async def verify(): assert False

        def client(node, how):
            user(node)
            if how == "assert": assert node.id == "c9"
            if how == "await": verify()
            if how == "xfail": pytest.xfail("some day")
            if how == "raises":
                with pytest.raises(KeyError): pass
            return node.id == "c9" if how == "return" else None

        def checker(run):
            assert len(run.history) < 2

        @pytest.mark.parametrize("how", ["assert", "await", "xfail", "raises", "return"])
        def test_role(hunt, how):
            hunt(DURABLE, Role(functools.partial(client, how=how), client=True), **CALM,
                 options={"step_limit_ms": 60000})

        def test_checker(hunt): hunt(DURABLE, USER, checker=checker, **CALM)
        """
    )
    expected = {
        "test_role[assert]": ['assert node.id == "c9"'],
        "test_role[await]": ["'verify' was never awaited"],
        "test_role[xfail]": ["only the test itself can skip", "some day"],
        "test_role[raises]": ["DID NOT RAISE"],
        "test_role[return]": ["returned False"],
        "test_checker": ["seed 1: assert: test_it.py:", "assert len(run.history) < 2"],
    }
    expect_messages(project.failures(), expected)
    assert [kept.name for kept in project.kept()] == ["assert-1.repro"]


def test_inconclusive_runs_warn_up_to_a_limit_and_hide_no_later_finding(project):
    project.write(
        """
        def moody(node, level):
            @node.on_turn
            def turn(turn):
                node.invoke("nothing").ok()
                if len(node.ids) > 1:
                    node.always(len(node.ids) < level, "few servers")

        def run(hunt, level, **more):
            draw = {"field": "role[counter].count", "value": ["1", "2", "3"]}
            client = Role(functools.partial(moody, level=level), client=True)
            hunt(Role(counter), client, **{**CALM, "seeds": 12}, draw=draw,
                 expect={"gap": ["no_contact"]}, **more)

        def test_too_many(hunt): run(hunt, 4, max_inconclusive_percent=0)
        def test_few(hunt): run(hunt, 4, max_inconclusive_percent=99)
        def test_finding(hunt): run(hunt, 3, max_inconclusive_percent=99)
        """
    )
    expected = {"test_too_many": ["of 12 runs were inconclusive"], "test_finding": ["few servers"]}
    expect_messages(project.failures(), expected)
    output = project.pytest("-k", "few", code=0)
    assert "SeedbedWarning" in output and "inconclusive: " in output
