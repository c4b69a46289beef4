#include "tools/cli/run/compare_tables.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "sim/core/join.h"
#include "sim/report/text.h"

namespace seedbed {
namespace {

std::string ms_text(const std::optional<Duration>& duration) {
  if (!duration) return "-";
  const auto us = std::chrono::duration_cast<std::chrono::microseconds>(*duration).count();
  return us < 100'000 ? fmt::format("{}.{} ms", us / 1000, us % 1000 / 100)
                      : fmt::format("{} ms", count_text(static_cast<uint64_t>(us / 1000)));
}

// The share of time in which clients were served.
std::string served_text(const Service& service) {
  if (service.time == Duration::zero()) return "-";
  const int64_t tenths = (service.time - service.unserved) / (service.time / 1000);
  return fmt::format("{}.{} %", tenths / 10, tenths % 10);
}

std::string tenths_text(uint64_t part, uint64_t whole) {
  if (whole == 0) return "-";
  return fmt::format("{}.{}", part / whole, part * 10 / whole % 10);
}

std::string broken_text(const Measures& measures) {
  std::vector<std::string> parts;
  for (const auto& [check, runs] : measures.broken) {
    const auto weakness = measures.weaknesses.find(check);
    parts.push_back(weakness == measures.weaknesses.end()
                        ? fmt::format("{} {}", check, runs)
                        : fmt::format("{} {} ({})", check, runs, weakness->second));
  }
  return parts.empty() ? "nothing" : join_with(parts, ", ");
}

Json nanoseconds_json(const std::vector<Duration>& values, uint64_t percent) {
  const std::optional<Duration> value = percentile(values, percent);
  return value ? Json(value->count()) : Json(nullptr);
}

Json json_of(const Service& service) {
  return {{"time_ns", service.time.count()}, {"unserved_ns", service.unserved.count()}};
}

}  // namespace

std::string MarkdownTable::text() const {
  std::vector<size_t> widths(rows_.front().size(), 0);
  for (const auto& row : rows_) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  std::string text;
  for (size_t r = 0; r < rows_.size(); ++r) {
    for (size_t i = 0; i < widths.size(); ++i) {
      text += fmt::format("| {:<{}} ", rows_[r][i], widths[i]);
    }
    text += "|\n";
    if (r != 0) continue;
    for (const size_t width : widths) text += fmt::format("|{:-<{}}", "", width + 2);
    text += "|\n";
  }
  return text;
}

std::string verdicts_text(const VerdictCounts& counts) {
  std::vector<std::string> parts;
  for (int verdict = 0; verdict < kVerdicts; ++verdict) {
    const uint64_t count = counts[static_cast<size_t>(verdict)];
    if (count == 0) continue;
    parts.push_back(fmt::format("{} {}", to_string(static_cast<Verdict>(verdict)), count));
  }
  return join_with(parts, ", ");
}

std::string comparison_tables(const std::vector<Compared>& all) {
  MarkdownTable verdicts({"scenario", "verdicts", "served in peace", "under faults",
                          "broken promises, in how many runs"});
  MarkdownTable operations({"scenario", "operation", "asked", "median", "99 %", "messages each"});
  MarkdownTable spans(
      {"scenario", "what went on", "how often", "median", "longest", "never ended"});
  for (const auto& [name, measures] : all) {
    verdicts.add({name, verdicts_text(measures.verdicts), served_text(measures.in_peace),
                  served_text(measures.under_faults), broken_text(measures)});
    for (const auto& [function, one] : measures.operations) {
      operations.add({name, function, count_text(one.asked), ms_text(percentile(one.latencies, 50)),
                      ms_text(percentile(one.latencies, 99)),
                      tenths_text(one.messages, one.asked)});
    }
    for (const auto& [what, one] : measures.spans) {
      spans.add({name, what, count_text(one.lengths.size()), ms_text(percentile(one.lengths, 50)),
                 ms_text(percentile(one.lengths, 100)), count_text(one.open)});
    }
  }
  std::string text = verdicts.text() + '\n' + operations.text();
  if (!spans.empty()) text += '\n' + spans.text();
  return text;
}

void warn_if_cut_off(const Compared& compared, std::string_view program) {
  if (!compared.measures.cut_off.empty())
    fmt::print(stderr, "{}: warning: {}, {}\n", program, plain(compared.name),
               compared.measures.cut_off);
}

void judge_verdicts(const Compared& compared, std::string_view program, ExitCode& code) {
  const Measures& measures = compared.measures;
  if (measures.unexpected == 0 || code == kExitFinding) return;
  code = measures.unexpected > measures.inconclusive ? kExitFinding : kExitInconclusive;
  fmt::print(stderr, "{}: {} had a verdict that it does not expect in {} of {} runs\n", program,
             plain(compared.name), measures.unexpected, measures.runs());
}

Json comparison_json(const Compared& compared) {
  const Measures& measures = compared.measures;
  Json json{{"scenario", compared.name}, {"runs", measures.runs()}};
  for (int i = 0; i < kVerdicts; ++i) {
    const std::string name(to_string(static_cast<Verdict>(i)));
    json["verdicts"][name] = measures.verdicts[static_cast<size_t>(i)];
  }
  json["broken"] = measures.broken;
  json["weaknesses"] = measures.weaknesses;
  json["in_peace"] = json_of(measures.in_peace);
  json["under_faults"] = json_of(measures.under_faults);
  json["operations"] = Json::object();
  for (const auto& [function, one] : measures.operations) {
    json["operations"][function] = {{"asked", one.asked},
                                    {"median_ns", nanoseconds_json(one.latencies, 50)},
                                    {"p99_ns", nanoseconds_json(one.latencies, 99)},
                                    {"messages", one.messages}};
  }
  json["spans"] = Json::object();
  for (const auto& [what, one] : measures.spans) {
    json["spans"][what] = {{"count", one.lengths.size()},
                           {"median_ns", nanoseconds_json(one.lengths, 50)},
                           {"longest_ns", nanoseconds_json(one.lengths, 100)},
                           {"never_ended", one.open}};
  }
  return json;
}

}  // namespace seedbed
