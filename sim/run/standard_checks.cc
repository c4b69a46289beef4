#include "sim/run/standard_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/check/linear/linearizability_checker.h"
#include "sim/check/model/model.h"
#include "sim/check/replicas/progress.h"
#include "sim/check/workloads/bank.h"
#include "sim/check/workloads/books.h"
#include "sim/check/workloads/constraints.h"
#include "sim/check/workloads/lists.h"
#include "sim/check/workloads/orders.h"
#include "sim/check/workloads/serializability.h"
#include "sim/core/check.h"

namespace seedbed {
namespace {

struct StandardCheck {
  std::string_view name;
  std::string_view promise;
  std::array<std::string_view, 3> workloads;  // none: every workload
  std::unique_ptr<Checker> (*make)(const std::string& name, const Setup& setup);

  bool judges_all() const { return workloads.front().empty(); }
  bool judges(std::string_view workload) const {
    return judges_all() || (!workload.empty() && std::find(workloads.begin(), workloads.end(),
                                                           workload) != workloads.end());
  }
};

template <class T>
std::unique_ptr<Checker> make_named(const std::string& name, const Setup& /*setup*/) {
  return std::make_unique<T>(name);
}

std::unique_ptr<Checker> make_linearizable(const std::string& name, const Setup& /*setup*/) {
  return std::make_unique<LinearizabilityChecker>(name, key_value_model());
}

std::unique_ptr<Checker> make_progress_check(const std::string& name, const Setup& setup) {
  return std::make_unique<ProgressChecker>(name, setup.clients, setup.liveness_bound,
                                           setup.patience);
}

constexpr auto kStandardChecks = std::to_array<StandardCheck>({
    {"Conservation",
     "the sum of all balances never changes, whenever all accounts are read together",
     {"bank"},
     make_named<ConservationChecker>},
    {"NoNegative", "no account is overdrawn", {"bank"}, make_named<NoNegativeChecker>},
    {"Backing",
     "two accounts that cover for each other are never overdrawn in sum",
     {"bank"},
     make_named<BackingChecker>},
    {"PaidOnce",
     "cash that a machine paid out is debited exactly once",
     {"bank"},
     make_named<PaidOnceChecker>},
    {"Books",
     "balances match the ledger, and every debit has its credit",
     {"books"},
     make_named<BooksChecker>},
    {"ForeignKeys",
     "no foreign key refers to a customer who does not exist",
     {"foreign_keys"},
     make_named<ForeignKeysChecker>},
    {"Unique",
     "the unique index holds: no two customers have the same address",
     {"foreign_keys"},
     make_named<UniqueChecker>},
    {"Gone",
     "a deleted row stays deleted until it is inserted again",
     {"foreign_keys"},
     make_named<GoneChecker>},
    {"Orders",
     "orders, payments and stock of the shop are consistent, and none is lost",
     {"orders"},
     make_named<OrdersChecker>},
    {"AsAsked",
     "every row of the shop comes from a request that was not reported as failed",
     {"orders"},
     make_named<AsAskedChecker>},
    {"Lists",
     "every read of a list shows the same order of appends: all that succeeded, none that failed",
     {"list_append"},
     make_named<ListsChecker>},
    {"StrictSerializable",
     "strict serializability: as if transactions ran one by one, in real-time order",
     {"list_append", "registers"},
     make_named<SerializabilityChecker>},
    {"Linearizable",
     "linearizability: each operation takes effect at one instant between call and return",
     {"register", "lookup", "append"},
     make_linearizable},
    {"Progress",
     "once the faults are over, every client gets answers again",
     {},
     make_progress_check},
});

CheckSpec spec_of(const StandardCheck& check, const CheckAdapter& adapt) {
  auto make = [&check, adapt](const Setup& setup) -> std::unique_ptr<Checker> {
    if (!check.judges(setup.workload)) return nullptr;
    const auto standard = [&] { return check.make(std::string(check.name), setup); };
    return adapt ? adapt(setup, standard) : standard();
  };
  return {std::string(check.name), std::string(check.promise), Evidence::kClients, std::move(make)};
}

}  // namespace

CheckSpec standard_check(std::string_view name, const CheckAdapter& adapt) {
  std::string names;
  for (const StandardCheck& check : kStandardChecks) {
    if (check.name == name) return spec_of(check, adapt);
    names += fmt::format("{}{}", names.empty() ? "" : ", ", check.name);
  }
  throw ConfigError(fmt::format("'{}' is not a standard check; those are {}", name, names));
}

std::vector<CheckSpec> standard_checks(std::initializer_list<std::string_view> names,
                                       const CheckAdapter& adapt) {
  std::vector<CheckSpec> specs;
  for (const std::string_view name : names) specs.push_back(standard_check(name, adapt));
  return specs;
}

std::vector<CheckSpec> checks_of_workloads(const std::vector<std::string>& workloads,
                                           const CheckAdapter& adapt) {
  std::vector<CheckSpec> specs;
  for (const StandardCheck& check : kStandardChecks) {
    const auto judges = [&](const std::string& workload) { return check.judges(workload); };
    if (std::none_of(workloads.begin(), workloads.end(), judges)) continue;
    specs.push_back(spec_of(check, check.judges_all() ? nullptr : adapt));
  }
  return specs;
}

std::vector<CheckSpec> join_checks(std::initializer_list<std::vector<CheckSpec>> lists) {
  std::vector<CheckSpec> all;
  for (const std::vector<CheckSpec>& list : lists) all.insert(all.end(), list.begin(), list.end());
  return all;
}

void add_assumption(std::vector<CheckSpec>& checks, Assumption assumption,
                    std::initializer_list<std::string_view> names) {
  for (CheckSpec& check : checks) {
    const bool named =
        names.size() == 0 || std::find(names.begin(), names.end(), check.name) != names.end();
    const bool known =
        std::find(check.assumes.begin(), check.assumes.end(), assumption) != check.assumes.end();
    if (named && !known) check.assumes.push_back(assumption);
  }
}

}  // namespace seedbed
