#include "sim/os/process/command.h"

#include <fmt/format.h>

#include <filesystem>
#include <fstream>

#include "sim/os/process/host/host_view.h"
#include "sim/os/process/variables.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

// Explains the mistakes for which execve reports only a missing file or a wrong format.
std::string complaint_about_first_line(const fs::path& file) {
  std::string start(256, '\0');
  const std::string content = host_view().content_of(file);
  if (content.empty()) return "";
  std::ifstream(content, std::ios::binary).read(start.data(), std::ssize(start));
  if (start.starts_with("\177ELF")) return "";
  if (start.starts_with("\xEF\xBB\xBF") || start.starts_with("\xFF\xFE")) {
    return "begins with a byte order mark: save it as UTF-8 without one";
  }
  if (!start.starts_with("#!"))
    return "does not say what runs it: begin it with a line such as #!/usr/bin/env python3";
  if (start.substr(0, start.find('\n')).ends_with('\r')) {
    return "has Windows line ends (CRLF): save it with LF, or name its interpreter in the command";
  }
  return "";
}

}  // namespace

std::vector<std::string> words_of(const ChildCommand& command) {
  std::vector<std::string> words;
  bool in_word = false;
  char quote = 0;
  for (const char c : command.line) {
    if (quote == 0 && (c == ' ' || c == '\t')) {
      in_word = false;
      continue;
    }
    if (!in_word) words.emplace_back();
    in_word = true;
    if (c == quote) {
      quote = 0;
    } else if (quote == 0 && (c == '\'' || c == '"')) {
      quote = c;
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) words.clear();
  return words;
}

bool is_shared_object(const ChildCommand& command) {
  const std::vector<std::string> words = words_of(command);
  return words.size() == 1 && words.front().ends_with(".so");
}

std::string complaint_about(const ChildCommand& command) {
  const std::vector<std::string> words = words_of(command);
  if (words.empty() || words.front().empty())
    return "the command names no program, or leaves a quote open";
  const std::string& name = words.front();
  const fs::path file = (fs::path(command.directory) / name).lexically_normal();
  const bool exists = S_ISREG(host_view().mode_of(file));
  if (name.find('/') == std::string::npos && !is_shared_object(command)) {
    if (find_on_path(name, command.directory, command.environment) != name) return "";
    if (!exists && name.find(' ') != std::string::npos)
      return fmt::format("there is no program '{}': leave out the quotes around the command", name);
    return fmt::format("there is no program {} on the PATH: {}", name,
                       exists ? "write ./" + name : "install it");
  }
  if (!exists) return fmt::format("there is no file {}", file.string());
  if (is_shared_object(command)) return "";
  if (!host_view().is_executable(file))
    return fmt::format("{0} is not executable: chmod +x {0}", file.string());
  const std::string complaint = complaint_about_first_line(file);
  return complaint.empty() ? "" : fmt::format("{} {}", file.string(), complaint);
}

}  // namespace seedbed
