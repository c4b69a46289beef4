#include "sim/explore/explorers/risk_survey.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include "sim/explore/explorers/aimed_cuts.h"
#include "sim/history/history.pb.h"
#include "sim/history/operation.h"
#include "sim/run/plan/phases.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/world/connection.pb.h"

namespace seedbed {
namespace {

constexpr size_t kMomentsOfGroup = 8;
constexpr size_t kMaxRiskyMoments = 96;

// A shorter value would occur by chance. Of a long one, a history keeps only the beginning.
bool holds_value(const guest::UnsyncedChange& change, std::string_view value) {
  constexpr size_t kMinBytes = 4;
  constexpr size_t kComparedBytes = 12;
  return value.size() >= kMinBytes &&
         change.bytes.find(value.substr(0, kComparedBytes)) != std::string::npos;
}

}  // namespace

RiskSurvey::RiskSurvey(Scenario resolved) : scenario_(std::move(resolved)) {
  callers_.unsynced.emplace();
  own_inputs(scenario_).disk_callers = &callers_;
  if (!counts_from_setup(scenario_.data)) origin_.emplace();
}

EventKinds RiskSurvey::interests() const {
  using enum EventKind;
  return EventKinds(kChoice, kDiskSubmit, kSend, kInvoke, kReturn);
}

void RiskSurvey::on_event(const TraceEvent& event) {
  if (!origin_) origin_ = origin_in(event);
  if (event.kind == EventKind::kDiskSubmit) stacks_[{event.node, event.id}] = callers_.take().stack;
  if (event.kind == EventKind::kSend) note_send(event);
  if (event.kind == EventKind::kInvoke) {
    const auto& operation = dynamic_cast<const history::Operation&>(*event.payload);
    open_[event.id] = {event.time, operation.key(), operation.argument()};
    last_answers_.try_emplace(event.node);
  } else if (event.kind == EventKind::kReturn) {
    const auto open = open_.extract(event.id);
    if (open && event.value == static_cast<uint64_t>(Outcome::kOk))
      note_success(event, open.mapped());
  }
}

// Of the packets to a client, the last one before its operation ends is the answer. For a peer, it
// is taken to be the first one after a change.
void RiskSurvey::note_send(const TraceEvent& event) {
  const auto* const segment = dynamic_cast<const connection::Segment*>(event.payload);
  Answer answer{event.node, event.time, std::exchange(*callers_.unsynced, {})};
  if (role(event.node).client() || (segment != nullptr && segment->payload().empty())) return;
  if (const auto client = last_answers_.find(event.peer); client != last_answers_.end()) {
    client->second = std::move(answer);
    return;
  }
  const Time previous = std::exchange(last_sent_[{event.node, event.peer}], event.time);
  for (const guest::UnsyncedChange& change : answer.unsynced) {
    if (change.made <= previous) continue;
    explore::RiskyMoment moment;
    for (const auto& [id, operation] : open_) {
      if (holds_value(change, operation.value)) moment.set_key(operation.key);
    }
    const Tie tie = moment.has_key() ? Tie::kMadeForRequest : Tie::kPrecedes;
    add(group_of(tie, event.node, change, role(event.peer).name()), event.node, event.time, moment);
  }
}

void RiskSurvey::note_success(const TraceEvent& event, const OpenOperation& operation) {
  const Answer& answer = last_answers_[event.node];
  if (answer.sent < operation.invoked) return;
  const bool is_read = event.name == kRead || event.name == kGet;
  for (const guest::UnsyncedChange& change : answer.unsynced) {
    const Tie tie = is_read || change.made < operation.invoked ? Tie::kPrecedes
                    : holds_value(change, operation.value)     ? Tie::kHoldsValue
                                                               : Tie::kMadeForRequest;
    explore::RiskyMoment moment;
    moment.set_answers_client(true);
    moment.set_is_urgent(tie == Tie::kHoldsValue);
    moment.set_key(operation.key);
    add(group_of(tie, answer.server, change, std::string(event.name)), answer.server, answer.sent,
        moment);
  }
}

RiskSurvey::Group RiskSurvey::group_of(Tie tie, NodeId server, const guest::UnsyncedChange& change,
                                       std::string asker) {
  std::string path = change.path;
  std::erase_if(path, [](unsigned char c) { return std::isxdigit(c) != 0; });
  return {tie, role(server).name(), std::move(path), stacks_[{change.disk, change.operation}],
          std::move(asker)};
}

void RiskSurvey::add(const Group& group, NodeId server, Time time, explore::RiskyMoment moment) {
  if (!origin_) return;
  const Duration since_origin = time - kStart - *origin_;
  moment.set_time_ns(since_origin.count());
  moment.set_server(number(server));
  if (since_origin <= faults_begin(scenario_.data) ||
      since_origin + 1ms >= faults_end(scenario_.data) ||
      dose_for(moment, scenario_.data) == nullptr)
    return;
  std::vector<explore::RiskyMoment>& moments = groups_[group];
  if (moments.empty() || moments.back().time_ns() != moment.time_ns())
    moments.push_back(std::move(moment));
}

const run::Role& RiskSurvey::role(NodeId node) const {
  const run::Role* const found = role_of(scenario_.data, node);
  return found == nullptr ? run::Role::default_instance() : *found;
}

// A group with a stronger tie has its turn three times as often.
std::vector<explore::RiskyMoment> RiskSurvey::moments() const {
  std::multimap<size_t, const explore::RiskyMoment*> by_turn;
  for (const auto& [group, moments] : groups_) {
    const Tie tie = std::get<Tie>(group);
    const size_t period = tie == Tie::kHoldsValue ? 1 : tie == Tie::kMadeForRequest ? 3 : 9;
    const size_t sample = std::min(moments.size(), kMomentsOfGroup);
    for (size_t i = 0; i < sample; ++i)
      by_turn.emplace((i + 1) * period, &moments[i * moments.size() / sample]);
  }
  std::vector<explore::RiskyMoment> ordered;
  std::set<int64_t> times;
  for (const auto& [turn, moment] : by_turn) {
    if (ordered.size() < kMaxRiskyMoments && times.insert(moment->time_ns()).second)
      ordered.push_back(*moment);
  }
  return ordered;
}

}  // namespace seedbed
