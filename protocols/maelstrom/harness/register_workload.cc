// lin-kv: groups of two threads for each node share a key. The first half of a group reads, and the
// other half writes and compares-and-sets the values 0 to 4. An operation's value is [key, value],
// or [key, [from, to]].
#include <algorithm>
#include <utility>
#include <vector>

#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"
#include "sim/check/linear/linearizability.h"

namespace seedbed::maelstrom::harness {
namespace {

// As in Maelstrom, an error says only that an operation had no effect. A read of null says nothing.
History register_history(const Ops& ops) {
  std::vector<Entry> entries;
  for (const Op* op : completions_by_invocation(ops)) {
    const Json& value = op->value[1];
    if (op->outcome == Outcome::kFail || (op->f == "read" && value.is_null())) continue;
    Entry& entry = entries.emplace_back(entry_of(ops, *op));
    std::string key = to_line(op->value[0]);
    if (op->f == "read") {
      entry.operation = Operation::get(std::move(key));
      entry.response = Response::found(to_line(value));
    } else if (op->f == "write") {
      entry.operation = Operation::put(std::move(key), to_line(value));
    } else {
      entry.operation = Operation::cas(std::move(key), to_line(value[0]), to_line(value[1]));
    }
  }
  return History(std::move(entries));
}

class RegisterWorkload final : public Workload {
 public:
  explicit RegisterWorkload(const Settings& settings)
      : Workload({.reuses_clients = true, .idempotent = "read"}),
        group_size_(2 * settings.nodes.size()),
        timeout_(std::max<Duration>(10 * settings.latency, 1s)) {
    while (groups_.size() * group_size_ < settings.concurrency) groups_.push_back(new_group());
  }

  Op next(Env& env, size_t thread) override {
    const uint64_t key = groups_[thread / group_size_].key;
    if (thread % group_size_ < group_size_ / 2) return {.f = "read", .value = {key, nullptr}};
    const uint64_t value = draw_below(env, kValues);
    if (draw_below(env, 3) == 0) return {.f = "write", .value = {key, value}};
    return {.f = "cas", .value = {key, {value, draw_below(env, kValues)}}};
  }

  Json invoke(RpcClient& client, const Op& op) override {
    const Json& key = op.value[0];
    const Json& value = op.value[1];
    if (op.f == "read") return {key, client.result_of(requests::read_register(key), timeout_)};
    client.call(op.f == "write" ? requests::write_register(key, value)
                                : requests::compare_and_set(key, value[0], value[1]),
                timeout_);
    return op.value;
  }

  // Each unknown outcome begins a new process. Few of them on a key keep the check quick.
  void on_completion(size_t thread, const Op& completion) override {
    Group& group = groups_[thread / group_size_];
    if (completion.outcome == Outcome::kInfo && ++group.processes > kProcessesPerKey)
      group = new_group();
  }

  Analysis check(const Ops& ops) const override {
    const History history = register_history(ops);
    Analysis analysis;
    Edn failures = Edn::vector();
    if (!history.empty()) {
      const CheckOutcome outcome = check_linearizable(history, key_value_model(),
                                                      {.max_steps = 400'000'000, .orders = false});
      if (outcome.status == CheckStatus::kViolation) {
        analysis.find(Validity::kInvalid, "not linearizable: " + outcome.message);
      } else if (outcome.status != CheckStatus::kPass && outcome.operations > 0) {
        analysis.find(Validity::kUnknown, outcome.message);
      }
      for (const KeyOutcome& key : outcome.keys) {
        if (key.status == CheckStatus::kViolation) failures.add(Edn::of(Json::parse(key.key)));
      }
    }
    analysis.details.with("failures", std::move(failures));
    return analysis;
  }

 private:
  static constexpr uint64_t kValues = 5;
  static constexpr size_t kProcessesPerKey = 20;

  struct Group {
    uint64_t key = 0;
    size_t processes = 0;  // that have used the key
  };
  Group new_group() { return {.key = next_key_++, .processes = group_size_}; }

  size_t group_size_;
  Duration timeout_;
  uint64_t next_key_ = 0;
  std::vector<Group> groups_;
};

}  // namespace

std::unique_ptr<Workload> make_lin_kv(const Settings& settings) {
  return std::make_unique<RegisterWorkload>(settings);
}

}  // namespace seedbed::maelstrom::harness
