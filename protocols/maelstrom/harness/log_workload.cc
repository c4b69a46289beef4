// kafka: clients send to logs, and poll those that are assigned to them. The operations and their
// values are:
//
//   assign   [key ...]
//   send     [["send", key, message]], completed as [["send", key, [offset, message]]]
//   poll     [["poll"]], completed as [["poll", {key: [[offset, message] ...]}]]
//   crash    replaces the client by one without assigned logs
#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include "protocols/maelstrom/harness/key_pool.h"
#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"
#include "sim/check/workloads/log.h"

namespace seedbed::maelstrom::harness {
namespace {

using LogOffsets = std::map<std::string, int64_t>;

// The records that a send or poll shows. Only an ok completion has offsets.
std::vector<LogRecord> records_of(const Op& op) {
  std::vector<LogRecord> records;
  if (op.f == "send") {
    const Json& step = op.value[0];
    records.push_back({.key = step[1], .value = to_line(op.ok() ? step[2][1] : step[2])});
    if (op.ok()) records.back().offset = step[2][0].get<int64_t>();
  } else if (op.f == "poll" && op.ok()) {
    for (const auto& [key, pairs] : op.value[0][1].items()) {
      for (const Json& pair : pairs)
        records.push_back(
            {.key = key, .offset = pair[0].get<int64_t>(), .value = to_line(pair[1])});
    }
  }
  return records;
}

void raise_offsets(LogOffsets& highest, const Op& op) {
  for (const LogRecord& record : records_of(op)) {
    if (!record.offset) continue;
    int64_t& offset = highest.try_emplace(record.key, *record.offset).first->second;
    offset = std::max(offset, *record.offset);
  }
}

// Removes the keys of `wanted` whose offset the ok poll `op` has reached.
void remove_reached(LogOffsets& wanted, const Op& op) {
  for (const LogRecord& record : records_of(op)) {
    const auto found = wanted.find(record.key);
    if (found != wanted.end() && found->second <= record.offset) wanted.erase(found);
  }
}

void find_unseen(const std::vector<LogOperation>& operations, Analysis& analysis, Edn& types) {
  std::set<std::pair<std::string_view, std::string_view>> polled;
  for (const LogOperation& operation : operations) {
    for (const LogRecord& record : operation.polled) polled.emplace(record.key, record.value);
  }
  std::vector<const LogRecord*> unseen;
  for (const LogOperation& operation : operations) {
    for (const LogRecord& record : operation.sent) {
      if (record.offset && !polled.contains({record.key, record.value})) unseen.push_back(&record);
    }
  }
  if (unseen.empty()) return;
  types.add(Edn::keyword("unseen"));
  analysis.details.with("unseen", Edn::map().with("count", Edn::number(unseen.size())));
  analysis.find(
      Validity::kInvalid,
      fmt::format("unseen: no poll returned {} acknowledged messages, such as {} at offset "
                  "{} of key {}",
                  unseen.size(), unseen[0]->value, unseen[0]->offset.value_or(0), unseen[0]->key));
}

class LogWorkload final : public Workload {
 public:
  explicit LogWorkload(const Settings& settings)
      : Workload({.has_final_reads = true, .idempotent = "assign"}),
        mean_time_to_crash_(Duration(30s) / static_cast<int64_t>(settings.concurrency)),
        keys_(settings) {}

  Op next(Env& env, size_t /*thread*/) override {
    if (env.now() >= next_crash_) {
      next_crash_ = env.now() + draw_gap(env, mean_time_to_crash_);
      return {.f = "crash"};
    }
    // An assignment names the key of the operation that follows it.
    if (!upcoming_) upcoming_ = keys_.draw(env);
    const std::string key = std::to_string(upcoming_->key);
    if (draw_below(env, 64) == 0) {
      std::set<std::string> assigned{key};
      if (draw_below(env, 3) == 0) {
        for (const auto& [behind, offset] : unpolled_) assigned.insert(behind);
      }
      return {.f = "assign", .value = assigned};
    }
    const std::optional<int64_t> message = upcoming_->written;
    upcoming_.reset();
    if (!message) return poll();
    return {.f = "send", .value = Json::array({Json{"send", key, *message}})};
  }

  // The client's memory maps each assigned key to the next offset to poll.
  Json invoke(RpcClient& client, const Op& op) override {
    if (op.f == "crash") throw RpcFailure(RpcFailure::Kind::kIndefinite, Edn::keyword("crash"), "");
    if (op.f == "assign") return assign(client, op);
    if (op.f == "poll") return poll_and_commit(client);
    Json step = op.value[0];
    step[2] = {client.result_of(requests::send(step[1], step[2])), step[2]};
    return Json::array({std::move(step)});
  }

  void on_completion(size_t /*thread*/, const Op& completion) override {
    if (!completion.ok() || completion.is_final) return;
    raise_offsets(highest_, completion);
    if (completion.f == "send") raise_offsets(unpolled_, completion);
    if (completion.f == "poll") remove_reached(unpolled_, completion);
  }

  // A new client polls all logs from their beginning, until it has seen the end of each.
  void read_finally(Env& env, const Perform& perform) override {
    if (highest_.empty()) return;
    const NodeTime end = env.now() + 10s;
    LogOffsets wanted = highest_;
    Json keys = Json::array();
    for (const auto& [key, offset] : wanted) keys.push_back(key);
    perform({.f = "crash"});
    perform({.f = "assign", .value = std::move(keys), .is_final = true});
    while (env.now() < end) {
      Op final_poll = poll();
      final_poll.is_final = true;
      remove_reached(wanted, perform(std::move(final_poll)));
      if (wanted.empty()) return;
      env.sleep(draw_gap(env, 200ms));
    }
  }

  Analysis check(const Ops& ops) const override {
    std::deque<Entry> entries;
    std::vector<LogOperation> operations;
    for (const Op* op : completions_by_invocation(ops)) {
      if (op->f == "crash") continue;
      LogOperation& operation = operations.emplace_back();
      operation.entry = &entries.emplace_back(entry_of(ops, *op));
      operation.polls = op->f == "poll";
      (operation.polls ? operation.polled : operation.sent) = records_of(*op);
      if (op->f != "assign") continue;
      operation.kind = LogOperation::Kind::kAssign;
      operation.keys = op->value.get<std::vector<std::string>>();
      operation.seeks = op->is_final;
    }
    Analysis analysis;
    Edn types = Edn::list();
    for (const WorkloadAnomaly& anomaly : check_logs(operations).anomalies) {
      const std::string_view name = anomaly.name == "aborted-read" ? "G1a" : anomaly.name;
      types.add(Edn::keyword(name));
      analysis.details.with(name, Edn::map().with("count", Edn::number(anomaly.count)));
      analysis.find(Validity::kInvalid, fmt::format("{}: {}", name, anomaly.message));
    }
    find_unseen(operations, analysis, types);
    analysis.details.with("bad-error-types", types).with("error-types", types);
    return analysis;
  }

 private:
  static Op poll() { return {.f = "poll", .value = Json::array({Json::array({"poll"})})}; }

  // Maelstrom asks for the committed offsets, but does not use them: a new key begins at 0.
  static Json assign(RpcClient& client, const Op& op) {
    if (!op.is_final) client.call(requests::list_committed_offsets(op.value));
    Json positions = Json::object();
    for (const std::string key : op.value)
      positions[key] = op.is_final ? 0 : client.memory().value(key, int64_t{0});
    client.memory() = std::move(positions);
    return op.value;
  }

  static Json poll_and_commit(RpcClient& client) {
    Json& positions = client.memory();
    Json messages = client.result_of(requests::poll(positions));
    Json processed = Json::object();
    for (const auto& [key, pairs] : messages.items()) {
      int64_t last = -1;
      for (const Json& pair : pairs) last = std::max(last, pair[0].get<int64_t>());
      positions[key] = std::max(positions.value(key, int64_t{0}), last + 1);
      if (!pairs.empty()) processed[key] = std::max<int64_t>(last, 0);
    }
    if (!processed.empty()) client.call(requests::commit_offsets(processed));
    return Json::array({Json::array({"poll", std::move(messages)})});
  }

  Duration mean_time_to_crash_;
  KeyPool keys_;
  std::optional<KeyPool::Access> upcoming_;
  NodeTime next_crash_{};
  LogOffsets highest_;   // sent or polled before the final reads
  LogOffsets unpolled_;  // the highest offset sent to each log whose end no poll has reached
};

}  // namespace

std::unique_ptr<Workload> make_kafka(const Settings& settings) {
  return std::make_unique<LogWorkload>(settings);
}

}  // namespace seedbed::maelstrom::harness
