// SqlSource: reads all tables of one connection with one prepared statement. Each read also gets a
// version of the schema, and lists the tables again if that has changed.
//
// A large table gets triggers that log its changes in the table seedbed.changes, and only that log
// is read. So its size costs nothing.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "protocols/servers/examples/database_client.h"
#include "protocols/servers/examples/database_source.h"
#include "protocols/servers/examples/database_tables.h"

namespace seedbed::servers {

// What differs between PostgreSQL and MariaDB.
struct SqlDialect {
  std::string_view name;      // as in the files of the folder `scripts`, such as list_NAME.sql
  std::string_view options;   // with which the client prints bare rows, and continues after errors
  std::string_view version;   // a statement whose lines begin with a letter
  std::string_view end_mark;  // prints the line "seedbed_end"
  char quote = '"';           // around a name
  // An expression for the row of `table`, which is called t, as a JSON object on one line.
  std::string (*row_as_json)(const SqlTable& table) = nullptr;
  // The statements that prepare `query` as seedbed_rows, in place of an earlier one.
  std::string (*prepare)(const std::string& query) = nullptr;
  // The statements that follow log_NAME.sql, and let `table` log its changes under `key`.
  std::string (*add_triggers)(const SqlTable& table, uint64_t key) = nullptr;
};

// `text` between two of `quote`, which is doubled within it.
std::string sql_quoted(std::string_view text, char quote);

// With its schema.
std::string name_in_sql(const SqlTable& table, char quote);

class SqlSource final : public DatabaseSource {
 public:
  struct Names {
    std::string client;  // a command without placeholders
    std::string prefix;  // of the subjects
  };
  // `dialect` must outlive it.
  SqlSource(programs::Machine& server, const SqlDialect& dialect, const Names& names);

  void read(DatabaseReading& reading) override;
  void skip_ids(uint32_t count) override;

  // As of the latest read. Empty if the tables could not be listed.
  const std::optional<SqlCatalog>& catalog() const { return catalog_; }
  void close() { client_.close(); }

 private:
  enum class Fetched { kAll, kOutdated, kFailed };
  using Lines = std::vector<std::string>;

  // These block.
  Lines ask(const std::string& script);
  bool list_tables();
  Fetched fetch_all(DatabaseRows& rows);
  void fetch_each(DatabaseReading& reading);
  void log_large_tables();

  std::string query_of(size_t table) const;
  Fetched take_rows(const Lines& lines, DatabaseRows& rows);

  const SqlDialect& dialect_;
  std::string role_;
  std::string prefix_;
  DatabaseClient client_;
  std::optional<SqlCatalog> catalog_;
  Lines version_;                // of the schema, from before `catalog_` was listed
  bool is_prepared_ = false;     // for `catalog_` and `large_`
  std::set<std::string> large_;  // the subjects that have had more rows than a first fetch takes
};

}  // namespace seedbed::servers
