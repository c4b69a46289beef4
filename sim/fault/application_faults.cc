// Faults that need real servers: their signals, their commands and their connections.
#include "sim/fault/active.h"
#include "sim/fault/catalogue.h"
#include "sim/fault/program_faults.h"

namespace seedbed {
namespace {

constexpr Duration kPollingPause = 10ms;
constexpr Site kLostReplies("fault.lost_replies", ChoiceClass::kAmbient);
constexpr Site kHttpErrors("fault.http_errors", ChoiceClass::kAmbient);

bool runs_code(World& world, NodeId target) {
  const Node& node = world.node(target);
  return node.up() && !node.paused();
}

// Null unless the node can be asked for work now.
ServerControl* running_server(const Stage& stage, NodeId node) {
  return runs_code(stage.world, node) ? stage.programs->server(node) : nullptr;
}

// Returns false when the last target has been restarted. After healing, a stop that has begun is
// completed, and no other begins.
bool continue_restart(const Stage& stage, ProgramFaults::Restart& restart) {
  using enum ProgramFaults::Restart::Phase;
  const NodeId target = stage.fault.targets[restart.target];
  const bool is_healed = stage.programs->is_healed;
  const Time now = stage.world.scheduler().now();
  if ((restart.phase == kWaiting || restart.phase == kStarting) &&
      stage.programs->is_idle(target)) {
    restart = {.target = restart.target + 1};
    return restart.target < stage.fault.targets.size();
  }
  switch (restart.phase) {
    case kWaiting:
      if (is_healed) return false;
      if (ServerControl* const server = running_server(stage, target)) {
        server->stop();
        restart.phase = kStopping;
      }
      return true;
    case kStopping:
      if (const ServerControl* const server = stage.programs->server(target);
          server == nullptr || !server->is_stopping()) {
        stage.world.node(target).kill();
        restart.phase = kDown;
        restart.down_until = now + stage.fault.duration;
      }
      return true;
    case kDown:
      if (now < restart.down_until && !is_healed) return true;
      stage.world.node(target).revive();
      restart.phase = kStarting;
      return restart.target + 1 < stage.fault.targets.size();
    case kStarting:
      if (ServerControl* const server = running_server(stage, target);
          server != nullptr && server->has_got_ready())
        restart = {.target = restart.target + 1};
      return !is_healed;
  }
  return false;
}

void take_restart_step(Stage& stage) {
  if (stage.programs == nullptr) return;
  if (continue_restart(stage, stage.programs->restarts[stage.fault.id])) {
    stage.next = kPollingPause;
  } else {
    stage.programs->restarts.erase(stage.fault.id);
  }
}

void take_command_step(Stage& stage) {
  if (stage.programs == nullptr) return;
  ServerControl* const server = stage.programs->server(stage.fault.targets.front());
  if (server == nullptr) return;
  if (stage.step == 0) server->run_command(stage.fault);
  if (server->runs_command(stage.fault)) stage.next = kPollingPause;
}

void take_member_step(Stage& stage) {
  if (stage.programs->members->continue_change(stage)) stage.next = kPollingPause;
}

const FaultInfo kEffectsOfMemberChange{
    .ends_itself = true, .begin = take_member_step, .step = take_member_step};

void begin_reply_loss(Stage& stage) {
  if (stage.programs == nullptr) return;
  stage.programs->reply_losses[stage.fault.id] = {stage.fault, stage.draw(kLostReplies, 0)};
}

void end_reply_loss(Stage& stage) {
  if (stage.programs != nullptr) stage.programs->reply_losses.erase(stage.fault.id);
}

void begin_http_errors(Stage& stage) {
  if (stage.programs == nullptr) return;
  stage.programs->http_errors[stage.fault.id] = {stage.fault, stage.draw(kHttpErrors, 0)};
}

void end_http_errors(Stage& stage) {
  if (stage.programs != nullptr) stage.programs->http_errors.erase(stage.fault.id);
}

const FaultInfo kApplicationFaults[] = {
    {
        .kind = FaultKind::kLostReply,
        .name = "lost_reply",
        .group = FaultGroup::kApplication,
        .meaning = "a request takes effect, and its caller gets a timeout or a reset",
        .models = "a proxy or a load balancer that drops a connection",
        .shown_by = "servers/example_operations",
        .in_swarms = false,
        .aim = Aim::kLinks,
        .line = "{targets} <-> {others}, {magnitude} in a thousand",
        .begin = begin_reply_loss,
        .end = end_reply_loss,
        .unit = "in a thousand replies",
        .magnitude = {200, 1000},
    },
    {
        .kind = FaultKind::kHttpError,
        .name = "http_error",
        .group = FaultGroup::kApplication,
        .meaning = "an HTTP request gets 429, 500 or 503, before or after it took effect",
        .models = "a rate limit, or a gateway that gives up on its server",
        .shown_by = "servers/example_http",
        .in_swarms = false,
        .aim = Aim::kLinks,
        .line = "{targets} <-> {others}, {magnitude} in a thousand",
        .begin = begin_http_errors,
        .end = end_http_errors,
        .unit = "in a thousand requests",
        .magnitude = {200, 1000},
    },
    {
        .kind = FaultKind::kGracefulStop,
        .name = "graceful_stop",
        .group = FaultGroup::kApplication,
        .meaning = "a server gets its stop signal, is killed after its grace period, and restarts",
        .models = "docker restart, a pod that is evicted",
        .shown_by = "servers/example_operations",
        .in_swarms = false,
        .aim = Aim::kServer,
        .line = "{targets}",
        .cost = Cost::kServer,
        .ends_itself = true,
        .begin = take_restart_step,
        .step = take_restart_step,
    },
    {
        .kind = FaultKind::kRollingRestart,
        .name = "rolling_restart",
        .group = FaultGroup::kApplication,
        .meaning = "each server of a role is stopped gracefully, once the one before is ready",
        .models = "a deployment",
        .shown_by = "servers/example_operations",
        .in_swarms = false,
        .aim = Aim::kRole,
        .line = "{targets}, one after the other",
        .cost = Cost::kServer,
        .ends_itself = true,
        .begin = take_restart_step,
        .step = take_restart_step,
    },
    {
        .kind = FaultKind::kCommand,
        .name = "command",
        .group = FaultGroup::kApplication,
        .meaning = "the dose's command runs on a server",
        .models = "an operator who flushes a cache, ends sessions or forces a failover",
        .shown_by = "servers/example_operations",
        .in_swarms = false,
        .possible = runs_code,
        .aim = Aim::kServer,
        .line = "{targets}: {command}",
        .ends_itself = true,
        .begin = take_command_step,
        .step = take_command_step,
    },
};

}  // namespace

std::span<const FaultInfo> application_faults() { return kApplicationFaults; }

const FaultInfo& effects_of(FaultKind kind, const ProgramFaults* programs) {
  return programs != nullptr && is_member_change(kind) ? kEffectsOfMemberChange : info(kind);
}

}  // namespace seedbed
