// What the owner of a snapshot and the process of a branch send each other. Both are forks of one
// program, so the bytes need no stable format.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/asides.h"
#include "sim/fault/fault_plan.h"
#include "sim/run/branch/dated_script.h"
#include "sim/run/branch/step.h"
#include "sim/run/script.pb.h"
#include "sim/run/verdict.h"

namespace seedbed {

struct BranchRequest {
  std::vector<run::Branch> branches;  // that the snapshot has not followed
  Time until = kNever;
  bool watches_steps = false;
  std::vector<Fault> more_faults;
  std::optional<std::string> until_read_of;
};

struct BranchReply {
  RunResult result;
  bool is_abandoned = false;  // the run needs another attempt (attempts.h)
  uint64_t events_skipped = 0;
  std::string steps;  // of a StepRecorder
};

// The reply to a VariantRunner.
struct VariantRun {
  RunResult result = {};
  run::Script script;  // as Runner::script()
  DatedScript lines;
  std::string events;  // of a StepRecorder
};

std::string encode_variant(VariantRun run);
VariantRun decode_variant(std::string_view bytes);
std::string encode_lines(DatedScript lines);
DatedScript decode_lines(std::string_view bytes);
std::string encode_request(BranchRequest request);
BranchRequest decode_request(std::string_view bytes);
std::string encode_reply(BranchReply reply);
BranchReply decode_reply(std::string_view bytes);

// Records steps and near misses, in their order.
class StepRecorder final : public StepWatcher, public Asides {
 public:
  void on_step(const TraceEvent& event, const NodeStep& step) override;
  void on_near_miss(NodeId node, uint64_t name_hash, uint64_t distance) override;

  std::string bytes;
};

// Shows a recording to `watcher`, which may be null if it has no steps, and to Asides::listener().
void play_steps(std::string_view bytes, StepWatcher* watcher);

}  // namespace seedbed
