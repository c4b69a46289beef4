#include <gtest/gtest.h>

#include "sim/check/workloads/serializability.h"
#include "tests/engine/check/script.h"
#include "tests/random.h"

namespace seedbed {
namespace {

using Steps = std::vector<TransactionStep>;
using Found = std::optional<std::string>;

TransactionStep write(std::string key, std::string value) {
  return TransactionStep::write(std::move(key), std::move(value));
}
TransactionStep read(std::string key, Found found) {
  TransactionStep step = TransactionStep::read(std::move(key));
  step.found_value = std::move(found);
  return step;
}

// Transactions, each of a client of its own; from and to in milliseconds.
class Transactions {
 public:
  Transactions& ok(int64_t from, int64_t to, const Steps& steps) {
    return add(from, to, steps, Response::transaction(steps));
  }
  Transactions& failed(int64_t from, int64_t to, const Steps& steps) {
    return add(from, to, steps, Response::fail("aborted"));
  }
  Transactions& unknown(int64_t from, int64_t to, const Steps& steps) {
    return add(from, to, steps, Response::info("timeout"));
  }
  CheckResult judged() {
    SerializabilityChecker checker("it");
    return script_.play(checker);
  }
  // The name of what is wrong; empty if nothing is.
  std::string anomaly() {
    const CheckResult result = judged();
    EXPECT_EQ(result.status == CheckStatus::kPass, result.message.empty()) << result.message;
    return result.message.substr(0, result.message.find(' '));
  }

 private:
  Transactions& add(int64_t from, int64_t to, Steps steps, Response response) {
    for (TransactionStep& step : steps) step.found_value.reset();
    script_.operation(++client_, Operation::transaction(std::move(steps)), std::move(response),
                      from, to);
    return *this;
  }

  Script script_;
  uint32_t client_ = 0;
};

TEST(IsolationOfRegisters, HoldsOneAfterTheOther) {
  Transactions good;
  good.ok(0, 10, {write("x", "1"), read("x", "1"), write("y", "1")})
      .ok(20, 30, {read("x", "1"), write("x", "2"), write("x", "3"), read("z", std::nullopt)})
      .unknown(40, 50, {read("x", "?"), write("y", "2")})
      .failed(40, 50, {write("y", "3")})
      .ok(60, 70, {read("x", "3"), read("y", "1")})
      .ok(80, 90, {read("y", "2"), read("y", "2")});
  const CheckResult result = good.judged();
  EXPECT_EQ(result.status, CheckStatus::kPass) << result.message;
  EXPECT_EQ(result.evaluated, 4u);
}

TEST(IsolationOfRegisters, NamesReadsThatAreWrongByThemselves) {
  EXPECT_EQ(Transactions().ok(0, 10, {write("x", "1"), read("x", std::nullopt)}).anomaly(),
            "internal");
  EXPECT_EQ(Transactions().ok(0, 10, {write("x", "1"), read("x", "2")}).anomaly(), "thin-air-read");
  EXPECT_EQ(Transactions().ok(0, 10, {read("x", "2")}).anomaly(), "thin-air-read");
  EXPECT_EQ(Transactions().failed(0, 10, {write("x", "1")}).ok(0, 10, {read("x", "1")}).anomaly(),
            "G1a");
  EXPECT_EQ(Transactions()
                .ok(0, 10, {write("x", "1"), write("x", "2")})
                .ok(0, 10, {read("x", "1")})
                .anomaly(),
            "G1b");
}

TEST(IsolationOfRegisters, NamesALostUpdate) {
  Transactions bad;
  bad.ok(0, 10, {write("x", "1")})
      .ok(0, 10, {read("x", "1"), write("x", "2")})
      .ok(0, 10, {read("x", "1"), write("x", "3")});
  EXPECT_EQ(bad.anomaly(), "lost-update");
}

// Two readers agree that there are two orders of the same two writers.
TEST(IsolationOfRegisters, NamesWritesInTwoOrders) {
  Transactions bad;
  bad.ok(0, 100, {write("x", "1"), write("y", "1")})
      .ok(0, 100, {write("x", "2"), write("y", "2")})
      .ok(200, 210, {read("x", "1"), read("y", "2")});
  EXPECT_EQ(bad.anomaly(), "G-single-item");
}

TEST(IsolationOfRegisters, NamesTransactionsThatSeeEachOther) {
  Transactions bad;
  bad.ok(0, 100, {write("x", "1"), read("y", "1")}).ok(0, 100, {write("y", "1"), read("x", "1")});
  EXPECT_EQ(bad.anomaly(), "G1c");
}

TEST(IsolationOfRegisters, NamesReadSkew) {
  Transactions bad;
  bad.ok(0, 100, {write("x", "1"), write("y", "1")})
      .ok(0, 100, {read("x", "1"), read("y", std::nullopt)});
  const CheckResult result = bad.judged();
  EXPECT_EQ(result.message,
            "G-single-item (read skew): T1 read y=nothing before T2 wrote 1; T1 read x=1, which T2 "
            "wrote");
  ASSERT_EQ(result.facts.size(), 2u);
}

TEST(IsolationOfRegisters, NamesWriteSkew) {
  Transactions bad;
  bad.ok(0, 100, {read("x", std::nullopt), write("y", "1")})
      .ok(0, 100, {read("y", std::nullopt), write("x", "1")});
  EXPECT_EQ(bad.anomaly(), "G2-item");
}

// Two readers do not agree which of two writers was first.
TEST(IsolationOfRegisters, NamesALongFork) {
  Transactions bad;
  bad.ok(0, 100, {write("x", "1")})
      .ok(0, 100, {write("y", "1")})
      .ok(0, 100, {read("x", "1"), read("y", std::nullopt)})
      .ok(0, 100, {read("x", std::nullopt), read("y", "1")});
  const CheckResult result = bad.judged();
  EXPECT_EQ(result.message.substr(0, result.message.find(' ')), "G-nonadjacent-item");
  EXPECT_EQ(result.facts.size(), 4u);
}

TEST(IsolationOfRegisters, TellsWhatSnapshotsDoNotAllowBeforeWriteSkew) {
  Transactions bad;
  bad.ok(0, 100, {read("x", std::nullopt), write("y", "1")})
      .ok(0, 100, {read("y", std::nullopt), write("x", "1")})
      .ok(200, 210, {read("x", std::nullopt)});
  EXPECT_EQ(bad.anomaly(), "G-single-item-realtime");
}

TEST(IsolationOfRegisters, KnowsWhoOverwroteWhatItHadRead) {
  Transactions bad;
  bad.ok(0, 100, {write("x", "1")})
      .ok(0, 100, {read("x", "1"), write("x", "2"), write("y", "2")})
      .ok(0, 100, {read("y", "2"), read("x", "1")});
  EXPECT_EQ(bad.anomaly(), "G-single-item");
}

TEST(IsolationOfRegisters, IsThatOfTime) {
  EXPECT_EQ(
      Transactions().ok(0, 10, {write("x", "1")}).ok(20, 30, {read("x", std::nullopt)}).anomaly(),
      "G-single-item-realtime");
  EXPECT_EQ(Transactions()
                .ok(0, 10, {write("x", "1")})
                .ok(20, 30, {write("x", "2")})
                .ok(40, 50, {read("x", "1")})
                .anomaly(),
            "G-single-item-realtime");
  EXPECT_EQ(Transactions()
                .ok(0, 25, {write("x", "1")})
                .ok(20, 30, {write("x", "2")})
                .ok(40, 50, {read("x", "1")})
                .anomaly(),
            "");
}

// Who has read what nobody confirmed has seen it happen.
TEST(IsolationOfRegisters, CountsWhatWasSeenAsDone) {
  Transactions good;
  good.ok(0, 10, {write("x", "1")}).unknown(20, 30, {write("x", "2")});
  good.ok(40, 50, {read("x", "2")}).ok(60, 70, {read("x", "2")});
  EXPECT_EQ(good.anomaly(), "");
  EXPECT_EQ(good.ok(80, 90, {read("x", "1")}).anomaly(), "G-single-item-realtime");
}

// A store that keeps every value a register ever had.
class Versions {
 public:
  // The transaction sees the first `moment` values only, and its own.
  Steps run(Steps steps, size_t moment) {
    std::map<std::string, std::string> own;
    for (TransactionStep& step : steps) {
      if (step.changes()) {
        own[step.key] = step.value;
      } else if (own.contains(step.key)) {
        step.found_value = own[step.key];
      } else {
        for (size_t i = 0; i < moment; ++i) {
          if (log_[i].contains(step.key)) step.found_value = log_[i].at(step.key);
        }
      }
    }
    log_.push_back(std::move(own));
    return steps;
  }
  size_t size() const { return log_.size(); }

 private:
  std::vector<std::map<std::string, std::string>> log_;
};

Steps random_steps(Random& random, int number) {
  Steps steps;
  for (uint64_t i = 0, count = 1 + random.below(4); i < count; ++i) {
    const std::string key(1, static_cast<char>('a' + random.below(3)));
    if (random.below(2) == 0) {
      steps.push_back(write(key, fmt::format("{}.{}", number, i)));
    } else {
      steps.push_back(read(key, std::nullopt));
    }
  }
  return steps;
}

// What one run of a store looks like in which transactions see what stood there `behind` ago.
std::string anomaly_of_run(uint64_t seed, size_t behind) {
  Random random(seed);
  Versions store;
  Transactions transactions;
  for (int i = 0; i < 60; ++i) {
    const size_t moment = store.size() - std::min(store.size(), random.below(behind + 1));
    const Steps steps = store.run(random_steps(random, i), moment);
    const auto slack = static_cast<int64_t>(random.below(100));
    transactions.ok(1000 + i * 10 - slack, 1001 + i * 10 + slack, steps);
  }
  return transactions.anomaly();
}

TEST(IsolationOfRegisters, AcceptsWhatASerialStoreDoes) {
  for (uint64_t seed = 1; seed <= 100; ++seed) EXPECT_EQ(anomaly_of_run(seed, 0), "") << seed;
}

TEST(IsolationOfRegisters, RefusesWhatAStoreDoesThatReadsWhatIsOld) {
  for (uint64_t seed = 1; seed <= 100; ++seed) EXPECT_NE(anomaly_of_run(seed, 8), "") << seed;
}

// --- Stores with snapshots ---

struct Snapshots {
  bool first_committer_wins = true;
  int64_t behind = 0;  // what a key shows may be that old
};

// What one run of such a store looks like, whose transactions overlap.
std::string anomaly_of_run(uint64_t seed, const Snapshots& store) {
  struct Version {
    int64_t at = 0;
    std::string value;
  };
  struct Running {
    int64_t begins = 0;
    Steps steps;
  };
  Random random(seed);
  std::map<int64_t, Running> by_commit;
  for (int i = 0; i < 60; ++i) {
    const auto begins = static_cast<int64_t>(random.below(600));
    by_commit[begins + 1 + static_cast<int64_t>(random.below(60))] = {begins,
                                                                      random_steps(random, i)};
  }
  std::map<std::string, std::vector<Version>> versions;
  Transactions transactions;
  for (auto& [commits, running] : by_commit) {
    std::map<std::string, std::string> own;
    std::map<std::string, Found> seen;
    bool conflict = false;
    for (TransactionStep& step : running.steps) {
      const std::vector<Version>& past = versions[step.key];
      if (step.changes()) {
        own[step.key] = step.value;
        conflict = conflict || (!past.empty() && past.back().at > running.begins);
        continue;
      }
      if (!seen.contains(step.key)) {
        const auto behind =
            static_cast<int64_t>(random.below(static_cast<uint64_t>(store.behind) + 1));
        for (const Version& version : past) {
          if (version.at <= running.begins - behind) seen[step.key] = version.value;
        }
      }
      step.found_value = own.contains(step.key) ? own[step.key] : seen[step.key];
    }
    if (conflict && store.first_committer_wins) {
      transactions.failed(running.begins, commits, running.steps);
      continue;
    }
    for (const auto& [key, value] : own) versions[key].push_back({commits, value});
    transactions.ok(running.begins, commits, running.steps);
  }
  return transactions.anomaly();
}

TEST(IsolationOfRegisters, ReportsNothingButWriteSkewOfSnapshots) {
  int skewed = 0;
  for (uint64_t seed = 1; seed <= 200; ++seed) {
    const std::string anomaly = anomaly_of_run(seed, Snapshots());
    EXPECT_TRUE(anomaly.empty() || anomaly.starts_with("G2-item")) << seed << ": " << anomaly;
    if (!anomaly.empty()) ++skewed;
  }
  EXPECT_GT(skewed, 50);
}

TEST(IsolationOfRegisters, ReportsWhatSnapshotsDoNotAllow) {
  int found = 0;
  for (uint64_t seed = 1; seed <= 100; ++seed) {
    for (const Snapshots& store :
         {Snapshots{.first_committer_wins = false}, Snapshots{.behind = 100}}) {
      const std::string anomaly = anomaly_of_run(seed, store);
      if (!anomaly.empty() && !anomaly.starts_with("G2-item")) ++found;
    }
  }
  EXPECT_GT(found, 190);
}

}  // namespace
}  // namespace seedbed
