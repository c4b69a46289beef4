// GroupServer: one logical server, replicated on a Raft group (Gray, Lamport: "Consensus on
// Transaction Commit", ACM TODS 31(1), 2006; Corbett et al.: "Spanner", OSDI 2012, section 2). All
// members replicate the journal, and the leader runs the server until it is deposed. The server
// uses the Journal interface, and does not know that it is replicated.
//
//   GroupServer coordinator(env, {.config = config}, [&](std::unique_ptr<Journal> journal) {
//     return std::make_unique<Coordinator>(env, roles, options, std::move(journal));
//   });
#pragma once

#include <functional>
#include <memory>

#include "protocols/parts/machine/journal.h"
#include "protocols/parts/replicated/journal_machine.h"
#include "protocols/raft/server/group_member.h"
#include "sim/world/process.h"

namespace seedbed::journal {

// A journal stored in a Raft log. Only the leader uses it, and only for one term.
class GroupJournal final : public Journal {
 public:
  // The arguments must outlive the journal. The caller notifies `applied` whenever `machine`
  // changes.
  GroupJournal(Env& env, raft::GroupMember& member, const JournalMachine& machine, Signal& applied,
               raft::Term term);

  Result<JournalContents> recover() override;
  Place append(std::vector<JournalRecord> records) override;
  void await(Place place) override;
  bool checkpoint(Place place, std::string_view state) override;
  Place end() const override { return end_; }
  uint32_t life() const override { return static_cast<uint32_t>(number(term_)); }
  void confirm() override { member_.confirm(); }

 private:
  Env& env_;
  raft::GroupMember& member_;
  const JournalMachine& machine_;
  Signal& applied_;
  raft::Term term_;
  Place end_ = 0;
};

class GroupServer final : public Process, private raft::GroupService {
 public:
  // Creates the server that the leader runs on the replicated journal.
  using MakeServer = std::function<std::unique_ptr<Process>(std::unique_ptr<Journal> journal)>;

  // The probe `took_over` is reached whenever this member becomes the leader.
  GroupServer(Env& env, raft::GroupOptions options, MakeServer make_server,
              ProbeName took_over = "journal.took_over");

  void start() override { member_.run(); }
  void operate(std::string_view order, NodeId about) override;

 private:
  void apply(const raft::Entry& command) override;
  std::string snapshot() const override { return machine_.snapshot(); }
  bool restore(std::string_view state) override;
  void lead(raft::Term term) override;

  Env& env_;
  MakeServer make_server_;
  ProbeName took_over_;
  JournalMachine machine_;
  Signal applied_;
  raft::GroupMember member_;
  std::unique_ptr<Process> server_;  // null unless this member is the leader
};

}  // namespace seedbed::journal
