// Reads Redis with one script, which runs atomically in the server.
#include <fmt/format.h>

#include <utility>

#include "protocols/servers/examples/database_client.h"
#include "protocols/servers/examples/database_source.h"
#include "sim/core/strings.h"
#include "sim/programs/records/json.h"

namespace seedbed::servers {
namespace {

constexpr std::string_view kRedisBegin = "seedbed_begin\n";
constexpr std::string_view kRedisEnd = "\nseedbed_end\n";

// The client prints an error as a line of its output.
bool is_whole_redis_reply(std::string_view output) {
  return output.starts_with(kRedisBegin) ? output.ends_with(kRedisEnd) : output.ends_with("\n\n");
}

class RedisSource final : public DatabaseSource {
 public:
  RedisSource(programs::Machine& server, std::string client)
      : role_(server.role().name()),
        client_(server, std::move(client) + " --raw"),
        // The client reads the escapes that JSON has for a text in ASCII.
        command_(fmt::format("EVAL {} 0\n",
                             programs::to_line(database_scripts().at("read_redis.lua")))) {}

  void read(DatabaseReading& reading) override {
    std::optional<std::string> reply;
    for (int attempt = 0; attempt < 2; ++attempt) {
      reply = client_.ask(command_, is_whole_redis_reply);
      if (reply && reply->starts_with(kRedisBegin)) return add_rows(*reply, reading);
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
  return std::make_unique<RedisSource>(server, std::move(client));
}

}  // namespace seedbed::servers
