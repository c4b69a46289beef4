#include "sim/explore/reproducer/recording.h"

#include "sim/explore/reproducer/replay/byte_comparison.h"
#include "sim/run/plan/subject.h"

namespace seedbed {

Reproducer recording_of(const Runner& runner, const Scenario& scenario, const RunResult& result,
                        std::string_view revision) {
  Reproducer reproducer{
      .scenario = resolve(scenario, result.seed), .seed = result.seed, .script = runner.script()};
  note_result(reproducer, result, revision);
  note_output(reproducer, result);
  if (subject_of(scenario).is_users_code) note_origin(reproducer.origin, scenario);
  return reproducer;
}

}  // namespace seedbed
