// The shrinker may remove a server only if the others keep their roles.
#include "sim/explore/reproducer/roles.h"

#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "sim/explore/reproducer/shrink.h"
#include "tests/commands/cli/program/kv.h"

namespace seedbed {
namespace {

// Roles go by position: the first server is the primary, the last one the monitor.
ProtocolSpec with_roles() {
  ProtocolSpec spec = kv::spec();
  spec.part = [](const Setup& setup, NodeId server) -> std::string {
    if (server == setup.servers.front()) return "primary";
    return server == setup.servers.back() ? "monitor" : "spare";
  };
  return spec;
}

Scenario five_servers(const std::vector<ProtocolSpec>& protocols) {
  Scenario scenario = parse_scenario(
      "protocol: 'kv' servers: 5 clients: 1 workload { kind: 'register' operations: 200 keys: 1 }"
      "faults { end_ms: 1000 }",
      "roles", "roles", protocols);
  set_mutant(scenario, "kv.forgetful");
  return scenario;
}

// The roles of the servers that the shrinker leaves, from n1 to n5.
std::vector<std::string> roles_after_shrinking(const ProtocolSpec& spec) {
  const std::vector<ProtocolSpec> protocols{spec};
  Runner runner;
  const Shrunk shrunk = shrink(runner, record(runner, five_servers(protocols), 1, "test"),
                               {.budget = std::chrono::hours(1)});
  EXPECT_EQ(shrunk.best.verdict, "violation");
  const std::vector<std::string> roles = roles_in_run(shrunk.best.scenario, &shrunk.best.script);
  return {roles.begin() + 1, roles.begin() + 6};
}

TEST(Roles, AreThoseThatTheServersHadInTheRun) {
  const std::vector<ProtocolSpec> protocols{with_roles()};
  run::Script script;
  script.add_absent("n1");
  EXPECT_EQ(roles_in_run(five_servers(protocols), &script),
            std::vector<std::string>({"", "", "primary", "spare", "spare", "monitor", ""}));
}

TEST(Roles, ByDefaultTheShrinkerChangesNoneAndKeepsAServerOfEach) {
  EXPECT_EQ(roles_after_shrinking(with_roles()),
            std::vector<std::string>({"primary", "spare", "", "", "monitor"}));
}

TEST(Roles, TheShrinkerKeepsTheServersThatTheProtocolNeeds) {
  ProtocolSpec spec = with_roles();
  spec.needs_server = [](const seedbed::Setup&, NodeId server) { return server == NodeId{3}; };
  EXPECT_EQ(roles_after_shrinking(spec),
            std::vector<std::string>({"primary", "", "spare", "", "monitor"}));
  spec.needs_server = [](const seedbed::Setup&, NodeId) { return false; };
  EXPECT_EQ(roles_after_shrinking(spec), std::vector<std::string>({"primary", "", "", "", ""}));
}

}  // namespace
}  // namespace seedbed
