// Users, groups and capabilities: credentials(7). Linux keeps them for each thread, and the C
// library repeats a change in all threads. Here the threads of a process share them.
#include <algorithm>

#include "sim/os/supervisor/calls/processes.h"

namespace seedbed::guest {
namespace {

constexpr uint32_t kUnchangedId = ~uint32_t{0};
constexpr int kMaxGroups = 65536;

enum class IdKind { kUser, kGroup };

// The calls that exist both for users and for groups.
template <IdKind kKind>
class IdCalls {
 public:
  static Outcome get_real(const Call& call) { return ids_of(call).real; }
  static Outcome get_effective(const Call& call) { return ids_of(call).effective; }
  static Outcome get_all(const Call& call) {
    call.write(call[0], ids_of(call).real);
    call.write(call[1], ids_of(call).effective);
    call.write(call[2], ids_of(call).saved);
    return 0;
  }

  static Outcome set(const Call& call) {
    const auto id = static_cast<uint32_t>(call[0]);
    if (id == kUnchangedId) return -EINVAL;
    if (is_privileged(call)) return change(call, {id, id, id});
    const Ids old = ids_of(call);
    return id == old.real || id == old.saved ? change(call, {old.real, id, old.saved}) : -EPERM;
  }

  static Outcome set_real_and_effective(const Call& call) {
    const Ids old = ids_of(call);
    Ids ids{id_or(call[0], old.real), id_or(call[1], old.effective), old.saved};
    if (ids.real != old.real && ids.real != old.effective && !is_privileged(call)) return -EPERM;
    if (call.integer(0) != -1 || id_or(call[1], old.real) != old.real) ids.saved = ids.effective;
    return change(call, ids);
  }

  static Outcome set_all(const Call& call) {
    const Ids old = ids_of(call);
    return change(
        call, {id_or(call[0], old.real), id_or(call[1], old.effective), id_or(call[2], old.saved)});
  }

  // The id for files is always the effective one. The call has no way to fail.
  static Outcome set_for_files(const Call& call) {
    const uint32_t effective = ids_of(call).effective;
    const uint32_t id = id_or(call[0], effective);
    if (id != effective && may_take(call, id)) call.unsupported("not the effective id");
    return effective;
  }

 private:
  using Ids = Credentials::Ids;

  static Ids& ids_of(const Call& call) {
    return kKind == IdKind::kUser ? call.process.credentials.user : call.process.credentials.group;
  }
  static uint32_t id_or(uint64_t argument, uint32_t unchanged) {
    const auto id = static_cast<uint32_t>(argument);
    return id == kUnchangedId ? unchanged : id;
  }
  static bool is_privileged(const Call& call) {
    return call.process.capabilities.has(kKind == IdKind::kUser ? CAP_SETUID : CAP_SETGID);
  }
  static bool may_take(const Call& call, uint32_t id) {
    const Ids& own = ids_of(call);
    return id == own.real || id == own.effective || id == own.saved || is_privileged(call);
  }

  static int64_t change(const Call& call, const Ids& wanted) {
    for (const uint32_t id : {wanted.real, wanted.effective, wanted.saved}) {
      if (!may_take(call, id)) return -EPERM;
    }
    Ids& ids = ids_of(call);
    if (kKind == IdKind::kUser) call.process.capabilities.follow_change_of_user(ids, wanted);
    if (wanted.effective != ids.effective) {
      call.process.parent_death_signal = 0;
      call.process.is_dumpable = false;
    }
    ids = wanted;
    return 0;
  }
};

Outcome sys_getgroups(const Call& call) {
  const std::vector<uint32_t>& groups = call.process.credentials.groups;
  if (call.integer(0) != 0) {
    if (call.integer(0) < std::ssize(groups)) return -EINVAL;
    call.write_array(call[1], groups);
  }
  return std::ssize(groups);
}

Outcome sys_setgroups(const Call& call) {
  if (!call.process.capabilities.has(CAP_SETGID)) return -EPERM;
  if (call.integer(0) < 0 || call.integer(0) > kMaxGroups) return -EINVAL;
  std::vector<uint32_t>& groups = call.process.credentials.groups;
  groups = call.read_array<uint32_t>(call[1], call.integer(0));
  std::sort(groups.begin(), groups.end());
  return 0;
}

// The number of 32-bit words in a set. For an unknown version it is 0, and the caller is told ours.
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
  const int id = call.read<__user_cap_header_struct>(call[0]).pid;
  if (words.empty() || id < 0) return -EINVAL;
  const Capabilities& sets = named_process(call, id).capabilities;
  for (size_t i = 0; i < words.size(); ++i) {
    const auto part = [&](uint64_t set) { return static_cast<uint32_t>(set >> (32 * i)); };
    words[i] = {part(sets.effective), part(sets.permitted), part(sets.inheritable)};
  }
  call.write_array(call[1], words);
  return 0;
}

Outcome sys_capset(const Call& call) {
  auto words = call.read_array<__user_cap_data_struct>(call[1], capability_words(call));
  if (words.empty()) return -EINVAL;
  words.resize(2);
  const int id = call.read<__user_cap_header_struct>(call[0]).pid;
  if (id != 0 && id != call.thread.id) return -EPERM;
  const auto join = [](uint64_t low, uint64_t high) {
    return (low | high << 32) & Capabilities::kAll;
  };
  const Capabilities& old = call.process.capabilities;
  Capabilities sets = old;
  sets.effective = join(words[0].effective, words[1].effective);
  sets.permitted = join(words[0].permitted, words[1].permitted);
  sets.inheritable = join(words[0].inheritable, words[1].inheritable);
  sets.ambient &= sets.permitted & sets.inheritable;
  const uint64_t addable = old.has(CAP_SETPCAP) ? old.bounding : old.bounding & old.permitted;
  if ((sets.permitted & ~old.permitted) != 0 || (sets.effective & ~sets.permitted) != 0 ||
      (sets.inheritable & ~(old.inheritable | addable)) != 0)
    return -EPERM;
  call.process.capabilities = sets;
  return 0;
}

}  // namespace

Family user_calls() {
  using Users = IdCalls<IdKind::kUser>;
  using Groups = IdCalls<IdKind::kGroup>;
  return {{"getuid", Users::get_real},
          {"getgid", Groups::get_real},
          {"geteuid", Users::get_effective},
          {"getegid", Groups::get_effective},
          {"getresuid", Users::get_all},
          {"getresgid", Groups::get_all},
          {"setuid", Users::set},
          {"setgid", Groups::set},
          {"setreuid", Users::set_real_and_effective},
          {"setregid", Groups::set_real_and_effective},
          {"setresuid", Users::set_all},
          {"setresgid", Groups::set_all},
          {"setfsuid", Users::set_for_files},
          {"setfsgid", Groups::set_for_files},
          {"getgroups", sys_getgroups},
          {"setgroups", sys_setgroups},
          {"capget", sys_capget},
          {"capset", sys_capset}};
}

}  // namespace seedbed::guest
