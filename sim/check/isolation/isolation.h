// Isolation: which levels a history of transactions keeps, and what shows that it breaks the
// others.
//
//   const IsolationVerdict verdict = judge_isolation(history);
//   verdict.of(IsolationLevel::kSnapshot);        // LevelStatus::kBroken
//   verdict.anomalies[0].name;                    // "G-single-item"
//   verdict.anomalies[0].shown[0].tie;            // "T1 did not find the 3 that T2 appended to x"
//
// Transactions read and write registers, or append to lists and read them. What was read tells
// which came before which (Kingsbury, Alvaro: "Elle", VLDB 2020). Each level forbids some circles
// in that order, and each circle is told with a reason for each of its edges.
//
// A pure function of the history.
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

// A transaction of those that show an anomaly, and how it is tied to the next of them.
struct ShownTransaction {
  uint32_t entry = 0;  // its place in the history
  std::string edge;    // "rw": how it is tied to the next; empty if there is no circle
  std::string tie;     // "T1 did not find the 3 that T2 appended to x"; of the last: to the first
};

struct ShownAnomaly {
  AnomalyKind kind{};
  std::string name;          // "G-single-item-realtime"
  std::string gloss;         // "read skew"
  std::string sentence;      // what happened, with concrete values
  IsolationLevel refutes{};  // the weakest level that forbids it
  uint64_t count = 1;        // how often it was found, or in how many sets of transactions
  std::vector<ShownTransaction> shown;
  // What would have been legal: find_legal_reads() fills it in.
  std::vector<std::string> legal;
  // How that was concluded, if no read shows it by itself, and who is named there beside those that
  // are shown: find_reasons() fills it in.
  std::vector<std::string> proof;
  std::vector<uint32_t> also;
};

enum class LevelStatus : uint8_t { kKept, kBroken, kUndecided };

struct IsolationOptions {
  // Only whether this level is kept has to be found out.
  std::optional<IsolationLevel> only;
  uint64_t max_steps = 200'000'000;  // of each search: some seconds
  IsolationDefect defect;            // none
};

struct IsolationVerdict {
  std::array<LevelStatus, kIsolationLevels> levels{};
  std::vector<ShownAnomaly> anomalies;  // the gravest first
  uint64_t evaluated = 0;               // transactions that ended ok
  std::string why_undecided;            // a sentence, if a level is undecided
  // Steps that are none of lists or registers, and elements that too many transactions appended:
  // levels are kept as far as the others tell.
  uint64_t left_out = 0;

  LevelStatus of(IsolationLevel level) const { return levels[static_cast<size_t>(level)]; }
  // The strongest that are kept, and the weakest that are broken.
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
