# shellcheck shell=sh
export ENCODING=utf8
umask 077
