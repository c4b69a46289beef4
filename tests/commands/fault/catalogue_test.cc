// The catalogue and its page docs/reference/faults.md.
#include "sim/fault/catalogue.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "tests/places/places.h"

namespace seedbed {
namespace {

std::string path_of(const std::string& name) { return repository() + "/" + name; }

std::string read(const std::string& name) {
  std::ifstream file(path_of(name));
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

std::string cost_text(Cost cost) {
  switch (cost) {
    case Cost::kNothing: return "nothing";
    case Cost::kServer: return "servers down while it lasts";
    case Cost::kDisk: return "disks lost";
    case Cost::kServerAndDisk: return "servers down while it lasts, and disks lost";
    case Cost::kServerAndVersion: return "servers down while it lasts, and a downgrade";
    case Cost::kPower: return "nothing, if the protocol survives a loss of power";
    case Cost::kClockRate: return "a clock's rate";
    case Cost::kClockError:
    case Cost::kClockStands: return "a clock's error";
  }
  return "";
}

std::string how(const FaultInfo& fault) {
  std::string text;
  if (!fault.setting.empty()) text += fmt::format("`{}`", fault.setting);
  if (fault.group == FaultGroup::kApplication) {
    text += "[a dose for real servers](application_faults.md)";
  } else if (!fault.is_rate()) {
    text += fmt::format("{}, {}", fault.slots, fault.duration_ms.min);
    if (fault.duration_ms.max != fault.duration_ms.min) {
      text += fmt::format("..{}", fault.duration_ms.max);
    }
    text += " ms";
  }
  if (!fault.unit.empty()) {
    text += fmt::format("; {}..{} {}", fault.magnitude.min, fault.magnitude.max, fault.unit);
  }
  return text;
}

std::string costs() {
  std::map<std::string, std::string> names_by_cost;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (fault.cost == Cost::kNothing) continue;
    std::string& names = names_by_cost[cost_text(fault.cost)];
    names += fmt::format("{}`{}`", names.empty() ? "" : ", ", fault.name);
  }
  std::string text = R"(
## Costs

Only these faults count against a protocol's
[fault tolerance](scenarios.md#bounds-and-expected-verdicts).

| cost | faults |
|---|---|
)";
  for (const auto& [cost, names] : names_by_cost) text += fmt::format("| {} | {} |\n", cost, names);
  return text;
}

std::string page() {
  std::string text = R"(# Faults

Each fault links to a scenario that shows it. A [dose](scenarios.md#rates-and-doses) is listed
with the most faults in one swarm run and their duration, and a rate with the field that sets it.
A swarm draws from the ranges. `seedbed list faults --json` has the same data, and
`SEEDBED_UPDATE_GOLDEN=1 build/release/bin/fault_test` writes this page from `sim/fault/`.
)";
  FaultGroup group{};
  bool first = true;
  for (const FaultInfo& fault : fault_catalogue()) {
    if (first || fault.group != group) {
      text += fmt::format("\n## {}\n\n", to_string(fault.group));
      text += "| fault | effect (real causes) | dose or rate; magnitude |\n|---|---|---|\n";
    }
    first = false;
    group = fault.group;
    text += fmt::format("| [`{}`](../../scenarios/{}.textproto) | {} ({}) | {} |\n", fault.name,
                        fault.shown_by, fault.meaning, fault.models, how(fault));
  }
  return text + costs();
}

TEST(FaultCatalogue, IsWhatItsPageSays) {
  const std::string name = "docs/reference/faults.md";
  if (std::getenv("SEEDBED_UPDATE_GOLDEN") != nullptr) std::ofstream(path_of(name)) << page();
  EXPECT_EQ(read(name), page()) << "SEEDBED_UPDATE_GOLDEN=1 writes it anew";
}

TEST(FaultCatalogue, HasUniqueNamesAndNumbers) {
  std::set<std::string_view> names;
  std::set<FaultKind> kinds;
  for (const FaultInfo& fault : fault_catalogue()) {
    EXPECT_TRUE(names.insert(fault.name).second) << fault.name;
    EXPECT_TRUE(kinds.insert(fault.kind).second) << fault.name;
    EXPECT_LT(static_cast<size_t>(fault.kind), kFaultNumbers);
    EXPECT_EQ(find_fault(fault.name), &fault);
    EXPECT_FALSE(fault.meaning.empty() || fault.models.empty()) << fault.name;
    EXPECT_TRUE(fault.is_rate() || fault.begin != nullptr) << fault.name;
    EXPECT_LE(fault.magnitude.min, fault.magnitude.max) << fault.name;
  }
}

}  // namespace
}  // namespace seedbed
