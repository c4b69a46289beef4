#include "sim/driver/flaky/write_order.h"

#include <fmt/format.h>

#include <map>
#include <set>
#include <utility>
#include <vector>

#include "sim/driver/flaky/worker_json.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/output_log.h"
#include "sim/os/supervisor/run_state.h"

namespace seedbed {
namespace {

using LoggedWrite = guest::OutputLog::Output;

// The pairs of different writes that follow each other in one file.
std::vector<std::pair<const LoggedWrite*, const LoggedWrite*>> successive_writes(
    const guest::OutputLog& log) {
  std::vector<std::pair<const LoggedWrite*, const LoggedWrite*>> pairs;
  std::map<std::string, const LoggedWrite*> latest;
  for (const LoggedWrite& write : log.outputs()) {
    if (write.kind != guest::OutputLog::kWritten || write.is_mapping) continue;
    const LoggedWrite* const before = std::exchange(latest[write.target], &write);
    if (before != nullptr && before->hash != write.hash) pairs.emplace_back(before, &write);
  }
  return pairs;
}

std::string quoted_write(const guest::OutputLog& log, const LoggedWrite& write) {
  constexpr size_t kShownBytes = 40;
  const std::string bytes = masked(std::string(log.bytes_of(write)));
  return to_message(bytes.substr(0, kShownBytes)) + (write.size > kShownBytes ? "..." : "");
}

}  // namespace

std::string swapped_writes(const RunResult& failing, const std::function<RunResult()>& run_calmly) {
  if (guest::output_in(failing.programs) == nullptr) return "";
  const guest::OutputLog& log = *guest::output_in(failing.programs);
  const auto pairs = successive_writes(log);
  if (pairs.empty()) return "";
  const RunResult calm = run_calmly();
  if (calm.verdict != Verdict::kPass || guest::output_in(calm.programs) == nullptr) return "";
  std::set<std::pair<uint64_t, uint64_t>> usual;
  for (const auto& [first, second] : successive_writes(*guest::output_in(calm.programs)))
    usual.emplace(first->hash, second->hash);
  std::string sentence;
  for (const auto& [first, second] : pairs) {
    if (!usual.contains({second->hash, first->hash}) || usual.contains({first->hash, second->hash}))
      continue;
    sentence = fmt::format(
        "Two writes to {} changed places: {} came before {}. A passing run has the other order.",
        first->target, quoted_write(log, *first), quoted_write(log, *second));
  }
  return sentence;
}

}  // namespace seedbed
