#include "sim/programs/node/container/container_files.h"

#include <algorithm>
#include <cstring>
#include <filesystem>

#include "sim/core/guard.h"
#include "sim/core/strings.h"
#include "sim/os/process/host/built_files.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/secrets/secrets.h"
#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/data/host_copy.h"
#include "sim/os/supervisor/data/storage.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/net/names.h"
#include "sim/os/supervisor/root/root_files.h"
#include "sim/programs/node/machine.h"

namespace seedbed::programs {
namespace {

using MountPlans = std::map<std::string, MountPlan>;

// With the key `ipc`, a container may have the host's /dev/shm. Returns 0 for no limit.
uint64_t usual_size_of_shared_memory(const Machine& machine) {
  constexpr uint64_t kSizeInDocker = uint64_t{64} << 20;
  const bool has_key_ipc = std::ranges::count(machine.plan().not_simulated, "ipc") > 0;
  return machine.plan().container && !has_key_ipc ? kSizeInDocker : 0;
}

// The role's own, and those that every container has.
MountPlans mounts_of(const Machine& machine, const guest::GuestOptions& guest) {
  const RolePlan& role = machine.plan();
  MountPlans mounts = role.files.mounts;
  if (!role.container) return mounts;
  std::string hosts;
  for (const std::string& line : role.container->extra_hosts) hosts += line + "\n";
  hosts += guest::net::resolver_file(*guest.network, guest::net::kHostsFile).value_or("");
  mounts.try_emplace(guest::net::kHostsFile, MountPlan{.type = MountPlan::Type::kText,
                                                       .content = hosts,
                                                       .mode = 0644,
                                                       .is_read_only = role.files.is_read_only});
  mounts.try_emplace("/dev/shm", MountPlan{.type = MountPlan::Type::kTmpfs,
                                           .size = usual_size_of_shared_memory(machine)});
  return mounts;
}

class FileLayout {
 public:
  FileLayout(const Machine& machine, const container::Image* image,
             const guest::GuestOptions& guest)
      : machine_(machine),
        files_(machine.plan().files),
        image_(image),
        guest_(guest),
        root_(image != nullptr ? std::make_shared<guest::RootFiles>(image->files)
                               : std::make_shared<guest::RootFiles>(guest.files->closed(),
                                                                    folders_of_programs())) {}

  std::shared_ptr<guest::RootFiles> make() {
    root_->is_read_only = files_.is_read_only;
    if (!files_.copies.empty()) add_copies();
    if (!files_.built_files.empty()) add_built_files();
    for (const auto& [target, mount] : mounts_of(machine_, guest_)) add_mount(target, mount);
    if (!files_.directory.empty() || image_ != nullptr)
      root_->start_directory = root_->add_folder(
          "/" + (files_.directory.empty() ? image_->directory : files_.directory));
    for (const std::string& path : image_ == nullptr ? std::vector<std::string>() : image_->volumes)
      add_disk_folder(path);
    for (const std::string& path : machine_.role().data_path())
      add_disk_folder(machine_.filled(path));
    if (!has_plain_data_folder(machine_)) add_data_folder();
    return root_;
  }

 private:
  std::optional<std::string> find_on_host(const std::string& source) const {
    return host_view().canonical(std::filesystem::path(guest_.command.directory) / source);
  }

  std::string on_host(const std::string& source) const {
    if (std::optional<std::string> path = find_on_host(source)) return std::move(*path);
    throw ChildFailure("cannot mount " + source + ": there is no such file");
  }

  std::vector<std::string> folders_of_programs() const {
    std::vector<std::string> folders = split_words(host_view().variables()["PATH"], ":");
    folders.push_back(on_host("."));
    return folders;
  }

  void add_copies() {
    std::vector<guest::CopiedFiles::Copy> copies;
    for (const CopyPlan& copy : files_.copies) {
      // A source that has been removed since the run was recorded is only an absent file.
      if (const std::optional<std::string> source = find_on_host(copy.source))
        copies.push_back({*source, copy.target, copy.mode, copy.has_build_results});
    }
    const std::vector<std::string> ignored =
        guest::plain_ignore_patterns(files_.ignored_in_context);
    root_->add_copies(std::move(copies), {on_host(files_.build_context), ignored});
  }

  void add_built_files() {
    const std::optional<BuiltFiles> built = read_built_files(files_.built_files);
    if (!built || image_ != nullptr || !files_.copies.empty())
      throw ChildFailure("cannot have the files of its build: run the suite again");
    const std::string project = guest_.files->shown(built->project);
    root_->add_copies(
        {{.source = on_host(written_files_in(files_.built_files)), .target = project}}, {});
    for (const std::string& name : built->removed)
      guest_.files->hide(guest::path_in(project, name));
  }

  void add_mount(const std::string& target, const MountPlan& wanted) {
    using Kind = guest::Mount::Kind;
    guest::Mount mount{.is_read_only = wanted.is_read_only};
    // A program of the host owns its mounts, because it does what root does in the image.
    if (image_ != nullptr && machine_.plan().container) mount.made_up = {};
    if (image_ != nullptr && wanted.user) mount.made_up.user = wanted.user;
    if (image_ != nullptr && wanted.group) mount.made_up.group = wanted.group;
    switch (wanted.type) {
      case MountPlan::Type::kBind: mount.source = on_host(wanted.source); break;
      case MountPlan::Type::kLink:
        mount.kind = Kind::kLink;
        mount.source = (std::filesystem::path(on_host(".")) / wanted.source / "")
                           .lexically_normal()
                           .parent_path();
        break;
      case MountPlan::Type::kVolume:
        mount.kind =
            wanted.source.empty() && !wanted.begins_empty ? Kind::kVolume : Kind::kCopiedVolume;
        break;
      case MountPlan::Type::kTmpfs:
        mount.kind = Kind::kTmpfs;
        mount.made_up.mode = S_IFDIR | wanted.mode.value_or(01777);
        mount.capacity_bytes = wanted.size;
        mount.is_noexec = machine_.plan().container && !wanted.allows_programs;
        break;
      case MountPlan::Type::kText:
        mount.kind = Kind::kText;
        mount.made_up.mode = S_IFREG | wanted.mode.value_or(0444);
        break;
    }
    const std::string path = root_->mount(target, std::move(mount));
    if (wanted.type == MountPlan::Type::kVolume) root_->disk_folders.insert(path);
  }

  void add_disk_folder(const std::string& path) {
    const std::filesystem::path start =
        root_->start_directory.empty() ? guest_.files->shown(on_host(".")) : root_->start_directory;
    const std::string folder = root_->canonical(start / path);
    if (root_->mounts().contains(folder)) {
      if (root_->mounts().at(folder).kind != guest::Mount::Kind::kTmpfs)
        root_->disk_folders.insert(folder);
    } else if (image_ != nullptr) {
      add_mount(folder, {.type = MountPlan::Type::kVolume});
    } else {
      root_->disk_folders.insert(
          root_->add_folder(folder, {S_IFDIR | S_IRWXU, std::nullopt, std::nullopt}));
    }
  }

  // /data lies on the disk even without a volume. Only a container's image may lack it.
  void add_data_folder() {
    if (!machine_.plan().container || !machine_.role().file().empty())
      root_->add_folder(guest::kDataDirectory, {S_IFDIR | S_IRWXU, std::nullopt, std::nullopt});
    if (!files_.is_read_only && !root_->mounts().contains(guest::kDataDirectory) &&
        S_ISDIR(root_->find(guest::kDataDirectory).mode))
      root_->disk_folders.insert(guest::kDataDirectory);
  }

  const Machine& machine_;
  const FilesPlan& files_;
  const container::Image* image_;
  const guest::GuestOptions& guest_;
  std::shared_ptr<guest::RootFiles> root_;
};

[[noreturn]] void fail_to_mount(const guest::CallError& error) {
  throw ChildFailure(std::string("cannot have its mounts: ") + std::strerror(error.number));
}

}  // namespace

std::shared_ptr<guest::RootFiles> lay_out_files(const Machine& machine,
                                                const container::Image* image,
                                                const guest::GuestOptions& guest) {
  if (image == nullptr && machine.plan().files.is_empty() && !machine.plan().container)
    return nullptr;
  const ChildDoor door;
  try {
    return FileLayout(machine, image, guest).make();
  } catch (const guest::CallError& error) {
    fail_to_mount(error);
  }
}

bool has_plain_data_folder(const Machine& machine) {
  const RolePlan& role = machine.plan();
  if (role.data_command) return true;
  const auto is_in_data = [](const std::string& target) {
    return guest::is_within(target, guest::kDataDirectory);
  };
  return !role.image &&
         std::ranges::none_of(role.files.mounts, is_in_data, &MountPlans::value_type::first) &&
         std::ranges::none_of(role.files.copies, is_in_data, &CopyPlan::target);
}

void renew_mounts(const Machine& machine, const guest::GuestOptions& guest) {
  guest::FileTree& files = *guest.files;
  const guest::RootFiles* const root = files.root_files();
  if (root == nullptr) return;
  const ChildDoor door;
  try {
    for (const auto& [target, wanted] : mounts_of(machine, guest)) {
      guest::Location top{.path = root->canonical(target)};
      const auto mount = root->mounts().find(top.path);
      if (mount == root->mounts().end()) continue;  // a link
      if (mount->second.kind == guest::Mount::Kind::kTmpfs) files.empty_mount(top.path);
      if (mount->second.kind != guest::Mount::Kind::kText) continue;
      const guest::PackedFile& file = mount->second.made_up;
      files.create(top, file.mode, {.user = file.user, .group = file.group});
      guest::HostCopy(top.inode->content).write(0, revealed(wanted.content));
    }
  } catch (const guest::CallError& error) {
    fail_to_mount(error);
  }
}

}  // namespace seedbed::programs
