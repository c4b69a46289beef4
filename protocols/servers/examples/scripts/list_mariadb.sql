-- Prints an object for each column of the application's tables, and of its views and sequences.
SELECT JSON_OBJECT(
  'schema', table_schema, 'is_default_schema', table_schema <=> DATABASE(), 'table', table_name,
  'column', column_name, 'type', CONVERT(data_type USING utf8mb4),
  'is_text', character_set_name IS NOT NULL, 'is_generated', extra LIKE '%auto_increment%'
    OR COALESCE(column_default, '') LIKE 'nextval(%',
  'is_key', column_key = 'PRI')
FROM information_schema.columns
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys', 'seedbed')
UNION ALL
SELECT JSON_OBJECT('schema', table_schema, 'table', table_name,
                   'is_no_table', table_type NOT IN ('BASE TABLE', 'SYSTEM VERSIONED'),
                   'evades_triggers', NOT engine <=> 'InnoDB')
FROM information_schema.tables
WHERE table_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
UNION ALL
-- The action of a foreign key fires no trigger.
SELECT JSON_OBJECT('schema', constraint_schema, 'table', table_name, 'evades_triggers', TRUE)
FROM information_schema.referential_constraints
WHERE constraint_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
  AND (update_rule NOT IN ('RESTRICT', 'NO ACTION') OR delete_rule NOT IN ('RESTRICT', 'NO ACTION'))
UNION ALL
SELECT JSON_OBJECT('schema', event_object_schema, 'table', event_object_table,
                   'is_logged', COUNT(*) = 3)
FROM information_schema.triggers
WHERE event_object_schema NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')
  AND trigger_name LIKE 'seedbed\_%'
GROUP BY event_object_schema, event_object_table
UNION ALL
SELECT JSON_OBJECT('is_complete', TRUE);
