#include "sim/run/components/embedded.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <utility>

#include "sim/core/component_event.h"
#include "sim/run/components/component_checks.h"

namespace seedbed {
namespace {

// The embedded systems of a run. Each event is sorted out once, for all checks.
class EmbeddedSystems {
 public:
  struct Delivery {
    size_t system = 0;
    TraceEvent event;  // as that system knows it
  };

  EmbeddedSystems(const EmbeddedOf& systems_of, const Setup& setup) : systems_(systems_of(setup)) {
    for (const Embedded& system : systems_) {
      filters_.emplace_back(Component{.name = system.name, .setup = system.setup});
    }
  }

  const std::vector<Embedded>& all() const { return systems_; }
  Topic unscoped(size_t system, Topic topic) const { return filters_[system].unscoped(topic); }

  const std::vector<Delivery>& deliveries_of(const TraceEvent& event) {
    if (std::exchange(sorted_, event.index) == event.index) return deliveries_;
    deliveries_.clear();
    for (size_t system = 0; system < filters_.size(); ++system) {
      if (const auto own = filters_[system].select(event)) deliveries_.push_back({system, *own});
    }
    return deliveries_;
  }

 private:
  std::vector<Embedded> systems_;
  std::vector<ComponentFilter> filters_;
  EventIndex sorted_ = kNoEvent;
  std::vector<Delivery> deliveries_;  // of that event
};

class InEachSystem final : public Checker {
 public:
  InEachSystem(const std::string& name, std::shared_ptr<EmbeddedSystems> systems)
      : Checker(name), systems_(std::move(systems)), inner_(systems_->all().size()) {
    for (size_t i = 0; i < inner_.size(); ++i) {
      const Embedded& system = systems_->all()[i];
      for (const CheckSpec& check : *system.checks) {
        if (check.name == name) inner_[i].checker = check.make(system.setup);
      }
      if (inner_[i].checker) inner_[i].interests = inner_[i].checker->interests();
    }
  }

  bool is_empty() const {
    return std::none_of(inner_.begin(), inner_.end(),
                        [](const Inner& inner) { return inner.checker != nullptr; });
  }

  EventKinds interests() const override {
    EventKinds all;
    for (int number = 1; number < kEventKinds; ++number) {
      const auto kind = static_cast<EventKind>(number);
      for (const Inner& inner : inner_) {
        if (inner.interests.contains(kind)) all = all.with(kind);
      }
    }
    return all;
  }

  bool needs(Topic topic) const override {
    for (size_t i = 0; i < inner_.size(); ++i) {
      if (!inner_[i].interests.contains(topic.kind)) continue;
      if (inner_[i].checker->needs(systems_->unscoped(i, topic))) return true;
    }
    return false;
  }

  void on_event(const TraceEvent& event) override {
    for (const auto& [system, own] : systems_->deliveries_of(event)) {
      const Inner& inner = inner_[system];
      if (!inner.interests.contains(event.kind)) continue;
      inner.checker->on_event(own);
      if (inner.checker->violated()) announce_violation();
    }
  }

  bool has_settled() const override {
    return std::all_of(inner_.begin(), inner_.end(), [](const Inner& inner) {
      return inner.checker == nullptr || inner.checker->has_settled();
    });
  }

  void finish() override {
    for (size_t i = 0; i < inner_.size(); ++i) {
      if (!inner_[i].checker) continue;
      inner_[i].checker->finish();
      CheckResult found = inner_[i].checker->result();
      evaluated(found.evaluated);
      // A system that never ran has nothing to evaluate.
      const bool is_idle = found.status == CheckStatus::kInconclusive && found.evaluated == 0;
      if (found.status == CheckStatus::kPass || is_idle) continue;
      std::string message = fmt::format("in {}, {}", systems_->all()[i].name, found.message);
      found.contrast.system = systems_->all()[i].name;
      if (found.status == CheckStatus::kExpectedWeakness) {
        excuse_by(std::move(found.weakness), found.excused, std::move(message),
                  std::move(found.facts), found.event, std::move(found.contrast));
      } else {
        conclude(found.status, std::move(message), std::move(found.facts), found.event,
                 std::move(found.contrast));
      }
    }
  }

 private:
  struct Inner {
    std::unique_ptr<Checker> checker;  // null if the system has no such check
    EventKinds interests;
  };

  std::shared_ptr<EmbeddedSystems> systems_;
  std::vector<Inner> inner_;  // one for each system
};

}  // namespace

std::vector<CheckSpec> embedded_checks(const std::vector<CheckSpec>& checks,
                                       const EmbeddedOf& systems_of) {
  std::vector<CheckSpec> distinct;
  for (CheckSpec check : checks) {
    const auto has_name = [&](const CheckSpec& other) { return other.name == check.name; };
    if (std::any_of(distinct.begin(), distinct.end(), has_name)) continue;
    check.make = [name = check.name, systems_of](const Setup& setup) -> std::unique_ptr<Checker> {
      auto all = std::make_unique<InEachSystem>(
          name, setup.views->get<EmbeddedSystems>(systems_of, setup));
      if (all->is_empty()) return nullptr;
      return all;
    };
    distinct.push_back(std::move(check));
  }
  return distinct;
}

TraceEvent without_component(const TraceEvent& event) {
  const std::string_view component = event.name.substr(0, event.name.find_first_of(":/"));
  return within_component(component, event).value_or(event);
}

}  // namespace seedbed
