// seedbed analyze: how the state of a run is spread and grows, how it is accessed, and what it cost
// to migrate.
#include <fmt/format.h>

#include <algorithm>
#include <memory>

#include "sim/report/access_profile.h"
#include "sim/report/migration_chart.h"
#include "sim/report/migration_profile.h"
#include "sim/report/state_profile.h"
#include "sim/report/text.h"
#include "sim/trace/describe.h"
#include "sim/trace/reader.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/history_file.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/plot_file.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

struct AnalyzeArguments {
  std::string what;
  std::string file;
  std::optional<std::string> format;
  bool json = false;
  std::optional<std::string> plot;
};

Json state_tables(const std::string& path) {
  const HistoryFile file(path);
  if (!file.is_trace())
    throw ConfigError(
        path + ": only a trace (run --trace) shows disks; a history can be analyzed for access");
  TraceReader reader(file.bytes(), path);
  StateProfile profile;
  replay(reader, {&profile});
  if (!reader.complete()) throw ConfigError(reader.ending());
  const Describer names({reader.header().nodes().begin(), reader.header().nodes().end()});
  Json rows = Json::array();
  for (const NodeProfile& node : profile.nodes()) {
    const auto& bytes = node.bytes_after_quarter;
    rows.push_back({{"node", names.name_of(node.node)},
                    {"at_25", bytes[0]},
                    {"at_50", bytes[1]},
                    {"at_75", bytes[2]},
                    {"at_end", bytes[3]},
                    {"peak", node.peak_bytes},
                    {"written", node.written_bytes},
                    {"files", node.files},
                    {"messages", node.messages_sent}});
  }
  return {{"nodes", rows}};
}

Json access_tables(const History& history) {
  const AccessProfile profile = profile_access(history);
  const auto microseconds = [timed = history.has_times()](Duration time) {
    return timed ? Json(time / 1us) : Json();
  };
  Json tables{{"functions", Json::array()}, {"keys", Json::array()}};
  for (const FunctionProfile& one : profile.functions) {
    tables["functions"].push_back({{"function", one.function},
                                   {"calls", one.calls},
                                   {"ok", one.ok},
                                   {"median_us", microseconds(one.median)},
                                   {"longest_us", microseconds(one.longest)}});
  }
  for (const KeyProfile& one : profile.keys) {
    tables["keys"].push_back(
        {{"key", one.key},
         {"uses", one.reads + one.writes},
         {"reads", one.reads},
         {"writes", one.writes},
         {"clients", one.clients},
         {"conflicts", history.order() == Order::kRealTime ? Json(one.conflicts) : Json()}});
  }
  return tables;
}

Json migration_tables(const MigrationProfile& profile) {
  Json tables{{"periods", Json::array()}, {"migrations", Json::array()}, {"phases", Json::array()}};
  if (profile.migrations.empty()) return tables;
  const auto microseconds = [](const std::optional<Duration>& time) {
    return time ? Json(*time / 1us) : Json();
  };
  for (const PeriodProfile& one : profile.periods) {
    // Rounded down, so that only a period without failures has 100.
    const uint64_t permille = one.ok * 1000 / std::max<uint64_t>(one.operations, 1);
    tables["periods"].push_back(
        {{"period", to_string(one.period)},
         {"kind", one.writes ? "write" : "read"},
         {"calls", one.operations},
         {"ok", one.ok},
         {"ok_percent", one.operations == 0 ? Json() : Json(static_cast<double>(permille) / 10)},
         {"median_us", microseconds(one.median)},
         {"p99_us", microseconds(one.p99)},
         {"longest_us", microseconds(one.longest)}});
  }
  for (const OneMigration& one : profile.migrations) {
    tables["migrations"].push_back(
        {{"migration", one.name},
         {"outcome", to_string(one.outcome)},
         {"begin_us", microseconds(one.time.begin - kStart)},
         {"length_us", microseconds(one.time.length())},
         {"write_pause_us", microseconds(one.write_pause.value_or(TimeRange()).length())},
         {"bytes_moved", one.bytes_moved},
         {"rows_moved", one.rows_moved}});
    for (const PhaseProfile& phase : one.phases) {
      tables["phases"].push_back({{"migration", one.name},
                                  {"phase", phase.name},
                                  {"begin_us", microseconds(phase.time.begin - kStart)},
                                  {"length_us", microseconds(phase.time.length())},
                                  {"bytes_moved", phase.bytes_moved},
                                  {"rows_moved", phase.rows_moved}});
    }
  }
  return tables;
}

std::string figure_text(const Json& value) {
  if (value.is_number_float()) return fmt::format("{:.1f}", value.get<double>());
  if (value.is_number_unsigned() || (value.is_number() && value >= 0))
    return count_text(value.get<uint64_t>());
  return value.is_string() && value != "" ? cut(plain(value.get<std::string>()), 24) : "-";
}

// Adds a table with names aligned left and figures aligned right.
void add_figures(Page& page, const Json& rows, size_t most) {
  if (rows.empty()) return;
  std::vector<std::string> lines(1 + std::min(rows.size(), most));
  for (const auto& [column, first] : rows.front().items()) {
    std::vector<std::string> cells{column};
    for (size_t i = 1; i < lines.size(); ++i) cells.push_back(figure_text(rows[i - 1][column]));
    size_t width = 0;
    for (const std::string& cell : cells) width = std::max(width, cell.size());
    for (size_t i = 0; i < lines.size(); ++i) {
      lines[i] += first.is_string() ? fmt::format("  {:<{}}", cells[i], width)
                                    : fmt::format("  {:>{}}", cells[i], width);
    }
  }
  page.blank();
  for (const std::string& line : lines) page.line(line);
  if (rows.size() > most)
    page.line(fmt::format("  and {} more: --json has all", count_text(rows.size() - most)));
}

int analyze_migration(const AnalyzeArguments& arguments, const Context& context) {
  constexpr size_t kMaxRows = 40;
  const HistoryFile file(arguments.file);
  if (!file.is_trace()) {
    throw ConfigError(file.name() + ": only a trace (run --trace) shows migrations");
  }
  TraceReader reader(file.bytes(), file.name());
  const MigrationProfile profile = profile_migrations(reader);
  const Json tables = migration_tables(profile);
  if (profile.migrations.empty()) {
    if (arguments.json) fmt::print("{}", dump(tables));
    fmt::print(stderr,
               "{}: {} has no migration: no process emitted the probe "
               "seedbed.world.MigrationReport (docs/reference/migrations.md)\n",
               context.program.name, plain(file.name()));
    return kExitNothing;
  }
  const std::unique_ptr<OutputFile> plot = open_plot(arguments.plot);
  Page page;
  page.paragraph(0, fmt::format("{}, {}. An operation counts as during if it overlaps a migration. "
                                "Latencies are of the operations that ended ok.",
                                count_text(profile.migrations.size(), "migration"),
                                count_text(profile.operations.size(), "operation")));
  for (const Json& rows : tables) add_figures(page, rows, kMaxRows);
  fmt::print("{}", arguments.json ? dump(tables) : page.take());
  if (plot) {
    const trace::Header& header = reader.header();
    plot->write(to_svg(migration_chart(
        profile, fmt::format("{}, seed {}", header.scenario_name(), header.seed()))));
    plot->commit();
  }
  return kExitExpected;
}

int analyze(const AnalyzeArguments& arguments, const Context& context) {
  constexpr size_t kMostKeys = 12;
  if (arguments.what == "migration") return analyze_migration(arguments, context);
  if (arguments.plot) throw ConfigError("--plot: only `analyze migration` has a plot");
  Json tables;
  Page page;
  if (arguments.what == "state") {
    tables = state_tables(arguments.file);
    page.paragraph(0,
                   "Bytes on each disk after 25, 50 and 75 % of the run, at its end and at most; "
                   "bytes written in all; files at the end; messages sent.");
  } else {
    const std::optional<History> history =
        load_history(arguments.file, arguments.format, context.program.name);
    if (!history) return kExitUsage;
    tables = access_tables(*history);
    page.paragraph(
        0, fmt::format("{}. Latencies are of those that ended ok. A conflict is an operation that "
                       "overlaps an earlier one on its key, where one of the two writes.",
                       count_text(history->size(), "operation")));
  }
  for (const auto& [name, rows] : tables.items())
    add_figures(page, rows, name == "keys" ? kMostKeys : rows.size());
  fmt::print("{}", arguments.json ? dump(tables) : page.take());
  return tables.front().empty() ? kExitNothing : kExitExpected;
}

}  // namespace

void add_analyze(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<AnalyzeArguments>();
  CLI::App& verb =
      add_verb(app, "analyze", "Measure a run's stored state, access pattern or migration",
               "  seedbed analyze state run.seedtrace\n"
               "  seedbed analyze access history.edn --json\n"
               "  seedbed analyze migration run.seedtrace --plot latency.svg");
  verb.add_option("WHAT", arguments->what,
                  "state (how data is spread over the nodes, and how it grows), access (how "
                  "clients read and write it), or migration (what moving it cost)")
      ->required()
      ->check(CLI::IsMember({"state", "access", "migration"}).description(""));
  verb.add_option("FILE", arguments->file,
                  "A trace from `run --trace`. For access, it may be another tool's history")
      ->required();
  verb.add_option("--format", arguments->format,
                  "The format of the history (seedbed list formats) [detected from its content]")
      ->type_name("NAME");
  verb.add_option("--plot", arguments->plot, "For migration: write a plot of latency over time")
      ->type_name("FILE.svg");
  verb.add_flag("--json", arguments->json, "Print the result as one JSON object");
  verb.callback(
      [=, &context] { *chosen = [=, &context] { return analyze(*arguments, context); }; });
}

}  // namespace seedbed
