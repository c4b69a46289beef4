// The check Durable for asynchronous replication, which recognizes the weakness CAL-W1.
#include "protocols/calvin/checks/lost_answers.h"

#include <fmt/format.h>

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/checks/invariants.h"
#include "sim/check/payload.h"

namespace seedbed::calvin {

bool LostAnswers::needs(Topic topic) {
  return Order::needs(topic) || is_about<wire::Entered, wire::Submit::Response>(topic);
}

void LostAnswers::follow(const TraceEvent& event) {
  if (event.kind == EventKind::kStart) executed_.erase(event.node);
  if (event.kind == EventKind::kProbe) {
    const auto* entered = payload_as<wire::Entered>(event);
    if (entered == nullptr) return;
    executed_[event.node] = {.epoch = entered->epoch(), .order = entered->order()};
  }
  if (event.kind != EventKind::kSend) return;
  const auto* answer = payload_as<wire::Submit::Response>(event);
  if (answer == nullptr || answer->outcome() != wire::OUTCOME_DONE) return;
  sent_.try_emplace(event.index,
                    Answer{.by = executed_[event.node],
                           .operation = {answer->client(), answer->number()},
                           .answer = answer->answer(),
                           .fact = fact(event, fmt::format("answers operation {} of c{}",
                                                           answer->number(), answer->client()))});
}

std::optional<Fact> LostAnswers::first(const Order& order, bool diverged) const {
  for (const auto& [index, sent] : sent_) {
    const auto* due = order.answers(sent.operation.first, sent.operation.second);
    if (due != nullptr && due->contains(sent.answer)) continue;
    const bool has_diverged = sent.by.order != order.digest(sent.by.epoch);
    if (has_diverged == diverged) return sent.fact;
  }
  return std::nullopt;
}

std::vector<LostAnswers::Speculative> LostAnswers::speculative(const Order& order) const {
  std::vector<Speculative> answers;
  for (const auto& [index, sent] : sent_) {
    if (sent.by.order != order.digest(sent.by.epoch))
      answers.push_back({sent.operation, sent.fact});
  }
  return answers;
}

namespace {

constexpr const char* kWeakness = "CAL-W1";

class DurableLater final : public Checker {
 public:
  explicit DurableLater(OrderPtr order) : Checker("Durable"), order_(std::move(order)) {}
  EventKinds interests() const override { return LostAnswers::interests(); }
  bool needs(Topic topic) const override { return LostAnswers::needs(topic); }
  void on_event(const TraceEvent& event) override {
    order_->follow(event);
    answers_.follow(event);
  }
  void finish() override {
    evaluated(answers_.answers());
    if (const auto wrong = answers_.wrong(*order_)) {
      conclude(CheckStatus::kViolation,
               fmt::format("n{} {} wrongly, though it had executed only committed batches",
                           number(wrong->node), wrong->text),
               {*wrong}, wrong->event,
               {.actual = "an answer that differs from the serial execution",
                .expected = "the result of the transaction at its position in the order"});
      return;
    }
    const auto lost = answers_.lost(*order_);
    if (!lost) return;
    excuse_by(kWeakness, CheckStatus::kViolation,
              fmt::format("n{} {}, but the batch was lost when its leader failed",
                          number(lost->node), lost->text),
              {*lost}, lost->event);
  }

 private:
  OrderPtr order_;
  LostAnswers answers_;
};

}  // namespace

std::unique_ptr<Checker> make_lost_answers(OrderPtr order) {
  return std::make_unique<DurableLater>(std::move(order));
}

}  // namespace seedbed::calvin
