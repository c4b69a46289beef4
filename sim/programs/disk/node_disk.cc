#include "sim/programs/disk/node_disk.h"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <set>
#include <utility>

#include "sim/core/guard.h"
#include "sim/os/process/child.h"
#include "sim/os/process/host/host_view.h"
#include "sim/os/supervisor/call.h"
#include "sim/os/supervisor/data/data_directory.h"
#include "sim/os/supervisor/file_tree.h"
#include "sim/os/supervisor/root/host_entries.h"
#include "sim/os/supervisor/root/root_files.h"
#include "sim/programs/disk/file_system.h"
#include "sim/programs/disk/image.h"
#include "sim/programs/disk/mounted_disk.h"
#include "sim/programs/disk/shared_machine.h"

namespace seedbed::programs {
namespace {

FileSystemOptions file_system_options(const NodeDiskOptions& wanted,
                                      const guest::GuestOptions& node) {
  FileSystemOptions options{.type = wanted.file_system,
                            .file_sync_saves_name = wanted.file_sync_saves_name,
                            .torn_sectors = wanted.torn_sectors,
                            .evict_percent = wanted.evict_percent};
  if (wanted.capacity_bytes) options.capacity_bytes = *wanted.capacity_bytes;
  if (wanted.machine != nullptr || !wanted.has_plain_data_folder) {
    options.image = std::make_shared<guest::DataImage>();
  } else if (wanted.image) {
    options.image = image_made_by(*wanted.image, node);
  }
  return options;
}

// The end of `path` need not exist.
std::string weakly_canonical_on_host(const std::filesystem::path& path) {
  if (std::optional<std::string> found = host_view().canonical(path)) return std::move(*found);
  if (!path.has_relative_path()) return path;
  return (weakly_canonical_on_host(path.parent_path()) / path.filename()).lexically_normal();
}

// `paths` are relative to `start`. Throws ChildFailure.
std::set<std::string> canonical_folders(const std::vector<std::string>& paths,
                                        const std::string& start, const guest::FileTree& files) {
  const ChildDoor door;
  std::set<std::string> folders;
  for (const std::string& path : paths) {
    std::error_code error;
    const auto absolute = std::filesystem::current_path(error) / start / path;
    std::string folder = files.shown(weakly_canonical_on_host(absolute));
    while (folder.ends_with('/')) folder.pop_back();
    if (error || !may_lie_on_disk(folder))
      throw ChildFailure("cannot have " + absolute.string() + " on its disk");
    folders.insert(std::move(folder));
  }
  return folders;
}

std::set<std::string> folders_of_container(const guest::RootFiles& root) {
  for (const std::string& folder : root.disk_folders) {
    if (!may_lie_on_disk(folder)) throw ChildFailure("cannot have " + folder + " on its disk");
  }
  return root.disk_folders;
}

// If `folder` is mounted within another folder of the disk, that one gets an empty folder for it,
// which the other nodes see.
void add_mount_point(const guest::GuestOptions& node, const std::string& folder) {
  const std::string parent = guest::directory_of(folder);
  const std::string outer = node.files->path_on_disk(parent);
  if (outer.empty()) return;
  node.data->attach(*node.files, {parent});
  const std::string place = outer + folder.substr(parent.size());
  if (!node.files->common_disk()->own_file_at(place).exists() &&
      !node.data->storage().adopted_paths().contains(place))
    node.data->add_initial_file(place, guest::CachedFile{.mode = S_IFDIR | 0755});
}

// Copies what the image has below `folder` to `place` on the disk. Returns false if that is
// nothing.
bool copy_built_files(const guest::GuestOptions& node, const std::string& folder,
                      const std::string& place) {
  const guest::RootFiles& root = *node.files->root_files();
  std::map<std::string, mode_t> listing;
  root.list_built(folder, listing);
  for (const auto& [name, type] : listing) {
    guest::Location file = root.find_built(guest::path_in(folder, name));
    if (!file.exists()) file = root.find(file.path);  // a folder that only leads to a copy
    guest::note_use_of_content(file, node.log.get());
    if (!node.files->common_disk()
             ->own_file_at(guest::path_in(place, name))
             .exists())  // a mount point
      node.data->add_initial_file(guest::path_in(place, name), file);
    if (S_ISDIR(file.mode)) copy_built_files(node, file.path, guest::path_in(place, name));
  }
  return !listing.empty();
}

}  // namespace

bool may_lie_on_disk(const std::string& folder) {
  return !folder.empty() && folder != "/" && folder != "/dev" &&
         !guest::is_within(folder, "/proc") && !guest::is_within(folder, "/sys");
}

NodeDisk::NodeDisk(Env& env, NodeDiskOptions wanted, std::function<void()> wake)
    : env_(env), wanted_(std::move(wanted)), wake_(std::move(wake)) {}

NodeDisk::~NodeDisk() {
  if (mounted_ == nullptr) return;
  mounted_->wakers.erase(env_.self());
  wake_neighbours();  // its locks and sockets are gone
}

void NodeDisk::fill_in(guest::GuestOptions& options) {
  if (!DiskVolume::fits(env_.disk()))
    throw ChildFailure("needs a simulated disk of its own, so it cannot be a component");
  guest::FileTree& files = *options.files;
  const std::set<std::string> folders =
      files.root_files() != nullptr
          ? folders_of_container(*files.root_files())
          : canonical_folders(wanted_.folders, options.command.directory, files);
  choose_places(files, folders);
  mount(options);
  mounted_->wakers[env_.self()] = wake_;
  options.data = mounted_->data;
  try {
    if (wanted_.machine != nullptr) fill_new_folders(options);
  } catch (const guest::CallError& error) {
    const ChildDoor door;
    throw ChildFailure(std::string("cannot fill its volume: ") + std::strerror(error.number));
  }
  options.data->attach(files, folders);
  stores_collected_ = env_.now();
}

void NodeDisk::choose_places(guest::FileTree& files, std::set<std::string> folders) {
  const ChildDoor door;
  SharedMachine* const machine = wanted_.machine;
  std::map<std::string, std::string> volumes;  // their names, by folder
  for (const auto& [target, volume] : wanted_.shared_volumes)
    volumes[files.root_files()->canonical(target)] = volume.name;
  if (wanted_.has_plain_data_folder) folders.insert(guest::kDataDirectory);
  guest::FileTree::DiskFolders places;
  files.set_disk_folders({}, nullptr);
  for (const std::string& folder : folders) {  // each comes before those below it
    if (machine != nullptr) {
      places[folder] = machine->place_of(env_.self(), folder, volumes[folder]);
    } else if (!files.is_on_disk(folder)) {
      places[folder] = folder;
    }
    files.set_disk_folders(places, machine == nullptr ? nullptr : machine->names);
  }
}

void NodeDisk::mount(const guest::GuestOptions& options) {
  SharedMachine* const machine = wanted_.machine;
  if (machine != nullptr) {
    machine->add(env_);
    options.network->sockets_on_disk = machine->sockets;
    mounted_ = machine->disk.lock();
    if (mounted_ != nullptr) return;
  }
  const NodeId owner = machine == nullptr ? env_.self() : machine->owner();
  DiskVolume* volume = DiskVolume::mounted_on(env_.disk());
  if (volume == nullptr) {
    volume = &DiskVolume::mount(
        std::make_unique<FileSystem>(env_.disk(), owner, file_system_options(wanted_, options)));
  }
  mounted_ = std::make_shared<MountedDisk>(dynamic_cast<FileSystem&>(*volume),
                                           machine == nullptr ? options.files : machine->names,
                                           env_.scheduler(), owner);
  if (machine != nullptr) machine->disk = mounted_;
}

// As in Docker, an empty volume gets the owner, the mode and the files that an image has there.
void NodeDisk::fill_new_folders(const guest::GuestOptions& options) {
  const ChildDoor door;
  const guest::FileTree& files = *options.files;
  if (wanted_.has_plain_data_folder && !files.own_file_at(guest::kDataDirectory).exists()) {
    const guest::DataImage empty{{guest::kDataDirectory, {.mode = S_IFDIR | S_IRWXU}}};
    const auto made = wanted_.image ? image_made_by(*wanted_.image, options) : nullptr;
    for (const auto& [path, file] : made != nullptr ? *made : empty)
      options.data->add_initial_file(files.path_on_disk(path), file);
  }
  for (const auto& [target, volume] : wanted_.shared_volumes) {
    const std::string folder = files.root_files()->canonical(target);
    const std::string place = files.path_on_disk(folder);
    if (!files.own_file_at(folder).exists()) {
      options.data->add_initial_file(place, files.root_files()->find(folder));
      mounted_->new_volumes.insert(place);
    }
    if (volume.begins_empty || !mounted_->new_volumes.contains(place)) continue;
    if (const guest::Location built = files.root_files()->find_built(folder); S_ISDIR(built.mode)) {
      const std::shared_ptr<guest::Inode> top = files.own_file_at(folder).inode;
      top->cached->mode = top->mode = built.mode;
      top->cached->attributes = top->attributes = attributes_on_host(built);
    }
    if (copy_built_files(options, folder, place)) mounted_->new_volumes.erase(place);
  }
  for (const auto& [folder, place] : files.disk_folders()) add_mount_point(options, folder);
}

void NodeDisk::flush() {
  // Background write-back also covers pages that were changed through a mapping.
  if (env_.now() - stores_collected_ >= FileSystem::kWriteBackPeriod) {
    stores_collected_ = env_.now();
    mounted_->data->collect_stores();
  }
  mounted_->flush();
}

bool NodeDisk::changes_without_flush() const { return mounted_->data->allows_stores(); }

void NodeDisk::wake_neighbours() { mounted_->wake_all_but(env_.self()); }

}  // namespace seedbed::programs
