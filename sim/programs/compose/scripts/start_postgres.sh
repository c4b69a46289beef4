# The arguments are the command. The first start initialises the database, with a server that the
# health check cannot reach. A power cut can leave empty lock files, which would stop the server.
# shellcheck shell=sh
set -e
PATH=$(dirname "$(command -v initdb)"):$PATH
mkdir -p /tmp/seedbed-postgres/init
rm -f /data/postmaster.pid /tmp/seedbed-postgres/.s.*
if [ -e /data/uninitialised ]; then (
  export PGHOST=/tmp/seedbed-postgres/init PGPORT=5432 PGPASSWORD="${POSTGRES_PASSWORD:-unset}"
  [ -z "$POSTGRES_PASSWORD_FILE" ] || POSTGRES_PASSWORD=$(cat "$POSTGRES_PASSWORD_FILE")
  [ -z "$POSTGRES_DB_FILE" ] || POSTGRES_DB=$(cat "$POSTGRES_DB_FILE")
  export POSTGRES_PASSWORD POSTGRES_DB="${POSTGRES_DB:-$POSTGRES_USER}"
  sql() { psql -Xq -v ON_ERROR_STOP=1 -U "$POSTGRES_USER" -d "$POSTGRES_DB" "$@"; }
  "$@" -c listen_addresses= -k $PGHOST -p $PGPORT &
  server=$!
  until pg_isready -q -U "$POSTGRES_USER" -d postgres; do kill -0 $server; sleep 0.2; done
  { echo "ALTER ROLE CURRENT_USER PASSWORD :'password';"
    [ "$POSTGRES_DB" = postgres ] || echo 'CREATE DATABASE :"db";'
  } | sql -d postgres -v password="$POSTGRES_PASSWORD" -v db="$POSTGRES_DB"
  PGPASSWORD=$POSTGRES_PASSWORD
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) if [ -x "$file" ]; then "$file"; else bash -e "$file"; fi ;;
      *.sql) sql -f "$file" ;;
      *.sql.gz) gzip -t "$file"; gzip -dc "$file" | sql ;;
      *.sql.xz) xz -t "$file"; xz -dc "$file" | sql ;;
      *.sql.zst) zstd -qt "$file"; zstd -dc "$file" | sql ;;
    esac
  done
  kill -INT $server
  wait $server
  rm /data/uninitialised
  sync
) fi
exec "$@"
