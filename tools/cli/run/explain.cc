#include "tools/cli/run/explain.h"

#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/check.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/files/output_file.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/load/named_programs.h"
#include "sim/explore/explain/likelihood.h"
#include "sim/explore/record.h"
#include "sim/os/process/real_deadline.h"
#include "sim/report/explain/account.h"
#include "sim/report/sections.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "sim/run/recheck.h"
#include "sim/run/roles/scenario_inputs.h"
#include "sim/trace/frame.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

constexpr uint64_t kMaxEffort = 1000;

struct ExplainArguments {
  std::string subject;
  std::optional<std::string> seed;
  std::optional<std::string> time;
  std::optional<std::string> effort;
  std::optional<std::string> html;
  std::optional<std::string> passing;
  bool details = false;
  bool json = false;
  SelectionArguments selection;
};

// The run that the arguments name. A scenario's run has no script until it is recorded.
struct ExplainSubject {
  Reproducer reproducer;
  bool has_script = false;
  std::string reproduce;
};

ExplainSubject subject_of_file(const ExplainArguments& arguments, const Context& context) {
  const SelectionArguments& selection = arguments.selection;
  const std::string path = find_reproducer(arguments.subject, context);
  std::error_code ignored;
  const bool exists = std::filesystem::exists(path, ignored);
  if (has_scenario_suffix(path) || (!exists && !path.ends_with(kReproducerSuffix))) {
    throw ConfigError(fmt::format(
        "'{}' is no reproducer or trace; for a scenario, say which run with --seed", path));
  }
  if (selection.mutant || selection.images || !selection.settings.empty() || selection.command ||
      selection.level || selection.directory || selection.real_time) {
    throw ConfigError(
        fmt::format("{} has its own scenario: options that change one go with --seed", path));
  }
  const std::string content = read_run_file(path);
  ExplainSubject subject{.has_script = true, .reproduce = replay_command(path, context)};
  if (content.starts_with(kTraceMagic)) {
    TraceReader reader(content, path);
    const RecordedRun recorded = prepare_replay(reader, context.protocols);
    subject.reproducer = {.scenario = recorded.scenario,
                          .seed = recorded.seed,
                          .script = recorded.script.value_or(run::Script())};
    subject.has_script = recorded.script.has_value();
  } else {
    subject.reproducer = read_reproducer(path, context);
  }
  require_servers(subject.reproducer.scenario, path);
  return subject;
}

ExplainSubject subject_of(const ExplainArguments& arguments, const Context& context) {
  if (!arguments.seed) return subject_of_file(arguments, context);
  if (arguments.subject.ends_with(kReproducerSuffix) || is_kept(arguments.subject, context))
    throw ConfigError(fmt::format("--seed: the reproducer {} has its own", arguments.subject));
  const Selection selection = select(context, arguments.selection, arguments.subject);
  const uint64_t seed = parse_seed(*arguments.seed);
  return {.reproducer = {.scenario = selection.scenario, .seed = seed},
          .reproduce = selection.reproduce(seed)};
}

double ms_of(int64_t nanoseconds) { return static_cast<double>(nanoseconds) / 1e6; }
double ms_of(Time time) { return ms_of(nanoseconds(time)); }

Json count_json(const explore::FailureCount& count) {
  return {{"runs", count.runs()}, {"failed", count.failed()}};
}

void add_likelihood(Json& json, const explore::Likelihood& likelihood, const Account& account) {
  for (const auto& sample : likelihood.sample()) {
    json["likelihood"].push_back({{"time_ms", ms_of(sample.time_ns())},
                                  {"runs", sample.futures().runs()},
                                  {"failed", sample.futures().failed()}});
  }
  if (!likelihood.rise().is_point_of_no_return()) return;
  const auto& rise = likelihood.rise();
  std::vector<std::string> events;
  for (const AccountLine& line : account.turning) events.push_back(line.text);
  json["point_of_no_return"] = {
      {"time_ms", ms_of(rise.before().time_ns())},
      {"end_ms", ms_of(rise.after().time_ns())},
      {"event", account.turning.empty() ? 0 : number(account.turning.front().event)},
      {"before", failed_share(rise.before().futures())},
      {"after", failed_share(rise.after().futures())},
      {"events", events}};
}

// Lists the faults that the search has a finding about.
void add_faults(Json& json, const explore::DecisiveFaults& found, const FailingRun& run,
                const Account& account) {
  json["faults_needed"] = !found.none_needed();
  json["sufficient_timing"] = found.sufficient_timing();
  json["fault_free_timings"] = count_json(found.fault_free_timings());
  json["without_any"] = found.without_any().verdict();
  if (found.has_without_decisive()) json["without_decisive"] = found.without_decisive().verdict();
  for (uint32_t i = 0; i < run.faults.size(); ++i) {
    const ScriptFault& fault = run.faults[i];
    const auto is_in = [&](const auto& list) {
      return std::count(list.begin(), list.end(), i) > 0;
    };
    const auto left_out = std::find_if(found.left_out().begin(), found.left_out().end(),
                                       [&](const auto& one) { return one.fault() == i; });
    const bool was_left_out = left_out != found.left_out().end();
    const bool is_decisive = is_in(found.cause());
    const bool is_substitute = is_in(found.substitute());
    if (!is_decisive && !is_substitute && !was_left_out && !is_in(found.sufficient())) continue;
    json["faults"].push_back(
        {{"line", account.faults[i]},
         {"source", fault.source},
         {"begin_ms", fault.event == kNoEvent ? Json() : Json(ms_of(fault.begin))},
         {"end_ms", fault.end ? Json(ms_of(*fault.end)) : Json()},
         {"decisive", is_decisive},
         {"substitute", is_substitute},
         {"necessary", was_left_out ? Json(left_out->is_necessary()) : Json()},
         {"sufficient", is_in(found.sufficient())},
         {"without", was_left_out ? left_out->ending().verdict() : "not run"}});
  }
}

Json explanation_json(const FailingRun& run, const FailureAnalysis& explanation,
                      const Account& account) {
  const RunResult& result = run.result;
  Json json{{"scenario", result.scenario},
            {"seed", result.seed},
            {"mutant", result.mutant},
            {"verdict", verdict_name(result)},
            {"check", result.reason_check},
            {"message", result.reason},
            {"summary", account.summary},
            {"failure_ms", has_failure(result) ? Json(ms_of(run.failure_time)) : Json()},
            {"likelihood", Json::array()},
            {"point_of_no_return", nullptr},
            {"fault_count", run.faults.size()},
            {"faults", Json::array()},
            {"excerpt", Json::array()},
            {"nearest_pass", nullptr},
            {"runs", explanation.cost.runs()},
            {"events", explanation.cost.events()},
            {"complete", explanation.is_complete()},
            {"timed_out", explanation.cost.timed_out()}};
  if (explanation.likelihood) add_likelihood(json, *explanation.likelihood, account);
  if (explanation.faults) add_faults(json, *explanation.faults, run, account);
  for (const AccountLine& line : account.excerpt) {
    json["excerpt"].push_back(
        {{"event", number(line.event)}, {"text", line.text}, {"mark", line.mark}});
  }
  if (!account.change.empty()) {
    json["nearest_pass"] = {{"change", account.change},
                            {"verdict", explanation.nearest->ending().verdict()},
                            {"time_ms", ms_of(account.parting.time)},
                            {"event", number(account.parting.event)},
                            {"failing", account.parting.failing},
                            {"passing", account.parting.passing}};
  }
  return json;
}

int say_only(const std::string& sentence, const FailingRun& run, const FailureAnalysis& diagnosis,
             bool json) {
  Page page;
  page.line(fmt::format("{}  {}", headline(run.result), plain(run_name(run.result))));
  page.paragraph(2, sentence);
  fmt::print("{}",
             json ? dump(explanation_json(run, diagnosis, {.summary = {sentence}})) : page.take());
  return kExitNothing;
}

int say_nothing_to_explain(const FailingRun& run, bool json) {
  return say_only(
      run.result.verdict == Verdict::kPass
          ? "The run passes, so there is nothing to explain; `hunt` looks for a seed that fails."
          : fmt::format("The run shows no failure to explain: {}.", run.result.reason),
      run, {}, json);
}

int say_first_run_is_unfinished(FailingRun run, bool json) {
  run.result.verdict = Verdict::kInconclusive;
  run.result.reason_check.clear();
  run.result.reason = "the time ran out before the first run had ended";
  FailureAnalysis diagnosis;
  diagnosis.cost.set_timed_out(true);
  return say_only(
      fmt::format("The explanation is unfinished: {}. Give it more --time.", run.result.reason),
      run, diagnosis, json);
}

FailingRun examine_subject(Runner& runner, const ExplainSubject& subject, bool json,
                           std::chrono::steady_clock::time_point end, const Context& context) {
  Reproducer given = subject.reproducer;
  if (given.scenario.data.real_time())
    throw ConfigError("a run in real time cannot be repeated, so it cannot be explained");
  CrashReport report = report_crash(given.scenario, given.seed, subject.reproduce, context, json);
  report.mute();
  const std::string& revision = context.program.revision;
  RealDeadline deadline(end - std::chrono::steady_clock::now());
  own_inputs(given.scenario).deadline = &deadline;
  RunResult result;
  if (!subject.has_script) given = record(runner, given.scenario, given.seed, revision, &result);
  if (deadline.has_struck()) return {.result = result, .is_cut_off = true};
  FailingRun run = examine(runner, given, revision);
  run.reproducer.scenario.inputs = subject.reproducer.scenario.inputs;
  return run;
}

// Nothing if the time runs out.
std::optional<Reproducer> passing_reproducer(Runner& runner, const FailingRun& run,
                                             const run::Script& script,
                                             std::chrono::steady_clock::time_point end) {
  Reproducer passing{.scenario = run.reproducer.scenario,
                     .seed = run.reproducer.seed,
                     .script = script,
                     .origin = run.reproducer.origin};
  RealDeadline deadline(end - std::chrono::steady_clock::now());
  own_inputs(passing.scenario).deadline = &deadline;
  const RunResult result = replay(runner, passing, {.log_choices = true});
  passing.scenario.inputs = run.reproducer.scenario.inputs;
  if (deadline.has_struck()) return std::nullopt;
  note_result(passing, result, run.reproducer.revision);
  passing.script = runner.script();
  return passing;
}

ExplainOptions explain_options(const ExplainArguments& arguments, const Scenario& scenario) {
  ExplainOptions options;
  if (arguments.effort) options.effort = parse_count("--effort", *arguments.effort, 1, kMaxEffort);
  const auto usual = subject_of(scenario).explain_time;
  options.time = arguments.time ? parse_duration("--time", *arguments.time)
                                : usual * static_cast<int64_t>(options.effort);
  return options;
}

// Such a run has no faults that an experiment could vary, and its report is the explanation.
int explain_examples(Runner& runner, const FailingRun& run, const ExplainSubject& subject,
                     const ExplainArguments& arguments, PageFile& page, const Context& context) {
  const Reproducer& failing = run.reproducer;
  say_only(fmt::format("{}. {} The report of `{}` shows the requests and their steps.",
                       plain(run.result.reason),
                       has_trial(failing.scenario)
                           ? "The trial itself orders the requests, so no fault is to blame."
                           : "Each request was sent once, without any fault.",
                       subject.reproduce),
           run, {}, arguments.json);
  if (arguments.html) {
    std::string trace = run.trace;
    if (trace.empty()) {
      record_run(runner, failing.scenario, failing.seed, {.revision = failing.revision},
                 [&](std::string_view bytes) { trace += bytes; }, {.script = &failing.script});
    }
    page.write(failing.scenario, run.result, trace, context,
               {.script = &failing.script, .reproduce = subject.reproduce});
  }
  if (arguments.passing) {
    fmt::print(stderr, "{}: no passing run was looked for, so {} is not written\n",
               context.program.name, *arguments.passing);
  }
  return kExitExpected;
}

int explain_subject(const ExplainArguments& arguments, const Context& context) {
  const ExplainSubject subject = subject_of(arguments, context);
  ExplainOptions options = explain_options(arguments, subject.reproducer.scenario);
  const InterruptReport interrupt(fmt::format("{}: interrupted\n", context.program.name));
  if (arguments.passing) require_replaceable(*arguments.passing, OutputKind::kReproducer);
  PageFile page(arguments.html, /*quiet=*/arguments.json);
  Runner runner;
  const auto deadline = std::chrono::steady_clock::now() + options.time;
  const FailingRun run = examine_subject(runner, subject, arguments.json, deadline, context);
  if (run.is_cut_off) return say_first_run_is_unfinished(run, arguments.json);
  if (!has_failure(run.result)) return say_nothing_to_explain(run, arguments.json);
  if (has_only_examples(run.reproducer.scenario))
    return explain_examples(runner, run, subject, arguments, page, context);

  const InterruptGuard guard;  // from here on there is something to show
  options.interrupted = interrupted;
  options.time =
      std::chrono::ceil<std::chrono::milliseconds>(deadline - std::chrono::steady_clock::now());
  FailureAnalysis explanation;
  {
    StatusLine progress(context.terminal);
    options.progress = [&](std::string_view search, uint64_t runs) {
      progress.show(fmt::format("explaining: {}, {} runs", search, runs));
    };
    explanation = explain_failure(runner, run, options);
  }
  const Reproducer& failing = run.reproducer;
  Account account;
  std::optional<Reproducer> passing;
  std::string trace = run.trace;
  {
    CrashReport report =
        report_crash(failing.scenario, failing.seed, subject.reproduce, context, arguments.json);
    report.mute();
    account = make_account(runner, run, explanation);
    if (arguments.passing && !account.change.empty())
      passing = passing_reproducer(runner, run, explanation.nearest->script(), deadline);
    if (arguments.html && trace.empty()) {
      record_run(runner, failing.scenario, failing.seed, {.revision = failing.revision},
                 [&](std::string_view bytes) { trace += bytes; }, {.script = &failing.script});
    }
  }
  const Json json = explanation_json(run, explanation, account);
  fmt::print("{}", arguments.json ? dump(json)
                                  : render_account(account, run, explanation,
                                                   {.colour = context.terminal.colour,
                                                    .details = arguments.details}));
  page.write(failing.scenario, run.result, trace, context,
             {.script = &failing.script, .reproduce = subject.reproduce, .explanation = json});
  if (passing) {
    const std::string path = place_for_reproducer(*arguments.passing, *passing);
    write_reproducer(path, *passing);
    if (path != *arguments.passing)
      fmt::print(stderr, "{}: {} has a failure, so the passing run is in {}\n",
                 context.program.name, *arguments.passing, path);
  } else if (arguments.passing) {
    fmt::print(stderr, "{}: {}, so {} is not written\n", context.program.name,
               account.change.empty() ? "no passing run was found" : "the time ran out",
               *arguments.passing);
  }
  return explanation.interrupted ? kExitInterrupted : kExitExpected;
}

}  // namespace

void add_explain(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ExplainArguments>();
  CLI::App& verb =
      add_verb(app, "explain",
               "Find out which faults made a run fail, and when\n"
               "The explanation comes from experiments: the command runs variants of the failing "
               "run, and compares those that fail with those that pass.",
               if_runs_programs(context, "  seedbed explain compose.yaml --seed 7\n") +
                   "  seedbed explain raft.b01-commit-old-term\n"
                   "  seedbed explain raft/crashes --seed 14 --mutant raft.b01-commit-old-term\n"
                   "  seedbed explain failure.repro --html why.html");
  verb.add_option("RUN", arguments->subject,
                  "A reproducer, a trace, or the name of a planted bug; with --seed, a scenario or "
                  "a Compose file")
      ->required();
  start_group(verb, "Experiments");
  verb.add_option("--effort", arguments->effort, "Run N times as many variants [1]")
      ->type_name("N");
  verb.add_option("--time", arguments->time,
                  "The time limit [8s, or 1m for your own programs, multiplied by --effort]")
      ->type_name("D");
  start_group(verb, "Scenario");
  verb.add_option("--seed", arguments->seed, "The seed of the failing run, in decimal or as 0x...")
      ->type_name("N");
  arguments->selection.add_to(verb);
  start_group(verb, "Output");
  verb.add_flag("--details", arguments->details,
                "Also show the run without each fault, its events, and the nearest passing run");
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.add_option("--html", arguments->html,
                  "Write an HTML page of the run and its explanation to FILE")
      ->type_name("FILE");
  verb.add_option("--passing", arguments->passing,
                  "Write the most similar passing run to FILE, as a reproducer")
      ->type_name("FILE");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return explain_subject(*arguments, context); }; });
}

}  // namespace seedbed
