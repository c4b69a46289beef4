// KeptResult: what a kept reproducer says about the present code. `regress` and `test` share it.
//
//   const KeptResult kept = judge_kept(runner, read_stored(path, protocols), {}, context);
//   kept.result.what   // "stays fixed"
#pragma once

#include <string>
#include <vector>

#include "sim/driver/replay/prepared_replay.h"
#include "sim/explore/reproducer/regress.h"

namespace seedbed {

struct KeptOptions {
  TestPresentCode code = {};
  uint32_t nearby = RegressionOptions().nearby;
};

struct KeptResult {
  RegressionResult result = {};
  bool has_programs = false;  // and no planted bug
  bool is_unusable = false;   // its scenario is invalid, or a program is absent or cannot be built
  bool programs_changed = false;    // as far as is known
  bool has_other_programs = false;  // than a replay of the file would run
  bool has_other_defaults = false;  // so the scenario differs, although the user has not changed it
  bool may_have_other_defaults = false;  // it differs, and nothing shows who has changed it
  // Another revision has recorded it, and its runs do not show whether its bug is fixed.
  bool is_undecided_after_upgrade = false;
  std::string remark = {};                    // on its scenario
  std::vector<std::string> restored = {};     // the variables that got their recorded values
  std::vector<std::string> differences = {};  // lines on another failure, or on a doubtful pass
};

// Blocks.
KeptResult judge_kept(Runner& runner, const StoredReproducer& stored, const KeptOptions& options,
                      const DriverContext& context);
// The same for a reproducer of `exec`, and for one with a trial of example requests. They fork, and
// the caller must have no Runner.
KeptResult judge_kept_command(const StoredReproducer& stored, const KeptOptions& options,
                              const DriverContext& context);
KeptResult judge_kept_trial(const StoredReproducer& stored, const KeptOptions& options,
                            const DriverContext& context);

}  // namespace seedbed
