// Compares what the programs of two runs sent, wrote to files and printed. The hash of a run covers
// none of that.
//
//   const RunResult result = runner.run(scenario, seed);
//   const ByteComparison bytes = compare_bytes(recorded, output_of_run(scenario, result));
//   if (bytes.fails()) print(bytes.difference);
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/os/supervisor/run_state.h"
#include "sim/run/run.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {

using ProgramOutput = std::shared_ptr<const guest::OutputLog>;

// Null if the run had no programs, or if a
// limit ended it, which may strike at any byte.
ProgramOutput output_of_run(const Scenario& scenario, const RunResult& result);

// What a file stores of `output`. With fewer checksums than outputs, a difference is located less
// exactly.
trace::OutputDigest digest_of(const guest::OutputLog& output, const RunResult& result,
                              size_t max_checksums);

// Stores the manifest of the run of `result`, with the sites of the script's
// stalls. Does nothing for a built-in protocol.
void note_manifest(Reproducer& reproducer, const RunResult& result);

// Stores such a digest, and the manifest, in `reproducer`, whose run has given `result`.
void note_output(Reproducer& reproducer, const RunResult& result);

struct ByteComparison {
  enum class Scope { kNone, kStderr, kAll };

  // True if the bytes differ although they must repeat.
  bool fails() const { return !difference.empty() && doubt.empty(); }

  Scope scope = Scope::kNone;  // of the bytes that were compared
  std::string difference;      // the first one, in one line; empty if there is none
  std::string_view doubt;      // why a difference is only a note; empty if bytes decide
};

// Both are for runs with the same hash. They compare nothing if an output is null, or if `recorded`
// is empty.
ByteComparison compare_bytes(const ProgramOutput& first, const ProgramOutput& second);
ByteComparison compare_bytes(const trace::OutputDigest& recorded, const ProgramOutput& replayed);

struct SecondRun {
  std::string difference;  // as of difference_when_run_again()
  ByteComparison bytes;
  std::optional<Reproducer> recording = {};  // if it was asked for, and the runs do not differ
};
// As difference_when_run_again() (twice.h). With a `revision`, the second run is also recorded.
SecondRun compare_with_second_run(Runner& runner, const Scenario& scenario, const RunResult& before,
                                  const std::optional<std::string>& revision = {});

}  // namespace seedbed
