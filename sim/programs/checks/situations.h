// Situations: what must happen in a run before a kind of bug can show, such as a request that
// arrives twice. A hunt names the kinds whose situation no run had. docs/reference/gaps.md has the
// list.
//
// A function of the user's own may read or write, so it counts as both. A situation can therefore
// be counted by mistake, but is not missed for the name of an operation.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "sim/programs/checks/records_view.h"
#include "sim/run/evidence/run_evidence.h"

namespace seedbed::programs {

class Situations {
 public:
  // `run` must outlive this object, and gets each event first.
  explicit Situations(const RecordsView& run) : run_(run) {}

  // Needs the events of RecordsView and Contacts, and each `crash` and `drop`.
  void on_event(const TraceEvent& event);
  // Call it after the last event.
  PreconditionCounts counts() const;

 private:
  struct OpenOperation {
    NodeId client{};
    std::string key;
    bool may_write = false;
    NodeId server = kWorld;                    // that it has reached last
    std::map<size_t, uint64_t> requests = {};  // the connection of the first one of each size
    std::set<uint64_t> contents = {};
    std::set<uint64_t> connections = {};  // on which it has sent new data; or else its messages
  };
  // The replicas from which a key was read, and those of them that another write has passed by.
  struct Copies {
    std::set<NodeId> read;
    std::set<NodeId> stale;
  };
  // Since the beginning of a fault:
  struct OpenFault {
    Time begin{};
    std::set<NodeId> asked = {};
    std::set<std::pair<NodeId, NodeId>> separated = {};
  };

  void invoked(const TraceEvent& event);
  void returned(const TraceEvent& event);
  void sent(const TraceEvent& event);
  void arrived(const TraceEvent& event);
  void fault_ended(const OpenFault& fault, Time end);
  bool is_server(NodeId node) const;

  const RecordsView& run_;
  std::map<uint64_t, OpenOperation> open_;
  std::map<std::string, Copies> copies_;  // by key
  std::map<uint64_t, OpenFault> partitions_;
  // Counts of bytes, by client and connection.
  std::map<std::pair<NodeId, uint64_t>, uint64_t> sent_;
  std::map<std::pair<NodeId, uint64_t>, uint64_t> received_;
  std::set<uint64_t> faults_;  // in effect
  bool has_written_ = false;
  bool has_cut_power_ = false;  // after a write

  bool has_read_after_cut_ = false;
  bool has_read_stale_copy_ = false;
  bool has_repeated_ = false;
  bool has_overlapped_ = false;
  bool has_met_fault_ = false;
  Duration longest_partition_{};
};

}  // namespace seedbed::programs
