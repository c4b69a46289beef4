#include "sim/os/process/test_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <optional>
#include <string_view>
#include <utility>

#include "sim/core/check.h"
#include "sim/core/guard.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/quoted_word.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

constexpr size_t kMaxFolderEntries = 1000;

std::optional<TestCommand::Kind> kind_of_command(const fs::path& file) {
  using enum TestCommand::Kind;
  constexpr std::array<std::pair<std::string_view, TestCommand::Kind>, 7> kPrefixes{{
      {"first_", kFirst},
      {"parallel_driver_", kParallelDriver},
      {"serial_driver_", kSerialDriver},
      {"singleton_driver_", kSingletonDriver},
      {"anytime_", kAnytime},
      {"eventually_", kEventually},
      {"finally_", kFinally},
  }};
  for (const auto& [prefix, kind] : kPrefixes) {
    if (file.filename().string().starts_with(prefix)) return kind;
  }
  return std::nullopt;
}

// The sorted entries of a folder, without helpers and hidden files.
struct FolderListing {
  std::vector<fs::path> files;
  std::vector<fs::path> folders;
};

FolderListing list_folder(const fs::path& folder) {
  FolderListing listing;
  std::error_code error;
  const std::vector<std::string> names = host_view().names_in(folder, kMaxFolderEntries, error);
  if (names.size() > kMaxFolderEntries) {
    throw ConfigError(
        fmt::format("{} has more than {} entries", folder.string(), kMaxFolderEntries));
  }
  for (const std::string& name : names) {
    if (name.starts_with("helper_") || name.starts_with('.')) continue;
    const bool is_folder = S_ISDIR(host_view().mode_of(folder / name));
    (is_folder ? listing.folders : listing.files).push_back(folder / name);
  }
  if (error) {
    throw ConfigError(
        fmt::format("the folder {} cannot be read: {}", folder.string(), error.message()));
  }
  std::sort(listing.files.begin(), listing.files.end());
  std::sort(listing.folders.begin(), listing.folders.end());
  return listing;
}

TestTemplate read_template(const fs::path& folder, bool is_one_of_several) {
  TestTemplate result;
  result.folder = host_view().canonical(folder).value_or("");
  // A link keeps its own name, and "." takes that of its folder.
  const std::string own_name = folder.filename();
  const bool is_named = own_name.find_first_not_of('.') != std::string::npos;
  result.name = is_named ? own_name : fs::path(result.folder).filename().string();
  for (const fs::path& file : list_folder(folder).files) {
    const std::optional<TestCommand::Kind> kind = kind_of_command(file);
    if (!kind) {
      throw ConfigError(fmt::format(
          "{} is no test command: begin its name with first_, parallel_driver_, serial_driver_, "
          "singleton_driver_, anytime_, eventually_ or finally_, or with helper_ to skip it",
          file.string()));
    }
    const std::string name = file.filename();
    const ChildCommand command{.line = as_one_word("./" + name), .directory = folder};
    if (const std::string complaint = complaint_about(command); !complaint.empty())
      throw ConfigError(complaint);
    result.commands.push_back({.kind = *kind,
                               .name = is_one_of_several ? result.name + "/" + name : name,
                               .command = command});
  }
  if (std::none_of(result.commands.begin(), result.commands.end(), [](const TestCommand& command) {
        return command.is_driver() || command.kind == TestCommand::Kind::kAnytime;
      })) {
    throw ConfigError(
        fmt::format("the template {} needs a parallel_driver_, serial_driver_, singleton_driver_ "
                    "or anytime_ command",
                    folder.string()));
  }
  return result;
}

}  // namespace

std::vector<TestTemplate> read_test_templates(const std::string& folder) {
  const ChildDoor door;
  const fs::path path = fs::path(folder).lexically_normal();
  const FolderListing listing = list_folder(path);
  if (listing.folders.empty() ||
      std::any_of(listing.files.begin(), listing.files.end(),
                  [](const fs::path& file) { return kind_of_command(file).has_value(); }))
    return {read_template(path, /*is_one_of_several=*/false)};
  std::vector<TestTemplate> templates;
  templates.reserve(listing.folders.size());
  for (const fs::path& one : listing.folders)
    templates.push_back(read_template(one, listing.folders.size() > 1));
  return templates;
}

}  // namespace seedbed
