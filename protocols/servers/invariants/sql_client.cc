#include "protocols/servers/invariants/sql_client.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <filesystem>
#include <optional>
#include <set>

#include "sim/core/strings.h"
#include "sim/os/process/command.h"

namespace seedbed::servers {
namespace {

constexpr int kShownRows = 10;

// Both clients print a row as its values between bars; only mariadb has outer bars and padding.
// Returns the rest of a line whose first value is `mark`.
std::optional<std::string> values_after(std::string_view mark, std::string_view line) {
  const bool is_framed = line.starts_with("| ");
  if (is_framed) line.remove_prefix(2);
  if (!line.starts_with(mark)) return std::nullopt;
  line.remove_prefix(std::min(line.find('|'), line.size() - 1) + 1);
  if (is_framed && line.ends_with('|')) line.remove_suffix(1);
  line.remove_prefix(std::min(line.find_first_not_of(' '), line.size()));
  return std::string(line.substr(0, line.find_last_not_of(' ') + 1));
}

// Both scripts print a row for each table: a mark, a digit for has_rows and had_rows, and the name.
//
// PostgreSQL holds a lock on each table that the transaction has read, also through a view. A table
// keeps its pages when its rows are deleted.
constexpr char kTablesInPostgres[] = R"(BEGIN;
SELECT count(*) FROM (
{}
) AS answer;
SELECT format('SELECT ''seedbed_table'', EXISTS (SELECT FROM %s)::int || %L',
              c.oid::regclass, (pg_relation_size(c.oid) > 0)::int || c.oid::regclass::text)
FROM pg_class c
WHERE c.oid IN (SELECT relation FROM pg_locks WHERE pid = pg_backend_pid())
  AND c.relkind IN ('r', 'p', 'm', 'f') AND NOT c.relispartition
  AND c.relnamespace::regnamespace::text NOT IN ('pg_catalog', 'information_schema')
  AND has_schema_privilege(c.relnamespace, 'USAGE') AND has_table_privilege(c.oid, 'SELECT')
ORDER BY c.relname \gexec
ROLLBACK;
)";
// The plans of MariaDB leave out empty tables, so the words of the query name them. A view counts
// as filled, because its tables are unknown.
constexpr char kTablesInMariaDb[] = R"(SET SESSION group_concat_max_len = 65536;
SELECT COALESCE(GROUP_CONCAT(CONCAT(
    'SELECT ''seedbed_table'', CONCAT(EXISTS (SELECT 1 FROM `', table_schema, '`.`', table_name,
    '`) OR ', table_type = 'VIEW', ', ',
    QUOTE(CONCAT(update_time IS NOT NULL OR COALESCE(auto_increment, 1) > 1, table_name)), ')')
  SEPARATOR ' UNION ALL '), 'DO 0') INTO @seedbed_tables
FROM information_schema.tables
WHERE LOWER(table_name) IN ({0}) AND (table_schema = DATABASE() OR LOWER(table_schema) IN ({0}));
PREPARE seedbed_tables FROM @seedbed_tables;
EXECUTE seedbed_tables;
)";

std::string program_of_client(const std::string& client) {
  const std::vector<std::string> words = words_of({client, "."});
  return std::filesystem::path(words.empty() ? "" : words.front()).filename().string();
}

std::string_view without_semicolon(std::string_view sql) {
  return sql.substr(0, sql.find_last_not_of("; \t\r\n") + 1);
}

// In small letters.
std::set<std::string> words_of_sql(std::string_view sql) {
  const auto is_in_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::set<std::string> words;
  while (!sql.empty()) {
    const auto size = static_cast<size_t>(std::ranges::find_if_not(sql, is_in_word) - sql.begin());
    if (size > 0) words.insert(ascii_lower(sql.substr(0, size)));
    sql.remove_prefix(std::max<size_t>(size, 1));
  }
  return words;
}

}  // namespace

std::string_view options_of_sql_client(const std::string& client) {
  const std::string program = program_of_client(client);
  if (program == "psql") return " -XqAw -F ' | ' -P null=NULL -v ON_ERROR_STOP=1";
  if (program == "mariadb" || program == "mysql") return " --batch --table";
  return "";
}

// The marks tell rows from notices and from empty lines, and show that no output is missing.
std::string script_of_query(std::string_view sql) {
  return fmt::format(
      "SELECT 'seedbed_begin' AS mark;\n"
      "SELECT 'seedbed_row' AS seedbed_columns, answer.* FROM (\n{}\n) AS answer LIMIT {};\n"
      "SELECT 'seedbed_end' AS mark;\n",
      without_semicolon(sql), kShownRows + 1);
}

wire::QueryAnswer answer_of(const programs::Job& job) {
  wire::QueryAnswer answer;
  bool has_begin = false;
  bool has_end = false;
  for (const std::string& line : job.last_lines) {
    has_begin |= values_after("seedbed_begin", line).has_value();
    has_end |= values_after("seedbed_end", line).has_value();
    if (const auto columns = values_after("seedbed_columns", line)) answer.set_columns(*columns);
    if (const auto row = values_after("seedbed_row", line))
      answer.add_row(answer.row_size() < kShownRows ? *row : kFurtherRows);
  }
  if (!job.succeeded()) {
    programs::Job errors{.status = job.status, .last_lines = job.last_errors};
    answer.set_failure("its client " + errors.describe_end());
  } else if (answer.row().empty() && !(has_begin && has_end)) {
    answer.set_failure("its client printed no complete answer" + job.describe_output());
  }
  return answer;
}

std::string script_of_tables(const std::string& client, std::string_view sql) {
  if (program_of_client(client) == "psql")
    return fmt::format(kTablesInPostgres, without_semicolon(sql));
  std::string words = "''";
  for (const std::string& word : words_of_sql(sql)) words += fmt::format(", '{}'", word);
  return fmt::format(kTablesInMariaDb, words);
}

std::vector<QueriedTable> tables_of(const programs::Job& job) {
  std::vector<QueriedTable> tables;
  if (!job.succeeded()) return tables;
  for (const std::string& line : job.last_lines) {
    const std::string row = values_after("seedbed_table", line).value_or("");
    if (row.find_first_not_of("01") < 2 || row.size() <= 2) continue;  // such as a heading
    tables.push_back({.name = row.substr(2), .has_rows = row[0] == '1', .had_rows = row[1] == '1'});
  }
  return tables;
}

bool selects_some_rows(std::string_view sql, const std::vector<QueriedTable>& tables) {
  const std::set<std::string> words = words_of_sql(sql);
  for (const char* word : {"where", "having", "join", "except", "intersect"}) {
    if (words.contains(word)) return true;
  }
  // A table that the query does not name is read by a view or a function, which selects.
  return std::ranges::any_of(tables, [&](const QueriedTable& table) {
    const std::string name = table.name.substr(table.name.rfind('.') + 1);
    return !std::ranges::includes(words, words_of_sql(name));
  });
}

}  // namespace seedbed::servers
