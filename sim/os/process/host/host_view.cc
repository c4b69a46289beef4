#include "sim/os/process/host/host_view.h"

#include <unistd.h>

#include <filesystem>

#include "sim/core/hash.h"

namespace seedbed {
namespace {

const char* path_or_here(const std::string& path) { return path.empty() ? "." : path.c_str(); }

}  // namespace

std::optional<std::string> HostView::canonical(const std::string& path) const {
  note(path, HostUse::kTarget);
  std::error_code error;
  std::string found = std::filesystem::canonical(path_or_here(path), error);
  return error ? std::nullopt : std::optional(std::move(found));
}

mode_t HostView::mode_of(const std::string& path) const {
  note(path, HostUse::kTarget);
  struct stat status {};
  return stat(path_or_here(path), &status) == 0 ? status.st_mode : 0;
}

bool HostView::is_executable(const std::string& path) const {
  return S_ISREG(mode_of(path)) && access(path.c_str(), X_OK) == 0;
}

std::string HostView::content_of(const std::string& path) const {
  note(path, HostUse::kContent);
  return path;
}

std::vector<std::string> HostView::names_in(const std::string& folder, size_t limit,
                                            std::error_code& error) const {
  note(folder, HostUse::kEntries);
  std::vector<std::string> names;
  for (std::filesystem::directory_iterator entry(folder, error);
       !error && entry != end(entry) && names.size() <= limit; entry.increment(error))
    names.push_back(entry->path().filename());
  return names;
}

Variables HostView::variables() const {
  return given_variables ? *given_variables : variables_of_process();
}

void HostView::add_use(const std::string& path, HostUse use) const {
  std::error_code ignored;
  uses->emplace(std::filesystem::absolute(path_or_here(path), ignored), use);
}

HostView& view_of_machine() {
  static HostView view;
  return view;
}

const HostView& host_view() {
  const std::shared_ptr<const HostView>& given = ProgramScope::inputs().host;
  return given != nullptr ? *given : view_of_machine();
}

void use_host(std::shared_ptr<const HostView> view, ProgramInputs& inputs) {
  uint64_t key = view->key_of_files();
  for (const auto& [name, value] : view->variables())
    key = hash_bytes(value, hash_bytes(name, key));
  inputs.host_key = key | 1;
  inputs.host = std::move(view);
}

}  // namespace seedbed
