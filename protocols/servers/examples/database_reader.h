// DatabaseReader: finds the changed rows in the databases of options.examples, with each database's
// own client on its own node. A client keeps running between two reads, so a snapshot saves its
// start. It also reads the SQLite files of the other services.
//
//   const DatabaseReader::Rows before = reader.read();                       // Blocks.
//   std::vector<examples::Record> changes = reader.changes_since(before);    // Blocks.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "protocols/servers/examples/database_rows.h"
#include "sim/programs/node/machine.h"
#include "sim/programs/plan/examples.pb.h"

namespace seedbed::servers {

// The nodes of a run share one through Setup::views.
class DatabaseReader {
 public:
  using Rows = DatabaseRows;

  // Called on each server once its program has started. Does not block.
  static void offer(programs::Machine& server);

  // The functions below block.
  Rows read();
  // A record for each row that is new, and for each that is gone. A changed row has both.
  std::vector<examples::Record> changes_since(const Rows& before);
  // Moves each sequence and each AUTO_INCREMENT on by `count`.
  void skip_ids(uint32_t count);

  // The columns whose values a database generates, such as "db.orders.id". Known after read().
  const std::set<std::string>& generated_columns() const { return generated_columns_; }
  // Why each table or role could not be read since the latest read().
  const std::map<std::string, std::string>& unread() const { return unread_; }
  // What the latest changes_since() has left out of its records: "the file /data/a.json of api".
  const std::set<std::string>& unseen_changes() const { return unseen_changes_; }
  // False if the latest read() or changes_since() has missed rows, which then count as unchanged.
  bool is_complete() const { return is_complete_; }
  // True if that server is one of options.examples.database, and its rows are read.
  bool knows(NodeId server) const;

 private:
  struct Server;
  struct Task;

  // Blocks until each server has done the task. Returns the rows that they have read.
  Rows run_on_servers(const Task& task);

  std::map<NodeId, std::shared_ptr<Server>> servers_;
  bool is_complete_ = true;
  std::set<std::string> generated_columns_;
  std::map<std::string, std::string> unread_;
  std::map<std::string, std::string> without_client_;  // a part of `unread_` that never changes
  std::set<std::string> unseen_changes_;
};

}  // namespace seedbed::servers
