#include "sim/report/waits.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <map>
#include <string_view>
#include <utility>

#include "sim/core/join.h"
#include "sim/report/highlights.h"
#include "sim/report/sections.h"
#include "sim/report/standstill.h"
#include "sim/report/text.h"
#include "sim/world/message.h"

namespace seedbed {
namespace {

// A younger message or disk operation may merely have been in flight when the run ended.
constexpr Duration kMinWait = 200ms;
// A message that is answered must be sent this often to count as repeated.
constexpr uint64_t kMinRepeats = 3;
constexpr size_t kMaxMessageText = 60;

// Messages of one kind from one node to another.
struct Series {
  const StoredEvent* first = nullptr;
  const StoredEvent* last = nullptr;
  uint64_t count = 0;

  void add(const StoredEvent& event) {
    if (count++ == 0) first = &event;
    last = &event;
  }
};

// What the current incarnation of a server exchanged with one peer.
struct Traffic {
  std::map<std::string_view, Series> unanswered;  // by name: sent since the peer was last heard
  std::map<std::string, Series> sent;             // by name and shape: since the faults ended
  const StoredEvent* heard = nullptr;             // the send of the last message that arrived
  const StoredEvent* reply = nullptr;             // the same for the last reply
  Series owed;                                    // sends that arrived since the last one to it
  const StoredEvent* drop = nullptr;  // set unless a message reached the peer after this drop
};

struct Activity {
  bool down = false;
  const StoredEvent* paused = nullptr;
  std::string_view outside;                   // what healing left it for good: "cut off"
  const StoredEvent* pending_disk = nullptr;  // the oldest
  const StoredEvent* last_sent = nullptr;
  const StoredEvent* last_said = nullptr;  // a probe or log line
  std::map<NodeId, Traffic> peers;
};

bool is_named_as_reply(const StoredEvent& send) {
  return send.name == kRefusal.name || send.name.ends_with("Response") ||
         send.caption.ends_with("_ok") || send.caption == "error";
}

std::string message_text(const StoredEvent& send) {
  if (send.content.empty()) return plain(send.caption);
  return fmt::format("{} [{}]", plain(send.caption), cut(plain(send.content), kMaxMessageText));
}

std::string series_text(const Series& series) {
  if (series.count == 1) return "sent at " + seconds_text(series.first->time);
  return fmt::format("sent {} since {}", count_text(series.count, "time"),
                     seconds_text(series.first->time));
}

class WaitAnalysis {
 public:
  explicit WaitAnalysis(const ReportInput& input) : input_(input), end_(input.events.back().time) {
    for (const StoredEvent& event : input.events) follow(event);
  }

  std::vector<std::string> waits_of(NodeId node, bool& idle) {
    const Activity& server = nodes_[node];
    if (server.down)
      return {server.outside.empty() ? "a restart" : "nothing: it is down permanently"};
    if (server.paused != nullptr) {
      return {"the end of a pause that began at " + seconds_text(server.paused->time)};
    }
    std::vector<std::string> waits;
    if (!server.outside.empty()) {
      waits.push_back(fmt::format("the end of a fault: it stays {} permanently", server.outside));
    }
    if (server.pending_disk != nullptr && end_ - server.pending_disk->time >= kMinWait) {
      waits.push_back(fmt::format("its disk: an operation on {} is pending since {}",
                                  plain(server.pending_disk->name),
                                  seconds_text(server.pending_disk->time)));
    }
    add_unanswered(server, waits);
    add_repeated(server, waits);
    idle = waits.empty();
    if (idle) waits.push_back(idle_text(server));
    add_owed(server, waits);
    if (idle && server.last_said != nullptr) {
      waits.push_back(fmt::format("last said at {}: {}", seconds_text(server.last_said->time),
                                  cut(plain(server.last_said->caption), kMaxMessageText)));
    }
    return waits;
  }

 private:
  void follow(const StoredEvent& event) {
    Activity& node = nodes_[event.node];
    switch (event.kind) {
      case EventKind::kStart: node = {.outside = node.outside}; break;
      case EventKind::kCrash: node.down = true; break;
      case EventKind::kPause: node.paused = &event; break;
      case EventKind::kResume: node.paused = nullptr; break;
      case EventKind::kOutside: node.outside = event.name; break;
      case EventKind::kDiskSubmit:
        if (node.pending_disk == nullptr) node.pending_disk = &event;
        break;
      case EventKind::kProbe:
        if (!event.caption.empty()) node.last_said = &event;
        break;
      case EventKind::kHeal: heal(event); break;
      case EventKind::kSend: follow_send(event, node); break;
      case EventKind::kReceive: follow_receive(event, node); break;
      case EventKind::kDrop: node.peers[event.peer].drop = &event; break;
      default: break;
    }
  }

  void heal(const StoredEvent& event) {
    healed_ = event.time;
    for (auto& [id, node] : nodes_) {
      for (auto& [peer, exchange] : node.peers) exchange.sent.clear();
    }
  }

  void follow_send(const StoredEvent& send, Activity& sender) {
    Traffic& exchange = sender.peers[send.peer];
    exchange.owed = {};
    sender.last_sent = &send;
    if (is_client(send.peer) || is_named_as_reply(send)) return;
    exchange.unanswered[send.caption].add(send);
    exchange.sent[shape_of(message_text(send))].add(send);
  }

  void follow_receive(const StoredEvent& receive, Activity& receiver) {
    const StoredEvent* send = event_at(receive.cause);
    if (send == nullptr || send->kind != EventKind::kSend) send = &receive;
    Traffic& exchange = receiver.peers[receive.peer];
    exchange.unanswered.clear();
    exchange.heard = send;
    if (is_named_as_reply(*send)) {
      exchange.reply = send;
    } else {
      exchange.owed.add(*send);
    }
    nodes_[receive.peer].peers[receive.node].drop = nullptr;
  }

  const StoredEvent* event_at(EventIndex index) const {
    const auto found = std::partition_point(input_.events.begin(), input_.events.end(),
                                            [&](const auto& event) { return event.index < index; });
    return found != input_.events.end() && found->index == index ? &*found : nullptr;
  }

  bool is_client(NodeId node) const {
    return number(node) > input_.servers &&
           number(node) + input_.services < input_.node_names.size();
  }

  // True if the sender was still at it in the second half of the time after the faults.
  bool is_current(const Series& series) const {
    return series.last->time >= healed_ + (end_ - healed_) / 2;
  }

  // "n3", "n3 (down)", "n3 (dropped: partition)".
  std::string peer_text(NodeId peer, const Traffic& exchange) {
    const std::string name = node_name(input_, peer);
    const Activity& other = nodes_[peer];
    if (other.down) return name + " (down)";
    if (other.paused != nullptr) return name + " (paused)";
    if (!other.outside.empty()) return fmt::format("{} ({})", name, other.outside);
    if (exchange.drop == nullptr) return name;
    return fmt::format("{} (dropped: {})", name,
                       to_string(static_cast<DropReason>(exchange.drop->value)));
  }

  // One series of messages that stands for those of the same shape to several peers.
  struct Shared {
    Series series;
    std::vector<std::string> peers;
    const StoredEvent* answer = nullptr;
  };

  // The series that began first comes first.
  static std::vector<Shared> oldest_first(const std::map<std::string, Shared>& by_shape) {
    std::vector<Shared> all;
    all.reserve(by_shape.size());
    for (const auto& [shape, shared] : by_shape) all.push_back(shared);
    std::sort(all.begin(), all.end(), [](const Shared& a, const Shared& b) {
      return a.series.first->index < b.series.first->index;
    });
    return all;
  }

  // A single one-way message expects no answer. A call does, and so does a message that is resent.
  void add_unanswered(const Activity& server, std::vector<std::string>& waits) {
    std::map<std::string, Shared> by_shape;
    for (const auto& [peer, exchange] : server.peers) {
      for (const auto& [name, series] : exchange.unanswered) {
        const bool expects_answer =
            series.last->name.ends_with(".Request") || (series.count > 1 && is_current(series));
        if (!expects_answer || end_ - series.first->time < kMinWait) continue;
        Shared& shared = by_shape[shape_of(message_text(*series.last))];
        if (shared.peers.empty()) shared.series = series;
        shared.peers.push_back(peer_text(peer, exchange));
      }
    }
    for (const Shared& shared : oldest_first(by_shape)) {
      waits.push_back(fmt::format("an answer from {} to {}, {}", join_with(shared.peers, ", "),
                                  message_text(*shared.series.last), series_text(shared.series)));
    }
  }

  void add_repeated(const Activity& server, std::vector<std::string>& waits) {
    std::map<std::string, Shared> by_shape;
    for (const auto& [peer, exchange] : server.peers) {
      if (exchange.heard == nullptr || end_ - exchange.heard->time > (end_ - healed_) / 2) continue;
      for (const auto& [shape, series] : exchange.sent) {
        if (series.count < kMinRepeats || !is_current(series)) continue;
        Shared& shared = by_shape[shape];
        const bool replied =
            exchange.reply != nullptr && exchange.reply->time >= series.first->time;
        if (shared.peers.empty()) {
          shared = {.series = series, .answer = replied ? exchange.reply : exchange.heard};
        }
        shared.peers.push_back(node_name(input_, peer));
      }
    }
    for (const Shared& shared : oldest_first(by_shape)) {
      waits.push_back(fmt::format("repeats {} to {}, {}; last from {}: {}",
                                  message_text(*shared.series.last), join_with(shared.peers, ", "),
                                  series_text(shared.series), shared.peers.front(),
                                  message_text(*shared.answer)));
    }
  }

  // Names the client, or the server that keeps asking, that has waited longest for a message.
  void add_owed(const Activity& server, std::vector<std::string>& waits) const {
    const StoredEvent* oldest = nullptr;
    for (const auto& [peer, exchange] : server.peers) {
      const StoredEvent* request = exchange.owed.first;
      if (request == nullptr) continue;
      const bool asks = is_client(peer) || request->name.ends_with(".Request") ||
                        (exchange.owed.count >= kMinRepeats && is_current(exchange.owed));
      if (asks && (oldest == nullptr || request->index < oldest->index)) oldest = request;
    }
    if (oldest == nullptr || oldest->kind != EventKind::kSend || end_ - oldest->time < kMinWait) {
      return;
    }
    waits.push_back(fmt::format("has not answered {} from {}, sent at {}", message_text(*oldest),
                                node_name(input_, oldest->node), seconds_text(oldest->time)));
  }

  // The server asks nobody for anything, so its last message is the best clue.
  std::string idle_text(const Activity& server) {
    const StoredEvent* sent = server.last_sent;
    if (sent == nullptr) return "a first message: it has sent nothing since it started";
    const Traffic& exchange = server.peers.at(sent->peer);
    const bool silent = exchange.heard == nullptr || exchange.heard->index < sent->index;
    const bool to_silent_server = silent && !is_client(sent->peer) && end_ - sent->time >= kMinWait;
    return fmt::format("no open request; it last sent {} to {} at {}{}", message_text(*sent),
                       peer_text(sent->peer, exchange), seconds_text(sent->time),
                       to_silent_server ? ", and has not heard from it since" : "");
  }

  const ReportInput& input_;
  Time end_;
  Time healed_ = kStart;
  std::map<NodeId, Activity> nodes_;
};

}  // namespace

bool lacks_progress(const RunResult& result) {
  if (result.verdict == Verdict::kLiveness) return true;
  const CheckResult* check = deciding_check(result);
  const bool excused =
      result.verdict == Verdict::kExpectedWeakness || result.verdict == Verdict::kAssumptionBroken;
  return excused && check != nullptr && check->excused == CheckStatus::kLiveness;
}

std::vector<ServerWaits> waits_of_servers(const ReportInput& input) {
  if (input.events.empty()) return {};
  WaitAnalysis analysis(input);
  std::vector<ServerWaits> servers;
  for (Doings& doings : doings_of_servers(input)) {
    ServerWaits& server = servers.emplace_back(ServerWaits{doings.node, std::move(doings.state)});
    server.waits = analysis.waits_of(doings.node, server.is_idle);
  }
  return servers;
}

}  // namespace seedbed
