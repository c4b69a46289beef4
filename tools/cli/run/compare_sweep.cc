#include "tools/cli/run/compare_sweep.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <utility>

#include "sim/core/check.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/common/plot_file.h"
#include "tools/cli/common/progress.h"
#include "tools/cli/run/sweep_result.h"

namespace seedbed {
namespace {

std::vector<Metric> chosen_metrics(const CompareArguments& arguments) {
  const std::vector<std::string> defaults{"p50", "p99", "ok"};
  std::vector<Metric> metrics;
  for (const std::string& text : arguments.measures.empty() ? defaults : arguments.measures) {
    const auto is_same = [&](const Metric& metric) { return metric.text == text; };
    if (std::none_of(metrics.begin(), metrics.end(), is_same))
      metrics.push_back(parse_metric(text));
  }
  return metrics;
}

std::string set_options(const std::vector<std::string>& assignments) {
  std::string options;
  for (const std::string& assignment : assignments) options += " --set " + shell_word(assignment);
  return options;
}

// A swept value as a JSON number or boolean if it is one, and else as a string.
Json swept_value_json(const std::string& text) {
  if (text == "true" || text == "false") return text == "true";
  if (text.find_first_not_of("-.0123456789") != std::string::npos) return text;
  Json number = Json::parse(text, nullptr, false);
  return number.is_number() ? number : Json(text);
}

class SweepCommand {
 public:
  // Validates everything that needs no run.
  SweepCommand(const CompareArguments& arguments, SeedRange seeds, const Context& context)
      : arguments_(arguments), context_(context) {
    std::vector<SweepAxis> axes;
    axes.reserve(arguments.sweeps.size());
    for (const std::string& text : arguments.sweeps) axes.push_back(parse_sweep_axis(text));
    result_.metrics = chosen_metrics(arguments);
    result_.seeds = seeds;
    SelectionArguments without_settings = arguments.selection;
    without_settings.settings.clear();  // the grid applies them, together with each point
    std::vector<Scenario> scenarios;
    std::vector<const ProtocolSpec*> protocols;
    for (const std::string& wanted : arguments.scenarios) {
      selections_.push_back(select(context, without_settings, wanted));
      scenarios.push_back(selections_.back().scenario);
      // The grid warns of the file's own draws. Those of the defaults follow each point's values.
      *scenarios.back().data.mutable_draw() = selections_.back().draft->scenario.data.draw();
      protocols.push_back(scenarios.back().protocol);
    }
    result_.options = selections_.front().options + set_options(arguments.selection.settings);
    result_.grid = make_sweep_grid(scenarios, std::move(axes), arguments.selection.settings,
                                   [this](SweepPoint& point) { load_point(point); });
    for (const Metric& metric : result_.metrics) require_declared(metric, protocols);
    if (arguments.plot && series_count(result_.grid) > kMaxChartSeries) {
      throw ConfigError(fmt::format(
          "--plot: a plot has at most {} series, and this one would have {}; the first --sweep is "
          "the x axis, so put the one with the most values first",
          kMaxChartSeries, series_count(result_.grid)));
    }
  }

  int execute() {
    const InterruptGuard guard;
    const std::unique_ptr<OutputFile> plot = open_plot(arguments_.plot);
    check_names_in_trial_runs();
    for (const std::string& warning : result_.grid.warnings) warn(warning);
    measure_points();
    fmt::print("{}", arguments_.json ? dump(json_) : text());
    warn_of_missing_data();
    if (plot && !result_.measured.empty()) {
      Chart chart = sweep_chart(result_);
      if (arguments_.title) chart.title = *arguments_.title;
      if (arguments_.x_label) chart.x.title = *arguments_.x_label;
      plot->write(to_svg(chart));
      plot->commit();
    }
    return interrupted() ? kExitInterrupted : code_;
  }

 private:
  // The defaults may follow from the assignments, so each point is completed anew.
  void load_point(SweepPoint& point) const {
    const Selection& selection = selections_[point.origin];
    LoadRequest request = selection.request;
    request.settings = point.assignments;
    point.scenario = load_draft(*selection.draft, request).scenario;
  }

  // Whoever asks how often a promise breaks expects that it does.
  bool measures_verdicts() const {
    return std::ranges::any_of(arguments_.measures, [](const std::string& measure) {
      return measure.starts_with("verdict:") || measure.starts_with("broken:");
    });
  }

  void warn(std::string_view text) const {
    fmt::print(stderr, "{}: warning: {}\n", context_.program.name, plain(text));
  }

  // Finds a misspelt function or span before the sweep, not after it. Runs the points in turn until
  // every name has occurred, which as a rule takes one run.
  void check_names_in_trial_runs() const {
    constexpr size_t kMinTrialRuns = 20;
    const std::vector<SweepPoint>& points = result_.grid.points;
    const size_t rounds = std::min(result_.seeds.count, 1 + (kMinTrialRuns - 1) / points.size());
    Measures seen;
    const auto is_seen = [&seen](const Metric& metric) { return is_observed(metric, seen); };
    Progress progress(context_.terminal);
    CampaignResult so_far{.planned = rounds * points.size()};
    const auto begin = std::chrono::steady_clock::now();
    for (; so_far.runs < so_far.planned; ++so_far.runs) {
      if (interrupted() || std::all_of(result_.metrics.begin(), result_.metrics.end(), is_seen)) {
        return;
      }
      so_far.elapsed = std::chrono::steady_clock::now() - begin;
      progress.show(so_far, std::nullopt);
      Measures one =
          measure(points[so_far.runs % points.size()].scenario,
                  {.first_seed = result_.seeds.first + so_far.runs / points.size(), .count = 1});
      seen.operations.merge(one.operations);
      seen.spans.merge(one.spans);
    }
    for (const Metric& metric : result_.metrics) require_observed(metric, seen);
  }

  void measure_points() {
    const std::vector<SweepPoint>& points = result_.grid.points;
    Progress progress(context_.terminal);
    CampaignResult so_far{.planned = std::min(result_.seeds.count, UINT64_MAX / points.size()) *
                                     points.size()};
    const auto begin = std::chrono::steady_clock::now();
    const auto count_run = [&](uint64_t) {
      ++so_far.runs;
      so_far.elapsed = std::chrono::steady_clock::now() - begin;
      progress.show(so_far, std::nullopt);
    };
    for (const SweepPoint& point : points) {
      Compared compared{.name = point.scenario.name,
                        .measures = measure(point.scenario, {.first_seed = result_.seeds.first,
                                                             .count = result_.seeds.count,
                                                             .interrupted = interrupted,
                                                             .progress = count_run})};
      if (compared.measures.runs() == 0) return;
      for (const Verdict verdict : kFailures) {
        so_far.unexpected += compared.measures.verdicts[static_cast<size_t>(verdict)];
      }
      warn_if_cut_off(compared, context_.program.name);
      if (!measures_verdicts()) judge_verdicts(compared, context_.program.name, code_);
      record(point, compared);
      if (result_.grid.axes.empty()) compared_.push_back(std::move(compared));
    }
  }

  void record(const SweepPoint& point, const Compared& compared) {
    const Measures& measures = compared.measures;
    MeasuredPoint measured{.runs = measures.runs(), .verdicts = measures.verdicts};
    for (const Verdict verdict : kFailures) {
      const auto seed = measures.first_seeds.find(verdict);
      if (seed == measures.first_seeds.end() || !measured.reproduce.empty()) continue;
      Selection selection = selections_[point.origin];
      selection.arguments += set_options(point.assignments);
      measured.reproduce = selection.reproduce(seed->second);
    }
    Json json = comparison_json(compared);
    json["point"] = Json::object();
    for (size_t i = 0; i < point.steps.size(); ++i) {
      const SweepAxis& axis = result_.grid.axes[i];
      for (size_t field = 0; field < axis.paths.size(); ++field) {
        json["point"][axis.paths[field]] = swept_value_json(axis.steps[point.steps[i]][field]);
      }
    }
    for (const Metric& metric : result_.metrics) {
      const std::optional<double> value = value_of(metric, measures);
      measured.values.push_back(value);
      json["measures"][metric.text] = value ? Json(*value) : Json();
    }
    json["reproduce"] = measured.reproduce.empty() ? Json() : Json(measured.reproduce);
    json_.push_back(std::move(json));
    result_.measured.push_back(std::move(measured));
  }

  std::string text() const {
    if (!result_.grid.axes.empty()) return sweep_table(result_);
    const std::string tables = comparison_tables(compared_);
    return arguments_.measures.empty() ? tables : tables + '\n' + sweep_table(result_);
  }

  void warn_of_missing_data() const {
    const std::vector<MeasuredPoint>& measured = result_.measured;
    if (interrupted()) {
      warn(fmt::format("interrupted after {} of {} points{}", measured.size(),
                       result_.grid.points.size(),
                       measured.empty() && arguments_.plot ? "; no plot was written" : ""));
      return;
    }
    for (size_t i = 0; i < result_.metrics.size(); ++i) {
      const auto has_value = [i](const MeasuredPoint& one) { return one.values[i].has_value(); };
      if (std::any_of(measured.begin(), measured.end(), has_value)) continue;
      warn(fmt::format("no run had data for the measure {}", result_.metrics[i].text));
    }
  }

  static constexpr std::array<Verdict, 2> kFailures{Verdict::kViolation, Verdict::kLiveness};

  const CompareArguments& arguments_;
  const Context& context_;
  ExitCode code_ = kExitExpected;
  std::vector<Selection> selections_;
  SweepResult result_;
  Json json_ = Json::array();
  std::vector<Compared> compared_;  // only without axes: a grid's latencies would fill the memory
};

}  // namespace

int compare_sweep(const CompareArguments& arguments, SeedRange seeds, const Context& context) {
  return SweepCommand(arguments, seeds, context).execute();
}

}  // namespace seedbed
