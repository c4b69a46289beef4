#include "sim/os/process/host/closed_environment.h"

#include <filesystem>
#include <fstream>
#include <set>

#include "sim/core/strings.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/project.h"
#include "sim/os/process/variables.h"

namespace seedbed {
namespace {

constexpr std::string_view kUsualPath =
    "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

// The line "#!" of the command's program; empty if it has none.
std::string interpreter_line_of(const ChildCommand& command) {
  const std::vector<std::string> words = words_of(command);
  if (words.empty()) return "";
  const std::string program = find_on_path(words.front(), "", command.environment);
  const std::string file = std::filesystem::path(command.directory) / program;
  if (!host_view().is_executable(file)) return "";
  std::string head(256, '\0');
  std::ifstream(host_view().content_of(file), std::ios::binary).read(head.data(), std::ssize(head));
  return head.starts_with("#!") ? head.substr(2, head.find_first_of("\n\0", 0, 2) - 2) : "";
}

}  // namespace

std::string closed_search_path(const ChildCommand& command) {
  const HostView& host = host_view();
  const std::string start = host.canonical(command.directory).value_or("/");
  const std::string text = command.line + " " + interpreter_line_of(command);
  std::string own_folders;
  std::set<std::string> seen;
  for (const std::string& word : split_words(text, " \t\n;|&()'\"`")) {
    if (word.find_first_of("/=$") != std::string::npos || !seen.insert(word).second) continue;
    if (text.find(word + "()") != std::string::npos) continue;  // a function of the shell
    const std::filesystem::path wanted = find_on_path(word, start, {});
    if (wanted == word) continue;
    const std::string path = own_folders + std::string(kUsualPath);
    const std::string found = find_on_path(word, start, {"PATH=" + path});
    // A virtual environment's Python is a link, which finds its packages by its own folder.
    const std::string folder = host.canonical(wanted.parent_path()).value_or("");
    if (found == word || host.canonical(std::filesystem::path(found).parent_path()) != folder)
      own_folders += folder + ":";
  }
  return own_folders + std::string(kUsualPath);
}

std::vector<std::string> ClosedEnvironment::variables_for(const ChildCommand& command) const {
  std::vector<std::string> variables{"PATH=" + closed_search_path(command),
                                     "HOME=" + std::string(kHome), "USER=seedbed", "LANG=C.UTF-8"};
  const Variables inherited = host_view().variables();
  for (const std::string& name : passed) {
    if (const auto found = inherited.find(name); found != inherited.end())
      variables.push_back(name + "=" + found->second);
  }
  return variables;
}

// Either folder may lie in the other, and then the inner one counts.
std::string ClosedEnvironment::shown(std::string text) const {
  const bool is_project_inner = project.size() >= ready_scenarios.size();
  if (is_project_inner) text = with_folder_replaced(std::move(text), project, kProject);
  text = with_folder_replaced(std::move(text), ready_scenarios, kScenarios);
  return is_project_inner ? text : with_folder_replaced(std::move(text), project, kProject);
}

std::string ClosedEnvironment::on_host(const std::string& path) const {
  if (lies_in(path, kProject) && !project.empty()) return project + path.substr(kProject.size());
  const bool is_ready = lies_in(path, kScenarios) && !ready_scenarios.empty();
  return is_ready ? ready_scenarios + path.substr(kScenarios.size()) : "";
}

}  // namespace seedbed
