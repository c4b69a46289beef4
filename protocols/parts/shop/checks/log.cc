// The checks of the saga log.
#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "protocols/parts/services/services.pb.h"
#include "protocols/parts/shop/checks/course.h"
#include "protocols/parts/shop/checks/invariants.h"
#include "sim/check/payload.h"
#include "sim/check/replicas/work_meter.h"
#include "sim/core/hash_map.h"
#include "sim/core/limits.h"

namespace seedbed::saga {
namespace {

bool of_a_step(Kind kind) {
  return kind != Kind::kStart && kind != Kind::kTurn && kind != Kind::kEnd &&
         kind != Kind::kTakeOver;
}

std::string in_words(const Record& record, const std::string& step) {
  const std::string why = record.text.empty() ? "" : fmt::format(" ({})", record.text);
  switch (record.kind) {
    case Kind::kStart: return to_string(record.saga) + " begins";
    case Kind::kStepStart: return step + " begins";
    case Kind::kStepDone: return step + " is done";
    case Kind::kStepFail: return step + " is refused" + why;
    case Kind::kTurn: return "the saga is aborted" + why;
    case Kind::kCompStart: return "compensation of " + step + " begins";
    case Kind::kCompDone: return step + " is compensated";
    case Kind::kEscalate: return "an operator is called for " + step;
    case Kind::kWriteOff: return step + " is written off";
    case Kind::kEnd: return to_string(record.saga) + " ends";
    default: return std::string(to_string(record.kind));
  }
}

// Returns the last few records of `saga` before the log index `until`, as facts for a report.
std::vector<Fact> story_of(const ShopDisks& disks, const Course& course, const SagaId& saga,
                           size_t until) {
  constexpr size_t kMostShown = 8;
  std::vector<Fact> story;
  for (size_t i = 0; i < until; ++i) {
    const auto& [record, moment] = disks.log()[i];
    if (record.saga != saga || record.kind == Kind::kTakeOver) continue;
    const auto& steps = course.steps();
    const bool known = of_a_step(record.kind) && record.step < steps.size();
    story.push_back(fact(moment, in_words(record, known ? steps[record.step].name : "")));
  }
  if (story.size() > kMostShown) story.erase(story.begin(), story.end() - kMostShown);
  return story;
}

class LogChecker final : public Checker {
 public:
  LogChecker(std::string name, DisksPtr disks, Complaint complaint, const char* due)
      : Checker(std::move(name)), disks_(std::move(disks)), complaint_(complaint), due_(due) {
    disks_->ask(complaint);
  }
  EventKinds interests() const override { return ShopDisks::interests(); }
  void on_event(const TraceEvent& event) override {
    disks_->follow(event);
    evaluated(disks_->log().size() - std::exchange(records_, disks_->log().size()));
    for (; objections_ < disks_->objections().size(); ++objections_) {
      const Objection& objection = disks_->objections()[objections_];
      if (objection.by == complaint_ && !violated()) report(event, objection);
    }
  }

 private:
  [[gnu::cold, gnu::noinline]] void report(const TraceEvent& event, const Objection& objection) {
    const Logged& logged = disks_->log()[objection.record];
    const Record& record = logged.record;
    const Course& course = *disks_->courses().find(record.saga);
    const auto& steps = course.steps();
    const bool known = of_a_step(record.kind) && record.step < steps.size();
    const std::string deed = in_words(record, known ? steps[record.step].name : "");
    std::vector<Fact> facts = story_of(*disks_, course, record.saga, objection.record);
    facts.push_back(fact(logged.moment, deed));
    violate(event, fmt::format("{}: {}, but {}", to_string(record.saga), deed, objection.text),
            std::move(facts),
            {.actual = fmt::format("the log of {} says: {}", to_string(record.saga), deed),
             .expected = due_,
             .keys = {to_string(record.saga)}});
  }

  DisksPtr disks_;
  Complaint complaint_;
  const char* due_;
  size_t records_ = 0;     // cursor in log()
  size_t objections_ = 0;  // cursor in objections()
};

std::string complain_if(bool illegal, const char* why) { return illegal ? why : std::string(); }

std::string why_not_end(const Course& course) {
  for (uint32_t step = 0; step < course.steps().size(); ++step) {
    const std::string& name = course.steps()[step].name;
    if (!course.turned && !course.is_done(step)) return name + " is not done";
    if (course.turned && course.may_stand(step)) return name + " was started and never compensated";
  }
  return {};
}

std::string what_is_open(const Course& course) {
  for (uint32_t step = 0; step < course.steps().size(); ++step) {
    const std::string& name = course.steps()[step].name;
    if (course.is(step, Kind::kCompStart))
      return "the compensation of " + name + " began, and never ended";
    if (course.turned || course.is_done(step)) continue;
    return name + (course.has(step) ? " began, and never ended" : " is next, and never began");
  }
  const std::string left = why_not_end(course);
  return left.empty() ? "nothing is left to do, but no end was logged"
                      : "it was aborted, and " + left;
}

std::string why_not_begin(const Course& course, uint32_t step) {
  if (course.has(step)) return "it had begun before";
  for (const uint32_t earlier : course.steps()[step].after) {
    if (!course.is_done(earlier)) return course.steps()[earlier].name + " is not done";
  }
  return {};
}

std::string steps_in_order(const Course& course, const Record& record) {
  return record.kind == Kind::kStepStart ? why_not_begin(course, record.step) : std::string();
}

std::string turns_first(const Course& course, const Record& record) {
  return complain_if(record.kind == Kind::kCompStart && !course.turned, "no step was refused");
}

std::string why_not_escalate(const Course& course, uint32_t step) {
  if (!course.is_pending(step)) return "it is not pending";
  if (course.is_escalated(step)) return "it was escalated before";
  const bool must_succeed = course.turned || course.steps()[step].kind == StepKind::kRetriable;
  return must_succeed ? "" : "the saga can still be aborted instead";
}

std::string same_next_step(const Course& course, const Record& record) {
  const uint32_t step = record.step;
  if (of_a_step(record.kind) && step >= course.steps().size()) return "there is no such step";
  switch (record.kind) {
    case Kind::kStart: return "it had begun before";
    case Kind::kTurn: return course.turned ? "it was aborted before" : "";
    case Kind::kEnd: return why_not_end(course);
    case Kind::kStepStart: return why_not_begin(course, step);
    case Kind::kStepDone:
    case Kind::kStepFail:
      return complain_if(!course.is(step, Kind::kStepStart) || course.turned, "it is not pending");
    case Kind::kCompStart:
      if (!course.turned) return "the log does not say that the saga was aborted";
      return course.is(step, Kind::kStepStart) || course.is_done(step) ? "" : "it is not in effect";
    case Kind::kCompDone:
      return course.is(step, Kind::kCompStart) ? "" : "its compensation was not requested";
    case Kind::kEscalate: return why_not_escalate(course, step);
    case Kind::kWriteOff:
      if (!course.is_escalated(step)) return "it was never escalated to an operator";
      return course.is_pending(step) ? "" : "it is not pending";
    default: return {};
  }
}

bool at_pivot(const Course& course) {
  for (uint32_t step = 0; step < course.steps().size(); ++step) {
    const bool pivot = course.steps()[step].kind == StepKind::kPivot;
    if (pivot && course.is(step, Kind::kStepStart)) return true;
  }
  return false;
}

std::string no_way_back(const Course& course, const Record& record) {
  if (record.kind == Kind::kTurn && at_pivot(course)) return "its pivot may have succeeded";
  const bool turns = record.kind == Kind::kTurn || record.kind == Kind::kStepFail ||
                     record.kind == Kind::kCompStart;
  return complain_if(turns && course.past_pivot(), "it has passed its pivot");
}

std::string no_way_forward(const Course& course, const Record& record) {
  return complain_if(record.kind == Kind::kStepStart && course.turned, "it was aborted");
}

std::string reverse_order(const Course& course, const Record& record) {
  if (record.kind != Kind::kCompStart) return {};
  if (record.step >= course.steps().size()) return {};
  // A bit for the step and for each that depends on it, independently of Definition::waits_for().
  uint64_t dependents = uint64_t{1} << record.step;
  for (uint32_t later = record.step + 1; later < course.steps().size(); ++later) {
    for (const uint32_t earlier : course.steps()[later].after) {
      dependents |= (dependents >> earlier & 1) << later;
    }
    if ((dependents >> later & 1) == 0 || !course.may_stand(later)) continue;
    return course.steps()[later].name + " came after it, and is not compensated yet";
  }
  return {};
}

std::string end_stays(const Course& course, const Record& /*record*/) {
  return complain_if(course.ended, "it had ended");
}

class AllEnd final : public Checker, public WorkMeter {
 public:
  AllEnd(DisksPtr disks, Duration bound)
      : Checker("AllEnd"), disks_(std::move(disks)), bound_(bound) {}
  EventKinds interests() const override {
    return ShopDisks::interests()
        .with(EventKind::kHeal)
        .with(EventKind::kOutside)
        .with(EventKind::kSend)
        .with(EventKind::kEnd);
  }
  bool needs(Topic topic) const override {
    return topic.kind == EventKind::kProbe || is_about<services::wire::Perform::Request>(topic);
  }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kSend) {
      const auto* request = healed_ ? payload_as<services::wire::Perform::Request>(event) : nullptr;
      if (request != nullptr) requested_[request->work()] = event.time;
      return;
    }
    disks_->follow(event);
    if (event.kind == EventKind::kHeal) healed_ = event.time;
    if (event.kind == EventKind::kOutside && event.name != "cut off") stopped_.insert(event.node);
    if (event.kind == EventKind::kOutside && !disks_->service_at(event.node).empty())
      service_lost_ = true;
    if (event.kind != EventKind::kEnd) return;
    end_ = moment_of(event);
    completed_ = event.value == static_cast<uint64_t>(RunEnd::kCompleted);
  }
  bool has_settled() const override {
    return healed_ && std::ranges::all_of(disks_->courses().all(), [&](const auto* one) {
             return one->second.ended || disks_->waits_for_operator(one->first);
           });
  }
  // Without one of its services, a saga may stay open for good.
  WorkLeft work_left() const override {
    WorkLeft left{.unit = "open sagas"};
    if (service_lost_ || !disks_->places().complete) return left;
    left.amount = std::ranges::count_if(disks_->courses().all(), [&](const auto* one) {
      return !one->second.ended && !disks_->waits_for_operator(one->first);
    });
    if (left.amount == 0) return left;
    left.steps_done = std::ranges::count_if(disks_->log(), [](const auto& logged) {
      return logged.record.kind == Kind::kStepDone || logged.record.kind == Kind::kCompDone;
    });
    return left;
  }
  void finish() override {
    const Courses& courses = disks_->courses();
    evaluated(courses.size());
    if (!healed_ || !disks_->places().complete) return;
    if (service_lost_ && may_lack_the_log()) return;
    const bool may_be_delayed = service_lost_ || (completed_ && works_off_a_backlog());
    for (const auto* one : courses.all()) {
      const auto& [id, course] = *one;
      if (course.ended || disks_->waits_for_operator(id)) continue;
      if (end_.time < std::max(*healed_, course.begun.time) + bound_) continue;
      if (may_be_delayed && is_worked_on(id, course)) continue;
      if (waits_in_stopped_service(id, course)) continue;
      conclude(CheckStatus::kLiveness,
               fmt::format("{} has not ended, long after all faults", to_string(id)),
               story_of(*disks_, course, id, disks_->log().size()), end_.event,
               {.actual = fmt::format("{} is still open: {}", to_string(id), what_is_open(course)),
                .expected = fmt::format("completed or compensated within {} ms after the faults",
                                        bound_ / 1ms),
                .keys = {to_string(id)}});
      return;
    }
  }

 private:
  // Every saga depends on the orchestrator or the bus, or on a majority of the orchestrators.
  bool may_lack_the_log() const {
    const std::vector<NodeId>& orchestrators = disks_->places().orchestrators;
    return orchestrators.size() > 1 || stopped_.contains(orchestrators.front());
  }

  // True if a service has stored an event of the saga, and has stopped before finishing its step.
  // The event was acknowledged, so nothing is retried or queued.
  bool waits_in_stopped_service(const SagaId& id, const Course& course) const {
    for (uint32_t step = 0; step < course.steps().size(); ++step) {
      const std::string& service = course.steps()[step].service;
      const auto place = disks_->places().services.find(service);
      if (place == disks_->places().services.end() || !stopped_.contains(place->second)) continue;
      const bool finished = course.is(step, Kind::kStepFail) || course.is(step, Kind::kCompDone) ||
                            (course.is_done(step) && course.past_pivot());
      const auto events = disks_->store(service).heard().starting_with(to_string(id) + "/");
      if (!finished && events.begin() != events.end()) return true;
    }
    return false;
  }

  // A backlog, a lost link or a stopped service delays only a saga whose own requests or events are
  // under way.
  bool is_worked_on(const SagaId& id, const Course& course) const {
    constexpr Duration kSeveralRetries = 1s;
    const Time since = end_.time - std::max(bound_, kSeveralRetries);
    const auto* requested = requested_.find(to_string(id));
    return std::max(*healed_, course.last.time) > since ||
           (requested != nullptr && requested->second > since) || disks_->is_queued(id, since);
  }

  // True if steps still ended just before the run did. Each step ends once, so this cannot last.
  bool works_off_a_backlog() const {
    const auto& log = disks_->log();
    const Time recently = end_.time - bound_ / 5;
    for (auto last = log.rbegin(); last != log.rend() && last->moment.time > recently; ++last) {
      const Kind kind = last->record.kind;
      if (kind == Kind::kStepDone || kind == Kind::kCompDone || kind == Kind::kEnd) return true;
    }
    return false;
  }

  DisksPtr disks_;
  Duration bound_;
  std::optional<Time> healed_;
  // A service is down permanently, or no majority of the orchestrators can reach it any more.
  bool service_lost_ = false;
  std::set<NodeId> stopped_;  // servers that healing has left out, and not merely cut off
  HashMap<std::string, Time> requested_;  // the last request for each saga after healing
  Moment end_{.event = kNoEvent};
  bool completed_ = false;  // all clients have finished
};

}  // namespace

std::unique_ptr<Checker> make_same_next_step(DisksPtr disks) {
  return std::make_unique<LogChecker>(
      "SameNextStep", std::move(disks), same_next_step,
      "the step that follows from all earlier records of this saga");
}
std::unique_ptr<Checker> make_steps_in_order(DisksPtr disks) {
  return std::make_unique<LogChecker>(
      "StepsInOrder", std::move(disks), steps_in_order,
      "a step starts once, after its dependencies, and never after its own compensation");
}
std::unique_ptr<Checker> make_turns_first(DisksPtr disks) {
  return std::make_unique<LogChecker>("TurnsFirst", std::move(disks), turns_first,
                                      "no compensation until a step has been refused");
}
std::unique_ptr<Checker> make_no_way_back(DisksPtr disks) {
  return std::make_unique<LogChecker>("NoWayBack", std::move(disks), no_way_back,
                                      "from its pivot on a saga only retries, until it completes");
}
std::unique_ptr<Checker> make_no_way_forward(DisksPtr disks) {
  return std::make_unique<LogChecker>("NoWayForward", std::move(disks), no_way_forward,
                                      "no new step once the saga is aborted");
}
std::unique_ptr<Checker> make_reverse_order(DisksPtr disks) {
  return std::make_unique<LogChecker>(
      "ReverseOrder", std::move(disks), reverse_order,
      "compensation from the last step to the first, each after the later one is confirmed");
}
std::unique_ptr<Checker> make_end_stays(DisksPtr disks) {
  return std::make_unique<LogChecker>("EndStays", std::move(disks), end_stays,
                                      "no record after the end");
}
std::unique_ptr<Checker> make_all_end(DisksPtr disks) {
  return make_all_end_within(std::move(disks), Duration::zero());
}

std::unique_ptr<Checker> make_all_end_within(DisksPtr disks, Duration bound) {
  return std::make_unique<AllEnd>(std::move(disks), bound);
}
std::unique_ptr<Checker> make_checkpoint_ok(DisksPtr disks) {
  return std::make_unique<storage::CheckpointOk<ShopDisks>>(
      std::move(disks), [](const ShopDisks& view) { return view.log().size(); });
}

}  // namespace seedbed::saga
