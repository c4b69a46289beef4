// A fiber of each database's node does the work, because its Machine ends with the node. The reader
// and that fiber share only a Server, which points to neither.
#include "protocols/servers/examples/database_reader.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "protocols/servers/examples/database_source.h"
#include "protocols/servers/examples/database_sqlite.h"
#include "protocols/servers/examples/example_client.h"
#include "protocols/servers/servers.pb.h"
#include "sim/core/wait.h"
#include "sim/os/process/command.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::servers {
namespace {

// The client's name need not be the first word, as in "env PGPASSWORD=x psql". Returns null if the
// command names no known client.
std::unique_ptr<DatabaseSource> make_database_source(programs::Machine& server,
                                                     const std::string& client) {
  for (const std::string& word : words_of({client, "."})) {
    const std::string name = word.substr(word.rfind('/') + 1);
    if (name == "psql") return make_postgres_source(server, client);
    if (name == "mariadb" || name == "mysql") return make_mariadb_source(server, client);
    if (name == "redis-cli" || name == "valkey-cli") return make_redis_source(server, client);
    if (name == "seedbed-rows") return make_line_source(server, client);
  }
  return nullptr;
}

bool is_first_of_its_role(const programs::Machine& server) {
  const Setup& setup = server.setup();
  return server.env().self() == *std::ranges::find_if(setup.servers, [&](NodeId node) {
           return role_of(*setup.scenario, node)->name() == server.role().name();
         });
}

bool has_unread_subject(const DatabaseRows& rows) {
  return std::ranges::any_of(rows, [](const auto& one) { return one.second.contains(kUnreadRow); });
}

}  // namespace

struct DatabaseReader::Task {
  uint32_t skipped_ids = 0;  // 0: the rows are read
  bool is_baseline = false;
};

struct DatabaseReader::Server {
  Server(Scheduler& scheduler, std::string name) : role(std::move(name)), changed(scheduler) {}

  // Blocks until the node is killed.
  void serve(DatabaseSource& source) {
    const auto on_kill = [](Server* server) {
      server->is_serving = false;
      server->changed.notify_all();
    };
    const std::unique_ptr<Server, decltype(on_kill)> guard(this, on_kill);
    is_serving = true;
    for (;;) {
      while (!task) changed.wait();
      reading.is_baseline = task->is_baseline;
      if (task->skipped_ids == 0) {
        source.read(reading);
      } else {
        source.skip_ids(task->skipped_ids);
      }
      task.reset();
      changed.notify_all();
    }
  }

  std::string role;
  std::shared_ptr<SqliteFiles> files;  // null on the node of a database server
  Signal changed;
  bool is_serving = false;
  std::optional<Task> task;  // until it is done
  DatabaseReading reading;
};

void DatabaseReader::offer(programs::Machine& server) {
  const auto& databases = server.setup().options_as<wire::Options>().examples().database();
  const auto own = std::ranges::find(databases, server.role().name(), &examples::Database::role);
  const bool is_database = own != databases.end();
  if (!(is_database || sends_examples(server.setup())) || !is_first_of_its_role(server)) return;
  const auto reader = server.setup().views->get<DatabaseReader>();
  const NodeId node = server.env().self();
  const auto shared = std::make_shared<Server>(server.env().scheduler(), server.role().name());
  if (!is_database) {
    shared->files = reader->servers_.contains(node) ? reader->servers_[node]->files
                                                    : std::make_shared<SqliteFiles>();
  }
  const std::shared_ptr<DatabaseSource> source =
      is_database ? make_database_source(server, server.filled(own->client()))
                  : make_sqlite_source(server, shared->files);
  if (source == nullptr) {
    reader->without_client_[shared->role] =
        "its client is none of psql, mariadb, mysql and redis-cli";
    return;
  }
  reader->servers_[node] = shared;
  server.env().spawn("rows", [shared, source] { shared->serve(*source); });
}

DatabaseReader::Rows DatabaseReader::read() {
  unread_ = without_client_;
  Rows rows = run_on_servers({.is_baseline = true});
  is_complete_ = !has_unread_subject(rows);
  return rows;
}

std::vector<examples::Record> DatabaseReader::changes_since(const Rows& before) {
  unseen_changes_.clear();
  const Rows after = run_on_servers({});
  is_complete_ = !has_unread_subject(before) && !has_unread_subject(after);
  std::vector<examples::Record> changes = changed_rows({.before = before, .after = after});
  for (const examples::Record& record : changes) {
    if (expires(record) && !record.is_gone())
      unseen_changes_.insert("the expiring key " + record.subject());
  }
  std::erase_if(changes, expires);
  return changes;
}

void DatabaseReader::skip_ids(uint32_t count) {
  if (count > 0) run_on_servers({.skipped_ids = count});
}

bool DatabaseReader::knows(NodeId server) const {
  const auto found = servers_.find(server);
  return found != servers_.end() && found->second->files == nullptr;
}

DatabaseReader::Rows DatabaseReader::run_on_servers(const Task& task) {
  const auto servers = servers_;  // a node may restart meanwhile
  for (const auto& [node, server] : servers) {
    while (server->task && server->is_serving) server->changed.wait();
    server->task = task;
    server->changed.notify_all();
  }
  Rows rows;
  for (const auto& [node, server] : servers) {
    while (server->task && server->is_serving) server->changed.wait();
    DatabaseReading reading = std::exchange(server->reading, {});
    if (server->task && (server->files == nullptr || !server->files->databases.empty()))
      reading.mark_unread(server->role, "it was down");
    rows.merge(reading.rows);
    generated_columns_.merge(reading.generated_columns);
    unread_.merge(reading.unread);
    for (const std::string& path : reading.changed_files)
      unseen_changes_.insert(fmt::format("the file {} of {}", path, server->role));
  }
  return rows;
}

}  // namespace seedbed::servers
