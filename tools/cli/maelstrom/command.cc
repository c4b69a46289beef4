#include "tools/cli/maelstrom/command.h"

#include <fmt/format.h>

#include <chrono>
#include <cstdio>
#include <exception>
#include <optional>
#include <stdexcept>
#include <string_view>
#include <utility>

#include "protocols/maelstrom/harness/harness.h"
#include "protocols/maelstrom/spec.h"
#include "sim/core/check.h"
#include "sim/driver/files/output_file.h"
#include "sim/os/process/command.h"
#include "sim/os/process/variables.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/guest.h"
#include "tools/cli/common/crash.h"
#include "tools/cli/common/page_file.h"
#include "tools/cli/common/safe_output.h"
#include "tools/cli/common/selection.h"
#include "tools/cli/maelstrom/flags.h"
#include "tools/cli/maelstrom/store.h"
#include "tools/cli/maelstrom/test_page.h"

namespace seedbed {
namespace maelstrom {
namespace {

using harness::Validity;

enum MaelstromExit : int {
  kExitValid = 0,
  kExitInvalid = 1,
  kExitUnknown = 2,
  kExitBadArguments = 254,
  kExitAborted = 255,
};

constexpr std::string_view kMaelstromUsage = R"(Usage: seedbed maelstrom test [OPTIONS]

Runs Maelstrom's tests in virtual time, so that a seed repeats a test. A
symbolic link named maelstrom that points to seedbed does the same.
For the options: seedbed maelstrom test --help

Examples:
  seedbed maelstrom test -w echo --bin ./echo.py --node-count 1 --time-limit 10
)";

double in_seconds(Duration time) { return std::chrono::duration<double>(time).count(); }

// The same command for one seed. It keeps the arguments that do not choose seeds.
std::string command_for_seed(const std::string& called, const std::vector<std::string>& arguments,
                             uint64_t seed) {
  std::string line = fmt::format("{} test --seed {}", called, seed);
  bool for_node = false;
  for (size_t i = 0; i < arguments.size(); ++i) {
    const std::string name = arguments[i].substr(0, arguments[i].find('='));
    for_node |= arguments[i] == "--";
    if (for_node || (name != "--seed" && name != "--seeds" && name != "--test-count")) {
      line += " " + shell_word(arguments[i]);
    } else if (name == arguments[i]) {
      ++i;
    }
  }
  return line;
}

// Maelstrom finds these only when the test has begun, and so exits with 255.
void require_feasible(const TestRequest& request) {
  const run::Scenario& data = request.scenario.data;
  const ChildCommand command{.line = data.command()};
  if (const std::string complaint = complaint_about(command); !complaint.empty())
    throw std::runtime_error("--bin: " + complaint);
  const size_t group = 2 * request.settings.nodes.size();
  if (data.workload().kind() == "lin-kv" && request.settings.concurrency % group != 0) {
    throw std::runtime_error(
        fmt::format("lin-kv needs a multiple of {} clients, two for each node, and has {}: add "
                    "--concurrency 2n",
                    group, request.settings.concurrency));
  }
}

// Without the supervisor, only real time fires a program's timers.
void fall_back_to_real_time(TestRequest& request) {
  const std::string& obstacle = guest::support().obstacle;
  if (obstacle.empty() || request.scenario.data.real_time()) return;
  request.scenario.data.set_real_time(true);
  for (const ProbeSpec& probe : request.scenario.protocol->probes) {
    if (probe.name == "maelstrom.no_supervisor")
      fmt::print(stderr,
                 "seedbed: warning: {} {}. The test runs in real time, and the files that the "
                 "nodes write are not private.\n",
                 probe.meaning, obstacle);
  }
}

// One test, from its folder to its exit code.
class SeededTest {
 public:
  SeededTest(const TestRequest& request, uint64_t seed, std::string again)
      : request_(request),
        seed_(seed),
        again_(std::move(again)),
        folder_(request.scenario.data.workload().kind(), request.settings.nodes),
        open_lines_(request.settings.nodes.size()) {}

  // A valid test prints only one line, unless it `is_last`.
  MaelstromExit run(bool is_last) {
    const InterruptReport interrupt(
        fmt::format("seedbed: interrupted; the same test again: {}\n", again_));
    link("store/current");
    PageFile file(request_.html, /*quiet=*/true);
    harness::Observers all = observers();
    std::optional<TestPage> page;
    if (request_.html) page.emplace(request_).observe(all);
    const auto begin = std::chrono::steady_clock::now();
    const harness::Report report =
        harness::run_test(request_.scenario, request_.settings, seed_, all);
    const Duration wall = std::chrono::steady_clock::now() - begin;
    const std::string text = report.results.indented() + "\n\n" + summary(report, wall);
    folder_.log(text);
    folder_.finish(report);
    link("store/latest");
    link(folder_.path().parent_path() / "latest");
    if (report.validity == Validity::kValid && !is_last) {
      fmt::print("seed {}: valid\n", seed_);
    } else {
      if (page)
        file.write(page->finish(report, {.seed = seed_, .text = text, .reproduce = again_}));
      fmt::print("{}", text);
    }
    std::fflush(stdout);
    if (report.aborted) return kExitAborted;
    if (report.validity == Validity::kUnknown) return kExitUnknown;
    return report.validity == Validity::kValid ? kExitValid : kExitInvalid;
  }

 private:
  void link(const std::filesystem::path& path) const {
    if (folder_.link_as(path)) return;
    fmt::print(stderr, "seedbed: warning: {} is not a link, so it is left unchanged\n",
               path.string());
  }

  void log(const std::string& line) {
    fmt::print("{}\n", line);
    folder_.log(line + "\n");
  }

  harness::Observers observers() {
    harness::Observers observers;
    observers.on_stderr = [this](size_t node, std::string_view text) {
      folder_.log_of_node(node, text);
      if (request_.log_stderr) log_stderr(node, text);
    };
    const auto net_logger = [this](const char* event) {
      return [this, event](Time now, const std::string& message) {
        log(fmt::format("{:.6f} {} {}", in_seconds(now - kStart), event, message));
      };
    };
    if (request_.log_net_send) observers.on_send = net_logger(":send");
    if (request_.log_net_recv) observers.on_receive = net_logger(":recv");
    return observers;
  }

  void log_stderr(size_t node, std::string_view text) {
    std::string& line = open_lines_[node];
    for (const char c : text) {
      if (c != '\n') {
        line += c;
      } else {
        log(fmt::format("{} stderr: {}", request_.settings.nodes[node], std::exchange(line, {})));
      }
    }
  }

  std::string summary(const harness::Report& report, Duration wall) const {
    std::string text;
    for (const std::string& level : report.level) text += level + "\n";
    for (const std::string& note : report.notes)
      text += fmt::format("Tolerated, as in Maelstrom: {}\n", note);
    for (const std::string& finding : report.findings) text += fmt::format("Found: {}\n", finding);
    text += fmt::format("seed {}, hash {:016x}, {:.1f} s of virtual time in {:.2f} s\n", seed_,
                        report.trace_hash, in_seconds(report.virtual_time), in_seconds(wall));
    text += fmt::format("files: {}\n", folder_.path().string());
    if (!request_.scenario.data.real_time()) text += fmt::format("reproduce: {}\n", again_);
    if (request_.html) {
      text += fmt::format("page: {}\n", *request_.html);
    } else if (report.validity != Validity::kValid) {
      text += "see it: add --html run.html, and open that page\n";
    }
    // Scripts search for the beginnings of these lines, which are Maelstrom's.
    if (report.aborted) return text + "\nThe test was aborted, and has no verdict.\n";
    if (report.validity == Validity::kUnknown)
      return text + "\nErrors occurred during analysis, but no anomalies found.\n";
    return text + (report.validity == Validity::kValid ? "\nEverything looks good!\n"
                                                       : "\nAnalysis invalid!\n");
  }

  const TestRequest& request_;
  uint64_t seed_;
  std::string again_;
  TestFolder folder_;
  std::vector<std::string> open_lines_;  // of each node's stderr: what follows its last newline
};

MaelstromExit run_tests(const std::vector<std::string>& arguments, const std::string& called) {
  const std::vector<ProtocolSpec> protocols{spec()};
  std::optional<TestRequest> request;
  try {
    request = parse_test_flags(arguments, protocols);
  } catch (const ConfigError& error) {
    fmt::print(stderr, "seedbed: error: {}\n", error.what());
    return kExitBadArguments;
  }
  if (!request) return kExitValid;
  require_feasible(*request);
  fall_back_to_real_time(*request);
  for (uint64_t i = 0; i < request->seeds.count; ++i) {
    const uint64_t seed = request->seeds.first + i;
    SeededTest test(*request, seed, command_for_seed(called, arguments, seed));
    if (const MaelstromExit code = test.run(i + 1 == request->seeds.count); code != kExitValid)
      return code;
  }
  return kExitValid;
}

MaelstromExit run_subcommand(const std::vector<std::string>& arguments, const std::string& called) {
  const std::string first = arguments.empty() ? "" : arguments.front();
  if (first == "test") return run_tests({arguments.begin() + 1, arguments.end()}, called);
  if (first == "--help" || first == "-h") {
    fmt::print("{}", kMaelstromUsage);
    return kExitValid;
  }
  if (first.empty()) {
    fmt::print(stderr, "{}", kMaelstromUsage);
  } else {
    fmt::print(stderr,
               "seedbed: error: maelstrom {}: the only command is test, whose results are in "
               "store/latest\n",
               first);
  }
  return kExitBadArguments;
}

}  // namespace
}  // namespace maelstrom

int run_maelstrom_command(const std::vector<std::string>& arguments, const std::string& called) {
  install_crash_handler();
  remember_secrets(variables_of_process());
  const SafeOutput safe(Terminal::detect());
  try {
    const int code = maelstrom::run_subcommand(arguments, called);
    if (std::fflush(stdout) != 0 || std::ferror(stdout) != 0)
      throw OutputError("the results could not be written to stdout");
    return code;
  } catch (const std::exception& error) {
    std::fflush(stdout);
    fmt::print(stderr, "seedbed: error: {}\n", error.what());
    return maelstrom::kExitAborted;
  }
}

}  // namespace seedbed
