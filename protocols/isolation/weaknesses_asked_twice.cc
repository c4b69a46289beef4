#include "protocols/isolation/weaknesses_asked_twice.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocols/isolation/invariants_log.h"
#include "protocols/isolation/isolation.pb.h"
#include "sim/check/cause_index.h"
#include "sim/check/isolation/isolation.h"
#include "sim/check/payload.h"
#include "sim/check/run_history.h"
#include "sim/check/workloads/accessed_keys.h"
#include "sim/check/workloads/rewritten_lists.h"
#include "sim/core/bytes.h"

namespace seedbed::isolation {
namespace {

// The operation number in the request's deduplication record; 0 if it writes none.
uint64_t number_in(const wire::Commit::Request& request) {
  for (const wire::Write& write : request.writes()) {
    if (write.key().starts_with("last/")) return ByteReader(write.value().bytes()).u64();
  }
  return 0;
}

class AskedTwiceExcused final : public ExcusedChecker {
 public:
  AskedTwiceExcused(Excuse excuse, bool of_lists, std::unique_ptr<Checker> inner)
      : ExcusedChecker(std::move(inner)), excuse_(std::move(excuse)), of_lists_(of_lists) {}

  EventKinds interests() const override {
    return ExcusedChecker::interests()
        .with(EventKind::kInvoke)
        .with(EventKind::kReturn)
        .with(EventKind::kSend);
  }
  void share(const std::shared_ptr<RunHistory>& history) override {
    ExcusedChecker::share(history);
    history_ = history;
  }
  void on_event(const TraceEvent& event) override {
    ExcusedChecker::on_event(event);
    if (event.kind == EventKind::kInvoke) running_[event.node] = event.id;
    if (event.kind == EventKind::kInvoke || event.kind == EventKind::kReturn) {
      history_->follow(event);
    } else if (const auto* request = payload_as<wire::Commit::Request>(event)) {
      note(event, *request);
    }
  }

 private:
  struct Asked {
    uint64_t id = 0;  // of the operation, in the history
    std::set<TransactionName> as;
    Fact again;  // the first retry as a different transaction
  };

  // The first request is sent while the operation is pending; a duplicate may be sent later.
  void note(const TraceEvent& event, const wire::Commit::Request& request) {
    const uint64_t number = number_in(request);
    if (number == 0) return;
    Asked& asked = asked_[{event.node, number}];
    if (asked.as.empty()) asked.id = running_[event.node];
    const TransactionName name{request.id().life(), request.id().n()};
    if (!asked.as.insert(name).second || asked.as.size() != 2) return;
    asked.again =
        fact(event, fmt::format("asks for its operation {} as {}, and did so as {}", number,
                                to_string(*asked.as.rbegin()), to_string(*asked.as.begin())));
  }

  std::optional<Excuse> excuse(const CheckResult& broken) override {
    if (!std::exchange(indexed_, true)) index_causes();
    const Fact* cause = causes_.latest_before(broken);
    if (cause == nullptr) return std::nullopt;
    Excuse excuse = excuse_;
    excuse.facts = {*cause};
    return excuse;
  }

  // Duplicated operations are causes only if the history satisfies its level without their reads.
  void index_causes() {
    std::map<uint64_t, Fact> twice;  // by Entry::id
    for (const auto& [operation, asked] : asked_) {
      if (asked.as.size() > 1) twice.emplace(asked.id, asked.again);
    }
    if (twice.empty()) return;
    History history = without_reads_of(twice);
    if (of_lists_) history = lists_as_registers(history);
    constexpr IsolationLevel kLevel = IsolationLevel::kReadCommitted;
    if (judge_isolation(history, {.only = kLevel}).of(kLevel) != LevelStatus::kKept) return;
    const History& whole = history_->so_far();
    for (const Entry& entry : whole.entries()) {
      const auto again = twice.find(entry.id);
      if (again == twice.end()) continue;
      causes_.add(keys_accessed(whole, entry), again->second.event, again->second);
    }
  }

  // Only the writes of an operation with an unknown outcome are checked.
  History without_reads_of(const std::map<uint64_t, Fact>& operations) const {
    HistoryParts parts = history_->so_far().parts();
    for (Entry& entry : parts.entries) {
      if (operations.contains(entry.id)) entry.response = Response::info("asked for twice");
    }
    return History(std::move(parts));
  }

  Excuse excuse_;
  bool of_lists_;
  std::map<NodeId, uint64_t> running_;  // the history's id of each client's operation
  std::map<std::pair<NodeId, uint64_t>, Asked> asked_;
  bool indexed_ = false;  // causes_ is built for the first violation
  CauseIndex<Fact> causes_;
  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
};

}  // namespace

std::unique_ptr<Checker> make_asked_twice_excused(Excuse excuse, bool of_lists,
                                                  std::unique_ptr<Checker> inner) {
  return std::make_unique<AskedTwiceExcused>(std::move(excuse), of_lists, std::move(inner));
}

}  // namespace seedbed::isolation
