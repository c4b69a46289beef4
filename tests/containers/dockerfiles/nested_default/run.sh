# shellcheck shell=sh
[ "$MODE$PORT" = live8000 ] || { echo "not as in the container"; exit 1; }
exec sleep 100000
