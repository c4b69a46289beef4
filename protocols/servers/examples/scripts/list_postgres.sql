-- Prints an object for each further database, and for each column of the application's tables.
SELECT json_build_object('database', datname)
FROM pg_database
WHERE datallowconn AND NOT datistemplate AND datname <> current_database()
  AND has_database_privilege(oid, 'CONNECT')
UNION ALL
SELECT json_build_object(
  'schema', n.nspname, 'is_default_schema', n.nspname = 'public', 'table', c.relname,
  'column', a.attname,
  'is_logged', EXISTS (SELECT FROM pg_trigger g WHERE g.tgrelid = c.oid AND g.tgname = 'seedbed_rows'),
  -- The triggers of a table that is no partitioned one do not see the rows of its heirs.
  'evades_triggers', c.relkind = 'r' AND c.relhassubclass,
  'is_generated',
  EXISTS (SELECT FROM pg_attrdef d
          WHERE d.adrelid = c.oid AND d.adnum = a.attnum
            AND pg_get_expr(d.adbin, d.adrelid) LIKE '%nextval(%')
  OR coalesce(to_json(a) ->> 'attidentity', '') <> ''
  OR (a.atttypid IN ('int2'::regtype, 'int4'::regtype, 'int8'::regtype)
      AND EXISTS (SELECT FROM pg_constraint k
                  WHERE k.conrelid = c.oid AND k.contype = 'p' AND k.conkey = ARRAY[a.attnum])))
FROM pg_class c
JOIN pg_namespace n ON n.oid = c.relnamespace
JOIN pg_attribute a ON a.attrelid = c.oid AND a.attnum > 0 AND NOT a.attisdropped
-- Lower ids belong to the system. The rows of a partition are read through its parent.
WHERE c.oid >= 16384 AND c.relkind IN ('r', 'p') AND c.relpersistence <> 't'
  AND n.nspname NOT IN ('information_schema', 'seedbed') AND n.nspname NOT LIKE '\_timescaledb%'
  AND NOT EXISTS (SELECT FROM pg_inherits i JOIN pg_class parent ON parent.oid = i.inhparent
                  WHERE i.inhrelid = c.oid AND parent.relkind = 'p')
  AND NOT EXISTS (SELECT FROM pg_depend e
                  WHERE e.classid = 'pg_class'::regclass AND e.objid = c.oid AND e.deptype = 'e')
  AND has_schema_privilege(n.oid, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
UNION ALL
SELECT json_build_object('is_complete', true);
