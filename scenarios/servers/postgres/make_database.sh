#!/bin/sh
# make_database.sh DIRECTORY [OPTION...]: a PostgreSQL cluster with the table of client.py, open to
# all nodes. The options go to initdb.
set -eu
initdb --pgdata "$@" --username postgres --auth trust --no-locale --no-sync --data-checksums
echo 'host all all 10.0.0.0/16 trust' >>"$1/pg_hba.conf"
echo 'CREATE TABLE lists (key int PRIMARY KEY, elements bigint[])' |
  postgres --single -D "$1" -c exit_on_error=on postgres
