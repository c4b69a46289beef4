// A run that stalls must shrink to another real stall, not to a world in which
// progress is impossible.
#include <gtest/gtest.h>

#include "sim/check/replicas/progress.h"
#include "sim/explore/reproducer/shrink.h"
#include "sim/history/history.pb.h"

namespace seedbed {
namespace {

struct Access {
  using Request = history::Entry;
  using Response = history::Operation;
};

// The first server forwards requests to the second, an empty store. After a restart it fails to.
class Relay final : public Process {
 public:
  Relay(Env& env, const Setup& setup) : env_(env), keeper_(setup.servers.back()) {}
  void start() override {
    env_.serve<Access>(
        [this](NodeId from, const history::Entry& ask) -> Result<history::Operation> {
          if (env_.self() == keeper_) {
            if (from == keeper_ || number(from) > 2) return Error::kUnavailable;
            return history::Operation();
          }
          if (number(env_.incarnation()) > 1) return Error::kUnavailable;
          return env_.call<Access>(keeper_, ask, 100ms);
        });
  }

 private:
  Env& env_;
  NodeId keeper_;
};

class Asker final : public Client {
 public:
  Asker(Env& env, const Setup& setup) : env_(env), server_(setup.servers.front()) {}
  Response attempt(const Operation&, uint64_t) override {
    const auto answer = env_.call<Access>(server_, history::Entry(), 200ms);
    return answer ? Response::absent() : Response::after(answer.error());
  }
  bool retries_are_safe() const override { return true; }

 private:
  Env& env_;
  NodeId server_;
};

ProtocolSpec relay(const Tolerance& promised) {
  ProtocolSpec spec{.name = "relay", .summary = "asks another", .workloads = {"lookup"}};
  spec.survives = [promised](const Setup&) { return promised; };
  spec.make_process = [](Env& env, const Setup& setup) {
    return std::make_unique<Relay>(env, setup);
  };
  spec.make_client = [](Env& env, const Setup& setup) {
    return std::make_unique<Asker>(env, setup);
  };
  spec.checks = {{"Progress", "clients are served after the faults", Evidence::kClients,
                  [](const Setup& setup) {
                    return std::make_unique<ProgressChecker>("Progress", setup.clients,
                                                             setup.liveness_bound);
                  }}};
  return spec;
}

TEST(ShrinkWorld, KeepsTheServersThatProgressNeeds) {
  // The second server must stay: first because of the tolerance, then because progress needs it.
  for (const Tolerance& promised :
       {Tolerance{.servers_down = 1, .servers_lost = 0}, Tolerance{.servers_down = 2}}) {
    const std::vector<ProtocolSpec> protocols{relay(promised)};
    const Scenario scenario = parse_scenario(
        "protocol: 'relay' servers: 2 clients: 1 workload { kind: 'lookup' operations: 20 }"
        "faults { end_ms: 2000 dose { fault: 'crash' slots: 4 odds_percent: 100"
        "  duration_ms { min: 50 max: 100 } } }",
        "relay", "relay", protocols);
    Runner runner;
    const Reproducer original = record(runner, scenario, 3, "test");
    ASSERT_EQ(original.verdict, "liveness") << original.message;
    const Shrunk shrunk = shrink(runner, original, {.budget = std::chrono::hours(1)});
    ASSERT_EQ(shrunk.failure, "");
    EXPECT_EQ(size_of(shrunk.best).servers, 2u);
    EXPECT_EQ(size_of(shrunk.best).faults, 1u) << to_text(shrunk.best);
    EXPECT_NE(shrunk.best.passes_without, "");
    // What the client asks beyond its plan, while it gets no answer, is not listed.
    EXPECT_EQ(size_of(shrunk.best).operations, 1u) << to_text(shrunk.best);
  }
}

}  // namespace
}  // namespace seedbed
