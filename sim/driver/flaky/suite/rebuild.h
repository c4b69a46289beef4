// A suite's reproducer runs a binary that a tool such as Go or Maven has built. To judge the
// present code, that binary must be built again, so the reproducer keeps the suite's command.
#pragma once

#include <memory>

#include "sim/driver/flaky/suite/suite_hunt.h"
#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// The plan's command has built `test` from the working directory.
std::shared_ptr<const explore::TestBuild> describe_build(const runners::SuiteTest& test,
                                                         const SuitePlan& plan);

// The folder of options.exec.built_files; empty if the scenario has none.
std::string built_files_of(const Scenario& scenario);

// True if the temporary files that the command of a suite's reproducer needs are gone.
bool has_lost_binary(const Reproducer& reproducer);

enum class Rebuilt : uint8_t {
  kNothing,  // the reproducer needs no build
  kSameBinary,
  kOtherBinary,
};

// Blocks. Builds the test of a suite's reproducer, which then runs the new binary. That may be a
// temporary copy, which ends with this process. Throws ConfigError if the build fails, or if the
// test is gone.
Rebuilt rebuild_test(Reproducer& reproducer, const DriverContext& context);

}  // namespace seedbed
