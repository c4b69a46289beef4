// LossLog: what one power cut has lost, as a few remarks in the node's log. The report of a failure
// finds them in the trace (sim/report/logs/lost_changes.h).
//
//   (the power cut lost the rename of /data/new to /data/db; ext4 could lose that too)
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/core/scheduler.h"
#include "sim/os/supervisor/data/range_set.h"

namespace seedbed::programs {

class LossLog {
 public:
  struct Name {
    std::string from;  // empty: a new name
    std::string to;    // empty: a removal
    bool ext4_keeps = false;
    Time made{};
  };
  struct Content {
    std::string path;
    guest::RangeSet::Range bytes;  // empty: the size was set
    uint64_t size = 0;
    bool ext4_keeps = false;
    Time made{};
    uint64_t writes = 1;
  };

  // The last data that the node has sent.
  struct Answer {
    std::string to;  // "c4"
    Time sent{};
  };

  void add_name(const Name& name) { names_.push_back(name); }
  // Successive writes to a file share a remark.
  void add_content(const Content& content);
  void emit(Scheduler& scheduler, NodeId node, const std::optional<Answer>& answer) const;

 private:
  std::vector<Name> names_;
  std::vector<Content> contents_;
};

}  // namespace seedbed::programs
