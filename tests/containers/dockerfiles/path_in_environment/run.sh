# shellcheck shell=sh
cat "$CONFIG" || { echo "not as in the container"; exit 1; }
exec sleep 100000
