// Reads the SQLite files that the programs of a node have opened for writing. It reads copies, so
// it takes none of their locks, and sees only what they have committed.
//
// A reading has the rows that differ from the file's first copy. Only the tables whose pages have
// changed are read, so the size of the others costs nothing.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protocols/servers/examples/database_source.h"
#include "protocols/servers/examples/database_tables.h"
#include "sim/os/supervisor/data/content.h"

namespace seedbed::servers {

// The copy of a database with which its readings are compared.
struct FirstSqliteCopy {
  guest::Content content;
  int64_t schema_version = -1;  // -1: there is no copy yet
  uint64_t page_bytes = 0;
  std::vector<SqlTable> tables = {};
  std::map<uint64_t, std::string> owners = {};  // the table or index of each page, if SQLite tells
};

// By their canonical paths on the node. It outlasts the node's restarts.
struct SqliteFiles {
  std::set<std::string> written;  // all files that have not been examined since their last change
  std::map<std::string, FirstSqliteCopy> databases;  // as of the latest baseline
};

// From now on, the node's file tree adds to `files->written`. Does not block.
std::unique_ptr<DatabaseSource> make_sqlite_source(programs::Machine& server,
                                                   std::shared_ptr<SqliteFiles> files);

}  // namespace seedbed::servers
