#include "sim/child/host/host_view.h"

#include <unistd.h>

#include <filesystem>

namespace seedbed {
namespace {

// A run may keep pointers into a view until this process ends, so no view is destroyed.
constinit HostView* replacing_view = nullptr;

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

HostView& host_view() { return replacing_view != nullptr ? *replacing_view : view_of_machine(); }

void replace_host_view(std::shared_ptr<HostView> view) {
  static std::vector<std::shared_ptr<HostView>> kept;
  replacing_view = view.get();
  if (view != nullptr) kept.push_back(std::move(view));
}

}  // namespace seedbed
