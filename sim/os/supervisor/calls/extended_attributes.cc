// xattr(7). Only the namespace "user" can be written, and the host's files have no attributes.
#include <linux/limits.h>
#include <sys/xattr.h>

#include "sim/os/supervisor/calls/attributes.h"
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {
namespace {

// Reads the name in argument 1, and checks the `access` that the call needs.
std::string attribute_name(const Call& call, const Location& file, int access) {
  std::string name = call.read_string(call[1]);
  if (name.empty() || name.size() > XATTR_NAME_MAX) throw CallError{ERANGE};
  // As on a file system without access control lists, for which programs are prepared.
  if (name.starts_with("system.") || file.is_virtual) throw CallError{EOPNOTSUPP};
  if (name.starts_with("security.") || name.starts_with("trusted.")) {
    if (access == W_OK) call.refuse(name, EOPNOTSUPP);
    throw CallError{ENODATA};
  }
  if (!name.starts_with("user.")) throw CallError{EOPNOTSUPP};
  if (!S_ISREG(file.mode) && !S_ISDIR(file.mode)) throw CallError{access == W_OK ? EPERM : ENODATA};
  require_access(call, file, access);
  return name;
}

// A `room` of 0 asks for the size.
int64_t return_attribute_bytes(const Call& call, const std::string& bytes, Address into,
                               size_t room) {
  if (room > 0 && room < bytes.size()) return -ERANGE;
  if (room > 0) call.write_bytes(into, bytes);
  return std::ssize(bytes);
}

int64_t get_attribute(const Call& call, const Location& file, Attributes& attributes) {
  const auto found = attributes.extended.find(attribute_name(call, file, R_OK));
  if (found == attributes.extended.end()) return -ENODATA;
  return return_attribute_bytes(call, found->second, call[2], call[3]);
}

int64_t list_attributes(const Call& call, const Location& /*file*/, Attributes& attributes) {
  std::string names;
  for (const auto& [name, value] : attributes.extended) names += name + '\0';
  return return_attribute_bytes(call, names, call[1], call[2]);
}

int64_t set_attribute(const Call& call, const Location& file, Attributes& attributes) {
  const int flags = call.flags(4, XATTR_CREATE | XATTR_REPLACE);
  if (call[3] > XATTR_SIZE_MAX) return -E2BIG;
  const auto [entry, is_new] = attributes.extended.try_emplace(attribute_name(call, file, W_OK));
  if ((flags & (is_new ? XATTR_REPLACE : XATTR_CREATE)) != 0) return is_new ? -ENODATA : -EEXIST;
  const std::vector<char> value = call.read_array<char>(call[2], call[3]);
  entry->second.assign(value.begin(), value.end());
  size_t total = 0;
  for (const auto& [name, bytes] : attributes.extended) total += name.size() + bytes.size();
  return total > XATTR_SIZE_MAX + XATTR_LIST_MAX
             ? -ENOSPC
             : store_attributes(call, file, file.mode, attributes);
}

int64_t remove_attribute(const Call& call, const Location& file, Attributes& attributes) {
  if (attributes.extended.erase(attribute_name(call, file, W_OK)) == 0) return -ENODATA;
  return store_attributes(call, file, file.mode, attributes);
}

// Each call has three variants, whose first argument is a path, that of a link, or a descriptor.
template <auto kAction, int kFlags>
Outcome on_attributes(const Call& call) {
  if (kFlags == AT_EMPTY_PATH) call.description(call.integer(0));
  const Location file = locate_with_flags(
      kFlags == AT_EMPTY_PATH ? call.with(call[0]) : call.with(AT_FDCWD, call[0]), kFlags);
  Attributes attributes = file_system_of(file).attributes(file);
  return kAction(call, file, attributes);
}

}  // namespace

Family extended_attribute_calls() {
  return {{"getxattr", on_attributes<get_attribute, 0>},
          {"lgetxattr", on_attributes<get_attribute, AT_SYMLINK_NOFOLLOW>},
          {"fgetxattr", on_attributes<get_attribute, AT_EMPTY_PATH>},
          {"listxattr", on_attributes<list_attributes, 0>},
          {"llistxattr", on_attributes<list_attributes, AT_SYMLINK_NOFOLLOW>},
          {"flistxattr", on_attributes<list_attributes, AT_EMPTY_PATH>},
          {"setxattr", on_attributes<set_attribute, 0>},
          {"lsetxattr", on_attributes<set_attribute, AT_SYMLINK_NOFOLLOW>},
          {"fsetxattr", on_attributes<set_attribute, AT_EMPTY_PATH>},
          {"removexattr", on_attributes<remove_attribute, 0>},
          {"lremovexattr", on_attributes<remove_attribute, AT_SYMLINK_NOFOLLOW>},
          {"fremovexattr", on_attributes<remove_attribute, AT_EMPTY_PATH>}};
}

}  // namespace seedbed::guest
