#include "sim/programs/records/thread_exceptions.h"

#include <utility>

#include "sim/programs/records/values.h"

namespace seedbed::programs {

void ThreadExceptions::read(std::string_view line) {
  constexpr size_t kMaxLineBytes = 240;
  constexpr size_t kMaxReportBytes = 64 << 10;
  if (is_complete_) return;
  const size_t indentation = line.find_first_not_of(" \t");
  const std::string_view text = line.substr(indentation);
  // pytest quotes the report within a warning.
  const size_t heading = text.find("Exception in thread ");
  if (heading != std::string_view::npos && !indentation_of_frames_) {
    report_ = one_line(text.substr(heading), kMaxLineBytes);
    return;
  }
  if (report_.empty()) return;
  // Only an exception that no code has caught has this frame in its traceback.
  if (text.starts_with("File \"") && text.ends_with(", in _bootstrap_inner"))
    indentation_of_frames_ = indentation;
  is_complete_ = indentation < indentation_of_frames_.value_or(0);
  if (is_complete_ || report_.size() < kMaxReportBytes) {
    report_ += '\n' + one_line(text, kMaxLineBytes);
  } else if (!indentation_of_frames_) {
    report_.clear();  // that heading was not Python's
  }
}

std::string ThreadExceptions::take_report() { return std::exchange(*this, {}).report_; }

}  // namespace seedbed::programs
