// The users, groups and capabilities of a process. The C library repeats each change in every
// thread, so a call that changes nothing must succeed.
#include <linux/capability.h>
#include <linux/limits.h>

#include <algorithm>
#include <array>

#include "sim/guest/calls/table.h"

namespace seedbed::guest {
namespace {

using Ids = Credentials::Ids;
using IdKind = Ids Credentials::*;

constexpr IdKind kUserIds = &Credentials::user;
constexpr IdKind kGroupIds = &Credentials::group;

bool has_id(const Ids& ids, uint32_t id) {
  return id == ids.real || id == ids.effective || id == ids.saved;
}

bool may_take_any_id(const Call& call, IdKind kind) {
  return (call.process.capabilities.effective >> (kind == kUserIds ? CAP_SETUID : CAP_SETGID) &
          1) != 0;
}

// The argument -1 keeps the `old` id.
uint32_t id_argument(const Call& call, size_t argument, uint32_t old) {
  return call.integer(argument) == -1 ? old : static_cast<uint32_t>(call[argument]);
}

int64_t change_ids(const Call& call, IdKind kind, const Ids& wanted) {
  Ids& ids = call.process.credentials.*kind;
  const bool has_all =
      has_id(ids, wanted.real) && has_id(ids, wanted.effective) && has_id(ids, wanted.saved);
  if (!has_all && !may_take_any_id(call, kind)) return -EPERM;
  if (kind == kUserIds) {  // capabilities(7), "Effect of user ID changes on capabilities"
    Capabilities& sets = call.process.capabilities;
    if (has_id(ids, 0) && !has_id(wanted, 0) && !sets.outlast_root)
      sets.permitted = sets.effective = 0;
    if ((ids.effective == 0) != (wanted.effective == 0))
      sets.effective = wanted.effective == 0 ? sets.permitted : 0;
  }
  ids = wanted;
  return 0;
}

template <IdKind kKind>
Outcome set_three_ids(const Call& call) {
  const Ids old = call.process.credentials.*kKind;
  return change_ids(call, kKind,
                    {id_argument(call, 0, old.real), id_argument(call, 1, old.effective),
                     id_argument(call, 2, old.saved)});
}

template <IdKind kKind>
Outcome set_two_ids(const Call& call) {
  const Ids old = call.process.credentials.*kKind;
  Ids wanted{id_argument(call, 0, old.real), id_argument(call, 1, old.effective), old.saved};
  if (call.integer(0) != -1 || id_argument(call, 1, old.real) != old.real)
    wanted.saved = wanted.effective;
  return change_ids(call, kKind, wanted);
}

template <IdKind kKind>
Outcome set_one_id(const Call& call) {
  if (call.integer(0) == -1) return -EINVAL;
  const int others = may_take_any_id(call, kKind) ? call.integer(0) : -1;
  return set_three_ids<kKind>(call.with(others, call[0], others));
}

template <IdKind kKind>
Outcome get_three_ids(const Call& call) {
  const Ids& ids = call.process.credentials.*kKind;
  call.write(call[0], ids.real);
  call.write(call[1], ids.effective);
  call.write(call[2], ids.saved);
  return 0;
}

Outcome sys_getgroups(const Call& call) {
  const std::vector<uint32_t>& groups = call.process.credentials.groups;
  if (call.integer(0) != 0) {
    if (call.integer(0) < std::ssize(groups)) return -EINVAL;
    call.write_array(call[1], groups);
  }
  return std::ssize(groups);
}

Outcome sys_setgroups(const Call& call) {
  if (!may_take_any_id(call, kGroupIds)) return -EPERM;
  if (static_cast<uint32_t>(call[0]) > NGROUPS_MAX) return -EINVAL;
  std::vector<uint32_t>& groups = call.process.credentials.groups;
  groups = call.read_array<uint32_t>(call[1], call.integer(0));
  std::sort(groups.begin(), groups.end());
  return 0;
}

// The number of 32-bit words in each set. For an unknown version it is 0, and the caller is told
// ours.
size_t capability_words(const Call& call) {
  const auto version = call.read<uint32_t>(call[0]);
  if (version == _LINUX_CAPABILITY_VERSION_1) return 1;
  if (version == _LINUX_CAPABILITY_VERSION_2 || version == _LINUX_CAPABILITY_VERSION_3) return 2;
  call.write(call[0], uint32_t{_LINUX_CAPABILITY_VERSION_3});
  return 0;
}

Outcome sys_capget(const Call& call) {
  std::vector<__user_cap_data_struct> words(capability_words(call));
  if (call[1] == 0) return 0;
  const Capabilities& sets =
      call.named_thread(call.read<__user_cap_header_struct>(call[0]).pid).process.capabilities;
  for (size_t i = 0; i < words.size(); ++i)
    words[i] = {static_cast<uint32_t>(sets.effective >> 32 * i),
                static_cast<uint32_t>(sets.permitted >> 32 * i)};
  call.write_array(call[1], words);
  return words.empty() ? -EINVAL : 0;
}

Outcome sys_capset(const Call& call) {
  auto words = call.read_array<__user_cap_data_struct>(call[1], capability_words(call));
  if (words.empty()) return -EINVAL;
  words.resize(2);
  const uint64_t permitted =
      (uint64_t{words[1].permitted} << 32 | words[0].permitted) & Capabilities::kAll;
  const uint64_t effective =
      (uint64_t{words[1].effective} << 32 | words[0].effective) & Capabilities::kAll;
  Capabilities& sets = call.process.capabilities;
  if ((permitted & ~sets.permitted) != 0 || (effective & ~permitted) != 0) return -EPERM;
  sets.permitted = permitted;
  sets.effective = effective;
  return 0;
}

// Linux refuses these calls to an ordinary user, and the supervisor also to root.
Outcome administer_machine(const Call& call) {
  return call.process.credentials.is_root() ? call.unsupported("", EPERM) : -EPERM;
}

}  // namespace

Family user_calls() {
  return {
      {"getuid", [](const Call& c) -> Outcome { return c.process.credentials.user.real; }},
      {"geteuid", [](const Call& c) -> Outcome { return c.process.credentials.user.effective; }},
      {"getgid", [](const Call& c) -> Outcome { return c.process.credentials.group.real; }},
      {"getegid", [](const Call& c) -> Outcome { return c.process.credentials.group.effective; }},
      {"getresuid", get_three_ids<kUserIds>},
      {"getresgid", get_three_ids<kGroupIds>},
      {"setresuid", set_three_ids<kUserIds>},
      {"setresgid", set_three_ids<kGroupIds>},
      {"setreuid", set_two_ids<kUserIds>},
      {"setregid", set_two_ids<kGroupIds>},
      {"setuid", set_one_id<kUserIds>},
      {"setgid", set_one_id<kGroupIds>},
      {"getgroups", sys_getgroups},
      {"setgroups", sys_setgroups},
      {"capget", sys_capget},
      {"capset", sys_capset},
      {"clock_settime", administer_machine},
      {"settimeofday", administer_machine},
      {"sethostname", administer_machine},
      {"chroot", administer_machine}};
}

}  // namespace seedbed::guest
