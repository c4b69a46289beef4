// Globals: which global, static and thread-local variables of the executable the runs of this
// process have changed, and what those held before. Variables of Seedbed and of its libraries are
// left out.
//
//   Globals& globals = Globals::of_process();
//   globals.begin_run();
//   ...
//   globals.end_run();
//   for (const std::string& name : globals.suspects()) warn(name);
//
// It compares only the variables' own bytes, and not the memory to which they point.
#pragma once

#include <cstddef>
#include <functional>
#include <set>
#include <string>
#include <vector>

namespace seedbed {

class Globals {
 public:
  static Globals& of_process();

  void begin_run();
  void end_run();
  // Between those two: true if a variable differs from what it held at begin_run().
  bool has_run_changed_any();

  // The variables that any run has left changed. Many of them were only initialised.
  std::set<std::string> changed() const;
  // Those that several runs have left changed, and those that convict() has named.
  std::set<std::string> suspects() const;
  // Notes that the value of this variable makes a difference to a run.
  void convict(const std::string& name) { convicted_.insert(name); }

  // Blocks. Returns what `work` returns in a child process, or an empty string if that died. The
  // child has all changed variables but `kept` as they were before the first run, and its output
  // goes nowhere.
  std::string with_first_values(const std::function<std::string()>& work,
                                const std::string& kept = {}) const;

 private:
  struct Variable {
    std::byte* begin = nullptr;
    const char* symbol = nullptr;
    std::vector<std::byte> seen;        // at the last begin_run() or end_run()
    std::vector<std::byte> first = {};  // before a run changed it; empty if none has
    std::string name = {};              // empty until it has changed
    bool is_foreign = false;
    int changing_runs = 0;

    bool differs() const;
    // Finds its name, if need be.
    bool is_users();
  };

  Globals();

  std::vector<Variable> variables_;
  std::set<std::string> convicted_;
};

}  // namespace seedbed
