// A suite's reproducer runs a binary that Go, Cargo or Maven has built. To judge the present
// code, that binary must be built again, so the reproducer keeps the suite's command.
#pragma once

#include <filesystem>
#include <memory>

#include "sim/driver/flaky/suite/test_runner.h"
#include "sim/explore/reproducer/reproducer.h"

namespace seedbed {

// `command` has built `test` from the working directory.
std::shared_ptr<const explore::TestBuild> describe_build(const SuiteTest& test,
                                                         const TestRunner& runner,
                                                         const CommandWords& command);

enum class Rebuilt : uint8_t {
  kNothing,         // the reproducer needs no build
  kUnknownCommand,  // it would, but release 0.5.0 has not stored how
  kSameBinary,
  kOtherBinary,
};

// Blocks. Builds the test of a suite's reproducer, which then runs the new binary. A copy of that
// goes into `folder`, or without one into a temporary folder. Throws ConfigError if the build
// fails, or if the test is gone.
Rebuilt rebuild_test(Reproducer& reproducer, const std::filesystem::path& folder);

}  // namespace seedbed
