# shellcheck shell=sh
true || { echo "not as in the container"; exit 1; }
exec sleep 100000
