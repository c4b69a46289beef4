#include "sim/programs/disk/image.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/core/host/shortage.h"
#include "sim/core/join.h"
#include "sim/os/process/host/closed_environment.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/process/host/program_inputs.h"
#include "sim/os/process/variables.h"
#include "sim/os/supervisor/call_log.h"
#include "sim/os/supervisor/command.h"
#include "sim/os/supervisor/coverage/block_watcher.h"
#include "sim/os/supervisor/data/host_copy.h"
#include "sim/os/supervisor/data/image_store.h"
#include "sim/os/supervisor/environment.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/guest.h"
#include "sim/programs/aside/aside.h"
#include "sim/programs/records/values.h"

namespace seedbed::programs {
namespace {

constexpr size_t kMaxShownImageOutput = 600;

void run_image_command(const ChildCommand& options, const guest::GuestOptions& node) {
  const AsideResult result = run_aside(options, node);
  const guest::Command& command = *result.command;
  if (command.status == 0) return;
  std::string_view output = command.errors->unread();
  if (output.empty()) output = command.output->unread();
  output.remove_prefix(output.size() - std::min(output.size(), kMaxShownImageOutput));
  throw ChildFailure(result.describe_end(), command.status ? Cause::kExit : Cause::kLateSetup,
                     one_line(output, kMaxShownImageOutput), guest::process_end_of(command.status));
}

void add_to_image(const guest::FileTree& files, const std::string& path, guest::DataImage& image) {
  const guest::Location location = files.resolve(path, guest::Follow::kNo, {});
  if (location.inode == nullptr || S_ISSOCK(location.mode)) return;
  const guest::Inode& inode = *location.inode;
  guest::CachedFile& file = image[path] = {.number = inode.number,
                                           .mode = inode.mode,
                                           .attributes = inode.attributes,
                                           .target = inode.target};
  if (S_ISREG(inode.mode)) file.content = guest::HostCopy::for_reading(inode.content).load();
  if (!S_ISDIR(inode.mode)) return;
  for (const auto& [name, type] : files.list(location))
    add_to_image(files, fmt::format("{}/{}", path, name), image);
}

guest::DataImage make_image(const ChildCommand& command, const guest::GuestOptions& node,
                            guest::HostInputs& inputs) {
  using Use = guest::HostInputs::Use;
  const auto files = std::make_shared<guest::FileTree>();
  files->close(node.files->closed());
  files->on_use = [&](const std::string& path, guest::PathUse use) {
    const std::string moved = files->closed() == nullptr ? "" : files->closed()->on_host(path);
    inputs.note(moved.empty() ? path : moved,
                use == guest::PathUse::kList ? Use::kEntries : Use::kName);
  };
  const auto log = std::make_shared<guest::CallLog>();
  guest::Location root{.path = guest::kDataDirectory};
  files->create(root, S_IFDIR | 0700, {});
  run_image_command(
      command,
      {.limits = node.limits, .files = files, .log = log, .credentials = node.credentials});
  // Linux itself opens the first executable, its interpreter, and the loaders of all programs.
  for (const std::string& path : log->inputs()) inputs.note_with_loader(path);
  guest::DataImage image;
  add_to_image(*files, guest::kDataDirectory, image);
  if (image.empty() || !S_ISDIR(image.begin()->second.mode))
    throw ChildFailure("removed the data directory");
  return image;
}

// All that the image depends on, apart from the host.
std::string key_of_image(const ChildCommand& command, const guest::GuestOptions& node) {
  const guest::Credentials& user = node.credentials;
  std::string key =
      fmt::format("{} {} {} {} {}", user.user.effective, user.group.effective,
                  node.limits.step.count(), node.limits.memory_bytes, node.limits.output_bytes);
  if (const auto& closed = node.files->closed())
    key += fmt::format(" closed {} {}", closed->project, join_with(closed->passed, " "));
  for (const uint32_t group : user.groups) key += fmt::format(" {}", group);
  for (const std::string& text : {command.line, command.directory}) key += '\0' + text;
  for (const std::string& change : command.environment) key += '\0' + change;
  return key;
}

// What may differ between two processes of Seedbed. Empty if the command cannot start.
std::string surroundings_of(const ChildCommand& command) {
  std::error_code error;
  const std::string directory =
      std::filesystem::canonical(command.directory.empty() ? "." : command.directory, error);
  const std::vector<std::string> words = words_of(command);
  if (error || words.empty()) return {};
  std::string text = '\0' + find_on_path(words.front(), directory, command.environment);
  for (const std::string& variable :
       guest::program_environment(directory, 0, command.environment, 1, nullptr))
    text += '\0' + variable;
  return text;
}

guest::DataImage load_or_make_image(const ChildCommand& command, const guest::GuestOptions& node) {
  const std::string surroundings = surroundings_of(command);
  const std::string key = key_of_image(command, node) + surroundings;
  // Coverage includes the command. With random addresses, its result may not repeat.
  const bool is_cached = !surroundings.empty() && ProgramScope::inputs().block_watcher == nullptr &&
                         guest::support().fixes_addresses && !host_view().needs_supervisor();
  if (std::optional<guest::DataImage> stored =
          is_cached ? guest::load_data_image(key) : std::nullopt)
    return std::move(*stored);
  guest::HostInputs inputs;
  guest::DataImage image = make_image(command, node, inputs);
  if (is_cached && host_shortage() == Shortage::kNone) guest::store_data_image(key, image, inputs);
  return image;
}

}  // namespace

std::shared_ptr<const guest::DataImage> image_made_by(const ChildCommand& command,
                                                      const guest::GuestOptions& node) {
  // An image is a function of its key, so a run cannot tell whether an earlier one has made it.
  static std::map<std::pair<uint64_t, std::string>, std::shared_ptr<const guest::DataImage>> images;
  const ChildDoor door;
  std::shared_ptr<const guest::DataImage>& image =
      images[{ProgramScope::inputs().host_key, key_of_image(command, node)}];
  try {
    if (image == nullptr || host_view().uses != nullptr)
      image = std::make_shared<const guest::DataImage>(load_or_make_image(command, node));
  } catch (const ChildStarved&) {
    throw;
  } catch (const ChildFailure& failure) {
    throw ChildFailure(
        fmt::format("has no data directory: `{}` {}", one_line(command.line, 60), failure.what()),
        failure.cause, failure.output, failure.process_end);
  }
  return image;
}

}  // namespace seedbed::programs
