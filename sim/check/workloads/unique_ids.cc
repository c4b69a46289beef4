#include "sim/check/workloads/unique_ids.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string_view>

#include "sim/check/text.h"

namespace seedbed {

bool speaks_of_unique_ids(const History& history) {
  return !history.empty() &&
         std::all_of(history.entries().begin(), history.entries().end(),
                     [](const Entry& entry) { return entry.operation.function == "generate"; });
}

WorkloadOutcome check_unique_ids(const History& history) {
  WorkloadOutcome outcome;
  std::map<std::string_view, std::map<std::string_view, const Entry*>> first_with_id;  // by key
  uint64_t without_id = 0;
  for (const Entry& entry : history.entries()) {
    auto& ids = first_with_id[entry.operation.key];
    if (!entry.ok()) continue;
    // A return that repeats the value of its invocation leaves no output.
    const std::string& id =
        entry.response.output ? *entry.response.output : entry.operation.argument;
    if (!entry.response.output && id.empty()) {
      ++without_id;
      continue;
    }
    ++outcome.evaluated;
    const Entry* first = ids.try_emplace(id, &entry).first->second;
    if (first == &entry) continue;
    outcome.add("duplicate-id", {first, &entry}, [&] {
      return fmt::format("the id {} was given to {}, and again to {}", in_quotes(id),
                         client_name(first->client), client_name(entry.client));
    });
  }
  outcome.keys = first_with_id.size();
  if (without_id > 0) {
    outcome.undecided = fmt::format("{} of the ok operations returned nil, not an id", without_id);
  } else if (outcome.evaluated == 0) {
    outcome.undecided = "no operation returned an id: nothing was judged";
  }
  return outcome;
}

}  // namespace seedbed
