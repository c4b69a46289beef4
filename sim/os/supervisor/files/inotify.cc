#include "sim/os/supervisor/files/inotify.h"

#include <poll.h>

#include <array>
#include <utility>

namespace seedbed::guest {
namespace {

constexpr size_t kMaxQueuedEvents = 16384;      // the default of max_queued_events
constexpr uint32_t kOnlyNewWatch = 0x10000000;  // IN_MASK_CREATE

std::string encode_event(int watch, const FileEvent& event) {
  constexpr size_t kHeaderBytes = sizeof(inotify_event);
  std::string name = event.name;
  if (!name.empty()) name.resize((name.size() / kHeaderBytes + 1) * kHeaderBytes);
  const std::array header{static_cast<uint32_t>(watch), event.mask, event.cookie,
                          static_cast<uint32_t>(name.size())};
  return std::string(reinterpret_cast<const char*>(header.data()), kHeaderBytes) + name;
}

bool is_watched(const FileTree& files) {
  return !(files.common_disk() == nullptr ? files : *files.common_disk()).watchers.empty();
}

void notify_watchers(const FileTree& files, FileId file, const FileEvent& event) {
  if (file.device == FileId::Device::kDisk && files.common_disk() != nullptr)
    return notify_watchers(*files.common_disk(), file, event);
  for (const std::weak_ptr<Inotify>& weak : files.watchers) {
    if (const auto watcher = weak.lock()) watcher->notify(file, event);
  }
}

}  // namespace

int64_t Inotify::add_watch(FileId file, uint32_t mask) {
  Watch& watch = watches_[file];
  if (watch.number != 0 && (mask & kOnlyNewWatch) != 0) return -EEXIST;
  if (watch.number == 0) watch.number = ++watches_made_;
  watch.mask = mask | ((mask & IN_MASK_ADD) != 0 ? watch.mask : 0);
  return watch.number;
}

int64_t Inotify::remove_watch(int number) {
  if (std::erase_if(watches_, [&](const auto& entry) { return entry.second.number == number; }) ==
      0)
    return -EINVAL;
  push(number, {IN_IGNORED});
  return 0;
}

void Inotify::notify(FileId file, const FileEvent& event) {
  const auto found = watches_.find(file);
  if (found == watches_.end()) return;
  const Watch watch = found->second;
  const bool is_wanted = (watch.mask & event.mask & IN_ALL_EVENTS) != 0 &&
                         !(event.is_unlinked && (watch.mask & IN_EXCL_UNLINK) != 0);
  if (is_wanted) push(watch.number, event);
  if (event.mask == IN_DELETE_SELF || (is_wanted && (watch.mask & IN_ONESHOT) != 0))
    remove_watch(watch.number);
}

void Inotify::push(int watch, const FileEvent& event) {
  std::string record = records_.size() < kMaxQueuedEvents ? encode_event(watch, event)
                                                          : encode_event(-1, {IN_Q_OVERFLOW});
  if (!records_.empty() && records_.back() == record) return;
  records_.push_back(std::move(record));
  ++wakeups_;
}

int64_t Inotify::read(Thread& /*reader*/, size_t max_bytes, std::string& bytes) {
  if (records_.empty()) return -EAGAIN;
  for (; !records_.empty() && bytes.size() + records_.front().size() <= max_bytes;
       records_.pop_front())
    bytes += records_.front();
  return bytes.empty() ? -EINVAL : std::ssize(bytes);
}

uint32_t Inotify::events(const Thread& /*poller*/) const {
  return records_.empty() ? 0 : POLLIN | POLLRDNORM;
}

int64_t Inotify::readable_bytes() const {
  int64_t bytes = 0;
  for (const std::string& record : records_) bytes += std::ssize(record);
  return bytes;
}

void notify_directory(const FileTree& files, const Location& file, FileEvent event) {
  if (!is_watched(files) || file.path == "/") return;
  if (S_ISDIR(file.mode)) event.mask |= IN_ISDIR;
  event.name = file.path.substr(file.path.rfind('/') + 1);
  notify_watchers(files, files.id_at(directory_of(file.path)), event);
}

void notify_file(const FileTree& files, const Location& file, uint32_t mask) {
  if (!is_watched(files)) return;
  if (S_ISDIR(file.mode) && mask != IN_MOVE_SELF && mask != IN_DELETE_SELF) mask |= IN_ISDIR;
  notify_watchers(files, file.id(), {mask});
}

void notify_both(const FileTree& files, const Location& file, uint32_t mask) {
  if (!is_watched(files)) return;
  const Location current = files.current(file);
  notify_directory(files, current, {.mask = mask, .is_unlinked = current.is_unlinked()});
  notify_file(files, current, mask);
}

void notify_if_deleted(const FileTree& files, const Location& file) {
  if (file.is_unlinked() && file.inode->descriptions == 0) notify_file(files, file, IN_DELETE_SELF);
}

}  // namespace seedbed::guest
