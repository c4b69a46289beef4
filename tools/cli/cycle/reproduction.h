// Reproduction: what a replay of users' programs has shown, and why it is not the recorded run.
//
//   const RunResult result = replay(runner, reproducer);
//   const Reproduction found = assess_replay(reproducer, result, {}, context);
//   if (found.nearby) replay(runner, *found.nearby);
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "sim/explore/replay/byte_comparison.h"
#include "sim/explore/replay/differences.h"
#include "sim/explore/reproducer/reproducer.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/json.h"

namespace seedbed {

struct Reproduction {
  enum class Outcome : uint8_t { kSameRun, kSameFailure, kNotReproduced };

  // "another run with the same failure"
  std::string sentence() const;
  // At most five. The same run has them only if its programs have changed.
  std::vector<std::string> causes() const;
  // Adds the field `reproduction`.
  void add_to(Json& json) const;

  Outcome outcome = Outcome::kSameRun;
  bool was_failure = true;  // false: the recorded run had passed
  ByteComparison bytes = {};
  bool is_nondeterministic = false;  // the bytes also differ from those of a second replay
  Differences differences = {};
  std::vector<std::string> restored = {};  // the names of variables; the caller sets them

  // Of the search for a failure that the recorded schedule has lost.
  uint32_t nearby_runs = 0;
  std::optional<Reproducer> nearby = {};  // fails as recorded
  bool has_moved_stalls = false;
};

// `result` must be the last run of this process. `known_changes` are sentences about programs that
// the manifest cannot know of. Blocks while it runs further schedules, so no Runner may be in use.
Reproduction assess_replay(const Reproducer& reproducer, const RunResult& result,
                           const std::vector<std::string>& known_changes, const Context& context);

}  // namespace seedbed
