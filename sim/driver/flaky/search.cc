#include "sim/driver/flaky/search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <set>

#include "sim/core/check.h"
#include "sim/core/stall_event.h"
#include "sim/driver/cycle.h"
#include "sim/driver/flaky/write_order.h"
#include "sim/explore/reproducer.pb.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/differences.h"
#include "sim/explore/reproducer/replay/failure_identity.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/explore/reproducer/shrink_clock.h"
#include "sim/explore/twice.h"
#include "sim/explore/worker_process.h"
#include "sim/os/process/runtimes.h"
#include "sim/os/process/temporary_root.h"
#include "sim/os/process/usage_clock.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/programs/plan/program_plan.h"
#include "sim/report/text.h"
#include "sim/run/qualification.h"
#include "sim/run/roles/exec_names.h"
#include "sim/run/roles/scenario_inputs.h"

namespace seedbed {
namespace {

// Without --keep-going, a hunt that has its failure tries only so many seeds for another.
constexpr uint64_t kMaxSeedsBelowMargin = 100;

uint64_t choices_at(const Reproducer& reproducer, std::string_view site) {
  const auto& choices = reproducer.script.choice();
  return std::count_if(choices.begin(), choices.end(),
                       [&](const auto& choice) { return choice.site() == site; });
}

// Adds a note for each limitation of the supervisor that is among `probes`.
void note_limitations(CommandResult& report, const Scenario& scenario, const Tally& probes) {
  for (const ProbeSpec& probe : scenario.protocol->probes) {
    if (const auto sentence = qualification(probe, probes)) report.notes.push_back(*sentence);
  }
}

// Hunts for at most `time`, if that is set, and subtracts what it has taken.
CampaignResult hunt_within(std::optional<std::chrono::milliseconds>& time, Cycle& cycle,
                           CampaignOptions options) {
  options.time = time;
  const Duration begin = coarse_real_time();
  CampaignResult result = cycle.hunt(std::move(options));
  if (time)
    *time -=
        std::min(*time, std::chrono::ceil<std::chrono::milliseconds>(coarse_real_time() - begin));
  return result;
}

class FailureSearch {
 public:
  FailureSearch(const Scenario& scenario, FailureSearchOptions options,
                const DriverContext& context)
      : scenario_(scenario), options_(std::move(options)), context_(context), cycle_(context) {
    CHECK(options_.hunt.seeds > 0);
    options_.hunt.scenarios = {scenario};
    options_.hunt.judge_coverage = false;
    options_.hunt.until_bug = !options_.keeps_going;
    if (options_.replaces_record) report_.reproducer = options_.record.value_or("");
  }

  CommandResult search() {
    run_seeds();
    const std::vector<CampaignFinding>& findings = hunted_.findings;
    const auto first = std::ranges::find_if(findings, tells_of_a_bug);
    if (first == findings.end()) {
      report_no_failure();
    } else {
      report_failure(*first);
    }
    note_limitations(report_, scenario_,
                     first != findings.end() && report_.run ? report_.run->result.probes
                                                            : hunted_.totals().probes);
    if (context_.interrupted()) report_.outcome = SearchOutcome::kInterrupted;
    return std::move(report_);
  }

  std::string keep_seed(uint64_t seed) {
    RunResult result;
    const Reproducer whole = record(cycle_.runner(), scenario_, seed, context_.revision, &result);
    if (classify(result.verdict) == SearchOutcome::kFinding) keep(whole);
    return report_.reproducer;
  }

  const std::vector<CampaignFinding>& findings() const { return hunted_.findings; }
  // What remains of --time after the seeds.
  std::optional<std::chrono::milliseconds> time_left() const { return time_left_; }

 private:
  void run_seeds() {
    CampaignOptions covered = options_.hunt;
    own_inputs(covered.scenarios.front()).block_watcher = options_.coverage;
    bool has_kept = !options_.keeps_going;
    covered.progress = [&](const CampaignResult& so_far) {
      const auto first = std::ranges::find_if(so_far.findings, tells_of_a_bug);
      if (first == so_far.findings.end() || std::exchange(has_kept, true)) return;
      // The hunt may go on for long. This process must have no runner while it forks workers.
      report_.reproducer =
          last_message_of([&](const MessageSocket& parent) { parent.send(keep_seed(first->seed)); },
                          context_.interrupted);
    };
    time_left_ = covered.time;
    hunted_ = hunt_within(time_left_, cycle_, covered);
    report_.runs = hunted_.runs;
    for (const CampaignFinding& finding : hunted_.findings) {
      if (tells_of_a_bug(finding) && (options_.keeps_going || report_.failing_seeds.empty()))
        report_.failing_seeds.push_back(finding.seed);
    }
  }

  void report_no_failure() {
    const CampaignResult& result = hunted_;
    report_.outcome = classify(result);
    report_.headline = count_text(result.endings[Verdict::kPass], "seed") + " passed";
    if (context_.interrupted()) {
      report_.headline += " before the interrupt";
    } else if (has_failed(result)) {
      report_.headline = "the hunt failed: " + failure_of_hunt(result);
    } else if (!result.findings.empty()) {
      const CampaignFinding& first = result.findings.front();
      report_.outcome = SearchOutcome::kInconclusive;
      report_.seed = first.seed;
      report_.headline +=
          fmt::format(", but seed {} is inconclusive: {}", first.seed, first.message);
    } else if (result.runs == 0) {
      report_.headline = "the time was up before any seed had run";
    } else {
      report_.seed = options_.hunt.first_seed;
      report_.run = observe_run(scenario_, *report_.seed, nullptr, options_.display);
      const RunResult& again = report_.run->result;
      if (was_starved(again)) {
        report_.outcome = SearchOutcome::kInconclusive;
        report_.headline += fmt::format(", but a second run of seed {} is inconclusive: {}",
                                        *report_.seed, again.reason);
      } else if (again.verdict != Verdict::kPass) {
        report_difference("passed at first, but then " + again.reason);
      }
    }
  }

  void report_difference(const std::string& what) {
    report_.outcome = SearchOutcome::kNondeterminism;
    options_.kept.withdraw(std::exchange(report_.reproducer, ""));
    report_.headline = fmt::format("seed {} does not repeat: it {}", *report_.seed, what);
    std::string cause = difference_when_run_again(cycle_.runner(), scenario_, report_.run->result);
    if (cause.empty()) cause = doubt_about_rdrand(scenario_, report_.run->result);
    if (!cause.empty()) report_.notes.push_back(cause);
  }

  void report_failure(const CampaignFinding& finding) {
    report_.outcome = classify(finding);
    report_.seed = finding.seed;
    report_.identity = failure_name_of(finding.check, finding.diagnosis);
    report_.headline = fmt::format("seed {} fails: {}", finding.seed, finding.message);
    if (options_.keeps_going) {
      report_.notes.push_back(fmt::format("{} of {} failed.", report_.failing_seeds.size(),
                                          count_text(report_.runs, "seed")));
    }
    if (!can_be_recorded(finding) || (context_.interrupted() && !options_.record)) return;
    std::optional<Reproducer> reproducer = reproducer_of(finding);
    report_.run = observe_run(reproducer ? reproducer->scenario : scenario_, finding.seed,
                              reproducer ? &reproducer->script : nullptr, options_.display);
    if (was_starved(report_.run->result)) {
      report_.notes.push_back("The failure cannot be shown again: " + report_.run->result.reason);
      return report_.run.reset();
    }
    if (report_.run->result.verdict == Verdict::kPass)
      return report_difference("passes now, but at first " + finding.message);
    report_.headline = fmt::format("seed {} fails: {}", finding.seed, report_.run->result.reason);
    if (const size_t stalls = report_.run->stalls.size(); stalls > 0) {
      report_.stalls_heading =
          fmt::format("The {} {}{}:", report_.is_shrunk ? "failure needs" : "run has",
                      count_text(stalls, "stall"),
                      report_.shortest_stall_us > 0 ? ", here as short as possible" : "");
    }
    if (!reproducer) return;
    if (report_.kind) {  // its stalls have changed
      note_result(*reproducer, report_.run->result, context_.revision);
      note_output(*reproducer, report_.run->result);
    }
    if (choices_at(*reproducer, kStallEvent) == 0 && options_.shrinks && !context_.interrupted())
      explain_without_stalls(*reproducer);
    keep(*reproducer);
    if (options_.shrinks && !context_.interrupted()) note_swapped_writes(*reproducer);
  }

  void note_swapped_writes(Reproducer calm) {
    if (calm.script.choice().empty()) return;
    calm.script.clear_choice();
    const std::string sentence =
        swapped_writes(report_.run->result, [&] { return replay(cycle_.runner(), calm); });
    if (!sentence.empty()) report_.notes.push_back(sentence);
  }

  // Nothing if the failure does not repeat.
  std::optional<Reproducer> reproducer_of(const CampaignFinding& finding) {
    const bool shrinks = options_.shrinks && is_worth_shrinking(finding) && !context_.interrupted();
    if (shrinks) context_.announce(fmt::format("shrinking the run of seed {}", finding.seed));
    std::optional<Reproducer> whole =
        cycle_.confirm(finding, scenario_, Cycle::Comparison::kOfVerdicts).reproducer;
    if (!whole) return std::nullopt;
    report_.is_shrunk = size_of(*whole).faults == 0;
    if (!shrinks || report_.is_shrunk) return whole;
    keep(*whole);
    // The experiments with the remaining stalls get at least a third of the time.
    const ShrinkTime& time = options_.shrink_time;
    Shrunk shrunk = cycle_.shrink(
        *whole, {.time = {time.length * 2 / 3, time.is_stated}, .workers = options_.hunt.workers});
    report_.is_shrunk = shrunk.complete;
    if (!shrunk.failure.empty()) {
      report_.notes.push_back(fmt::format("The run was not shrunk: {}.", shrunk.failure));
      return std::nullopt;
    }
    if (!shrunk.complete) {
      report_.notes.push_back(fmt::format("Shrinking ended early, after {}{}.",
                                          count_text(shrunk.runs, "run"),
                                          context_.interrupted() ? "" : " (--shrink-time)"));
    }
    if (choices_at(shrunk.best, kStallEvent) > 0)
      shorten_stalls(shrunk.best, time.length - shrunk.spent);
    return shrunk.best;
  }

  void shorten_stalls(Reproducer& reproducer, Duration budget) {
    ShrinkClock clock(/*counts_processor_time=*/!options_.shrink_time.is_stated);
    const StallAnalysis analysis = analyse_stalls(cycle_.runner(), reproducer, [&] {
      return context_.interrupted() || clock.spent() >= budget;
    });
    report_.kind = analysis.kind;
    report_.evidence = analysis.evidence;
    if (analysis.is_shortest) report_.shortest_stall_us = longest_stall_us(analysis.script);
    reproducer.script = analysis.script;
    reproducer.passes_without.clear();  // it quotes a line with its old length
  }

  std::shared_ptr<explore::ExecFinding> finding_for_regress(const Reproducer& reproducer) const {
    auto finding = std::make_shared<explore::ExecFinding>();
    finding->set_kind(to_string(report_.kind.value_or(FailureKind::kUndecided)));
    // Which later seeds have run depends on the workers.
    const uint64_t own = options_.keeps_going && !report_.failing_seeds.empty()
                             ? report_.runs / report_.failing_seeds.size()
                             : reproducer.seed - options_.hunt.first_seed + 1;
    finding->set_seeds_per_failure(std::max(options_.seeds_per_failure, own));
    if (!options_.prints_ids || reproducer.diagnosis.test.empty())
      finding->mutable_test()->Assign(options_.tests.begin(), options_.tests.end());
    return finding;
  }

  // By default the file is not in the command's directory, where it could change the next run.
  void keep(Reproducer reproducer) {
    reproducer.about = fmt::format("seed {} fails: {}", reproducer.seed, reproducer.message);
    reproducer.origin.build = options_.build;
    reproducer.origin.finding = finding_for_regress(reproducer);
    std::string& path = report_.reproducer;
    try {
      if (!path.empty()) {
        write_reproducer(path, reproducer);
      } else if (options_.record) {
        path = Cycle::keep(reproducer, std::filesystem::absolute(*options_.record));
      } else {
        path = Cycle::keep(reproducer, make_exec_folder() /
                                           fmt::format("{}{}", reproducer.seed, kReproducerSuffix));
      }
      options_.kept.on_kept(options_.name, reproducer, path);
    } catch (const std::runtime_error& error) {  // the failure must be reported in any case
      if (!path.empty() || !report_.record_failure.empty()) return;
      report_.record_failure = fmt::format("The reproducer was not kept: {}", error.what());
      report_.notes.push_back(report_.record_failure);
    }
  }

  void explain_without_stalls(const Reproducer& reproducer) {
    if (!fails_without_breakpoints(reproducer)) {
      report_.outcome = SearchOutcome::kInconclusive;
      report_.notes.emplace_back(
          "Inconclusive: the failure needs no stall, but goes away without breakpoints. The "
          "program may read its own code. Try --set options.supervision.stall_at=calls.");
      return;
    }
    const uint64_t switches = choices_at(reproducer, "thread.switch");
    if (report_.is_shrunk) report_.kind = switches > 0 ? FailureKind::kRace : FailureKind::kNoStall;
    if (report_.kind == FailureKind::kRace)
      report_.evidence = "This is a race: the failure needs an order of threads.";
    report_.notes.push_back(fmt::format(
        "The command fails without any stall{}.",
        switches == 0 ? ""
                      : ", but with " + count_text(switches, "preemption") + " at system calls"));
    const uint64_t tried = seeds_if_all_fail();
    if (tried < 2) return;
    report_.notes.push_back(fmt::format(
        "It fails in every seed that was tried ({}): check that it passes without Seedbed.",
        tried));
    if (report_.run->refused_calls().empty()) return;
    report_.outcome = SearchOutcome::kInconclusive;
    report_.notes.emplace_back("Inconclusive: a refused system call may be the cause.");
  }

  // A runtime gets four processors in the runs that draw stalls, and one in the others.
  bool fails_without_breakpoints(Reproducer control) {
    control.scenario.options.reset(scenario_.options->New());
    control.scenario.options->CopyFrom(*scenario_.options);
    set_field(control.scenario, "options.supervision.stall_percent=0");
    if (shows(replay(cycle_.runner(), control), control)) return true;
    bool differs = false;
    for (const KnownRuntime& runtime : known_runtimes()) {
      const char* const variable = runtime.processors_variable;
      if (variable == nullptr || std::getenv(variable) != nullptr) continue;
      control.scenario.data.mutable_role(0)->add_env(fmt::format("{}=4", variable));
      differs = true;
    }
    return differs && shows(replay(cycle_.runner(), control), control);
  }

  // The number of seeds that were tried; 0 if one of them passes.
  uint64_t seeds_if_all_fail() {
    constexpr uint64_t kSample = 10;
    if (hunted_.endings[Verdict::kPass] > 0) return 0;
    if (options_.keeps_going) return hunted_.runs;
    CampaignOptions options = options_.hunt;
    options.seeds = std::min(options.seeds, kSample);
    options.time.reset();
    if (options_.shrink_time.is_stated) options.time = options_.shrink_time.length;
    options.until_bug = false;
    const CampaignResult sample = cycle_.hunt(options, /*shows_progress=*/false);
    return sample.endings[Verdict::kPass] > 0 ? 0 : sample.runs;
  }

  const Scenario& scenario_;
  FailureSearchOptions options_;
  const DriverContext& context_;
  CampaignResult hunted_;
  Cycle cycle_;
  CommandResult report_;
  std::optional<std::chrono::milliseconds> time_left_;
};

// Adds the different failures of a hunt to its first one, and hunts below each tight timeout.
class OtherFailures {
 public:
  OtherFailures(CommandResult& first, Scenario scenario, FailureSearchOptions options,
                const DriverContext& context)
      : first_(first),
        scenario_(std::move(scenario)),
        options_(std::move(options)),
        context_(context) {
    note(first);
  }

  void search(const std::vector<CampaignFinding>& findings) {
    // Otherwise, which later seeds have run depends on the workers.
    if (options_.keeps_going) explain_new(findings, {first_.identity});
    while (margin_us_ > 0 && !context_.interrupted() && options_.hunt.time != 0ms) {
      max_stall_ms_ = max_stall_below(std::exchange(margin_us_, 0), scenario_);
      if (max_stall_ms_ == 0) return;
      set_field(scenario_, setting_of_max_stall(max_stall_ms_));
      hunt_below_margin();
    }
  }

 private:
  void note(const CommandResult& failure) {
    const bool is_tight = failure.kind == FailureKind::kTightTimeout;
    (is_tight ? tight_ : settled_).insert(failure.identity);
    if (is_tight && (margin_us_ == 0 || failure.shortest_stall_us < margin_us_))
      margin_us_ = failure.shortest_stall_us;
  }

  void hunt_below_margin() {
    CampaignOptions hunt = options_.hunt;
    hunt.scenarios = {scenario_};
    hunt.judge_coverage = false;
    if (!options_.keeps_going) hunt.seeds = std::min(hunt.seeds, kMaxSeedsBelowMargin);
    Cycle cycle(context_);
    const CampaignResult result = hunt_within(options_.hunt.time, cycle, hunt);
    first_.notes.push_back(fmt::format(
        "The hunt went on with stalls of at most {} ms: {} of {} passed.", max_stall_ms_,
        result.endings[Verdict::kPass], count_text(result.runs, "seed")));
    explain_new(result.findings, settled_);
  }

  void explain_new(const std::vector<CampaignFinding>& findings, std::set<std::string> known) {
    for (const CampaignFinding& finding : findings) {
      const std::string name = failure_name_of(finding.check, finding.diagnosis);
      if (context_.interrupted() || !tells_of_a_bug(finding) || !known.insert(name).second)
        continue;
      CommandResult other = FailureSearch(scenario_, options_for(finding), context_).search();
      // A race may end in the same assertion as a timeout.
      if (tight_.contains(name) && other.kind != FailureKind::kRace) {
        options_.kept.withdraw(other.reproducer);
        continue;
      }
      other.max_stall_ms = max_stall_ms_;
      note(other);
      first_.others.push_back(std::move(other));
    }
  }

  FailureSearchOptions options_for(const CampaignFinding& finding) const {
    const size_t number = first_.others.size() + 2;
    FailureSearchOptions options{.hunt = options_.hunt,
                                 .shrinks = options_.shrinks && number <= kMaxExplainedFailures,
                                 .shrink_time = options_.shrink_time,
                                 .kept = options_.kept,
                                 .seeds_per_failure = first_.runs,
                                 .tests = options_.tests,
                                 .prints_ids = options_.prints_ids};
    options.hunt.first_seed = finding.seed;
    options.hunt.seeds = 1;
    options.hunt.time.reset();
    if (options_.record) {
      const std::filesystem::path path = *options_.record;
      // Such a file may be the user's, or hold a failure of an earlier hunt.
      for (size_t suffix = number; !options.record || std::filesystem::exists(*options.record);
           ++suffix)
        options.record = path.parent_path() / fmt::format("{}-{}{}", path.stem().string(), suffix,
                                                          path.extension().string());
    }
    return options;
  }

  CommandResult& first_;
  Scenario scenario_;
  FailureSearchOptions options_;
  const DriverContext& context_;
  std::set<std::string> tight_;    // the names of the tight timeouts
  std::set<std::string> settled_;  // and of the other failures
  uint64_t margin_us_ = 0;         // below which no seed has run yet
  int max_stall_ms_ = 0;
};

}  // namespace

CommandResult search_for_failure(const Scenario& scenario, const FailureSearchOptions& options,
                                 const DriverContext& context) {
  std::optional<FailureSearch> search(std::in_place, scenario, options, context);
  CommandResult first = search->search();
  if (!options.seeks_others || first.outcome != SearchOutcome::kFinding) return first;
  const std::vector<CampaignFinding> findings = search->findings();
  FailureSearchOptions rest = options;
  rest.hunt.time = search->time_left();
  search.reset();  // the next runner needs the address of its stacks
  OtherFailures(first, scenario, rest, context).search(findings);
  return first;
}

void KeptFailures::withdraw(const std::string& file) const {
  if (std::error_code ignored; !file.empty() && std::filesystem::remove(file, ignored))
    on_withdrawn(file);
}

std::string keep_failing_seed(const Scenario& scenario, uint64_t seed,
                              const FailureSearchOptions& options, const DriverContext& context) {
  return FailureSearch(scenario, options, context).keep_seed(seed);
}

CommandResult run_command_once(const Scenario& scenario, uint64_t seed, const run::Script* script,
                               const RunDisplay& display) {
  CommandResult report{.run = observe_run(scenario, seed, script, display), .seed = seed};
  const RunResult& result = report.run->result;
  report.outcome = classify(result.verdict);
  if (report.outcome == SearchOutcome::kFinding) report.failing_seeds = {seed};
  if (result.verdict != Verdict::kPass &&
      (result.reason_check != exec_names::kSucceeds || result.diagnosis.process_end.empty() ||
       result.verdict == Verdict::kInconclusive))
    report.headline = result.reason;
  note_limitations(report, scenario, result.probes);
  return report;
}

std::string failure_name_of(const std::string& check, const Diagnosis& diagnosis) {
  return to_string(identity_of(check, diagnosis)) +
         (diagnosis.place.empty() ? "" : " (" + diagnosis.place + ")");
}

int max_stall_below(uint64_t margin_us, Scenario scenario) {
  constexpr uint64_t kStallsInMargin = 4;
  const int below = std::max(static_cast<int>(margin_us / 1000 / kStallsInMargin), 1);
  const auto& settings = programs::options_of_servers(scenario)->supervision();
  return !settings.has_max_stall_ms() || below < settings.max_stall_ms() ? below : 0;
}

std::string setting_of_max_stall(int max_stall_ms) {
  return fmt::format("options.supervision.max_stall_ms={}", max_stall_ms);
}

}  // namespace seedbed
