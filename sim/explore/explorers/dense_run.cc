#include "sim/explore/explorers/dense_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "sim/run/defaults.h"
#include "sim/run/draw.h"
#include "sim/world/sites.h"

namespace seedbed {

bool may_raise(const RateSetting& rate) {
  constexpr std::array kSites{sites::kLoss,  sites::kDuplicate, sites::kReorder,
                              sites::kTail,  sites::kLate,      sites::kLateDuplicate,
                              sites::kReset, sites::kSlowSync};
  const auto is_its_site = [&](const Site& site) { return site.name() == rate.fault->site; };
  return rate.range->max() > 0 && (rate.fault->group == FaultGroup::kClient ||
                                   std::any_of(kSites.begin(), kSites.end(), is_its_site));
}

Scenario with_more_slots(Scenario resolved, int32_t factor) {
  constexpr int32_t kMaxSlots = 600;
  auto& doses = *resolved.data.mutable_faults()->mutable_dose();
  int32_t slots = 0;
  for (const run::Dose& dose : doses) slots += VALUE_OR_DEFAULT(dose, slots);
  if (slots == 0 || slots > kMaxSlots / 2) return resolved;
  factor = std::min(factor, kMaxSlots / slots);
  for (run::Dose& dose : doses) {
    // A dose whose faults all stay describes the world in which the scenario expects progress.
    if (dose.for_good_percent() == 100) continue;
    dose.set_slots(VALUE_OR_DEFAULT(dose, slots) * factor);
    forget_drawn(resolved, fmt::format("faults.dose[{}].slots", dose.fault()));
  }
  return resolved;
}

Scenario with_higher_rates(Scenario resolved, int32_t factor) {
  for (const RateSetting& rate : rate_settings(resolved.data)) {
    const int64_t raised = std::min(rate.range->max() * factor, rate.of / 4);
    if (!may_raise(rate) || raised <= rate.range->max()) continue;
    set_rate(resolved.data, *rate.fault, raised);
    forget_drawn(resolved, field_of(*rate.fault));
  }
  return resolved;
}

Scenario with_more_lost_writes(Scenario resolved) {
  constexpr int32_t kPercent = 90;
  const int32_t given = VALUE_OR_DEFAULT(resolved.data.disk(), lose_unsynced_percent);
  if (given == 0 || given >= kPercent) return resolved;
  resolved.data.mutable_disk()->set_lose_unsynced_percent(kPercent);
  forget_drawn(resolved, "disk.lose_unsynced_percent");
  return resolved;
}

}  // namespace seedbed
