#include "protocols/raft/client/connection.h"

#include <gtest/gtest.h>

#include <optional>

#include "tests/world/fixture.h"

namespace seedbed::raft {
namespace {

// The server that is asked first is dead, and the other one leads. A keep-alive that was sent to
// the dead one times out after another fiber has found the leader.
TEST(Connection, StaysWithTheLeaderAfterALateTimeout) {
  std::optional<NodeId> dead;
  std::optional<Duration> last_call_took;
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
    env.spawn("keep-alive", [&] {
      env.sleep(200ms);
      connection.execute(Command(), env.now() + 400ms);
    });
    ASSERT_TRUE(connection.execute(Command(), env.now() + 1s));
    env.sleep(400ms);
    const NodeTime begun = env.now();
    ASSERT_TRUE(connection.execute(Command(), begun + 1s));
    last_call_took = env.now() - begun;
  });
  small.start_all();
  small.scheduler.run();
  ASSERT_TRUE(last_call_took);
  EXPECT_LT(*last_call_took, 100ms);
}

}  // namespace
}  // namespace seedbed::raft
