#include "sim/programs/requests/search/experiment.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "sim/programs/requests/records.h"
#include "sim/programs/requests/slots.h"
#include "sim/programs/requests/trial_words.h"

namespace seedbed::examples {
namespace {

// A thread passes thousands of places in a request, so the trials take a sample of them.
constexpr uint32_t kMaxStallPoints = 100;
// A held request waits for twice the time of a whole one, and for this much background work.
constexpr uint32_t kExtraHoldMs = 100;
// The first moves each time by more than a second, and the second by more than a minute.
constexpr uint32_t kShortDelayMs = 1'357;
constexpr uint32_t kLongDelayMs = 63'579;
constexpr uint32_t kTimeForRepairMs = 610'000;
// Most polls come at least twice in this time, which shows what varies in them.
constexpr uint32_t kIdleTimeMs = 15'000;
// A service that was killed starts again within a second, and may begin with a pause.
constexpr uint32_t kTimeToResumeMs = 3'000;
// A longer hold could outlast a worker's lease.
constexpr uint32_t kMaxHoldOfWorkMs = 4'000;
// More than the default size of the usual pools.
constexpr uint32_t kCopiesInCrowd = 40;
constexpr uint32_t kMeetingMs = 500;
constexpr uint32_t kSkippedIds = 137;
constexpr uint32_t kSlowReplyMs = 7;
constexpr size_t kMaxWholeRequests = 3;

Allowed allowed_of(const Experiment::Order& order, const TrialResult& result) {
  Allowed allowed;
  allowed.mutable_order()->Add(order.begin(), order.end());
  *allowed.mutable_outcome() = result.outcome();
  for (Answer& answer : *allowed.mutable_outcome()->mutable_answer())
    answer.set_request(order.at(answer.request()));
  return allowed;
}

Exchange exchange_of(const Message& message) {
  Exchange exchange;
  exchange.set_role(message.role());
  exchange.set_peer(message.peer());
  exchange.set_message(message.text());
  return exchange;
}

bool was_acknowledged(const TrialResult& result, uint32_t request) {
  return std::ranges::any_of(result.outcome().answer(), [&](const Answer& answer) {
    return answer.request() == request && is_success(answer.status());
  });
}

// So many of the points from 1 to `count`, evenly spread.
std::vector<uint32_t> points_among(uint32_t count, uint32_t limit = UINT32_MAX) {
  std::vector<uint32_t> points;
  for (uint64_t i = 1, tried = std::min(count, limit); i <= tried; ++i)
    points.push_back(static_cast<uint32_t>(i * count / tried));
  return points;
}

}  // namespace

Experiment::Experiment(SearchState& state, Trial base) : state_(state), base_(std::move(base)) {
  state_.keep(base_, base_.before_size() + 1);
}

Trial Experiment::serial_trial(const Order& order) const {
  Trial trial = base_;
  trial.clear_tested();
  for (const uint32_t position : order)
    *trial.add_tested() = base_.tested(static_cast<int>(position));
  return trial;
}

void Experiment::learn_masks(const Order& order) {
  Trial later = serial_trial(order);
  later.set_delay_ms(kShortDelayMs);
  later.set_skipped_ids(kSkippedIds);
  const TrialResult& result = run(later);
  if (result.is_finished() && serial(order).is_finished())
    state_.masks.learn(serial(order).outcome(), result.outcome());
}

// A varied outcome that masks cannot reconcile, such as one with another number of rows, is
// allowed.
void Experiment::vary(const Order& order) {
  const TrialResult& usual = serial(order);
  const auto learn_from = [&](const Trial& trial, Start start) {
    const TrialResult& result = state_.run(trial, start);
    if (!result.is_finished() || !std::ranges::equal(result.status_before(), usual.status_before()))
      return false;
    state_.masks.learn(usual.outcome(), result.outcome());
    variations_.push_back(allowed_of(order, result));
    return true;
  };
  Trial slow = serial_trial(order);
  slow.set_delay_ms(kLongDelayMs);
  slow.set_slow_reply_ms(kSlowReplyMs);
  learn_from(slow, start_);
  // A program may reserve many ids at once. But an example may also rely on the first id.
  Trial other = serial_trial(order);
  other.set_skipped_ids(kSkippedIds);
  other.set_skips_ids_at_start(true);
  if (!learn_from(other, Start::kOtherSeed)) learn_from(serial_trial(order), Start::kOtherSeed);
}

// The work of two requests may overlap by chance, and its bug would then be masked.
void Experiment::vary_each_alone() {
  for (const uint32_t position : all_in_order()) {
    if (std::ranges::count(varied_, Order{position}) > 0) continue;
    learn_masks({position});
    vary(varied_.emplace_back(Order{position}));
  }
}

Experiment::Order Experiment::all_in_order() const {
  Order all(static_cast<size_t>(base_.tested_size()));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

// It costs no trial if the services are silent outside of requests.
const Exchanges& Experiment::idle_exchanges(uint32_t wait_ms) {
  Trial idle = serial_trial({});
  idle.clear_read();
  idle.clear_days();
  idle.clear_idle();
  idle.set_wait_ms(wait_ms);
  const Exchanges& whole = serial(all_in_order()).exchange();
  return whole.empty() ? whole : run(idle).exchange();
}

const RequestWork& Experiment::work() {
  if (work_) return *work_;
  return work_.emplace(serial(all_in_order()).exchange(),
                       idle_exchanges(std::max(base_.wait_ms(), kIdleTimeMs)));
}

void Experiment::report(Judged judged) {
  if (!has_point_in_work(judged.trial)) work().describe_in(judged.trial);
  if (judged.trial.way() == Trial::DISCONNECT || judged.trial.way() == Trial::KILL) {
    for (const Message& message : serial({0}).message())
      *judged.trial.add_work() = exchange_of(message);
  }
  const IdleKeys rare = idle_keys_of(idle_exchanges(judged.trial.wait_ms()));
  judged.trial.mutable_unreported()->Assign(rare.begin(), rare.end());
  state_.report(std::move(judged.trial), judged.differences);
}

bool Experiment::overlap() {
  const Order all = all_in_order();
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
  if (fails(trial) || overlap_work()) return true;
  trial.set_way(Trial::STALL);
  return whole.message().empty() && fails_at_any(trial, begin_stalls());
}

// A hold that makes the request time out is halved, since the request is then another one.
bool Experiment::holds_until_polled(Trial trial, const std::vector<uint32_t>& points) {
  const uint32_t shortest_ms = trial.hold_ms();
  uint32_t polling_ms = points.empty() ? 0 : work().polling_period_ms();
  const auto waits_for_reply = [&] {
    const TrialResult& result = run(trial);
    const auto& answers = result.outcome().answer();
    const auto own = std::ranges::find(answers, 0U, &Answer::request);
    return own != answers.end() && own->status() > 0 && own->status() < 500 &&
           result.longest_ms() >= trial.hold_ms();
  };
  return std::ranges::any_of(points, [&](uint32_t point) {
    trial.set_point(point);
    for (; polling_ms > kExtraHoldMs; polling_ms /= 2) {
      trial.set_hold_ms(shortest_ms + polling_ms);
      if (!run(trial).has_struck()) return false;
      if (waits_for_reply()) return fails(trial);
    }
    return false;
  });
}

// While one worker, or one of its threads, is held in the work of A, another does that of B.
bool Experiment::overlap_work() {
  if (work().exchanges().empty()) return false;
  // Replicas that poll in step overlap in the serial trials too.
  if (compare_with_single_workers()) return true;
  const RequestWork first(serial({0}).exchange(),
                          idle_exchanges(std::max(base_.wait_ms(), kIdleTimeMs)));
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
    count(trial, serial({0}));
    if (run(trial).outcome().answer().empty()) return false;
    if (!state_.is_known(trial, {})) state_.report(trial, {});
    return true;
  }
  return false;
}

std::optional<Trial> Experiment::with_scheduled_jobs() {
  Trial day = base_;
  day.clear_read();
  const TrialResult& now = run(day);
  if (!now.is_finished()) return std::nullopt;
  day.set_days(1);
  work().describe_in(day);
  const TrialResult& later = run(day);
  if (!later.is_finished()) {
    state_.note_limit("Scheduled jobs were not tried, because a day did not pass: " +
                      later.reason());
    return std::nullopt;
  }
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
  start_ = Start::kWithStalls;
  varied_.clear();
  variations_.clear();
  state_.keep(base_, base_.before_size() + 1, start_);
  Trial counting = serial_trial({0});
  counting.set_way(Trial::STALL);
  const uint32_t places = run(counting).places();
  if (places > kMaxStallPoints) {
    state_.note_limit(fmt::format("{} has {} places for a stall, of which {} were tried",
                                  base_.tested(0).name(), places, kMaxStallPoints));
  }
  return points_among(places, kMaxStallPoints);
}

bool Experiment::fails_at_any(Trial trial, const std::vector<uint32_t>& points) {
  return std::ranges::any_of(points, [&](uint32_t point) {
    trial.set_point(point);
    return fails(trial);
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
    return !(has_known_effects && kill_leaves_all_or_nothing(trial)) && fails(trial);
  });
}

bool Experiment::cut_work() {
  Trial trial = base_;
  trial.set_way(Trial::DISCONNECT_WORK);
  if (!serial({0}).is_finished() || work().exchanges().empty() || state_.is_accepted(trial))
    return false;
  trial.set_repeats(true);
  if (trial.days() == 0) trial.set_wait_ms(wait_for_resumed_work());
  work().describe_in(trial);
  for (const Trial::Way way : {Trial::DISCONNECT_WORK, Trial::KILL_WORK}) {
    trial.set_way(way);
    if (fails_at_any(trial, trial.days() > 0 ? work().scheduled_points() : work().points()))
      return true;
  }
  for (const Exchange& exchange : work().exchanges()) {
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
  return serial({0}).is_finished() && !state_.is_accepted(trial) && fails(trial);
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
    state_.masks.learn(serial({}).outcome(), run(without_request).outcome());
    has_failed = fails(trial);
  }
  state_.masks = usual;
  return has_failed;
}

// Each replica may leave rows of its own, such as a heartbeat. They differ without the request too.
bool Experiment::compare_with_single_workers() {
  const Order all = all_in_order();
  Trial trial = base_;
  trial.set_way(Trial::SCALED);
  if (!serial(all).is_finished()) return false;
  std::set<std::string> scaled;
  for (const Exchange& exchange : work().exchanges()) {
    if (state_.replicas_of(exchange.role()) > 1) scaled.insert(exchange.role());
  }
  if (scaled.empty() || state_.is_accepted(trial)) return false;
  state_.add_scaled_workers(scaled);
  const auto differences_of = [&](const Order& order) {
    Trial whole = serial_trial(order);
    whole.set_wait_ms(trial.wait_ms());
    const TrialResult& single = state_.run(whole, Start::kSingleWorkers);
    const TrialResult& several = run(whole);
    if (!single.is_finished() || !several.is_finished()) return std::vector<Difference>();
    trial.clear_allowed();
    *trial.add_allowed() = allowed_of(order, single);
    return mismatch_of(trial, several.outcome(), state_.masks_with_patterns())
        .value_or(Mismatch())
        .differences;
  };
  count(trial, serial(all));
  if (differences_of(all).empty()) return false;
  vary_each_alone();
  trial.set_wait_ms(std::max(trial.wait_ms(), state_.long_wait_ms()));
  const Masks usual = state_.masks;
  for (const Difference& own : differences_of({})) {
    if (own.is_in_rows) state_.masks.labels.insert(own.subject);
  }
  const std::vector<Difference> differences = differences_of(all);
  if (!differences.empty() && !state_.is_known(trial, differences)) report({trial, differences});
  state_.masks = usual;
  return !differences.empty();
}

// A restart can cost as much as a hundred trials. The rows alone show that most kills need none.
bool Experiment::kill_leaves_all_or_nothing(Trial trial) {
  trial.set_repeats(false);
  trial.clear_read();
  const TrialResult& result = run(trial);
  if (!result.is_finished() || !result.failed_check().empty() || judge(trial, state_.masks))
    return false;
  count(trial, result);
  return true;
}

void Experiment::count(const Trial& trial, const TrialResult& result) {
  Summary& summary = state_.summary;
  if (trial.way() == Trial::TWICE) return summary.set_repetitions(summary.repetitions() + 1);
  if (check_of(trial) == kReplicasCheck)
    return summary.set_replica_trials(summary.replica_trials() + 1);
  if (!is_cut(trial)) return summary.set_overlaps(summary.overlaps() + 1);
  summary.set_cuts(summary.cuts() + 1);
  if (result.cut_role().empty()) return;
  auto& services = *summary.mutable_service();
  const auto known = std::ranges::find(services, result.cut_role(), &ServiceCuts::role);
  ServiceCuts& service = known == services.end() ? *services.Add() : *known;
  service.set_role(result.cut_role());
  service.set_cuts(service.cuts() + 1);
}

bool Experiment::is_only_bookkeeping(const Judged& judged) {
  const auto is_bookkeeping = [&](const Difference& one) { return work().is_bookkeeping(one); };
  if (!is_cut_of_work(judged.trial) || !std::ranges::all_of(judged.differences, is_bookkeeping))
    return false;
  state_.note_limit(
      fmt::format("After a cut of background work, {} had other values. A worker polls it, so they "
                  "count as bookkeeping",
                  judged.differences.front().subject));
  return true;
}

bool Experiment::fails(Trial trial) {
  const TrialResult& result = run(trial);
  const bool has_point =
      trial.way() == Trial::HOLD || has_point_in_work(trial) || has_stall(trial) || is_cut(trial);
  if (!result.is_finished() || (has_point && !result.has_struck())) return false;
  count(trial, result);
  std::optional<Judged> judged = judge(trial, state_.masks);
  const bool varies_alone = trial.way() == Trial::HOLD_WORK;
  if (judged && !varies_alone) learn_masks(judged->nearest.order);
  if (!judged || !(judged = judge(trial, state_.masks))) return false;
  state_.note_use_of_patterns(judged->differences);
  // Each further step costs more, so it is taken only while the mismatch remains.
  const auto judge_anew = [&] { return judged = judge(trial, state_.masks_with_patterns()); };
  const auto ends_trials = [&] {
    return !state_.looks_past_rows || !are_only_in_rows(judged->differences);
  };
  if (judge_anew() && !ends_trials() && state_.is_known(trial, judged->differences)) return false;
  // Work that was cut is often resumed only after a timeout, and waiting is cheaper than varying.
  if (judged && is_cut_of_work(trial) && trial.days() == 0) {
    trial.set_wait_ms(std::max(trial.wait_ms(), state_.long_wait_ms()));
    if (!judge_anew() || is_only_bookkeeping(*judged)) return false;
  }
  if (judged && varies_alone && !state_.is_known(trial, judged->differences)) {
    vary_each_alone();
    judge_anew();
  }
  while (judged && !varies_alone && std::ranges::count(varied_, judged->nearest.order) == 0) {
    if (state_.is_known(trial, judged->differences)) return ends_trials();
    vary(varied_.emplace_back(judged->nearest.order));
    judge_anew();
  }
  if (trial.days() == 0) trial.set_wait_ms(std::max(trial.wait_ms(), state_.long_wait_ms()));
  if (!judged || !judge_anew() || is_only_bookkeeping(*judged) || is_repaired_later(*judged))
    return false;
  if (!state_.is_known(trial, judged->differences)) report(*judged);
  return ends_trials();
}

// One long trial is cheap beside all the serial trials that it would need to prove a mismatch.
bool Experiment::is_repaired_later(Judged& judged) {
  Trial& trial = judged.trial;
  if ((!is_cut(trial) && trial.way() != Trial::OTHER_REPLICA) || trial.days() > 0 ||
      state_.examples().has_wait_ms())
    return false;
  Trial patient = trial;
  patient.clear_allowed();
  patient.set_wait_ms(kTimeForRepairMs);
  const TrialResult& result = run(patient);
  if (!result.is_finished()) return false;
  const std::optional<Mismatch> left =
      mismatch_of(trial, result.outcome(), state_.masks_with_patterns());
  if (!left) {
    state_.note_limit(fmt::format("{} {} was repaired only after more than {} s",
                                  is_cut(trial) ? "What a cut left of" : "A stale replica after",
                                  subject_of(trial), trial.wait_ms() / 1000));
    return true;
  }
  // Work that seemed lost has been done again, and the report must say that.
  if (is_cut_of_work(trial) && std::ranges::all_of(left->differences, &Difference::is_further) &&
      !std::ranges::all_of(judged.differences, &Difference::is_further)) {
    trial.set_wait_ms(kTimeForRepairMs);
    judged.differences = left->differences;
  }
  return false;
}

// The likeliest comes first.
std::vector<Experiment::Baseline> Experiment::baselines_for(const Trial& trial,
                                                            const TrialResult& result) const {
  std::vector<Baseline> all;
  const bool may_lack_first = !was_acknowledged(result, 0);
  if (trial.tested_size() == 2) {
    const bool may_lack_second = !was_acknowledged(result, 1);
    all = {{{0, 1}}, {{1, 0}}};
    if (may_lack_first) all.push_back({{1}});
    if (may_lack_second) all.push_back({{0}});
    if (may_lack_first && may_lack_second) all.push_back({});
    return all;
  }
  const size_t most = state_.promises_one_effect(trial.tested(0)) ? 1 : kMaxWholeRequests;
  const size_t sent = std::min<size_t>(result.outcome().answer_size(), most);
  for (size_t times = 1; times <= sent; ++times) all.push_back({Order(times, 0)});
  if (may_lack_first) all.push_back({});
  if (trial.days() > 0 && is_cut(trial))
    all.push_back({{0}, Trial::KILL_WORK});  // the job is skipped
  // A restart also takes what a service keeps in memory, such as its sessions.
  if (!trial.repeats() || result.restarted().empty()) return all;
  // A restart in the middle of the work could lose what the cut has lost.
  const Trial::Way after = is_cut_of_work(trial) ? Trial::RESTART_AFTER_WORK : Trial::RESTART_AFTER;
  for (const Baseline& whole : std::vector(all)) all.push_back({whole.order, after});
  // A worker that was restarted first may not have resumed yet, which would look like lost work.
  if (!is_cut_of_work(trial)) all.push_back({{0}, Trial::RESTART});
  return all;
}

std::optional<Experiment::Judged> Experiment::judge(const Trial& trial, const Masks& masks) {
  const TrialResult& result = run(trial);
  if (!result.is_finished()) return std::nullopt;
  Judged judged{trial};
  const auto fits = [&](const Baseline& baseline, Allowed allowed) {
    *judged.trial.add_allowed() = std::move(allowed);
    const std::optional<Mismatch> mismatch = mismatch_of(judged.trial, result.outcome(), masks);
    if (!mismatch) return true;
    judged.differences = mismatch->differences;
    if (mismatch->nearest == &*judged.trial.allowed().rbegin()) judged.nearest = baseline;
    return false;
  };
  for (const Baseline& baseline : baselines_for(trial, result)) {
    Trial whole = serial_trial(baseline.order);
    whole.set_wait_ms(trial.wait_ms());
    whole.set_way(baseline.way);
    if (baseline.way != Trial::IN_ORDER) *whole.mutable_restarted() = result.restarted();
    if (baseline.way == Trial::KILL_WORK) {
      whole.set_repeats(true);
      *whole.mutable_work() = trial.work();
    }
    const TrialResult& due = run(whole);
    // Without one of the serial outcomes, nothing can be said to fit none.
    if (!due.is_finished() || fits(baseline, allowed_of(baseline.order, due))) return std::nullopt;
  }
  Trial with_variations = judged.trial;
  with_variations.mutable_allowed()->Add(variations_.begin(), variations_.end());
  return mismatch_of(with_variations, result.outcome(), masks) ? std::optional(judged)
                                                               : std::nullopt;
}

bool Experiment::notices_dropped_effect() {
  const Order all = all_in_order();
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
