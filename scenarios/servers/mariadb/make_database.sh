#!/bin/sh
# make_database.sh DIRECTORY: the system tables of the MariaDB that is on the PATH.
exec mariadb-install-db --no-defaults --basedir="$(dirname "$(command -v mariadbd)")/.." \
  --datadir="$1" --skip-test-db
