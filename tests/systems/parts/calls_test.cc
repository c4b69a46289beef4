#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <vector>

#include "protocols/parts/calls/leader.h"
#include "protocols/parts/calls/quorum.h"
#include "protocols/parts/calls/retries.h"
#include "tests/engine/world/fixture.h"
#include "tests/systems/parts/parts.pb.h"

namespace seedbed::calls {
namespace {

using parts_test::Access;

constexpr Site kJitter("test.jitter", ChoiceClass::kAmbient);
constexpr Policy kFixed{.attempt_timeout = 100ms, .pause = 10ms};
const std::vector<NodeId> kServers = {NodeId{1}, NodeId{2}, NodeId{3}};

class Calls : public WorldTest {
 protected:
  // A server that answers with its name after `delay`.
  void add_server(const std::string& name, Duration delay) {
    add(name, [name, delay](Env& env) {
      env.serve<Access>([&env, name, delay](NodeId, const Access::Request&) {
        env.sleep(delay);
        Access::Response response;
        response.set_value(name);
        return response;
      });
    });
  }
  void run_client(const std::function<void(Env&)>& body) {
    add("client", [&](Env& env) {
      body(env);
      env.sleep(2s);  // slower calls end meanwhile
      scheduler.stop(RunEnd::kCompleted);
    });
    start_all();
    ASSERT_EQ(scheduler.run(), RunEnd::kCompleted) << scheduler.end_message();
  }
};

TEST_F(Calls, RetryUntilAnAttemptSucceeds) {
  run_client([](Env& env) {
    int attempts = 0;
    const auto result = retry(env, kFixed, kNoDeadline, [&](Duration) -> Result<int> {
      if (++attempts < 3) return Error::kTimeout;
      return attempts;
    });
    ASSERT_TRUE(result.ok());
    EXPECT_EQ(*result, 3);
  });
}

TEST_F(Calls, FailOnlyIfEveryAttemptWasRefused) {
  run_client([](Env& env) {
    for (const Error first : {Error::kUnavailable, Error::kTimeout}) {
      Error next = first;
      const auto result = retry(env, kFixed, env.now() + 50ms, [&](Duration) -> Result<int> {
        return std::exchange(next, Error::kUnavailable);
      });
      EXPECT_EQ(result.error(), first);
    }
  });
}

TEST_F(Calls, ShortenTheLastAttemptToTheDeadline) {
  run_client([](Env& env) {
    std::vector<Duration> timeouts;
    for (Retries retries(env, kFixed, env.now() + 250ms); retries.next(); retries.back_off()) {
      timeouts.push_back(retries.timeout());
      env.sleep(retries.timeout());
    }
    EXPECT_EQ(timeouts, (std::vector<Duration>{100ms, 100ms, 30ms}));
  });
}

TEST_F(Calls, DoubleTheirJitterUpToItsLimit) {
  run_client([](Env& env) {
    Retries retries(env, {.pause = 1ms, .jitter = 2ms, .longest_jitter = 16ms, .site = &kJitter});
    Duration longest{};
    for (int attempt = 0; attempt < 100; ++attempt) {
      const NodeTime before = env.now();
      retries.back_off();
      const Duration pause = env.now() - before;
      EXPECT_GE(pause, 1ms);
      EXPECT_LT(pause, 1ms + 2ms * (1 << std::min(attempt, 3)));
      longest = std::max(longest, pause);
    }
    EXPECT_GT(longest, 12ms);
  });
}

TEST_F(Calls, ReturnAQuorumWithoutWaitingForTheSlowest) {
  add_server("n1", 500ms);
  add_server("n2", 40ms);
  add_server("n3", 1ms);
  run_client([](Env& env) {
    const NodeTime begun = env.now();
    const auto answers = call_quorum<Access>(env, kServers, majority_of(kServers), {}, 1s);
    ASSERT_TRUE(answers.has_value());
    ASSERT_EQ(answers->size(), 2u);
    EXPECT_EQ(answers->front().value(), "n3");
    EXPECT_EQ(answers->back().value(), "n2");
    EXPECT_LT(env.now() - begun, 200ms);
  });
}

TEST_F(Calls, ReturnNoQuorumIfTooFewAnswerInTime) {
  add_server("n1", 500ms);
  add_server("n2", 500ms);
  add_server("n3", 1ms);
  run_client([](Env& env) {
    EXPECT_FALSE(call_quorum<Access>(env, kServers, 2, {}, 200ms));
    EXPECT_FALSE(call_quorum<Access>(env, kServers, 4, {}, 1s)) << "more than there are";
  });
}

TEST_F(Calls, GiveUpAsSoonAsAQuorumIsImpossible) {
  run_client([](Env& env) {
    const NodeTime begun = env.now();
    const auto ask = [&env](NodeId node) -> std::optional<NodeId> {
      if (node == NodeId{2}) return std::nullopt;
      env.sleep(1s);
      return node;
    };
    EXPECT_FALSE(gather(env, "ask", kServers, 3, ask));
    EXPECT_LT(env.now() - begun, 1s);
  });
}

TEST(PresumedLeader, FollowsHintsAndOtherwiseTriesTheNextServer) {
  PresumedLeader leader(kServers);
  EXPECT_TRUE(leader.redirect(NodeId{3}));
  EXPECT_FALSE(leader.redirect(NodeId{3})) << "it names itself";
  EXPECT_EQ(leader.server(), NodeId{1});
  EXPECT_FALSE(leader.redirect(NodeId{9}));
  EXPECT_EQ(leader.server(), NodeId{2});
  leader.abandon(NodeId{1});
  EXPECT_EQ(leader.server(), NodeId{2}) << "a late timeout of another server";
  leader.abandon(NodeId{2});
  EXPECT_EQ(leader.server(), NodeId{3});
}

}  // namespace
}  // namespace seedbed::calls
