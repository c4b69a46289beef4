#include "protocols/raft/client/connection.h"

#include <gtest/gtest.h>

#include <functional>
#include <optional>

#include "tests/engine/world/fixture.h"

namespace seedbed::raft {
namespace {

// The server that is asked first is dead, and the other one leads. `late_call` goes to the former,
// and times out after another fiber has found the leader. Returns how long the next command takes.
Duration latency_after(const std::function<void(Connection&, NodeTime deadline)>& late_call) {
  std::optional<NodeId> dead;
  Duration latency = Duration::max();
  SmallWorld small;
  const auto serve = [&dead](Env& env) {
    env.serve<wire::ClientCommand>(
        [&](NodeId, const wire::ClientCommand::Request&) -> Result<wire::ClientCommand::Response> {
          if (!dead) dead = env.self();
          if (dead == env.self()) return Error::kTimeout;
          wire::ClientCommand::Response response;
          response.set_reply(wire::REPLY_EXECUTED);
          return response;
        });
  };
  const std::vector<NodeId> servers{small.add("n1", serve), small.add("n2", serve)};
  small.add("c3", [&](Env& env) {
    Connection connection(env, servers, 400ms);
    env.spawn("late call", [&] {
      env.sleep(200ms);
      late_call(connection, env.now() + 400ms);
    });
    ASSERT_TRUE(connection.execute(Command(), env.now() + 1s));
    env.sleep(400ms);
    const NodeTime begun = env.now();
    ASSERT_TRUE(connection.execute(Command(), begun + 1s));
    latency = env.now() - begun;
  });
  small.start_all();
  small.scheduler.run();
  return latency;
}

TEST(Connection, StaysWithTheLeaderAfterALateTimeout) {
  const auto command = [](Connection& connection, NodeTime deadline) {
    EXPECT_FALSE(connection.execute(Command(), deadline));
  };
  EXPECT_LT(latency_after(command), 100ms);
}

TEST(Connection, StaysWithTheLeaderAfterALateTimeoutOfAQuery) {
  const auto query = [](Connection& connection, NodeTime deadline) {
    EXPECT_FALSE(connection.query("k", false, deadline));
  };
  EXPECT_LT(latency_after(query), 100ms);
}

}  // namespace
}  // namespace seedbed::raft
