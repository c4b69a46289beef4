// Reports a process's state to the pictures of the page. docs/reference/nodes.md lists the fields
// that they draw.
//
//   if (env.shows_state()) show_state(env, fmt::format(R"({{"owner":{}}})", shown_string(owner)));
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "sim/world/env.h"

namespace seedbed {

// Emits the JSON object `json` as a probe. Fields that it omits keep their values. Call this only
// if env.shows_state(), because a probe changes the run's hash.
void show_state(Env& env, std::string json);

// Returns the first `max_bytes` of `bytes` as a JSON string. An unprintable byte reads as \xff.
std::string shown_string(std::string_view bytes, size_t max_bytes = 40);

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
  [[gnu::cold]] void show(const std::optional<RunningTimer>& timer);

 private:
  Env& env_;
  bool is_enabled_;
  std::optional<RunningTimer> shown_;
};

}  // namespace seedbed
