// A lock that a majority of servers lease to one client. Servers keep nothing on disk.
#include "lease.pb.h"
#include "sim/run/invariant.h"
#include "sim/run/spec_parts.h"
#include "tools/cli/cli.h"

using namespace seedbed;

const lease::Options& options(const Setup& setup) { return setup.options_as<lease::Options>(); }

struct Server final : WithEnv<Process> {
  using WithEnv::WithEnv;
  void start() override {
    if (options(setup_).waits_after_restart()) env_.sleep(options(setup_).lease_ms() * 1ms);
    env_.serve<lease::Grant>([this](NodeId from, const lease::Grant::Request& request) {
      lease::Grant::Response response;
      if (holder && env_.now() < until) return response;
      holder = {from, request.ticket()};
      until = env_.now() + options(setup_).lease_ms() * 1ms;
      response.set_granted(true);
      return response;
    });
    env_.on<lease::Release>([this](NodeId from, const lease::Release& release) {
      if (holder == std::pair(from, release.ticket())) holder.reset();
    });
  }
  std::optional<std::pair<NodeId, uint64_t>> holder;
  NodeTime until{};
};

struct Locker final : WithEnv<Client> {
  using WithEnv::WithEnv;
  Response attempt(const Operation&, uint64_t) override {
    lease::Grant::Request request;
    request.set_ticket(uint64_t{number(env_.incarnation())} << 32 | ++attempts);
    const NodeTime until = env_.now() + options(setup_).lease_ms() * 900us;
    size_t granted = 0;
    for (const NodeId server : setup_.servers) {
      const auto answer = env_.call<lease::Grant>(server, request, 30ms);
      granted += answer && answer->granted();
    }
    const bool holds = 2 * granted > setup_.servers.size() && env_.now() + 100ms < until;
    if (holds) {
      env_.publish("inside", true);
      env_.sleep(100ms);
      env_.publish("inside", false);
    }
    lease::Release release;
    release.set_ticket(request.ticket());
    for (const NodeId server : setup_.servers) env_.send(server, release);
    return holds ? Response::done() : Response::fail("the lock is taken");
  }
  bool retries_are_safe() const override { return true; }
  uint64_t attempts = 0;
};

int main(int argc, char** argv) {
  static lease::Options defaults;
  defaults.set_lease_ms(500);
  ProtocolSpec spec = protocol_of<Server, Locker>("lease", "a leased lock");
  spec.default_options = &defaults;
  spec.survives = minority_down;
  add_workload(spec, "locks", "takes the lock, works and releases it",
               [](Env&, uint64_t) { return Operation{.function = "work", .key = "lock"}; });
  spec.checks.push_back(
      invariant("OneHolder", "one client at a time holds the lock",
                [](const PublishedNodes& nodes) { return nodes.count("inside", true) <= 1; }));
  return run_command_line(argc, argv, std::vector{spec}, {.name = "lease"});
}
