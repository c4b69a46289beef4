// The expected state of a snapshot, derived from the entries that are still on disk.
#include "protocols/raft/checks/due_state.h"

#include <gtest/gtest.h>

namespace seedbed::raft {
namespace {

Persisted log_of(const std::vector<Command>& commands) {
  Persisted log;
  for (const Command& command : commands) {
    log.entries.push_back({.index = log.entries.size() + 1,
                           .term = Term{1},
                           .data = stamp(LogTime(), encode(command))});
  }
  return log;
}

uint64_t hash_behind(const Persisted& log, LogIndex last) {
  KvStateMachine machine{KvRules(), KvLimits()};
  for (const Entry& entry : log.entries) {
    if (entry.index <= last) machine.apply(entry);
  }
  return machine.state_hash();
}

const std::vector<Command> kCommands{
    RegisterClient{.client = 5},
    Request{.session = 1, .sequence = 1, .operation = Put{.key = "k", .value = "new"}}};

TEST(DueState, IsWhatTheEntriesLeadTo) {
  const Persisted log = log_of(kCommands);
  const auto due = due_state({Persisted(), log}, 2, hash_behind(log, 2), KvLimits());
  ASSERT_TRUE(due);
  EXPECT_EQ(due->machine.value("k"), "new");
  EXPECT_EQ(due->keys, std::vector<std::string>{"k"});
  EXPECT_TRUE(due_state({log}, 2, 7, KvLimits()));                     // whatever others had
  EXPECT_FALSE(due_state({log}, 3, hash_behind(log, 2), KvLimits()));  // no such entry
}

TEST(DueState, TellsWhatASnapshotLacks) {
  const Persisted log = log_of(kCommands);
  const auto due = due_state({log}, 2, hash_behind(log, 2), KvLimits());
  ASSERT_TRUE(due);
  const KvStateMachine empty{KvRules(), KvLimits()};
  EXPECT_EQ(difference(empty, *due).actual, "0 clients' sessions are in it");
  KvStateMachine older{KvRules(), KvLimits()};
  older.apply(log.entries[0]);
  EXPECT_EQ(difference(older, *due).actual, "k is nothing there");
  EXPECT_EQ(difference(older, *due).expected, "\"new\"");
  EXPECT_EQ(difference(due->machine, *due).actual, "");
}

TEST(DueState, NamesTheSessionThatDiffers) {
  const Persisted log = log_of({RegisterClient{.client = 5}, KeepAlive{.session = 1}});
  const auto due = due_state({log}, 2, hash_behind(log, 2), KvLimits());
  ASSERT_TRUE(due);
  KvStateMachine older{KvRules(), KvLimits()};
  older.apply(log.entries[0]);
  EXPECT_TRUE(difference(older, *due).actual.starts_with("session 1 is (last used at index 1 "));
  EXPECT_TRUE(difference(older, *due).expected.starts_with("(last used at index 2 "));
}

}  // namespace
}  // namespace seedbed::raft
