// What all protocols that carry sagas out say of themselves in the same words: what they survive,
// and what they promise.
//
//   std::vector<CheckSpec> specs = checks_by_disks({"NoWayBack", "AllEnd"}, disks_of);
#pragma once

#include <cstdint>
#include <functional>
#include <initializer_list>
#include <optional>
#include <string_view>
#include <vector>

#include "protocols/saga/checks/clock_bounds.h"
#include "protocols/saga/checks/disks.h"
#include "protocols/saga/checks/inboxes.h"
#include "protocols/saga/checks/requests.h"
#include "sim/run/protocol.h"

namespace seedbed::saga {

// Whatever crashes must come back: each service is there once.
Tolerance survives(const Setup& setup);

// The disks of a run, as its checks share them.
using DisksOf = std::function<DisksPtr(const Setup& setup)>;

// Those of these names that need nothing but the disks, in that order.
std::vector<CheckSpec> checks_by_disks(std::initializer_list<std::string_view> names,
                                       const DisksOf& disks_of);

// On which terms a shop sells.
struct Terms {
  int64_t pieces = 0;  // of each item, at first
  bool locks = true;   // what is reserved for others is not yet sold
};
// What only a shop promises, of whom goods and money are.
std::vector<CheckSpec> checks_of_shop(const DisksOf& disks_of,
                                      const std::function<Terms(const Setup& setup)>& terms_of);

// AsRequested, for sagas whose inputs `matches` understands.
CheckSpec check_of_requests(const DisksOf& disks_of, InputMatches matches);
// PublishedDurable. `bus_of` is empty where there is no bus.
CheckSpec check_of_outboxes(const DisksOf& disks_of,
                            const std::function<BusView(const Setup& setup)>& bus_of);
// For checks of timers.
ClockBounds clocks_of(const Setup& setup);

// Progress, where each service is there once.
CheckSpec check_of_progress(const DisksOf& disks_of);

// All of them rest on disks that keep what they have confirmed.
std::vector<CheckSpec> on_disks_that_keep(std::vector<CheckSpec> specs);

// The options that describe the shop and its provider, its clients and its checkpoints.
std::vector<OptionSpec> options_of_shop();
// The longest time that an option may give, in milliseconds.
inline constexpr int64_t kLongestTimeMs = 86'400'000;

// An objection if the scenario has fewer than `needed` servers; `roles` lists what they are for.
std::optional<seedbed::Objection> too_few_servers(const Setup& setup, size_t needed,
                                                  std::string_view roles);

}  // namespace seedbed::saga
