#include "sim/run/roles/hidden_crashes.h"

#include <algorithm>
#include <cstdlib>

#include "sim/core/strings.h"

namespace seedbed {
namespace {

std::string prefix_of_crashes() { return std::string(kHiddenCrashProbe) + ": "; }

}  // namespace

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

bool is_hidden_crash(const std::string& probe) {
  return probe.starts_with(kHiddenCrashProbe) && probe.size() > prefix_of_crashes().size();
}

std::vector<HiddenCrash> hidden_crashes_in(const Tally& probes) {
  std::vector<HiddenCrash> crashes;
  for (const auto& [name, times] : probes) {
    if (!is_hidden_crash(name)) continue;
    std::vector<std::string> fields = split(name.substr(prefix_of_crashes().size()), '\t');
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
  probes.emplace_back(prefix_of_crashes() + detail_of(crash), crash.times);
  const std::vector<HiddenCrash> crashes = hidden_crashes_in(probes);
  std::erase_if(probes, [](const auto& probe) { return is_hidden_crash(probe.first); });
  for (const HiddenCrash& one : crashes)
    probes.emplace_back(prefix_of_crashes() + detail_of(one), one.times);
}

}  // namespace seedbed
