// SessionLasts, over events made by hand.
#include <gtest/gtest.h>

#include <string>

#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/kv/command.h"
#include "protocols/raft/raft.pb.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

constexpr NodeId kLeader{1};
constexpr NodeId kFollower{2};

// A log with at most three sessions, each of which ends after a second of silence.
class SessionsInLog {
 public:
  // Applies `command` at log time `time`. Returns the index of its entry.
  uint64_t applies(Duration time, const Command& command, bool executed = true) {
    ++index_;
    story_.sends<wire::AppendEntries>(kLeader, kFollower, [&](wire::AppendEntries& append) {
      wire::Entry& entry = *append.add_entries();
      entry.set_index(index_);
      entry.set_term(1);
      entry.set_kind(static_cast<uint32_t>(EntryKind::kCommand));
      entry.set_data(stamp(LogTime(time), encode(command)));
    });
    story_.says<wire::Applied>(kLeader, [&](wire::Applied& applied) {
      applied.mutable_entry()->set_index(index_);
      applied.mutable_entry()->set_term(1);
      applied.set_executed(executed);
    });
    return index_;
  }
  void asks(Duration time, uint64_t session, uint64_t sequence, bool executed = true) {
    applies(time, Request{session, sequence, sequence, Get{"k"}}, executed);
  }
  std::string wrong() const {
    const auto result = story_.judge(make_session_lasts({.sessions = 3, .session_timeout = 1s}));
    return result.status == CheckStatus::kViolation ? result.message : "";
  }

 private:
  Story story_;
  LogIndex index_ = 0;
};

TEST(SessionLasts, PassesASessionThatEndsAfterItsTimeout) {
  SessionsInLog log;
  const uint64_t session = log.applies(0ms, RegisterClient{});
  log.asks(900ms, session, 1);
  log.asks(1800ms, session, 1, false);  // answered already
  log.asks(2800ms, session, 2, false);
  log.asks(2900ms, session, 3, false);
  EXPECT_EQ(log.wrong(), "");
}

TEST(SessionLasts, NoticesThatUseOrASignOfLifeDidNotCount) {
  for (const bool asks : {false, true}) {
    SessionsInLog log;
    const uint64_t session = log.applies(0ms, RegisterClient{});
    asks ? log.asks(900ms, session, 1) : void(log.applies(900ms, KeepAlive{session}));
    log.asks(1100ms, session, 2, false);
    EXPECT_EQ(log.wrong(),
              "session 1 is over, although it was silent for 200 ms only, by the time in the log");
  }
}

TEST(SessionLasts, PassesASessionThatMakesRoom) {
  for (const int others : {2, 3}) {
    SessionsInLog log;
    const uint64_t session = log.applies(0ms, RegisterClient{});
    for (int i = 0; i < others; ++i) log.applies(1ms, RegisterClient{});
    log.asks(2ms, session, 1, false);
    EXPECT_EQ(log.wrong().empty(), others == 3);
  }
}

TEST(SessionLasts, DoesNotJudgeWhatMayBeOver) {
  SessionsInLog log;
  const uint64_t session = log.applies(0ms, RegisterClient{});
  log.applies(1500ms, KeepAlive{session});  // refused, but not observably
  log.asks(1600ms, session, 1, false);
  EXPECT_EQ(log.wrong(), "");
}

}  // namespace
}  // namespace seedbed::raft
