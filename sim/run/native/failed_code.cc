#include "sim/run/native/failed_code.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <initializer_list>
#include <iterator>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/run/native/own_code.h"

namespace seedbed {
namespace {

constexpr size_t kMaxShownFrames = 8;

bool starts_with_any(std::string_view text, std::initializer_list<std::string_view> beginnings) {
  return std::ranges::any_of(beginnings,
                             [&](std::string_view one) { return text.starts_with(one); });
}

bool is_of_standard_library(const SourceFrame& frame) {
  return starts_with_any(frame.object, {"libc.so", "libc-", "libstdc++", "libc++", "libgcc_s"}) ||
         starts_with_any(frame.function, {"std::", "__"}) ||
         frame.file.find("/include/c++/") != std::string::npos;
}

// The simulator's own libraries usually lack debug information, so then the names tell.
bool is_of_simulator(const SourceFrame& frame) {
  const auto is_in = [&](std::string_view folder) {
    return frame.file.find(folder) != std::string::npos;
  };
  return is_in("sim/core/") || is_in("sim/world/") ||
         starts_with_any(
             frame.function,
             {"seedbed::Task", "seedbed::Fiber::", "seedbed::SimEnv::", "seedbed::Env::",
              "seedbed::Node::", "seedbed::Packet::", "seedbed::Network::", "seedbed::CallStack::",
              "seedbed::note_throw", "seedbed::check_failed", "make_fcontext"});
}

// The handler of a message runs on the stack of the scheduler, whose callers are of no interest.
std::vector<SourceFrame> frames_of_protocol(const std::vector<const void*>& addresses) {
  std::vector<SourceFrame> frames;
  for (const void* address : addresses) {
    for (const SourceFrame& frame : source_frames_at(address)) {
      if (frame.function.starts_with("seedbed::Scheduler::run")) return frames;
      const bool is_known = !frame.function.empty() || !frame.file.empty();
      if (is_known && !is_of_standard_library(frame) && !is_of_simulator(frame))
        frames.push_back(frame);
    }
  }
  return frames;
}

std::string base_name(const std::string& path) { return path.substr(path.rfind('/') + 1); }

// A frame that a recursion repeats stands once.
std::string stack_text(const std::vector<SourceFrame>& frames) {
  std::vector<std::string> lines;
  for (auto frame = frames.begin(); frame != frames.end(); ++frame) {
    if (std::find(frames.begin(), frame, *frame) != frame) continue;
    if (lines.size() == kMaxShownFrames) {
      lines.emplace_back("and further callers");
      break;
    }
    const bool repeats = std::find(std::next(frame), frames.end(), *frame) != frames.end();
    lines.push_back(fmt::format("{} ({}){}", frame->function,
                                frame->file.empty()
                                    ? frame->object
                                    : fmt::format("{}:{}", base_name(frame->file), frame->line),
                                repeats ? ", recursively" : ""));
  }
  if (!frames.empty() && std::ranges::all_of(frames, &std::string::empty, &SourceFrame::file))
    lines.emplace_back("Compile with -g to see files and lines.");
  return join_with(lines, "\n");
}

// Relative to the working directory, if the file lies below it.
std::string place_of(const SourceFrame& frame) {
  std::error_code ignored;
  const std::filesystem::path file = std::filesystem::path(frame.file).lexically_normal();
  const std::string relative = file.lexically_relative(std::filesystem::current_path(ignored));
  return fmt::format("{}:{}",
                     relative.empty() || relative.starts_with("..") ? file.string() : relative,
                     frame.line);
}

}  // namespace

Diagnosis diagnosis_of_failure(RunEnd end, const Scheduler::Failure& failure, std::string node) {
  const std::vector<SourceFrame> frames = frames_of_protocol(failure.frames);
  Diagnosis diagnosis{.role = std::move(node), .output = stack_text(frames)};
  if (failure.exception != nullptr) diagnosis.exception = source_name_of_type(failure.exception);
  if (end == RunEnd::kCrashed) diagnosis.cause = Cause::kExit;
  if (end == RunEnd::kHung) diagnosis.cause = Cause::kHang;
  const auto has_file = [](const SourceFrame& frame) { return !frame.file.empty(); };
  if (const auto own = std::ranges::find_if(frames, has_file); own != frames.end()) {
    diagnosis.place = place_of(*own);
    // An endless loop is interrupted at any of its instructions.
    if (end != RunEnd::kHung)
      diagnosis.site = fmt::format("{}, {}", base_name(own->file), own->function);
  }
  return diagnosis;
}

}  // namespace seedbed
