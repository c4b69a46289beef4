#include "sim/programs/checks/doubts.h"

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/checks/contacts.h"
#include "sim/programs/records/values.h"
#include "sim/run/roles/program_roles.h"

namespace seedbed::programs {
namespace {

// Fewer operations may be alike by chance.
constexpr size_t kEnoughOperations = 8;

class DoubtFinder {
 public:
  explicit DoubtFinder(const RecordsView& run)
      : run_(run),
        setup_(run.setup()),
        data_(*setup_.scenario),
        contacts_(*setup_.views->get<Contacts>(setup_)) {}

  DoubtCounts find() {
    doubts_.examined_runs = 1;
    doubt_replicas();
    doubt_values();
    doubt_results();
    return doubts_;
  }

 private:
  bool has_exchanged(NodeId from, NodeId to) const {
    const auto link = contacts_.links().find({from, to});
    return link != contacts_.links().end() && link->second > 0;
  }

  void doubt_replicas() {
    std::set<std::string> used_roles;
    std::vector<NodeId> unused;
    for (const NodeId server : setup_.servers) {
      const auto asks = [&](NodeId other) { return has_exchanged(other, server); };
      if (std::ranges::any_of(setup_.clients, asks)) {
        used_roles.insert(run_.role(server));
      } else {
        unused.push_back(server);
      }
    }
    for (const NodeId server : unused) {
      if (used_roles.contains(run_.role(server)))
        doubts_.unasked_replicas[run_.name_with_role(server)] = 1;
    }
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
    if (writes >= kEnoughOperations && writes > 2 * values.size()) doubts_.constant_value_runs = 1;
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
    if (has_ok && results.empty() && run_.observations.empty()) doubts_.resultless_runs = 1;
    for (const auto& [function, seen] : results) {
      const Json result = value_from(*seen.begin());
      const bool is_nothing = result == 0 || result == "" || (!result.is_null() && result.empty());
      if (seen.size() == 1 && is_nothing)
        doubts_.empty_results[clean_name(function)][to_line(result)] = 1;
    }
  }

  const RecordsView& run_;
  const Setup& setup_;
  const run::Scenario& data_;
  const Contacts& contacts_;
  DoubtCounts doubts_;
};

}  // namespace

DoubtCounts doubts_in(const RecordsView& run) {
  return has_own_workload(*run.setup().scenario) ? DoubtFinder(run).find() : DoubtCounts();
}

}  // namespace seedbed::programs
