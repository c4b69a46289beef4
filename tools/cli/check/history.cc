#include "tools/cli/check/history.h"

#include <fmt/format.h>

#include <unordered_set>

#include "sim/check/isolation/proof/isolation_certificate.h"
#include "sim/check/model/bank.h"
#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/driver/files/output_file.h"
#include "sim/history/formats/model_words.h"
#include "sim/history/formats/time_order.h"
#include "sim/history/object.h"
#include "sim/history/printable.h"
#include "sim/report/page/history_page.h"
#include "sim/report/text.h"
#include "sim/report/witness.h"
#include "sim/run/recheck.h"
#include "sim/run/simulation.h"
#include "tools/cli/check/doubts.h"
#include "tools/cli/check/operations.h"
#include "tools/cli/check/otherwise.h"
#include "tools/cli/check/verdict.h"
#include "tools/cli/check/weaker.h"
#include "tools/cli/check/workload.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/common/text.h"

namespace seedbed {
namespace {

// Summary counts of a history.
struct Contents {
  uint64_t operations = 0, ok = 0, fail = 0, info = 0;
  uint64_t processes = 0, keys = 0, steps = 0, asides = 0;
};

Contents contents_of(const History& history) {
  Contents contents{.operations = history.size(), .asides = history.parts().asides.size()};
  std::unordered_set<uint32_t> processes;
  std::unordered_set<std::string_view> keys;
  std::vector<bool> touched(history.parts().values.size());  // keys of steps
  for (const Entry& entry : history.entries()) {
    processes.insert(number(entry.client));
    contents.ok += entry.ok() ? 1 : 0;
    contents.fail += entry.outcome() == Outcome::kFail ? 1 : 0;
    contents.info += entry.outcome() == Outcome::kInfo ? 1 : 0;
    if (!entry.is_transaction()) keys.insert(entry.operation.key);
    for (const Step& step : history.steps(entry)) {
      ++contents.steps;
      touched[number(step.key)] = true;
    }
  }
  for (uint32_t key = 0; key < touched.size(); ++key) {
    if (touched[key]) keys.insert(history.text(ValueId{key}));
  }
  contents.processes = processes.size();
  contents.keys = keys.size();
  return contents;
}

Convention convention_of(const History& history, const HistoryCheckOptions& options) {
  Convention convention = history.convention();
  if (options.initial) {
    convention.initial = *options.initial == "nil" ? std::nullopt : options.initial;
  }
  if (options.nil_read) {
    if (*options.nil_read != "nothing" && *options.nil_read != "unknown") {
      throw ConfigError(
          fmt::format("--nil-read {}: expected nothing or unknown", *options.nil_read));
    }
    convention.nil_read = *options.nil_read == "unknown" ? Convention::NilRead::kUnknown
                                                         : Convention::NilRead::kNothing;
  }
  if (options.failed_cas) {
    if (*options.failed_cas != "mismatch" && *options.failed_cas != "no-effect") {
      throw ConfigError(
          fmt::format("--failed-cas {}: expected mismatch or no-effect", *options.failed_cas));
    }
    convention.failed_cas = *options.failed_cas == "mismatch" ? Convention::FailedCas::kMismatch
                                                              : Convention::FailedCas::kNoEffect;
  }
  return convention;
}

std::string convention_text(const Convention& convention) {
  const bool unknown = convention.nil_read == Convention::NilRead::kUnknown;
  const bool mismatch = convention.failed_cas == Convention::FailedCas::kMismatch;
  return fmt::format("at first {}; a read of nil {}; a failed cas {}",
                     convention.initial ? in_quotes(*convention.initial) : "nothing",
                     unknown ? "tells nothing" : "found nothing",
                     mismatch ? "saw another value" : "had no effect");
}

Json findings_json(const std::vector<Finding>& findings) {
  Json rows = Json::array();
  for (const Finding& finding : findings) {
    rows.push_back({{"name", info_of(finding.kind).name},
                    {"fatal", finding.fatal()},
                    {"file", finding.file},
                    {"line", finding.places == Places::kLines ? Json(finding.place) : Json()},
                    {"byte", finding.places == Places::kBytes ? Json(finding.place) : Json()},
                    {"found", finding.found},
                    {"expected", finding.expected},
                    {"more", finding.more},
                    {"text", to_string(finding)}});
  }
  return rows;
}

// A parsed history with its format and object type.
struct Reading {
  std::string format;
  HistoryReading content;
  ObjectKind object = ObjectKind::kUnknown;
  std::string_view workload;  // the object, if it has a checker of its own; else empty
  Contents contents;
  std::vector<std::string> notes;  // how the file's operations were translated for the check

  std::string_view object_name() const { return workload.empty() ? to_string(object) : workload; }
};

void print_json(const HistoryFile& file, const Reading& reading, const Json& verdict) {
  const History& history = *reading.content.history;
  const Contents& contents = reading.contents;
  Json json{{"history", file.path()},
            {"format", reading.format},
            {"object", reading.object_name()},
            {"operations", {{"ok", contents.ok}, {"fail", contents.fail}, {"info", contents.info}}},
            {"processes", contents.processes},
            {"keys", contents.keys},
            {"steps", contents.steps},
            {"asides", contents.asides},
            {"convention", convention_text(history.convention())},
            {"judged_as", reading.notes},
            {"findings", findings_json(reading.content.findings)}};
  json.update(verdict);
  fmt::print("{}", dump(json));
}

std::string contents_text(const Contents& contents) {
  std::string text = fmt::format(
      "{} of {} on {}: {} ok, {} fail, {} unknown", count_text(contents.operations, "operation"),
      contents.processes == 1 ? "1 process" : count_text(contents.processes) + " processes",
      count_text(contents.keys, "key"), count_text(contents.ok), count_text(contents.fail),
      count_text(contents.info));
  if (contents.steps > 0) text += fmt::format("; {}", count_text(contents.steps, "step"));
  if (contents.asides > 0) {
    text += fmt::format("; {} of no client ignored", count_text(contents.asides, "event"));
  }
  return text;
}

// What the check has assumed where the file is silent, unless that is what anybody would.
void add_assumptions(Page& page, const History& history) {
  const Convention& convention = history.convention();
  std::vector<std::string> assumed;
  if (convention.initial) assumed.push_back("each key starts as " + in_quotes(*convention.initial));
  if (reads_that_tell_nothing(history) > 0)
    assumed.emplace_back("a read of nil has no known result");
  if (convention.failed_cas == Convention::FailedCas::kMismatch)
    assumed.emplace_back("a failed cas saw another value");
  if (!assumed.empty()) page.item("assumed", join_with(assumed, "; "));
}

// A certificate cannot name a history that came from standard input.
std::string verify_command(const HistoryFile& file, const std::string& certificate,
                           const Context& context) {
  return fmt::format("{} check --verify {}{}", context.called, shell_word(certificate),
                     file.path() == kStandardInput ? " FILE" : "");
}

// Adds the paths of the requested output files, or the reason why they were not written.
void add_files(Page* page, const HistoryFile& file, const HistoryCheckOptions& options,
               const Opinion& opinion, const Context& context) {
  if (options.certificate && opinion.certificate) {
    page->verbatim("certificate", *options.certificate);
    page->verbatim("", verify_command(file, *options.certificate, context));
  } else if (options.certificate) {
    page->item("certificate", "not written: nothing was decided");
  }
}

// The command that gives the same verdict again.
std::string check_command(const HistoryFile& file, const HistoryCheckOptions& options,
                          const Context& context) {
  std::string command = fmt::format("{} check {}", context.called, shell_word(file.path()));
  for (const auto& [option, value] :
       {std::pair("--format", options.format), std::pair("--model", options.model),
        std::pair("--consistency", options.consistency), std::pair("--initial", options.initial),
        std::pair("--nil-read", options.nil_read), std::pair("--failed-cas", options.failed_cas),
        std::pair("--order", options.order), std::pair("--max-versions", options.max_versions),
        std::pair("--max-staleness", options.max_staleness)}) {
    if (value) command += fmt::format(" {} {}", option, shell_word(*value));
  }
  return options.negative_balances ? command + " --allow-negative-balances" : command;
}

std::string opinion_text(const HistoryFile& file, const Reading& reading, WeakOpinion opinion,
                         const Context& context) {
  Page page;
  page.line(
      fmt::format("{}  {}", verdict_text(opinion.verdict, context.terminal), plain(file.name())));
  page.append(opinion.page.take());
  page.item("read",
            fmt::format("{}; a history of {}, in the format {}", contents_text(reading.contents),
                        reading.object_name(), reading.format));
  if (reading.workload.empty()) add_assumptions(page, *reading.content.history);
  for (const std::string& note : reading.notes) page.item("judged as", note);
  for (const Finding& finding : reading.content.findings) page.item("warning", to_string(finding));
  return page.take();
}

Json history_page_data(const HistoryFile& file, const Reading& reading, const WeakOpinion& opinion,
                       const HistoryCheckOptions& options, Context context) {
  context.terminal.colour = false;
  Json data = history_page(
      *reading.content.history,
      {.title = fmt::format("{}: {} of {}", file.name(), reading.format, reading.object_name()),
       .verdict = std::string(opinion.verdict),
       .message = opinion.json.is_object() ? opinion.json.value("message", "") : "",
       .report = opinion_text(file, reading, opinion, context),
       .reproduce = check_command(file, options, context),
       .focus = opinion.focus});
  data.update(opinion.figures);
  return data;
}

Reading reading_of(const HistoryFile& file, const HistoryCheckOptions& options) {
  Reading reading;
  if (file.is_trace() && !options.format) {
    reading.format = kTraceFormat;
    reading.content.history = history_of_trace(file);
  } else {
    const Format& format = format_of(file, options.format);
    reading.format = format.name;
    reading.content = read_history(file.input(), format);
  }
  return reading;
}

// For a Seedbed trace: which server answered `suspect`, and which faults were active at the time.
std::vector<std::string> witness_of(const HistoryFile& file, const Entry& suspect,
                                    const Context& context) {
  TraceReader reader(file.bytes(), file.path());
  const RecordedRun recorded = recorded_run(reader, context.protocols);
  EventLog log(*recorded.scenario.protocol);
  LeaderLog leaders(*recorded.scenario.protocol);
  replay(reader, {&log, &leaders});
  return witness(log.events(), leaders, node_names(recorded.scenario), suspect);
}

void write_certificate(const std::string& path, const std::string& text) {
  OutputFile file(path, OutputKind::kCertificate);
  file.write(text);
  file.commit();
}

// Throws ConfigError for incompatible options, before the history is read.
void expect_that_they_go_together(const HistoryCheckOptions& options, Consistency consistency) {
  if (options.order && *options.order != "lines" && *options.order != "times") {
    throw ConfigError(fmt::format("--order {}: expected lines or times", *options.order));
  }
  if (options.order == "times" && options.certificate) {
    throw ConfigError(
        "--certificate: is verified in the order of the lines, not with --order times");
  }
  if (options.certificate && consistency != Consistency::kLinearizable) {
    throw ConfigError(
        fmt::format("--certificate: there is none of --consistency {}, only of linearizable",
                    to_string(consistency)));
  }
  for (const auto& [option, given] :
       {std::pair("--max-versions", options.max_versions.has_value()),
        std::pair("--max-staleness", options.max_staleness.has_value())}) {
    if (!given || consistency == Consistency::kStaleness) continue;
    throw ConfigError(fmt::format("{}: needs --consistency staleness", option));
  }
}

// Adds a hint that the history passes if its initial value was `first`.
void add_first_value(const std::optional<std::string>& first, WeakOpinion* opinion) {
  if (!first) return;
  const std::string text = fmt::format("{} was there at first: it passes with --initial {}",
                                       in_quotes(*first), shell_word(*first));
  opinion->page.item("unless", text);
  opinion->json["message"] = opinion->json["message"].get<std::string>() + "; unless " + text;
}

// Writes the certificate, or reports why there is none. `missing` is the reason, if known.
void add_proof(const HistoryFile& file, const std::string& path, std::string_view missing,
               std::optional<IsolationCertificate> certificate, const Context& context,
               WeakOpinion* opinion) {
  if (!certificate) {
    opinion->page.item(
        "certificate",
        fmt::format("not written: {}", missing.empty() ? "nothing was decided, or by too long a "
                                                         "search"
                                                       : missing));
    return;
  }
  certificate->history = file.path();
  write_certificate(path, to_text(*certificate));
  opinion->json["certificate"] = to_text(*certificate);
  opinion->page.verbatim("certificate", path);
  opinion->page.verbatim("", verify_command(file, path, context));
}

WeakOpinion answer_levels(const HistoryFile& file, Reading& reading,
                          const HistoryCheckOptions& options, const Context& context) {
  const History& history = *reading.content.history;
  const bool operations = reading.object != ObjectKind::kTransactions;
  if (operations) reading.notes.emplace_back("each operation is a transaction");
  LevelQuestion question(history, reading.object, options.model,
                         options.certificate || options.html);
  const LevelInfo& asked = *level_asked(history, options.consistency);
  uint64_t steps = 0;
  auto [opinion, verdict, by_steps] = within(
      options.effort, default_isolation_steps(history), context.terminal,
      [&](uint64_t max_steps) {
        steps = max_steps;
        IsolationOptions bounds{.max_steps = max_steps};
        if (options.consistency) bounds.only = asked.level;  // other levels may be much slower
        return question.judge(asked, bounds);
      },
      [](const LevelsOpinion& opinion) {
        return opinion.said.code == kExitInconclusive && opinion.verdict.evaluated > 0;
      });
  if (opinion.code == kExitFinding) {
    add_first_value(question.kept_if_first(asked, {.max_steps = steps}), &opinion);
  }
  if (options.certificate) {
    // The verifier interprets operations by the default convention of their format.
    const bool unknown = operations && (options.nil_read || options.failed_cas);
    const std::string_view missing = unknown    ? "it would not know --nil-read, nor --failed-cas"
                                     : by_steps ? ""
                                                : "there is none of orders of whole operations";
    auto certificate = missing.empty()
                           ? prove_isolation(question.transactions(), asked.level, steps)
                           : std::nullopt;
    if (certificate) certificate->format = reading.format;
    add_proof(file, *options.certificate, missing, std::move(certificate), context, &opinion);
  }
  if (options.html) {
    const History& transactions = question.transactions();
    opinion.figures["isolation"] = isolation_figure(transactions, verdict);
    if (!verdict.anomalies.empty() && !verdict.anomalies.front().shown.empty()) {
      opinion.focus = transactions.entries()[verdict.anomalies.front().shown.back().entry].invoked;
    }
  }
  return std::move(opinion);
}

WeakOpinion answer_linearizable(const HistoryFile& file, Reading& reading, const Model* model,
                                const HistoryCheckOptions& options, const Context& context) {
  History& history = *reading.content.history;
  MinimiserLine line(context.terminal);
  Opinion opinion = within(
      options.effort, usual_steps(history), context.terminal,
      [&](uint64_t steps) {
        return judge(history, model, reading.object, steps,
                     {.on_progress = [&](const CounterexampleProgress& now) { line.show(now); }});
      },
      [](const Opinion& opinion) { return opinion.outcome.status == CheckStatus::kInconclusive; });
  line.clear();
  opinion.message += unless(&history, options, opinion);
  if (opinion.certificate) {
    opinion.certificate->history = file.path();
    opinion.certificate->format = reading.format;
  }
  if (opinion.example && reading.format == kTraceFormat) {
    opinion.witness = witness_of(file, entry_of(history, opinion.example->suspect), context);
  }
  if (options.certificate && opinion.certificate) {
    write_certificate(*options.certificate, to_text(*opinion.certificate));
  }
  WeakOpinion said{.verdict = opinion.verdict, .code = opinion.code};
  if (options.html && opinion.example) {
    said.figures["contradiction"] = contradiction_figure(opinion.timeline(history));
    said.focus = entry_of(history, opinion.example->suspect).invoked;
  }
  const bool needs_no_text = options.json || options.is_one_of_several;
  if (needs_no_text || options.html) said.json = verdict_json(history, opinion);
  if (needs_no_text && !options.html) return said;
  add_verdict(said.page, history, opinion);
  add_files(&said.page, file, options, opinion, context);
  return said;
}

bool asks_for_level(const HistoryCheckOptions& options) {
  return options.consistency && find_level(*options.consistency) != nullptr;
}

// Parses --consistency. An isolation level is handled elsewhere and yields the default here.
Consistency consistency_asked(const HistoryCheckOptions& options) {
  if (asks_for_level(options)) return Consistency::kLinearizable;
  return consistency_from(options.consistency.value_or("linearizable"));
}

// Judges the history and writes the files that `options` ask for. Prints nothing but progress.
WeakOpinion answer_question(const HistoryFile& file, Reading& reading,
                            const HistoryCheckOptions& options, const Context& context) {
  const History& history = *reading.content.history;
  if (auto judged = judge_workload(history, file, options, context.terminal)) {
    reading.workload = judged->object;
    reading.contents.keys = judged->keys;
    return std::move(judged->opinion);
  }
  const Consistency consistency = consistency_asked(options);
  const bool transactions = reading.object == ObjectKind::kTransactions && !options.model;
  if (asks_for_level(options) || (transactions && consistency != Consistency::kStaleness)) {
    return answer_levels(file, reading, options, context);
  }
  const Model* model = model_for(options.model, reading.object);
  if (options.negative_balances) {
    if (model != &bank_model()) {
      throw ConfigError(fmt::format(
          "--allow-negative-balances: needs accounts of a bank, judged by the model bank, and {}",
          model == nullptr ? fmt::format("the file has {}", to_string(reading.object))
                           : fmt::format("this is judged by {}", model->name)));
    }
    model = &indebted_bank_model();
  }
  if (consistency == Consistency::kSequential) {
    return judge_sequential(history, model, reading.object);
  }
  if (consistency == Consistency::kStaleness) {
    return judge_staleness(history, model, reading.object,
                           bounds_from(options.max_versions, options.max_staleness), file.name());
  }
  return answer_linearizable(file, reading, model, options, context);
}

// The fields of a verdict that is withheld: its evidence is emptied.
Json without_verdict(Json json, const std::string& reason) {
  for (const char* name : {"counterexample", "certificate"}) {
    if (json.contains(name)) json[name] = nullptr;
  }
  for (const char* name : {"facts", "witness", "order", "anomalies", "levels"}) {
    if (json.contains(name)) json[name].clear();
  }
  json["verdict"] = "inconclusive";
  json["message"] = reason;
  return json;
}

// Like answer_question(), but withholds a verdict that depends on how the file was read (doubts.h).
WeakOpinion answer_with_doubts(const HistoryFile& file, Reading& reading,
                               const HistoryCheckOptions& options, const Context& context) {
  HistoryCheckOptions quiet = options;
  quiet.certificate.reset();
  quiet.html.reset();
  const QuietJudge judge_quietly = [&](History history) {
    Reading other{.format = reading.format, .object = reading.object};
    other.content.history = std::move(history);
    return answer_question(file, other, quiet, context).code;
  };
  const History& history = *reading.content.history;
  const std::string reason =
      reason_to_withhold(history, reading.content.findings, options, judge_quietly);
  WeakOpinion opinion = answer_question(file, reading, reason.empty() ? options : quiet, context);
  if (!reason.empty()) {
    WeakOpinion withheld{.json = without_verdict(std::move(opinion.json), reason)};
    withheld.page.item("because", reason);
    if (options.certificate) withheld.page.item("certificate", "not written: nothing was decided");
    return withheld;
  }
  if (opinion.code != kExitFinding) return opinion;
  if (const std::string hint = passes_in_time_order(history, options, judge_quietly);
      !hint.empty()) {
    opinion.page.item("unless", hint);
    if (options.json)
      opinion.json["message"] = opinion.json.value("message", "") + "; unless " + hint;
  }
  return opinion;
}

}  // namespace

int check_history(const HistoryFile& file, const HistoryCheckOptions& options,
                  const Context& context) {
  expect_that_they_go_together(options, consistency_asked(options));
  Reading reading = reading_of(file, options);
  if (!reading.content.history) {
    for (const Finding& finding : reading.content.findings) {
      fmt::print(stderr, "{}: {}: {}\n", context.program.name,
                 finding.fatal() ? "error" : "warning", printable(to_string(finding)));
    }
    return kExitUsage;
  }
  History& history = *reading.content.history;
  history.set_convention(convention_of(history, options));
  reading.contents = contents_of(history);
  if (options.order == "times") {
    if (!history.has_times() || history.order() != Order::kRealTime) {
      throw ConfigError(fmt::format(
          "--order times: not every event of {} has a whole number for its time", file.name()));
    }
    history = in_time_order(std::move(history));
    reading.notes.emplace_back("events are in the order of their times");
  }
  ModelWords words = in_model_words(std::move(history));
  history = std::move(words.history);
  reading.notes.insert(reading.notes.end(), words.notes.begin(), words.notes.end());
  reading.object = object_of(history);
  PageFile page(options.html, options.json);
  WeakOpinion opinion = answer_with_doubts(file, reading, options, context);
  if (options.is_one_of_several && !options.json) {
    print_line_of_file(opinion.verdict, file.name(), opinion.json.value("message", ""), context);
  } else if (options.json) {
    if (options.html) opinion.json["page"] = *options.html;
    print_json(file, reading, opinion.json);
  } else {
    fmt::print("{}", opinion_text(file, reading, opinion, context));
  }
  if (options.html) page.write(history_page_data(file, reading, opinion, options, context));
  return opinion.code;
}

}  // namespace seedbed
