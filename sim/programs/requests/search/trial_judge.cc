#include "sim/programs/requests/search/trial_judge.h"

#include <fmt/format.h>

#include <algorithm>
#include <numeric>

#include "sim/programs/requests/records.h"
#include "sim/programs/requests/slots.h"
#include "sim/programs/requests/trial_words.h"

namespace seedbed::examples {
namespace {

// The first moves each time by more than a second, and the second by more than a minute.
constexpr uint32_t kShortDelayMs = 1'357;
constexpr uint32_t kLongDelayMs = 63'579;
constexpr uint32_t kTimeForRepairMs = 610'000;
// Most polls come at least twice in this time, which shows what varies in them.
constexpr uint32_t kIdleTimeMs = 15'000;
constexpr uint32_t kSkippedIds = 137;
constexpr uint32_t kSlowReplyMs = 7;
constexpr size_t kMaxWholeRequests = 3;

bool was_acknowledged(const TrialResult& result, uint32_t request) {
  return std::ranges::any_of(result.outcome().answer(), [&](const Answer& answer) {
    return answer.request() == request && is_success(answer.status());
  });
}

}  // namespace

Allowed allowed_of(const Order& order, const TrialResult& result) {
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

TrialJudge::TrialJudge(SearchState& state, Trial base) : state_(state), base_(std::move(base)) {
  state_.keep(base_, base_.before_size() + 1);
}

void TrialJudge::begin_stalls() {
  start_ = Start::kWithStalls;
  varied_.clear();
  variations_.clear();
  state_.keep(base_, base_.before_size() + 1, start_);
}

Trial TrialJudge::serial_trial(const Order& order) const {
  Trial trial = base_;
  trial.clear_tested();
  for (const uint32_t position : order)
    *trial.add_tested() = base_.tested(static_cast<int>(position));
  return trial;
}

void TrialJudge::learn_masks(const Order& order) {
  Trial later = serial_trial(order);
  later.set_delay_ms(kShortDelayMs);
  later.set_skipped_ids(kSkippedIds);
  const TrialResult& result = run(later);
  if (result.is_finished() && serial(order).is_finished())
    state_.masks.learn(serial(order).outcome(), result.outcome());
}

// A varied outcome that masks cannot reconcile, such as one with another number of rows, is
// allowed.
void TrialJudge::vary(const Order& order) {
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
void TrialJudge::vary_each_alone() {
  for (const uint32_t position : all_in_order()) {
    if (std::ranges::count(varied_, Order{position}) > 0) continue;
    learn_masks({position});
    vary(varied_.emplace_back(Order{position}));
  }
}

Order TrialJudge::all_in_order() const {
  Order all(static_cast<size_t>(base_.tested_size()));
  std::iota(all.begin(), all.end(), 0);
  return all;
}

// It costs no trial if the services are silent outside of requests.
const Exchanges& TrialJudge::idle_exchanges(uint32_t wait_ms) {
  Trial idle = serial_trial({});
  idle.clear_read();
  idle.clear_days();
  idle.clear_idle();
  idle.set_wait_ms(wait_ms);
  const Exchanges& whole = serial(all_in_order()).exchange();
  return whole.empty() ? whole : run(idle).exchange();
}

const RequestWork& TrialJudge::work() {
  if (!work_) work_.emplace(work_of(all_in_order()));
  return *work_;
}

RequestWork TrialJudge::work_of(const Order& order) {
  return {serial(order).exchange(), idle_exchanges(std::max(base_.wait_ms(), kIdleTimeMs))};
}

void TrialJudge::report(Judged judged) {
  if (!has_point_in_work(judged.trial)) work().describe_in(judged.trial);
  if (judged.trial.way() == Trial::DISCONNECT || judged.trial.way() == Trial::KILL) {
    for (const Message& message : serial({0}).message())
      *judged.trial.add_work() = exchange_of(message);
  }
  const IdleKeys rare = idle_keys_of(idle_exchanges(judged.trial.wait_ms()));
  judged.trial.mutable_unreported()->Assign(rare.begin(), rare.end());
  state_.report(std::move(judged.trial), judged.differences);
}

void TrialJudge::count(const Trial& trial, const TrialResult& result) {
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

bool TrialJudge::is_only_bookkeeping(const Judged& judged) {
  const auto is_bookkeeping = [&](const Difference& one) { return work().is_bookkeeping(one); };
  if (!is_cut_of_work(judged.trial) || !std::ranges::all_of(judged.differences, is_bookkeeping))
    return false;
  state_.note_limit(
      fmt::format("After a cut of background work, {} had other values. A worker polls it, so they "
                  "count as bookkeeping",
                  judged.differences.front().subject));
  return true;
}

// Days are long enough.
void TrialJudge::wait_long(Trial& trial) const {
  if (trial.days() == 0) trial.set_wait_ms(std::max(trial.wait_ms(), state_.long_wait_ms()));
}

bool TrialJudge::fails(Trial trial) {
  const TrialResult& result = run(trial);
  const bool has_point =
      trial.way() == Trial::HOLD || has_point_in_work(trial) || has_stall(trial) || is_cut(trial);
  if (!result.is_finished() || (has_point && !result.has_struck())) return false;
  count(trial, result);
  std::optional<Judged> judged = mismatch_in(trial, state_.masks);
  const bool varies_alone = trial.way() == Trial::HOLD_WORK;
  if (judged && !varies_alone) learn_masks(judged->nearest.order);
  if (!judged || !(judged = mismatch_in(trial, state_.masks))) return false;
  state_.note_use_of_patterns(judged->differences);
  // Each further step costs more, so it is taken only while the mismatch remains.
  const auto judge_anew = [&] { return judged = mismatch_in(trial, state_.masks_with_patterns()); };
  const auto ends_trials = [&] {
    return !state_.looks_past_rows || !are_only_in_rows(judged->differences);
  };
  if (judge_anew() && !ends_trials() && state_.is_known(trial, judged->differences)) return false;
  // Work that was cut is often resumed only after a timeout, and waiting is cheaper than varying.
  if (judged && is_cut_of_work(trial)) {
    wait_long(trial);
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
  wait_long(trial);
  if (!judged || !judge_anew() || is_only_bookkeeping(*judged) || is_repaired_later(*judged))
    return false;
  if (!state_.is_known(trial, judged->differences)) report(*judged);
  return ends_trials();
}

// One long trial is cheap beside all the serial trials that it would need to prove a mismatch.
bool TrialJudge::is_repaired_later(Judged& judged) {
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
std::vector<TrialJudge::Baseline> TrialJudge::baselines_for(const Trial& trial,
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

std::optional<TrialJudge::Judged> TrialJudge::mismatch_in(const Trial& trial, const Masks& masks) {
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

}  // namespace seedbed::examples
