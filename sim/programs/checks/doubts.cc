#include "sim/programs/checks/doubts.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <vector>

#include "sim/fault/catalogue.h"
#include "sim/programs/checks/contacts.h"
#include "sim/programs/records/values.h"
#include "sim/run/gaps/gaps.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

// Fewer operations may be alike by chance.
constexpr size_t kEnoughOperations = 8;

class DoubtFinder {
 public:
  DoubtFinder(const RecordsView& run, Duration origin, std::map<std::string, uint64_t>& signs)
      : run_(run),
        setup_(run.setup()),
        data_(*setup_.scenario),
        contacts_(*setup_.views->get<Contacts>(setup_)),
        origin_(origin),
        signs_(signs) {
    for (const run::Dose& dose : data_.faults().dose()) {
      if (!dose.has_slots() || dose.slots() > 0) doses_.push_back(&dose);
    }
  }

  void find() {
    signs_[gap_sign(GapSign::kDoubtedRun, "")] = 1;
    doubt_syncs();
    doubt_idle_clients();
    doubt_replicas();
    doubt_values();
    doubt_results();
  }

 private:
  void add(const std::string& sentence) { signs_[gap_sign(GapSign::kDoubt, sentence)] = 1; }

  bool has_dose(const auto& holds) const {
    return std::ranges::any_of(doses_, [&](const run::Dose* dose) { return holds(*dose); });
  }

  void doubt_syncs() {
    const auto leaves_cache = [](const run::Dose& dose) {
      const FaultKind kind = find_fault(dose.fault())->kind;
      return kind == FaultKind::kKill || kind == FaultKind::kGracefulStop ||
             kind == FaultKind::kRollingRestart;
    };
    const auto cuts_power = [&](const run::Dose& dose) {
      const FaultInfo& fault = *find_fault(dose.fault());
      return takes_servers(fault.cost) && fault.kind != FaultKind::kPause && !leaves_cache(dose);
    };
    const auto stores = [&](const run::Role& role) {
      return signs_.contains(gap_sign(GapSign::kStoredBy, role.name()));
    };
    if (has_dose(leaves_cache) && !has_dose(cuts_power) &&
        std::ranges::any_of(data_.role(), stores))
      add("no fault cuts the power, so a missing sync cannot show; `crash` does");
  }

  void doubt_idle_clients() {
    if (doses_.empty() || run_.operations.empty()) return;
    const Time begin = kStart + origin_ + faults_begin(data_);
    const Time end = kStart + origin_ + faults_end(data_);
    const bool works_meanwhile =
        std::ranges::any_of(run_.operations, [&](const RecordedOperation& operation) {
          return operation.invoked.time < end &&
                 (!operation.ended || operation.ended->time >= begin);
        });
    if (!works_meanwhile) add("the clients are idle from the beginning of the faults to their end");
  }

  bool has_exchanged(NodeId from, NodeId to) const {
    const auto link = contacts_.links().find({from, to});
    return link != contacts_.links().end() && link->second > 0;
  }

  void doubt_replicas() {
    std::set<std::string> used_roles;
    std::vector<NodeId> unused;
    bool servers_talk = false;
    for (const NodeId server : setup_.servers) {
      const auto asks = [&](NodeId other) { return has_exchanged(other, server); };
      servers_talk |= std::ranges::any_of(setup_.servers, asks);
      if (std::ranges::any_of(setup_.clients, asks)) {
        used_roles.insert(run_.role(server));
      } else {
        unused.push_back(server);
      }
    }
    for (const NodeId server : unused) {
      if (used_roles.contains(run_.role(server)))
        add(fmt::format("no client asked {}, so its answers were not checked",
                        run_.name_with_role(server)));
    }
    const auto spares_servers = [&](const run::Dose* dose) {
      return std::ranges::any_of(data_.role(), [&](const run::Role& role) {
        return role.client() && (role.name() == dose->peer() || role.name() == dose->role());
      });
    };
    if (servers_talk && !doses_.empty() && std::ranges::all_of(doses_, spares_servers))
      add("the servers talk to each other, but every dose is aimed at clients or their links");
  }

  void doubt_values() {
    std::map<NodeId, std::string_view> values;  // the first of each writer
    size_t writes = 0;
    for (const RecordedOperation& operation : run_.operations) {
      if (operation.function != kWrite && operation.function != kPut) continue;
      ++writes;
      const auto first = values.try_emplace(operation.invoked.node, operation.value).first;
      if (first->second != operation.value) return;
    }
    if (writes >= kEnoughOperations && writes > 2 * values.size())
      add("each client always writes the same value, so a stale read looks like a fresh one");
  }

  // A built-in model knows which results to expect, and a checker may not.
  void doubt_results() {
    if (data_.checker().empty() || data_.has_history()) return;
    std::map<std::string, std::set<std::string>> results;  // by function
    bool has_ok = false;
    for (const RecordedOperation& operation : run_.operations) {
      has_ok |= operation.outcome == Outcome::kOk;
      if (operation.outcome == Outcome::kOk && operation.result &&
          *operation.result != operation.value)
        results[operation.function].insert(*operation.result);
    }
    if (has_ok && results.empty() && run_.observations.empty())
      add("no operation has a result, so the checker sees nothing that a server answered");
    for (const auto& [function, seen] : results) {
      const Json result = value_from(*seen.begin());
      const bool is_nothing = result == 0 || result == "" || (!result.is_null() && result.empty());
      if (seen.size() == 1 && is_nothing)
        add(fmt::format("every `{}` returned {}", clean_name(function), to_line(result)));
    }
  }

  const RecordsView& run_;
  const Setup& setup_;
  const run::Scenario& data_;
  const Contacts& contacts_;
  Duration origin_;
  std::map<std::string, uint64_t>& signs_;
  std::vector<const run::Dose*> doses_;
};

}  // namespace

void add_doubts(const RecordsView& run, Duration origin, std::map<std::string, uint64_t>& signs) {
  if (has_own_workload(*run.setup().scenario)) DoubtFinder(run, origin, signs).find();
}

}  // namespace seedbed::programs
