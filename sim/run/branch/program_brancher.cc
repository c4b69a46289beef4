#include "sim/run/branch/program_brancher.h"

#include <algorithm>
#include <set>
#include <stdexcept>
#include <utility>

#include "sim/history/history.pb.h"
#include "sim/history/operation.h"
#include "sim/run/attempts.h"
#include "sim/run/branch/branch_messages.h"
#include "sim/run/plan/subject.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// Notices the first answer to a read of `key` that began after a crash.
class ReadBackWatch final : public EventSink {
 public:
  EventKinds interests() const override {
    return EventKinds(EventKind::kCrash, EventKind::kInvoke, EventKind::kReturn);
  }
  void on_event(const TraceEvent& event) override {
    has_crashed_ |= key && event.kind == EventKind::kCrash;
    if (!has_crashed_ || (event.name != kRead && event.name != kGet)) return;
    if (event.kind == EventKind::kReturn) {
      is_read |= reads_.erase(event.id) > 0 && event.value == static_cast<uint64_t>(Outcome::kOk);
    } else if (dynamic_cast<const history::Operation&>(*event.payload).key() == key) {
      reads_.insert(event.id);
    }
  }

  std::optional<std::string> key;
  bool is_read = false;

 private:
  bool has_crashed_ = false;
  std::set<uint64_t> reads_;
};

// One attempt at a run of a trunk.
class TrunkAttempt final : private StepWatcher {
 public:
  TrunkAttempt(const Trunk& trunk, StackPool& stacks, Attempts& attempts)
      : simulation_(trunk.scenario, trunk.seed, stacks, {&read_back_}, &trunk.script, false),
        attempt_(simulation_.setup().views->get<Attempt>()) {
    attempts.attach(simulation_);
    simulation_.start();
  }

  Simulation& simulation() { return simulation_; }

  void follow(std::span<const run::Branch> branches) {
    for (const run::Branch& branch : branches) {
      last_branch_ = time_of(branch);
      if (simulation_.run_until(last_branch_)) simulation_.follow(branch);
    }
  }

  RunResult finish(const BranchOptions& options) {
    watcher_ = options.watcher;
    if (watcher_ != nullptr) simulation_.watch_steps(*this);
    simulation_.extend_plan(options.more_faults);
    read_back_.key = options.until_read_of;
    // The run can be stopped only at a time.
    Time pause = read_back_.key ? last_branch_ + 100ms : options.until;
    while (simulation_.run_until(std::min(pause, options.until)) && pause < options.until &&
           !read_back_.is_read)
      pause += 100ms;
    simulation_.finish();
    RunResult result;
    simulation_.report(result);
    result.stale.clear();
    return result;
  }

 private:
  void on_step(const TraceEvent& event, const NodeStep& step) override {
    if (attempt_->shows(number(event.index))) watcher_->on_step(event, step);
  }

  ReadBackWatch read_back_;
  Time last_branch_ = kStart;
  Simulation simulation_;
  std::shared_ptr<Attempt> attempt_;
  StepWatcher* watcher_ = nullptr;
};

// The run in the processes of a snapshot.
class HeldRun {
 public:
  void run_prefix(const Trunk& trunk, StackPool& stacks, std::span<const run::Branch> branches,
                  Time until) {
    const Asides::Listening listening(recorder_);
    bool is_running = false;
    while (attempts_.next()) {
      attempt_.emplace(trunk, stacks, attempts_).follow(branches);
      is_running = attempt_->simulation().run_until(until);
    }
    if (!is_running) throw std::runtime_error("the run has ended before its branch");
  }

  BranchReply run_branch(const BranchRequest& request) {
    const Asides::Listening listening(recorder_);
    BranchReply reply;
    reply.events_skipped = attempt_->simulation().events();
    attempt_->follow(request.branches);
    reply.result = attempt_->finish({.until = request.until,
                                     .watcher = request.watches_steps ? &recorder_ : nullptr,
                                     .more_faults = {request.more_faults},
                                     .until_read_of = request.until_read_of});
    reply.is_abandoned = attempts_.next();
    reply.steps = std::move(recorder_.bytes);
    return reply;
  }

 private:
  StepRecorder recorder_;
  Attempts attempts_;
  std::optional<TrunkAttempt> attempt_;
};

}  // namespace

RunResult ProgramBrancher::run(const std::shared_ptr<const Trunk>& trunk,
                               const std::vector<run::Branch>& branches,
                               const BranchOptions& options) {
  statistics_.obstacle.clear();
  if (!subject_of(trunk->scenario).has_processes) return replay(*trunk, branches, options);
  prefixes_.trim();
  std::optional<RunResult> result;
  if (Entry* const prefix = choose(trunk, branches, options)) {
    if (prefix->snapshot == nullptr) save(*prefix, branches);
    if (prefix->snapshot != nullptr) result = resume(*prefix, branches, options);
    if (!prefix->obstacle.empty()) statistics_.obstacle = prefix->obstacle;
  }
  return result ? std::move(*result) : replay(*trunk, branches, options);
}

ProgramBrancher::Entry& ProgramBrancher::note(Prefix prefix) {
  const auto found = std::find_if(prefixes_.begin(), prefixes_.end(),
                                  [&](const Prefix& known) { return known.key == prefix.key; });
  Entry& entry =
      found == prefixes_.end() ? prefixes_.add(std::move(prefix)) : prefixes_.use(*found);
  ++entry.runs;
  return entry;
}

ProgramBrancher::Entry* ProgramBrancher::choose(const std::shared_ptr<const Trunk>& trunk,
                                                const std::vector<run::Branch>& branches,
                                                const BranchOptions& options) {
  const std::vector<Brancher::Key> keys = Brancher::keys_of(*trunk, branches);
  Entry* chosen = nullptr;
  for (size_t i = 0; i < keys.size(); ++i) {
    if (std::get<Time>(keys[i]) == kStart) continue;
    Entry& exact = note({.key = keys[i], .trunk = trunk, .followed = i});
    // A snapshot with the same branches and an earlier time serves too.
    Brancher::Key earliest = keys[i];
    std::get<Time>(earliest) = kStart;
    for (Entry& other : prefixes_) {
      if (other.snapshot == nullptr || other.key < earliest || keys[i] < other.key) continue;
      chosen = &other;
      earliest = other.key;
    }
    const bool is_due = exact.runs > 1 || (options.expects_siblings && i + 1 == keys.size());
    if (!is_due || exact.snapshot != nullptr) continue;
    if (prefixes_.has_given_up()) exact.obstacle = prefixes_.last_obstacle();
    statistics_.obstacle = exact.obstacle;
    if (exact.obstacle.empty()) chosen = &exact;
  }
  return chosen == nullptr ? nullptr : &note({.key = chosen->key, .trunk = trunk});
}

void ProgramBrancher::save(Entry& prefix, std::span<const run::Branch> branches) {
  const ProgramControl control = control_of(prefix.trunk->scenario, stacks_);
  if (!control.pause) return;
  HeldRun held;
  const auto run_prefix = [&] {
    held.run_prefix(*prefix.trunk, stacks_, branches.first(prefix.followed),
                    std::get<Time>(prefix.key));
  };
  const auto run_branch = [&](const std::string& request) {
    return encode_reply(held.run_branch(decode_request(request)));
  };
  prefixes_.take(prefix, control, {run_prefix, run_branch});
  if (prefix.snapshot != nullptr) ++statistics_.saved;
}

std::optional<RunResult> ProgramBrancher::resume(Entry& prefix,
                                                 const std::vector<run::Branch>& branches,
                                                 const BranchOptions& options) {
  const auto rest = branches.begin() + static_cast<ptrdiff_t>(prefix.followed);
  const std::string request = encode_request({.branches = {rest, branches.end()},
                                              .until = options.until,
                                              .watches_steps = options.watcher != nullptr,
                                              .more_faults = options.more_faults.faults,
                                              .until_read_of = options.until_read_of});
  const std::optional<std::string> bytes = prefixes_.branch(prefix, request);
  if (!bytes) return std::nullopt;
  BranchReply reply = decode_reply(*bytes);
  if (reply.is_abandoned) {
    statistics_.obstacle = kNewSpinLoop;
    return std::nullopt;
  }
  statistics_.obstacle.clear();
  ++statistics_.restored;
  statistics_.events_skipped += reply.events_skipped;
  play_steps(reply.steps, options.watcher);
  return std::move(reply.result);
}

RunResult ProgramBrancher::replay(const Trunk& trunk, std::span<const run::Branch> branches,
                                  const BranchOptions& options) {
  RunResult result;
  for (Attempts attempts; attempts.next();) {
    TrunkAttempt attempt(trunk, stacks_, attempts);
    attempt.follow(branches);
    result = attempt.finish(options);
  }
  return result;
}

}  // namespace seedbed
