#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {

FileOwner owner_of(const Call& call, const Location& file) {
  const Credentials& start = call.kernel.options.credentials;
  const Inode* const inode = file.inode.get();
  return {(inode == nullptr ? file.user : inode->attributes.user).value_or(start.user.real),
          (inode == nullptr ? file.group : inode->attributes.group).value_or(start.group.real)};
}

void set_owner(const Call& call, FileOwner owner, Attributes& attributes) {
  if (call.files().common_disk() != nullptr) {  // the other nodes may start with other users
    attributes.user = owner.user;
    attributes.group = owner.group;
    return;
  }
  const Credentials& start = call.kernel.options.credentials;
  attributes.user = owner.user == start.user.real ? std::nullopt : std::optional(owner.user);
  attributes.group = owner.group == start.group.real ? std::nullopt : std::optional(owner.group);
}

bool acts_as_owner(const Call& call, const Location& file) {
  const Credentials& who = call.process.credentials;
  return who.is_root() || who.user.effective == owner_of(call, file).user;
}

bool may_access(const Call& call, const Credentials& who, const Location& file, int wanted) {
  constexpr mode_t kExecutable = S_IXUSR | S_IXGRP | S_IXOTH;
  if ((wanted & X_OK) != 0 && S_ISREG(file.mode) && call.files().is_noexec(file.path)) return false;
  const FileOwner owner = owner_of(call, file);
  const bool is_owner = who.user.effective == owner.user;
  const bool has_host_mode = file.inode == nullptr
                                 ? !file.is_virtual && !file.name_on_host().empty()
                                 : file.inode->attributes.has_host_mode;
  if (who.is_root() || (has_host_mode && (is_owner || (wanted & W_OK) == 0)))
    return (wanted & X_OK) == 0 || S_ISDIR(file.mode) || (file.mode & kExecutable) != 0;
  const int shift = is_owner ? 6 : who.is_in_group(owner.group) ? 3 : 0;
  return (wanted & ~(file.mode >> shift)) == 0;
}

void require_writable_mount(const Call& call, const Location& file) {
  const bool is_stored = S_ISREG(file.mode) || S_ISDIR(file.mode) || S_ISLNK(file.mode);
  if (is_stored && !file.is_unlinked() && call.files().is_read_only(file.path))
    throw CallError{EROFS};
}

void require_access(const Call& call, const Location& file, int wanted) {
  if ((wanted & W_OK) != 0) require_writable_mount(call, file);
  if (!may_access(call, call.process.credentials, file, wanted)) throw CallError{EACCES};
}

void require_change_of_name(const Call& call, const Location& file) {
  if (file.is_virtual) throw CallError{EACCES};
  const Location directory = call.files().parent_of(file);
  require_access(call, directory, W_OK | X_OK);
  if (file.exists() && (directory.mode & S_ISVTX) != 0 && !acts_as_owner(call, file) &&
      !acts_as_owner(call, directory))
    throw CallError{EPERM};
}

NewFile new_file_in(const Call& call, const Location& directory, mode_t mode) {
  const Duration now = call.kernel.now(ClockKind::kWall);
  NewFile file{.mode = S_ISLNK(mode) ? mode : mode & ~call.process.umask,
               .attributes = {.accessed = now, .modified = now, .changed = now}};
  const Credentials& who = call.process.credentials;
  FileOwner owner{who.user.effective, who.group.effective};
  if ((directory.mode & S_ISGID) != 0) {
    owner.group = owner_of(call, directory).group;
    if (S_ISDIR(mode)) file.mode |= S_ISGID;
  }
  set_owner(call, owner, file.attributes);
  return file;
}

mode_t without_set_id(mode_t mode) {
  return mode & ~(S_ISUID | ((mode & S_IXGRP) != 0 ? S_ISGID : 0));
}

}  // namespace seedbed::guest
