// For tests of a protocol that runs as a component: its scenarios, and a component whose one server
// uses it by a script.
#pragma once

#include <gtest/gtest.h>

#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "sim/run/components/component_client.h"
#include "sim/run/run.h"
#include "tests/commands/mutants/tables.h"

namespace seedbed {

// Runs on the server, and states its expectations with INVARIANT.
using CallerScript = std::function<void(Env& env, ComponentClient& used)>;

// The protocol `script`. It has no clients, and reaches the probe "finished" after the script.
inline ProtocolSpec script_protocol(const CallerScript& script) {
  struct Caller final : Process {
    Caller(Env& own, const Setup& setup, CallerScript body)
        : env(own), used(own, setup), script(std::move(body)) {}
    void start() override {
      script(env, used);
      env.reached("finished");
    }
    Env& env;
    ComponentClient used;
    CallerScript script;
  };
  ProtocolSpec spec{.name = "script", .summary = "calls a component", .workloads = {"register"}};
  spec.survives = [](const Setup&) { return Tolerance{}; };
  spec.make_process = [script](Env& env, const Setup& setup) {
    return std::make_unique<Caller>(env, setup, script);
  };
  spec.make_client = [](Env&, const Setup&) { return nullptr; };
  spec.probes = {{"finished", "the script has ended"}};
  return spec;
}

inline uint64_t times_reached(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  return 0;
}

class ComposedTest : public ::testing::Test {
 protected:
  explicit ComposedTest(std::vector<ProtocolSpec> specs) : protocols(std::move(specs)) {}

  // A scenario of the repository, with fields set as by --set.
  Scenario load(const std::string& name, const std::vector<std::string>& fields = {}) const {
    Scenario scenario = load_scenario(name, protocols);
    set_fields(scenario, fields);
    return scenario;
  }

  // Runs `script` on n6 of the scenario NAME/calm, as a user of the component NAME.
  void expect_script_passes(const std::string& name, const std::vector<std::string>& fields,
                            const CallerScript& script) {
    std::vector<ProtocolSpec> specs = protocols;
    specs.push_back(script_protocol(script));
    const std::string text = read_of_repository("scenarios/" + name + "/calm.textproto") +
                             "component { name: 'caller' protocol: 'script' server: 6 clients: 0 " +
                             "uses: '" + name + "' }";
    Scenario scenario = parse_scenario(text, "script", "script", specs);
    set_fields(scenario, fields);
    const RunResult result = runner.run(scenario, 1);
    EXPECT_TRUE(result.verdict == Verdict::kPass || result.verdict == Verdict::kExpectedWeakness)
        << result.reason;
    EXPECT_EQ(times_reached(result, "caller:finished"), 1U);
  }

  // The first of these seeds in which `check` has that status, and that weakness; 0 if none.
  uint64_t first_seed_with(const Scenario& scenario, std::string_view check, CheckStatus status,
                           std::string_view weakness, uint64_t seeds) {
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      for (const CheckResult& result : runner.run(scenario, seed).checks) {
        if (result.name == check && result.status == status && result.weakness == weakness) {
          return seed;
        }
      }
    }
    return 0;
  }

  const std::vector<ProtocolSpec> protocols;
  Runner runner;
};

}  // namespace seedbed
