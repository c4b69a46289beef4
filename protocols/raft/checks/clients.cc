// What clients may rely on: acknowledged operations are never lost.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "protocols/raft/checks/by_sequence.h"
#include "protocols/raft/checks/configurations.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/raft.pb.h"
#include "protocols/raft/server/convert.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/durability.h"
#include "sim/core/hash_map.h"
#include "sim/history/history.h"
#include "sim/history/orders.h"

namespace seedbed::raft {
namespace {

// Every acknowledged operation was executed by an entry that a quorum of the cluster has on disk,
// and goes on having: looked at whenever a client is answered, a server crashes or starts, and at
// the end. By Log Matching, who holds the last such entry holds the others.
class AcknowledgedIsDurable final : public Checker {
 public:
  AcknowledgedIsDurable(std::shared_ptr<ServerLogs> logs, const std::vector<NodeId>& founders,
                        Numbering numbering)
      : Checker("AcknowledgedIsDurable"),
        logs_(std::move(logs)),
        configurations_(founders),
        numbering_(numbering) {}
  EventKinds interests() const override {
    return EventKinds(EventKind::kProbe, EventKind::kDurable, EventKind::kStart, EventKind::kCrash,
                      EventKind::kInvoke, EventKind::kReturn);
  }
  bool needs(Topic topic) const override {
    return is_about<wire::Applied, wire::ConfigurationChanged>(topic);
  }

  void on_event(const TraceEvent& event) override {
    configurations_.follow(event);
    switch (event.kind) {
      case EventKind::kProbe:
        if (const auto* applied = payload_as<wire::Applied>(event)) execute(*applied);
        break;
      case EventKind::kInvoke: invoke(event); break;
      case EventKind::kReturn: complete(event); break;
      case EventKind::kDurable: logs_->follow(event); break;
      case EventKind::kCrash:
      case EventKind::kStart: look(event); break;
      default: break;
    }
    if (event.kind == EventKind::kProbe) return;
    last_.index = event.index;
    last_.time = event.time;
    last_.node = event.node;
  }

  void finish() override { look(last_); }

 private:
  // The entries that have executed something for one client.
  struct Client {
    BySequence<EntryId> first;  // that executed each of its operations
    EntryId latest;
    EntryId before;  // the latest when its present operation began
  };

  void invoke(const TraceEvent& event) {
    if (!running_.try_emplace(event.id, entry_from(event)).second) {
      refuse(event, "comes while the same one is running");
    }
    Client& client = clients_[number(event.node)];
    client.before = client.latest;
  }

  void complete(const TraceEvent& event) {
    const auto running = running_.find(event.id);
    if (running == running_.end()) refuse(event, "has no invocation before it");
    running->second.response = response_from(event);
    acknowledge(event, running->second);
    running_.erase(event.id);
  }

  void execute(const wire::Applied& applied) {
    const EntryId entry = from_wire(applied.entry());
    if (applied.client() != 0) sessions_[entry.index] = &clients_[applied.client()];
    if (!applied.executed() || applied.session() == 0) return;
    const auto session = sessions_.find(applied.session());
    if (session == sessions_.end()) return;
    Client& client = *session->second;
    if (entry.index > client.latest.index) client.latest = entry;
    if (numbering_ == Numbering::kOperations) client.first.try_emplace(applied.sequence(), entry);
  }

  // By which entry the operation of that number, which has just ended, was executed: if that took
  // several commands, the last one of the client since it began.
  std::optional<EntryId> executed(uint64_t id) const {
    constexpr uint64_t kNumbersPerClient = 1'000'000;  // as ClientPlan::first_id counts
    const auto found = clients_.find(id / kNumbersPerClient);
    if (found == clients_.end()) return std::nullopt;
    const Client& client = found->second;
    if (numbering_ == Numbering::kOperations) {
      const EntryId* first = client.first.find(id % kNumbersPerClient);
      return first == nullptr ? std::nullopt : std::optional(*first);
    }
    return client.latest == client.before ? std::nullopt : std::optional(client.latest);
  }

  // What takes several commands may find out beside the log.
  bool reads_only(const seedbed::Operation& what) const {
    if (numbering_ == Numbering::kOperations) return false;
    return what.function == kReadAll || shop::only_reads(what) ||
           (what.function == kTransaction &&
            std::none_of(what.steps.begin(), what.steps.end(),
                         [](const TransactionStep& step) { return step.changes(); }));
  }

  void acknowledge(const TraceEvent& event, const seedbed::Entry& entry) {
    const auto number = DurabilityChecker::key_by_number(entry);
    if (!number || !entry.ok() || reads_only(entry.operation)) return;
    evaluated();
    const std::optional<EntryId> executed = this->executed(*number);
    if (!executed) {
      violate(event,
              fmt::format("{} was acknowledged, but no server has executed it",
                          to_string(entry.operation)),
              {fact(event, fmt::format("is told that {} is done", to_string(entry.operation)))},
              {.actual = fmt::format("{} is acknowledged, and no entry that was applied has it",
                                     to_string(entry.operation)),
               .expected = "no acknowledgement before a server has executed this very operation"});
      return;
    }
    if (executed->index > acknowledged_.index) {
      acknowledged_ = *executed;
      number_ = *number;
    }
  }

  void look(const TraceEvent& event) {
    if (acknowledged_.index == 0) return;
    evaluated();
    const auto by = configurations_.candidates();
    const bool held = std::any_of(by.begin(), by.end(), [&](const Configuration* one) {
      return logs_->held_by_quorum(acknowledged_, *one);
    });
    if (held) return;
    std::string on;
    for (const NodeId node : logs_->holders(acknowledged_)) {
      on += fmt::format(" n{}", number(node));
    }
    violate(event,
            fmt::format("operation #{} was acknowledged, but entry {} is on the disks of{}, no "
                        "quorum of {}",
                        number_, to_string(acknowledged_), on.empty() ? " none" : on,
                        to_string(configurations_.latest_committed())),
            logs_->facts_about(acknowledged_, configurations_.latest_committed().members(), event),
            {.actual = fmt::format("entry {} is on the disks of{}", to_string(acknowledged_),
                                   on.empty() ? " none" : on),
             .expected = fmt::format("on those of a quorum of {}",
                                     to_string(configurations_.latest_committed()))});
  }

  std::shared_ptr<ServerLogs> logs_;
  ConfigurationsSeen configurations_;
  HashMap<uint64_t, seedbed::Entry> running_;  // by id
  HashMap<uint64_t, Client> clients_;
  HashMap<uint64_t, Client*> sessions_;  // who opened each
  Numbering numbering_;
  EntryId acknowledged_;  // the last entry that executed an acknowledged operation
  uint64_t number_ = 0;   // that operation
  TraceEvent last_;       // when, and where
};

}  // namespace

std::unique_ptr<Checker> make_acknowledged_is_durable(std::shared_ptr<ServerLogs> logs,
                                                      const std::vector<NodeId>& founders,
                                                      Numbering numbering) {
  return std::make_unique<AcknowledgedIsDurable>(std::move(logs), founders, numbering);
}

}  // namespace seedbed::raft
