#include "protocols/servers/examples/day_leaps.h"

#include <chrono>

namespace seedbed::servers {
namespace {

// A scheduler that looks at the clock once a second sees the full hour.
constexpr Duration kBeforeHour = 1500ms;
constexpr Duration kAfterHour = 2s;

void pause_servers(programs::Machine& client, bool is_paused) {
  for (const NodeId server : client.setup().servers) {
    if (const auto& pause = client.shared().nodes[server].set_paused) pause(is_paused);
  }
}

}  // namespace

void leap_through_days(programs::Machine& client, uint32_t days,
                       const std::function<void()>& await_rest) {
  // A pause breaks heartbeats, for which a correct service may exit.
  client.shared().has_had_fault = true;
  client.shared().after_failure = programs::SharedRun::AfterFailure::kRestarts;
  Env& env = client.env();
  for (uint32_t hour = 0; hour < 24 * days; ++hour) {
    await_rest();
    const WallTime now = env.wall_now();
    pause_servers(client, true);
    env.sleep(std::chrono::ceil<std::chrono::hours>(now + kBeforeHour) - kBeforeHour - now);
    pause_servers(client, false);
    env.sleep(kBeforeHour + kAfterHour);
  }
  await_rest();
}

}  // namespace seedbed::servers
