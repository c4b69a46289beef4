#include "sim/programs/disk/image.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <string>

#include "sim/core/guard.h"
#include "sim/core/hash.h"
#include "sim/core/join.h"
#include "sim/guest/command.h"
#include "sim/guest/data/host_copy.h"
#include "sim/guest/file_tree.h"
#include "sim/guest/guest.h"
#include "sim/programs/records/values.h"

namespace seedbed::programs {
namespace {

constexpr Duration kMaxImageTime = std::chrono::minutes(10);
constexpr size_t kMaxShownImageOutput = 600;

class FixedPort final : public guest::Port {
 public:
  Duration monotonic_time() override { return now; }
  // The files of an image are older than those of the run.
  Duration wall_time() override { return now - kMaxImageTime; }
  uint64_t random_bits() override { return scramble(++draws_); }
  size_t choose_thread(size_t /*runnable*/) override { return 0; }
  void report(guest::Limitation limitation, std::string_view detail) override {
    if (limitation == guest::Limitation::kUnsupportedCall) refused.emplace(detail);
  }

  Duration now{};
  std::set<std::string> refused;

 private:
  uint64_t draws_ = 0;
};

void run_image_command(const ChildCommand& options, const ChildLimits& limits,
                       const guest::Credentials& user,
                       const std::shared_ptr<guest::FileTree>& files) {
  FixedPort port;
  guest::Guest machine({.limits = limits, .files = files, .credentials = user}, port,
                       guest::Guest::WithoutProgram{});
  const std::shared_ptr<guest::Command> command = machine.start(options, port);
  command->close_input();
  for (std::optional<Duration> next; (next = machine.run(port)) && !command->status;) {
    if ((port.now = *next) > kMaxImageTime) break;
  }
  if (command->status == 0) return;
  std::string_view output = command->errors->unread();
  if (output.empty()) output = command->output->unread();
  output.remove_prefix(output.size() - std::min(output.size(), kMaxShownImageOutput));
  throw ChildFailure(
      fmt::format("{}{}{}",
                  command->status ? guest::describe_status(*command->status) : "did not end",
                  port.refused.empty() ? "" : " after Seedbed refused it ",
                  one_line(join_with(port.refused, ", "), kMaxShownImageOutput)),
      command->status ? Cause::kExit : Cause::kLateSetup, one_line(output, kMaxShownImageOutput));
}

void add_to_image(const guest::FileTree& files, const std::string& path, guest::DataImage& image) {
  const guest::Location location = files.resolve(path, guest::Follow::kNo, {});
  if (location.inode == nullptr || S_ISSOCK(location.mode)) return;
  const guest::Inode& inode = *location.inode;
  guest::CachedFile& file = image[path] = {.number = inode.number,
                                           .mode = inode.mode,
                                           .attributes = inode.attributes,
                                           .target = inode.target};
  if (S_ISREG(inode.mode)) file.content = guest::HostCopy(inode.content).load();
  if (!S_ISDIR(inode.mode)) return;
  for (const auto& [name, type] : files.list(location))
    add_to_image(files, fmt::format("{}/{}", path, name), image);
}

guest::DataImage make_image(const ChildCommand& command, const ChildLimits& limits,
                            const guest::Credentials& user) {
  const auto files = std::make_shared<guest::FileTree>();
  guest::Location root{.path = guest::kDataDirectory};
  files->create(root, S_IFDIR | 0700, {});
  run_image_command(command, limits, user, files);
  guest::DataImage image;
  add_to_image(*files, guest::kDataDirectory, image);
  if (image.empty() || !S_ISDIR(image.begin()->second.mode))
    throw ChildFailure("removed the data directory");
  return image;
}

}  // namespace

std::shared_ptr<const guest::DataImage> image_made_by(const ChildCommand& command,
                                                      const ChildLimits& limits,
                                                      const guest::Credentials& user) {
  // An image is a function of its key, so a run cannot tell whether an earlier one has made it.
  static std::map<std::string, std::shared_ptr<const guest::DataImage>> images;
  const ChildDoor door;
  std::shared_ptr<const guest::DataImage>& image =
      images[fmt::format("{}:{}\n{}\n{}\n{}", user.user.effective, user.group.effective,
                         command.line, command.directory, join_with(command.environment, "\n"))];
  try {
    if (image == nullptr)
      image = std::make_shared<const guest::DataImage>(make_image(command, limits, user));
  } catch (const ChildStarved&) {
    throw;
  } catch (const ChildFailure& failure) {
    throw ChildFailure(
        fmt::format("has no data directory: `{}` {}", one_line(command.line, 60), failure.what()),
        failure.cause, failure.output);
  }
  return image;
}

}  // namespace seedbed::programs
