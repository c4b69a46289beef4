#include "tools/cli/hunt/checks.h"

#include <algorithm>
#include <string_view>

#include "sim/core/join.h"
#include "sim/report/sections.h"

namespace seedbed {

std::vector<CheckTally> check_tallies(const Hunt& hunt, size_t scenario) {
  const CheckCounts& counts = hunt.result.checks[scenario];
  std::vector<std::string> names;
  for (const CheckSpec& check : hunt.selections[scenario].scenario.protocol->checks) {
    names.push_back(check.name);
  }
  // A checker may have another name than its CheckSpec.
  for (const std::string& name : counts.checks()) {
    if (std::find(names.begin(), names.end(), name) == names.end()) names.push_back(name);
  }
  std::vector<CheckTally> tallies;
  tallies.reserve(names.size());
  for (const std::string& name : names) {
    tallies.push_back({.name = name,
                       .passed = counts.of(name, CheckStatus::kPass),
                       .violated = counts.of(name, CheckStatus::kViolation),
                       .stalled = counts.of(name, CheckStatus::kLiveness),
                       .weaknesses = counts.of(name, CheckStatus::kExpectedWeakness),
                       .assumptions_broken = counts.of(name, CheckStatus::kAssumptionBroken),
                       .inconclusive = counts.of(name, CheckStatus::kInconclusive)});
  }
  return tallies;
}

Json check_tallies_json(const Hunt& hunt) {
  Json rows = Json::array();
  for (size_t i = 0; i < hunt.selections.size(); ++i) {
    for (const CheckTally& check : check_tallies(hunt, i)) {
      if (check.runs() == 0) continue;
      rows.push_back({{"scenario", hunt.selections[i].scenario.name},
                      {"name", check.name},
                      {"pass", check.passed},
                      {"violation", check.violated},
                      {"liveness", check.stalled},
                      {"expected-weakness", check.weaknesses},
                      {"assumption-broken", check.assumptions_broken},
                      {"inconclusive", check.inconclusive}});
    }
  }
  return rows;
}

void add_check_tallies(Page& page, const Hunt& hunt, bool details) {
  Tally broken;
  Tally excused;
  Tally not_judged;
  for (size_t i = 0; i < hunt.selections.size(); ++i) {
    for (const CheckTally& check : check_tallies(hunt, i)) {
      add_to(broken, check.name, check.broken());
      add_to(excused, check.name, check.excused());
      add_to(not_judged, check.name, check.inconclusive == check.runs() ? check.runs() : 0);
    }
  }
  const auto add_item = [&](std::string_view label, const Tally& runs) {
    const std::vector<std::string> entries = tally_entries(runs);
    if (!entries.empty()) page.item(label, join_with(entries, ", "));
  };
  if (details) add_item("broken", broken);
  add_item("excused", excused);
  add_item("not judged", not_judged);
}

}  // namespace seedbed
