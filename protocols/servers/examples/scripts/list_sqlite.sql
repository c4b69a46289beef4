-- Returns an object for each column of the ordinary tables. SQLite cannot be made to skip ids, so
-- nothing would show which foreign keys hold generated ones, and all integers among them count.
SELECT json_object(
  'schema', 'main', 'is_default_schema', 1, 'table', t.name, 'column', c.name,
  'is_generated', c.type LIKE '%int%' AND (
    c.pk = 1 AND (SELECT max(pk) FROM pragma_table_info(t.name)) = 1
    OR c.name IN (SELECT "from" FROM pragma_foreign_key_list(t.name))))
-- A virtual table keeps its data in tables of the type "shadow". Most depend on the order of the
-- writes, but two of a full-text index have one row for each document.
FROM (SELECT name FROM pragma_table_list
      WHERE schema = 'main' AND name NOT LIKE 'sqlite\_%' ESCAPE '\'
        AND (type = 'table' OR type = 'shadow' AND (name GLOB '*_content' OR name GLOB '*_docsize'))) t
CROSS JOIN pragma_table_info(t.name) c
UNION ALL
SELECT json_object('is_complete', 1)
