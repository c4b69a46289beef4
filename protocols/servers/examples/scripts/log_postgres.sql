-- Creates the log of changes, and a function that lets a table write to it. An entry is a row that
-- has come, or a minus sign and a row that has gone.
CREATE SCHEMA IF NOT EXISTS seedbed;
CREATE TABLE IF NOT EXISTS seedbed.changes (subject int8, entry text);

-- The text of a row must not depend on the settings of the session that changes it.
CREATE OR REPLACE FUNCTION seedbed.log_change() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER
SET search_path = pg_catalog SET TimeZone = 'UTC' SET extra_float_digits = 1 AS $$
BEGIN
  IF TG_OP = 'TRUNCATE' THEN
    EXECUTE format('INSERT INTO seedbed.changes
                    SELECT $1, ''-'' || replace(row_to_json(t.*)::text, chr(10), '' '') FROM %s t',
                   TG_RELID::regclass) USING TG_ARGV[0]::int8;
  END IF;
  IF TG_OP IN ('UPDATE', 'DELETE') THEN
    INSERT INTO seedbed.changes
    VALUES (TG_ARGV[0]::int8, '-' || replace(row_to_json(OLD)::text, chr(10), ' '));
  END IF;
  IF TG_OP IN ('UPDATE', 'INSERT') THEN
    INSERT INTO seedbed.changes
    VALUES (TG_ARGV[0]::int8, replace(row_to_json(NEW)::text, chr(10), ' '));
  END IF;
  RETURN NULL;
END $$;

CREATE OR REPLACE FUNCTION seedbed.add_triggers(name regclass, key int8) RETURNS void
LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('CREATE TRIGGER seedbed_rows AFTER INSERT OR UPDATE OR DELETE ON %1$s
                  FOR EACH ROW EXECUTE PROCEDURE seedbed.log_change(''%2$s'');
                  CREATE TRIGGER seedbed_truncation BEFORE TRUNCATE ON %1$s
                  EXECUTE PROCEDURE seedbed.log_change(''%2$s'');
                  ALTER TABLE %1$s ENABLE ALWAYS TRIGGER seedbed_rows', name, key);
  -- Otherwise each trial that lasts a minute would vacuum the table that has just been loaded.
  IF (SELECT relkind FROM pg_class WHERE oid = name) = 'r' THEN
    EXECUTE format('ALTER TABLE %s SET (autovacuum_enabled = false)', name);
  END IF;
END $$;
