// Child: a program that exchanges lines with a run, within limits on time, memory and output.
//
//   Child child({.line = "./node.py"}, {});
//   child.tell("a line");                    // begins a step
//   child.next_line();                       // if the program reports the end of its step, or
//   child.lines_until_idle();                // if its threads must be watched
//
// Waiting for the program takes real time and no virtual time. Each function opens the guard's
// ChildDoor. The limits catch mistakes; they are not a sandbox. They do not depend on the machine's
// load, except for ChildLimits::real_step.
#pragma once

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/limits.h"
#include "sim/os/process/command.h"
#include "sim/os/process/threads.h"

namespace seedbed {

class MemoryLimit;
class RecordFile;
class Spawned;
class UsageClock;
class WriteGuard;

struct ChildLimits {
  // Multiplies `step` and `real_step` for the first step, in which the program starts.
  static constexpr int kStartFactor = 4;

  // The processor time of the program's processes, and the real time in which they all sleep.
  std::chrono::milliseconds step = std::chrono::seconds(5);
  size_t memory_bytes = size_t{1} << 30;   // resident in all its processes; shared pages count once
  size_t output_bytes = size_t{16} << 20;  // on stdout and stderr, in one step
  // See ChildStarved.
  std::chrono::milliseconds real_step =
      std::max<std::chrono::milliseconds>(30 * step, std::chrono::minutes(2));
  bool forbids_file_changes = false;  // for a Child: see ChildChangesFile

  bool operator==(const ChildLimits&) const = default;
};

// The program died or exceeded a limit. what() is a verb phrase: "exited with status 1".
class ChildFailure : public std::runtime_error {
 public:
  explicit ChildFailure(const std::string& what, Cause why = Cause::kError, std::string lines = {},
                        std::string end = {})
      : std::runtime_error(what),
        cause(why),
        output(std::move(lines)),
        process_end(std::move(end)) {}

  Cause cause;
  std::string output;       // the program's last lines, if only the thrower has them
  std::string process_end;  // as in a Diagnosis; empty unless the program has ended
};

// The program polls, or wakes up by itself, so its threads never show the end of a step.
class ChildNeverIdle : public ChildFailure {
 public:
  explicit ChildNeverIdle(const std::string& what) : ChildFailure(what, Cause::kOwnTimers) {}
};

// A step has lasted ChildLimits::real_step, and is still within its limit of processor time. This
// says nothing about the program: the machine is too busy.
class ChildStarved : public ChildFailure {
 public:
  explicit ChildStarved(const std::string& what) : ChildFailure(what, Cause::kStarved) {}
};

// The program is about to change a file, although its limits forbid that. It cannot go on.
class ChildChangesFile : public ChildFailure {
 public:
  ChildChangesFile() : ChildFailure("tried to change a file") {}
};

// The constructor, and every function that waits for the program, may throw ChildFailure.
class Child {
 public:
  Child(ChildCommand command, const ChildLimits& limits);
  // Kills the program.
  ~Child();
  Child(const Child&) = delete;
  Child& operator=(const Child&) = delete;

  // Sends `line` to the program, and begins a step.
  void tell(std::string_view line);
  std::string next_line();
  // Returns the program's output once it has read its input and all its threads sleep.
  std::vector<std::string> lines_until_idle();
  // Returns the program's output until `passed` of real time after the end of the previous call.
  std::vector<std::string> lines_within(std::chrono::nanoseconds passed);
  // Gives the program `line` as its whole stdin, and returns its stdout. Throws ChildFailure unless
  // the program exits with status 0.
  std::string run_to_end(std::string_view line);
  // What an Antithesis SDK in the program has written since the last call (record_file.h).
  std::string take_records();
  // The last 16 KiB that the program has written to stderr since the last call.
  std::string take_errors();
  // What the program has printed after its last newline, once all lines have been taken.
  std::string_view unfinished_line() const { return std::string_view(output_).substr(taken_); }
  // After lines_until_idle(): false if nothing but input can wake the program.
  bool may_have_timer() const;
  // Stops the program and all that it has started, for a debugger (node_programs.h).
  std::vector<pid_t> freeze();

  // Caches a child that can reset its state, for reuse in this run or a later one. Starting an
  // interpreter costs more than a whole run.
  static void keep(std::unique_ptr<Child> child);
  // Takes a child with the same command and limits from the cache. Null if there is none.
  static std::unique_ptr<Child> kept(const ChildCommand& command, const ChildLimits& limits);

 private:
  using RealClock = std::chrono::steady_clock;

  // Waits at most `most` for a ready pipe, then reads and writes. True if a pipe was ready.
  bool exchange(std::chrono::nanoseconds most);
  void write_input();
  bool read_into(int descriptor, std::string* text);
  void enforce_limits();
  void restart_clock(std::chrono::milliseconds allowance);
  // True if the program has used its allowance. Throws ChildStarved.
  bool is_out_of_time();
  [[noreturn]] void died();
  [[noreturn]] void hung();
  std::optional<std::string> take_line();
  std::vector<std::string> take_lines();

  ChildCommand command_;
  ChildLimits limits_;
  std::unique_ptr<RecordFile> records_;
  std::unique_ptr<WriteGuard> guard_;  // null unless the limits ask for it
  std::unique_ptr<Spawned> process_;
  std::optional<Threads> threads_;
  std::string unwritten_;
  std::string output_;
  size_t taken_ = 0;  // length of the consumed prefix of output_
  std::string errors_;
  bool output_open_ = true;
  bool errors_open_ = true;
  size_t printed_ = 0;  // bytes of output in this step
  size_t moved_ = 0;    // bytes through all pipes since the last sample of clock_
  uint64_t steps_ = 0;
  std::unique_ptr<UsageClock> clock_;
  std::chrono::milliseconds allowance_{};  // on clock_
  std::unique_ptr<MemoryLimit> memory_;
  RealClock::time_point paced_until_;
};

// The address of `name` in a shared object, which stays loaded. Throws ChildFailure.
void* symbol_in(const ChildCommand& shared_object, const char* name);

}  // namespace seedbed
