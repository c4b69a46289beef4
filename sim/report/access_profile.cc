#include "sim/report/access_profile.h"

#include <algorithm>
#include <map>
#include <set>

namespace seedbed {
namespace {

struct Touch {
  uint64_t reads = 0;
  uint64_t writes = 0;
};

std::map<std::string, Touch> keys_touched(const History& history, const Entry& entry) {
  std::map<std::string, Touch> touched;
  for (const Step& step : history.steps(entry)) {
    Touch& touch = touched[std::string(history.text(step.key))];
    ++(step.kind == StepKind::kRead || step.kind == StepKind::kPredicateRead ? touch.reads
                                                                             : touch.writes);
  }
  const Operation& operation = entry.operation;
  const std::string& function = operation.function;
  for (const std::string& account : operation.accounts) ++touched[account].reads;
  if (function == kTransfer) ++touched[operation.argument].writes;
  if (entry.is_transaction() || function == kReadAll || function == kFinalRead) return touched;
  const bool reads =
      function == kGet || function == kRead || function == kContains || function == "poll";
  ++(reads ? touched[operation.key].reads : touched[operation.key].writes);
  return touched;
}

std::vector<KeyProfile> profile_keys(const History& history) {
  struct Used {
    KeyProfile profile;
    std::set<NodeId> clients;
    EventIndex read_until = kNoEvent;
    EventIndex written_until = kNoEvent;
  };
  std::map<std::string, Used> keys;
  for (const Entry& entry : history.entries()) {
    for (const auto& [key, touch] : keys_touched(history, entry)) {
      Used& used = keys[key];
      used.profile.reads += touch.reads;
      used.profile.writes += touch.writes;
      if (used.clients.insert(entry.client).second) ++used.profile.clients;
      if (used.written_until > entry.invoked ||
          (touch.writes > 0 && used.read_until > entry.invoked))
        ++used.profile.conflicts;
      EventIndex& until = touch.writes > 0 ? used.written_until : used.read_until;
      until = std::max(until, entry.returned);
    }
  }
  std::vector<KeyProfile> profiles;
  profiles.reserve(keys.size());
  for (const auto& [key, used] : keys) profiles.emplace_back(used.profile).key = key;
  std::stable_sort(profiles.begin(), profiles.end(), [](const KeyProfile& a, const KeyProfile& b) {
    return a.reads + a.writes > b.reads + b.writes;
  });
  return profiles;
}

std::vector<FunctionProfile> profile_functions(const History& history) {
  std::map<std::string, uint64_t> calls;
  std::map<std::string, std::vector<Duration>> latencies;
  for (const Entry& entry : history.entries()) {
    ++calls[entry.operation.function];
    if (entry.ok())
      latencies[entry.operation.function].push_back(entry.returned_at - entry.invoked_at);
  }
  std::vector<FunctionProfile> profiles;
  for (const auto& [function, count] : calls) {
    std::vector<Duration>& times = latencies[function];
    std::sort(times.begin(), times.end());
    profiles.push_back({.function = function, .calls = count, .ok = times.size()});
    if (times.empty()) continue;
    profiles.back().median = times[(times.size() - 1) / 2];
    profiles.back().longest = times.back();
  }
  return profiles;
}

}  // namespace

AccessProfile profile_access(const History& history) {
  return {.functions = profile_functions(history), .keys = profile_keys(history)};
}

}  // namespace seedbed
