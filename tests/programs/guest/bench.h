// Runs programs under the supervisor, without a simulated world.
#pragma once

#include <gtest/gtest.h>

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "tests/shell/shell.h"

namespace seedbed::guest {

// A Port whose clocks the test sets, and which switches threads at every fourth chance.
class SeededPort final : public Port {
 public:
  explicit SeededPort(uint64_t seed) : state_(seed << 32) {}

  Duration monotonic_time() override { return now; }
  Duration wall_time() override { return now + wall_offset; }
  uint64_t random_bits() override;
  size_t choose_thread(size_t runnable) override;
  void report(Limitation limitation, std::string_view detail) override;

  Duration now{};
  Duration wall_offset{};
  std::vector<std::string> reports;

 private:
  uint64_t state_;
};

// Skips its tests where the supervisor cannot run.
class Supervised : public ::testing::Test {
 protected:
  void SetUp() override;

  // Runs `command` in the shell's folder until it ends or waits for input, or for a virtual hour.
  // Returns its stdout, its stderr, and how it ended unless that is with status 0.
  std::string output_of(const std::string& command, SeededPort& port);
  std::string output_of(const std::string& command, uint64_t seed = 1);
  // The same for a Python script, which has the common modules imported.
  std::string python(const std::string& script, uint64_t seed = 1);
  // The script's stdout and stderr without the supervisor.
  std::string python_on_host(const std::string& script);
  // Writes the script, and returns the command that runs it.
  std::string python_command(const std::string& script);
  // Compiles C++ source text into the program ./`name`.
  void compile(const std::string& name, const std::string& source);

  Shell shell;
  ChildLimits limits;
  std::shared_ptr<FileTree> files = std::make_shared<FileTree>();
  std::vector<std::string> reports;  // of the last run
};

::testing::AssertionResult contains(const std::string& text, const std::string& part);

}  // namespace seedbed::guest
