# shellcheck shell=sh
[ "$MODE" = live ] || { echo "not as in the container"; exit 1; }
exec sleep 100000
