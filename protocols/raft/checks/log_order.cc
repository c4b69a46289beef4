#include "protocols/raft/checks/log_order.h"

#include <cstdint>
#include <optional>
#include <utility>

#include "protocols/raft/core/types.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/linear/proposed_order.h"
#include "sim/check/payload.h"
#include "sim/check/run_history.h"
#include "sim/core/hash_map.h"

namespace seedbed::raft {
namespace {

class LinearizableByLog final : public LinearizabilityChecker {
 public:
  explicit LinearizableByLog(std::string name)
      : LinearizabilityChecker(std::move(name), key_value_model()) {}

  EventKinds interests() const override {
    return LinearizabilityChecker::interests().with(EventKind::kProbe);
  }
  bool needs(Topic topic) const override { return is_about<wire::Applied>(topic); }
  void share(const std::shared_ptr<RunHistory>& history) override { history_ = history; }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kProbe) {
      if (const auto* applied = payload_as<wire::Applied>(event)) note_execution(*applied);
      return;
    }
    if (event.kind == EventKind::kInvoke || event.kind == EventKind::kReturn)
      history_->follow(event);
    LinearizabilityChecker::on_event(event);
  }

  void finish() override {
    const auto index_in_log = [this](const seedbed::Entry& operation) -> std::optional<uint64_t> {
      const auto executed = executed_at_.find(operation.id);
      return executed == executed_at_.end() ? std::nullopt : std::optional(executed->second);
    };
    const std::optional<uint64_t> verified =
        violated() ? std::nullopt
                   : verify_proposed_order(history_->so_far(), key_value_model(), index_in_log);
    if (verified) return evaluated(*verified);
    LinearizabilityChecker::finish();
  }

 private:
  // A session is named by the index of the entry that opened it, and a client uses the number of an
  // operation as its sequence number.
  void note_execution(const wire::Applied& applied) {
    constexpr uint64_t kNumbersPerClient = 1'000'000;  // as ClientPlan::first_id counts
    const LogIndex index = applied.entry().index();
    if (applied.client() != 0) client_of_session_[index] = applied.client();
    const auto client = client_of_session_.find(applied.session());
    if (!applied.executed() || client == client_of_session_.end()) return;
    executed_at_.try_emplace(client->second * kNumbersPerClient + applied.sequence(), index);
  }

  std::shared_ptr<RunHistory> history_ = std::make_shared<RunHistory>();
  HashMap<uint64_t, uint64_t> client_of_session_;
  HashMap<uint64_t, LogIndex> executed_at_;  // by the id of the operation
};

}  // namespace

std::unique_ptr<Checker> make_linearizable_by_log(std::string name) {
  return std::make_unique<LinearizableByLog>(std::move(name));
}

}  // namespace seedbed::raft
