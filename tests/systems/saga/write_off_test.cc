// What the checks accept of an operator's write-off, with logs that a test makes.
#include <gtest/gtest.h>

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <utility>

#include "protocols/parts/shop/order.h"
#include "protocols/saga/checks/invariants.h"

namespace seedbed::saga {
namespace {

// A log of one saga, whose services never commit anything.
class MadeUpLog final : public Disks {
 public:
  MadeUpLog() : Disks(Places{.orchestrators = {NodeId{1}}, .services = {}}) {}

  void write(const Definition& saga, std::initializer_list<std::pair<Kind, uint32_t>> records) {
    const SagaId id{.client = 7, .number = 1};
    const Order order{.item = "k1", .customer = "a1", .pieces = 2};
    log({.kind = Kind::kStart, .saga = id, .text = encode(order), .plan = saga.bytes()}, {});
    for (const auto& [kind, step] : records) log({.kind = kind, .saga = id, .step = step}, {});
  }
};

bool breaks(std::unique_ptr<Checker> (*make)(DisksPtr), const Definition& saga,
            std::initializer_list<std::pair<Kind, uint32_t>> records) {
  const auto disks = std::make_shared<MadeUpLog>();
  const std::unique_ptr<Checker> checker = make(disks);
  disks->write(saga, records);
  checker->on_event({.kind = EventKind::kProbe, .node = NodeId{9}});
  return checker->violated();
}

Definition mail() { return Definition("mail").retriable("notify", {.by = kNotification}); }

constexpr std::pair<Kind, uint32_t> kStarts{Kind::kStepStart, 0}, kDone{Kind::kStepDone, 0},
    kEscalates{Kind::kEscalate, 0}, kWritesOff{Kind::kWriteOff, 0}, kEnds{Kind::kEnd, 0};

TEST(SameNextStep, AcceptsAWriteOffOnlyOfAnEscalatedStepThatIsPending) {
  EXPECT_FALSE(breaks(make_same_next_step, mail(), {kStarts, kEscalates, kWritesOff, kEnds}));
  EXPECT_TRUE(breaks(make_same_next_step, mail(), {kStarts, kWritesOff}));
  EXPECT_TRUE(breaks(make_same_next_step, mail(), {kStarts, kEscalates, kDone, kWritesOff}));
  EXPECT_TRUE(breaks(make_same_next_step, mail().retriable("dispatch", {.by = kShipping}),
                     {kStarts, {Kind::kStepStart, 1}, kEscalates, {Kind::kWriteOff, 1}}));
}

TEST(SameNextStep, AcceptsAnEscalationOnlyOfARequestThatMustSucceed) {
  EXPECT_TRUE(breaks(make_same_next_step, order_saga(), {kStarts, kEscalates}));
  EXPECT_FALSE(breaks(make_same_next_step, order_saga(),
                      {kStarts, {Kind::kTurn, 0}, {Kind::kCompStart, 0}, kEscalates}));
  EXPECT_TRUE(breaks(make_same_next_step, mail(), {kEscalates}));
}

TEST(EachStepOnce, ExemptsOnlyTheStepThatWasEscalatedAndWrittenOff) {
  for (const auto make : {make_each_step_once, make_each_step_taken_once}) {
    EXPECT_FALSE(breaks(make, mail(), {kStarts, kEscalates, kWritesOff, kEnds}));
    EXPECT_TRUE(breaks(make, mail(), {kStarts, kWritesOff, kEnds}));
    EXPECT_TRUE(breaks(
        make, mail().retriable("dispatch", {.by = kShipping}),
        {kStarts, {Kind::kStepStart, 1}, {Kind::kStepDone, 1}, kEscalates, kWritesOff, kEnds}));
  }
}

}  // namespace
}  // namespace seedbed::saga
