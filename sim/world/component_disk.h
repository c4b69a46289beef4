// ComponentDisk: one directory of a node's disk, which a component sees as a disk of its own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/scheduler.h"
#include "sim/world/disk.h"

namespace seedbed {

// Must live as long as the node's process: pending operations refer to it until the node crashes.
class ComponentDisk final : public Disk {
 public:
  ComponentDisk(Scheduler& scheduler, Disk& whole, std::string directory);

  // The component has stopped. Pending operations go on, but their futures are never resolved.
  void abandon_pending() { ++generation_; }

  Future<Nothing> write(std::string_view path, uint64_t offset, std::string bytes,
                        Label label) override;
  Future<Nothing> truncate(std::string_view path, uint64_t size) override;
  Future<Nothing> sync(std::string_view path) override;
  Future<std::string> read(std::string_view path, uint64_t offset, uint64_t size) override;
  Future<Nothing> rename(std::string_view from, std::string_view to) override;
  Future<Nothing> remove(std::string_view path) override;
  Future<Nothing> sync_directory(std::string_view directory) override;
  Future<std::vector<std::string>> list() override;

 private:
  std::string on_whole_disk(std::string_view path) const;
  std::vector<std::string> own_paths(const std::vector<std::string>& all) const;
  template <class T>
  Future<T> relay(Future<T> pending);

  Scheduler& scheduler_;
  Disk& whole_;
  std::string directory_;
  uint64_t generation_ = 0;  // how often the component has stopped
};

}  // namespace seedbed
