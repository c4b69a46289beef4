#include "tools/cli/exec/suite/command.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <system_error>
#include <tuple>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/driver/cycle.h"
#include "sim/driver/flaky/runner_host.h"
#include "sim/driver/flaky/suite/native_build.h"
#include "sim/driver/flaky/suite/suite_hunt.h"
#include "sim/os/process/temporary_root.h"
#include "sim/report/text.h"
#include "tools/cli/common/interrupt.h"
#include "tools/cli/exec/scenario.h"
#include "tools/cli/exec/suite/report.h"
#include "tools/cli/hunt/plan.h"

namespace seedbed {
namespace {

using runners::SuiteTest;

// A temporary folder for the binaries that the tests run, and for the reproducers unless the user
// has named one.
class SuiteFolder {
 public:
  SuiteFolder() : path_(std::filesystem::absolute(make_exec_folder())) {}
  // Removes the folders of binaries that no printed command needs.
  ~SuiteFolder() {
    std::error_code error;
    std::vector<std::filesystem::path> unused;
    for (std::filesystem::directory_iterator file(path_, error), end; !error && file != end;
         file.increment(error)) {
      if (file->path().filename().native().starts_with("binary-") &&
          commands_.find(file->path().native()) == std::string::npos)
        unused.push_back(file->path());
    }
    for (const std::filesystem::path& folder : unused) remove_tree(folder);
    std::filesystem::remove(path_, error);  // if it is empty
  }
  SuiteFolder(const SuiteFolder&) = delete;
  SuiteFolder& operator=(const SuiteFolder&) = delete;

  const std::filesystem::path& path() const { return path_; }
  void keep_files_of(const TestRecord& record) {
    commands_ += join_with(record.test.command, " ") + (path_ / kFolderOfBuild).string();
    for (const TestFailure& failure : record.failures)
      commands_ += failure.call ? join_with(failure.call->command, " ") : "";
  }

 private:
  std::filesystem::path path_;
  std::string commands_;
};

void check_suite_arguments(const ExecArguments& arguments) {
  std::string_view option = arguments.hunt.coverage.first_given();
  if (arguments.input) option = "--stdin";
  if (!arguments.write_back.empty()) option = "--write-back";
  if (arguments.strace) option = "--strace";
  if (!option.empty())
    throw ConfigError(fmt::format("{} is for one test, and does not go with --suite", option));
  check_report_files(arguments.hunt.reports);
}

// Shards divide the tests, so each has all the seeds.
Hunt seeds_and_shard_of(const HuntArguments& arguments) {
  Hunt sharded;
  choose_seeds({.time = "", .shard = arguments.shard}, sharded);
  Hunt hunt{.options = campaign_options(arguments), .shard = sharded.shard};
  const bool is_given = arguments.seeds || arguments.time;
  choose_seeds({.seeds = is_given ? arguments.seeds : "20", .time = arguments.time}, hunt);
  return hunt;
}

// An error is one line, so the output that the build or the runner adds to it comes first.
std::vector<SuiteTest> list_tests(const runners::TestRunner& runner,
                                  const runners::SuiteRequest& request) {
  try {
    return runner.list(request);
  } catch (const ConfigError& error) {
    const std::vector<std::string> lines = split_words(error.what(), "\n");
    for (size_t i = 1; i < lines.size(); ++i) fmt::print(stderr, "{}\n", plain(lines[i]));
    throw ConfigError(std::string(without_blanks(lines.at(0), ":")));
  }
}

// Each shard sorts the same list, whatever order a runner has given.
std::vector<TestRecord> records_of_shard(std::vector<SuiteTest> tests, const HuntShard& shard) {
  std::sort(tests.begin(), tests.end(), [](const SuiteTest& a, const SuiteTest& b) {
    return std::tie(a.group, a.name, a.directory, a.command) <
           std::tie(b.group, b.name, b.directory, b.command);
  });
  std::vector<TestRecord> records;
  for (size_t i = 0; i < tests.size(); ++i)
    records.push_back(
        {.test = std::move(tests[i]), .is_of_shard = i % shard.of == shard.number - 1});
  return records;
}

}  // namespace

int run_suite(const ExecArguments& arguments, const Context& context) {
  dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO);  // no test gets any input
  check_suite_arguments(arguments);
  const Hunt hunt = seeds_and_shard_of(arguments.hunt);
  const FailureSearchOptions search = search_options_of(arguments, hunt.options, context);
  Scenario scenario = exec_scenario(arguments, context);
  const DriverContext driver = context.driver(arguments.quiet);
  SuiteFolder folder;
  RunnerHost host(
      {.scenario = scenario, .folder = folder.path(), .warn = driver.warn, .note = driver.note});
  const runners::SuiteRequest request =
      host.request_for(arguments.command, std::filesystem::current_path());
  const runners::TestRunner& runner =
      test_runner_for(request, arguments.suite == "true" ? "" : arguments.suite);
  if (arguments.record) make_record_folder(*arguments.record);
  driver.announce("building and listing the tests");
  std::vector<SuiteTest> tests = list_tests(runner, request);
  if (tests.empty()) throw ConfigError("--suite: the command selects no test");
  ExecArguments repeated = arguments;  // by the commands of the report
  const bool has_built_files = !host.built_files().empty();
  if (has_built_files)
    set_field(scenario, repeated.settings.emplace_back(host.setting_of_built_files()));
  std::vector<TestRecord> records =
      records_of_shard(std::move(tests), hunt.shard.value_or(HuntShard()));
  const InterruptGuard guard;
  BatchSummary together =
      hunt_in_suite({.runner = std::string(runner.name),
                     .command = arguments.command,
                     .search = search,
                     .has_seed_limit = arguments.hunt.seeds.has_value(),
                     .runs_together = !arguments.alone,
                     .shuffles = arguments.shuffle,
                     .folder = std::filesystem::absolute(arguments.record.value_or(folder.path())),
                     .folder_of_binaries = folder.path(),
                     .has_built_files = has_built_files,
                     .scenario = scenario},
                    driver, records);
  for (const TestRecord& record : records) {
    if ((record.is_of_shard && record.finding()) || together.needs_binaries)
      folder.keep_files_of(record);
  }
  std::erase_if(records, [](const TestRecord& record) { return !record.is_of_shard; });
  const SuiteReport report(std::move(records), std::move(together), repeated, context);
  fmt::print("{}", arguments.json ? report.json() : report.text());
  write_report_files(arguments.hunt.reports, report.junit(), {}, context.program);
  return report.exit_code();
}

}  // namespace seedbed
