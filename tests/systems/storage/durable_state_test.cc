// The state that is kept across checkpoints is always the one that the disk holds.
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/storage/invariants_durable_state.h"

namespace seedbed::storage {
namespace {

// A state that consists of the first letter of each record.
struct Word {
  std::string letters;
  std::string restored_from;
  bool take(uint8_t, std::string_view payload) {
    letters += payload.front();
    return true;
  }
  std::string bytes() const { return letters; }
  bool restore(std::string_view bytes) {
    restored_from = letters = bytes;
    return true;
  }
};

// A log of "abcd", with a segment for each letter and a checkpoint after the first.
template <class State>
class LogOfLetters : public ::testing::Test {
 protected:
  LogOfLetters() {
    for (uint64_t segment = 1; segment <= 4; ++segment) write_segment("abcd", segment);
    checkpoint(1, "a");
  }

  // Writes segment `segment` of the log that holds `letters`.
  void write_segment(std::string_view letters, uint64_t segment) {
    Encoder encoder({}, {.salt = 1, .segment_bytes = 200});
    std::deque<Chunk> chunks;
    for (const char letter : letters) {
      Batch batch;
      batch.add(1, std::string(100, letter));
      encoder.add(batch, chunks);
    }
    write_file(names.segment(segment), chunks.at(segment - 1).bytes.bytes());
  }
  void checkpoint(Lsn lsn, std::string_view state) {
    write_file(names.checkpoint(), encode_checkpoint(lsn, state));
  }
  void write_file(std::string_view name, std::string_view bytes) {
    ++files;
    change(DurableChange::kWrite, {}, bytes);
    change(DurableChange::kLink, name, {});
  }
  void change(DurableChange what, std::string_view name, std::string_view bytes) {
    word.follow(
        {.kind = EventKind::kDurable,
         .peer = NodeId{static_cast<uint32_t>(what)},
         .id = files,
         .name = name,
         .bytes = bytes},
        [&](bool same, Lsn) { comparisons.push_back(same); },
        [&](const RecordView& record) { fresh += record.payload.front(); });
  }

  FileNames names{"log"};
  uint64_t files = 0;
  DurableState<State> word{"log"};
  std::vector<bool> comparisons;
  std::string fresh;
};

using DurableStateTest = LogOfLetters<Word>;

// Its encoder and its decoder both omit the count.
struct CountedWord {
  std::string letters;
  int count = 0;
  bool take(uint8_t, std::string_view payload) {
    letters += payload.front();
    ++count;
    return true;
  }
  std::string bytes() const { return letters; }
  bool restore(std::string_view bytes) {
    letters = bytes;
    return true;
  }
  std::vector<std::pair<std::string, std::string>> fields() const {
    return {{"letters", letters}, {"count", std::to_string(count)}};
  }
  bool operator==(const CountedWord&) const = default;
};
using LossyEncoderTest = LogOfLetters<CountedWord>;

TEST_F(LossyEncoderTest, AFieldThatTheEncoderOmitsIsNamed) {
  EXPECT_EQ(comparisons, std::vector<bool>{false});
  EXPECT_EQ(word.flaw(), "count is 0, and should be 1");
}

TEST_F(DurableStateTest, ComparesEveryCheckpointAndRestoresOnlyTheFirst) {
  checkpoint(3, "abc");
  write_segment("abcde", 5);
  EXPECT_EQ(comparisons, (std::vector<bool>{true, true}));
  EXPECT_EQ(word.state().letters, "abcde");
  EXPECT_EQ(word.state().restored_from, "a");
  EXPECT_EQ(fresh, "abcde");
}

TEST_F(DurableStateTest, GoesByAWrongCheckpointUntilTheNext) {
  checkpoint(2, "ax");
  EXPECT_EQ(word.state().letters, "axcd");
  checkpoint(3, "abc");
  EXPECT_EQ(word.state().letters, "abcd");
  EXPECT_EQ(comparisons, (std::vector<bool>{true, false, true}));
}

TEST_F(DurableStateTest, LosesWhatTheDiskLoses) {
  change(DurableChange::kUnlink, names.segment(4), {});
  EXPECT_EQ(word.state().letters, "abc");
  write_segment("abcd", 4);
  EXPECT_EQ(word.state().letters, "abcd");
  EXPECT_EQ(fresh, "abcd");
}

TEST_F(DurableStateTest, SeesThatARecordWasReplaced) {
  write_segment("abcx", 4);
  EXPECT_EQ(word.state().letters, "abcx");
}

}  // namespace
}  // namespace seedbed::storage
