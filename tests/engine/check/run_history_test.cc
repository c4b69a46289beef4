#include "sim/check/run_history.h"

#include <gtest/gtest.h>

#include "sim/check/history_checker.h"
#include "sim/check/workloads/overlap.h"
#include "tests/engine/check/script.h"

namespace seedbed {
namespace {

// Says which history it has read, and how many operations were in it.
class Reader final : public HistoryChecker {
 public:
  explicit Reader(const History** read) : HistoryChecker("Reader"), read_(read) {}

 private:
  void judge(const History& history) override {
    *read_ = &history;
    evaluated(history.size());
  }
  const History** read_;
};

void play_two_operations(Checker& checker) {
  Script script;
  script.ok(1, Operation::put("x", "5"), Response::done(), 10, 20);
  script.ok(2, Operation::get("x"), Response::found("5"), 15, 30);
  script.play(checker);
}

// Forwards each event to several checkers in turn, as a run does.
class Company final : public Checker {
 public:
  explicit Company(std::vector<Checker*> members) : Checker("Company"), members_(members) {}
  void on_event(const TraceEvent& event) override {
    for (Checker* member : members_) member->on_event(event);
  }
  void finish() override {
    for (Checker* member : members_) member->finish();
  }

 private:
  std::vector<Checker*> members_;
};

TEST(RunHistory, IsReadByAllWhoWereGivenIt) {
  const History* by_first = nullptr;
  const History* by_second = nullptr;
  Reader first(&by_first);
  const auto second = make_overlap_excused("W1", "", std::make_unique<Reader>(&by_second));
  const auto history = std::make_shared<RunHistory>();
  first.share(history);
  second->share(history);
  Company company({&first, second.get()});
  play_two_operations(company);
  EXPECT_EQ(by_first, &history->so_far());
  EXPECT_EQ(by_second, &history->so_far()) << "who holds another checker hands it on";
  EXPECT_EQ(history->so_far().size(), 2u) << "whoever shows an event: it counts once";
}

TEST(RunHistory, IsACheckersOwnUntilItIsGivenOne) {
  const History* by_first = nullptr;
  const History* by_second = nullptr;
  Reader first(&by_first);
  Reader second(&by_second);
  play_two_operations(first);
  play_two_operations(second);
  EXPECT_NE(by_first, by_second);
  EXPECT_EQ(first.result().evaluated, 2u);
  EXPECT_EQ(second.result().evaluated, 2u);
}

TEST(RunHistory, TakesEventsWithoutANumber) {
  Script script;
  script.ok(1, Operation::put("x", "5"), Response::done(), 10, 20);
  RunHistory history;
  struct Unnumbered final : EventSink {
    explicit Unnumbered(RunHistory& history) : history(history) {}
    void on_event(const TraceEvent& event) override {
      TraceEvent same = event;
      same.index = kNoEvent;
      history.follow(same);
    }
    RunHistory& history;
  } sink(history);
  script.show(sink);
  ASSERT_EQ(history.so_far().size(), 1u);
  EXPECT_TRUE(history.last_returned().ok());
}

}  // namespace
}  // namespace seedbed
