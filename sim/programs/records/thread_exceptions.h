// ThreadExceptions: finds Python's report of an exception that has ended a thread. The program goes
// on after that, so neither its exit status nor any call shows it.
//
//   for (std::string_view line : output) exceptions.read(line);
//   if (exceptions.has_report()) use(exceptions.take_report());
//
// A program that sets threading.excepthook has handled the exception, and prints no such report.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

namespace seedbed::programs {

class ThreadExceptions {
 public:
  // `line` has its indentation, and is not blank.
  void read(std::string_view line);

  bool has_report() const { return is_complete_; }
  // The lines from "Exception in thread" to the exception. Afterwards the next report is sought.
  std::string take_report();

 private:
  std::string report_;                           // empty until one begins
  std::optional<size_t> indentation_of_frames_;  // set once the thread's outermost frame has come
  bool is_complete_ = false;
};

}  // namespace seedbed::programs
