// KvModel and the state machine are two implementations of the same rules.
#include "protocols/raft/checks/kv_model.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <set>

#include "tests/systems/raft/kv/random_log.h"

namespace seedbed::raft {
namespace {

TEST(KvModel, PredictsWhatTheStateMachineDoesWithRandomLogs) {
  const KvLimits limits{
      .sessions = 4, .replies_per_session = 5, .session_timeout = 60ms, .value_bytes = 3};
  std::set<KvStatus> seen;
  for (uint64_t seed = 1; seed <= 20; ++seed) {
    RandomLog log(seed);
    KvStateMachine machine(KvRules(), limits);
    KvModel model(limits, kLatestVersion);
    for (int i = 0; i < 500; ++i) {
      const Entry entry = log.next();
      const Applied applied = machine.apply(entry);
      const std::optional<Stamped> stamped = decode_stamped(entry.data);
      const auto due = stamped ? model.apply(entry.index, *stamped) : std::nullopt;
      if (!due) continue;
      ASSERT_EQ(due->executed, applied.executed) << "seed " << seed << ", entry " << entry.index;
      ASSERT_EQ(due->status, applied.result.status) << "seed " << seed << ", entry " << entry.index;
      seen.insert(due->status);
    }
  }
  EXPECT_EQ(seen.size(), 6U);  // all but kBadCommand
}

}  // namespace
}  // namespace seedbed::raft
