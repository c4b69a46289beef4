// Manifests: what a run of users' programs has taken from its machine (sim/trace/trace.proto).
//
//   const RunResult result = replay(runner, reproducer);
//   const Differences found = differences_from(reproducer.manifest, reproducer.scenario, result);
//
// differences.h compares, and variables.h restores.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "sim/run/scenario.h"
#include "sim/run/verdict.h"
#include "sim/trace/trace.pb.h"

namespace seedbed {

// The line of a manifest for the files that come with Seedbed. They are no programs of the user's.
inline constexpr const char* kOwnPackage = "seedbed";

// See project_of() in sim/os/process/host/project.h.
std::string project_of(const Scenario& scenario);

// The texts of a repeated field of `options.supervision`.
std::vector<std::string> supervision_texts(const Scenario& scenario, const char* field);
bool has_closed_environment(const Scenario& scenario);

// The canonical paths of the files that `run` has read, and of those that the scenario
// names. No run sees what a checker or a shared object reads.
std::set<std::string> files_of_run(const Scenario& scenario, const RunResult& run);

// Of a file of host_view(). Empty if it is absent or secret. Digests are cached in this process.
std::string digest_of_file(const std::string& path);

// `run` is one of `scenario`, which has users' programs.
trace::Manifest manifest_of_run(const Scenario& scenario, const RunResult& run);
// The block of a reproducer's text, with a line for each entry.
std::string to_text(const trace::Manifest& manifest);

}  // namespace seedbed
