// The check CheckpointOK: a checkpoint holds the state that the records before it produce. A view
// of the disks derives from CheckpointAudit, and notes each comparison there.
//
//   note_checkpoint(checkpoint_flaw(replay.behind(lsn), bytes), node, lsn);        // in the view
//   std::make_unique<CheckpointOk<Disks>>(disks, [](const Disks& d) { return d.records(); });
#pragma once

#include <fmt/format.h>

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "sim/check/checker.h"

namespace seedbed::storage {

class CheckpointAudit {
 public:
  // The number of checkpoints that were compared with the records that they replace.
  uint64_t checkpoints() const { return checkpoints_; }
  // Describes the first checkpoint that differed; empty if none did.
  const std::string& contradiction() const { return contradiction_; }
  // What that checkpoint holds, and what it should hold.
  const Contrast& contrast() const { return contrast_; }

 protected:
  // `flaw`: what is wrong with the checkpoint of `node` at `place`, as a phrase; empty if nothing
  // is.
  void note_checkpoint(std::string_view flaw, NodeId node, uint64_t place) {
    if (flaw.empty()) return note_checkpoint(Contrast(), node, place);
    note_checkpoint({.actual = std::string(flaw),
                     .expected = "a checkpoint of the state that the earlier records produce"},
                    node, place);
  }
  // The same with both values. `difference.actual` is empty if the checkpoint is correct.
  void note_checkpoint(Contrast difference, NodeId node, uint64_t place) {
    ++checkpoints_;
    if (difference.actual.empty() || !contradiction_.empty()) return;
    contradiction_ =
        fmt::format("the checkpoint of n{} at {} differs from the records that it replaces: {}",
                    number(node), place, difference.actual);
    contrast_ = std::move(difference);
  }

 private:
  uint64_t checkpoints_ = 0;
  std::string contradiction_;
  Contrast contrast_;
};

// A View is a CheckpointAudit with follow(event) and static interests(), and perhaps static
// needs(). The check evaluates the checkpoints, and the `records(view)` that the view has read.
template <class View>
class CheckpointOk final : public Checker {
 public:
  using Records = size_t (*)(const View& view);
  CheckpointOk(std::shared_ptr<View> view, Records records)
      : Checker("CheckpointOK"), view_(std::move(view)), records_(records) {}

  EventKinds interests() const override { return View::interests(); }
  bool needs(Topic topic) const override {
    if constexpr (requires { View::needs(topic); }) return View::needs(topic);
    return true;
  }
  void on_event(const TraceEvent& event) override {
    view_->follow(event);
    if (view_->contradiction().empty() || violated()) return;
    violate(event, view_->contradiction(), {fact(event, "makes the checkpoint durable")},
            view_->contrast());
  }
  void finish() override { evaluated(records_(*view_) + view_->checkpoints()); }

 private:
  std::shared_ptr<View> view_;
  Records records_;
};

}  // namespace seedbed::storage
