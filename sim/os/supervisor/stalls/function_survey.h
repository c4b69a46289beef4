// FunctionSurvey: finds the functions that run on one node, and tells the FunctionPort of each.
//
// A native function has a breakpoint until its first entry. Java counts its calls itself. The calls
// of Python are followed with debug registers, for a part of the time.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "sim/os/supervisor/code/own_functions.h"
#include "sim/os/supervisor/frames/script_functions.h"
#include "sim/os/supervisor/kernel.h"

namespace seedbed::guest {

class FunctionSurvey {
 public:
  explicit FunctionSurvey(Kernel& kernel);

  std::set<uint32_t> unseen_entries_in(const OwnFunctions& functions) const;
  void note_entry(const OwnFunction& function);
  // `function` is the name of the call as a function.
  void note_call(const Thread& thread, const std::string& function);
  // For a thread whose process has ScriptFunctions: before each stretch, and at each trap. Returns
  // what its debug registers are to watch.
  std::vector<Watchpoint> follow(const Thread& thread);

 private:
  struct ScriptProcess {
    std::shared_ptr<const ScriptFunctions> read;  // when the counts were taken
    std::map<Address, uint64_t> counts = {};      // by function
  };

  void note(const std::string& function, uint32_t remoteness);
  void look_at_all(const Thread& thread, ScriptProcess& process);

  Kernel& kernel_;
  Duration begin_;
  // The node has restarted during the survey, so much of what it runs is its start.
  bool has_restarted_;
  std::map<std::string, uint32_t, std::less<>> seen_;           // with the least remoteness
  std::map<int, ScriptProcess> scripts_;                        // by process
  std::map<std::pair<int, std::string>, bool> has_only_calls_;  // by process and executable
  int64_t traps_ = 0;
};

}  // namespace seedbed::guest
