#include "sim/run/branch/seed_runner.h"

#include <algorithm>
#include <memory>
#include <stdexcept>
#include <string>
#include <utility>

#include "sim/core/host/shortage.h"
#include "sim/run/attempts.h"
#include "sim/run/branch/branch_messages.h"
#include "sim/run/branch/command_start.h"
#include "sim/run/evidence/probe_codec.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// A snapshot can take the place of the trial of seed 1. It is wasted if the start is not worth
// sharing, which matters little to a worker that has this many seeds to run.
constexpr uint64_t kRunsThatRepayATrial = 4;

// The run in the processes of a snapshot.
class HeldStart {
 public:
  enum class End { kFirstThread, kTest };

  explicit HeldStart(End end) : end_(end) {}

  void run_prefix(const Scenario& resolved, uint64_t seed_of_start, StackPool& stacks) {
    while (attempts_.next()) {
      Simulation& simulation =
          simulation_.emplace(resolved, seed_of_start, stacks, watchers_, nullptr, false);
      attempts_.attach(simulation);
      start_ = simulation.setup().views->get<CommandStart>();
      if (end_ == End::kFirstThread) start_->pause = CommandStart::Pause::kAlways;
      if (end_ == End::kTest) start_->test.emplace();
      simulation.start();
      run_to_end_of_start(simulation);
    }
    if (host_shortage() != Shortage::kNone) throw std::runtime_error("the host has run short");
  }

  // Empty if this is the start of seed 1, and not worth sharing.
  std::string run_seed(uint64_t seed) {
    if (start_->seed_of_start == 1 && !start_->is_worth_sharing) return {};
    start_->seed = seed;
    std::string reply = run_to_end(seed);
    if (reply.empty()) throw std::runtime_error(kNewSpinLoop);
    return reply;
  }

  std::string run_test(const std::string& test, uint64_t seed) {
    start_->test = test;
    return run_to_end(seed);
  }

 private:
  // Empty if the run needs another attempt.
  std::string run_to_end(uint64_t seed) {
    simulation_->run_until(kNever);
    simulation_->finish();
    if (attempts_.next()) return {};
    BranchReply reply;
    simulation_->report(reply.result);
    reply.result.seed = seed;
    return encode_reply(std::move(reply));
  }

  End end_;
  std::vector<EventSink*> watchers_;  // none
  Attempts attempts_;
  std::optional<Simulation> simulation_;
  std::shared_ptr<CommandStart> start_;
};

}  // namespace

RunResult SeedRunner::run(const Scenario& scenario, uint64_t seed) {
  if (seed == 0 || seeds_per_start(scenario) == 1) return runner_.run(scenario, seed);
  const Scenario resolved = resolve(scenario, seed);
  Entry* const entry = find_or_take_snapshot(resolved, seed);
  std::optional<RunResult> resumed;
  if (entry != nullptr && entry->snapshot != nullptr) resumed = resume(*entry, resolved, seed);
  // A program may notice a snapshot, so the findings must not rest on snapshots alone.
  if (resumed && (resumed->verdict == Verdict::kPass ||
                  (has_confirmed_failure_ && resumed->verdict != Verdict::kInconclusive)))
    return std::move(*resumed);
  RunResult result = runner_.run(scenario, seed);
  if (resumed) has_confirmed_failure_ = resumed->trace_hash == result.trace_hash;
  const bool is_shared = shows_shared_start(result.probes);
  if (seed == 1 && result.verdict != Verdict::kInconclusive) note_start(resolved, is_shared);
  if (is_shared && (entry != nullptr ? !entry->obstacle.empty() : snapshots_.has_given_up()))
    result.probes.emplace_back(name_with_detail(kNoSnapshotProbe, snapshots_.last_obstacle()), 1);
  return result;
}

SeedRunner::Entry* SeedRunner::find_or_take_snapshot(const Scenario& resolved, uint64_t seed) {
  const Prefix wanted{key_of_start(resolved), first_seed_of_group(resolved, seed)};
  snapshots_.trim();
  for (Entry& entry : snapshots_) {
    if (entry.snapshot == nullptr || entry.key != wanted.key) continue;
    if (entry.seed_of_start == wanted.seed_of_start) return &snapshots_.use(entry);
    entry.snapshot.reset();  // seeds come in order, so its group is over
  }
  if (snapshots_.has_given_up() || !does_snapshot_pay(resolved, seed)) return nullptr;
  Entry& entry = snapshots_.add(wanted);
  take_snapshot(entry, resolved);
  return &entry;
}

bool SeedRunner::does_snapshot_pay(const Scenario& resolved, uint64_t seed) {
  const uint64_t seed_of_start = first_seed_of_group(resolved, seed);
  const uint64_t later_seeds = std::min(seeds_per_start(resolved) - 1 - (seed - seed_of_start),
                                        seeds_.count - 1 - (seed - seeds_.first));
  const uint64_t own_runs = 1 + later_seeds / seeds_.workers;
  const std::optional<bool> known = is_start_worth_sharing(resolved);
  if (own_runs == 1 || known == false) return false;
  if (!stacks_) stacks_.emplace();
  if (stacks_->bytes() == 0) return false;
  if (known || (seeds_.first <= 1 && seed_of_start == 1 && own_runs >= kRunsThatRepayATrial))
    return true;
  return start_of(resolved, seed, *stacks_).pause == CommandStart::Pause::kAlways;
}

void SeedRunner::take_snapshot(Entry& entry, const Scenario& resolved) {
  HeldStart held(HeldStart::End::kFirstThread);
  const auto run_prefix = [&] { held.run_prefix(resolved, entry.seed_of_start, *stacks_); };
  const auto run_branch = [&](const std::string& seed) { return held.run_seed(std::stoull(seed)); };
  snapshots_.take(entry, control_of(resolved, *stacks_), {run_prefix, run_branch});
}

std::optional<RunResult> SeedRunner::resume(Entry& entry, const Scenario& resolved, uint64_t seed) {
  const std::optional<std::string> reply = snapshots_.branch(entry, std::to_string(seed));
  if (!reply) return std::nullopt;
  note_start(resolved, !reply->empty());
  if (!reply->empty()) return decode_reply(*reply).result;
  entry.snapshot.reset();
  return std::nullopt;
}

TestStart::TestStart(const Scenario& scenario, uint64_t seed) {
  const Scenario resolved = resolve(scenario, seed);
  HeldStart held(HeldStart::End::kTest);
  const auto run_prefix = [&] { held.run_prefix(resolved, seed, stacks_); };
  const auto run_branch = [&](const std::string& test) { return held.run_test(test, seed); };
  snapshots_.take(snapshots_.add({}), control_of(resolved, stacks_), {run_prefix, run_branch});
}

std::optional<RunResult> TestStart::run(const std::string& test) {
  if (!obstacle().empty()) return std::nullopt;
  const std::string reply = snapshots_.branch(*snapshots_.begin(), test).value_or("");
  return reply.empty() ? std::nullopt : std::optional(decode_reply(reply).result);
}

}  // namespace seedbed
