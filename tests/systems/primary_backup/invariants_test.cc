// Each check with what it accepts and what it refuses, from made-up events.
#include "protocols/primary_backup/invariants.h"

#include <gtest/gtest.h>

#include "protocols/primary_backup/invariants_steady.h"
#include "protocols/primary_backup/primary_backup.pb.h"
#include "protocols/primary_backup/store.h"
#include "protocols/raft/kv/kv.h"
#include "protocols/raft/raft.pb.h"
#include "tests/engine/check/message_event.h"
#include "tests/engine/check/script.h"

namespace seedbed::primary_backup {
namespace {

// Shows a checker events with messages in them, one after the other.
class Stage {
 public:
  explicit Stage(std::unique_ptr<Checker> checker) : checker_(std::move(checker)) {}

  void show(EventKind kind, uint32_t node, const google::protobuf::Message& message,
            uint32_t peer = 0) {
    TraceEvent event = message_event(kind, NodeId{node}, message, NodeId{peer});
    event.index = EventIndex{++index_};
    event.time = now_;
    checker_->on_event(event);
  }
  void wait(Duration duration) { now_ += duration; }
  CheckResult end() {
    checker_->finish();
    return checker_->result();
  }

 private:
  std::unique_ptr<Checker> checker_;
  uint64_t index_ = 0;
  Time now_ = kStart;
};

Disks no_disks() { return std::make_shared<ReplicaDisks>(std::vector<NodeId>{NodeId{4}}); }

wire::Applied applied(Index index, uint64_t hash, uint64_t sequence, bool executed = true) {
  wire::Applied message;
  message.mutable_id()->set_index(index);
  message.mutable_id()->set_epoch(1);
  message.set_state_hash(hash);
  message.set_client(7);
  message.set_sequence(sequence);
  message.set_executed(executed);
  return message;
}

TEST(AppliedAtomic, WantsOneStateBehindOneEntry) {
  Stage good(make_applied_atomic(no_disks()));
  good.show(EventKind::kProbe, 4, applied(1, 11, 1));
  good.show(EventKind::kProbe, 5, applied(1, 11, 1));
  EXPECT_EQ(good.end().status, CheckStatus::kPass);
  Stage bad(make_applied_atomic(no_disks()));
  bad.show(EventKind::kProbe, 4, applied(1, 11, 1));
  bad.show(EventKind::kProbe, 5, applied(1, 12, 1));
  EXPECT_EQ(bad.end().status, CheckStatus::kViolation);
}

TEST(SteadyState, WantsABackupToRedirectClientsToItsPrimary) {
  const auto is_violated_by = [](uint32_t hint) {
    Stage stage(make_steady_state(no_disks(), wire::Options()));
    wire::Replicate::Response accepted;
    accepted.set_accepted(true);
    accepted.set_epoch(1);
    wire::Read::Response refusal;
    refusal.set_reply(wire::REPLY_NOT_PRIMARY);
    refusal.set_primary(hint);
    stage.show(EventKind::kSend, 4, accepted, 5);
    stage.show(EventKind::kSend, 4, refusal, 9);
    stage.show(EventKind::kSend, 4, accepted, 5);
    return stage.end().status == CheckStatus::kViolation;
  };
  EXPECT_FALSE(is_violated_by(5));
  EXPECT_TRUE(is_violated_by(0));
}

// Where the logs of five replicas end, and which of them have an entry: three fence a new epoch.
TEST(AppliedStays, WantsEnoughLogsThatNoneWithoutTheEntryBeats) {
  const auto log = [](Index index, uint64_t epoch, bool holds) {
    return LogEnd{.last = {.index = index, .epoch = Epoch{epoch}}, .holds = holds};
  };
  const LogEnd has = log(8, 2, true);
  const LogEnd shorter = log(7, 2, false);
  EXPECT_TRUE(outlives_all({has, has, has, shorter, shorter}, 3));
  EXPECT_FALSE(outlives_all({has, has, shorter, shorter, shorter}, 3));
  // It is of epoch 2 and counted in a later one, while another log has an entry of epoch 3.
  const LogEnd later = log(8, 3, false);
  EXPECT_FALSE(outlives_all({has, has, has, later, shorter}, 3));
  const LogEnd confirmed = log(9, 4, true);
  EXPECT_TRUE(outlives_all({confirmed, confirmed, confirmed, later, shorter}, 3));
  EXPECT_TRUE(outlives_all({has, has}, 1));
}

TEST(Durability, CountsOnlyCopiesInLogsThatEndInTheSameEpoch) {
  const auto log = [](uint64_t epoch, bool holds) {
    return LogEnd{.last = {.index = 9, .epoch = Epoch{epoch}}, .holds = holds};
  };
  EXPECT_TRUE(is_committed({log(2, true), log(2, true), log(1, false)}, 2));
  EXPECT_FALSE(is_committed({log(2, true), log(2, false), log(2, false)}, 2));
  EXPECT_FALSE(is_committed({log(2, true), log(4, true), log(3, false)}, 2));
}

TEST(ExactlyOnce, CountsExecutionsOfEachReplica) {
  Stage good(make_exactly_once(true));
  good.show(EventKind::kProbe, 4, applied(1, 11, 1));
  good.show(EventKind::kProbe, 5, applied(1, 11, 1));
  good.show(EventKind::kProbe, 4, applied(2, 11, 1, false));
  EXPECT_EQ(good.end().status, CheckStatus::kPass);
  Stage bad(make_exactly_once(false));
  bad.show(EventKind::kProbe, 4, applied(1, 11, 1));
  bad.show(EventKind::kProbe, 4, applied(2, 12, 1));
  EXPECT_EQ(bad.end().status, CheckStatus::kViolation);
}

// Whoever takes over a state may have forgotten what is in it.
TEST(ExactlyOnce, ComparesReplicasWhereNothingIsTakenBack) {
  for (const bool one_history : {true, false}) {
    Stage stage(make_exactly_once(one_history));
    stage.show(EventKind::kProbe, 4, applied(1, 11, 1));
    stage.show(EventKind::kProbe, 5, applied(2, 12, 1));
    EXPECT_EQ(stage.end().status, one_history ? CheckStatus::kViolation : CheckStatus::kPass);
  }
}

wire::Write::Response done_in(uint64_t epoch) {
  wire::Write::Response response;
  response.set_reply(wire::REPLY_DONE);
  response.set_epoch(epoch);
  return response;
}

wire::RoleChanged primary_of(uint64_t epoch) {
  wire::RoleChanged change;
  change.set_epoch(epoch);
  change.set_primary(true);
  return change;
}

wire::Read::Response read_in(uint64_t epoch) {
  wire::Read::Response response;
  response.set_reply(wire::REPLY_DONE);
  response.set_epoch(epoch);
  return response;
}

wire::Replicate::Response promise_to(uint64_t epoch) {
  wire::Replicate::Response response;
  response.set_accepted(true);
  response.set_epoch(epoch);
  return response;
}

wire::Fence::Response fence_in(uint64_t epoch) {
  wire::Fence::Response response;
  response.set_granted(true);
  response.set_epoch(epoch);
  return response;
}

TEST(LeaseExclusion, WantsNoAnswerOfAPrimaryOnceALaterOneReigns) {
  Stage good(make_lease_exclusion({}));
  good.show(EventKind::kProbe, 4, primary_of(1));
  good.show(EventKind::kSend, 6, promise_to(1), 4);
  good.show(EventKind::kSend, 4, read_in(1), 7);
  good.wait(300ms);
  good.show(EventKind::kProbe, 5, primary_of(2));
  good.show(EventKind::kSend, 4, done_in(1), 7);
  EXPECT_EQ(good.end().status, CheckStatus::kPass) << "backups confirm a write, not a lease";
  Stage bad(make_lease_exclusion({}));
  bad.show(EventKind::kSend, 6, promise_to(1), 4);
  bad.show(EventKind::kProbe, 5, primary_of(2));
  bad.show(EventKind::kSend, 4, read_in(1), 7);
  EXPECT_EQ(bad.end().status, CheckStatus::kViolation);
}

TEST(LeaseExclusion, WantsPromisesThatHold) {
  const auto status = [](Duration later) {
    Stage stage(make_lease_exclusion({.lease = 300ms}));
    stage.show(EventKind::kSend, 6, promise_to(1), 4);
    stage.wait(later);
    stage.show(EventKind::kSend, 4, read_in(1), 7);
    return stage.end().status;
  };
  EXPECT_EQ(status(299ms), CheckStatus::kPass);
  EXPECT_EQ(status(300ms), CheckStatus::kViolation);
}

TEST(LeaseExclusion, WantsPromisesKept) {
  const auto status = [](Duration later) {
    Stage stage(make_lease_exclusion({.lease = 300ms}));
    stage.show(EventKind::kSend, 6, promise_to(1), 4);
    stage.wait(later);
    stage.show(EventKind::kSend, 6, fence_in(2), 5);
    return stage.end().status;
  };
  EXPECT_EQ(status(299ms), CheckStatus::kViolation);
  EXPECT_EQ(status(300ms), CheckStatus::kPass);
}

// The authority gives epoch 1 to n4.
void give_epoch_to_n4(Stage& stage) {
  raft::wire::ClientQuery::Response answer;
  answer.set_found(true);
  answer.set_value("1 n4");
  stage.show(EventKind::kSend, 1, answer, 5);
}

TEST(OneWriter, WantsAcknowledgementsFromTheOwnerOnly) {
  Stage good(make_one_writer(no_disks()));
  give_epoch_to_n4(good);
  good.show(EventKind::kSend, 4, done_in(1), 7);
  EXPECT_EQ(good.end().status, CheckStatus::kPass);
  Stage other(make_one_writer(no_disks()));
  give_epoch_to_n4(other);
  other.show(EventKind::kSend, 5, done_in(1), 7);
  EXPECT_EQ(other.end().status, CheckStatus::kViolation);
  Stage unknown(make_one_writer(no_disks()));
  unknown.show(EventKind::kSend, 4, done_in(2), 7);
  EXPECT_EQ(unknown.end().status, CheckStatus::kViolation) << "nobody was given epoch 2";
}

TEST(OneWriter, LearnsTheOwnerFromAChangeThatWasMade) {
  Stage stage(make_one_writer(no_disks()));
  raft::wire::ClientCommand::Request request;
  request.set_command(
      raft::encode(raft::Request{.session = 1,
                                 .sequence = 1,
                                 .lowest_unanswered = 1,
                                 .operation = raft::Cas{"primary", std::nullopt, "1 n4"}}));
  stage.show(EventKind::kSend, 4, request, 1);
  raft::wire::ClientCommand::Response answer;
  answer.set_reply(raft::wire::REPLY_EXECUTED);
  answer.set_status(static_cast<uint32_t>(raft::KvStatus::kOk));
  answer.set_of_session(1);
  answer.set_of_sequence(1);
  stage.show(EventKind::kSend, 1, answer, 4);
  stage.show(EventKind::kSend, 4, done_in(1), 7);
  EXPECT_EQ(stage.end().status, CheckStatus::kPass);
}

TEST(OneWriter, WantsABackupToListenToWhatItsDiskSays) {
  Stage stage(make_one_writer(no_disks()));
  wire::Replicate::Response response;
  response.set_accepted(true);
  response.set_epoch(3);  // nothing stands on its disk
  stage.show(EventKind::kSend, 4, response, 5);
  EXPECT_EQ(stage.end().status, CheckStatus::kViolation);
}

TEST(Durability, WantsCopiesOfWhatWasAcknowledged) {
  const auto judge = [](const Response& response) {
    Script script;
    script.operation(7, Operation::put("k", "v"), response, 0, 10);
    const auto checker = make_durability(no_disks(), {.replicas = 3, .backups = 1});
    return script.play(*checker).status;
  };
  EXPECT_EQ(judge(Response::done()), CheckStatus::kViolation) << "no disk has it";
  EXPECT_EQ(judge(Response::info("timeout")), CheckStatus::kInconclusive);
}

TEST(Durability, DoesNotExcuseByPatienceWhatNoDiskHas) {
  Script script;
  script.operation(7, Operation::put("k", "v"), Response::done(), 0, 10'000);
  const auto checker =
      make_durability(no_disks(), {.replicas = 3, .backups = 1, .patience = 100ms});
  EXPECT_EQ(script.play(*checker).status, CheckStatus::kViolation);
}

TEST(ReadsYourWrites, WantsWhatTheClientWasTold) {
  const auto judge = [](const std::string& read, uint32_t reader) {
    Script script;
    script.ok(7, Operation::append("k", "a "), Response::done(), 0, 10);
    script.ok(reader, Operation::get("k"), Response::found(read), 20, 30);
    const auto checker = make_reads_your_writes();
    return script.play(*checker).status;
  };
  EXPECT_EQ(judge("a ", 7), CheckStatus::kPass);
  EXPECT_EQ(judge("b ", 7), CheckStatus::kViolation);
  EXPECT_EQ(judge("b ", 8), CheckStatus::kPass) << "it is another's";
}

TEST(ReadsYourWrites, WantsReadsToGoForward) {
  Script script;
  script.ok(7, Operation::get("k"), Response::found("a b "), 0, 10);
  script.ok(7, Operation::get("k"), Response::found("a "), 20, 30);
  EXPECT_EQ(script.play(*make_reads_your_writes()).status, CheckStatus::kViolation);
}

}  // namespace
}  // namespace seedbed::primary_backup
