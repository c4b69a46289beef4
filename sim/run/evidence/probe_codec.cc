#include "sim/run/evidence/probe_codec.h"

#include <algorithm>
#include <cstdlib>

#include "sim/core/strings.h"

namespace seedbed {
namespace {

constexpr std::string_view kBeforeDetail = ": ";

}  // namespace

std::string name_with_detail(std::string_view probe, std::string_view detail) {
  return std::string(probe).append(kBeforeDetail).append(detail);
}

std::optional<std::string_view> detail_in(std::string_view name, std::string_view probe) {
  if (!name.starts_with(probe) || !name.substr(probe.size()).starts_with(kBeforeDetail))
    return std::nullopt;
  return name.substr(probe.size() + kBeforeDetail.size());
}

Tally counts_by_detail(const Tally& probes, std::string_view probe) {
  Tally details;
  for (const auto& [name, count] : probes) {
    if (const auto detail = detail_in(name, probe)) details.emplace_back(*detail, count);
  }
  return details;
}

// The reason follows the fault as a detail follows its probe.
std::string detail_of(const FailedFault& failed) {
  return name_with_detail(failed.fault, failed.reason);
}

TextCounts reasons_of_failed_fault(const Tally& probes, std::string_view probe,
                                   std::string_view fault) {
  TextCounts reasons;
  for (const auto& [reason, count] : counts_by_detail(probes, name_with_detail(probe, fault)))
    reasons[reason] += count;
  return reasons;
}

// Tabs separate the identity, the seed and the lines.
std::string detail_of(const HiddenCrash& crash) {
  const auto field = [](std::string text) {
    std::ranges::replace(text, '\t', ' ');
    return text;
  };
  std::string detail =
      field(crash.identity) + '\t' + (crash.seed ? std::to_string(*crash.seed) : "");
  for (const std::string& line : crash.lines) detail += '\t' + field(line);
  return detail;
}

bool is_hidden_crash(std::string_view name) {
  return !detail_in(name, kHiddenCrashProbe).value_or("").empty();
}

std::vector<HiddenCrash> hidden_crashes_in(const Tally& probes) {
  std::vector<HiddenCrash> crashes;
  for (const auto& [detail, times] : counts_by_detail(probes, kHiddenCrashProbe)) {
    if (detail.empty()) continue;
    std::vector<std::string> fields = split(detail, '\t');
    if (fields.size() < 2) fields.resize(2);
    HiddenCrash crash{.identity = fields[0], .lines = {fields.begin() + 2, fields.end()}};
    if (!fields[1].empty()) crash.seed = std::strtoull(fields[1].c_str(), nullptr, 10);
    const auto found = std::ranges::find(crashes, crash.identity, &HiddenCrash::identity);
    HiddenCrash& known = found == crashes.end() ? crashes.emplace_back(crash) : *found;
    crash.times = known.times += times;
    if (crash.seed && (!known.seed || crash.seed < known.seed)) known = crash;
  }
  std::ranges::sort(crashes, {}, &HiddenCrash::identity);
  return crashes;
}

void add_hidden_crash(const HiddenCrash& crash, Tally& probes) {
  probes.emplace_back(name_with_detail(kHiddenCrashProbe, detail_of(crash)), crash.times);
  const std::vector<HiddenCrash> crashes = hidden_crashes_in(probes);
  std::erase_if(probes, [](const auto& probe) { return is_hidden_crash(probe.first); });
  for (const HiddenCrash& one : crashes)
    probes.emplace_back(name_with_detail(kHiddenCrashProbe, detail_of(one)), one.times);
}

}  // namespace seedbed
