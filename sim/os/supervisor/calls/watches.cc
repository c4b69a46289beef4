// The system calls of inotify(7).
#include "sim/os/supervisor/calls/paths.h"
#include "sim/os/supervisor/calls/table.h"
#include "sim/os/supervisor/files/inotify.h"
#include "sim/os/supervisor/files/permissions.h"

namespace seedbed::guest {
namespace {

Inotify& inotify_of(const Call& call) {
  auto* const inotify = dynamic_cast<Inotify*>(call.description(call.integer(0)).get());
  if (inotify == nullptr) throw CallError{EINVAL};
  return *inotify;
}

Outcome sys_inotify_init1(const Call& call) {
  const int flags = call.flags(0, IN_CLOEXEC | IN_NONBLOCK);
  const auto inotify = std::make_shared<Inotify>();
  for (FileTree* const files : {&call.files(), call.files().common_disk()}) {
    if (files == nullptr) continue;
    std::erase_if(files->watchers, [](const auto& watcher) { return watcher.expired(); });
    files->watchers.push_back(inotify);
  }
  return call.install(inotify, flags);
}

Outcome sys_inotify_add_watch(const Call& call) {
  constexpr uint32_t kUnusedBits = 0x08ff1000;
  const auto mask = static_cast<uint32_t>(call.flags(2, ~kUnusedBits));
  if (mask == 0) return -EINVAL;
  Inotify& inotify = inotify_of(call);
  const Location file = locate_existing(call, AT_FDCWD, call[1],
                                        (mask & IN_DONT_FOLLOW) != 0 ? Follow::kNo : Follow::kYes);
  if ((mask & IN_ONLYDIR) != 0 && !S_ISDIR(file.mode)) return -ENOTDIR;
  require_access(call, file, R_OK);
  // The watch would miss the changes of other nodes.
  if (call.files().is_shared(file.path)) return call.unsupported("in a shared path", ENOSPC);
  call.files().note_use(file.path, PathUse::kList);
  return inotify.add_watch(file.id(), mask);
}

Outcome sys_inotify_rm_watch(const Call& call) {
  return inotify_of(call).remove_watch(call.integer(1));
}

}  // namespace

Family watch_calls() {
  return {{"inotify_init1", sys_inotify_init1},
          {"inotify_init", [](const Call& call) { return sys_inotify_init1(call.with(0)); }},
          {"inotify_add_watch", sys_inotify_add_watch},
          {"inotify_rm_watch", sys_inotify_rm_watch}};
}

}  // namespace seedbed::guest
