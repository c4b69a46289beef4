// ScriptFunctions: the functions that a JVM or a CPython has loaded, apart from those of its
// standard library, and where a debug register stops a thread that enters one.
//
//   const auto functions = python_functions_of(tracee);
//   for (const ScriptFunction& one : functions->named("shop.sell"))
//     points.push_back(functions->watchpoint_of(tracee, one));
//
// The list does not change, so a fork of the process shares it. Nothing is written to the process.
#pragma once

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/os/supervisor/trace/tracee.h"
#include "sim/os/supervisor/trace/watchpoints.h"

namespace seedbed::guest {

struct HotSpotLayout;

struct ScriptFunction {
  std::string name;            // "shop.sell" in shop.py; "com.example.Shop.sell"
  Address address = 0;         // of the code object, or of the Method
  bool is_in_library = false;  // an installed package of Python
};

class ScriptFunctions {
 public:
  enum class Entry {
    kNone,
    kWithStack,
    kWithoutStack,  // the thread's callers cannot be found at this instruction
  };

  virtual ~ScriptFunctions() = default;

  const std::vector<ScriptFunction>& all() const { return all_; }
  std::span<const ScriptFunction> named(std::string_view name) const {
    const auto name_of = [](const ScriptFunction& one) { return std::string_view(one.name); };
    return {std::ranges::lower_bound(all_, name, {}, name_of),
            std::ranges::upper_bound(all_, name, {}, name_of)};
  }

  // Ask again whenever another thread has run, which may have compiled the function.
  virtual Watchpoint watchpoint_of(const Tracee& tracee, const ScriptFunction& function) const = 0;
  // For a thread that one of those watchpoints has stopped.
  virtual Entry entry_into(const Tracee& tracee, const ScriptFunction& function) const = 0;
  virtual bool has_global_lock() const = 0;

  // --- Each runtime has one of two ways to show which of its functions run. ---

  // For each of all(), a number that changes when it is called. Empty if there are no such numbers.
  virtual std::vector<uint64_t> call_counts(const Tracee& /*tracee*/) const { return {}; }
  struct Position {
    const ScriptFunction* function = nullptr;  // null if the thread is in none of all()
    std::vector<Watchpoint> watched = {};      // stop it at its next call or return
  };
  virtual Position position_of(const Tracee& /*tracee*/) const { return {}; }

 protected:
  explicit ScriptFunctions(std::vector<ScriptFunction> functions) : all_(std::move(functions)) {
    std::ranges::stable_sort(all_, {}, &ScriptFunction::name);
  }

 private:
  std::vector<ScriptFunction> all_;
};

// Null unless the process has loaded a CPython of a known version.
std::shared_ptr<const ScriptFunctions> python_functions_of(const Tracee& tracee);
std::shared_ptr<const ScriptFunctions> java_functions_of(
    const Tracee& tracee, std::shared_ptr<const HotSpotLayout> layout);

}  // namespace seedbed::guest
