#!/bin/bash
set -e
if [ "$(id -u)" = 0 ]; then
  chown -R db:db /var/lib/db
  chmod 700 /var/lib/db
  exec setpriv --reuid=db --regid=db --init-groups "$0" "$@"
fi
echo "pid $$ as $(id)"
for f in /docker-entrypoint-initdb.d/*; do
  # shellcheck source=/dev/null
  if [ -x "$f" ]; then echo "running $f"; "$f"; else echo "sourcing $f"; . "$f"; fi
done
stat -c '%n %U:%G %a' /var/lib/db /var/lib/db/*
exec "$@"
