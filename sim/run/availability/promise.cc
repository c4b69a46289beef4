#include "sim/run/availability/promise.h"

#include <algorithm>
#include <limits>

#include "sim/run/defaults.h"
#include "sim/run/step_time.h"

namespace seedbed {
namespace {

int32_t whole_ms(Duration time) {
  return static_cast<int32_t>(std::min<int64_t>(time / 1ms, std::numeric_limits<int32_t>::max()));
}

}  // namespace

// An operation may wait for each period once. In a recovery, the operations of all clients may
// share the servers, and timeouts may expire a few times.
run::Availability availability_of(const Setup& setup) {
  run::Availability promise = setup.scenario->availability();
  if (promise.has_latency_ms()) return promise;
  constexpr int kStepsOfOperation = 20;
  constexpr int kExpiries = 3;
  const Duration step = step_time(*setup.scenario);
  const int32_t latency_ms = whole_ms(VALUE_OR_DEFAULT(promise, base_latency_ms) * 1ms +
                                      kStepsOfOperation * step + setup.longer_periods);
  promise.set_latency_ms(latency_ms);
  if (!promise.has_degraded_latency_ms()) promise.set_degraded_latency_ms(latency_ms);
  if (!promise.has_concurrent_latency_ms()) promise.set_concurrent_latency_ms(latency_ms);
  if (!promise.has_recovery_ms()) {
    promise.set_recovery_ms(whole_ms(VALUE_OR_DEFAULT(promise, base_recovery_ms) * 1ms +
                                     kStepsOfOperation * std::ssize(setup.clients) * step +
                                     kExpiries * setup.longer_periods));
  }
  return promise;
}

}  // namespace seedbed
