#include "sim/core/fifo.h"

#include <gtest/gtest.h>

#include <deque>
#include <memory>
#include <string>

#include "tests/random.h"

namespace seedbed {
namespace {

TEST(Fifo, HoldsWhatADequeHolds) {
  Random random(1);
  Fifo<std::string> fifo;
  std::deque<std::string> deque;
  for (uint64_t step = 0; step < 5000; ++step) {
    const bool filling = step / 200 % 2 == 0;
    if (deque.empty() || random.chance(filling ? 650 : 300)) {
      deque.push_back(random.bytes(random.below(40)));
      fifo.push_back(deque.back());
      ASSERT_EQ(fifo.back(), deque.back());
    } else {
      ASSERT_EQ(fifo.front(), deque.front());
      fifo.pop_front();
      deque.pop_front();
    }
    std::deque<std::string> walked;
    for (const std::string& value : fifo) walked.push_back(value);
    ASSERT_EQ(walked, deque);
  }
}

TEST(Fifo, IsAValueWhereverItBeginsInItsMemory) {
  Fifo<int> wrapped;
  for (const int value : {1, 2, 3, 4}) wrapped.push_back(value);
  wrapped.pop_front();
  wrapped.push_back(5);
  Fifo<int> copy = wrapped;
  EXPECT_TRUE(copy == wrapped);
  copy.back() = 6;
  EXPECT_FALSE(copy == wrapped);
  EXPECT_EQ(wrapped.back(), 5);
}

TEST(Fifo, DestroysAValueWhenItIsTakenOut) {
  const auto counted = std::make_shared<int>();
  {
    Fifo<std::shared_ptr<int>> fifo;
    for (int i = 0; i < 9; ++i) fifo.push_back(counted);
    fifo.pop_front();
    EXPECT_EQ(counted.use_count(), 1 + 8);
  }
  EXPECT_EQ(counted.use_count(), 1);
}

}  // namespace
}  // namespace seedbed
