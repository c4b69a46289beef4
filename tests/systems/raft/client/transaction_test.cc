// Transactions of clients, against a server that has the real state machine and no cluster.
#include "protocols/raft/client/transaction.h"

#include <gtest/gtest.h>

#include "protocols/raft/client/transactional.h"
#include "sim/core/stored_values.h"
#include "tests/engine/world/fixture.h"

namespace seedbed::raft {
namespace {

constexpr NodeId kServer{1};

class OptimisticTransactionTest : public ::testing::Test, protected SmallWorld {
 protected:
  using Body = std::function<void(Env&, NumberedCommands&)>;

  void SetUp() override {
    add("n1", [this](Env& env) {
      env.serve<wire::ClientCommand>(
          [this](NodeId, const wire::ClientCommand::Request& request) { return serve(request); });
      env.serve<wire::ClientQuery>([this](NodeId, const wire::ClientQuery::Request& request) {
        ++queries;
        const auto value = kv.value(request.key());
        wire::ClientQuery::Response answer;
        answer.set_reply(wire::REPLY_EXECUTED);
        answer.set_found(value.has_value());
        answer.set_value(value.value_or(""));
        return Result<wire::ClientQuery::Response>(answer);
      });
    });
  }

  // What a client machine does.
  void run(Body body, wire::Reads reads = wire::READS_LOG) {
    add("c2", [=](Env& env) {
      NumberedCommands commands(env, {kServer}, {.timeout = 200ms, .reads = reads});
      body(env, commands);
    });
    start_all();
    scheduler.run();
  }

  Applied apply(const Command& command) {
    return kv.apply({.index = kv.last_applied() + 1,
                     .term = Term{1},
                     .data = stamp(std::nullopt, encode(command))});
  }
  // Somebody else writes.
  void put(const std::string& key, const std::string& value) {
    const uint64_t session = apply(RegisterClient{}).result.session;
    apply(Request{session, 1, 0, Put{key, value}});
  }

  KvStateMachine kv{KvRules(), KvLimits()};
  uint64_t silent = 0;  // so many of the next commands are executed, and not answered
  uint64_t commands = 0;
  uint64_t queries = 0;

 private:
  Result<wire::ClientCommand::Response> serve(const wire::ClientCommand::Request& request) {
    const auto command = decode_command(request.command());
    CHECK(command);
    const Applied applied = apply(*command);
    if (std::holds_alternative<Request>(*command)) ++commands;
    if (silent > 0 && silent-- > 0) return Error::kTimeout;
    wire::ClientCommand::Response answer;
    answer.set_reply(wire::REPLY_EXECUTED);
    answer.set_status(static_cast<uint32_t>(applied.result.status));
    answer.set_value(applied.result.value);
    answer.set_session(applied.result.session);
    return answer;
  }
};

TEST_F(OptimisticTransactionTest, SeesSeveralKeysAtOneMomentAndWhatItWrites) {
  put("a", "1");
  run([&](Env& env, NumberedCommands& client) {
    OptimisticTransaction transaction(client, {}, env.now() + 1s);
    const std::vector<std::optional<std::string>> found{"1", std::nullopt};
    EXPECT_EQ(*transaction.read({"a", "b"}, Intent::kRead), found);
    transaction.write("b", "2");
    transaction.write("a", std::nullopt);
    EXPECT_EQ(transaction.read({"b"}, Intent::kRead)->front(), "2");
    EXPECT_EQ(transaction.read({"a"}, Intent::kRead)->front(), std::nullopt);
    EXPECT_EQ(commands, 1u);
    EXPECT_EQ(kv.value("a"), "1");
    EXPECT_EQ(transaction.commit(), Commit::kDone);
  });
  EXPECT_EQ(commands, 2u);
  EXPECT_EQ(kv.value("a"), std::nullopt);
  EXPECT_EQ(kv.value("b"), "2");
}

TEST_F(OptimisticTransactionTest, IsAbortedIfWhatItHasReadIsOverwritten) {
  run([&](Env& env, NumberedCommands& client) {
    for (const char* overwritten : {"read", "written"}) {
      OptimisticTransaction transaction(client, {}, env.now() + 1s);
      (void)transaction.read({"read", "written"}, Intent::kWrite);
      transaction.write("written", "mine");
      put(overwritten, "theirs");
      EXPECT_EQ(transaction.commit(), Commit::kAborted);
      EXPECT_NE(kv.value("written"), "mine");
    }
  });
}

TEST_F(OptimisticTransactionTest, WithoutAGuardOverwritesWhatCameBetween) {
  run([&](Env& env, NumberedCommands& client) {
    OptimisticTransaction transaction(client, {.guard = wire::GUARD_NONE}, env.now() + 1s);
    (void)transaction.read({"k"}, Intent::kWrite);
    transaction.write("k", "mine");
    put("k", "theirs");
    EXPECT_EQ(transaction.commit(), Commit::kDone);
  });
  EXPECT_EQ(kv.value("k"), "mine");
}

// One look at all needs no more; several do.
TEST_F(OptimisticTransactionTest, ThatOnlyReadsIsAbortedIfItSawTwoMoments) {
  run([&](Env& env, NumberedCommands& client) {
    for (const bool changed : {false, true}) {
      OptimisticTransaction transaction(client, {}, env.now() + 1s);
      (void)transaction.read({"a"}, Intent::kRead);
      if (changed) put("a", "new");
      (void)transaction.read({"b"}, Intent::kRead);
      EXPECT_EQ(transaction.commit(), changed ? Commit::kAborted : Commit::kDone);
    }
    OptimisticTransaction transaction(client, {}, env.now() + 1s);
    (void)transaction.read({"a", "b"}, Intent::kRead);
    put("a", "newer");
    EXPECT_EQ(transaction.commit(), Commit::kDone);
  });
}

TEST_F(OptimisticTransactionTest, ReadsASingleKeyBesideTheLogIfItMay) {
  put("a", "1");
  run(
      [&](Env& env, NumberedCommands& client) {
        OptimisticTransaction transaction(client, {}, env.now() + 1s);
        EXPECT_EQ(transaction.read({"a"}, Intent::kRead)->front(), "1");
        EXPECT_EQ(transaction.read({"b"}, Intent::kRead)->front(), std::nullopt);
        EXPECT_EQ(commands, 0u);
        EXPECT_TRUE(transaction.read({"c", "d"}, Intent::kRead).ok());
      },
      wire::READS_LEADER);
  EXPECT_EQ(queries, 2u);
  EXPECT_EQ(commands, 1u);
}

TEST_F(OptimisticTransactionTest, ACommitThatIsSentAgainIsExecutedOnce) {
  run([&](Env& env, NumberedCommands& client) {
    OptimisticTransaction transaction(client, {}, env.now() + 1s);
    (void)transaction.read({"k"}, Intent::kWrite);
    transaction.write("k", "1");
    silent = 1;
    // Executed twice, it would not find again what it expects.
    EXPECT_EQ(transaction.commit(), Commit::kDone);
  });
  EXPECT_EQ(commands, 3u);
}

TEST_F(OptimisticTransactionTest, SaysWhenNobodyKnowsWhetherItIsCommitted) {
  run([&](Env& env, NumberedCommands& client) {
    OptimisticTransaction transaction(client, {}, env.now() + 500ms);
    (void)transaction.read({"k"}, Intent::kWrite);
    transaction.write("k", "1");
    silent = 1000;
    EXPECT_EQ(transaction.commit(), Commit::kUnknown);
  });
  EXPECT_EQ(kv.value("k"), "1");
}

TEST_F(OptimisticTransactionTest, B02WritesWhatItMadeOfAnOldValue) {
  run([&](Env& env, NumberedCommands& client) {
    const Guarding wrong{.rules = GuardRules(Mutant::kBankB02)};
    OptimisticTransaction transaction(client, wrong, env.now() + 1s);
    (void)transaction.read({"k"}, Intent::kWrite);
    transaction.write("k", "mine");
    put("k", "theirs");
    EXPECT_EQ(transaction.commit(), Commit::kDone);
  });
  EXPECT_EQ(kv.value("k"), "mine");
}

TEST_F(OptimisticTransactionTest, B04DoesNotNoticeThatWhatItOnlyReadIsOverwritten) {
  run([&](Env& env, NumberedCommands& client) {
    const Guarding wrong{.rules = GuardRules(Mutant::kBankB04)};
    for (const char* overwritten : {"read", "written"}) {
      OptimisticTransaction transaction(client, wrong, env.now() + 1s);
      (void)transaction.read({"read", "written"}, Intent::kWrite);
      transaction.write("written", "mine");
      put(overwritten, "theirs");
      const bool noticed = std::string_view(overwritten) == "written";
      EXPECT_EQ(transaction.commit(), noticed ? Commit::kAborted : Commit::kDone);
    }
  });
}

// A client that gives up waiting and asks again finds the mark of what it has done.
TEST_F(OptimisticTransactionTest, AClientWithdrawsOnceHoweverOftenItAsks) {
  add("c2", [&](Env& env) {
    RaftTransactionalClient client(env, {kServer}, {.timeout = 50ms}, {});
    const Operation take = Operation::withdraw("joint", 300, {"joint"});
    EXPECT_EQ(client.attempt(take, 1), Response::done());
    EXPECT_EQ(client.attempt(take, 1), Response::done());
    EXPECT_EQ(client.attempt(take, 2), Response::done());
  });
  start_all();
  scheduler.run();
  EXPECT_EQ(decode_number(*kv.value("joint")), 400);
}

}  // namespace
}  // namespace seedbed::raft
