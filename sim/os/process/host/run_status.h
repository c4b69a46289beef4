// RunStatus: one line that says where a run of programs is. It lies in shared memory, so a parent
// can read what the run of a forked worker writes.
//
//   RunStatus status;
//   own_inputs(scenario).status = &status;
//   status.text()   // "set-up, 3.2 s simulated; not ready yet: n1 (db)"
#pragma once

#include <functional>
#include <string>
#include <string_view>

namespace seedbed {

class RunStatus {
 public:
  // `on_change` is called in the process that runs, and may be empty. Throws std::system_error.
  explicit RunStatus(std::function<void(std::string_view)> on_change = {});
  ~RunStatus();
  RunStatus(const RunStatus&) = delete;
  RunStatus& operator=(const RunStatus&) = delete;

  void set(std::string_view text);
  // Empty before the first run. While several workers write, it may mix their lines.
  std::string text() const;

 private:
  std::function<void(std::string_view)> on_change_;
  char* line_;
};

}  // namespace seedbed
