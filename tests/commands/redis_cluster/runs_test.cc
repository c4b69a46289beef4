// Whole runs of redis_cluster: weaknesses, use as a component, and the RESP listener.
#include <gtest/gtest.h>

#include <fstream>
#include <functional>
#include <memory>
#include <set>
#include <sstream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocols/redis_cluster/core/commands.h"
#include "protocols/redis_cluster/spec.h"
#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/run/components/component_client.h"
#include "sim/run/run.h"
#include "sim/run/scenario.h"
#include "tests/places/places.h"

namespace seedbed::redis_cluster {
namespace {

uint64_t count_of(const RunResult& result, std::string_view probe) {
  for (const auto& [name, count] : result.probes) {
    if (name == probe) return count;
  }
  ADD_FAILURE() << "no probe " << probe;
  return 0;
}

class Script final : public Process {
 public:
  explicit Script(std::function<void()> body) : body_(std::move(body)) {}
  void start() override { body_(); }

 private:
  std::function<void()> body_;
};

class IdleClient final : public Client {
 public:
  Response attempt(const Operation&, uint64_t) override { return Response::done(); }
  bool retries_are_safe() const override { return true; }
};

class RedisRuns : public ::testing::Test {
 protected:
  Scenario load(const std::string& name, const std::vector<std::string>& fields = {}) const {
    std::stringstream text;
    text << std::ifstream(repository() + "/scenarios/redis_cluster/" + name + ".textproto").rdbuf();
    Scenario scenario = parse_scenario(text.str(), name, name, protocols);
    set_fields(scenario, fields);
    return scenario;
  }

  // True if one of the first seeds reaches the probe. No run before it may break a promise.
  bool shows(const Scenario& scenario, std::string_view probe, uint64_t seeds = 100) {
    for (uint64_t seed = 1; seed <= seeds; ++seed) {
      const RunResult result = runner.run(scenario, seed);
      EXPECT_NE(result.verdict, Verdict::kViolation) << seed << ": " << result.reason;
      if (count_of(result, probe) > 0) return true;
    }
    return false;
  }

  std::string load_error(const std::vector<std::string>& fields) const {
    try {
      load("calm", fields);
    } catch (const ConfigError& error) {
      return error.what();
    }
    return "";
  }

  std::vector<ProtocolSpec> protocols{spec()};
  Runner runner;
};

TEST_F(RedisRuns, EachWeaknessShowsInItsScenario) {
  EXPECT_TRUE(shows(load("crashes"), "REDIS-W1"));
  EXPECT_TRUE(shows(load("replaced_master"), "REDIS-W2"));
  EXPECT_TRUE(shows(load("partitions"), "REDIS-W3"));
  EXPECT_TRUE(shows(load("failover_during_move"), "REDIS-W4"));
  EXPECT_TRUE(shows(load("unsynced"), "REDIS-W6"));
  EXPECT_TRUE(shows(load("wait"), "REDIS-W7"));
  EXPECT_TRUE(shows(load("stale_ask"), "REDIS-W8"));
  EXPECT_TRUE(shows(load("forced_failover"), "REDIS-W9"));
}

TEST_F(RedisRuns, CoordinatedFailoversAndAnEmptiedMasterLoseNoWrite) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    const RunResult failover = runner.run(load("manual_failover"), seed);
    EXPECT_EQ(failover.verdict, Verdict::kPass) << failover.reason;
    EXPECT_GT(count_of(failover, "redis_cluster.coordinated_failover"), 0U);
    const RunResult emptied = runner.run(load("empty_master"), seed);
    EXPECT_EQ(emptied.verdict, Verdict::kPass) << emptied.reason;
    EXPECT_EQ(count_of(emptied, "redis_cluster.shard_left"), 2U);
  }
}

TEST_F(RedisRuns, AStaleAskDoesNotExcuseOtherLossesOfItsKey) {
  Scenario scenario = load("stale_ask", {"network.loss_permille=30"});
  set_mutant(scenario, "redis_cluster.migrate-deletes-unconfirmed");
  bool is_found = false;
  for (uint64_t seed = 1; seed <= 60 && !is_found; ++seed) {
    is_found = runner.run(scenario, seed).verdict == Verdict::kViolation;
  }
  EXPECT_TRUE(is_found);
}

TEST_F(RedisRuns, AtMostAThirdOfEverythingEndsAsAWeakness) {
  const Scenario scenario = load("everything");
  int weaknesses = 0;
  for (uint64_t seed = 1; seed <= 45; ++seed) {
    if (runner.run(scenario, seed).verdict == Verdict::kExpectedWeakness) ++weaknesses;
  }
  EXPECT_LE(weaknesses, 15);
}

TEST_F(RedisRuns, TheWorkloadAllCommandsSendsEveryDataCommand) {
  protocols[0].make_client = [&](Env& env, const seedbed::Setup& setup) {
    const auto workload = protocols[0].own_workloads.back().make(env, setup, 1000);
    std::set<std::string_view> sent;
    for (uint64_t ordinal = 1; ordinal <= 1000; ++ordinal) {
      const std::string text = workload->next(ordinal).argument;
      Words words;
      words.Add(text.substr(0, text.find(' ')));
      sent.insert(find_command(words)->name);
    }
    for (const CommandInfo& command : commands()) {
      INVARIANT(sent.contains(command.name) == (command.run != nullptr), "{}", command.name);
    }
    return spec().make_client(env, setup);
  };
  const RunResult result = runner.run(load("calm", {"servers=3"}), 1);
  EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
}

TEST_F(RedisRuns, SmallLimitsOfSizesAndQueuesBreakNoPromise) {
  const Scenario scenario =
      load("crashes", {"workload.kind=all_commands", "options.resp_connections=40",
                       "options.max_string_bytes=4", "options.max_running_commands=1",
                       "options.max_pending_messages=4", "options.expiry_batches=1"});
  EXPECT_TRUE(shows(scenario, "redis_cluster.bus_overflow", 10));
}

TEST_F(RedisRuns, APartitionLosesNoWriteThatTheOnlyReplicaHasConfirmed) {
  constexpr std::string_view kLost = "redis_cluster.acknowledged_write_lost";
  EXPECT_TRUE(shows(load("lost_writes"), kLost, 15));
  EXPECT_FALSE(shows(load("lost_writes", {"options.wait_replicas=1"}), kLost, 15));
}

TEST_F(RedisRuns, ALossWithoutItsCauseIsAViolationEvenAmongFailovers) {
  Scenario scenario = load("failover_during_move");
  set_mutant(scenario, "redis_cluster.migrate-deletes-unconfirmed");
  int violations = 0;
  for (uint64_t seed = 1; seed <= 10; ++seed) {
    const RunResult result = runner.run(scenario, seed);
    if (result.verdict == Verdict::kViolation) ++violations;
  }
  EXPECT_GE(violations, 5);
}

TEST_F(RedisRuns, ImpossibleOptionsAreRefused) {
  EXPECT_NE(load_error({"servers=2"}).find("3 masters need 3 to 100 servers"), std::string::npos);
  EXPECT_NE(load_error({"options.masters=1", "options.drained_slots=1"}).find("the only master"),
            std::string::npos);
  EXPECT_NE(load_error({"options.wait_replicas=2"}).find("WAIT 2 cannot"), std::string::npos);
}

TEST_F(RedisRuns, ClassifiesTheLostWritesOfAnotherComponent) {
  ProtocolSpec user = spec();
  user.name = "user";
  user.checks.clear();
  user.guarantees.clear();
  user.mutants.clear();
  user.make_coverage = nullptr;
  user.objects_to = nullptr;
  user.make_client = [](Env&, const seedbed::Setup&) { return std::make_unique<IdleClient>(); };
  user.make_process = [](Env& env, const seedbed::Setup& setup) {
    return std::make_unique<Script>([&env, &setup] {
      ComponentClient store(env, setup);
      for (int i = 0; i < 100; ++i, env.sleep(40ms)) {
        const std::string value = std::to_string(number(env.self()) * 1000 + i);
        store.perform(i % 2 == 0 ? Operation::put("k", value) : Operation::get("k"));
      }
    });
  };
  protocols.push_back(std::move(user));
  const Scenario scenario = parse_scenario(R"(
    description: "servers use the cluster" servers: 8
    component { name: "store" protocol: "redis_cluster" server: [3, 4, 5, 6, 7, 8] }
    component { name: "front" protocol: "user" uses: "store" clients: 1 }
    workload { kind: "register" }
    faults {
      end_ms: 4000
      dose { fault: "partition" odds_percent: 100 duration_ms { min: 2000 max: 2000 } }
    }
    limits { settle_ms: 6000 })",
                                           "users", "users", protocols);
  EXPECT_TRUE(shows(scenario, "REDIS-W3"));
}

// Sends its input in pieces, and keeps the output outside the run's memory.
class FakeClient final : public OutsideClient {
 public:
  FakeClient(std::string_view input, size_t piece, std::string& output)
      : input_(input), piece_(piece), output_(output) {}

  Result<std::string> read() override {
    if (input_.empty()) return Error::kUnavailable;
    std::string bytes(input_.substr(0, piece_));
    input_.remove_prefix(bytes.size());
    return bytes;
  }
  bool write(std::string_view bytes) override {
    const RunArena::Outside outside;
    output_ += bytes;
    return true;
  }
  Address address_of(NodeId server) const override {
    return {"host", static_cast<uint16_t>(7000 + number(server))};
  }

 private:
  std::string_view input_;
  size_t piece_;
  std::string& output_;
};

class RedisListener : public RedisRuns {
 protected:
  // The output of n1 for each input, which gets a connection of its own.
  std::vector<std::string> converse(const std::vector<std::string>& inputs, size_t piece) {
    std::vector<std::string> outputs(inputs.size());
    const ProtocolSpec original = spec();
    protocols[0].make_process = [&](Env& env, const seedbed::Setup& setup) {
      env.spawn("listener", [&] {
        env.sleep(connects_after);
        for (size_t i = 0; i < inputs.size() && env.self() == NodeId{1}; ++i) {
          outputs[i].clear();  // A runner repeats its first run.
          FakeClient client(inputs[i], piece, outputs[i]);
          original.serve_outside_client(env, setup, client);
        }
      });
      return original.make_process(env, setup);
    };
    const RunResult result = runner.run(load("calm", {"servers=3", "workload.kind=commands"}), 1);
    EXPECT_EQ(result.verdict, Verdict::kPass) << result.reason;
    return outputs;
  }

  Duration connects_after = 100ms;
};

TEST_F(RedisListener, AnswersACommandThatArrivesDuringRecovery) {
  connects_after = 0ms;
  EXPECT_EQ(converse({"dbsize\r\n"}, 100)[0], ":0\r\n");
}

TEST_F(RedisListener, AnswersAPipelineHoweverItIsSplit) {
  using std::string_literals::operator""s;
  const std::string input =
      "*3\r\n$3\r\nSET\r\n$3\r\nbar\r\n$4\r\n\0\r\n\xff\r\nget bar\r\nget foo\nmget bar foo\r\n"
      "migrate elsewhere 1 bar 0 0\r\n"s;
  const std::string output =
      "+OK\r\n$4\r\n\0\r\n\xff\r\n-MOVED 12182 host:7003\r\n"
      "-CROSSSLOT Keys in request don't hash to the same slot\r\n"
      "-ERR The target is not a node of this cluster\r\n"s;
  for (const size_t piece : {1, 7, 1000}) EXPECT_EQ(converse({input}, piece)[0], output);
}

TEST_F(RedisListener, ClosesAConnectionThatExceedsALimitOrSpeaksHttp) {
  std::string large = "*9\r\n";
  for (int i = 0; i < 5; ++i) large += "$1000000\r\n" + std::string(1'000'000, 'x') + "\r\n";
  const std::vector<std::string> expected = {
      "-ERR Protocol error: command exceeds the limit of 4 MiB\r\n",
      "-ERR Protocol error: invalid multibulk length\r\n",
      "-ERR Protocol error: too big inline request\r\n",
      "-ERR Protocol error: bulk string is longer than its length\r\n",
      "-ERR this port speaks RESP, not HTTP\r\n",
      "+PONG\r\n"};
  EXPECT_EQ(converse({large, "*65537\r\nping\r\n", std::string(70'000, 'x'), "*1\r\n$1\r\nping\r\n",
                      "POST / HTTP/1.1\r\nping\r\n", "ping\r\n"},
                     4096),
            expected);
}

TEST_F(RedisListener, SurvivesDamagedCommands) {
  const std::string sample =
      "*5\r\n$3\r\nSET\r\n$3\r\nbar\r\n$1\r\n1\r\n$2\r\nPX\r\n$3\r\n900\r\nincrby bar 5\r\n"
      "echo \"a\\x41\" 'b'\r\ncluster getkeysinslot 5061 9\r\ncluster setslot 1 stable\r\n"
      "migrate host 7002 \"\" 0 1 keys bar\r\nexpire bar 9 gt\r\ncluster shards\r\n";
  constexpr std::string_view kBytes = "*$\r\n \"'\\-0919x|";
  std::vector<std::string> inputs(600, sample);
  uint64_t bits = 1;
  for (std::string& input : inputs) {
    for (int i = 0; i < 3; ++i) {
      bits = scramble(bits);
      input.replace(bits % input.size(), (bits >> 16) % 4, (bits >> 24) % 3,
                    kBytes[(bits >> 32) % kBytes.size()]);
    }
  }
  inputs.emplace_back("ping\r\n");
  const std::vector<std::string> outputs = converse(inputs, 50);
  for (const std::string& output : outputs) EXPECT_TRUE(output.empty() || output.ends_with("\r\n"));
  EXPECT_EQ(outputs.back(), "+PONG\r\n");
}

}  // namespace
}  // namespace seedbed::redis_cluster
