// See Linux's Documentation/filesystems/overlayfs.rst and userspace-api/landlock.rst, and
// user_namespaces(7).
#include "sim/os/process/native/confinement.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <mntent.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "sim/os/process/host/project.h"
#include "sim/os/process/native/descriptor.h"

namespace seedbed {
namespace {

namespace fs = std::filesystem;

constexpr const char* kOpaqueAttribute = "user.overlay.opaque";

// The headers of the oldest system that builds a release lack Landlock.
constexpr int kCreateRuleset = 444;
constexpr int kAddRule = 445;
constexpr int kRestrictSelf = 446;
constexpr int kAskForVersion = 1;
constexpr int kRuleOfPathBeneath = 1;
constexpr uint64_t kWriteFile = 1 << 1;
constexpr uint64_t kChangeEntries = 0x3ff << 4;  // from REMOVE_DIR to REFER, of version 2
constexpr uint64_t kTruncate = 1 << 14;          // of version 3
struct [[gnu::packed]] PathBeneath {
  uint64_t allowed = 0;
  int32_t parent = -1;
};

int64_t version_of_landlock() { return syscall(kCreateRuleset, nullptr, 0, kAskForVersion); }

void write_setting(const char* path, const std::string& text) {
  const Descriptor file(open(path, O_WRONLY | O_CLOEXEC), path);
  require_success(write(file.get(), text.data(), text.size()), path);
}

// In a new user namespace, the user and the group keep their numbers.
void enter_mount_namespace() {
  if (unshare(CLONE_NEWNS) != 0) {
    const uid_t user = geteuid();
    const gid_t group = getegid();
    require_success(unshare(CLONE_NEWUSER | CLONE_NEWNS), "unshare");
    write_setting("/proc/self/setgroups", "deny");
    write_setting("/proc/self/uid_map", fmt::format("{0} {0} 1", user));
    write_setting("/proc/self/gid_map", fmt::format("{0} {0} 1", group));
  }
  require_success(mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr), "mount");
}

bool has_mount_below(const fs::path& folder) {
  const std::unique_ptr<FILE, int (*)(FILE*)> table(setmntent("/proc/self/mounts", "re"),
                                                    endmntent);
  require_success(table == nullptr ? -1 : 0, "/proc/self/mounts");
  while (const mntent* const one = getmntent(table.get())) {
    if (folder != one->mnt_dir && lies_in(one->mnt_dir, folder.native())) return true;
  }
  return false;
}

Descriptor open_path(const fs::path& path) {
  return {open(path.c_str(), O_PATH | O_CLOEXEC), path.string()};
}

// A mount whose folders are open already, because an earlier mount may cover their paths.
struct PlannedMount {
  const Overlay* overlay = nullptr;  // null: a bind mount of the first folder
  std::vector<Descriptor> folders = {};
  bool hides_mounts = false;
};

void mount_overlay(const fs::path& target, const PlannedMount& plan) {
  if (plan.hides_mounts)
    throw std::system_error(EBUSY, std::generic_category(), "a mount within " + target.string());
  // Without such attributes the mount succeeds, but no removed folder could be made again.
  const std::string upper = plan.folders[1].path();
  require_success(setxattr(upper.c_str(), "user.seedbed", "", 0, 0), "setxattr in TMPDIR");
  // `volatile` spares a sync of the whole file system at the end.
  const std::string options =
      fmt::format("lowerdir={},upperdir={},workdir={},userxattr,index=off,volatile",
                  plan.folders[0].path(), upper, plan.folders[2].path());
  require_success(mount("overlay", target.c_str(), "overlay", 0, options.c_str()), "mount");
}

}  // namespace

std::vector<fs::path> mount_overlays(const std::vector<Overlay>& overlays,
                                     const std::vector<fs::path>& real_folders) {
  enter_mount_namespace();
  std::map<fs::path, PlannedMount> plans;  // a folder comes before those below it
  for (const Overlay& overlay : overlays) {
    const auto [plan, is_new] = plans.try_emplace(overlay.folder);
    if (!is_new) continue;
    plan->second.overlay = &overlay;
    plan->second.hides_mounts = has_mount_below(overlay.folder);
    for (const fs::path& folder : {overlay.folder, overlay.upper, overlay.work})
      plan->second.folders.push_back(open_path(folder));
  }
  for (const fs::path& folder : real_folders) {
    if (!plans.contains(folder)) plans[folder].folders.push_back(open_path(folder));
  }
  std::vector<fs::path> mounted;
  for (const auto& [target, plan] : plans) {
    if (plan.overlay == nullptr) {
      require_success(
          mount(plan.folders[0].path().c_str(), target.c_str(), nullptr, MS_BIND | MS_REC, nullptr),
          "mount");
      continue;
    }
    try {
      mount_overlay(target, plan);
      mounted.push_back(target);
    } catch (const std::system_error&) {
      if (plan.overlay->is_required) throw;
    }
  }
  return mounted;
}

bool is_whiteout(const fs::path& upper) {
  struct stat status {};
  return lstat(upper.c_str(), &status) == 0 && S_ISCHR(status.st_mode) && status.st_rdev == 0;
}

bool is_opaque(const fs::path& upper) {
  char value = 0;
  return lgetxattr(upper.c_str(), kOpaqueAttribute, &value, 1) == 1 && value == 'y';
}

bool can_limit_writes() { return version_of_landlock() >= 2; }

void limit_writes_to(const std::vector<fs::path>& writable) {
  const uint64_t of_files = kWriteFile | (version_of_landlock() >= 3 ? kTruncate : 0);
  const uint64_t of_folders = of_files | kChangeEntries;
  const Descriptor rules(syscall(kCreateRuleset, &of_folders, sizeof(of_folders), 0), "Landlock");
  const auto allow = [&](const fs::path& path) {
    std::error_code ignored;
    const bool is_folder = is_directory(path, ignored);
    if (!is_folder && !is_regular_file(path, ignored)) return;
    const Descriptor file = open_path(path);
    const PathBeneath rule{.allowed = is_folder ? of_folders : of_files, .parent = file.get()};
    // A file that no path leads to, such as that of memfd_create(2), needs no rule.
    if (syscall(kAddRule, rules.get(), kRuleOfPathBeneath, &rule, 0) != 0 && errno != EBADFD)
      require_success(-1, "Landlock");
  };
  for (const fs::path& path : writable) allow(path);
  allow("/proc/self/fd/2");  // scripts open it as /dev/stderr
  require_success(prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0), "prctl");
  require_success(syscall(kRestrictSelf, rules.get(), 0), "Landlock");
}

}  // namespace seedbed
