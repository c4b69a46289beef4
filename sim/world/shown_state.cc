#include "sim/world/shown_state.h"

#include <fmt/format.h>

#include <utility>

#include "sim/core/scheduler.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {
namespace {

// Only a fiber knows the rate of its clock.
Duration in_time_of_world(Env& env, Duration local) {
  const Task* const task = env.scheduler().current();
  return task == nullptr ? local : task->group().in_world(local);
}

}  // namespace

void show_state(Env& env, std::string json) {
  world::ShownState shown;
  shown.set_json(std::move(json));
  env.probe(shown);
}

std::string shown_string(std::string_view bytes, size_t max_bytes) {
  std::string json = "\"";
  for (const char byte : bytes.substr(0, max_bytes)) {
    if (byte == '"' || byte == '\\') json += '\\';
    if (byte >= ' ' && byte <= '~') {
      json += byte;
    } else {
      json += fmt::format(R"(\\x{:02x})", static_cast<unsigned char>(byte));
    }
  }
  return json + (bytes.size() > max_bytes ? "...\"" : "\"");
}

void ShownTimer::show(const std::optional<RunningTimer>& timer) {
  if (std::exchange(shown_, timer) == timer) return;
  if (!timer) return show_state(env_, R"({"timer":null})");
  const NodeTime now = env_.now();
  const Duration world = env_.scheduler().now().time_since_epoch();
  const Duration from = world - in_time_of_world(env_, now - timer->since.value_or(now));
  const Duration until = world + in_time_of_world(env_, timer->due - now);
  show_state(env_, fmt::format(R"({{"timer":{{"name":"{}","from_us":{},"until_us":{}}}}})",
                               timer->name, from / 1us, until / 1us));
}

}  // namespace seedbed
