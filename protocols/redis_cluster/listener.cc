#include "protocols/redis_cluster/listener.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "protocols/redis_cluster/core/commands.h"
#include "protocols/redis_cluster/replication.h"
#include "protocols/redis_cluster/resp.h"
#include "protocols/redis_cluster/topology.h"

namespace seedbed::redis_cluster {
namespace {

constexpr Duration kServerTimeout = 3 * kMaxBlocking;
constexpr Duration kFirstRecoveryTimeout = 20ms;
// Replies to a pipeline are written together, up to this size or that of a command.
constexpr size_t kFlushBytes = 64 << 10;

// The first six fields of COMMAND's reply, from which clients learn where the keys are.
wire::Reply describe_commands(const Words& words) {
  std::vector<wire::Reply> all;
  for (const CommandInfo& command : commands()) {
    if (command.name.find('|') != std::string_view::npos) continue;
    const bool has_keys = command.run != nullptr;
    std::vector<wire::Reply> flags;
    if (has_keys) flags.push_back(reply::status(command.writes ? "write" : "readonly"));
    const int first = has_keys ? 1 : 0;
    const bool has_many = command.key_step > 0;
    all.push_back(reply::array({reply::bulk(std::string(command.name)),
                                reply::integer(command.arity), reply::array(std::move(flags)),
                                reply::integer(first), reply::integer(has_many ? -1 : first),
                                reply::integer(has_many ? command.key_step : first)}));
  }
  if (words.size() == 1) return reply::array(std::move(all));
  return reply::error("ERR COMMAND has no subcommands here");
}

class RespSession {
 public:
  RespSession(Env& env, const std::vector<NodeId>& servers, SizeLimits limits,
              OutsideClient& client)
      : env_(env), servers_(servers), limits_(limits), client_(client) {}

  void run() {
    await_recovery();
    RespParser parser(limits_);
    std::string out;
    while (is_open_) {
      const Result<std::string> bytes = client_.read();
      if (!bytes) return;
      parser.feed(*bytes);
      while (is_open_) {
        std::optional<Words> words = parser.next();
        if (!words) break;
        encode(execute(*std::move(words)), out);
        if (out.size() >= std::min(kFlushBytes, limits_.command_bytes())) flush(out);
      }
      if (is_open_ && !parser.error().empty()) {
        encode(close_with(reply::error("ERR Protocol error: " + parser.error())), out);
      }
      flush(out);
    }
  }

 private:
  // Blocks. The server drops all requests until it has recovered its log.
  void await_recovery() {
    for (Duration timeout = kFirstRecoveryTimeout; timeout < kServerTimeout; timeout *= 2) {
      if (env_.call<wire::Topology>(env_.self(), wire::Topology::Request(), timeout)) return;
    }
  }

  void flush(std::string& out) {
    if (!out.empty() && !client_.write(out)) is_open_ = false;
    out.clear();
  }

  wire::Reply execute(Words words) {
    const bool asking = std::exchange(asking_, false);
    // A web page can make a browser send these lines to a local port, with commands after them.
    if (is_word(words[0], "post") || is_word(words[0], "host:")) {
      return close_with(reply::error("ERR this port speaks RESP, not HTTP"));
    }
    const CommandInfo* command = find_command(words);
    if (std::optional<wire::Reply> error = check_usage(command, words)) return *std::move(error);
    if (command->run == nullptr) {
      if (auto result = execute_locally(command->name, words)) return *std::move(result);
      if (auto result = describe(command->name, words)) return *std::move(result);
    }
    if (command->name == "migrate" && !name_target(words)) {
      return reply::error("ERR The target is not a node of this cluster");
    }
    wire::Command::Request request;
    request.mutable_words()->Swap(&words);
    request.set_asking(asking);
    request.set_readonly(readonly_);
    if (last_write_) *request.mutable_last_write() = *last_write_;
    auto response = env_.call<wire::Command>(env_.self(), std::move(request), kServerTimeout);
    if (!response) return unanswered(response.error());
    if (response->has_written()) last_write_ = response->written();
    if (!response->reply().has_redirect()) return std::move(*response->mutable_reply());
    const wire::Redirect& redirect = response->reply().redirect();
    return reply::error(fmt::format("{} {} {}", redirect.is_ask() ? "ASK" : "MOVED",
                                    redirect.slot(),
                                    endpoint_of(client_, NodeId{redirect.node()})));
  }

  // Empty if the command needs the server.
  std::optional<wire::Reply> execute_locally(std::string_view name, const Words& words) {
    if (name == "ping" && words.size() == 1) return reply::status("PONG");
    if (name == "ping" && words.size() > 2) return reply::wrong_arity(name);
    if (name == "ping" || name == "echo") return reply::bulk(words[1]);
    if (name == "command") return describe_commands(words);
    if (name == "cluster|myid") return reply::bulk(node_name(env_.self()));
    if (name == "cluster|keyslot") return reply::integer(key_slot(words[2]));
    if (name == "quit") return close_with(reply::ok());
    if (name == "select") {
      const std::optional<int64_t> database = parse_integer(words[1]);
      if (!database) return reply::not_an_integer();
      return *database == 0 ? reply::ok()
                            : reply::error("ERR SELECT is not allowed in cluster mode");
    }
    if (name == "asking") {
      asking_ = true;
    } else if (name == "readonly" || name == "readwrite") {
      readonly_ = name == "readonly";
    } else {
      return std::nullopt;
    }
    return reply::ok();
  }

  // Empty if the command does not describe the topology.
  std::optional<wire::Reply> describe(std::string_view name, const Words& words) {
    wire::Reply (TopologyReplies::*render)() const = nullptr;
    if (name == "cluster|nodes") render = &TopologyReplies::nodes;
    if (name == "cluster|slots") render = &TopologyReplies::slots;
    if (name == "cluster|shards") render = &TopologyReplies::shards;
    if (name == "cluster|info") render = &TopologyReplies::cluster_info;
    if (render == nullptr && name != "info") return std::nullopt;
    const auto topology =
        env_.call<wire::Topology>(env_.self(), wire::Topology::Request(), kServerTimeout);
    if (!topology) return unanswered(topology.error());
    const TopologyReplies replies(env_.self(), *topology, client_);
    return render != nullptr ? (replies.*render)() : replies.info(words);
  }

  // Replaces the host of a MIGRATE by the ID of the node at that address.
  bool name_target(Words& words) const {
    for (const NodeId server : servers_) {
      if (endpoint_of(client_, server) != words[1] + ":" + words[2]) continue;
      words[1] = node_name(server);
      return true;
    }
    return false;
  }

  wire::Reply unanswered(Error error) {
    if (error == Error::kUnavailable) return reply::error("LOADING The server is not ready");
    return close_with(reply::error("IOERR The server did not answer; the outcome is unknown"));
  }

  wire::Reply close_with(wire::Reply last) {
    is_open_ = false;
    return last;
  }

  Env& env_;
  const std::vector<NodeId>& servers_;
  SizeLimits limits_;
  OutsideClient& client_;
  bool is_open_ = true;
  bool asking_ = false;  // for the next command only
  bool readonly_ = false;
  std::optional<wire::Position> last_write_;
};

}  // namespace

void serve_resp(Env& env, const std::vector<NodeId>& servers, SizeLimits limits,
                OutsideClient& client) {
  RespSession(env, servers, limits, client).run();
}

}  // namespace seedbed::redis_cluster
