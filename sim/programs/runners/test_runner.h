// TestRunner: all that Seedbed knows about one way to run tests. A new runner is a file like
// gtest.cc, and a row in runner_table.h. Code in the runner's own language goes into
// plugins/.
//
//   const TestRunner& runner = *runner_named("go");
//   for (const SuiteTest& test : runner.list(request)) ...
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/runners/test_results.h"

namespace seedbed::runners {

using CommandWords = std::vector<std::string>;

class SuiteHost;
struct TestBatch;

struct TestOrder {
  uint64_t seed = 0;      // decides the order if the tests are shuffled
  bool shuffles = false;  // even if the user's command does not
};

struct TestName {
  std::string group;
  std::string name;
};

// A command that runs one test alone, or several tests of a batch together.
struct SuiteTest {
  std::string group;  // its package, binary or file
  std::string name;
  CommandWords command;
  std::filesystem::path directory;
  // For options.exec.runner and options.exec.test. Both are empty if the exit status says all.
  std::string runner = {};
  std::string id = {};
  bool is_skipped = false;  // as the listing says
  // If it is not empty, the entry stands for a group whose tests could not be listed.
  std::string listing_error = {};
  bool is_built = false;  // by the suite's command, so that its binary ages with each edit
  std::shared_ptr<const TestBatch> batch = {};  // null if it never runs with others
  std::string id_in_batch = {};                 // among the results of the batch
  // Runs its batch beside other batches; null as a rule. See side_by_side.h.
  std::shared_ptr<const TestBatch> outer_batch = {};

  // Set by together_with():
  bool is_together = false;
  std::vector<TestName> others = {};  // that run with the named test
  TestOrder order = {};

  bool has_stalls = true;  // as far as the user's settings ask for them
};

// The tests that the user's command runs in one go, so that they can disturb each other.
struct TestBatch {
  std::string name;
  bool varies = false;  // the command shuffles them, or runs several at once
  bool can_shuffle = true;
  // The command for those `tests`, with its directory and its runner. Without any, it runs all.
  std::function<SuiteTest(const std::vector<SuiteTest>& tests, const TestOrder& order)> call;
};

struct SuiteRequest {
  CommandWords launcher;  // `env` with its assignments; as a rule empty
  CommandWords command;   // what follows the launcher
  std::filesystem::path directory;
  SuiteHost* host = nullptr;
};

// What a run of tests has left.
struct RunnerOutput {
  std::string_view printed;  // to stdout; empty if the runner has a plugin
  std::string_view report;   // in TestGate::kReportFile
  std::string_view results;  // in TestGate::kResultsFile
};

// Which calls of a test show that it has threads or timers.
enum class ConcurrencySigns : uint8_t {
  kCalls,
  kCallsBeyondOneThread,  // the runner starts a thread for each test
  kGoroutines,            // Go has threads and timed waits of its own
  kReport,                // so has Node.js, whose plugin reports the test's "activity"
  kUnknown,               // the run has further processes of the runner
};

struct TestRunner {
  std::string_view name;      // in --suite=NAME and in options.exec.runner
  std::string_view commands;  // that it takes, for messages
  // Blocks. It may ask the command for its version.
  bool (*recognises)(const SuiteRequest& request);
  // Blocks. Builds natively, and lists in a simulation the tests that the command selects. Throws
  // ConfigError. Null for a runner that can only be watched.
  std::vector<SuiteTest> (*list)(const SuiteRequest& request);
  // The user's own command, changed only so that it reports the result of each test.
  SuiteTest (*watch)(const SuiteRequest& request);
  TestResults (*read_results)(const RunnerOutput& output);

  bool has_plugin = false;    // which asks TestGate for its test
  bool shares_start = false;  // tests with one command can continue from a snapshot at that point
  ConcurrencySigns signs = ConcurrencySigns::kCalls;
  // The diagnosis of a plain run has the same name for a failed test as the results have.
  bool prints_ids = false;
  char mark = '\0';  // begins the runner's own lines among the output, and is not shown

  // Of a runner for Node.js, which a script of npm may start (see node_calls.h):
  std::string_view package = {};  // whose program it is
  std::vector<SuiteTest> (*list_call)(const SuiteRequest& call) = nullptr;
  std::string_view watch_option = {};  // makes that program report its results
};

// In the order in which they are asked whether they recognise a command.
const std::vector<TestRunner>& all_runners();
// Null if there is none.
const TestRunner* runner_named(std::string_view name);
// Blocks. Null if no runner recognises the command.
const TestRunner* runner_of(const SuiteRequest& request);

// Gives `tests` that batch. Their ids hold within it, unless they have others for it.
void put_in_batch(std::vector<SuiteTest>& tests, TestBatch batch);
// Runs all tests of the batch.
SuiteTest whole_batch(const TestBatch& batch, const TestOrder& order);
// The name of a test among the results of an outer batch. `batch` is the name of its own batch.
std::string id_in_outer_batch(std::string_view batch, std::string_view id);
// How `test` has ended in a run of its batch or of its outer batch.
TestEnd end_in_batch(const SuiteTest& test, const TestResults& results);
// The smallest batch that has `test` and all `others`; null if there is none.
const TestBatch* common_batch(const SuiteTest& test, const std::vector<SuiteTest>& others);
// Runs `test` together with `others` of a common batch, and keeps its name.
SuiteTest together_with(const SuiteTest& test, std::vector<SuiteTest> others,
                        const TestOrder& order);

}  // namespace seedbed::runners
