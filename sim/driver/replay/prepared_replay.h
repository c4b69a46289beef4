// Turns a reproducer into the inputs of a run. Every verb that runs a reproducer calls this.
//
//   const PreparedReplay ready = prepare_replay(read_stored(path, protocols), {}, context);
//   const RunResult result = replay(runner, ready.reproducer);
#pragma once

#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "sim/driver/files/reproducer_files.h"
#include "sim/driver/load/loader.h"
#include "sim/run/recheck.h"

namespace seedbed {

// To see the recorded run again: with the recorded scenario, and with a bundle's programs.
struct RepeatRecordedRun {
  std::vector<std::string> overlays = {};  // files or folders that replace those of the bundle
  bool rebuilds = false;                   // a suite's test, even if its old binary is still there
};

// To judge the code as it is now: never with a bundle's programs, nor with a suite's old binary.
struct TestPresentCode {
  std::optional<LoadedScenario> scenario = {};  // none: the reproducer says where its file is
};

using ReplayPurpose = std::variant<RepeatRecordedRun, TestPresentCode>;

struct PreparedReplay {
  Reproducer reproducer;
  Scenario present = {};  // to test the present code; it has the same inputs as the reproducer's
  std::vector<std::string> restored = {};       // the variables that got their recorded values
  std::vector<std::string> known_changes = {};  // sentences about programs, beyond the manifest
  std::string remark = {};                      // on what was taken from the recording
  bool has_other_programs = false;              // than a repeat of the recorded run would have
};

// Blocks while it unpacks a bundle or builds a test. Throws ConfigError.
PreparedReplay prepare_replay(const StoredReproducer& stored, const ReplayPurpose& purpose,
                              const DriverContext& context);

// The same for the run of a trace, which `reader` is about to read. Reads it to its end.
RecordedRun prepare_replay(TraceReader& reader, std::span<const ProtocolSpec> protocols);

}  // namespace seedbed
