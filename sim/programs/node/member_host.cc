#include "sim/programs/node/member_host.h"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <optional>
#include <string>
#include <utility>

#include "sim/programs/node/container/health_check.h"
#include "sim/programs/node/first_start.h"
#include "sim/programs/node/node_setup.h"

namespace seedbed::programs {
namespace {

constexpr Duration kPauseOfNewcomer = 1s;

// Blocks, and never returns.
[[noreturn]] void run_commands_of_changes(Machine& server) {
  Membership& membership = membership_of(server);
  Env& env = server.env();
  for (;;) {
    const std::optional<std::string> line = membership.command_for(env);
    if (!line) {
      server.shared().node_got_ready.wait();
      continue;
    }
    const std::shared_ptr<Job> job =
        server.run({.line = *line, .directory = server.plan().command.directory},
                   membership.deadline() - env.scheduler().now());
    if (!job->status) server.send_signal(*job, SIGKILL);
    std::string outcome = fmt::format(
        "`{}` {}", *line, job->status ? guest::describe_status(*job->status) : "did not end");
    server.log(fmt::format("({})", outcome));
    membership.end_attempt(env, job->succeeded() ? "" : std::move(outcome));
  }
}

// Blocks until the newcomer has joined, or its change is abandoned. Without a `ready` command, its
// program must keep running for a pause.
void await_joining(Machine& server, const std::shared_ptr<Job>& program) {
  Membership& membership = membership_of(server);
  const NodeId self = server.env().self();
  const bool has_test = has_health_check(server);
  const auto is_joining = [&] { return membership.is_changing() && membership.change_of(self); };
  while (is_joining() && !membership.change_of(self)->confirmed)
    server.shared().node_got_ready.wait();
  for (Duration pause = has_test ? Duration(100ms) : kPauseOfNewcomer; is_joining();
       pause = std::min(2 * pause, kPauseOfNewcomer)) {
    const std::shared_ptr<Job> job = program;
    server.env().sleep(pause);
    const auto is_running = [&] { return job == nullptr || !job->has_ended; };
    if (is_running() && (!has_test || passes_ready_test(server)) && is_running() && is_joining()) {
      server.log("(this node has joined)");
      return membership.note_joined();
    }
  }
}

}  // namespace

Membership& membership_of(const Machine& machine) {
  return *machine.setup().views->get<Membership>(&machine.setup(), &machine.shared());
}

void await_admission(Machine& server) {
  const NodeId self = server.env().self();
  SharedRun::NodeState& node = server.shared().nodes[self];
  node.has_started = node.is_ready = node.is_ready_for_finals = true;
  node.disk_is_damaged = false;
  forget_setup_on_disk(server);
  server.shared().node_got_ready.notify_all();
  while (membership_of(server).is_idle(self)) server.shared().node_got_ready.wait();
}

void take_part_in_changes(Machine& server, const std::shared_ptr<Job>& program) {
  const run::Role& role = server.role();
  if (!role.add_member().empty() || !role.remove_member().empty())
    server.env().spawn("changes of members", [&server] { run_commands_of_changes(server); });
  const Membership::Change* const change = membership_of(server).change_of(server.env().self());
  if (change != nullptr && change->adds)
    server.env().spawn("joining", [&server, &program] { await_joining(server, program); });
}

bool await_restart_in_change(Machine& server, const Job& program) {
  const auto change = [&] { return membership_of(server).change_of(server.env().self()); };
  if (change() == nullptr) return false;
  server.send_signal(program, SIGKILL);  // to the processes that it has left behind
  server.log(fmt::format("(the program {} while this node {})",
                         guest::describe_status(*program.status),
                         change()->adds ? "joins" : "leaves"));
  server.env().sleep(kPauseOfNewcomer);
  while (change() != nullptr && !change()->adds && change()->confirmed)
    server.shared().node_got_ready.wait();
  return true;
}

bool await_certain_membership(Machine& server) {
  const Membership& membership = membership_of(server);
  const NodeId self = server.env().self();
  while (membership.is_changing() && membership.change_of(self) != nullptr)
    server.shared().node_got_ready.wait();
  return !membership.is_idle(self) && membership.change_of(self) == nullptr;
}

}  // namespace seedbed::programs
