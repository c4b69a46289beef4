// EqualStates and SerialOracle: checks of the servers' states.
#include <fmt/format.h>

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "protocols/calvin/checks/explanation.h"
#include "protocols/calvin/checks/invariants.h"
#include "protocols/calvin/checks/reports.h"
#include "sim/check/replicas/coherence.h"

namespace seedbed::calvin {
namespace {

using Kind = Report::Kind;

bool reports_a_state(const Report& report) {
  return report.kind == Kind::kCompleted || report.kind == Kind::kCheckpointed ||
         (report.kind == Kind::kBegan && report.epoch > 0);
}

class EqualStates final : public ReportChecker {
 public:
  EqualStates(ReportsPtr reports, ExplanationsPtr explanations)
      : ReportChecker("EqualStates", std::move(reports)),
        explanations_(std::move(explanations)),
        coherence_(name(), {.views = [this](const TraceEvent&, ReplicaViews* to) {
                     to->push_back(view_);
                   }}) {}

  EventKinds interests() const override {
    return Explanations::interests().with(EventKind::kReached);
  }
  bool needs(Topic topic) const override {
    return topic.kind == EventKind::kReached || Explanations::needs(topic);
  }

  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReached) return check_exit(event);
    explanations_->follow(event);
    ReportChecker::on_event(event);
  }

 private:
  // The exit repairs the replica, but either its state or the comparison was wrong.
  void check_exit(const TraceEvent& event) {
    if (event.name != "calvin.differed") return;
    const Fact exits = fact(event, "exits, because its state differs from its leader's");
    if (auto why = explain(partition_of(event.node))) {
      why->facts.push_back(exits);
      return violate(event, std::move(why->message), std::move(why->facts),
                     std::move(why->contrast));
    }
    violate(event,
            fmt::format("n{} exits because its state differs from the state of its leader",
                        number(event.node)),
            {exits},
            {.actual = "two digests for the state after one epoch",
             .expected = "the same digest on all replicas"});
  }

  void judge(const Report& report) override {
    const bool starts = report.event.kind == EventKind::kStart;
    if (!starts && !reports_a_state(report)) return;
    if (!starts) {
      evaluated();
      view_.state = name_of(partition_of(report.event.node));
      view_.version.assign(1, {.source = 0, .count = report.epoch});
      view_.value = report.hash;
      view_.past = report.kind == Kind::kCheckpointed;
      const Partition partition = partition_of(report.event.node);
      if (report.hash != order().hash(report.epoch, partition))
        first_wrong_.try_emplace(partition, report);
    }
    coherence_.on_event(report.event);
    if (!coherence_.violated()) return;
    if (auto why = explain(partition_of(report.event.node))) {
      return violate(report.event, std::move(why->message), std::move(why->facts),
                     std::move(why->contrast));
    }
    CheckResult found = coherence_.result();
    conclude(found.status, std::move(found.message), std::move(found.facts), found.event,
             std::move(found.contrast));
  }

  // Of two different states after one epoch, at least one differs from the serial execution.
  std::optional<Explanation> explain(Partition partition) const {
    const auto wrong = first_wrong_.find(partition);
    if (wrong == first_wrong_.end()) return explanations_->why(partition);
    return explanations_->why_state(wrong->second);
  }

  const std::string& name_of(Partition partition) {
    while (names_.size() <= number(partition))
      names_.push_back(fmt::format("partition {}", names_.size()));
    return names_[number(partition)];
  }

  ExplanationsPtr explanations_;
  std::vector<std::string> names_;           // of the partitions
  std::map<Partition, Report> first_wrong_;  // the first state that is not the serial one
  ReplicaView view_;
  CoherenceChecker coherence_;
};

class SerialOracle final : public ReportChecker {
 public:
  SerialOracle(ReportsPtr reports, ExplanationsPtr explanations)
      : ReportChecker("SerialOracle", std::move(reports)), explanations_(std::move(explanations)) {}

  EventKinds interests() const override { return Explanations::interests(); }
  bool needs(Topic topic) const override { return Explanations::needs(topic); }

  void on_event(const TraceEvent& event) override {
    explanations_->follow(event);
    ReportChecker::on_event(event);
  }

 private:
  void judge(const Report& report) override {
    if (!reports_a_state(report)) return;
    evaluated();
    const Partition partition = partition_of(report.event.node);
    if (order().hash(report.epoch, partition) == report.hash) return;
    Explanation why = explanations_->why_state(report);
    violate(report.event, std::move(why.message), std::move(why.facts), std::move(why.contrast));
  }

  ExplanationsPtr explanations_;
};

}  // namespace

std::unique_ptr<Checker> make_equal_states(ReportsPtr reports, ExplanationsPtr explanations) {
  return std::make_unique<EqualStates>(std::move(reports), std::move(explanations));
}
std::unique_ptr<Checker> make_serial_oracle(ReportsPtr reports, ExplanationsPtr explanations) {
  return std::make_unique<SerialOracle>(std::move(reports), std::move(explanations));
}

}  // namespace seedbed::calvin
