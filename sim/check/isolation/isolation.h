// Isolation: the levels that a history of transactions satisfies, and the anomalies that violate
// the others.
//
//   const IsolationVerdict verdict = judge_isolation(history);
//   verdict.of(IsolationLevel::kSnapshot);        // LevelStatus::kBroken
//   verdict.anomalies[0].name;                    // "G-single-item"
//   verdict.anomalies[0].shown[0].tie;            // "T1 did not find the 3 that T2 appended to x"
//
// Transactions read and write registers, or append to lists and read them. The values read reveal
// their dependencies (Kingsbury, Alvaro: "Elle", VLDB 2020). Each level forbids some dependency
// cycles, and each cycle is reported with a reason for every edge.
//
// The verdict is a pure function of the history.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "sim/check/isolation/anomaly.h"
#include "sim/check/isolation/isolation_defect.h"
#include "sim/check/isolation/isolation_level.h"
#include "sim/history/history.h"

namespace seedbed {

// One transaction of an anomaly, with its dependency edge to the next. The last links to the first.
struct ShownTransaction {
  uint32_t entry = 0;  // index in the history
  std::string edge;    // the kind of edge, such as "rw"; empty if there is no cycle
  std::string tie;     // "T1 did not find the 3 that T2 appended to x"
};

struct ShownAnomaly {
  AnomalyKind kind{};
  std::string name;          // "G-single-item-realtime"
  std::string gloss;         // "read skew"
  std::string sentence;      // what happened, with concrete values
  IsolationLevel refutes{};  // the weakest level that forbids it
  uint64_t count = 1;        // the number of occurrences, or of components with such a cycle
  std::vector<ShownTransaction> shown;
  // Read results that would have been legal. Set by find_legal_reads().
  std::vector<std::string> legal;
  // The derivation of edges that no read shows directly, and the transactions that it mentions in
  // addition to `shown`. Set by find_reasons().
  std::vector<std::string> proof;
  std::vector<uint32_t> also;
};

enum class LevelStatus : uint8_t { kKept, kBroken, kUndecided };

struct IsolationOptions {
  // If set, only this level needs to be decided.
  std::optional<IsolationLevel> only;
  uint64_t max_steps = 200'000'000;  // per search; takes a few seconds
  IsolationDefect defect;            // for tests only
};

struct IsolationVerdict {
  std::array<LevelStatus, kIsolationLevels> levels{};
  std::vector<ShownAnomaly> anomalies;  // most severe first
  uint64_t evaluated = 0;               // transactions that ended ok
  std::string why_undecided;            // a sentence, if a level is undecided
  // The number of ignored steps (neither list nor register steps) and of ignored elements (appended
  // by too many transactions). A satisfied level holds only for the rest of the history.
  uint64_t left_out = 0;

  LevelStatus of(IsolationLevel level) const { return levels[static_cast<size_t>(level)]; }
  // The strongest satisfied levels, and the weakest violated levels.
  std::vector<IsolationLevel> kept() const;
  std::vector<IsolationLevel> broken() const;
  // The anomaly that refutes the level; nullptr: none does.
  const ShownAnomaly* against(IsolationLevel level) const;
};

// Above this number of transactions, each search for an order of register writes takes seconds.
inline constexpr size_t kLargeHistory = 200'000;

// A value for IsolationOptions::max_steps that grows with the history, and is at least the default.
uint64_t default_isolation_steps(const History& history);

IsolationVerdict judge_isolation(const History& history, const IsolationOptions& options = {});

}  // namespace seedbed
