"""Ctrl-C under pytest."""


def test_an_interrupt_keeps_and_names_what_the_command_has_found(project):
    project.write(
        """
        import signal
        signal.signal(signal.SIGINT, signal.default_int_handler)  # a background job ignores it
        def test_it(hunt): hunt(file="it.textproto")
        """
    )
    project.write("", "it.textproto", prelude="")
    command = project.write(
        """
        result='{"message": "Shrinking was interrupted", "reproducer": "so_far.repro"}'
        trap 'echo "$result"; exit 130' INT
        # This fills the pipe, so it ends only once the plugin reads.
        head -c 200000 /dev/zero >&2
        kill -INT $PPID
        while :; do echo >&2; sleep 0.05; done
        """,
        "seedbed",
        prelude="#!/bin/sh",
    )
    command.chmod(0o755)
    output = project.pytest(f"--seedbed-command={command}", code=2)
    assert "Shrinking was interrupted" in output and "so_far.repro" in output
