// Runs one server on a single node's disk, or replicated on a Raft group. The server is the same in
// both cases: it gets a Journal, for its DurableMachine or MachineLog.
//
//   spec.make_process = [](Env& env, const Setup& setup) {
//     return replicated::place(env, {.config = {.voters = setup.servers}}, [&env](auto journal) {
//       return std::make_unique<Counter>(env, std::move(journal));
//     });
//   };
//   spec.checks = raft::group_checks(...);                       // protocols/raft/spec_group.h
#pragma once

#include <memory>

#include "protocols/parts/machine/disk_journal.h"
#include "protocols/parts/replicated/group_server.h"

namespace seedbed::replicated {

// Probes, which the protocol lists in ProtocolSpec::probes.
struct Probes {
  journal::JournalProbes disk = {};
  ProbeName took_over = "journal.took_over";  // a member of the group has become the leader
};

// Returns the process for this node, which is one of `group.config.voters`. If it is the only one,
// the server keeps its journal on the disk. Otherwise the leader runs the server, and the other
// members do not answer its messages.
std::unique_ptr<Process> place(Env& env, raft::GroupOptions group,
                               journal::GroupServer::MakeServer make_server,
                               const Probes& probes = {});

}  // namespace seedbed::replicated
