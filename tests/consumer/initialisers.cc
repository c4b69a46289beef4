// Uses of structs that depend on the order of their members, as users of two releases wrote them.
// The exit status is 0 if every value has reached the member for which it was meant.
#include <type_traits>

#include "sim/fault/nemesis.h"
#include "sim/history/operation.h"
#include "sim/report/event_log.h"

using namespace seedbed;

bool works_as_in_0_4_0() {
  const FaultDose dose{FaultKind::kCrash,
                       1,
                       Ratio(1, 2),
                       100ms,
                       2s,
                       0,
                       0,
                       {},
                       2000,
                       {},
                       5000,
                       {},
                       150,
                       {},
                       "db",
                       "app",
                       true};
  const StoredEvent event{{}, {}, {}, {}, {}, {}, 0, 0, "", "", "", false, {}, false, "bytes"};
  return dose.role == "db" && dose.peer == "app" && dose.at_leader && !dose.ends_in_time &&
         event.payload == "bytes" && !event.is_loss;
}

bool works_as_in_0_5_0() {
  const FaultDose dose{.slots = 1, .ends_in_time = true, .files = "*.log"};
  const StoredEvent event{.is_log = true, .is_loss = true, .lost_writes = "one"};
  return dose.ends_in_time && dose.files == "*.log" && event.is_loss && event.lost_writes == "one";
}

// Braces could never fill a Response. Only a structured binding sees the order of its members, and
// it must name all of them, so only the bindings of 0.5.0 can compile.
static_assert(!std::is_aggregate_v<Response>);

bool was_refused_in_0_5_0(const Response& response) {
  const auto& [outcome, output, number, is_number, was_refused, steps, balances] = response;
  return was_refused;
}

int main() { return works_as_in_0_4_0() && works_as_in_0_5_0() ? 0 : 1; }
