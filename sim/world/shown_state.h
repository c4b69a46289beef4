// Reports a process's state to the pictures of the page. docs/reference/nodes.md lists the fields
// that they draw.
//
//   if (env.shows_state()) show_state(env, fmt::format(R"({{"owner":{}}})", shown_string(owner)));
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "sim/core/scheduler.h"
#include "sim/world/env.h"
#include "sim/world/state_report.pb.h"

namespace seedbed {

// Emits the JSON object `json` as a probe. Fields that it omits keep their values. Call this only
// if env.shows_state(), because a probe changes the run's hash.
inline void show_state(Env& env, std::string json) {
  world::ShownState shown;
  shown.set_json(std::move(json));
  env.probe(shown);
}

// Returns the first `max_bytes` of `bytes` as a JSON string. An unprintable byte reads as \xff.
inline std::string shown_string(std::string_view bytes, size_t max_bytes = 40) {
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

// A timer of a server, by the server's clock.
struct RunningTimer {
  std::string_view name;  // a literal
  NodeTime due{};
  std::optional<NodeTime> since = {};  // nullopt: it was set when it is first shown

  bool operator==(const RunningTimer&) const = default;
};

// Reports the timer that the order kTimeOut would fire, as the field `timer` in the world's time.
//
//   if (timer_.is_enabled()) timer_.show(RunningTimer{.name = "election", .due = due});
class ShownTimer {
 public:
  explicit ShownTimer(Env& env) : env_(env), is_enabled_(env.shows_details()) {}

  // Env::shows_details(), without a virtual call.
  bool is_enabled() const { return is_enabled_; }

  // Emits a probe if `timer` differs from the last one; nullopt says that none is running. Call
  // this only if is_enabled().
  [[gnu::cold]] void show(const std::optional<RunningTimer>& timer) {
    if (std::exchange(shown_, timer) == timer) return;
    if (!timer) return show_state(env_, R"({"timer":null})");
    const NodeTime now = env_.now();
    const Duration world = env_.scheduler().now().time_since_epoch();
    show_state(env_,
               fmt::format(R"({{"timer":{{"name":"{}","from_us":{},"until_us":{}}}}})", timer->name,
                           (world - in_world(now - timer->since.value_or(now))) / 1us,
                           (world + in_world(timer->due - now)) / 1us));
  }

 private:
  // Only a fiber knows the rate of its clock.
  Duration in_world(Duration local) const {
    const Task* const task = env_.scheduler().current();
    return task == nullptr ? local : task->group().in_world(local);
  }

  Env& env_;
  bool is_enabled_;
  std::optional<RunningTimer> shown_;
};

}  // namespace seedbed
