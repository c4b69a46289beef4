// seedbed replay: a recorded run, run again and compared event by event; or a reproducer, which
// says in text what is to go wrong.
//
// It is run twice: once as it was recorded, and once in memory that is laid out and filled
// differently, after the first has left behind whatever it leaves. Code that depends on addresses,
// on memory that it has not written, or on an earlier run shows one of these times.
#include <fmt/format.h>

#include <memory>
#include <optional>
#include <utility>

#include "sim/driver/files/output_file.h"
#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/load/named_programs.h"
#include "sim/explore/concealed_trace.h"
#include "sim/explore/expectation.h"
#include "sim/explore/record.h"
#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/explore/reproducer/replay/differences.h"
#include "sim/explore/reproducer/replay/limit_endings.h"
#include "sim/report/event_log.h"
#include "sim/report/sections.h"
#include "sim/run/plan/subject.h"
#include "sim/run/recheck.h"
#include "sim/trace/diff.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/run/compared_bytes.h"
#include "tools/cli/run/debug/debug_at.h"
#include "tools/cli/run/debug/inside.h"
#include "tools/cli/run/observer_options.h"
#include "tools/cli/run/replay_reproducer.h"

namespace seedbed {
namespace {

struct Replayed {
  bool differs() const { return divergence || bytes.fails(); }

  RunResult result;
  std::string trace;  // of that run
  std::optional<Divergence> divergence;
  ByteComparison bytes;
  bool lacks_digest = false;  // of the original
  Differences differences;    // between their manifests, if the runs differ
};

void require_whole(const TraceReader& reader) {
  if (!reader.complete()) {
    throw ConfigError(fmt::format("{}; record it again with seed {}", reader.ending(),
                                  seed_text(reader.header().seed())));
  }
}

const run::Script* script_of(const RecordedRun& recorded) {
  return recorded.script ? &*recorded.script : nullptr;
}

// Compares the bytes of a replay whose hash is the recorded one. Its events can then differ from
// the recorded ones only in their contents.
void compare_contents(Replayed& replayed, const Scenario& scenario, const trace::Footer& footer) {
  ByteComparison bytes = compare_bytes(footer.output(), output_of_run(scenario, replayed.result));
  if (const auto& split = replayed.divergence; split && bytes.difference.empty())
    bytes.difference = fmt::format("event {} differs, in: {}", split->position, split->fields);
  if (!bytes.doubt.empty()) replayed.divergence.reset();
  if (bytes.fails() || replayed.bytes.difference.empty()) replayed.bytes = std::move(bytes);
}

Replayed run_again(const RecordedRun& recorded, const TraceFile& original,
                   const trace::Footer& footer, ObserverOptions& observers) {
  constexpr uint64_t kOtherMemory = 0x9e3779b9;
  Replayed replayed;
  replayed.lacks_digest = !footer.has_output();
  // Earlier releases stored real values, and this process may know further secrets.
  const std::string concealed_original = concealed_trace(std::string(original.content));
  Runner runner;
  for (const uint64_t salt : {uint64_t{0}, kOtherMemory}) {
    std::string& trace = replayed.trace;
    trace.clear();
    replayed.result =
        record_run(runner, salt == 0 ? observers.watching(recorded.scenario) : recorded.scenario,
                   recorded.seed, {.revision = recorded.revision},
                   [&](std::string_view bytes) { trace += bytes; },
                   {.script = script_of(recorded), .salt = salt});
    replayed.divergence = diff_traces(
        {concealed_original, original.name},
        {concealed_trace(trace), salt == 0 ? "the replay" : "the replay in other memory"});
    if (replayed.result.trace_hash == footer.light_hash())
      compare_contents(replayed, recorded.scenario, footer);
    if (replayed.differs()) break;
  }
  if (replayed.differs() && footer.has_manifest())
    replayed.differences = differences_from(footer.manifest(), recorded.scenario, replayed.result);
  return replayed;
}

std::string_view explanation(const Replayed& replayed, SameCode same) {
  if (!replayed.differs())
    return replayed.bytes.difference.empty() ? "the same, event by event" : "the same events";
  if (!replayed.differences.is_empty()) return "not the same; the programs have other inputs here";
  switch (same) {
    case SameCode::kYes:
      return "NOT the same, although the code is: something in it is nondeterministic";
    case SameCode::kNo: return "not the same; the trace comes from another revision";
    case SameCode::kUnknown: break;
  }
  return "not the same; the trace comes from another build of uncommitted code";
}

void print(const Replayed& replayed, SameCode same, const RecordedRun& recorded,
           const ReplayArguments& arguments, const Context& context) {
  const std::string& revision = context.program.revision;
  EventLog log(*recorded.scenario.protocol);
  TraceReader reader(replayed.trace, "the replay");
  const bool is_brief = replayed.result.verdict == Verdict::kPass && !arguments.details;
  if (!is_brief) replay(reader, {&log});
  // The given trace shows this run only if the two are the same.
  const std::string trace = replayed.differs() ? "" : shell_word(arguments.trace);
  ReportFacts facts{
      .events = log.events(),
      .reproduce = fmt::format("{} replay {}", context.called, shell_word(arguments.typed)),
      .trace_path = arguments.new_trace ? shell_word(*arguments.new_trace) : trace,
      .script = script_of(recorded),
      .details = arguments.details};
  const ComparedBytes compared{.scenario = recorded.scenario,
                               .bytes = replayed.bytes,
                               .has_payloads = true,
                               .lacks_digest = replayed.lacks_digest};
  if (arguments.json) {
    Json json = result_json(replayed.result, revision);
    json["recorded_revision"] = recorded.revision;
    json.update(divergence_json(replayed.divergence));
    json["same"] = !replayed.differs();
    compared.add_to(json);
    json["explanation"] = explanation(replayed, same);
    if (subject_of(recorded.scenario).is_users_code) json["causes"] = replayed.differences.lines();
    json["stale"] = replayed.result.stale;
    if (arguments.new_trace) json["trace"] = *arguments.new_trace;
    if (arguments.html) json["page"] = *arguments.html;
    add_waits(json, report_input(recorded.scenario, replayed.result, facts, context));
    fmt::print("{}", dump(json));
    return;
  }
  facts.remarks = stale_text(recorded.scenario, replayed.result) +
                  fmt::format("  replay      {}\n{}", explanation(replayed, same),
                              compared.text(arguments.details));
  if (recorded.revision != revision)
    facts.remarks +=
        fmt::format("  revision    {} here, {} in the trace\n", revision, recorded.revision);
  if (is_brief) {
    Page page;
    page.line(fmt::format("{}  {}", verdict_text("pass", context.terminal),
                          plain(run_name(replayed.result))));
    drawn_configuration(page, replayed.result);
    if (arguments.new_trace) page.verbatim("trace", facts.trace_path);
    fmt::print("{}{}{}", page.take(), expectation_text(recorded.scenario, replayed.result),
               facts.remarks);
  } else {
    fmt::print("{}", result_text(recorded.scenario, replayed.result, facts, context));
  }
  if (!replayed.differs()) return;
  std::vector<std::string> causes = replayed.differences.lines();
  if (subject_of(recorded.scenario).is_users_code && replayed.differences.likely.empty())
    causes.push_back(doubt_about_rdrand(recorded.scenario, replayed.result));
  std::erase(causes, "");
  fmt::print("{}\n{}", labelled_lines("cause", causes),
             replayed.divergence ? replayed.divergence->text() : replayed.bytes.difference + "\n");
}

int replay_trace(const ReplayArguments& arguments, const std::string& content, OutputFile* trace,
                 const Context& context) {
  TraceReader reader(content, arguments.trace);
  const RecordedRun recorded = prepare_replay(reader, context.protocols);
  require_whole(reader);
  require_servers(recorded.scenario, arguments.trace);
  const SameCode same = same_code(reader.header(), context);
  const std::string again = replay_command(arguments.trace, context);
  PageFile page(arguments.html, arguments.json);
  Replayed replayed;
  {
    const CrashReport report =
        report_crash(recorded.scenario, recorded.seed, again, context, arguments.json);
    ObserverOptions observers({arguments.strace, arguments.keep_files, page.stderr_tap()},
                              recorded.scenario);
    replayed = run_again(recorded, {content, arguments.trace}, *reader.footer(), observers);
    observers.finish();
    if (trace != nullptr) {
      Runner runner;
      record_run(runner, recorded.scenario, recorded.seed, provenance(context),
                 [&](std::string_view bytes) { trace->write(bytes); },
                 {.script = script_of(recorded)});
      trace->commit();
    }
  }
  // The JSON names the page, so it comes after it.
  if (!arguments.json) print(replayed, same, recorded, arguments, context);
  page.write(recorded.scenario, replayed.result, replayed.trace, context,
             {.script = script_of(recorded), .reproduce = again});
  if (arguments.json) print(replayed, same, recorded, arguments, context);
  if (replayed.differs() && same == SameCode::kYes && !was_starved(replayed.result) &&
      replayed.differences.is_empty())
    return kExitNondeterminism;
  const bool is_reproduced = subject_of(recorded.scenario).is_users_code &&
                             replayed.result.verdict == Verdict::kViolation &&
                             reader.footer()->verdict() == to_string(Verdict::kViolation);
  if (!replayed.result.stale.empty() && !is_reproduced) return kExitNothing;
  return exit_code(judge(recorded.scenario, replayed.result));
}

int replay_file(ReplayArguments arguments, const Context& context) {
  arguments.typed = arguments.trace;
  arguments.trace = find_reproducer(arguments.typed, context);
  const std::string content = read_run_file(arguments.trace);
  std::unique_ptr<OutputFile> trace;
  if (arguments.new_trace)
    trace = std::make_unique<OutputFile>(*arguments.new_trace, OutputKind::kTrace);
  return looks_like_reproducer(content)
             ? replay_reproducer(arguments, content, trace.get(), context)
             : replay_trace(arguments, content, trace.get(), context);
}

}  // namespace

void add_replay(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ReplayArguments>();
  CLI::App& verb =
      add_verb(app, "replay",
               "Repeat a recorded run from a reproducer, a bundle or a trace\n"
               "The report says whether the replay was the same as the recorded run.",
               if_runs_programs(context,
                                "  seedbed replay failure.repro --inside n1 -- ls -l /data\n"
                                "  seedbed replay flaky.bundle --overlay src/queue.py\n") +
                   "  seedbed replay failure.repro --html failure.html\n"
                   "  seedbed replay failure.repro --debug-at failure\n"
                   "  seedbed replay raft.b01-commit-old-term --trace b01.trace");
  verb.add_option("FILE", arguments->trace,
                  "A file written by --record, --trace, test, shrink or pack; or the name of a "
                  "planted bug, for its saved reproducer")
      ->required();
  verb.add_option(
          "--overlay", arguments->overlays,
          "Use this file or folder in place of a bundle's copy, to try a fix; may be repeated")
      ->type_name("PATH")
      ->allow_extra_args(false);
  start_group(verb, "Output");
  add_details_flag(verb, arguments->details);
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.add_option("--html", arguments->html, "Write an interactive HTML page of the run to FILE")
      ->type_name("FILE");
  verb.add_option("--trace", arguments->new_trace,
                  "Write every event of the replay to FILE, for check, analyze and export")
      ->type_name("FILE");
  verb.add_option("--strace", arguments->strace,
                  "Print the system calls of this node's programs to stderr")
      ->type_name("NODE");
  verb.add_option("--keep-files", arguments->keep_files,
                  "Copy the files that each node's programs wrote to DIR")
      ->type_name("DIR");
  start_group(verb, "Debugging");
  const auto debug = std::make_shared<DebugArguments>();
  debug->add_to(verb);
  const auto inside = std::make_shared<InsideArguments>();
  inside->add_to(verb);
  verb.callback([=, &context] {
    *chosen = [=, &context] {
      if (!arguments->overlays.empty() &&
          !looks_like_reproducer(read_run_file(find_reproducer(arguments->trace, context))))
        throw ConfigError("--overlay is for a bundle: see `pack --help`");
      if (inside->is_wanted()) {
        inside->validate();
        return inspect_replay({arguments->trace, arguments->overlays}, *inside, context);
      }
      if (!debug->is_wanted()) return replay_file(*arguments, context);
      debug->validate();
      return debug_replay({arguments->trace, arguments->overlays}, *debug, context);
    };
  });
}

}  // namespace seedbed
