"""The measurements of tools/dev/results that have no script of their own, and what all share."""
