#!/bin/sh
case $1 in -*) set -- printf '[%s]\n' "$@";; esac
exec "$@"
