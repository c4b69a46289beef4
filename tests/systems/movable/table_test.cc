#include "protocols/parts/movable/table.h"

#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "tests/random.h"

namespace seedbed::movable {
namespace {

using idempotent::Command;
using idempotent::Function;
using idempotent::Status;

Ranges lower_half() { return {{.first = 0, .last = ring::kLastPosition / 2}}; }

Command append(uint64_t sequence, const std::string& key) {
  return {.function = Function::kAppend,
          .client = 7,
          .sequence = sequence,
          .key = key,
          .value = "x",
          .expected = {}};
}

Stage command(Table& table, Action action, MoveId move = 1, const Ranges& ranges = everything()) {
  table.apply(command_of({.action = action, .move = move, .ranges = ranges, .limit = 1000}));
  return table.ownership().stage;
}

// Returns the command, so that a test can send it again.
Command transfer(const Table& source, Table& target, Action read, uint64_t limit) {
  const Cursor from = target.ownership().cursor;
  const Batch batch = source.query({.action = read, .move = 1, .limit = limit, .from = from}).batch;
  Command load = command_of({.action = Action::kLoad, .move = 1, .from = from, .batch = batch});
  target.apply(load);
  return load;
}

uint64_t digest_of(const Table& table) {
  return table.query({.action = Action::kDigest, .move = 1}).digest;
}

// A source under random writes, whose lower half moves.
struct RandomMove {
  explicit RandomMove(uint64_t seed) : random(seed) {
    write(20);
    command(target, Action::kImport, 1, lower_half());
    command(source, Action::kCapture, 1, lower_half());
  }
  void write(uint64_t count) {
    for (uint64_t i = 0; i < count; ++i) {
      Command next = append(++sequence, "k" + std::to_string(random.below(16)));
      if (random.chance(300)) next.function = Function::kDelete;
      source.apply(next);
    }
  }
  // Also repeats an earlier load, as a late duplicate would.
  void step(Action read) {
    loads.push_back(transfer(source, target, read, 1 + random.below(3)));
    target.apply(loads[random.below(loads.size())]);
  }

  Random random;
  Table source;
  Table target{Ranges()};
  uint64_t sequence = 0;
  std::vector<Command> loads;
};

TEST(Table, ReplayRepairsACopyThatWritesHaveOvertaken) {
  size_t differed = 0;
  for (uint64_t seed = 1; seed <= 300; ++seed) {
    RandomMove move(seed);
    while (!move.target.ownership().cursor.copied) {
      move.step(Action::kScan);
      move.write(move.random.below(4));
    }
    differed += digest_of(move.source) != digest_of(move.target) ? 1 : 0;
    command(move.source, Action::kFence);
    move.write(5);
    while (!move.target.ownership().cursor.complete) move.step(Action::kChanges);
    std::map<std::string, std::string> moving = move.source.store().values();
    std::erase_if(moving, [](const auto& row) { return !contains(lower_half(), row.first); });
    ASSERT_EQ(move.target.store().values(), moving) << seed;
    ASSERT_EQ(digest_of(move.source), digest_of(move.target)) << seed;
  }
  EXPECT_GT(differed, 100U);
}

TEST(Table, RefusesWritesWhileFencedAndReadsOnceReleased) {
  Table table;
  command(table, Action::kCapture);
  EXPECT_EQ(table.apply(append(1, "k")).status, Status::kDone);
  command(table, Action::kFence);
  EXPECT_EQ(table.apply(append(2, "k")).status, Status::kPaused);
  EXPECT_TRUE(table.serves("k"));
  command(table, Action::kRelease);
  EXPECT_EQ(table.apply(append(2, "k")).status, Status::kWrongStore);
  EXPECT_EQ(table.apply(append(1, "k")).status, Status::kDone);
  EXPECT_FALSE(table.serves("k"));
  EXPECT_EQ(*table.store().value("k"), "x");
  command(table, Action::kDrop);
  EXPECT_EQ(table.store().value("k"), nullptr);
}

TEST(Table, DoesNotExecuteARetryThatTheSourceHasExecuted) {
  Table source;
  Table target{Ranges()};
  source.apply(append(1, "k"));
  command(target, Action::kImport);
  command(source, Action::kCapture);
  transfer(source, target, Action::kScan, 10);
  command(source, Action::kFence);
  transfer(source, target, Action::kChanges, 10);
  command(target, Action::kActivate);
  EXPECT_FALSE(target.apply(append(1, "k")).executed);
  EXPECT_TRUE(target.apply(append(2, "k")).executed);
  EXPECT_EQ(*target.store().value("k"), "xx");
}

TEST(Table, IgnoresCommandsThatComeTooLate) {
  Table table;
  EXPECT_EQ(command(table, Action::kCancel), Stage::kCancelled);
  EXPECT_EQ(command(table, Action::kCapture), Stage::kCancelled);
  EXPECT_EQ(command(table, Action::kFence), Stage::kCancelled);
  EXPECT_EQ(command(table, Action::kCapture, 2), Stage::kCapturing);
  EXPECT_EQ(command(table, Action::kFence, 1), Stage::kCapturing);
  EXPECT_EQ(command(table, Action::kRelease, 2), Stage::kCapturing);
  command(table, Action::kFence, 2);
  command(table, Action::kRelease, 2);
  EXPECT_EQ(command(table, Action::kCancel, 2), Stage::kReleased);
}

TEST(Table, CancelsItsMoveWhenTooManyChangesAreCaptured) {
  Table table;
  table.apply(
      command_of({.action = Action::kCapture, .move = 1, .ranges = everything(), .limit = 2}));
  table.apply(append(1, "k"));
  table.apply(append(2, "k"));
  EXPECT_EQ(table.ownership().stage, Stage::kCapturing);
  EXPECT_TRUE(table.apply(append(3, "k")).executed);
  EXPECT_EQ(table.ownership().stage, Stage::kCancelled);
}

TEST(Table, HasTheBytesOfItsStoreUntilItsFirstMove) {
  Table table;
  table.apply(append(1, "k"));
  EXPECT_EQ(table.data(), table.store().data());
}

TEST(Table, IsRestoredInTheMiddleOfAMoveAndRejectsDamagedBytes) {
  RandomMove move(1);
  move.write(10);
  const std::string bytes = move.source.data();
  Table copy;
  ASSERT_TRUE(copy.restore(bytes));
  EXPECT_EQ(copy.fingerprint(), move.source.fingerprint());
  for (size_t size = 0; size < bytes.size(); ++size) {
    ASSERT_FALSE(copy.restore(bytes.substr(0, size))) << size;
    ASSERT_EQ(copy.fingerprint(), move.source.fingerprint()) << size;
  }
}

TEST(Table, NeverServesAKeyBecauseOfADamagedLoad) {
  RandomMove move(1);
  move.step(Action::kScan);
  for (int i = 0; i < 2000; ++i) {
    Command damaged = move.loads.front();
    damaged.value[move.random.below(damaged.value.size())] =
        static_cast<char>(move.random.below(256));
    const std::optional<Control> control = decode_control(damaged.value);
    Table target = move.target;
    target.apply(damaged);
    if (!control) {
      ASSERT_EQ(target.fingerprint(), move.target.fingerprint());
    } else if (control->action != Action::kActivate) {
      ASSERT_TRUE(target.ownership().owned.empty());
    }
  }
}

Control dual_write(const Table& source, const std::string& key) {
  const Report found =
      source.query({.action = Action::kLookUp, .batch = versioned_row({key, std::nullopt}, 0)});
  return {.action = Action::kMirror, .move = found.move, .batch = found.batch};
}

class DualWriteTest : public ::testing::Test {
 protected:
  DualWriteTest() {
    command(target, Action::kImport);
    command(source, Action::kCapture);
    source.apply(append(1, "k"));
  }

  Table source;
  Table target;
};

TEST_F(DualWriteTest, ATombstoneStopsOlderRowsAlsoAfterARestore) {
  const Table earlier = source;
  Command erase = append(2, "k");
  erase.function = Function::kDelete;
  source.apply(erase);
  target.apply(command_of(dual_write(source, "k")));
  Table restored;
  ASSERT_TRUE(restored.restore(target.data()));
  restored.apply(command_of(dual_write(earlier, "k")));
  transfer(earlier, restored, Action::kScan, 10);
  transfer(earlier, restored, Action::kChanges, 10);
  EXPECT_EQ(restored.store().value("k"), nullptr);
}

TEST_F(DualWriteTest, ReplayCarriesOnlyUnconfirmedChanges) {
  Control confirm = dual_write(source, "k");
  confirm.action = Action::kConfirm;
  source.apply(append(2, "k"));
  source.apply(command_of(confirm));
  const Batch batch = source.query({.action = Action::kChanges, .move = 1, .limit = 10}).batch;
  ASSERT_EQ(batch.rows.size(), 1U);
  EXPECT_EQ(batch.rows[0].value, "xx");
  EXPECT_EQ(batch.to.replayed, 2U);
}

TEST_F(DualWriteTest, ADualWriteThatReplayHasPassedIsIgnored) {
  const Control late = dual_write(source, "k");
  source.apply(append(2, "k"));
  transfer(source, target, Action::kChanges, 10);
  target.apply(command_of(late));
  EXPECT_EQ(target.store().values().at("k"), "xx");
}

TEST_F(DualWriteTest, ADualWriteOfAnEarlierMoveIsIgnored) {
  command(target, Action::kDiscard);
  target.apply(command_of(dual_write(source, "k")));
  command(target, Action::kImport, 2);
  target.apply(command_of(dual_write(source, "k")));
  EXPECT_EQ(target.store().value("k"), nullptr);
}

}  // namespace
}  // namespace seedbed::movable
