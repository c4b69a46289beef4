// What a container engine does for a server: it starts the server after others, and again after it
// has exited, and tests its health.
#pragma once

#include <memory>
#include <string_view>

#include "sim/programs/node/machine.h"

namespace seedbed::programs {

// Probes. The first has a detail for each role whose program replaces an image.
inline constexpr char kHostProgramProbe[] = "servers.host_program";
inline constexpr char kNotSimulatedProbe[] = "servers.not_simulated";
inline constexpr char kRestartProbe[] = "servers.restart";
inline constexpr char kOptionalHealthProbe[] = "servers.optional_health";
inline constexpr char kOnlyHealthProbe[] = "servers.only_health";
// A `choice` event of a server after the faults. Its bytes are a verb phrase that says what is
// wrong, or empty if the server is healthy.
inline constexpr std::string_view kHealthEvent = "service.health";

// Blocks until the roles on which the node's role depends meet their conditions. Ends the run if
// the time for the set-up passes first.
void await_dependencies(Machine& machine);

// Tells the nodes that depend on this one that its server has started.
void announce_start(Machine& machine);

// The node has not got healthy in `waited`. True if no service requires its health, and the time
// for that is over. Its health is then not checked again.
bool gives_up_optional_health(const Machine& machine, Duration waited);

// True if the node's command has succeeded, and never runs again: other roles have waited for its
// end, or it is that of a container without the policy "always".
bool has_completed(const Machine& machine);

// True if a failure of the node's server would be a finding now, whatever its restart policy: it
// has served, no fault can explain the failure, and the scenario does not declare such exits.
bool must_not_fail(const Machine& machine);

// The restart policy of a server, for one incarnation of its node.
class Restarts {
 public:
  // The server has just been started.
  explicit Restarts(Machine& machine);

  bool has_policy() const;
  // `server` has ended after `lifetime`. If it is to start again, blocks until then, and returns
  // true.
  bool await_restart(const Job& server, Duration lifetime);

 private:
  Machine& machine_;
  uint32_t count_ = 0;
  Duration delay_{};
};

// With NodeOptions::checks_health, spawns a fiber that reports the node's health once the faults
// are over. `server` is the present job, or null after has_completed(). It must outlive the fiber.
void watch_health(Machine& machine, const std::shared_ptr<Job>& server);

}  // namespace seedbed::programs
