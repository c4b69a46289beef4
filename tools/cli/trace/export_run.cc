#include "tools/cli/trace/export_run.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstdint>
#include <vector>

#include "sim/os/image/bundle_mark.h"
#include "sim/report/export/excerpt.h"
#include "sim/report/text.h"
#include "sim/run/recheck.h"
#include "sim/run/simulation.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/event_argument.h"
#include "tools/cli/common/history_file.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/reproducers.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

std::string trace_to_export(const std::string& wanted, const RunFormat& format,
                            const Context& context) {
  const std::string path = find_reproducer(wanted, context);
  if (container::is_bundle(path)) return read_trace(path, context);
  const HistoryFile file(path);
  if (file.is_trace()) return std::string(file.bytes());
  if (looks_like_reproducer(file.bytes())) return read_trace(path, context);
  throw ConfigError(
      fmt::format("{}: --to {} needs a trace or a reproducer; a history has no nodes or messages",
                  file.name(), format.name));
}

std::optional<RecordedRun> run_if_known(const TraceReader& reader, const Context& context) {
  try {
    return recorded_run(reader, context.protocols);
  } catch (const ConfigError& error) {
    if (can_build_protocols(context.program)) require_linked(error, context.program);
    fmt::print(stderr, "{}: warning: the export has no captions and no findings: {}\n",
               context.program.name, plain(error.what()));
    return std::nullopt;
  }
}

// Judges the trace again. A checker of the user's own is a program, which runs only on demand.
std::optional<RunResult> result_if_failed(TraceReader& reader,
                                          const std::optional<RecordedRun>& recorded,
                                          bool is_demanded) {
  if (is_demanded && !recorded)
    throw ConfigError("--past-of failure: this program cannot judge the trace");
  if (!is_demanded && (!recorded || !reader.complete() || !reader.header().payloads() ||
                       reader.footer()->verdict() == to_string(Verdict::kPass) ||
                       recorded->scenario.data.checker_size() > 0))
    return std::nullopt;
  reader.rewind();
  return recheck(reader, *recorded);
}

void add_findings(ExportedRun& run, const RunResult& result) {
  run.verdict = plain(fmt::format("{}{}{}: {}", verdict_name(result),
                                  result.reason_check.empty() ? "" : " of ", result.reason_check,
                                  result.reason));
  for (const CheckResult& check : result.checks) {
    if (check.name != result.reason_check) continue;
    for (const Fact& fact : check.facts) {
      const auto event =
          std::ranges::lower_bound(run.events, fact.event, {}, &ExportedEvent::index);
      if (event != run.events.end() && event->index == fact.event)
        event->finding = plain(fact.text);
    }
  }
}

// The headers of these events, which are sorted.
std::vector<TraceEvent> headers_of(TraceReader& reader, const std::vector<EventIndex>& indices) {
  std::vector<TraceEvent> headers;
  reader.rewind();
  for (TraceEvent event; reader.next(&event);) {
    if (std::binary_search(indices.begin(), indices.end(), event.index))
      headers.push_back({.index = event.index, .node = event.node});
  }
  require_event("--past-of", indices.back(), reader.events());
  return headers;
}

}  // namespace

void ExcerptArguments::add_to(CLI::App& verb) {
  verb.add_option("--from", from, "Start at this time of the run, such as 7.204s or 350ms")
      ->type_name("TIME");
  verb.add_option("--until", until, "End at this time of the run")->type_name("TIME");
  verb.add_option("--past-of", past_of,
                  "Export only the events that led to this event: its number, or 'failure'")
      ->type_name("EVENT");
  verb.add_option(
          "--max-events", max_events,
          "Export only the last N events, or all if N is 0 [mermaid: 100, shiviz: 2000, others: 0]")
      ->type_name("N");
}

std::string export_run(const std::string& file, const RunFormat& format,
                       const ExcerptArguments& arguments, const Context& context) {
  const Time from = arguments.from ? kStart + parse_moment("--from", *arguments.from) : kStart;
  const Time until =
      arguments.until ? kStart + parse_moment("--until", *arguments.until) : Time::max();
  if (until < from) throw ConfigError("--until is earlier than --from");
  const uint64_t limit = arguments.max_events
                             ? parse_count("--max-events", *arguments.max_events, 0, UINT32_MAX)
                             : format.max_events;
  std::optional<EventIndex> root;
  if (arguments.past_of) root = parse_event("--past-of", *arguments.past_of);

  const std::string trace = trace_to_export(file, format, context);
  TraceReader reader(trace, file);
  const std::optional<RecordedRun> recorded = run_if_known(reader, context);
  const ProtocolSpec unknown;
  ExportedRun run = read_exported_run(reader, recorded ? *recorded->scenario.protocol : unknown);
  if (recorded) {
    const std::vector<std::string> parts = node_parts(recorded->scenario);
    for (size_t id = 1; id < parts.size(); ++id) run.roles.push_back(plain(parts[id]));
  }
  const std::optional<RunResult> result =
      result_if_failed(reader, recorded, arguments.past_of && !root);
  const bool failed = result && result->verdict != Verdict::kPass;
  if (failed) add_findings(run, *result);

  const auto is_shown = [&](const ExportedEvent& event) {
    return format.max_events == 0 || !event.is_minor;
  };
  const bool is_too_long =
      limit > 0 && static_cast<uint64_t>(std::ranges::count_if(run.events, is_shown)) > limit;
  if (root) {
    keep_causal_past(run, headers_of(reader, {*root}));
  } else if (arguments.past_of || (failed && is_too_long && !arguments.from && !arguments.until)) {
    keep_causal_past(run, headers_of(reader, failure_events("--past-of", *result)));
  }
  keep_between(run, from, until);
  if (format.max_events > 0) remove_minor_events(run);
  keep_last(run, limit);
  if (run.events.empty()) throw ConfigError(fmt::format("{}: no event is left to export", file));
  for (const std::string& part : run.left_out)
    fmt::print(stderr, "{}: note: left out {}\n", context.program.name, part);
  return format.write(run);
}

}  // namespace seedbed
