// seedbed check: the verdict of a recorded run from its trace alone, or of a history that anybody
// recorded.
#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <memory>

#include "sim/explore/expectation.h"
#include "sim/report/text.h"
#include "sim/run/recheck.h"
#include "tools/cli/check/history.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

struct CheckArguments {
  std::optional<std::string> time;
  std::vector<std::string> files;
  std::optional<std::string> certificate;  // to be verified
  bool details = false;
  HistoryCheckOptions options;
};

int check_trace(const HistoryFile& file, const CheckArguments& arguments, const Context& context) {
  TraceReader reader(file.bytes(), file.name());
  const RecordedRun recorded = recorded_run(reader, context.protocols);
  PageFile page(arguments.options.html, arguments.options.json);
  const RunResult result = recheck(reader, recorded);
  const Judgement judgement = judge(recorded.scenario, result);
  if (arguments.options.json) {
    Json json{{"trace", file.path()}};
    json.update(result_json(result, recorded.revision));
    json["unreached"] = judgement.unreached;
    if (arguments.options.html) json["page"] = *arguments.options.html;
    fmt::print("{}", dump(json));
  } else if (arguments.options.is_one_of_several) {
    print_line_of_file(verdict_name(result), file.name(), result.reason, context);
  } else {
    EventLog log(*recorded.scenario.protocol);
    reader.rewind();
    replay(reader, {&log});
    fmt::print("{}", result_text(recorded.scenario, result,
                                 {.events = log.events(),
                                  .reproduce = result.verdict == Verdict::kPass
                                                   ? ""
                                                   : fmt::format("{} check {}", context.called,
                                                                 shell_word(file.path())),
                                  .trace_path = shell_word(file.path()),
                                  .script = recorded.script ? &*recorded.script : nullptr,
                                  .details = arguments.details},
                                 context));
  }
  page.write(
      recorded.scenario, result, file.bytes(), context,
      {.script = recorded.script ? &*recorded.script : nullptr,
       .reproduce = file.path() == kStandardInput ? "" : replay_command(file.path(), context)});
  return exit_code(judgement);
}

struct Given {
  const char* option;
  bool given;
};

std::vector<Given> about_histories(const HistoryCheckOptions& options) {
  return {{"--certificate", options.certificate.has_value()},
          {"--max-versions", options.max_versions.has_value()},
          {"--max-staleness", options.max_staleness.has_value()},
          {"--steps", options.effort.steps.has_value()},
          {"--time", options.effort.time.has_value()},
          {"--initial", options.initial.has_value()},
          {"--nil-read", options.nil_read.has_value()},
          {"--failed-cas", options.failed_cas.has_value()},
          {"--order", options.order.has_value()},
          {"--allow-negative-balances", options.negative_balances}};
}

// Of a trace, with all checks of its scenario.
void expect_nothing_about_histories(const HistoryCheckOptions& options) {
  for (const Given& one : about_histories(options)) {
    if (!one.given) continue;
    throw ConfigError(fmt::format(
        "{}: needs --model or --consistency, for the scenario of a trace has many checks",
        one.option));
  }
}

// What was judged, and how, is written in the certificate.
void expect_only_verify(const HistoryCheckOptions& options) {
  std::vector<Given> all = about_histories(options);
  all.push_back({"--html", options.html.has_value()});
  all.push_back({"--model", options.model.has_value()});
  all.push_back({"--consistency", options.consistency.has_value()});
  all.push_back({"--format", options.format.has_value()});
  for (const Given& one : all) {
    if (!one.given) continue;
    throw ConfigError(fmt::format(
        "{}: does not go with --verify, which takes everything from the certificate", one.option));
  }
}

// elle-cli's names of what a file tells by itself.
void forget_workload(HistoryCheckOptions* options) {
  constexpr std::string_view kWorkloads[] = {"rw-register", "list-append", "long-fork",
                                             "set-full",    "comments",    "sequential"};
  if (!options->model) return;
  const std::string name = *options->model;
  if (std::find(std::begin(kWorkloads), std::end(kWorkloads), name) == std::end(kWorkloads)) return;
  options->model.reset();
  if (name == "sequential" && !options->consistency) options->consistency = name;
}

int check_file(const std::string& path, const CheckArguments& arguments, const Context& context) {
  const HistoryCheckOptions& options = arguments.options;
  const HistoryFile file(path);
  // Of a run all checks of its scenario are asked, unless a model is.
  const bool all = file.is_trace() && !options.format && !options.model && !options.consistency;
  if (all) expect_nothing_about_histories(options);
  if (!all && arguments.details)
    throw ConfigError("--details: needs a trace, without --model, --consistency or --format");
  return all ? check_trace(file, arguments, context) : check_history(file, options, context);
}

void require_protocol_of_trace(const std::string& path, const Context& context) {
  std::error_code ignored;
  if (!can_build_protocols(context.program) || !std::filesystem::is_regular_file(path, ignored))
    return;
  try {
    const HistoryFile file(path);
    if (!file.is_trace()) return;
    TraceReader reader(file.bytes(), file.name());
    recorded_run(reader, context.protocols);
  } catch (const ConfigError& error) {  // any other error is reported in the file's turn
    require_linked(error, context.program);
  }
}

// A file that cannot be checked does not stop the others. A violation decides the exit code.
int check_several(CheckArguments arguments, const Context& context) {
  HistoryCheckOptions& options = arguments.options;
  if (options.html || options.certificate || arguments.details)
    throw ConfigError("--details, --html and --certificate are for one file");
  // A partial program must not start again after it has printed a line.
  require_optional_parts();
  for (const std::string& path : arguments.files) require_protocol_of_trace(path, context);
  options.is_one_of_several = true;
  int code = kExitExpected;
  for (const std::string& path : arguments.files) {
    int own = kExitUsage;
    try {
      own = check_file(path, arguments, context);
    } catch (const ConfigError& error) {
      fmt::print(stderr, "{}: error: {}\n", context.program.name, plain(error.what()));
    }
    if (own == kExitUsage && !options.json) print_line_of_file("error", path, "", context);
    code = own == kExitFinding || code == kExitFinding ? kExitFinding : std::max(code, own);
  }
  return code;
}

int check(CheckArguments arguments, const Context& context) {
  HistoryCheckOptions& options = arguments.options;
  const std::vector<std::string>& files = arguments.files;
  forget_workload(&options);
  if (arguments.time) options.effort.time = parse_duration("--time", *arguments.time);
  if (arguments.certificate) {
    expect_only_verify(options);
    if (files.size() > 1) throw ConfigError("--verify is for one file");
    return verify_certificate(*arguments.certificate,
                              files.empty() ? std::nullopt : std::optional(files.front()),
                              options.json, context);
  }
  if (files.empty()) throw ConfigError("FILE is required: a trace, or a history");
  return files.size() == 1 ? check_file(files.front(), arguments, context)
                           : check_several(arguments, context);
}

void add_history_options(CLI::App& verb, HistoryCheckOptions& options) {
  start_group(verb, "What to check");
  verb.add_option("--model", options.model,
                  "The kind of object that the operations act on (seedbed list models) [inferred "
                  "from the operations]")
      ->type_name("MODEL");
  verb.add_option(
          "--consistency", options.consistency,
          "linearizable, sequential, staleness (measures how far reads lag), or an isolation level "
          "(seedbed list levels) [linearizable; for transactions strict-serializable]")
      ->type_name("PROMISE");
  verb.add_option("--max-versions", options.max_versions,
                  "For staleness: each read must return one of the last K values")
      ->type_name("K");
  verb.add_option("--max-staleness", options.max_staleness,
                  "For staleness: each read may lag by at most this time, such as 50ms")
      ->type_name("DURATION");
  verb.add_flag("--allow-negative-balances", options.negative_balances,
                "For a bank: accept balances below zero");
  start_group(verb, "How to read a history");
  verb.add_option("--format", options.format,
                  "The format of the history (seedbed list formats) [detected from its content]")
      ->type_name("FORMAT");
  verb.add_option(
          "--initial", options.initial,
          "The initial value of each object, or nil for none [the convention of the format]")
      ->type_name("VALUE");
  verb.add_option("--nil-read", options.nil_read,
                  "What a read of nil means: nothing (the object had no value) or unknown (the "
                  "result was not recorded)")
      ->type_name("MEANING");
  verb.add_option("--failed-cas", options.failed_cas,
                  "What a failed compare-and-set means: mismatch (the value differed) or no-effect "
                  "(only that nothing changed)")
      ->type_name("MEANING");
  verb.add_option("--order", options.order,
                  "What orders the events: lines (their position in the file) or times (their "
                  "timestamps) [lines; both are checked if they disagree]")
      ->type_name("ORDER");
}

}  // namespace

void print_line_of_file(std::string_view verdict, std::string_view file, std::string_view message,
                        const Context& context) {
  const size_t used = verdict.size() + file.size() + 4;
  const std::string rest =
      verdict == "pass"
          ? ""
          : cut(plain(message),
                std::max<size_t>(report_width() - std::min(used, report_width()), 40));
  fmt::print("{}  {}{}{}\n", verdict_text(verdict, context.terminal), plain(file),
             rest.empty() ? "" : "  ", rest);
}

void add_check(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<CheckArguments>();
  HistoryCheckOptions& options = arguments->options;
  CLI::App& verb =
      add_verb(app, "check",
               "Check a recorded trace, or a history from a tool such as Jepsen\n"
               "A history lists the operations of clients and their results. It is checked against "
               "a consistency condition. A trace gets all checks of its scenario, unless you name "
               "a model or a condition. The system itself is not run.",
               "  seedbed run raft/partitions --seed 42 --trace partitions.trace\n"
               "  seedbed check partitions.trace\n"
               "  seedbed check partitions.trace history.edn\n"
               "  seedbed check history.edn --initial 0 --json\n"
               "  seedbed check history.edn --model queue --certificate queue.cert\n"
               "  seedbed check history.edn --consistency sequential\n"
               "  seedbed check transactions.edn --consistency snapshot-isolation\n"
               "  seedbed check partitions.trace --consistency staleness --max-staleness 50ms\n"
               "  seedbed check --verify queue.cert");
  verb.add_option("FILE", arguments->files,
                  "A trace from `run --trace`, or a history (seedbed list formats). It may be "
                  "compressed with gzip, and - reads stdin. Several files get one line, or one "
                  "JSON object, each");
  add_history_options(verb, options);
  start_group(verb, "Limits");
  verb.add_option(
          "--steps", options.effort.steps,
          "Give up the search after N steps [about a second's worth; more for a long history]")
      ->type_name("N");
  verb.add_option("--time", arguments->time,
                  "Let an undecided search use this much processor time, such as 30s")
      ->type_name("DURATION");
  start_group(verb, "Certificates");
  verb.add_option("--certificate", options.certificate,
                  "Write a certificate, a proof of the verdict, to FILE")
      ->type_name("FILE");
  verb.add_option("--verify", arguments->certificate,
                  "Verify a certificate against the history that it names, or against FILE")
      ->type_name("CERT");
  start_group(verb, "Output");
  add_details_flag(verb, arguments->details);
  verb.add_flag("--json", options.json, "Print the result as one JSON object");
  verb.add_option("--html", options.html, "Write an HTML page of the run or history to FILE")
      ->type_name("FILE");
  verb.get_option("--details")->excludes("--verify");
  verb.callback([=, &context] { *chosen = [=, &context] { return check(*arguments, context); }; });
}

}  // namespace seedbed
