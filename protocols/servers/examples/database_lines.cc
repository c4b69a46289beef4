// Databases whose client prints a line for each row: Redis, with one script that runs atomically in
// the server, and those with a client called seedbed-rows.
#include <fmt/format.h>

#include <utility>

#include "protocols/servers/examples/database_client.h"
#include "protocols/servers/examples/database_source.h"
#include "sim/core/strings.h"
#include "sim/programs/records/json.h"

namespace seedbed::servers {
namespace {

constexpr std::string_view kRowsBegin = "seedbed_begin\n";
constexpr std::string_view kRowsEnd = "\nseedbed_end\n";

// redis-cli prints an error as a line of its output.
bool has_all_rows(std::string_view output) {
  return output.starts_with(kRowsBegin) ? output.ends_with(kRowsEnd) : output.ends_with("\n\n");
}

class LineSource final : public DatabaseSource {
 public:
  LineSource(programs::Machine& server, std::string client, std::string command)
      : role_(server.role().name()),
        client_(server, std::move(client)),
        command_(std::move(command)) {}

  void read(DatabaseReading& reading) override {
    std::optional<std::string> reply;
    for (int attempt = 0; attempt < 2; ++attempt) {
      reply = client_.ask(command_, has_all_rows);
      if (reply && reply->starts_with(kRowsBegin)) return add_rows(*reply, reading);
      client_.close();
    }
    reading.mark_unread(role_, std::string(without_blanks(reply.value_or(client_.complaint()))));
  }

  void skip_ids(uint32_t /*count*/) override {}  // nothing tells its counters from other numbers

 private:
  void add_rows(const std::string& reply, DatabaseReading& reading) const {
    const std::vector<std::string> lines = split_terminated(reply, '\n');
    for (size_t i = 1; i + 1 < lines.size(); ++i) {
      const std::string& line = lines[i];
      const size_t tab = line.find('\t');
      reading.rows[role_ + "." + line.substr(0, tab)].insert(
          with_valid_encoding(line.substr(tab + 1)));
    }
  }

  std::string role_;
  DatabaseClient client_;
  std::string command_;
};

}  // namespace

std::unique_ptr<DatabaseSource> make_redis_source(programs::Machine& server, std::string client) {
  // The client reads the escapes that JSON has for a text in ASCII.
  return std::make_unique<LineSource>(
      server, std::move(client) + " --raw",
      fmt::format("EVAL {} 0\n", programs::to_line(database_scripts().at("read_redis.lua"))));
}

std::unique_ptr<DatabaseSource> make_line_source(programs::Machine& server, std::string client) {
  return std::make_unique<LineSource>(server, std::move(client), "\n");
}

}  // namespace seedbed::servers
