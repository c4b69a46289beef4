// Reads MariaDB and MySQL. One connection reaches all their databases.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "protocols/servers/examples/database_sql.h"
#include "sim/core/join.h"

namespace seedbed::servers {
namespace {

std::string mariadb_literal(std::string_view text) {
  std::string escaped;
  for (const char c : text) escaped.append(c == '\\' ? 2 : 1, c);
  return sql_quoted(escaped, '\'');
}

std::string mariadb_value(const SqlColumn& column, const std::string& row) {
  constexpr std::array kBinaryTypes{"binary", "blob",    "geom",  "linestring",
                                    "point",  "polygon", "vector"};
  const auto is_type = [&](const char* part) {
    return column.type.find(part) != std::string::npos;
  };
  std::string name = row + "." + sql_quoted(column.name, '`');
  // Columns with different collations cannot be the arguments of one function.
  if (column.is_text) return fmt::format("CONVERT({} USING utf8mb4)", name);
  if (std::ranges::any_of(kBinaryTypes, is_type)) return fmt::format("LOWER(HEX({}))", name);
  return column.type == "bit" ? name + " + 0" : name;
}

// A JSON column keeps the line breaks with which it was written.
std::string mariadb_row(const SqlTable& table, const std::string& row) {
  std::vector<std::string> members;
  members.reserve(table.columns.size());
  for (const SqlColumn& column : table.columns)
    members.push_back(mariadb_literal(column.name) + ", " + mariadb_value(column, row));
  return fmt::format(R"(REPLACE(CONVERT(JSON_OBJECT({}) USING utf8mb4), '\n', ' '))",
                     join_with(members, ", "));
}

std::string mariadb_triggers(const SqlTable& table, uint64_t key) {
  const std::string gone =
      fmt::format("({}, CONCAT('{}', {}))", key, kMarkOfGoneRow, mariadb_row(table, "OLD"));
  const std::string come = fmt::format("({}, {})", key, mariadb_row(table, "NEW"));
  const auto trigger = [&](std::string_view event, const std::string& entries) {
    return fmt::format(
        "CREATE TRIGGER {0}.seedbed_{1}_{2} AFTER {2} ON {3} FOR EACH ROW INSERT INTO "
        "seedbed.changes VALUES {4};\n",
        sql_quoted(table.schema, '`'), key, event, name_in_sql(table, '`'), entries);
  };
  return trigger("INSERT", come) + trigger("DELETE", gone) + trigger("UPDATE", gone + ", " + come);
}

constexpr SqlDialect kMariaDbDialect{
    .name = "mariadb",
    .options = " --batch --raw --skip-column-names --unbuffered --force --skip-reconnect",
    // The server counts its statements by kind. Unlike the catalog, those numbers are in memory.
    .version =
        "SHOW GLOBAL STATUS WHERE variable_name IN ('Com_alter_table', 'Com_create_table', "
        "'Com_drop_db', 'Com_drop_table', 'Com_rename_table');",
    .end_mark = "SELECT 'seedbed_end';",
    .quote = '`',
    .row_as_json = [](const SqlTable& table) { return mariadb_row(table, "t"); },
    .prepare =
        [](const std::string& query) {
          return fmt::format("PREPARE seedbed_rows FROM {};", mariadb_literal(query));
        },
    .add_triggers = mariadb_triggers};

}  // namespace

std::unique_ptr<DatabaseSource> make_mariadb_source(programs::Machine& server, std::string client) {
  return std::make_unique<SqlSource>(
      server, kMariaDbDialect,
      SqlSource::Names{.client = std::move(client), .prefix = server.role().name()});
}

}  // namespace seedbed::servers
