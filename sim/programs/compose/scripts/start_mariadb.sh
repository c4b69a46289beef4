# The arguments are the server's options. The first start initialises the database, with a server
# that the health check cannot reach.
# shellcheck shell=sh
set -e
set -- mariadbd --defaults-file="$MARIADB_HOME/server.cnf" --datadir=/data/db \
  --socket="$MYSQL_UNIX_PORT" --skip-name-resolve "$@"
direct_clients() { printf '[client]\nsocket=%s\n' "$MYSQL_UNIX_PORT" >"$MARIADB_HOME/my.cnf"; }
mkdir -p "$MARIADB_HOME/init"
printf '%s\n' [mysqld] character-set-server=utf8mb4 innodb-log-file-size=8M \
  "$MARIADB_OPTION_FILES" >"$MARIADB_HOME/server.cnf"
direct_clients
if [ -e /data/uninitialised ]; then (
  # shellcheck disable=SC2318  # both values use the earlier MARIADB_HOME
  export MARIADB_HOME="$MARIADB_HOME/init" MYSQL_UNIX_PORT="$MARIADB_HOME/init/socket"
  direct_clients
  unset MYSQL_HOST MYSQL_PWD
  sql() { mariadb --no-defaults -uroot --default-character-set=utf8mb4 --comments "$@"; }
  text() { printf "'%s'" "$(printf %s "$1" | sed "s/['\\\\]/&&/g")"; }
  password() { if [ -n "$2" ]; then password=$(cat "$2"); else password=$1; fi; text "$password"; }
  own=$(password "$MARIADB_PASSWORD" "$MARIADB_PASSWORD_FILE")
  root=$(password "$MARIADB_ROOT_PASSWORD" "$MARIADB_ROOT_PASSWORD_FILE")
  [ -z "$MARIADB_RANDOM_ROOT_PASSWORD" ] || root=$(text "$(head -c 24 /dev/urandom | base64)")
  # shellcheck disable=SC2016  # the backquotes are those of SQL
  database=\`$(printf %s "$MARIADB_DATABASE" | sed 's/`/``/g')\`
  "$@" --skip-networking --socket="$MYSQL_UNIX_PORT" &
  server=$!
  until sql -e 'DO 1' 2>/dev/null; do kill -0 $server; sleep 0.2; done
  sql -e "CREATE USER seedbed@localhost; GRANT SELECT, EXECUTE ON *.* TO seedbed@localhost"
  [ -z "$MARIADB_DATABASE" ] || sql -e "CREATE DATABASE IF NOT EXISTS $database"
  if [ -n "$MARIADB_USER" ] && [ "$MARIADB_USER" != root ] && [ "$own" != "''" ]; then
    sql -e "CREATE USER $(text "$MARIADB_USER")@'%' IDENTIFIED BY $own"
    [ -z "$MARIADB_DATABASE" ] || sql -e "GRANT ALL ON $database.* TO $(text "$MARIADB_USER")@'%'"
  fi
  sql -e "DROP USER IF EXISTS root@'127.0.0.1', root@'::1';
    CREATE OR REPLACE USER root@$(text "$MARIADB_ROOT_HOST"), root@localhost;
    GRANT ALL ON *.* TO root@$(text "$MARIADB_ROOT_HOST"), root@localhost WITH GRANT OPTION;
    ALTER USER root@$(text "$MARIADB_ROOT_HOST") IDENTIFIED BY $root;
    ALTER USER root@localhost IDENTIFIED BY $root; SELECT $root" -Nr >"$MARIADB_HOME/root"
  load() { MYSQL_PWD=$(cat "$MARIADB_HOME/root") sql ${MARIADB_DATABASE:+"$MARIADB_DATABASE"}; }
  for file in /docker-entrypoint-initdb.d/*; do
    case $file in
      *.sh) if [ -x "$file" ]; then "$file"; else bash -e "$file"; fi ;;
      *.sql) load <"$file" ;;
      *.sql.gz) gzip -t "$file"; gzip -dc "$file" | load ;;
      *.sql.xz) xz -t "$file"; xz -dc "$file" | load ;;
      *.sql.zst) zstd -qt "$file"; zstd -dc "$file" | load ;;
    esac
  done
  kill $server
  wait $server
  rm /data/uninitialised
  sync
) fi
exec "$@"
