// IsolationLevel: what a store may promise of transactions that run at the same time.
//
//   const LevelInfo* level = find_level("strict-serializable");
//   implies(level->level, IsolationLevel::kSnapshot);        // true
//
// A level is what transactions must look like (its strength), and which order outside of the data
// they must keep, too (Along). Each is one row of the table, with the tools that mean the same.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace seedbed {

// From weak to strong: each implies those before it.
enum class Strength : uint8_t {
  kReadUncommitted,      // writes of transactions do not interleave (Adya: PL-1)
  kReadCommitted,        // and what is read was committed, and final (PL-2)
  kMonotonicAtomicView,  // and who has seen a part of a transaction, finds the rest from then on
  kReadAtomic,           // and whoever sees one at all, sees all of it
  kCausal,               // and what it had seen itself
  kPrefix,               // and all that had been committed before it
  kSnapshot,             // and of two that write the same, one sees the other
  kSerializable,         // as if one ran after the other
};

// Which order must be kept beside that of the data.
enum class Along : uint8_t {
  kNothing,
  kSessions,  // that of each client's own transactions
  kTime,      // of any two, one of which had returned before the other began
};

enum class IsolationLevel : uint8_t {
  kReadUncommitted,
  kStrongSessionReadUncommitted,
  kStrongReadUncommitted,
  kReadCommitted,
  kStrongSessionReadCommitted,
  kStrongReadCommitted,
  kMonotonicAtomicView,
  kStrongSessionMonotonicAtomicView,
  kReadAtomic,
  kStrongSessionReadAtomic,
  kCausal,
  kPrefix,
  kStrongSessionPrefix,
  kSnapshot,
  kStrongSessionSnapshot,
  kStrongSnapshot,
  kSerializable,
  kStrongSessionSerializable,
  kStrictSerializable,
};
inline constexpr size_t kIsolationLevels = 19;

struct LevelInfo {
  IsolationLevel level{};
  std::string_view name;  // "snapshot-isolation"
  Strength strength{};
  Along along{};
  std::string_view promise;  // a sentence without an end
  // Other names, with blanks between them: "PL-SI SI".
  std::string_view aliases;
  // Tools whose verdicts it gives, and what they call it; empty: none is known.
  std::string_view as_in;
};

// In the order of the enumeration.
std::span<const LevelInfo> isolation_levels();
const LevelInfo& info_of(IsolationLevel level);
std::string_view to_string(IsolationLevel level);
std::string to_string(const std::vector<IsolationLevel>& levels);  // "prefix, causal"

// By its name or one of its other names, in whatever case; nullptr if there is none.
const LevelInfo* find_level(std::string_view name);

// Whoever keeps `a` keeps `b`.
bool implies(IsolationLevel a, IsolationLevel b);

// Those of them that no other implies, in the order of the table.
std::vector<IsolationLevel> strongest(const std::vector<IsolationLevel>& levels);
std::vector<IsolationLevel> weakest(const std::vector<IsolationLevel>& levels);

}  // namespace seedbed
