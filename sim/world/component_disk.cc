#include "sim/world/component_disk.h"

#include <memory>
#include <type_traits>
#include <utility>

namespace seedbed {

ComponentDisk::ComponentDisk(Scheduler& scheduler, Disk& whole, std::string directory)
    : scheduler_(scheduler), whole_(whole), directory_(std::move(directory)) {}

std::string ComponentDisk::on_whole_disk(std::string_view path) const {
  return path.empty() ? directory_ : directory_ + '/' + std::string(path);
}

std::vector<std::string> ComponentDisk::own_paths(const std::vector<std::string>& all) const {
  const std::string prefix = directory_ + '/';
  std::vector<std::string> own;
  for (const std::string& path : all) {
    if (path.starts_with(prefix)) own.push_back(path.substr(prefix.size()));
  }
  return own;
}

template <class T>
Future<T> ComponentDisk::relay(Future<T> pending) {
  auto pair = Promise<T>::make(scheduler_);
  const auto promise = std::make_shared<Promise<T>>(std::move(pair.first));
  pending.then([this, promise, generation = generation_](const Result<T>& result) {
    if (generation != generation_) return;
    if constexpr (std::is_same_v<T, std::vector<std::string>>) {
      if (result) return promise->resolve(own_paths(*result));
    }
    promise->resolve(result);
  });
  return std::move(pair.second);
}

Future<Nothing> ComponentDisk::write(std::string_view path, uint64_t offset, std::string bytes,
                                     Label label) {
  return relay(whole_.write(on_whole_disk(path), offset, std::move(bytes), label));
}

Future<Nothing> ComponentDisk::truncate(std::string_view path, uint64_t size) {
  return relay(whole_.truncate(on_whole_disk(path), size));
}

Future<Nothing> ComponentDisk::sync(std::string_view path) {
  return relay(whole_.sync(on_whole_disk(path)));
}

Future<std::string> ComponentDisk::read(std::string_view path, uint64_t offset, uint64_t size) {
  return relay(whole_.read(on_whole_disk(path), offset, size));
}

Future<Nothing> ComponentDisk::rename(std::string_view from, std::string_view to) {
  return relay(whole_.rename(on_whole_disk(from), on_whole_disk(to)));
}

Future<Nothing> ComponentDisk::remove(std::string_view path) {
  return relay(whole_.remove(on_whole_disk(path)));
}

Future<Nothing> ComponentDisk::sync_directory(std::string_view directory) {
  return relay(whole_.sync_directory(on_whole_disk(directory)));
}

Future<std::vector<std::string>> ComponentDisk::list() { return relay(whole_.list()); }

}  // namespace seedbed
