// What a simulated disk is made of. Private to it.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "sim/world/file_content.h"
#include "sim/world/sim_disk.h"

namespace seedbed {

struct SimDisk::Change {
  uint64_t operation;
  bool truncates;
  uint64_t offset;  // or the new size
  std::string bytes;
  Label label = {};  // how schedules name it, if the protocol said
  WriteFate fate = WriteFate::kHome;
};

struct SimDisk::Inode {
  uint64_t id;
  FileContent content;
  std::vector<Change> changes;
};

// Links `path` to `file`, or unlinks it if `file` is 0; a rename also unlinks `from`.
struct SimDisk::NameChange {
  uint64_t operation;
  std::string path;
  uint64_t file;
  std::string from;
};

struct SimDisk::Sector {
  uint64_t file = 0;
  uint64_t number = 0;  // in the file

  bool operator==(const Sector&) const = default;
};

// Tells whoever waits that something is done, which is not.
class SimDisk::EarlyAnswer : public Action {
 public:
  explicit EarlyAnswer(SimDisk& disk) : disk_(disk) {}
  virtual ~EarlyAnswer() { disk_.scheduler_.cancel(*this); }
  void fire() final {
    SimDisk& disk = disk_;  // outlives this
    answer();
    disk.early_answers_.pop_front();  // all take the same time
  }
  virtual void answer() = 0;

 private:
  SimDisk& disk_;
};

}  // namespace seedbed
