#include "lease.h"

#include "lease.pb.h"
#include "sim/run/invariant.h"
#include "sim/run/spec_parts.h"

using namespace seedbed;  // NOLINT(google-build-using-namespace)
using lease::Grant;

namespace {

constexpr Duration kWork = 100ms;  // how long a client holds the lock

Duration lease_time(const Setup& setup) {
  return setup.options_as<lease::Options>().lease_ms() * 1ms;
}

class Server final : public WithEnv<Process> {
 public:
  using WithEnv::WithEnv;

  void start() override {
    env_.serve<Grant>([this](NodeId from, const Grant::Request& request) {
      Grant::Response response;
      if (!holder_ || env_.now() >= until_) {
        holder_ = {from, request.ticket()};
        until_ = env_.now() + lease_time(setup_);
        response.set_granted(true);
      }
      return response;
    });
    env_.on<lease::Release>([this](NodeId from, const lease::Release& release) {
      if (holder_ == std::pair(from, release.ticket())) holder_.reset();
    });
  }

 private:
  std::optional<std::pair<NodeId, uint64_t>> holder_;  // a client and its ticket
  NodeTime until_{};
};

class Locker final : public WithEnv<Client> {
 public:
  using WithEnv::WithEnv;

  Response attempt(const Operation& /*what*/, uint64_t /*operation*/) override {
    // Each attempt has a ticket of its own, also after a crash of this client.
    Grant::Request request;
    request.set_ticket(uint64_t{number(env_.incarnation())} << 32 | ++attempts_);
    const NodeTime until = env_.now() + lease_time(setup_) * 9 / 10;  // clocks drift
    size_t granted = 0;
    for (const NodeId server : setup_.servers) {
      const auto answer = env_.call<Grant>(server, request, 30ms);
      if (answer && answer->granted()) ++granted;
    }
    const bool holds = 2 * granted > setup_.servers.size() && env_.now() + kWork < until;
    if (holds) {
      env_.publish("inside", true);
      env_.sleep(kWork);
      env_.publish("inside", false);
    }
    lease::Release release;
    release.set_ticket(request.ticket());
    for (const NodeId server : setup_.servers) env_.send(server, release);
    return holds ? Response::done() : Response::fail("the lock is taken");
  }
  bool retries_are_safe() const override { return true; }

 private:
  uint64_t attempts_ = 0;
};

}  // namespace

ProtocolSpec lease_protocol() {
  ProtocolSpec spec = protocol_of<Server, Locker>("lease", "a leased lock");
  spec.survives = minority_down;

  static lease::Options defaults;
  defaults.set_lease_ms(500);
  spec.default_options = &defaults;

  add_workload(spec, "locks", "takes the lock, works and releases it",
               [](Env&, uint64_t) { return Operation{.function = "work", .key = "lock"}; });

  spec.checks.push_back(
      invariant("OneHolder", "one client at a time holds the lock",
                [](const PublishedNodes& nodes) { return nodes.count("inside", true) <= 1; }));
  return spec;
}
