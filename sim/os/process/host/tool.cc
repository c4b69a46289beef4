#include "sim/os/process/host/tool.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <system_error>
#include <utility>

#include "sim/os/process/spawned.h"

namespace seedbed {
namespace {

std::string available_in_pipe(int pipe) {
  std::string bytes(size_t{1} << 16, '\0');
  const ssize_t size = read(pipe, bytes.data(), bytes.size());
  bytes.resize(size > 0 ? static_cast<size_t>(size) : 0);
  return bytes;
}

void add_tool_lines(const std::string& bytes, std::string& unfinished,
                    std::vector<std::string>& lines) {
  constexpr size_t kMaxLines = 40;
  constexpr size_t kMaxLineBytes = 1000;
  for (const char c : bytes) {
    if (c != '\n' && c != '\r') {
      if (unfinished.size() < kMaxLineBytes) unfinished += c;
    } else if (!unfinished.empty()) {
      lines.push_back(std::exchange(unfinished, ""));
      if (lines.size() > kMaxLines) lines.erase(lines.begin());
    }
  }
}

}  // namespace

ToolResult run_tool(const ChildCommand& command, const ToolOptions& options) try {
  constexpr size_t kMaxOutputBytes = size_t{1} << 20;
  constexpr int kPauseMs = 5;
  Spawned tool(command);
  tool.close_input();
  ToolResult result;
  std::array<std::string, 2> unfinished;
  for (std::chrono::milliseconds waited{};;) {
    const std::optional<std::string> end = tool.how_it_ended();
    const std::string output = available_in_pipe(tool.output());
    const std::string errors = available_in_pipe(tool.errors());
    if (result.output.size() < kMaxOutputBytes) result.output += output;
    add_tool_lines(output, unfinished[0], result.last_lines);
    add_tool_lines(errors, unfinished[1], result.last_lines);
    if (options.on_progress) options.on_progress(result.last_lines);
    if (!output.empty() || !errors.empty()) continue;
    if (end || (options.timeout && waited > *options.timeout)) {
      result.end = end.value_or("did not end");
      break;
    }
    poll(nullptr, 0, kPauseMs);
    waited += std::chrono::milliseconds(kPauseMs);
  }
  for (std::string& rest : unfinished) add_tool_lines("\n", rest, result.last_lines);
  result.has_succeeded = tool.has_succeeded();
  return result;
} catch (const std::system_error& error) {
  return {.end = error.what()};
}

}  // namespace seedbed
