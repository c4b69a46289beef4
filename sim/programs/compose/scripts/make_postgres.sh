# Runs once for all seeds. The first start replaces the password, which may be in a mounted file.
# shellcheck shell=sh
set -e
printf '%s\n' "${POSTGRES_PASSWORD:-unset}" >/tmp/seedbed-password
eval "initdb --username=\"\$POSTGRES_USER\" --auth=trust --locale=C.UTF-8 --no-sync \
  --pwfile=/tmp/seedbed-password $POSTGRES_INITDB_ARGS"
echo "host all all all $POSTGRES_HOST_AUTH_METHOD" >>/data/pg_hba.conf
echo "listen_addresses = '*'" >>/data/postgresql.conf
touch /data/uninitialised
