// A follower's promise not to vote after hearing from a leader (§4.2.3, §6.4.1)
// ends only with the passing of time.
#include <gtest/gtest.h>

#include "tests/systems/raft/core/lone_server.h"

namespace seedbed::raft {
namespace {

constexpr Duration kTimeout = 150ms;

// Whether server 1 votes for server 3 now.
bool votes(LoneServer& server, uint64_t term, bool transfer = false) {
  server.sent<RequestVoteResponse>();
  server.receive(3, RequestVote{.term = Term{term}, .last = {9, Term{term}}, .transfer = transfer});
  server.persist();
  const auto answers = server.sent<RequestVoteResponse>();
  EXPECT_EQ(answers.size(), 1u);
  return !answers.empty() && answers.front().second.granted;
}

// A follower that has just received a message from server 2, the leader of term 2.
LoneServer listening(Config config = LoneServer::config()) {
  LoneServer server(std::move(config));
  server.pass(1s);
  server.receive(2, AppendEntries{.term = Term{2}});
  server.persist();
  return server;
}

TEST(Promise, OutlivesTheTermInWhichItWasGiven) {
  LoneServer server = listening();
  // A late response, from a server that has been a candidate since.
  server.receive(3, RequestVoteResponse{.term = Term{3}, .requested = Term{2}});
  server.persist();
  EXPECT_EQ(server.raft().term(), Term{3});
  EXPECT_EQ(server.raft().leader(), std::nullopt);
  server.pass(kTimeout - 1ms);
  EXPECT_FALSE(votes(server, 3));
  EXPECT_FALSE(votes(server, 4));
  server.pass(1ms);
  EXPECT_TRUE(votes(server, 3));
}

TEST(Promise, IsGivenToWhoSendsASnapshot) {
  LoneServer server;
  server.pass(1s);
  server.receive(2, InstallSnapshot{.term = Term{2}, .last = {5, Term{1}}, .size = 1});
  server.receive(3, AppendEntriesResponse{.term = Term{3}});
  server.persist();
  EXPECT_FALSE(votes(server, 3));
}

TEST(Promise, IsKeptWhenThePreVotesOfTheServerItselfAreRefused) {
  LoneServer server = listening();
  server.time_out();
  ASSERT_EQ(server.raft().role(), Role::kPreCandidate);
  server.receive(2, AppendEntries{.term = Term{2}});
  server.receive(3, RequestVoteResponse{.pre_vote = true, .term = Term{3}, .requested = Term{3}});
  server.persist();
  EXPECT_FALSE(votes(server, 3));
}

TEST(Promise, DoesNotHoldUpWhomTheLeaderHasNamed) {
  LoneServer server = listening();
  EXPECT_FALSE(votes(server, 3));
  EXPECT_TRUE(votes(server, 3, true));
}

// A restarted server may have made a promise, whatever term it had reached.
TEST(Promise, IsTakenForGivenAfterARestartWhereThereAreLeases) {
  for (const bool leases : {false, true}) {
    Config config = LoneServer::config();
    if (leases) config.lease = LeaseTerms{.promise = kTimeout};
    LoneServer server(config, {.hard_state = {.term = Term{3}, .voted_for = std::nullopt}});
    server.pass(kTimeout - 1ms);
    EXPECT_EQ(votes(server, 3), !leases);
    server.pass(1ms);
    EXPECT_TRUE(votes(server, 3));
  }
}

}  // namespace
}  // namespace seedbed::raft
