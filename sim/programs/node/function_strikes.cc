#include "sim/programs/node/function_strikes.h"

#include <utility>

#include "sim/run/roles/observations.h"

namespace seedbed::programs {

bool FunctionStrikes::enter(std::string_view function) {
  function_ = function;
  strike_ = faults_.enter(env_.self(), function_);
  return strike_.has_value();
}

// Blocks until the fault is over, or has been suppressed. Does not return if it kills the node.
void FunctionStrikes::set_off(uint32_t id) {
  faults_.set_off(id);
  env_.sleep(1ns);
}

// Blocks.
void FunctionStrikes::finish(guest::Guest& guest, const FunctionFaults::Strike& strike) {
  if (strike.hold > Duration::zero()) env_.sleep(strike.hold);
  guest.report_hold(port_);
  port_.emit_events();
  if (!strike.pauses) set_off(strike.id);
  guest.end_hold();
  pacer_.wake();
}

void FunctionStrikes::carry_out(guest::Guest& guest) {
  if (!strike_) return;
  const FunctionFaults::Strike strike = *std::exchange(strike_, std::nullopt);
  emit_observation(env_, kFunctionEntryEvent, {.id = strike.id, .bytes = function_});
  if (strike.pauses) set_off(strike.id);
  guest.begin_hold(port_);
  // Without a hold, no other thread may run before the node dies.
  if (strike.hold == Duration::zero()) return finish(guest, strike);
  env_.spawn("held thread", [this, &guest, strike] { finish(guest, strike); });
}

}  // namespace seedbed::programs
