// Reports of diverged states name a key and both of its values.
#include "protocols/raft/checks/divergence.h"

#include <gtest/gtest.h>

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "protocols/raft/checks/differing_fields.h"
#include "protocols/raft/checks/invariants.h"
#include "protocols/raft/raft.pb.h"
#include "sim/check/payload.h"
#include "sim/world/state_report.pb.h"
#include "tests/systems/raft/checks/story.h"

namespace seedbed::raft {
namespace {

// Servers that apply entry 1. A replay finds the states with hashes below 100, in which the value
// of the key is the hash.
class FirstApplied {
 public:
  FirstApplied& applied_by(uint32_t server, uint64_t hash, const std::string& reported = "") {
    story_.says<world::StateReport>(NodeId{server}, [&](world::StateReport& report) {
      StateFields fields(report);
      fields.at("changed keys", 1);
      if (!reported.empty()) fields.add("key k", reported);
    });
    story_.says<wire::Applied>(NodeId{server}, [&](wire::Applied& applied) {
      applied.mutable_entry()->set_index(1);
      applied.set_state_hash(hash);
      applied.set_session(3);
      applied.set_executed(!reported.empty());
    });
    return *this;
  }

  CheckResult result() const {
    const auto follow = [](const TraceEvent& event) -> std::optional<HashedState> {
      const auto* applied = payload_as<wire::Applied>(event);
      if (applied == nullptr) return std::nullopt;
      return HashedState{.index = applied->entry().index(), .hash = applied->state_hash()};
    };
    const auto rebuild = [](const HashedState& state, StateFields& fields) {
      fields.add("key k", static_cast<int64_t>(state.hash));
      return state.hash < 100;
    };
    return story_.judge(
        name_differing_key(make_state_machine_safety(), {.follow = follow, .rebuild = rebuild}));
  }

 private:
  Story story_;
};

TEST(Divergence, PassesEqualStates) {
  EXPECT_EQ(FirstApplied().applied_by(1, 7).applied_by(2, 7).result().status, CheckStatus::kPass);
}

TEST(Divergence, NamesTheValuesThatServersReported) {
  EXPECT_EQ(FirstApplied().applied_by(1, 100, "a").applied_by(2, 101, "b").result().message,
            "after entry 1, key k is a on n1 but b on n2");
}

TEST(Divergence, NamesTheValuesThatAReplayFinds) {
  EXPECT_EQ(FirstApplied().applied_by(1, 7).applied_by(2, 8).result().message,
            "after entry 1, key k is 7 on n1 but 8 on n2");
}

TEST(Divergence, ComparesAReportedValueWithAReplayedOne) {
  EXPECT_EQ(FirstApplied().applied_by(1, 7).applied_by(2, 101, "b").result().message,
            "after entry 1, key k is 7 on n1 but b on n2");
}

TEST(Divergence, NamesARequestThatOnlyOneServerExecuted) {
  EXPECT_EQ(FirstApplied().applied_by(1, 100, "a").applied_by(2, 101).result().contrast.actual,
            "the entry's request is number 0 of session 3 (not executed) on n2");
}

TEST(Divergence, ListsKeysButNoHashes) {
  const auto fields = differing_fields({{"key \"k\"", "1"}, {"the hash of the entries", "2"}}, {});
  ASSERT_EQ(fields.size(), 1u);
  EXPECT_EQ(fields[0].second, "absent");
  EXPECT_EQ(keys_named(fields), std::vector<std::string>{"k"});
}

TEST(Divergence, BlamesTheServerWhoseStateNoReplayFinds) {
  const CheckResult result = FirstApplied().applied_by(1, 100).applied_by(2, 8).result();
  EXPECT_EQ(result.status, CheckStatus::kViolation);
  EXPECT_EQ(result.contrast.actual, "a state of n1 that does not follow from the log");
}

}  // namespace
}  // namespace seedbed::raft
