#include "sim/programs/requests/search/experiment.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/programs/requests/records.h"
#include "sim/programs/requests/slots.h"
#include "sim/programs/requests/trial_words.h"

namespace seedbed::examples {
namespace {

// A thread passes thousands of places in a request, so the trials take a sample of them.
constexpr uint32_t kMaxStallPoints = 100;
// A held request waits for twice the time of a whole one, and for this much background work.
constexpr uint32_t kExtraHoldMs = 100;
// A service that was killed starts again within a second, and may begin with a pause.
constexpr uint32_t kTimeToResumeMs = 3'000;
// A longer hold could outlast a worker's lease.
constexpr uint32_t kMaxHoldOfWorkMs = 4'000;
// More than the default size of the usual pools.
constexpr uint32_t kCopiesInCrowd = 40;
constexpr uint32_t kMeetingMs = 500;

// So many of the points from 1 to `count`, evenly spread.
std::vector<uint32_t> points_among(uint32_t count, uint32_t limit = UINT32_MAX) {
  std::vector<uint32_t> points;
  for (uint64_t i = 1, tried = std::min(count, limit); i <= tried; ++i)
    points.push_back(static_cast<uint32_t>(i * count / tried));
  return points;
}

}  // namespace

bool Experiment::overlap() {
  const Order all = judge_.all_in_order();
  const TrialResult& whole = serial(all);
  if (!whole.is_finished() || state_.is_accepted(base_)) return false;
  Trial trial = base_;
  trial.set_way(Trial::HOLD);
  trial.set_hold_ms(2 * whole.longest_ms() + kExtraHoldMs);
  if (fails_at_any(trial, points_among(whole.message_size()))) return true;
  if (holds_until_polled(trial, points_among(whole.message_size()))) return true;
  if (all.size() == 1) return false;
  if (!whole.message().empty() && fails_at_any(trial, {0})) return true;
  trial.set_way(Trial::AT_ONCE);
  if (judge_.fails(trial) || overlap_work()) return true;
  trial.set_way(Trial::STALL);
  return whole.message().empty() && fails_at_any(trial, begin_stalls());
}

// A hold that makes the request time out is halved, since the request is then another one.
bool Experiment::holds_until_polled(Trial trial, const std::vector<uint32_t>& points) {
  const uint32_t shortest_ms = trial.hold_ms();
  uint32_t polling_ms = points.empty() ? 0 : judge_.work().polling_period_ms();
  const auto waits_for_reply = [&] {
    const TrialResult& result = judge_.run(trial);
    const auto& answers = result.outcome().answer();
    const auto own = std::ranges::find(answers, 0U, &Answer::request);
    return own != answers.end() && own->status() > 0 && own->status() < 500 &&
           result.longest_ms() >= trial.hold_ms();
  };
  return std::ranges::any_of(points, [&](uint32_t point) {
    trial.set_point(point);
    for (; polling_ms > kExtraHoldMs; polling_ms /= 2) {
      trial.set_hold_ms(shortest_ms + polling_ms);
      if (!judge_.run(trial).has_struck()) return false;
      if (waits_for_reply()) return judge_.fails(trial);
    }
    return false;
  });
}

// While one worker, or one of its threads, is held in the work of A, another does that of B.
bool Experiment::overlap_work() {
  if (judge_.work().exchanges().empty()) return false;
  // Replicas that poll in step overlap in the serial trials too.
  if (compare_with_single_workers()) return true;
  const RequestWork first = judge_.work_of({0});
  Trial trial = base_;
  trial.set_way(Trial::HOLD_WORK);
  // The second request may pass a relay and then a worker.
  trial.set_hold_ms(2 * serial({0}).longest_ms() + kExtraHoldMs +
                    std::min(2 * first.polling_period_ms(), kMaxHoldOfWorkMs));
  trial.set_wait_ms(wait_for_resumed_work());
  first.describe_in(trial);
  return fails_at_any(trial, first.points());
}

uint32_t Experiment::wait_for_resumed_work() const {
  return std::max(base_.wait_ms(),
                  std::min(2 * base_.wait_ms() + kTimeToResumeMs, state_.long_wait_ms()));
}

// Copies can exhaust a pool only if each takes a second connection to a peer while it holds one.
bool Experiment::crowd() {
  const auto& messages = serial({0}).message();
  Trial trial = base_;
  trial.set_way(Trial::CROWD);
  trial.set_point(kCopiesInCrowd);
  trial.set_hold_ms(kMeetingMs + 2 * serial({0}).longest_ms());
  trial.clear_read();
  trial.clear_wait_ms();
  // It is still held if the request uses it again afterwards.
  for (int i = 1; i < messages.size(); ++i) {
    const Message& held = messages[i - 1];
    const auto uses = [&](int begin, int end, const Message& one) {
      return std::ranges::count(messages.begin() + begin, messages.begin() + end, one.connection(),
                                &Message::connection) > 0;
    };
    if (held.peer() != messages[i].peer() || uses(0, i, messages[i]) ||
        !uses(i, messages.size(), held))
      continue;
    if (state_.is_accepted(trial)) return false;
    *trial.add_work() = exchange_of(held);
    judge_.count(trial, serial({0}));
    if (!judge_.run(trial).has_standstill()) return false;
    if (!state_.is_known(trial, {})) state_.report(trial, {});
    return true;
  }
  return false;
}

std::optional<Trial> Experiment::with_scheduled_jobs() {
  Trial day = base_;
  day.clear_read();
  const TrialResult& now = judge_.run(day);
  if (!now.is_finished()) return std::nullopt;
  day.set_days(1);
  judge_.work().describe_in(day);
  const TrialResult& later = judge_.run(day);
  if (!later.is_finished()) return std::nullopt;
  *day.add_allowed() = allowed_of({0}, now);
  if (std::ranges::none_of(later.exchange(), &Exchange::is_scheduled) ||
      !mismatch_of(day, later.outcome(), state_.masks))
    return std::nullopt;
  day.clear_allowed();
  day.set_days(2);  // the second makes up for a job that was cut short
  return day;
}

// For a request that sends no message, since its service keeps its state in memory or in files.
std::vector<uint32_t> Experiment::begin_stalls() {
  judge_.begin_stalls();
  Trial counting = judge_.serial_trial({0});
  counting.set_way(Trial::STALL);
  const uint32_t places = judge_.run(counting).places();
  if (places > kMaxStallPoints) {
    state_.note_limit(fmt::format("{} has {} places for a stall, of which {} were tried",
                                  base_.tested(0).name(), places, kMaxStallPoints));
  }
  return points_among(places, kMaxStallPoints);
}

bool Experiment::fails_at_any(Trial trial, const std::vector<uint32_t>& points) {
  return std::ranges::any_of(points, [&](uint32_t point) {
    trial.set_point(point);
    return judge_.fails(trial);
  });
}

bool Experiment::cut() {
  const TrialResult& whole = serial({0});
  const bool has_rows =
      std::ranges::count(whole.outcome().record(), Record::ROW, &Record::source) > 0;
  Trial trial = base_;
  trial.set_way(Trial::DISCONNECT);
  trial.set_repeats(true);
  // A kill would take all of a state in memory.
  if (!whole.is_finished() || (whole.message().empty() && !has_rows) || state_.is_accepted(trial))
    return false;
  state_.summary.set_cut_requests(state_.summary.cut_requests() + 1);
  const bool has_known_effects = std::ranges::all_of(whole.message(), &Message::has_known_effect);
  const bool has_messages = !whole.message().empty();
  const std::vector<uint32_t> points =
      has_messages ? points_among(whole.message_size()) : begin_stalls();
  if (has_messages && fails_at_any(trial, points)) return true;
  trial.set_way(has_messages ? Trial::KILL : Trial::KILL_IN_STALL);
  trial.set_hold_ms(kExtraHoldMs);
  return std::ranges::any_of(points, [&](uint32_t point) {
    trial.set_point(point);
    return !(has_known_effects && kill_leaves_all_or_nothing(trial)) && judge_.fails(trial);
  });
}

bool Experiment::cut_work() {
  Trial trial = base_;
  trial.set_way(Trial::DISCONNECT_WORK);
  if (!serial({0}).is_finished() || judge_.work().exchanges().empty() || state_.is_accepted(trial))
    return false;
  trial.set_repeats(true);
  if (trial.days() == 0) trial.set_wait_ms(wait_for_resumed_work());
  judge_.work().describe_in(trial);
  for (const Trial::Way way : {Trial::DISCONNECT_WORK, Trial::KILL_WORK}) {
    trial.set_way(way);
    if (fails_at_any(trial,
                     trial.days() > 0 ? judge_.work().scheduled_points() : judge_.work().points()))
      return true;
  }
  for (const Exchange& exchange : judge_.work().exchanges()) {
    if (std::ranges::count(state_.summary.service(), exchange.role(), &ServiceCuts::role) > 0)
      continue;
    state_.add_gap({.kind = Gap::Kind::kUncutService,
                    .subject = exchange.role(),
                    .cause = fmt::format("{} works after {}, but no trial has cut that work",
                                         exchange.role(), subject_of(trial)),
                    .remedy = "Test it in a run under faults"});
  }
  return false;
}

bool Experiment::repeat() {
  Trial trial = base_;
  trial.set_way(Trial::TWICE);
  return serial({0}).is_finished() && !state_.is_accepted(trial) && judge_.fails(trial);
}

// What differs between replicas without the request, such as a host name, is masked only here.
bool Experiment::read_other_replicas() {
  Trial trial = base_;
  trial.set_way(Trial::OTHER_REPLICA);
  uint32_t replicas = 1;
  for (const Request& read : base_.read())
    replicas = std::max(replicas, state_.replicas_of(read.role()));
  if (replicas == 1 || !serial({0}).is_finished() || state_.is_accepted(trial)) return false;
  const Masks usual = state_.masks;
  bool has_failed = false;
  for (uint32_t replica = 1; replica < replicas && !has_failed; ++replica) {
    trial.set_point(replica);
    Trial without_request = trial;
    without_request.clear_tested();
    state_.masks.learn(serial({}).outcome(), judge_.run(without_request).outcome());
    has_failed = judge_.fails(trial);
  }
  state_.masks = usual;
  return has_failed;
}

// Each replica may leave rows of its own, such as a heartbeat. They differ without the request too.
bool Experiment::compare_with_single_workers() {
  const Order all = judge_.all_in_order();
  Trial trial = base_;
  trial.set_way(Trial::SCALED);
  if (!serial(all).is_finished()) return false;
  std::set<std::string> scaled;
  for (const Exchange& exchange : judge_.work().exchanges()) {
    if (state_.replicas_of(exchange.role()) > 1) scaled.insert(exchange.role());
  }
  if (scaled.empty() || state_.is_accepted(trial)) return false;
  state_.add_scaled_workers(scaled);
  const auto differences_of = [&](const Order& order) {
    Trial whole = judge_.serial_trial(order);
    whole.set_wait_ms(trial.wait_ms());
    const TrialResult& single = state_.run(whole, Start::kSingleWorkers);
    const TrialResult& several = judge_.run(whole);
    if (!single.is_finished() || !several.is_finished()) return std::vector<Difference>();
    trial.clear_allowed();
    *trial.add_allowed() = allowed_of(order, single);
    return mismatch_of(trial, several.outcome(), state_.masks_with_patterns())
        .value_or(Mismatch())
        .differences;
  };
  judge_.count(trial, serial(all));
  if (differences_of(all).empty()) return false;
  judge_.vary_each_alone();
  judge_.wait_long(trial);
  const Masks usual = state_.masks;
  for (const Difference& own : differences_of({})) {
    if (own.is_in_rows) state_.masks.labels.insert(own.subject);
  }
  const std::vector<Difference> differences = differences_of(all);
  if (!differences.empty() && !state_.is_known(trial, differences))
    judge_.report({trial, differences});
  state_.masks = usual;
  return !differences.empty();
}

// A restart can cost as much as a hundred trials. The rows alone show that most kills need none.
bool Experiment::kill_leaves_all_or_nothing(Trial trial) {
  trial.set_repeats(false);
  trial.clear_read();
  const TrialResult& result = judge_.run(trial);
  if (!result.is_finished() || !result.failed_check().empty() ||
      judge_.mismatch_in(trial, state_.masks))
    return false;
  judge_.count(trial, result);
  return true;
}

bool Experiment::notices_dropped_effect() {
  const Order all = judge_.all_in_order();
  const Order rest(all.begin() + 1, all.end());
  Trial trial = base_;
  *trial.add_allowed() = allowed_of(all, serial(all));
  Outcome forged = allowed_of(rest, serial(rest)).outcome();
  if (serial(all).outcome().answer().empty()) return false;
  *forged.add_answer() = serial(all).outcome().answer(0);
  // A read of what the request has created would not find it.
  std::set<std::string> subjects;
  for (const Record& record : forged.record()) subjects.insert(record.subject());
  Reply not_found;
  not_found.set_status(404);
  for (const Request& read : base_.read()) {
    const auto& whole = serial(all).outcome().record();
    if (!subjects.contains(read.name()) &&
        std::ranges::count(whole, read.name(), &Record::subject) > 0)
      *forged.add_record() = records_of_reply(read.name(), not_found).front();
  }
  return mismatch_of(trial, forged, state_.masks_with_patterns()).has_value();
}

}  // namespace seedbed::examples
