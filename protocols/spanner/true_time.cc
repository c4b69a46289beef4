#include "protocols/spanner/true_time.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/calls/quorum.h"
#include "protocols/spanner/messages.h"

namespace seedbed::spanner {
namespace {

constexpr Site kLie("spanner.lie", ChoiceClass::kAmbient);
constexpr Site kClockError("spanner.clock_error", ChoiceClass::kAmbient);
constexpr Duration kMasterTimeout = 200ms;
constexpr Duration kPollRetry = 50ms;
// A timer of a drifting clock may round a shorter sleep to nothing.
constexpr Duration kShortestSleep = 1us;

Duration random_error(Env& env, const Site& site, Duration bound) {
  if (bound == Duration::zero()) return bound;
  const uint64_t drawn = env.random(site, 2 * static_cast<uint64_t>(bound.count()) + 1);
  return Duration(static_cast<int64_t>(drawn)) - bound;
}

void set_interval(TTInterval interval, wire::Interval* out) {
  to_wire(interval.earliest, out->mutable_earliest());
  to_wire(interval.latest, out->mutable_latest());
}

}  // namespace

std::optional<TTInterval> marzullo(const std::vector<TTInterval>& answers, size_t liars) {
  if (answers.size() <= liars) return std::nullopt;
  const auto is_plausible = [&](Timestamp t) {
    const auto excludes = [t](TTInterval one) { return t < one.earliest || one.latest < t; };
    return std::cmp_less_equal(std::count_if(answers.begin(), answers.end(), excludes), liars);
  };
  // The first and the last plausible instant are ends of answers.
  TTInterval hull{.earliest = Timestamp::max(), .latest = {}};
  for (const TTInterval& answer : answers) {
    if (is_plausible(answer.earliest)) hull.earliest = std::min(hull.earliest, answer.earliest);
    if (is_plausible(answer.latest)) hull.latest = std::max(hull.latest, answer.latest);
  }
  return hull.earliest <= hull.latest ? std::optional(hull) : std::nullopt;
}

void serve_time(Env& env, Duration lie) {
  env.serve<wire::GetTime>([&env, lie](NodeId, const wire::GetTime::Request&) {
    const TimeInterval now = env.interval_now();
    const Duration error = random_error(env, kLie, lie);
    wire::GetTime::Response response;
    set_interval({Timestamp::at(now.earliest + error), Timestamp::at(now.latest + error)},
                 response.mutable_now());
    return response;
  });
}

TrueTime::TrueTime(Env& env, TrueTimeOptions options, const Rules& rules)
    : env_(env), options_(std::move(options)), rules_(rules) {}

void TrueTime::start() {
  while (!poll()) env_.sleep(kPollRetry);
  env_.spawn("time daemon", [this] {
    for (;;) {
      env_.sleep(options_.poll_interval);
      if (!poll()) env_.reached("spanner.poll_failed");
    }
  });
}

TTInterval TrueTime::now() const {
  const TTInterval known = advanced(*known_);
  return {.earliest = known.earliest + error_ - options_.uncertainty,
          .latest = known.latest + error_ + options_.uncertainty};
}

void TrueTime::wait_until_after(Timestamp t) const {
  while (!after(t)) env_.sleep(t.time() - now().earliest.time() + kShortestSleep);
}

bool TrueTime::commit_wait(Timestamp s, NodeTime deadline) const {
  for (;;) {
    const Duration left = rules_.commit_wait(s, now());
    if (left <= Duration::zero()) return true;
    const NodeTime local = env_.now();
    if (local >= deadline) return false;
    env_.sleep(std::min(local + left, deadline) - local + kShortestSleep);
  }
}

// A failed poll changes nothing, so the interval keeps widening.
bool TrueTime::poll() {
  const std::vector<NodeId>& masters = options_.masters;
  const auto samples = calls::gather(env_, "poll", masters, masters.size(), [this](NodeId master) {
    return std::make_optional(ask(master));
  });
  std::vector<TTInterval> answers;
  for (const std::optional<Sample>& sample : *samples) {
    if (sample) answers.push_back(advanced(*sample));
  }
  if (answers.empty()) return false;
  std::optional<TTInterval> agreed = rules_.compares_masters()
                                         ? marzullo(answers, tolerated_liars(masters.size()))
                                         : answers.front();
  if (!agreed) return false;
  if (std::any_of(answers.begin(), answers.end(), [&](TTInterval one) {
        return one.latest < agreed->earliest || agreed->latest < one.earliest;
      })) {
    env_.reached("spanner.liar_rejected");
  }
  wire::Polled polled;
  if (known_) {
    set_interval(now(), polled.mutable_before());
    // If the two disagree, the local clock is broken, and the masters prevail.
    agreed = marzullo({*agreed, advanced(*known_)}, 0).value_or(*agreed);
  }
  known_ = {.interval = *agreed, .taken = env_.now()};
  error_ = random_error(env_, kClockError, options_.uncertainty);
  set_interval(now(), polled.mutable_after());
  polled.set_answers(static_cast<uint32_t>(answers.size()));
  env_.probe(polled);
  return true;
}

// The master read its clock at some time during the call.
std::optional<TrueTime::Sample> TrueTime::ask(NodeId master) {
  const NodeTime sent = env_.now();
  const auto response = env_.call_adaptive<wire::GetTime>(master, wire::GetTime::Request(),
                                                          {.least = kMasterTimeout});
  if (!response) return std::nullopt;
  const NodeTime received = env_.now();
  const Duration round_trip = received - sent + drift_during(received - sent);
  return Sample{.interval = {.earliest = from_wire(response->now().earliest()),
                             .latest = from_wire(response->now().latest()) + round_trip},
                .taken = received};
}

TTInterval TrueTime::advanced(const Sample& sample) const {
  const Duration passed = env_.now() - sample.taken;
  const Duration drift = drift_during(passed);
  return {.earliest = sample.interval.earliest + (passed - drift),
          .latest = sample.interval.latest + (passed + drift)};
}

Duration TrueTime::drift_during(Duration local) const {
  constexpr int64_t kMillion = 1'000'000;
  const int64_t ppm = rules_.applied_drift_ppm(options_.drift_ppm);
  // The last term covers the rounding of both readings of the local clock.
  return Duration((local / 1us + 1) * 1000 * ppm / (kMillion - ppm)) + kShortestSleep;
}

}  // namespace seedbed::spanner
