#!/bin/sh
# make_everything.sh DIRECTORY: the cluster of everything.py, for the primary and its standby.
set -eu
sh "$(dirname "$0")/make_database.sh" "$1" --wal-segsize 1
echo 'host replication all 10.0.0.0/16 trust' >>"$1/pg_hba.conf"
echo "include_if_exists 'everything.conf'" >>"$1/postgresql.conf"
postgres --single -j -D "$1" -c exit_on_error=on postgres <<'SQL'
-- Each recovery syncs all files, of which the templates have two thirds.
UPDATE pg_database SET datistemplate = false;

DROP DATABASE template0;

DROP DATABASE template1;

SELECT pg_create_physical_replication_slot('standby', true);
CREATE EXTENSION amcheck;
CREATE TABLE accounts (id int PRIMARY KEY, branch int, balance int, note text)
  WITH (fillfactor = 30);
INSERT INTO accounts SELECT id, id, 0, repeat('x', 400) FROM generate_series(0, 31) id;
-- Computing takes no virtual time. These functions let an index build last as on a large table.
CREATE FUNCTION costly(value int) RETURNS int IMMUTABLE LANGUAGE sql AS
  $$ SELECT value FROM pg_sleep(current_setting('seedbed.pause', true)::float) $$;
CREATE FUNCTION costly_order(int, int) RETURNS int IMMUTABLE LANGUAGE sql AS
  $$ SELECT public.costly(btint4cmp($1, $2)) $$;
CREATE OPERATOR CLASS costly_ops FOR TYPE int USING btree AS
  OPERATOR 1 <, OPERATOR 2 <=, OPERATOR 3 =, OPERATOR 4 >=, OPERATOR 5 >,
  FUNCTION 1 costly_order(int, int);
CREATE INDEX by_branch ON accounts (branch costly_ops);
SQL
