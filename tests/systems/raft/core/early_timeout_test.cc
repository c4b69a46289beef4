// Raft::time_out(): a timer that fires before it is due.
#include <gtest/gtest.h>

#include "tests/systems/raft/core/lone_server.h"

namespace seedbed::raft {
namespace {

Config config_with_lease() {
  Config config = LoneServer::config();
  config.lease = LeaseTerms{.promise = 100ms};
  return config;
}

void hear_heartbeat(LoneServer& server) {
  AppendEntries heartbeat;
  heartbeat.term = Term{1};
  server.receive(2, heartbeat);
}

TEST(EarlyTimeout, MakesAFollowerCampaignAtOnceWithoutLeases) {
  LoneServer server;
  hear_heartbeat(server);
  server.raft().time_out(server.now());
  EXPECT_EQ(server.raft().role(), Role::kPreCandidate);
}

TEST(EarlyTimeout, WaitsForTheEndOfAPromise) {
  LoneServer server(config_with_lease());
  server.pass(120ms);
  hear_heartbeat(server);
  server.raft().time_out(server.now() + 10ms);
  EXPECT_EQ(server.raft().role(), Role::kFollower);
  EXPECT_EQ(server.raft().timer_due(), server.now() + 100ms);
}

TEST(EarlyTimeout, WaitsForAPromiseThatARestartMayHaveErased) {
  LoneServer server(config_with_lease());
  server.raft().time_out(server.now());
  EXPECT_EQ(server.raft().role(), Role::kFollower);
  EXPECT_EQ(server.raft().timer_due(), server.now() + 100ms);
}

TEST(EarlyTimeout, MakesALeaderSendHeartbeats) {
  LoneServer server;
  server.lead();
  server.pass(10ms);
  server.raft().time_out(server.now());
  server.tick();
  EXPECT_EQ(server.sent<AppendEntries>().size(), 2u);
  EXPECT_EQ(server.raft().timer_due(), server.now() + server.raft().config().heartbeat_interval);
}

}  // namespace
}  // namespace seedbed::raft
