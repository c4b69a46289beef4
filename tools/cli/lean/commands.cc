// Stand-ins for seedbed::cli_optional, seedbed::cli_play and seedbed::driver_optional.
#include <utility>

#include "sim/driver/examples/trials.h"
#include "sim/driver/files/bundles.h"
#include "sim/driver/flaky/kept_failure.h"
#include "sim/driver/flaky/suite/rebuild.h"
#include "sim/driver/load/completion.h"
#include "sim/driver/load/example_requests.h"
#include "sim/driver/load/readers.h"
#include "tools/cli/bundle/verb.h"
#include "tools/cli/check/history.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/compose/files.h"
#include "tools/cli/coverage/code_coverage.h"
#include "tools/cli/exec/command.h"
#include "tools/cli/learn/command.h"
#include "tools/cli/learn/played_exercise.h"
#include "tools/cli/play/verb.h"
#include "tools/cli/real/run_real.h"
#include "tools/cli/real/serve.h"
#include "tools/cli/run/debug/debug_at.h"
#include "tools/cli/run/debug/inside.h"

namespace seedbed {

void require_optional_parts() { throw PartsNotLinked(); }

int check_history(const HistoryFile&, const HistoryCheckOptions&, const Context&) {
  throw PartsNotLinked();
}

int verify_certificate(const std::string&, const std::optional<std::string>&, bool,
                       const Context&) {
  throw PartsNotLinked();
}

Draft read_compose_file(const ScenarioFile&, const LoadRequest&, const DriverContext&) {
  throw PartsNotLinked();
}

Draft read_json_file(const ScenarioFile&, const std::string&, const DriverContext&) {
  throw PartsNotLinked();
}

// A text file of a protocol without programs has nothing to complete.
std::vector<std::string> complete(Draft&, const Adjustments&) { return {}; }
uint64_t digest_of_request_files(const Draft&) { return 0; }
void record_requests(const Draft&, const LoadRequest&) {}
void require_valid_examples(const Draft&) {}
std::vector<std::string> left_out_requests(const Scenario&) { return {}; }

// Only scenarios of real servers have example requests.
bool has_examples(const Scenario&) { return false; }
bool has_only_examples(const Scenario&) { return false; }
bool has_trial(const Scenario&) { return false; }
size_t requests_in_trial(const Scenario&) { return 0; }
explore::ExampleSearch search_examples(const Scenario&, const ExampleSearchOptions&,
                                       const DriverContext&) {
  throw PartsNotLinked();
}
Shrunk shrink_requests(const Reproducer&, const ShrinkOptions&, const DriverContext&) {
  throw PartsNotLinked();
}
RegressionResult check_trial_regression(const Reproducer&, const Scenario&, const DriverContext&) {
  throw PartsNotLinked();
}
std::vector<std::string> renew_trial(Scenario&, const Scenario&) { throw PartsNotLinked(); }
Scenario with_recorded_examples(const Scenario&, const Scenario&) { throw PartsNotLinked(); }

int print_compose_project(const ComposeArguments&, const Context&) { throw PartsNotLinked(); }

int run_exec(const ExecArguments&, const Context&) { throw PartsNotLinked(); }

int pack_reproducer(const PackArguments&, const Context&) { throw PartsNotLinked(); }
std::string reproducer_in_bundle(const std::string&) { throw PartsNotLinked(); }
void use_bundle(const std::string&, const std::vector<std::string>&, Scenario&) {
  throw PartsNotLinked();
}
std::vector<std::string> gaps_of_bundle(const Scenario&) { return {}; }
std::string built_files_of(const Scenario&) { throw PartsNotLinked(); }
Rebuilt rebuild_test(Reproducer&, const DriverContext&) { throw PartsNotLinked(); }
bool has_lost_binary(const Reproducer&) { throw PartsNotLinked(); }
RegressionResult check_command_regression(const Reproducer&, const Scenario&, uint32_t,
                                          const DriverContext&) {
  throw PartsNotLinked();
}

int learn::carry_out(const std::string&, const LearnArguments&, const Context&) {
  throw PartsNotLinked();
}

std::string learn::scenario_to_play(const std::string&, const std::optional<std::string>&,
                                    const Context&) {
  throw PartsNotLinked();
}

// A lean program that can play has the real function as well.
[[gnu::weak]] int serve_play(const PlayArguments&, const Context&) {
  throw PartsNotLinked{.only_play = true};
}

int run_real(const RealRunArguments&, const Selection&, uint64_t, bool, const Context&) {
  throw PartsNotLinked();
}

int serve_scenario(const ServeArguments&, const Context&) { throw PartsNotLinked(); }

int debug_replay(const DebuggedFile&, const DebugArguments&, const Context&) {
  throw PartsNotLinked();
}

int inspect_replay(const DebuggedFile&, const InsideArguments&, const Context&) {
  throw PartsNotLinked();
}

// Every hunt has a CodeCoverage, which does nothing unless an option asks for it.
CodeCoverage::CodeCoverage(CoverageArguments arguments, const std::vector<Scenario>&)
    : arguments_(std::move(arguments)) {
  if (is_wanted()) throw PartsNotLinked();
}
guest::BlockWatcher* CodeCoverage::start() { return nullptr; }
void CodeCoverage::finish(uint64_t) {}
std::string CodeCoverage::text() const { return ""; }
void CodeCoverage::add_to(Json&) const {}
void CodeCoverage::write_lcov() {}

}  // namespace seedbed
