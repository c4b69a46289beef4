// An excuse covers one finding, whose cause came first; the check goes on after it.
#include "sim/check/excused.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <memory>
#include <string>
#include <vector>

#include "sim/core/hash.h"

namespace seedbed {
namespace {

// Each crash event is a violation about the key that the event names.
class ReportsCrashes final : public Checker {
 public:
  ReportsCrashes() : Checker("Crashes") {}
  EventKinds interests() const override { return EventKinds(EventKind::kCrash); }
  void on_event(const TraceEvent& event) override {
    if (violated()) return;
    evaluated();
    violate(event, "wrong", {}, {.keys = {std::string(event.name)}});
  }
};

// Offers the first fault on the same key as an excuse, however late it came.
class ExcusedByFaults final : public ExcusedChecker {
 public:
  ExcusedByFaults() : ExcusedChecker(std::make_unique<ReportsCrashes>()) {}
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kFault) causes_.push_back(fact(event, std::string(event.name)));
    ExcusedChecker::on_event(event);
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    for (const Fact& cause : causes_) {
      if (cause.text == broken.contrast.keys.at(0)) return Excuse{"W1", "a fault", {cause}};
    }
    return std::nullopt;
  }

  std::vector<Fact> causes_;
};

TEST(ExcusedChecker, ReportsTheFirstViolationThatNoEarlierCauseExplains) {
  std::vector<int> outcomes(6);
  for (uint64_t seed = 1; seed <= 2000; ++seed) {
    ExcusedByFaults checker;
    std::vector<std::string_view> caused;
    CheckStatus expected = CheckStatus::kInconclusive;
    EventIndex unexplained = kNoEvent;
    for (uint64_t index = 1; index <= 6; ++index) {
      const uint64_t bits = scramble(seed * 8 + index);
      const std::string_view key = bits % 2 == 0 ? "x" : "y";
      const bool is_cause = (bits >> 8) % 3 != 0;
      TraceEvent event{.kind = is_cause ? EventKind::kFault : EventKind::kCrash, .name = key};
      event.index = EventIndex{index};
      checker.on_event(event);
      if (is_cause) caused.push_back(key);
      if (is_cause || expected == CheckStatus::kViolation) continue;
      const bool explained = std::find(caused.begin(), caused.end(), key) != caused.end();
      expected = explained ? CheckStatus::kExpectedWeakness : CheckStatus::kViolation;
      if (!explained) unexplained = event.index;
    }
    checker.finish();
    const CheckResult result = checker.result();
    ASSERT_EQ(result.status, expected) << "seed " << seed;
    ++outcomes.at(static_cast<size_t>(expected));
    if (expected != CheckStatus::kViolation) continue;
    EXPECT_EQ(result.event, unexplained) << "seed " << seed;
    EXPECT_EQ(result.weakness, "") << "seed " << seed;
  }
  EXPECT_GT(outcomes[static_cast<size_t>(CheckStatus::kViolation)], 100);
  EXPECT_GT(outcomes[static_cast<size_t>(CheckStatus::kExpectedWeakness)], 100);
}

class ExcusesAndGoesOn final : public Checker {
 public:
  ExcusesAndGoesOn() : Checker("Both") {}
  void on_event(const TraceEvent& /*event*/) override {}
  void finish() override {
    excuse_by("W1", CheckStatus::kLiveness, "excused", {}, kNoEvent);
    conclude(CheckStatus::kViolation, "first");
    conclude(CheckStatus::kViolation, "second");
    excuse_by("W1", CheckStatus::kLiveness, "excused again", {}, kNoEvent);
  }
};

TEST(Checker, AViolationReplacesAnExcusedFinding) {
  ExcusesAndGoesOn checker;
  checker.finish();
  EXPECT_EQ(checker.result().message, "first");
  EXPECT_EQ(checker.result().weakness, "");
}

}  // namespace
}  // namespace seedbed
