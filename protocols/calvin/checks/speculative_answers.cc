#include "protocols/calvin/checks/speculative_answers.h"

#include "protocols/calvin/calvin.pb.h"
#include "protocols/calvin/checks/invariants.h"
#include "sim/check/excused.h"
#include "sim/check/payload.h"
#include "sim/check/workloads/accessed_keys.h"

namespace seedbed::calvin {
namespace {

EventKinds kinds_of_histories() {
  return EventKinds(EventKind::kInvoke, EventKind::kReturn, EventKind::kCrash);
}

class ExcusedByLoss final : public ExcusedChecker {
 public:
  ExcusedByLoss(std::unique_ptr<Checker> inner, std::unique_ptr<Checker> control,
                SpeculativeAnswersPtr answers)
      : ExcusedChecker(std::move(inner)),
        control_(std::move(control)),
        answers_(std::move(answers)) {}

  EventKinds interests() const override { return SpeculativeAnswers::interests(); }
  bool needs(Topic topic) const override {
    return SpeculativeAnswers::needs(topic) || ExcusedChecker::interests().contains(topic.kind);
  }
  void share(const std::shared_ptr<RunHistory>& history) override {
    ExcusedChecker::share(history);
    answers_->share(history);
  }
  void on_event(const TraceEvent& event) override {
    answers_->follow(event);
    ExcusedChecker::on_event(event);
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    if (const std::unique_ptr<Checker> control = std::move(control_)) run_control(*control);
    const Fact* cause = answers_->cause_of(broken);
    if (cause == nullptr) return std::nullopt;
    return Excuse{.weakness = "CAL-W1",
                  .because = "a leader had answered before its batch was replicated",
                  .facts = {*cause}};
  }

  void run_control(Checker& control) {
    answers_->replay_as_unknown(control);
    CheckResult found = control.result();
    if (found.status != CheckStatus::kViolation) return;
    conclude(found.status, std::move(found.message), std::move(found.facts), found.event,
             std::move(found.contrast));
  }

  std::unique_ptr<Checker> control_;  // null once it has run
  SpeculativeAnswersPtr answers_;
};

}  // namespace

EventKinds SpeculativeAnswers::interests() {
  return LostAnswers::interests()
      .with(EventKind::kInvoke)
      .with(EventKind::kReturn)
      .with(EventKind::kCrash);
}

bool SpeculativeAnswers::needs(Topic topic) {
  return LostAnswers::needs(topic) || kinds_of_histories().contains(topic.kind) ||
         is_about<wire::Submit::Request>(topic);
}

void SpeculativeAnswers::follow(const TraceEvent& event) {
  if (event.index <= seen_ && event.index != kNoEvent) return;
  seen_ = event.index;
  order_->follow(event);
  answers_.follow(event);
  if (event.kind == EventKind::kSend) {
    // The first request is sent while the operation runs; a copy may be sent later.
    const auto* request = payload_as<wire::Submit::Request>(event);
    if (request == nullptr) return;
    ids_.try_emplace({request->client(), request->number()}, running_[event.node]);
  }
  if (!kinds_of_histories().contains(event.kind)) return;
  client_events_.push_back({.event = event, .name = std::string(event.name), .payload = {}});
  if (event.kind == EventKind::kCrash) return;
  history_->follow(event);
  client_events_.back().payload.CopyFrom(*event.payload);
  if (event.kind == EventKind::kInvoke) running_[event.node] = event.id;
}

void SpeculativeAnswers::find_answers() {
  if (speculative_) return;
  speculative_.emplace();
  for (const LostAnswers::Speculative& answer : answers_.speculative(*order_)) {
    const auto id = ids_.find(answer.operation);
    if (id != ids_.end()) speculative_->try_emplace(id->second, answer.fact);
  }
  const History& history = history_->so_far();
  for (const Entry& entry : history.entries()) {
    const auto answer = speculative_->find(entry.id);
    if (answer == speculative_->end()) continue;
    causes_.add(keys_accessed(history, entry), answer->second.event, answer->second);
  }
}

const Fact* SpeculativeAnswers::cause_of(const CheckResult& violation) {
  find_answers();
  return causes_.latest_before(violation);
}

void SpeculativeAnswers::replay_as_unknown(Checker& checker) {
  find_answers();
  history::Operation unknown;
  store(Response::info("answered from a batch that was lost"), &unknown);
  for (const ClientEvent& stored : client_events_) {
    TraceEvent event = stored.event;
    event.name = stored.name;
    event.bytes = {};
    event.payload = event.kind == EventKind::kCrash ? nullptr : &stored.payload;
    if (event.kind == EventKind::kReturn && speculative_->contains(event.id)) {
      event.value = static_cast<uint64_t>(seedbed::Outcome::kInfo);
      event.payload = &unknown;
    }
    if (checker.interests().contains(event.kind)) checker.on_event(event);
  }
  checker.finish();
}

std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner,
                                      std::unique_ptr<Checker> control,
                                      SpeculativeAnswersPtr answers) {
  return std::make_unique<ExcusedByLoss>(std::move(inner), std::move(control), std::move(answers));
}

std::unique_ptr<Checker> make_excused(std::unique_ptr<Checker> inner, OrderPtr order) {
  return make_excused(std::move(inner), nullptr,
                      std::make_shared<SpeculativeAnswers>(std::move(order)));
}

}  // namespace seedbed::calvin
