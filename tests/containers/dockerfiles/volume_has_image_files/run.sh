# shellcheck shell=sh
cat /srv/pages/index || { echo "not as in the container"; exit 1; }
exec sleep 100000
