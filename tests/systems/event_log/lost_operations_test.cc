// What a lost record excuses in the history of its key.
#include "protocols/event_log/checks/lost_operations.h"

#include <gtest/gtest.h>

#include <utility>
#include <vector>

#include "sim/check/linear/linearizability.h"

namespace seedbed::event_log {
namespace {

constexpr NodeId kClient{7};

class LostOperations : public ::testing::Test {
 protected:
  void put(const char* value) { add(Operation::put("k", value), Response::done()); }
  void get(const char* value) { add(Operation::get("k"), Response::found(value)); }

  // Puts "old" and "lost", and loses the second record.
  void lose_a_put(std::string_view weakness) {
    put("old");
    put("lost");
    losses_.push_back({.weakness = weakness,
                       .record = {.stamp = {.producer = kClient}, .kind = Record::Kind::kPut},
                       .sent = EventIndex{events_ - 1},
                       .noticed = EventIndex{events_ + 1}});
    ++events_;
  }

  bool is_excused() const {
    const History rest(without_losses(entries_, losses_));
    return check_linearizable(rest, key_value_model()).status == CheckStatus::kPass;
  }

 private:
  void add(Operation operation, Response response) {
    entries_.push_back({.id = events_,
                        .client = kClient,
                        .operation = std::move(operation),
                        .response = std::move(response),
                        .invoked = EventIndex{events_ + 1},
                        .returned = EventIndex{events_ + 3}});
    events_ += 3;
  }

  std::vector<Entry> entries_;
  std::vector<Loss> losses_;
  uint64_t events_ = 0;
};

TEST_F(LostOperations, ALostWriteExcusesReadsOnlyUntilTheNextWrite) {
  lose_a_put(kUncleanElection);
  get("lost");
  get("old");
  put("new");
  get("new");
  EXPECT_TRUE(is_excused());
  get("old");
  EXPECT_FALSE(is_excused());
}

TEST_F(LostOperations, ALostWriteExcusesNoEarlierRead) {
  put("first");
  get("never written");
  lose_a_put(kLastReplicaStanding);
  EXPECT_FALSE(is_excused());
}

TEST_F(LostOperations, AnUncommittedWriteExcusesOnlyItsOwnAbsence) {
  put("first");
  lose_a_put(kLeaderAcks);
  get("old");
  EXPECT_TRUE(is_excused());
  get("first");
  EXPECT_FALSE(is_excused());
}

}  // namespace
}  // namespace seedbed::event_log
