# shellcheck shell=sh
[ $# = 0 ] || { echo "not as in the container"; exit 1; }
exec sleep 100000
