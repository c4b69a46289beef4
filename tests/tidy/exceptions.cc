// Every exception has a reason that would convince somebody who wants to remove it. One that
// excuses nothing any more fails the test.
#include "tests/tidy/tree.h"

namespace seedbed::tidy {
namespace {

// Those that start a program natively, or write a file, without the one function for it.
std::vector<Exception> doors_to_the_host() {
  return {
      {"sim/os/process/spawned.cc", "native-start", "adds pipes; its callers are listed here"},
      {"sim/os/process/child.cc", "native-start", "adds limits; its callers are listed here"},
      {"sim/os/process/host/tool.", "native-start", "adds a log; its callers are listed here"},
      {"sim/programs/compose/secrets/private_values.cc", "native-start",
       "asks git, which runs no hook"},
      {"sim/os/image/fetch.cc", "native-start", "calls the container engine"},
      {"sim/driver/flaky/suite/native_build.cc", "native-start", "runs within a PrivateProject"},
      {"tools/cli/learn/marking.cc", "native-start", "builds within a PrivateProject"},
      {"sim/programs/runner/child_runner.cc", "native-start",
       "has a WriteGuard, or a note says that it has none"},
      {"sim/programs/checks/users_checks.cc", "native-start",
       "has a WriteGuard wherever the supervisor can run"},
      {"sim/real/server_processes.cc", "native-start", "`run --real` is for the real machine"},
      {"sim/os/supervisor/trace/launch.cc", "native-start",
       "starts a program under the supervisor"},
      {"sim/os/supervisor/calls/execve.cc", "native-start", "goes on under the supervisor"},
      {"sim/core/guard/", "native-start", "defines the wrappers that intercept these calls"},
      {"tools/cli/common/partial_program.cc", "native-start", "starts Seedbed itself"},
      {"tools/cli/learn/variant.cc", "native-start", "starts Seedbed itself"},
      {"tools/cli/play/command.cc", "native-start", "starts the browser"},
      {"tools/cli/run/debug/gdb_session.cc", "native-start", "becomes the debugger"},
      {"sim/driver/files/output_file.cc", "file-writer", "is the writer"},
      {"tools/cli/maelstrom/store.", "file-writer", "appends logs in a new folder"},
      {"tools/cli/learn/batch.cc", "file-writer", "fills a temporary folder"},
      {"tools/cli/learn/exercise_folder.cc", "file-writer", "fills a new folder"},
      {"tools/cli/learn/solutions.cc", "file-writer", "fills a temporary folder"},
  };
}

std::vector<Exception> other_exceptions() {
  return {
      {"sim/core/arena/arena_scan.cc", "banned-word", "reads the memory map of its own process"},
      {"sim/core/choice.h", "banned-word", "asks whether a key was there, never in which order"},
      {"sim/core/guard/guard_doors.cc", "banned-word",
       "is what stands behind these words in a run"},
      {"sim/core/guard/guard_symbols.cc", "banned-word",
       "is what stands behind these words in a run"},
      {"sim/programs/compose/scenario_text.cc", "sentence-search",
       "replaces the place that begins an error"},
      {"sim/explore/sweep_grid.cc", "sentence-search", "replaces the place that begins an error"},
      {"sim/run/scenario_text.cc", "sentence-search", "protobuf's parser reports only sentences"},
      {"sim/report/logs/key_events.cc", "sentence-search",
       "chooses the words that an excerpt marks"},
      {"sim/learn/marks.cc", "sentence-search", "an exercise's `says` asks for that"},
      {"sim/check/checker.h", "packed-evidence", "declares the released function"},
      {"sim/run/verdict.cc", "packed-evidence", "joins the tallies of a run's checkers"},
      {"sim/explore/campaign/campaign.cc", "packed-evidence", "adds the counts of equal names"},
      {"sim/explore/campaign/results.cc", "packed-evidence", "adds the counts of equal names"},
      {"sim/explore/campaign/kept.h", "packed-evidence", "lists the tallies of a store"},
      {"sim/explore/campaign/worker.cc", "packed-evidence", "writes a worker's message"},
      {"sim/explore/campaign/reports.cc", "packed-evidence", "reads a worker's message"},
      {"tests/pattern/pattern.cc", "banned-word", "compiles std::regex for all tests"},
      {"protocols/maelstrom/harness/", "shared-state", "runs a world of its own, as sim/run does"},
      {"protocols/servers/examples/", "shared-state", "directs the trial and reads its outcome"},
      {"protocols/servers/examples/database_sqlite.cc", "banned-word", "copies files for SQLite"},
      {"protocols/saga/checks/checkpoint.h", "oracle", "compares an orchestrator with the model"},
      {"protocols/saga/checks/disks.h", "oracle", "lets an orchestrator decode its checkpoints"},
      {"nodes/cpp/", "rooted-include", "is copied into a folder of the user's"},
      {"tests/commands/learn/solutions/", "rooted-include", "is copied into a learner's folder"},
      {"docs/examples/libraft/", "rooted-include", "is the root of a project of its own"},
      {"tests/commands/libraft/", "rooted-include", "includes the headers of that project"},
      {"tests/consumer/gateway/", "rooted-include", "is the root of a project of its own"},
      {"tests/consumer/lease/", "rooted-include", "is the root of a project of its own"},
      {"tests/consumer/project/", "rooted-include", "is the root of a project of its own"},
      {"tests/consumer/register/", "rooted-include", "is the root of a project of its own"},
      {"tests/released/", "columns", "is kept as users wrote it"},
      {"tests/programs/servers/snapshot_test.cc", "timed-signal", "sleeps in virtual time"},
      {"tests/tidy/rules_test.cc", "timed-signal", "shows the rule what it forbids"},
      {"tests/tidy/rules_test.cc", "todo", "shows the rule what it forbids"},
      {"tests/tidy/rules_test.cc", "machine-path", "shows the rule what it forbids"},
      {"tests/tidy/word_rules.cc", "todo", "is the rule"},
      {"tests/tidy/word_rules.cc", "machine-path", "is the rule"},
      {"tests/budget/costs.json", "columns", "is written by compare --save-costs"},
      {"tests/budget/costs.json", "file-length", "is written by compare --save-costs"},
      {"tests/commands/ordinary/habits.cc", "banned-word", "uses std::regex as users do"},
      {"tools/cli/run/cost_file.cc", "sentence-search", "drops the code before a parser's message"},
      {"web/package-lock.json", "columns", "is written by npm"},
  };
}

}  // namespace

const std::vector<Exception>& exceptions() {
  static const std::vector<Exception> kExceptions = [] {
    std::vector<Exception> all = other_exceptions();
    for (const Exception& one : doors_to_the_host()) all.push_back(one);
    return all;
  }();
  return kExceptions;
}

}  // namespace seedbed::tidy
