// SqliteCopy: opens a copy of a node's SQLite database in memory. A Content shares its sectors with
// the original, so the copy costs only what is read of it.
//
//   SqliteCopy copy({.database = content});
//   for (SqliteQuery rows(copy, "SELECT * FROM notes"); rows.next();) use(rows.values());
//
// Both classes need a ChildDoor.
#pragma once

#include <sqlite3.h>

#include <map>
#include <string>
#include <vector>

#include "sim/os/supervisor/data/content.h"
#include "sim/programs/records/json.h"

namespace seedbed::servers {

class SqliteCopy {
 public:
  struct Files {
    guest::Content database;
    guest::Content write_ahead_log = {};
    guest::Content rollback_journal = {};
  };

  explicit SqliteCopy(const Files& files);
  ~SqliteCopy();
  SqliteCopy(const SqliteCopy&) = delete;
  SqliteCopy& operator=(const SqliteCopy&) = delete;

  // The file with all committed transactions and no others, so it needs no log and no journal.
  const guest::Content& database() const;
  // Why the latest query has failed; empty if it has not.
  const std::string& error() const { return error_; }

 private:
  friend class SqliteQuery;

  std::map<std::string, guest::Content> files_;  // by the names that SQLite gives them
  std::string name_;                             // of `file_system_`
  sqlite3_vfs file_system_;
  sqlite3* connection_ = nullptr;
  std::string error_;
};

class SqliteQuery {
 public:
  // `copy` must outlive it.
  SqliteQuery(SqliteCopy& copy, const std::string& sql);
  ~SqliteQuery() { sqlite3_finalize(statement_); }
  SqliteQuery(const SqliteQuery&) = delete;
  SqliteQuery& operator=(const SqliteQuery&) = delete;

  // Moves to the next row. False after the last one, and after an error.
  bool next();
  std::vector<std::string> column_names() const;
  // Of the present row, as an array. A blob is in hexadecimal.
  programs::Json values() const;

 private:
  SqliteCopy& copy_;
  sqlite3_stmt* statement_ = nullptr;
  bool has_ended_ = false;
};

}  // namespace seedbed::servers
