#include "sim/explore/explain/explanation.h"

#include <sys/fcntl.h>
#include <unistd.h>

#include <algorithm>
#include <string>

#include "sim/explore/explain/decisive_faults.h"
#include "sim/explore/explain/likelihood.h"
#include "sim/explore/explain/nearest_pass.h"
#include "sim/explore/worker_process.h"

namespace seedbed {
namespace {

constexpr uint64_t kEventsOfExplanation = 3'000'000;
// An event of a program takes a hundred times as long, so its budget is counted in whole runs.
constexpr uint64_t kRunsOfPrograms = 120;

// Of what the earlier searches have left, in percent.
struct SearchShare {
  uint64_t events = 0;
  int64_t time = 0;
};

void discard_output() {
  const int nowhere = open("/dev/null", O_WRONLY | O_CLOEXEC);
  if (nowhere < 0) return;
  dup2(nowhere, STDOUT_FILENO);
  dup2(nowhere, STDERR_FILENO);
}

// Runs the searches one after the other. Each gets a share of what the earlier ones have left.
class Searches {
 public:
  Searches(Runner& runner, const FailingRun& run, const ExplainOptions& options)
      : runner_(runner),
        run_(run),
        options_(options),
        events_(options.effort *
                (run.is_slow() ? kRunsOfPrograms * run.result.events : kEventsOfExplanation)),
        deadline_(std::chrono::steady_clock::now() + options.time) {}

  template <class Findings>
  std::optional<Findings> run(std::string_view name, SearchShare share,
                              const std::function<Findings(Trials&)>& search) {
    using std::chrono::duration_cast;
    const auto time_left = std::max(0ms, duration_cast<std::chrono::milliseconds>(
                                             deadline_ - std::chrono::steady_clock::now()));
    // A search may overrun its share, but the last one still needs a few runs.
    const uint64_t events_left =
        std::max(events_ / 12, events_ - std::min(events_, cost_.events()));
    TrialBudget budget{.events = events_left * share.events / 100,
                       .time = time_left * share.time / 100};
    if (options_.progress)
      budget.progress = [&](uint64_t runs) { options_.progress(name, cost_.runs() + runs); };
    const auto work = [&](const MessageSocket& parent) {
      discard_output();
      budget.save = [&](const std::string& so_far) { parent.send(so_far); };
      Trials trials(runner_, run_, budget);
      parent.send(search(trials).SerializeAsString());
    };
    Findings findings;
    (void)findings.ParseFromString(last_message_of(work, [this] { return must_stop(); }));
    if (!findings.has_cost() || findings.cost().cut_off()) {
      if (!must_stop()) return std::nullopt;  // the worker has died
      cost_.set_cut_off(true);
      if (!is_interrupted()) cost_.set_timed_out(true);
      if (findings.cost().runs() == 0) return std::nullopt;
    }
    cost_.set_runs(cost_.runs() + findings.cost().runs());
    cost_.set_events(cost_.events() + findings.cost().events());
    cost_.set_timed_out(cost_.timed_out() || findings.cost().timed_out());
    if (findings.cost().used_snapshots()) cost_.set_used_snapshots(true);
    if (const std::string& obstacle = findings.cost().snapshot_obstacle(); !obstacle.empty())
      cost_.set_snapshot_obstacle(obstacle);
    return findings;
  }

  const explore::SearchCost& cost() const { return cost_; }
  bool is_interrupted() const { return options_.interrupted && options_.interrupted(); }

 private:
  bool must_stop() const {
    return is_interrupted() || std::chrono::steady_clock::now() >= deadline_;
  }

  Runner& runner_;
  const FailingRun& run_;
  const ExplainOptions& options_;
  const uint64_t events_;
  const std::chrono::steady_clock::time_point deadline_;
  explore::SearchCost cost_;
};

}  // namespace

FailureAnalysis explain_failure(Runner& runner, const FailingRun& run,
                                const ExplainOptions& options) {
  Searches searches(runner, run, options);
  FailureAnalysis found;
  const auto likelihood = [&] { return found.likelihood.value_or(explore::Likelihood()); };
  const auto faults = [&] { return found.faults.value_or(explore::DecisiveFaults()); };
  const auto search_futures = [&](SearchShare share) {
    found.likelihood = searches.run<explore::Likelihood>("futures", share, estimate_likelihood);
  };
  const auto search_faults = [&](SearchShare share) {
    found.faults = searches.run<explore::DecisiveFaults>("faults", share, [&](Trials& trials) {
      return find_decisive_faults(trials, likelihood());
    });
  };
  // A few runs say something about the faults, but nothing about the likelihood.
  if (run.is_slow()) {
    search_faults({.events = 55, .time = 100});
    search_futures({.events = 80, .time = 70});
  } else {
    search_futures({.events = 35, .time = 35});
    search_faults({.events = 85, .time = 85});
  }
  found.nearest = searches.run<explore::NearestPass>(
      "nearest passing run", {.events = 80, .time = 80},
      [&](Trials& trials) { return find_nearest_pass(trials, likelihood(), faults()); });
  if (is_point_of_no_return(likelihood(), faults(), run))
    found.likelihood->mutable_rise()->set_is_point_of_no_return(true);
  found.interrupted = searches.is_interrupted();
  found.cost = searches.cost();
  return found;
}

}  // namespace seedbed
