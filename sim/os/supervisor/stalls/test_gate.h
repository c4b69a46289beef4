// TestGate: the files through which a test runner learns which test to run, and reports how it
// ended. A runner's plugin polls for kChoiceFile when it is about to run a test. Threads stall only
// between the appearance of that file and the first write to kReportFile. Plugins that run several
// tests instead append a line for each to kResultsFile, from any process.
//
//   TestGate gate({.has_plugin = true});
//   guest.run(port);
//   if (gate.is_waiting()) gate.open("test_queue.py::test_put");
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed::guest {

class Call;
struct Kernel;
struct Location;

class TestGate {
 public:
  static constexpr std::string_view kChoiceFile = "/proc/seedbed/test";
  static constexpr std::string_view kReportFile = "/proc/seedbed/report";
  static constexpr std::string_view kResultsFile = "/proc/seedbed/results";

  struct Options {
    bool has_plugin = false;                        // otherwise the whole run counts as the test
    std::map<std::string, std::string> files = {};  // further ones for /proc/seedbed
  };

  // What the thread that runs the test has done.
  struct Activity {
    uint32_t children = 0;  // threads and processes
    bool has_timers = false;
    bool has_sockets = false;
    bool has_goroutines_or_timers = false;  // of Go's runtime; seen only in a run with stalls
  };

  // Applies to the Guest that was made last, and must outlive it.
  explicit TestGate(Options options);
  TestGate(const TestGate&) = delete;
  TestGate& operator=(const TestGate&) = delete;

  bool is_waiting() const { return thread_ != 0 && !test_; }
  // Reads what stalls need to know about the programs' code, so that the branches of a snapshot
  // need not. It has no effect on the run.
  void prepare_stalls() const;
  void open(std::string test);
  const std::string& report() const { return report_; }
  const std::string& results() const { return results_; }
  const Activity& activity() const { return activity_; }

  // --- For the supervisor ---

  bool is_test_running() const { return !has_plugin_ || (test_ && report_.empty()); }
  void before_call(const Call& call);
  void note_goroutine_or_timer() { activity_.has_goroutines_or_timers = true; }
  // Nothing unless `path` is one of these files.
  std::optional<Location> file_at(const Call& call, const std::string& path);

 private:
  Kernel& kernel_;
  bool has_plugin_;
  int thread_ = 0;  // that has first asked for the test
  uint32_t children_of_start_ = 0;
  std::optional<std::string> test_;
  std::string report_;
  std::string results_;
  Activity activity_;
};

}  // namespace seedbed::guest
