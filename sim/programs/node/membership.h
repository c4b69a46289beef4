// Membership: which nodes of each role are members, and the one change of that which may be in
// progress (docs/reference/membership.md). It outlives the nodes' crashes. The injector takes the
// steps of a change, and member_host.h is the part of the nodes.
//
//   idle ──add_member, start──> in doubt ──confirmed and ready──> member
//    ^                                                              │
//    └──confirmed: stopped and wiped── in doubt <──remove_member────┘
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "sim/fault/program_faults.h"
#include "sim/programs/node/shared_run.h"
#include "sim/world/world.h"

namespace seedbed::programs {

// No function blocks. SharedRun::node_got_ready signals each step that a node may wait for.
class Membership final : public MemberChanges {
 public:
  struct Change {
    NodeId node{};
    bool adds = false;
    Time begin{};
    std::optional<Time> confirmed = {};  // when its command succeeded, or `begin` if there is none
    bool has_joined = false;             // the newcomer was ready after that
    bool is_abandoned = false;           // its time is over, and its outcome stays unknown
    NodeId runner = kWorld;              // the member on which the command runs now, if any
    Incarnation incarnation{};           // of the runner
    uint32_t failures = 0;
    Time next_attempt{};
    std::string failure = {};  // of the latest attempt
  };

  // Both arguments must outlive this. Use membership_of() (member_host.h).
  Membership(const Setup* setup, SharedRun* run);

  bool is_idle(NodeId node) const override { return idle_.contains(node); }
  bool is_member(NodeId node) const override;
  std::optional<NodeId> fitting_node(FaultKind kind, NodeId drawn) const override;
  bool continue_change(const Stage& stage) override;
  uint64_t completed(FaultKind kind) const override;

  bool is_changing() const { return change_ && !change_->is_abandoned; }
  // The change that adds or removes `node`, also an abandoned one; null if there is none.
  const Change* change_of(NodeId node) const;
  // True if the node's latest admission was by a change, and not at the start of the run.
  bool was_added(NodeId node) const { return added_.contains(node); }
  // When a change is abandoned. Valid once the set-up is over.
  Time deadline() const;

  // The filled command that this incarnation is to run now; nothing if there is none.
  std::optional<std::string> command_for(const Env& env) const;
  // That command has ended. `failure` is empty after a success.
  void end_attempt(Env& env, std::string failure);
  // The newcomer is ready, and its change is confirmed.
  void note_joined() { change_->has_joined = true; }

 private:
  const run::Role& role_of_node(NodeId node) const;
  bool fits(FaultKind kind, NodeId node) const;
  bool is_runner(const Env& env) const;
  std::string command_on(NodeId runner) const;
  void start_attempt(World& world);
  void fail_attempt(Time now, std::string failure);
  void complete(World& world);
  void abandon(World& world);

  const Setup& setup_;
  SharedRun& run_;
  std::shared_ptr<ProgramFaults> faults_;
  std::set<NodeId> idle_;
  std::set<NodeId> added_;
  std::optional<Change> change_;
  uint64_t additions_ = 0;
  uint64_t removals_ = 0;
};

}  // namespace seedbed::programs
