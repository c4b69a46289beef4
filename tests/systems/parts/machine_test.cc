// A key-value store made of the shared parts alone. The same server runs on a disk and on a group.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <vector>

#include "protocols/parts/calls/leader.h"
#include "protocols/parts/calls/retries.h"
#include "protocols/parts/machine/durable_machine.h"
#include "protocols/parts/replicated/placement.h"
#include "protocols/raft/spec_group.h"
#include "sim/core/codec.h"
#include "sim/run/run.h"
#include "sim/run/standard_checks.h"
#include "tests/systems/parts/parts.pb.h"

namespace seedbed {
namespace {

using parts_test::Access;

struct Put {
  NodeId client{};
  uint64_t operation = 0;
  std::string key;
  std::string value;
};

struct Table {
  std::map<std::string, std::string> values;
  std::map<NodeId, uint64_t> last_operations;

  bool take(uint8_t /*type*/, std::string_view payload) {
    const std::optional<Put> put = Codec::decode<Put>(payload);
    if (put && last_operations[put->client] < put->operation) {
      last_operations[put->client] = put->operation;
      values[put->key] = put->value;
    }
    return put.has_value();
  }
  std::string bytes() const { return Codec::encode(*this); }
  bool restore(std::string_view bytes) { return Codec::decode_into(bytes, *this); }
};

class TableServer final : public Process {
 public:
  TableServer(Env& env, std::unique_ptr<journal::Journal> journal, bool awaits)
      : env_(env), table_(env, std::move(journal), {.checkpoint_every = 8}), awaits_(awaits) {}

  void start() override {
    if (!table_.recover()) return;
    env_.serve<Access>([this](NodeId from, const Access::Request& request) {
      if (request.has_value()) {
        table_.change(
            1, Codec::encode(Put{from, request.operation(), request.key(), request.value()}));
      }
      Access::Response response;
      const auto& values = table_.state().values;
      if (values.contains(request.key())) response.set_value(values.at(request.key()));
      if (awaits_) table_.await();
      if (!request.has_value()) table_.confirm();
      return response;
    });
  }

 private:
  Env& env_;
  machine::DurableMachine<Table> table_;
  bool awaits_;
};

class TableClient final : public Client {
 public:
  TableClient(Env& env, const Setup& setup) : env_(env), leader_(setup.servers) {}

  Response attempt(const Operation& what, uint64_t operation) override {
    Access::Request request;
    request.set_key(what.key);
    request.set_operation(operation);
    if (what.function == kPut) request.set_value(what.argument);
    const calls::Policy policy{.attempt_timeout = 100ms, .pause = 10ms};
    const auto answer = calls::retry(env_, policy, env_.now() + 1s, [&](Duration timeout) {
      const NodeId asked = leader_.server();
      auto response = env_.call<Access>(asked, request, timeout);
      if (!response) leader_.abandon(asked);
      return response;
    });
    if (!answer) return Response::after(answer.error());
    if (what.function == kPut) return Response::done();
    return answer->has_value() ? Response::found(answer->value()) : Response::absent();
  }
  bool retries_are_safe() const override { return true; }

 private:
  Env& env_;
  calls::PresumedLeader leader_;
};

ProtocolSpec table_spec() {
  ProtocolSpec spec{.name = "table", .summary = "a key-value store", .workloads = {"lookup"}};
  spec.survives = [](const seedbed::Setup& setup) {
    return Tolerance{.servers_down = static_cast<uint32_t>(setup.servers.size()),
                     .servers_lost = 0,
                     .survives_power_loss = true};
  };
  spec.make_process = [](Env& env, const seedbed::Setup& setup) {
    const auto make = [&env, awaits = setup.mutant.empty()](auto journal) {
      return std::make_unique<TableServer>(env, std::move(journal), awaits);
    };
    return replicated::place(env, raft::group_options(setup, setup.servers, 150ms), make);
  };
  spec.make_client = [](Env& env, const seedbed::Setup& setup) {
    return std::make_unique<TableClient>(env, setup);
  };
  spec.checks = join_checks(
      {checks_of_workloads(spec.workloads), raft::group_checks([](const seedbed::Setup& setup) {
         return setup.servers.size() > 1 ? raft::Groups{.members = {setup.servers}}
                                         : raft::Groups();
       })});
  spec.mutants = {{"table.early-answer", "It answers before the log is durable.", "Linearizable"}};
  return spec;
}

// The checks that did not pass in some run, and the verdicts.
std::set<std::string> outcomes(int servers, std::string_view mutant = "") {
  static const std::vector<ProtocolSpec> kProtocols = {table_spec()};
  const std::string text = fmt::format(
      "protocol: 'table' servers: {} clients: 4 workload {{ kind: 'lookup' operations: 300 keys: 4 "
      "}} faults {{ end_ms: 4000 dose {{ fault: 'crash' slots: 8 odds_percent: 100 duration_ms {{ "
      "min: 10 max: 200 }} }} dose {{ fault: 'partition' slots: 3 }} dose {{ fault: 'slow_disk' "
      "slots: 4 }} }}",
      servers);
  Scenario scenario = parse_scenario(text, "table", "table", kProtocols);
  if (!mutant.empty()) set_mutant(scenario, mutant);
  Runner runner;
  std::set<std::string> found;
  for (uint64_t seed = 1; seed <= 30; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    found.emplace(to_string(result.verdict));
    for (const CheckResult& check : result.checks) {
      if (check.status == CheckStatus::kViolation) found.insert(check.name);
    }
  }
  return found;
}

TEST(DurableMachine, IsLinearizableOnADisk) {
  EXPECT_EQ(outcomes(1), std::set<std::string>{"pass"});
}

TEST(DurableMachine, IsLinearizableOnAGroup) {
  EXPECT_EQ(outcomes(3), std::set<std::string>{"pass"});
}

TEST(DurableMachine, LosesWritesThatTheServerDoesNotAwait) {
  EXPECT_TRUE(outcomes(1, "table.early-answer").contains("Linearizable"));
  EXPECT_TRUE(outcomes(3, "table.early-answer").contains("Linearizable"));
}

TEST(StandardChecks, AreThoseOfTheWorkloads) {
  std::vector<std::string> names;
  for (const CheckSpec& check : checks_of_workloads({"list_append", "books"})) {
    names.push_back(check.name);
  }
  EXPECT_EQ(names, (std::vector<std::string>{"Books", "Lists", "StrictSerializable", "Progress"}));
  EXPECT_EQ(standard_check("Books").make({.workload = "bank"}), nullptr);
  EXPECT_NE(standard_check("Books").make({.workload = "books"}), nullptr);
  EXPECT_THROW(standard_check("Linearisable"), ConfigError);
}

}  // namespace
}  // namespace seedbed
