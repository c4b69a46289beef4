// What `seedbed exec` knows about the test binaries of Go, and about how `go test` runs them.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

namespace seedbed {

// The files and folders into which a test binary in `command` writes its results.
std::vector<std::filesystem::path> results_of_go_test(const std::vector<std::string>& command);

// `go test` removes its binary, so `command` cannot be repeated if it comes from there. Returns the
// shell's line that builds and runs it again under `runner`; nothing for any other command.
std::optional<std::string> go_test_line(const std::vector<std::string>& command,
                                        std::string runner);

}  // namespace seedbed
