"""What tools/test does after the set-up. docs/TESTING.md describes it, and command.py drives it."""
