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

#include "sim/explore/byte_comparison.h"
#include "sim/explore/expectation.h"
#include "sim/explore/limit_endings.h"
#include "sim/explore/record.h"
#include "sim/report/event_log.h"
#include "sim/report/sections.h"
#include "sim/run/plan/subject.h"
#include "sim/run/recheck.h"
#include "sim/trace/diff.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/from_outside.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/named_programs.h"
#include "tools/cli/common/output_file.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/program_files.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/scenario_origin.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"
#include "tools/cli/run/compared_bytes.h"
#include "tools/cli/run/debug/debug_at.h"
#include "tools/cli/run/strace_option.h"

namespace seedbed {
namespace {

struct ReplayArguments {
  std::string trace;  // or a reproducer
  std::optional<std::string> new_trace;
  std::optional<std::string> html;
  std::optional<std::string> keep_files;
  std::optional<std::string> strace;
  bool json = false;
};

struct Replayed {
  bool differs() const { return divergence || bytes.fails(); }

  RunResult result;
  std::string trace;  // of that run
  std::optional<Divergence> divergence;
  ByteComparison bytes;
  bool lacks_digest = false;  // of the original
};

void require_whole(TraceReader& reader) {
  TraceEvent event;
  while (reader.next(&event)) {
  }
  if (!reader.complete()) {
    throw ConfigError(fmt::format("{}; record it again with seed {}", reader.ending(),
                                  seed_text(reader.header().seed())));
  }
}

const run::Script* script_of(const RecordedRun& recorded) {
  return recorded.script ? &*recorded.script : nullptr;
}

// Runs with these options, and writes the trace that --trace asks for, if any. `copy`, if given,
// receives the trace as well.
RunResult run_and_trace(const Scenario& scenario, uint64_t seed, RunOptions options,
                        OutputFile* trace, const Context& context, std::string* copy = nullptr) {
  Runner runner;
  if (trace == nullptr && copy == nullptr) return runner.run(scenario, seed, options);
  const auto write = [&](std::string_view bytes) {
    if (trace != nullptr) trace->write(bytes);
    if (copy != nullptr) *copy += bytes;
  };
  return record_run(runner, scenario, seed, provenance(context), write, std::move(options));
}

// Compares the bytes of a replay whose hash is the recorded one. Its events can then differ from
// the recorded ones only in their contents.
void compare_contents(Replayed& replayed, const Scenario& scenario, const trace::Footer& footer) {
  ByteComparison bytes =
      compare_bytes(footer.output(), output_of_last_run(scenario, replayed.result));
  if (const auto& split = replayed.divergence; split && bytes.difference.empty())
    bytes.difference = fmt::format("event {} differs, in: {}", split->position, split->fields);
  if (!bytes.doubt.empty()) replayed.divergence.reset();
  if (bytes.fails() || replayed.bytes.difference.empty()) replayed.bytes = std::move(bytes);
}

Replayed run_again(const RecordedRun& recorded, const TraceFile& original,
                   const trace::Footer& footer) {
  constexpr uint64_t kOtherMemory = 0x9e3779b9;
  Replayed replayed;
  replayed.lacks_digest = !footer.has_output();
  Runner runner;
  for (const uint64_t salt : {uint64_t{0}, kOtherMemory}) {
    std::string& trace = replayed.trace;
    trace.clear();
    replayed.result =
        record_run(runner, recorded.scenario, recorded.seed, {.revision = recorded.revision},
                   [&](std::string_view bytes) { trace += bytes; },
                   {.script = script_of(recorded), .salt = salt});
    replayed.divergence =
        diff_traces(original, {trace, salt == 0 ? "the replay" : "the replay in other memory"});
    if (replayed.result.trace_hash == footer.light_hash())
      compare_contents(replayed, recorded.scenario, footer);
    if (replayed.differs()) break;
  }
  return replayed;
}

std::string_view explanation(const Replayed& replayed, SameCode same) {
  if (!replayed.differs())
    return replayed.bytes.difference.empty() ? "the same, event by event" : "the same events";
  switch (same) {
    case SameCode::kYes:
      return "NOT the same, although the code is: something in it is nondeterministic";
    case SameCode::kNo: return "not the same; the trace comes from another revision";
    case SameCode::kUnknown: break;
  }
  return "not the same; the trace comes from another build of uncommitted code";
}

std::string stale_text(const RunResult& result) {
  std::string text;
  for (const std::string& line : result.stale) {
    text += fmt::format("  stale       matches nothing here: {}\n", plain(line));
  }
  return text;
}

// The likely cause of a difference between the last run of a program and its `record`.
std::string changed_files_text(const std::string& record) {
  std::string text;
  for (const std::string& path : files_changed_since(record))
    text += fmt::format("  changed     {}, which a node reads, is newer than the record\n",
                        plain(path));
  return text;
}

void print(const Replayed& replayed, SameCode same, const RecordedRun& recorded,
           const ReplayArguments& arguments, const Context& context) {
  const std::string& revision = context.program.revision;
  EventLog log(*recorded.scenario.protocol);
  TraceReader reader(replayed.trace, "the replay");
  const bool passed = replayed.result.verdict == Verdict::kPass;
  if (!passed) replay(reader, {&log});
  // The given trace shows this run only if the two are the same.
  const std::string trace = replayed.differs() ? "" : shell_word(arguments.trace);
  const ReportFacts facts{
      .events = log.events(),
      .trace_path = arguments.new_trace ? shell_word(*arguments.new_trace) : trace,
      .script = script_of(recorded)};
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
    json["stale"] = replayed.result.stale;
    if (arguments.new_trace) json["trace"] = *arguments.new_trace;
    if (arguments.html) json["page"] = *arguments.html;
    add_waits(json, report_input(recorded.scenario, replayed.result, facts, context));
    fmt::print("{}", dump(json));
    return;
  }
  if (passed) {
    Page page;
    page.line(fmt::format("{}  {}", verdict_text("pass", context.terminal),
                          plain(run_name(replayed.result))));
    drawn_configuration(page, replayed.result);
    if (arguments.new_trace) page.verbatim("trace", facts.trace_path);
    fmt::print("{}{}", page.take(), expectation_text(recorded.scenario, replayed.result));
  } else {
    fmt::print("{}", result_text(recorded.scenario, replayed.result, facts, context));
  }
  fmt::print("{}", stale_text(replayed.result));
  fmt::print("  replay      {}\n{}", explanation(replayed, same), compared.text());
  if (recorded.revision != revision) {
    fmt::print("  revision    {} here, {} in the trace\n", revision, recorded.revision);
  }
  if (!replayed.differs()) return;
  fmt::print("{}\n{}", changed_files_text(arguments.trace),
             replayed.divergence ? replayed.divergence->text() : replayed.bytes.difference + "\n");
}

// How the bytes of a reproducer's run compare with the recorded ones.
struct ReplayedBytes {
  ByteComparison bytes;
  bool is_nondeterministic = false;  // they also differ from those of a second replay
};

// `result` must be the last run. A changed program is no nondeterminism, so only a second replay
// can show that.
ReplayedBytes compare_with_record(const Reproducer& reproducer, const RunResult& result) {
  if (result.trace_hash != reproducer.trace_hash) return {};
  const ProgramOutput output = output_of_last_run(reproducer.scenario, result);
  const ByteComparison with_record = compare_bytes(reproducer.output, output);
  if (!with_record.fails()) return {with_record};
  Runner runner;
  const RunResult again = replay(runner, reproducer);
  const ByteComparison with_replay =
      compare_bytes(output, output_of_last_run(reproducer.scenario, again));
  return with_replay.fails() ? ReplayedBytes{with_replay, true} : ReplayedBytes{with_record};
}

// What the run of a reproducer says about the reproducer itself.
std::string remarks(const Reproducer& reproducer, const RunResult& result,
                    const ReplayedBytes& replayed, const Context& context) {
  std::string text = stale_text(result);
  if (const std::string remark = remark_on_scenario(reproducer, context); !remark.empty())
    text += fmt::format("  changed     {}\n", plain(remark));
  if (to_string(result.verdict) != reproducer.verdict) {
    text += fmt::format("  recorded    {} {}\n", reproducer.verdict, reproducer.check);
  }
  if (replayed.bytes.fails()) {
    text += fmt::format("  replay      {}: {}\n",
                        replayed.is_nondeterministic ? "NONDETERMINISM, as two replays differ"
                                                     : "another run than was recorded",
                        plain(replayed.bytes.difference));
  } else if (!replayed.bytes.difference.empty()) {
    text += "  replay      the same events\n";
  } else if (result.trace_hash == reproducer.trace_hash) {
    text += "  replay      the same run, event by event\n";
  } else if (reproducer.revision == context.program.revision) {
    text += fmt::format(
        "  replay      another run than was recorded: the file{} has been changed since\n",
        subject_of(reproducer.scenario).is_users_code ? " or the program" : "");
  } else {
    text += fmt::format("  replay      another run than was recorded, with revision {}\n",
                        reproducer.revision);
  }
  return text;
}

// Only a shrunk script says what is to be left out.
bool was_shrunk(const run::Script& script) {
  return script.quiet_size() + script.absent_size() + script.kept_size() > 0;
}

std::vector<NextStep> next_steps_after(const Reproducer& reproducer, const std::string& file,
                                       const Context& context) {
  std::vector<NextStep> next;
  if (!was_shrunk(reproducer.script)) {
    next.push_back({fmt::format("{} shrink {} --out small.repro", context.called, file),
                    "leave out all that it does not need"});
  }
  if (!reproducer.check.empty())
    next.push_back({fmt::format("{} explain {}", context.called, file), "find out why it fails"});
  next.push_back({fmt::format("{} show {}", context.called, file), "read its events"});
  const std::string& mutant = reproducer.scenario.mutant;
  if (!mutant.empty()) {
    const std::string name = mutant.substr(mutant.find(':') + 1);  // without its component
    next.push_back({fmt::format("{} list mutants {}", context.called, name),
                    "what was planted, and which check must notice it"});
  }
  return next;
}

int replay_script(const ReplayArguments& arguments, const std::string& content, OutputFile* trace,
                  const Context& context) {
  const Reproducer reproducer = reproducer_in_text(content, arguments.trace, context);
  require_servers(reproducer.scenario, arguments.trace);
  const std::string changed = changed_programs_text(reproducer.scenario, content);
  const std::string file = shell_word(std::filesystem::absolute(arguments.trace).string());
  const std::string again = fmt::format("{} replay {}", shell_word(context.command()), file);
  EventLog log(*reproducer.scenario.protocol);
  FromOutside watcher(log);
  RunResult result;
  PageFile page(arguments.html, arguments.json);
  std::string recording;
  StraceOption strace(arguments.strace, reproducer.scenario);
  KeptFiles kept(arguments.keep_files, reproducer.scenario);
  {
    const CrashReport report =
        report_crash(reproducer.scenario, reproducer.seed, again, context, arguments.json);
    const auto tap = page.tap_stderr();
    result = run_and_trace(reproducer.scenario, reproducer.seed,
                           {.watchers = {&watcher}, .script = &reproducer.script}, trace, context,
                           arguments.html ? &recording : nullptr);
  }
  strace.finish();
  kept.finish();
  const ReplayedBytes replayed = compare_with_record(reproducer, result);
  const ComparedBytes compared{.scenario = reproducer.scenario,
                               .bytes = replayed.bytes,
                               .lacks_digest = reproducer.output.light_hash() == 0};
  const ReportFacts facts{.events = log.events(),
                          .reproduce = again,
                          .trace_path = arguments.new_trace ? shell_word(*arguments.new_trace) : "",
                          .passes_without = reproducer.passes_without,
                          .next = next_steps_after(reproducer, file, context),
                          .script = &reproducer.script};
  if (arguments.json) {
    Json json = result_json(result, context.program.revision);
    json["faults"] = to_json(result.faults);
    json["recorded"] = {{"verdict", reproducer.verdict},
                        {"check", reproducer.check},
                        {"trace_hash", hash_text(reproducer.trace_hash)},
                        {"revision", reproducer.revision}};
    json["stale"] = result.stale;
    compared.add_to(json);
    if (subject_of(reproducer.scenario).has_own_io) json["programs_changed"] = !changed.empty();
    if (arguments.new_trace) json["trace"] = *arguments.new_trace;
    if (arguments.html) json["page"] = *arguments.html;
    add_waits(json, report_input(reproducer.scenario, result, facts, context));
    fmt::print("{}", dump(json));
  } else {
    const bool differs = result.trace_hash != reproducer.trace_hash || replayed.bytes.fails();
    fmt::print("{}{}{}{}", result_text(reproducer.scenario, result, facts, context),
               remarks(reproducer, result, replayed, context), compared.text(),
               differs && changed.empty() ? changed_files_text(arguments.trace) : changed);
  }
  page.write(reproducer.scenario, result, recording, context,
             {.script = &reproducer.script, .reproduce = again});
  if (replayed.is_nondeterministic) return kExitNondeterminism;
  if (!result.stale.empty()) return kExitNothing;
  return exit_code(judge(reproducer.scenario, result));
}

int replay_trace(const ReplayArguments& arguments, const std::string& content, OutputFile* trace,
                 const Context& context) {
  TraceReader reader(content, arguments.trace);
  const RecordedRun recorded = recorded_run(reader, context.protocols);
  require_whole(reader);
  require_servers(recorded.scenario, arguments.trace);
  const SameCode same = same_code(reader.header(), context);
  const std::string again = replay_command(arguments.trace, context);
  PageFile page(arguments.html, arguments.json);
  Replayed replayed;
  {
    const CrashReport report =
        report_crash(recorded.scenario, recorded.seed, again, context, arguments.json);
    StraceOption strace(arguments.strace, recorded.scenario);
    KeptFiles kept(arguments.keep_files, recorded.scenario);
    const auto tap = page.tap_stderr();
    replayed = run_again(recorded, {content, arguments.trace}, *reader.footer());
    strace.finish();
    kept.finish();
    if (trace != nullptr) {
      run_and_trace(recorded.scenario, recorded.seed, {.script = script_of(recorded)}, trace,
                    context);
    }
  }
  print(replayed, same, recorded, arguments, context);
  page.write(recorded.scenario, replayed.result, replayed.trace, context,
             {.script = script_of(recorded), .reproduce = again});
  if (replayed.differs() && same == SameCode::kYes && !was_starved(replayed.result))
    return kExitNondeterminism;
  if (!replayed.result.stale.empty()) return kExitNothing;
  return exit_code(judge(recorded.scenario, replayed.result));
}

int replay_file(ReplayArguments arguments, const Context& context) {
  arguments.trace = find_reproducer(arguments.trace, context);
  const std::string content = read_file(arguments.trace);
  std::unique_ptr<OutputFile> trace;
  if (arguments.new_trace) trace = std::make_unique<OutputFile>(*arguments.new_trace);
  const int code = looks_like_reproducer(content)
                       ? replay_script(arguments, content, trace.get(), context)
                       : replay_trace(arguments, content, trace.get(), context);
  if (trace != nullptr) trace->commit();
  return code;
}

}  // namespace

void add_replay(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ReplayArguments>();
  CLI::App& verb = add_verb(app, "replay", "Run a recorded run again and compare event by event",
                            "  seedbed run raft/partitions --seed 42 --trace partitions.trace\n"
                            "  seedbed replay partitions.trace\n"
                            "  seedbed replay partitions.trace --json\n"
                            "  seedbed replay raft.b01-commit-old-term --trace b01.trace");
  verb.add_option("FILE", arguments->trace,
                  "Written by run --trace, run --record or shrink; or the name\nof a kept "
                  "reproducer, which is that of its mutant")
      ->required();
  verb.add_option("--trace", arguments->new_trace,
                  "Record every event of the replay there, for check,\nanalyze and export")
      ->type_name("FILE");
  verb.add_option("--html", arguments->html, "Write a page that shows the run there")
      ->type_name("FILE");
  verb.add_option("--strace", arguments->strace, "Print the system calls of that node to stderr")
      ->type_name("NODE");
  verb.add_option("--keep-files", arguments->keep_files,
                  "Copy the files that each node wrote there")
      ->type_name("DIR");
  verb.add_flag("--json", arguments->json, "One JSON object on stdout");
  const auto debug = std::make_shared<DebugArguments>();
  debug->add_to(verb);
  verb.callback([=, &context] {
    *chosen = [=, &context] {
      if (!debug->is_wanted()) return replay_file(*arguments, context);
      debug->validate();
      return debug_replay(arguments->trace, *debug, context);
    };
  });
}

}  // namespace seedbed
