// Collects the evidence for gaps (sim/run/gaps/gaps.h). It judges nothing, so it has no result.
#include <map>
#include <utility>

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
#include "sim/run/evidence/evidence_codec.h"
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
  GapSigns(const Setup& setup, HasDataDirectory has_data_directory)
      : RecordsCheck("Gaps", setup),
        scenario_(*setup.scenario),
        has_data_directory_(has_data_directory),
        turns_(scenario_),
        nodes_(run()) {}

  EventKinds interests() const override {
    return EvidenceSigns::interests(WriteSigns::with_interests(RecordsView::interests()));
  }

  void on_event(const TraceEvent& event) override {
    RecordsCheck::on_event(event);
    writes_.on_event(event);
    nodes_.on_event(event);
    situations_.on_event(event);
    if (event.kind == EventKind::kCrash && event.bytes != kProcessKilled)
      last_power_cut_[event.node] = event.id;
    if (event.kind != EventKind::kChoice) return;
    turns_.on_choice(event);
    if (event.name == kClientLeftEvent)
      ++evidence_.roles[role_of(scenario_, event.node)->name()].clients_left;
    if (event.name == kOldDataEvent) count_old_data(event);
  }

  void finish() override {
    count_operations();
    count_turns();
    writes_.add_to(evidence_);
    evidence_.preconditions = situations_.counts();
    evidence_.doubts = doubts_in(run());
    evidence_ += nodes_.finish();
    for (const RecordedObservation& observation : run().observations) {
      if (observation.name == kOmittedOperation)
        evidence_.omitted_operations[one_line(observation.value, kMaxSignBytes)] = 1;
    }
  }

  std::vector<CheckResult> results() const override { return {}; }
  Tally gap_signs() const override { return encode_evidence(evidence_); }

 private:
  void count_operations() {
    ByName<OperationKindCounts>& kinds = evidence_.operations;
    for (const RecordedOperation& operation : run().operations) {
      const std::string name = kind_of(operation);
      if (kinds.size() == kMaxKindsOfOperation && !kinds.contains(name)) continue;
      OperationKindCounts& kind = kinds[name];
      ++kind.tried;
      kind.ok += operation.outcome == Outcome::kOk ? 1 : 0;
      if (kind.ok == 0 && !operation.result.value_or("").empty())
        ++kind.errors[one_line(*operation.result, kMaxSignBytes)];
    }
    for (auto& [name, kind] : kinds) {
      const TextCounts errors = std::exchange(kind.errors, {});
      if (kind.ok == 0 && !errors.empty()) kind.errors.insert(commonest_text(errors));
    }
  }

  void count_turns() {
    for (const auto& [node, client] : turns_.clients()) {
      const run::Role* role = role_of(scenario_, node);
      if (role == nullptr || is_composer(scenario_, *role)) continue;
      RoleCounts& counts = evidence_.roles[role->name()];
      counts.turns_taken += client.taken;
      counts.turns_skipped += client.skipped_earlier + client.skipped_in_latest;
    }
  }

  // A run names one file for each role.
  void count_old_data(const TraceEvent& event) {
    const bool is_server = event.node <= run().setup().servers.back();
    const bool outlived_power_cut = event.value <= last_power_cut_[event.node];
    if (!is_server || !outlived_power_cut || allows_outside_data(scenario_, event.bytes)) return;
    const run::Role* role = role_of(scenario_, event.node);
    OutsideFiles& outside = has_data_directory_ == HasDataDirectory::kYes ? evidence_.outside_data
                                                                          : evidence_.private_data;
    TextCounts& files = role == nullptr ? outside.without_role : outside.by_role[role->name()];
    if (files.empty()) files[one_line(event.bytes, kMaxSignBytes)] = 1;
  }

  const run::Scenario& scenario_;
  HasDataDirectory has_data_directory_;
  SkippedTurns turns_;
  WriteSigns writes_{run()};
  Situations situations_{run()};
  EvidenceSigns nodes_;
  std::map<NodeId, uint64_t> last_power_cut_;  // the incarnation that it ended
  RunEvidence evidence_;
};

}  // namespace

CheckSpec check_of_gaps(HasDataDirectory has_data_directory) {
  return {"Gaps", "a run warns of what its programs have left untested", Evidence::kClients,
          [has_data_directory](const Setup& setup) -> std::unique_ptr<Checker> {
            if (!names_programs(*setup.scenario)) return nullptr;
            return std::make_unique<GapSigns>(setup, has_data_directory);
          }};
}

}  // namespace seedbed::programs
