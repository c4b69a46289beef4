// Counts the signs of gaps (sim/run/gaps/gaps.h). It judges nothing, so it has no result.
#include <fmt/format.h>

#include <map>

#include "sim/programs/channels/turns.h"
#include "sim/programs/checks/checks.h"
#include "sim/programs/checks/doubts.h"
#include "sim/programs/checks/evidence_signs.h"
#include "sim/programs/checks/records_view.h"
#include "sim/programs/checks/situations.h"
#include "sim/programs/checks/skipped_turns.h"
#include "sim/programs/checks/write_signs.h"
#include "sim/programs/node/world_port.h"
#include "sim/programs/records/values.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/varied_workload.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxKindsOfOperation = 1000;
constexpr size_t kMaxSignBytes = 200;

// A transaction that only reads can succeed while every write is refused.
std::string kind_of(const RecordedOperation& operation) {
  const bool writes =
      operation.function == "txn" && (operation.value.find(R"(["w",)") != std::string::npos ||
                                      operation.value.find(R"(["append",)") != std::string::npos);
  return writes ? "txn that writes" : operation.function;
}

class GapSigns final : public RecordsCheck {
 public:
  GapSigns(const Setup& setup, GapSign outside_data)
      : RecordsCheck("Gaps", setup),
        scenario_(*setup.scenario),
        outside_data_(outside_data),
        turns_(scenario_),
        evidence_(run()) {}

  EventKinds interests() const override {
    return EvidenceSigns::interests(WriteSigns::with_interests(RecordsView::interests()));
  }

  void on_event(const TraceEvent& event) override {
    RecordsCheck::on_event(event);
    writes_.on_event(event);
    evidence_.on_event(event);
    situations_.on_event(event);
    if (event.kind == EventKind::kCrash && event.bytes != kProcessKilled)
      last_power_cut_[event.node] = event.id;
    if (event.kind != EventKind::kChoice) return;
    turns_.on_choice(event);
    if (event.name == kClientLeftEvent)
      ++signs_[gap_sign(GapSign::kClientLeft, role_of(scenario_, event.node)->name())];
    if (event.name == kOldDataEvent) count_old_data(event);
  }

  void finish() override {
    struct Kind {
      uint64_t tried = 0;
      uint64_t ok = 0;
      Tally errors;
    };
    std::map<std::string, Kind> kinds;
    for (const RecordedOperation& operation : run().operations) {
      const std::string name = kind_of(operation);
      if (kinds.size() == kMaxKindsOfOperation && !kinds.contains(name)) continue;
      Kind& kind = kinds[name];
      ++kind.tried;
      kind.ok += operation.outcome == Outcome::kOk ? 1 : 0;
      if (kind.ok == 0 && !operation.result.value_or("").empty())
        kind.errors.emplace_back(one_line(*operation.result, kMaxSignBytes), 1);
    }
    for (const auto& [name, kind] : kinds) {
      signs_[gap_sign(GapSign::kTried, name)] = kind.tried;
      signs_[gap_sign(GapSign::kOk, name)] = kind.ok;
      if (kind.ok > 0 || kind.errors.empty()) continue;
      const auto [error, times] = commonest_text(kind.errors);
      signs_[gap_sign(GapSign::kError, name, error)] = times;
    }
    count_turns();
    writes_.add_to(signs_);
    situations_.add_to(signs_);
    add_doubts(run(), signs_);
    signs_.merge(evidence_.finish());
    for (const RecordedObservation& observation : run().observations) {
      if (observation.name == kOmittedOperation)
        signs_[gap_sign(GapSign::kOmitted, one_line(observation.value, kMaxSignBytes))] = 1;
    }
  }

  std::vector<CheckResult> results() const override { return {}; }
  Tally gap_signs() const override { return {signs_.begin(), signs_.end()}; }

 private:
  void count_turns() {
    for (const auto& [node, client] : turns_.clients()) {
      const run::Role* role = role_of(scenario_, node);
      if (role == nullptr || is_composer(scenario_, *role)) continue;
      signs_[gap_sign(GapSign::kTurnsTaken, role->name())] += client.taken;
      signs_[gap_sign(GapSign::kTurnsSkipped, role->name())] +=
          client.skipped_earlier + client.skipped_in_latest;
    }
  }

  // A run names one file for each role.
  void count_old_data(const TraceEvent& event) {
    const bool is_server = event.node <= run().setup().servers.back();
    const bool outlived_power_cut = event.value <= last_power_cut_[event.node];
    if (!is_server || !outlived_power_cut || allows_outside_data(scenario_, event.bytes)) return;
    const run::Role* role = role_of(scenario_, event.node);
    const std::string reader =
        role == nullptr ? "a server" : fmt::format("a server of the role {}", role->name());
    const std::string& file =
        files_.try_emplace(reader, one_line(event.bytes, kMaxSignBytes)).first->second;
    signs_[gap_sign(outside_data_, reader, file)] = 1;
  }

  const run::Scenario& scenario_;
  GapSign outside_data_;
  SkippedTurns turns_;
  WriteSigns writes_{run()};
  Situations situations_{run()};
  EvidenceSigns evidence_;
  std::map<NodeId, uint64_t> last_power_cut_;  // the incarnation that it ended
  std::map<std::string, std::string> files_;   // by reader
  std::map<std::string, uint64_t> signs_;
};

}  // namespace

CheckSpec check_of_gaps(HasDataDirectory has_data_directory) {
  const GapSign sign =
      has_data_directory == HasDataDirectory::kYes ? GapSign::kOutsideData : GapSign::kPrivateData;
  return {"Gaps", "a run warns of what its programs have left untested", Evidence::kClients,
          [sign](const Setup& setup) -> std::unique_ptr<Checker> {
            if (!names_programs(*setup.scenario)) return nullptr;
            return std::make_unique<GapSigns>(setup, sign);
          }};
}

}  // namespace seedbed::programs
