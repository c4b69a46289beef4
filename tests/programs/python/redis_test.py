"""A function under pytest is a client of Debian's Redis, through redis-py."""

import os
import shutil

import pytest

CLIENT = """
import functools
from pytest_seedbed import Role

def user(node, key):
    import redis
    from redis.backoff import NoBackoff
    from redis.retry import Retry

    store = redis.Redis(node.addresses("redis")[0], socket_timeout=0.5, retry=Retry(NoBackoff(), 0))

    @node.on_turn
    def turn(turn):
        if turn.final or turn.number % 4 != 1:
            with node.invoke("read", key=key) as operation:
                operation.ok(store.get(key))
        else:
            with node.invoke("write", turn.unique_text, key=key):
                store.set(key, turn.unique_text)

def test_it(hunt):
    server = Role(
        "redis-server {directory}/redis.conf",
        name="redis",
        file={"path": "redis.conf", "text": "dir /data\\nprotected-mode no\\n" + DURABILITY},
        ready="redis-cli ping",
    )
    hunt(
        server,
        Role(functools.partial(user, key="{x}"), client=True),
        protocol="servers",
        history={"model": "register"},
        workload={"operations": 20, "minimum_ok_percent": 20},
        faults={"dose": [{"fault": "crash", "slots": 3, "odds_percent": 100}]},
        seeds=2,
    )
"""


@pytest.fixture(autouse=True)
def redis_server(tmp_path, monkeypatch):
    """The package redis-server would start a service. Its program is a link into redis-tools."""
    program = shutil.which("redis-check-rdb")
    if program is None:
        pytest.skip("package redis-tools is not installed")
    (tmp_path / "bin").mkdir()
    (tmp_path / "bin/redis-server").symlink_to(program)
    monkeypatch.setenv("PATH", f"{tmp_path / 'bin'}:{os.environ['PATH']}")


def test_redis_loses_writes_until_it_syncs_each_one(project):
    project.write('DURABILITY = "appendonly no"', prelude=CLIENT)
    assert "Linearizable" in project.pytest("--seedbed-seeds=20", code=1)
    (kept,) = project.kept()
    assert "after_setup: true" in kept.read_text()

    project.write('DURABILITY = "appendonly yes\\nappendfsync always"', prelude=CLIENT)
    assert "seeds run: 2, kept reproducers replayed: 1" in project.pytest(code=0)


def test_the_explorer_auto_finds_the_loss_and_a_single_seed_stays_ordinary(project):
    project.write('DURABILITY = "appendonly no"', prelude=CLIENT)
    options = ["--seedbed-explorer=auto", "--seedbed-workers=1"]
    assert "trial 1: Linearizable" in project.pytest(*options, code=1)
    assert "seed 1: Linearizable" in project.pytest(*options, "--seedbed-seed=1", code=1)


def test_a_database_takes_one_line_and_its_options_may_have_words_in_capitals(project):
    project.write("""
        from pytest_seedbed import Database, Role

        def test_it(hunt):
            hunt(
                Database("redis", name="cache", service={"stop_signal": "SIGINT"}),
                Role("redis-cli -h cache ping", name="app"),
                options={"check_health": True, "never_logged": {"pattern": "PONG"}},
                seeds=1,
            )
        """)
    report = project.pytest(code=1)
    assert "n2 (app) logged" in report
