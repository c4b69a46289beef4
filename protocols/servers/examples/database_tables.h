// The tables of an SQL database, as the scripts list_postgres.sql and list_mariadb.sql list them.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

namespace seedbed::servers {

struct SqlColumn {
  std::string name;
  std::string type;  // only in MariaDB, as is the next field
  bool is_text = false;
  bool is_generated = false;  // or the table's whole primary key, and an integer
};

struct SqlTable {
  std::string schema;
  std::string name;
  std::string subject;
  std::vector<SqlColumn> columns;  // sorted by name
  bool is_logged = false;          // Seedbed's triggers log its changes
  bool evades_triggers = false;    // they would miss some, or log some that are rolled back
};

struct SqlCatalog {
  std::vector<SqlTable> tables;  // sorted
  // The tables that only imitate sequences, each with the column of its counter alone.
  std::vector<SqlTable> counters;
  std::set<std::string> other_databases;
};

// Each subject begins with `prefix` and a dot. Returns nothing if the listing is incomplete.
std::optional<SqlCatalog> catalog_of(const std::vector<std::string>& lines,
                                     const std::string& prefix);

}  // namespace seedbed::servers
