// How a query is put to psql or mariadb, and how the answer is read from their output.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "protocols/servers/servers.pb.h"
#include "sim/programs/node/machine.h"

namespace seedbed::servers {

// The last row of an answer that has more than are shown.
inline constexpr const char* kFurtherRows = "and more";

// The options to append to the command `client`. Empty if its program is no known client.
std::string_view options_of_sql_client(const std::string& client);

// The client's input. Anything but one query is an error of the database.
std::string script_of_query(std::string_view sql);

// `job` has run that script, and has ended.
wire::QueryAnswer answer_of(const programs::Job& job);

struct QueriedTable {
  std::string name;
  bool has_rows = false;
  bool had_rows = false;  // the database knows that it was written at some time
};

// The input with which `client` lists the tables that `sql` reads. It causes no error for a valid
// query, because errors reach the database's log.
std::string script_of_tables(const std::string& client, std::string_view sql);
// `job` has run that script. Empty if it has failed.
std::vector<QueriedTable> tables_of(const programs::Job& job);

// False if `sql` returns all rows of `tables`, which are then meant to be empty.
bool selects_some_rows(std::string_view sql, const std::vector<QueriedTable>& tables);

}  // namespace seedbed::servers
