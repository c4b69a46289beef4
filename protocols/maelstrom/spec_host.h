// The part of the ProtocolSpec that starts a server's program. Private to protocols/maelstrom.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "protocols/maelstrom/directory.h"
#include "protocols/maelstrom/host/host.h"
#include "protocols/maelstrom/maelstrom.pb.h"
#include "sim/run/protocol.h"

namespace seedbed::maelstrom {

// The defaults, ranges and rules of the options that only hosts read.
void set_host_defaults(wire::Options& defaults);
std::vector<OptionSpec> host_option_specs();
std::optional<Objection> objection_to_host(const Setup& setup);

ChildLimits limits_of(const Setup& setup);

// The probes by which hosts report how they run their programs.
std::vector<ProbeSpec> host_probes();

// How to run the scenario's command. `maelstrom test` also calls this, and makes its own hosts.
HostOptions host_options(const Setup& setup, const Directory& directory);
// The process of a client whose role names a program.
std::unique_ptr<Process> make_client_host(Env& env, const Setup& setup, const Directory& directory,
                                          const ClientTask& task);
// The process of a server: a Host, or an Endpoint for a shared object or the built-in node.
std::unique_ptr<Process> make_server(Env& env, const Setup& setup, const Directory& directory);

}  // namespace seedbed::maelstrom
