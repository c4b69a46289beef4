#include "sim/play/played_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/hash.h"
#include "sim/explore/record.h"
#include "sim/report/run_input.h"
#include "sim/run/plan/phases.h"
#include "sim/run/plan/requests.h"
#include "sim/trace/reader.h"

namespace seedbed::play {
namespace {

uint64_t hash_of_event(const TraceEvent& event, std::string_view payload) {
  uint64_t hash = 0;
  for (const uint64_t part :
       {uint64_t{number(event.cause)}, static_cast<uint64_t>(nanoseconds(event.time)),
        static_cast<uint64_t>(event.kind), uint64_t{number(event.node)},
        uint64_t{number(event.peer)}, event.id, event.value, quick_hash(event.name),
        quick_hash(event.bytes), quick_hash(payload)})
    hash = mix(hash, part);
  return hash;
}

// A client that is lost for good leaves its later requests unmade.
void remove_stale_requests(run::Script& script, const std::vector<std::string>& stale) {
  const auto is_stale = [&](const run::Request& line) {
    return std::ranges::count(stale, in_words(line)) > 0;
  };
  auto& lines = *script.mutable_request();
  lines.erase(std::remove_if(lines.begin(), lines.end(), is_stale), lines.end());
}

}  // namespace

const StoredEvent* first_event_about(const ReportInput& run, EventKind kind, uint64_t id) {
  for (const StoredEvent& event : run.events) {
    if (event.kind == kind && event.id == id) return &event;
  }
  return nullptr;
}

PlayedRun::PlayedRun(Runner& runner, Reproducer wanted, const Host& host)
    : wanted_(std::move(wanted)),
      recorded_(wanted_),
      log_(*wanted_.scenario.protocol),
      accounts_(wanted_) {
  result_ = record_run(runner, wanted_.scenario, wanted_.seed, {.revision = host.revision},
                       [this](std::string_view bytes) { trace_ += bytes; },
                       {.script = &wanted_.script, .log_choices = true});
  recorded_.script = runner.script();
  remove_stale_requests(recorded_.script, std::exchange(result_.stale, {}));
  note_result(recorded_, result_, host.revision);
  read_trace();
  if (result_.verdict == Verdict::kLiveness &&
      std::ranges::count(log_.events(), EventKind::kCut, &StoredEvent::kind) > 0) {
    result_.warnings.emplace_back(
        "Some links never heal. The checks may ask for progress that is impossible without them, "
        "so this need not be a bug.");
  }
  input_ = std::make_unique<ReportInput>(
      input_of_run(recorded_.scenario, result_, log_.events(), &recorded_.script));
  input_->revision = host.revision;
  input_->program = host.program;
  input_->reproduce = fmt::format("{} replay {}", host.program, kSavedReproducer);
  input_->next = {{fmt::format("{} shrink {}", host.program, kSavedReproducer),
                   "after you have saved the reproducer"}};
  for (const StoredEvent& event : log_.events()) {
    if (event.kind == EventKind::kSend) sends_[scope_of(event)].push_back(&event);
  }
}

void PlayedRun::read_trace() {
  TraceReader reader(trace_, "the trace of the run");
  for (TraceEvent event; reader.next(&event);) {
    log_.on_event(event);
    accounts_.on_event(event);
    steps_.push_back({.hash = hash_of_event(event, reader.payload_bytes()),
                      .time = event.time,
                      .id = event.id,
                      .node = event.node,
                      .kind = event.kind});
    CHECK(event.index == last_event());
  }
}

Time PlayedRun::end_of_faults() const { return kStart + faults_end(wanted_.scenario.data); }

EventIndex PlayedRun::last_common_event(const PlayedRun& other) const {
  const auto parting = std::ranges::mismatch(steps_, other.steps_, {}, &Step::hash, &Step::hash);
  return EventIndex{static_cast<uint64_t>(parting.in1 - steps_.begin())};
}

Time PlayedRun::time_after(EventIndex event) const {
  return event < last_event() ? steps_[number(event)].time : kNever;
}

EventIndex PlayedRun::last_event_before(Time time) const {
  const auto later = std::ranges::lower_bound(steps_, time, {}, &Step::time);
  return EventIndex{static_cast<uint64_t>(later - steps_.begin())};
}

std::set<uint64_t> PlayedRun::messages_in_flight(EventIndex event) const {
  std::set<uint64_t> messages;
  uint64_t last_sent = 0;
  for (size_t i = 0; i < steps_.size(); ++i) {
    const Step& step = steps_[i];
    const bool arrives = step.kind == EventKind::kReceive || step.kind == EventKind::kDrop;
    if (EventIndex{i + 1} >= event) {
      if (arrives && step.id <= last_sent) messages.insert(step.id);  // it may be a duplicate
    } else if (arrives) {
      messages.erase(step.id);
    } else if (step.kind == EventKind::kSend) {
      last_sent = step.id;
      messages.insert(step.id);
    }
  }
  return messages;
}

std::string PlayedRun::scope_of(const StoredEvent& send) const {
  const std::vector<std::string>& names = input_->node_names;
  return fmt::format("{}->{} {}", names.at(number(send.node)), names.at(number(send.peer)),
                     send.name);
}

MessageKey PlayedRun::key_of(const StoredEvent& send) const {
  MessageKey key{.scope = scope_of(send)};
  const std::vector<const StoredEvent*>& sends = sends_.at(key.scope);
  key.ordinal = std::ranges::find(sends, &send) - sends.begin() + 1;
  return key;
}

const StoredEvent* PlayedRun::send_of(const MessageKey& key) const {
  const auto found = sends_.find(key.scope);
  if (found == sends_.end() || key.ordinal == 0 || key.ordinal > found->second.size())
    return nullptr;
  return found->second[static_cast<size_t>(key.ordinal - 1)];
}

std::vector<uint64_t> PlayedRun::disk_operations(NodeId node, Time time) const {
  std::vector<uint64_t> operations;
  for (const Step& step : steps_) {
    if (step.time >= time) break;
    if (step.node != node) continue;
    if (step.kind == EventKind::kStart) operations.clear();
    if (step.kind == EventKind::kDiskSubmit) operations.push_back(step.id);
  }
  return operations;
}

}  // namespace seedbed::play
