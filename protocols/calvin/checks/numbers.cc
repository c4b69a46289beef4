// OneBatch: checks the epoch numbers in each partition's log.
#include <fmt/format.h>

#include <utility>

#include "protocols/calvin/checks/invariants.h"

namespace seedbed::calvin {
namespace {

class OneBatch final : public Checker {
 public:
  explicit OneBatch(OrderPtr order) : Checker("OneBatch"), order_(std::move(order)) {}
  EventKinds interests() const override { return Order::interests(); }
  bool needs(Topic topic) const override { return Order::needs(topic); }

  void on_event(const TraceEvent& event) override {
    order_->follow(event);
    evaluated(order_->batches() - std::exchange(batches_, order_->batches()));
    if (const auto& wrong = order_->misnumbered()) accuse(event, *wrong);
  }

 private:
  void accuse(const TraceEvent& event, const Order::Misnumbered& wrong) {
    const uint32_t partition = number(wrong.partition);
    const std::string what =
        wrong.epoch < wrong.expected
            ? fmt::format("has a second batch for epoch {}", wrong.epoch)
            : fmt::format("jumps from epoch {} to {}", wrong.expected - 1, wrong.epoch);
    Contrast contrast{.actual = fmt::format("a batch of epoch {}", wrong.epoch),
                      .expected = fmt::format("a batch of epoch {}", wrong.expected)};
    std::vector<Fact> facts;
    if (const Fact* leader = order_->leader(wrong.partition, wrong.expected))
      facts.push_back(*leader);
    if (!facts.empty()) contrast.decided = facts.front();
    facts.push_back(
        fact(event, fmt::format("commits a batch of epoch {} after the batch of epoch {}",
                                wrong.epoch, wrong.expected - 1)));
    violate(event, fmt::format("the log of partition {} {}", partition, what), std::move(facts),
            std::move(contrast));
  }

  OrderPtr order_;
  uint64_t batches_ = 0;
};

}  // namespace

std::unique_ptr<Checker> make_one_batch(OrderPtr order) {
  return std::make_unique<OneBatch>(std::move(order));
}

}  // namespace seedbed::calvin
