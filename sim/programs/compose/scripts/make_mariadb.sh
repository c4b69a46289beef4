# Runs once for all seeds. A node's disk is in memory, so the redo log is small.
# shellcheck shell=sh
set -e
mariadb-install-db --no-defaults --basedir="$(dirname "$(command -v mariadbd)")/.." \
  --datadir=/data/db --skip-test-db --skip-name-resolve --auth-root-authentication-method=normal \
  --innodb-log-file-size=8M
touch /data/uninitialised
