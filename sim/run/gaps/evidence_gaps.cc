// The gaps that follow from a test's evidence (test_evidence.h).
//
// 1. Each needs a count above 0. So runs that count less, such as those of a trace or of an earlier
//    release, have none.
// 2. Only those about failovers rest on the faults that a seed has drawn, so a short hunt has no
//    other by chance.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/join.h"
#include "sim/fault/catalogue.h"
#include "sim/run/defaults.h"
#include "sim/run/gaps/test_evidence.h"

namespace seedbed {
namespace {

// True if a seed may get other doses than those that the scenario lists.
bool draws_doses(const google::protobuf::RepeatedPtrField<run::Draw>& draws) {
  const auto names_doses = [](const std::string& path) {
    return path.starts_with("faults.dose") || path.starts_with("swarm");
  };
  for (const run::Draw& draw : draws) {
    if (names_doses(draw.field())) return true;
    for (const run::Variant& variant : draw.variant()) {
      if (std::ranges::any_of(variant.set(), names_doses) || draws_doses(variant.draw()))
        return true;
    }
  }
  return false;
}

class EvidenceGaps {
 public:
  EvidenceGaps(const run::Scenario& data, const GapEvidence& given)
      : data_(data), given_(given), counts_(given.counts), evidence_(evidence_in(given.counts)) {}

  std::vector<Gap> find() {
    find_missing_contact();
    find_stray_faults();
    find_exit_loops();
    find_unresolved_names();
    find_blind_invariants();
    find_missing_failover();
    find_spared_replicas();
    find_lack_of_clients();
    return std::move(gaps_);
  }

 private:
  void find_missing_contact() {
    if (counts_.contact_due_runs == 0 || counts_.contact_runs > 0) return;
    const std::string refused = commonest_text(counts_.refusing_addresses).first;
    gaps_.push_back(
        {.kind = Gap::Kind::kNoContact,
         .cause = fmt::format("no client exchanged data with a server, so no server was tested{}",
                              refused.empty() ? "" : "; the clients were refused at " + refused),
         .remedy = refused.empty()
                       ? "Point the clients at a server's role, and remove any stand-in for it"
                       : "Correct the port, let the server listen on all addresses, and record "
                         "the clients' errors"});
  }

  bool have_talked(const std::string& one, const std::string& other) const {
    return record_named(counts_.roles, one).sending_runs.contains(other) ||
           record_named(counts_.roles, other).sending_runs.contains(one);
  }

  // The roles of clients, those that a check sees directly, and all that are connected with them.
  std::set<std::string> roles_under_test() const {
    std::vector<std::string> open;
    for (const NodeEvidence& node : evidence_.nodes) {
      if (node.is_client) open.push_back(node.role);
    }
    for (const auto& [role, counts] : counts_.roles) {
      if (counts.judges > 0) open.push_back(role);
    }
    std::set<std::string> roles;
    while (!open.empty()) {
      const std::string role = std::move(open.back());
      open.pop_back();
      if (!roles.insert(role).second) continue;
      for (const auto& [sender, counts] : counts_.roles) {
        for (const auto& [receiver, runs] : counts.sending_runs) {
          if (sender == role) open.push_back(receiver);
          if (receiver == role) open.push_back(sender);
        }
      }
    }
    return roles;
  }

  void find_stray_faults() {
    const auto has_fired = [](const auto& fault) { return fault.second > 0; };
    if (counts_.contact_runs == 0 || std::ranges::none_of(given_.faults, has_fired) ||
        data_.swarm() || data_.swarm_all() || draws_doses(data_.draw()))
      return;
    const std::set<std::string> tested = roles_under_test();
    std::set<std::string> aims;
    for (const run::Dose& dose : data_.faults().dose()) {
      const FaultInfo* fault = find_fault(dose.fault());
      if (fault == nullptr || fault->aim == Aim::kClient || VALUE_OR_DEFAULT(dose, slots) == 0 ||
          VALUE_OR_DEFAULT(dose, odds_percent) == 0)
        continue;
      const bool has_traffic = dose.peer().empty() || have_talked(dose.role(), dose.peer());
      if (dose.role().empty() || (tested.contains(dose.role()) && has_traffic)) return;
      aims.insert(has_traffic ? dose.role()
                              : fmt::format("the unused links between {} and {}", dose.role(),
                                            dose.peer()));
    }
    if (aims.empty()) return;
    std::set<std::string> used;
    for (const NodeEvidence& node : evidence_.nodes) {
      if (!node.is_client && tested.contains(node.role)) used.insert(node.role);
    }
    gaps_.push_back({.kind = Gap::Kind::kStrayFaults,
                     .cause = fmt::format("the faults can strike only {}, and so nothing that the "
                                          "clients use, directly or through other servers",
                                          join_with(aims, ", ")),
                     .remedy = fmt::format("Aim a dose at {}, or leave out its `role` and `peer`",
                                           join_with(used, ", "))});
  }

  // A fault can lengthen the lives of a program in some run, so most runs decide.
  void find_exit_loops() {
    for (const run::Role& role : data_.role()) {
      uint64_t runs = 0;
      uint64_t exits = 0;
      uint64_t served = 0;
      for (const NodeEvidence& node : evidence_.nodes) {
        if (node.role != role.name()) continue;
        runs += node.runs;
        exits += node.exits;
        served += node.connections;
      }
      const TextCounts loops = record_named(counts_.roles, role.name()).exit_loops;
      if (served > 0 || 2 * total_of(loops) <= runs) continue;
      gaps_.push_back(
          {.kind = Gap::Kind::kKeepsExiting,
           .subject = role.name(),
           .cause = fmt::format("{} keeps exiting by itself ({} exits), and never served a "
                                "connection{}. Its last exit",
                                role.name(), exits,
                                role.ready().empty() ? ". It has no health check, so it counts as "
                                                       "healthy between two exits"
                                                     : ""),
           .output = commonest_text(loops).first,
           .remedy = role.ready().empty() ? "Repair it, and give it a healthcheck (`ready`)"
                                          : "Repair it"});
    }
  }

  void find_unresolved_names() {
    for (const auto& [name, counts] : counts_.unresolved_names) {
      const auto found = evidence_.unresolved_names.find(name);
      if (counts.needed_runs == 0 || found == evidence_.unresolved_names.end()) continue;
      gaps_.push_back(
          {.kind = Gap::Kind::kUnknownHost,
           .subject = name,
           .cause = fmt::format("the name {} did not resolve for {} ({}x), so whatever needs that "
                                "host was not tested",
                                name, join_with(found->second.roles, ", "), found->second.look_ups),
           .remedy =
               "Correct the name, or add a stand-in: an entry of `hosts` in the x-seedbed of a "
               "Compose file, or a role with that `alias` in options.service"});
    }
  }

  // `role` is empty for all servers.
  bool has_logged(const std::string& role) const {
    return std::ranges::any_of(evidence_.nodes, [&](const NodeEvidence& node) {
      return node.log_lines > 0 && (role.empty() ? !node.is_client : node.role == role);
    });
  }

  // An empty log or table is a gap only if no other kind of invariant has seen anything.
  void find_blind_invariants() {
    if (!evidence_.has_machines || counts_.other_invariant_runs > 0) return;
    for (const auto& [query, counts] : counts_.queries) {
      if (counts.blind.empty() || !counts.seeing.empty()) return;
    }
    std::vector<std::string> silent;
    bool patterns_see = false;
    for (const auto& [role, counts] : counts_.roles) {
      if (counts.log_patterns > 0 && !has_logged(role)) silent.push_back(role);
      patterns_see |= counts.note_patterns > 0 || (counts.log_patterns > 0 && has_logged(role));
    }
    for (const std::string& role : silent) {
      gaps_.push_back(
          {.kind = Gap::Kind::kEmptyLog,
           .subject = role,
           .cause = fmt::format("{} logged nothing that never_logged could search, and no other "
                                "kind of invariant has seen anything",
                                role.empty() ? "the servers" : role),
           .remedy = "If the log is in a file, send it to stdout or stderr. If the program is "
                     "quiet, let it log a line when it starts, or add another invariant"});
    }
    if (patterns_see) return;
    for (const auto& [query, counts] : counts_.queries) {
      gaps_.push_back({.kind = Gap::Kind::kEmptyTables,
                       .subject = query,
                       .cause = fmt::format("no invariant has seen anything, and the tables of the "
                                            "query `{}` never had a row",
                                            query),
                       .output = counts.blind.begin()->first,
                       .remedy = "Let the clients' requests reach these tables, or correct the "
                                 "query's tables and database"});
    }
  }

  void find_missing_failover() {
    const FailoverCounts& failovers = counts_.failovers;
    if (failovers.strikes_at_leader == 0 || failovers.leader_runs == 0 || failovers.seen > 0)
      return;
    for (const run::Role& role : data_.role()) {
      if (role.leader().empty()) continue;
      const bool has_waited = failovers.vain_wait_runs > 0;
      gaps_.push_back(
          {.kind = Gap::Kind::kNoFailover,
           .subject = role.name(),
           .cause = fmt::format(
               "faults struck the leader of {} ({}x), and no other server ever led{}, so no "
               "failover was tested",
               role.name(), failovers.strikes_at_leader,
               has_waited ? fmt::format(", not even after {} s", failovers.vain_wait.length / 1s)
                          : ""),
           .remedy = has_waited ? "Check that the cluster fails over by itself, and that the "
                                  "`leader` command succeeds on a new leader"
                                : "Let a dose last until the failover, with until_failover_ms"});
    }
  }

  // Where the answers do not show a leader, any replica that was never cut off may be the one.
  void find_spared_replicas() {
    if (knows_leader(counts_.failovers)) return;
    const auto is_cut_off = [](const auto& node) {
      return node.second.faults.contains("isolate_leader");
    };
    for (const run::Role& role : data_.role()) {
      const ByName<NodeCounts> nodes = record_named(counts_.roles, role.name()).nodes;
      if (!role.leader().empty() || std::ranges::none_of(nodes, is_cut_off)) continue;
      std::vector<std::string> spared;
      for (const auto& node : nodes) {
        if (!is_cut_off(node) && node.second.listening_runs > 0) spared.push_back(node.first);
      }
      if (spared.empty()) continue;
      gaps_.push_back(
          {.kind = Gap::Kind::kUnknownLeader,
           .subject = role.name(),
           .cause = fmt::format("the answers of {} do not show which server leads, and no fault "
                                "has cut off {}, so the leader may have been spared",
                                role.name(), join_with(spared, " or ")),
           .remedy = "Give the role a `leader` command, or run more seeds"});
    }
  }

  void find_lack_of_clients() {
    const auto is_judged = [](const auto& role) {
      return role.second.judges + role.second.log_patterns + role.second.note_patterns > 0;
    };
    if (!evidence_.has_machines || counts_.other_invariant_runs > 0 || !counts_.queries.empty() ||
        std::ranges::any_of(counts_.roles, is_judged) ||
        std::ranges::any_of(evidence_.nodes, &NodeEvidence::is_client))
      return;
    gaps_.push_back(
        {.kind = Gap::Kind::kOnlyHealth,
         .cause = "no client ran, so nothing checked the servers' answers or their data",
         .remedy = "Add example requests, declared operations or a client"});
  }

  const run::Scenario& data_;
  const GapEvidence& given_;
  const RunEvidence& counts_;
  TestEvidence evidence_;
  std::vector<Gap> gaps_;
};

}  // namespace

std::vector<Gap> gaps_of_evidence(const run::Scenario& data, const GapEvidence& evidence) {
  return EvidenceGaps(data, evidence).find();
}

}  // namespace seedbed
