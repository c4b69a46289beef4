# shellcheck shell=sh
[ ! -e local.ini ] || { echo "not as in the container"; exit 1; }
exec sleep 100000
