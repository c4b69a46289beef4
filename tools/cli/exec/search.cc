#include "tools/cli/exec/search.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "sim/child/runtimes.h"
#include "sim/child/secrets/secret_rules.h"
#include "sim/child/secrets/secrets.h"
#include "sim/core/check.h"
#include "sim/core/stall_event.h"
#include "sim/explore/replay/byte_comparison.h"
#include "sim/explore/replay/differences.h"
#include "sim/explore/replay/limit_endings.h"
#include "sim/explore/twice.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/cycle/cycle.h"
#include "tools/cli/exec/go_test_binary.h"
#include "tools/cli/exec/scenario.h"
#include "tools/cli/exec/write_back.h"
#include "tools/cli/hunt/plan.h"
#include "tools/cli/hunt/report.h"

namespace seedbed {
namespace {

uint64_t choices_at(const Reproducer& reproducer, std::string_view site) {
  const auto& choices = reproducer.script.choice();
  return std::count_if(choices.begin(), choices.end(),
                       [&](const auto& choice) { return choice.site() == site; });
}

class FailureSearch {
 public:
  FailureSearch(const Scenario& scenario, const ExecArguments& arguments, const Context& context)
      : scenario_(scenario),
        arguments_(arguments),
        context_(context),
        shrink_time_(parse_duration("--shrink-time", arguments.hunt.shrink_time)),
        hunt_{.options = campaign_options(arguments.hunt)},
        cycle_(context) {
    choose_seeds(arguments.hunt, hunt_);
    if (hunt_.options.seeds == 0)
      throw ConfigError(fmt::format("--seeds {}: an empty range", *arguments.hunt.seeds));
    if (arguments.record) const OutputFile is_writable(*arguments.record);
    hunt_.selections.push_back({.scenario = scenario});
    hunt_.options.scenarios = {scenario};
    hunt_.options.judge_coverage = false;
    hunt_.options.until_bug = !arguments.keep_going;
  }

  ExecReport search() {
    run_seeds();
    const std::vector<CampaignFinding>& findings = hunt_.result.findings;
    const auto first = std::ranges::find_if(findings, tells_of_a_bug);
    if (first == findings.end()) {
      report_no_failure();
    } else {
      report_failure(*first);
    }
    note_limitations(report_, scenario_,
                     first != findings.end() && report_.run ? report_.run->result.probes
                                                            : hunt_.result.totals().probes);
    if (interrupted()) report_.outcome = kExitInterrupted;
    return std::move(report_);
  }

 private:
  void run_seeds() {
    report_.coverage = CodeCoverage(arguments_.hunt.coverage, hunt_.options.scenarios);
    report_.coverage.start();
    hunt_.result = cycle_.hunt(hunt_.options, /*shows_progress=*/!arguments_.quiet);
    report_.coverage.finish();
    report_.runs = hunt_.result.runs;
    for (const CampaignFinding& finding : hunt_.result.findings) {
      if (tells_of_a_bug(finding) && (arguments_.keep_going || report_.failing_seeds.empty()))
        report_.failing_seeds.push_back(finding.seed);
    }
  }

  void report_no_failure() {
    const CampaignResult& result = hunt_.result;
    report_.headline = count_text(result.endings[Verdict::kPass], "seed") + " passed";
    if (interrupted()) {
      report_.headline += " before the interrupt";
    } else if (has_failed(result)) {
      report_.outcome = kExitInternal;
      report_.headline = "the hunt failed: " + why_it_failed(hunt_);
    } else if (!result.findings.empty()) {
      const CampaignFinding& first = result.findings.front();
      report_.outcome = kExitInconclusive;
      report_.seed = first.seed;
      report_.headline +=
          fmt::format(", but seed {} is inconclusive: {}", first.seed, first.message);
    } else if (result.runs == 0) {
      report_.outcome = kExitInconclusive;
      report_.headline = "the time was up before any seed had run";
    } else {
      report_.seed = hunt_.options.first_seed;
      report_.run = observe_run(scenario_, {.seed = *report_.seed}, arguments_);
      const RunResult& again = report_.run->result;
      if (was_starved(again)) {
        report_.outcome = kExitInconclusive;
        report_.headline += fmt::format(", but a second run of seed {} is inconclusive: {}",
                                        *report_.seed, again.reason);
      } else if (again.verdict != Verdict::kPass) {
        report_difference("passed at first, but then " + again.reason);
      }
    }
  }

  void report_difference(const std::string& what) {
    report_.outcome = kExitNondeterminism;
    report_.headline = fmt::format("seed {} does not repeat: it {}", *report_.seed, what);
    std::string cause = difference_when_run_again(cycle_.runner(), scenario_, report_.run->result);
    if (cause.empty()) cause = doubt_about_rdrand(scenario_);
    if (!cause.empty()) report_.notes.push_back(cause);
  }

  void report_failure(const CampaignFinding& finding) {
    report_.outcome = finding.verdict == "nondeterminism" ? kExitNondeterminism : kExitFinding;
    report_.seed = finding.seed;
    report_.headline = fmt::format("seed {} fails: {}", finding.seed, finding.message);
    report_.repeat_seed =
        command_with(fmt::format("--seed {}{}", finding.seed, scenario_options_text(arguments_)));
    if (arguments_.keep_going) {
      report_.notes.push_back(fmt::format("{} of {} failed.", report_.failing_seeds.size(),
                                          count_text(report_.runs, "seed")));
    }
    if (!can_be_recorded(finding) || (interrupted() && !arguments_.record)) return;
    std::optional<Reproducer> reproducer = reproducer_of(finding);
    report_.run = observe_run(
        reproducer ? reproducer->scenario : scenario_,
        {.seed = finding.seed, .script = reproducer ? &reproducer->script : nullptr}, arguments_);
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
      note_result(*reproducer, report_.run->result, context_.program.revision);
      note_output(*reproducer, report_.run->result);
    }
    keep(*reproducer);
    if (choices_at(*reproducer, kStallEvent) == 0 && !arguments_.no_shrink && !interrupted())
      explain_without_stalls(*reproducer);
  }

  // Nothing if none is wanted, or if the failure does not repeat.
  std::optional<Reproducer> reproducer_of(const CampaignFinding& finding) {
    const bool shrinks = !arguments_.no_shrink && is_worth_shrinking(finding) && !interrupted();
    if (!shrinks && !arguments_.record) return std::nullopt;
    if (shrinks && context_.terminal.moving_progress && !arguments_.quiet)
      fmt::print(stderr, "seedbed: shrinking the run of seed {}\n", finding.seed);
    std::optional<Reproducer> whole =
        cycle_.confirm(finding, scenario_, Cycle::Comparison::kOfVerdicts).reproducer;
    if (!whole) return std::nullopt;
    report_.is_shrunk = size_of(*whole).faults == 0;
    if (!shrinks || report_.is_shrunk) return whole;
    const auto deadline = std::chrono::steady_clock::now() + shrink_time_;
    // The experiments with the remaining stalls get at least a third of the time.
    Shrunk shrunk =
        cycle_.shrink(*whole, {.time = shrink_time_ * 2 / 3, .workers = hunt_.options.workers});
    report_.is_shrunk = shrunk.complete;
    if (!shrunk.failure.empty()) {
      report_.notes.push_back(fmt::format("The run was not shrunk: {}.", shrunk.failure));
      return std::nullopt;
    }
    if (!shrunk.complete) {
      report_.notes.push_back(fmt::format("Shrinking ended early, after {} (--shrink-time).",
                                          count_text(shrunk.runs, "run")));
    }
    if (choices_at(shrunk.best, kStallEvent) > 0) shorten_stalls(shrunk.best, deadline);
    return shrunk.best;
  }

  void shorten_stalls(Reproducer& reproducer, std::chrono::steady_clock::time_point deadline) {
    const StallAnalysis analysis = analyse_stalls(cycle_.runner(), reproducer, [&] {
      return interrupted() || std::chrono::steady_clock::now() >= deadline;
    });
    report_.kind = analysis.kind;
    report_.evidence = analysis.evidence;
    if (analysis.is_shortest) report_.shortest_stall_us = longest_stall_us(analysis.script);
    reproducer.script = analysis.script;
    reproducer.passes_without.clear();  // it quotes a line with its old length
  }

  // By default the file is not in the command's directory, where it could change the next run.
  void keep(Reproducer reproducer) {
    reproducer.about = report_.headline;
    try {
      const std::string path =
          arguments_.record
              ? std::filesystem::absolute(*arguments_.record)
              : make_exec_folder() / fmt::format("{}{}", reproducer.seed, kReproducerSuffix);
      Cycle::keep(reproducer, path);
      report_.reproducer = path;
      report_.repeat_shrunk = command_with("--replay " + shell_word(path));
      if (!go_test_line(arguments_.command, ""))
        report_.pack_command = fmt::format("{} pack {}", context_.called, shell_word(path));
    } catch (const std::runtime_error& error) {  // the failure must be reported in any case
      report_.notes.push_back(fmt::format("The reproducer was not kept: {}", error.what()));
    }
  }

  void explain_without_stalls(const Reproducer& reproducer) {
    if (!fails_without_breakpoints(reproducer)) {
      report_.outcome = kExitInconclusive;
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
    report_.outcome = kExitInconclusive;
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
    if (hunt_.result.endings[Verdict::kPass] > 0) return 0;
    if (arguments_.keep_going) return hunt_.result.runs;
    CampaignOptions options = hunt_.options;
    options.seeds = std::min(options.seeds, kSample);
    options.time = shrink_time_;
    options.until_bug = false;
    const CampaignResult sample = cycle_.hunt(options, /*shows_progress=*/false);
    return sample.endings[Verdict::kPass] > 0 ? 0 : sample.runs;
  }

  std::string command_with(const std::string& options) const {
    return exec_command_line(options, arguments_.command, scenario_.data.directory(), context_);
  }

  const Scenario& scenario_;
  const ExecArguments& arguments_;
  const Context& context_;
  std::chrono::milliseconds shrink_time_;
  Hunt hunt_;
  Cycle cycle_;
  ExecReport report_;
};

// If Cargo has started this process as a runner: the variables that it has added, each followed by
// a blank. They include those of build scripts, which may have any name.
std::string variables_from_cargo() {
  const Variables own = variables_of_process();
  if (!own.contains("CARGO_MANIFEST_DIR")) return "";
  std::ifstream file(fmt::format("/proc/{}/environ", getppid()), std::ios::binary);
  Variables of_parent;
  for (std::string text; std::getline(file, text, '\0');) apply_changes({text}, of_parent);
  std::string line;
  for (const auto& [name, value] : own) {
    const bool is_added =
        !of_parent.empty() && (!of_parent.contains(name) || of_parent[name] != value);
    const bool is_of_package =
        name.starts_with("CARGO_PKG_") || name.starts_with("CARGO_MANIFEST_");
    if ((is_added || is_of_package) && !describes_session(name) && !name.starts_with("SEEDBED_") &&
        name != "PWD" && secret_parts(name, value).empty())
      line += shell_word(fmt::format("{}={}", name, value)) + " ";
  }
  return "env " + line;
}

}  // namespace

std::string exec_command_line(const std::string& options, const std::vector<std::string>& command,
                              const std::filesystem::path& directory, const Context& context) {
  const std::string exec = fmt::format("{} exec {} --", shell_word(context.command()), options);
  std::string line = exec;
  for (const std::string& word : command) line += " " + shell_word(concealed(word));
  line = go_test_line(command, exec).value_or(variables_from_cargo() + line);
  // Test runners change the directory.
  return fmt::format("cd {} && {}", shell_word(directory.string()), line);
}

ExecReport search_for_failure(const Scenario& scenario, const ExecArguments& arguments,
                              const Context& context) {
  const InterruptGuard guard;
  return FailureSearch(scenario, arguments, context).search();
}

}  // namespace seedbed
