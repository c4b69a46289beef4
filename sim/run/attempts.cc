#include "sim/run/attempts.h"

#include <algorithm>
#include <utility>

#include "sim/run/simulation.h"

namespace seedbed {
namespace {

class NewEventsOnly final : public EventSink {
 public:
  NewEventsOnly(EventSink& watcher, const std::shared_ptr<Attempt>& attempt)
      : watcher_(watcher), attempt_(attempt) {}

  EventKinds interests() const override { return watcher_.interests(); }
  bool needs(Topic topic) const override { return watcher_.needs(topic); }
  void on_event(const TraceEvent& event) override {
    if (attempt_->shows(number(event.index))) watcher_.on_event(event);
  }

 private:
  EventSink& watcher_;
  const std::shared_ptr<Attempt>& attempt_;
};

}  // namespace

Attempts::Attempts(const std::vector<EventSink*>& watchers) {
  for (EventSink* watcher : watchers)
    filters_.push_back(std::make_unique<NewEventsOnly>(*watcher, attempt_));
}

bool Attempts::next() {
  if (attempt_ == nullptr) {
    attempt_ = std::make_shared<Attempt>();
    return true;
  }
  const std::optional<uint64_t> shown = std::exchange(attempt_->abandoned_after, std::nullopt);
  attempt_->repeated_events = std::max(attempt_->repeated_events, shown.value_or(0));
  return shown.has_value();
}

std::vector<EventSink*> Attempts::watchers() const {
  std::vector<EventSink*> sinks;
  sinks.reserve(filters_.size());
  for (const auto& filter : filters_) sinks.push_back(filter.get());
  return sinks;
}

void Attempts::attach(Simulation& simulation) {
  const std::shared_ptr<Attempt> own = simulation.setup().views->get<Attempt>();
  *own = std::move(*attempt_);
  attempt_ = own;
}

}  // namespace seedbed
