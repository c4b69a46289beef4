#include "sim/core/guard/guard_refuse.h"

#include <fmt/compile.h>

#include <array>
#include <string_view>

#include "sim/core/arena/arena.h"
#include "sim/core/guard.h"
#include "sim/core/guard/guard_caller.h"
#include "sim/core/guard/guard_door.h"
#include "sim/core/hash.h"
#include "sim/core/held_locks.h"
#include "sim/core/scheduler.h"

namespace seedbed {
namespace {

// On the stack of whoever called: it may be a fiber's.
struct Sentence {
  std::array<char, 512> text{};
};

Sentence sentence(std::string_view function, std::string_view instead, const void* from,
                  const Task* task) {
  Sentence sentence;
  const CallerName caller = caller_name(from);
  fmt::format_to_n(sentence.text.data(), sentence.text.size() - 1,
                   FMT_COMPILE("the code under test called {} (from {}{}{}): use {}"), function,
                   caller.text.data(), task == nullptr ? "" : " in task ",
                   task == nullptr ? std::string_view() : task->name(), instead);
  return sentence;
}

// A library may look for its settings when it is first used. The caller's answer is the same on
// every machine: the variable is not set, and the file cannot be opened.
bool is_setting_up_library(std::string_view function, std::string_view instead, const void* from) {
  const bool reads_variable = function == "getenv" || function == "secure_getenv";
  const bool reads_file_once = instead == kDisk && is_in_once_function();
  return (reads_variable || reads_file_once) && is_called_by_shared_library(from);
}

}  // namespace

void refuse(std::string_view function, std::string_view instead, const void* from) {
  Scheduler& run = *guard_state::run;
  if (run.end() != RunEnd::kRunning) return;  // the first reason stands
  if (is_setting_up_library(function, instead, from)) return;
  Sentence why;
  {
    const RunArena::Outside outside;  // and the guard is down, for we open files
    why = sentence(function, instead, from, run.current());
  }
  run.stop(RunEnd::kRefused, why.text.data());
}

Time refused_time() { return guard_state::run->now(); }

// Another one each time, so that a loop that waits for one ends.
uint64_t refused_number() { return scramble(++guard_state::refused); }

}  // namespace seedbed
