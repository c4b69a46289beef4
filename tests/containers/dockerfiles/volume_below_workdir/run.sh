# shellcheck shell=sh
echo 1 > state/count || { echo "not as in the container"; exit 1; }
exec sleep 100000
