#include "sim/os/process/host/project.h"

#include <cctype>
#include <filesystem>

#include "sim/os/process/host/host_view.h"

namespace seedbed {
namespace {

bool may_be_in_name(char c) {
  return std::isalnum(static_cast<unsigned char>(c)) != 0 || c == '.' || c == '_' || c == '-' ||
         c == '+' || c == '@' || c == '~' || c < 0;
}

// The lowest folder above `project` that holds `path`. The root is no project.
std::string widened_to(const std::string& project, const std::string& path) {
  std::filesystem::path folder = project;
  while (folder.has_relative_path() && !lies_in(path, folder.native()))
    folder = folder.parent_path();
  return folder.has_relative_path() ? folder.string() : project;
}

}  // namespace

bool lies_in(std::string_view path, std::string_view folder) {
  return !folder.empty() && path.starts_with(folder) &&
         (path.size() == folder.size() || path[folder.size()] == '/' || folder == "/");
}

std::string with_folder_replaced(std::string text, std::string_view folder,
                                 std::string_view replacement) {
  for (size_t at = 0; !folder.empty() && (at = text.find(folder, at)) != std::string::npos;) {
    const size_t end = at + folder.size();
    const bool is_whole = (at == 0 || (!may_be_in_name(text[at - 1]) && text[at - 1] != '/')) &&
                          (end == text.size() || !may_be_in_name(text[end]));
    if (is_whole) text.replace(at, folder.size(), replacement);
    at += is_whole ? replacement.size() : 1;
  }
  return text;
}

std::string repository_of(const std::string& folder) {
  for (std::filesystem::path above = folder; above.has_relative_path();
       above = above.parent_path()) {
    for (const char* const mark : {".git", ".hg", ".jj"}) {
      if (host_view().mode_of(above / mark) != 0) return above;
    }
  }
  return "";
}

std::string project_of(const std::string& directory, const std::vector<ChildCommand>& commands) {
  const HostView& host = host_view();
  std::string project = host.canonical(directory).value_or("/");
  if (project == "/") return "";
  if (lies_in(project, host.ready_scenarios)) return host.ready_scenarios;
  if (std::string repository = repository_of(project); !repository.empty()) return repository;
  for (const ChildCommand& command : commands) {
    const std::optional<std::string> start = host.canonical(command.directory);
    if (!start || lies_in(*start, host.ready_scenarios)) continue;
    project = widened_to(project, *start);
    for (const std::string& word : words_of(command)) {
      if (word.starts_with("../"))
        project = widened_to(project, (std::filesystem::path(*start) / word).lexically_normal());
    }
  }
  return project;
}

std::string package_of(std::string_view path) {
  for (const std::string_view mark : {"/site-packages/", "/dist-packages/", "/node_modules/"}) {
    const size_t at = path.rfind(mark);
    if (at == std::string_view::npos) continue;
    const std::string_view rest = path.substr(at + mark.size());
    return std::string(rest.substr(0, rest.find('/')));
  }
  return "";
}

std::string source_of_module(const std::string& path) {
  const std::filesystem::path file = path;
  const std::string name = file.filename();
  const std::string source = name.substr(0, name.find('.')) + ".py";
  if (file.parent_path().filename() == kCompiledModules)
    return file.parent_path().parent_path() / source;
  // Below PYTHONPYCACHEPREFIX, the path of a module ends with the whole path of its folder.
  if (file.extension() != ".pyc") return path;
  const std::string folder = file.parent_path();
  for (size_t at = folder.find('/', 1); at != std::string::npos; at = folder.find('/', at + 1)) {
    if (auto found = host_view().canonical(folder.substr(at) + "/" + source)) return *found;
  }
  return path;
}

}  // namespace seedbed
