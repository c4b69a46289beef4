#include "tools/cli/run/replay_reproducer.h"

#include <fmt/format.h>

#include "sim/core/arena/from_outside.h"
#include "sim/core/join.h"
#include "sim/driver/examples/trials.h"
#include "sim/driver/load/named_programs.h"
#include "sim/driver/replay/present_scenario.h"
#include "sim/driver/replay/reproduction.h"
#include "sim/explore/expectation.h"
#include "sim/explore/record.h"
#include "sim/report/event_log.h"
#include "sim/report/text.h"
#include "sim/run/plan/subject.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/run/compared_bytes.h"
#include "tools/cli/run/observer_options.h"

namespace seedbed {
namespace {

// The run that the report, the trace and the page show.
struct ShownReplay {
  // Blocks.
  ShownReplay(const Reproducer& shown, const ReplayArguments& arguments, const std::string& again,
              const Context& context)
      : reproducer(shown), log(*shown.scenario.protocol), page(arguments.html, arguments.json) {
    FromOutside watcher(log);
    ObserverOptions observers({arguments.strace, arguments.keep_files, page.stderr_tap()},
                              shown.scenario);
    {
      const CrashReport report =
          report_crash(shown.scenario, shown.seed, again, context, arguments.json);
      const RunOptions options{.watchers = {&watcher}, .script = &shown.script};
      RunProgress progress(context.terminal);
      const Scenario watched = observers.watching(progress.watching(shown.scenario, "the replay"));
      Runner runner;
      result = arguments.html || arguments.new_trace
                   ? record_run(
                         runner, watched, shown.seed, provenance(context),
                         [&](std::string_view bytes) { trace += bytes; }, options)
                   : runner.run(watched, shown.seed, options);
    }
    observers.finish();
  }

  const Reproducer& reproducer;
  EventLog log;
  PageFile page;
  RunResult result;
  std::string trace;  // empty unless it is wanted
};

std::string remark_on_built_in(const Reproducer& reproducer, const RunResult& result,
                               const Context& context) {
  if (result.trace_hash == reproducer.trace_hash) return "the same run, event by event";
  // Nearly every revision changes some detail of a run, which does not concern the reader.
  if (reproducer.revision != context.program.revision && result.stale.empty() &&
      !reproducer.check.empty() && shows(result, reproducer))
    return "the same failure under the recorded faults";
  return reproducer.revision == context.program.revision
             ? "not the recorded run: the file has been changed since"
             : "not the recorded run, which is of revision " + reproducer.revision;
}

// What the run says about the reproducer itself. `found` is set for users' programs.
std::string remarks_on_replay(const Reproducer& reproducer, const RunResult& result,
                              const std::optional<Reproduction>& found, const Context& context) {
  std::string text = stale_text(reproducer.scenario, result);
  if (const std::string remark = remark_on_scenario(reproducer, context.driver()); !remark.empty())
    text += labelled_lines("changed", {remark});
  if (!reproducer.verdict.empty() && verdict_name(result) != reproducer.verdict)
    text += fmt::format("  recorded    {} {}\n", reproducer.verdict, reproducer.check);
  if (!found)
    return text + labelled_lines("replay", {remark_on_built_in(reproducer, result, context)});
  if (!found->restored.empty())
    text += labelled_lines("restored", {"the recorded " + join_with(found->restored, ", ")});
  const bool is_same = found->outcome == Reproduction::Outcome::kSameRun;
  return text + labelled_lines("replay", {found->sentence()}) +
         labelled_lines(is_same ? "changed" : "cause", found->causes());
}

// Only a shrunk script says what is to be left out.
bool was_shrunk(const run::Script& script) {
  return script.quiet_size() + script.absent_size() + script.kept_size() > 0;
}

std::vector<NextStep> next_steps_after(const Reproducer& reproducer, Verdict verdict,
                                       const std::string& file, const Context& context) {
  std::vector<NextStep> next;
  const bool fails = !reproducer.check.empty() && verdict != Verdict::kPass;
  if (verdict != Verdict::kPass && !was_shrunk(reproducer.script)) {
    next.push_back({fmt::format("{} shrink {} --out small.repro", context.called, file),
                    "remove what the failure does not need"});
  }
  if (fails && !has_only_examples(reproducer.scenario))
    next.push_back({fmt::format("{} explain {}", context.called, file), "find out why it fails"});
  next.push_back({fmt::format("{} show {}", context.called, file), "read its events"});
  if (subject_of(reproducer.scenario).has_own_io && fails) {
    next.push_back({fmt::format("{} replay {} --inside n1 -- ls -l", context.called, file),
                    "run a command of your own on a node, at the failure"});
  }
  const std::string& mutant = reproducer.scenario.mutant;
  if (!mutant.empty()) {
    const std::string name = mutant.substr(mutant.find(':') + 1);  // without its component
    next.push_back({fmt::format("{} list mutants {}", context.called, name),
                    "what was planted, and which check must notice it"});
  }
  return next;
}

void print_replay(const Reproducer& recorded, const ShownReplay& shown,
                  const std::optional<Reproduction>& found, ReportFacts facts,
                  const ReplayArguments& arguments, const Context& context) {
  const Scenario& scenario = shown.reproducer.scenario;
  const RunResult& result = shown.result;
  const ComparedBytes compared{
      .scenario = scenario,
      .bytes = found ? found->bytes : ByteComparison(),
      .lacks_digest = !recorded.verdict.empty() && recorded.output.light_hash() == 0};
  if (!arguments.json) {
    facts.remarks =
        remarks_on_replay(recorded, result, found, context) + compared.text(facts.details);
    return fmt::print("{}", result_text(scenario, result, facts, context));
  }
  Json json = result_json(result, context.program.revision);
  json["faults"] = to_json(result.faults);
  json["recorded"] = {{"verdict", recorded.verdict},
                      {"check", recorded.check},
                      {"trace_hash", hash_text(recorded.trace_hash)},
                      {"revision", recorded.revision}};
  json["stale"] = result.stale;
  compared.add_to(json);
  if (found) json["reproduction"] = reproduction_json(*found);
  if (found && subject_of(scenario).has_own_io)
    json["programs_changed"] = found->differences.programs_changed;
  if (arguments.new_trace) json["trace"] = *arguments.new_trace;
  if (arguments.html) json["page"] = *arguments.html;
  add_waits(json, report_input(scenario, result, facts, context));
  fmt::print("{}", dump(json));
}

}  // namespace

std::string labelled_lines(std::string_view label, const std::vector<std::string>& lines) {
  std::string text;
  for (const std::string& line : lines) text += fmt::format("  {:<12}{}\n", label, plain(line));
  return text;
}

std::string stale_text(const Scenario& scenario, const RunResult& result) {
  // A program's script has a line for each switch of threads.
  constexpr size_t kShownOfPrograms = 3;
  std::vector<std::string> lines;
  for (const std::string& line : result.stale) {
    if (lines.size() == kShownOfPrograms && subject_of(scenario).is_users_code) {
      lines.push_back(fmt::format("and {} more", result.stale.size() - lines.size()));
      break;
    }
    lines.push_back("matches nothing here: " + line);
  }
  return labelled_lines("stale", lines);
}

int replay_reproducer(const ReplayArguments& arguments, const std::string& content,
                      OutputFile* trace, const Context& context) {
  const PreparedReplay ready =
      prepare_replay(parse_stored(arguments.trace, content, context.protocols),
                     RepeatRecordedRun{arguments.overlays}, context.driver());
  const Reproducer& recorded = ready.reproducer;
  require_servers(recorded.scenario, arguments.trace);
  if (!ready.remark.empty()) context.driver().note(ready.remark);
  const std::string file = shell_word(arguments.typed);
  std::string overlays;
  for (const std::string& path : arguments.overlays)
    overlays += " --overlay " + shell_word(std::filesystem::absolute(path).string());
  const std::string again = replay_command(arguments.trace, context) + overlays;
  std::optional<Reproduction> found;
  std::optional<ShownReplay> shown(std::in_place, recorded, arguments, again, context);
  if (subject_of(recorded.scenario).is_users_code) {
    found = assess_replay(recorded, shown->result, ready.known_changes, context.driver());
    found->restored = ready.restored;
  }
  if (found && found->nearby) {
    // The folder was empty before the first run.
    if (arguments.keep_files) {
      for (const auto& entry : std::filesystem::directory_iterator(*arguments.keep_files))
        remove_all(entry);
    }
    shown.emplace(*found->nearby, arguments, again, context);
  }
  const Reproducer& reproducer = shown->reproducer;
  const ReportFacts facts{
      .events = shown->log.events(),
      .reproduce = fmt::format("{} replay {}{}", context.called, file, overlays),
      .trace_path = arguments.new_trace ? shell_word(*arguments.new_trace) : "",
      .passes_without = reproducer.passes_without,
      .next = found && found->nearby
                  ? std::vector<NextStep>{{fmt::format("{} regress {} --record found",
                                                       context.called, file),
                                           "keep the schedule that fails here"}}
                  : next_steps_after(reproducer, shown->result.verdict, file, context),
      .script = &reproducer.script,
      .details = arguments.details};
  if (trace != nullptr) {
    trace->write(shown->trace);
    trace->commit();
  }
  // The JSON names the page, so it comes after it.
  if (!arguments.json) print_replay(recorded, *shown, found, facts, arguments, context);
  shown->page.write(reproducer.scenario, shown->result, shown->trace, context,
                    {.script = &reproducer.script, .reproduce = again});
  if (arguments.json) print_replay(recorded, *shown, found, facts, arguments, context);
  if (found && found->is_nondeterministic) return kExitNondeterminism;
  if (found && found->bundle_is_short) return kExitInconclusive;
  const bool is_reproduced =
      found && found->was_failure && found->outcome != Reproduction::Outcome::kNotReproduced;
  if (!shown->result.stale.empty() && !is_reproduced) return kExitNothing;
  return exit_code(judge(reproducer.scenario, shown->result));
}

}  // namespace seedbed
