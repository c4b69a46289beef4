#!/bin/sh
set -eu
initdb --pgdata "$1" --username postgres --auth trust --no-locale --no-sync --no-instructions
echo 'host all all 10.0.0.0/16 trust' >>"$1/pg_hba.conf"
postgres --single -D "$1" -c exit_on_error=on postgres <schema.sql
