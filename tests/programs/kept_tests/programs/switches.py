"""The tests rewrite this module, which no command names, to fix a program or to edit it."""

HAS_BUG = True
IS_EDITED = False
