// The programs of a scenario: which role each node has, and which command it runs.
//
// Servers are numbered first and clients after them, each in the order of the scenario's roles.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/ids.h"
#include "sim/run/protocol.h"
#include "sim/run/scenario.pb.h"

namespace seedbed {

// The check that fails if a checker of the user's own does. The run itself is then not at fault.
inline constexpr std::string_view kCheckerRuns = "CheckerRuns";

// A command line, and the directory in which the program starts.
struct ProgramCommand {
  std::string line;
  std::string directory;
};

// True if the text of the scenario names a program of the user's. This is for the loader and the
// protocols; other code asks subject_of() (sim/run/plan/subject.h).
bool names_programs(const run::Scenario& data);
// True if the scenario has roles and no built-in workload. Its clients, if any, are then programs.
bool has_own_workload(const run::Scenario& data);

// The number of nodes in `role`, and in all the client roles or all the server roles.
int64_t count_of(const run::Role& role);
int64_t nodes_in_roles(const run::Scenario& data, bool clients);

// Null for a service, a built-in client, and every node of a scenario without roles.
const run::Role* role_of(const run::Scenario& data, NodeId node);

// `role` may be null. The scenario's command applies unless the role has one.
ProgramCommand command_of(const run::Scenario& data, const run::Role* role);
ProgramCommand command_of(const run::CheckerProgram& checker);

// A command with the field of the scenario that names it, such as "role[1].command".
struct NamedCommand {
  std::string field;
  ProgramCommand command;
};
// The commands of all nodes and checkers.
std::vector<NamedCommand> commands_of(const run::Scenario& data);

// Prefixes every directory with `folder`, the folder of the scenario's file. Roles and checkers
// with a command of their own get a directory of their own, so that replacing the scenario's
// command and directory afterwards does not move them.
void locate_programs(run::Scenario& data, const std::string& folder);

// The first mistake in the fields `role`, `history` and `checker`.
std::optional<Objection> objection_to_roles(const run::Scenario& data,
                                            const ProtocolSpec& protocol);

}  // namespace seedbed
