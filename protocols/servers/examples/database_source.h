// DatabaseSource: how DatabaseReader reads one kind of database.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "protocols/servers/examples/database_rows.h"
#include "sim/programs/node/machine.h"

namespace seedbed::servers {

struct DatabaseReading {
  // Adds kUnreadRow. `subject` is a table, or a role for all its tables.
  void mark_unread(const std::string& subject, const std::string& why) {
    rows[subject] = {kUnreadRow};
    unread[subject] = why;
  }

  // It is the first of two readings that are compared. Only then may a source change what it reads,
  // or how. A file that is found later, for example, may have had its rows all along.
  bool is_baseline = false;
  DatabaseRows rows = {};
  std::set<std::string> generated_columns = {};
  std::map<std::string, std::string> unread = {};  // the reasons, by subject
  std::set<std::string> changed_files = {};        // since the baseline, and not of a database
};

// Only fibers of the server's node may use it. Its functions block.
class DatabaseSource {
 public:
  virtual ~DatabaseSource() = default;

  // Adds to `reading`.
  virtual void read(DatabaseReading& reading) = 0;
  virtual void skip_ids(uint32_t count) = 0;
};

// `client` is a command without placeholders. These do not block.
std::unique_ptr<DatabaseSource> make_postgres_source(programs::Machine& server, std::string client);
std::unique_ptr<DatabaseSource> make_mariadb_source(programs::Machine& server, std::string client);
std::unique_ptr<DatabaseSource> make_redis_source(programs::Machine& server, std::string client);
std::unique_ptr<DatabaseSource> make_line_source(programs::Machine& server, std::string client);

// The files of the folder `scripts`, by name.
std::map<std::string, std::string> database_scripts();

}  // namespace seedbed::servers
