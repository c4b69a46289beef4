// IsolationLevel: the guarantees that a store may give to concurrent transactions.
//
//   const LevelInfo* level = find_level("strict-serializable");
//   implies(level->level, IsolationLevel::kSnapshot);        // true
//
// A level combines a Strength with the external order that transactions must respect (Along). Each
// level is one row of a table, which also names its equivalents in other tools.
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
  kReadCommitted,        // reads see only committed, final writes (PL-2)
  kMonotonicAtomicView,  // once a read sees part of a transaction, later reads see all of it
  kReadAtomic,           // a transaction sees all or none of another's writes
  kCausal,               // visibility is transitive
  kPrefix,               // a transaction sees a prefix of the commit order
  kSnapshot,             // of two transactions that write the same key, one sees the other
  kSerializable,         // equivalent to a serial execution
};

// The order that must be respected in addition to data dependencies.
enum class Along : uint8_t {
  kNothing,
  kSessions,  // session order: the order of each client's transactions
  kTime,      // real-time order: one transaction returned before the other began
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
  std::string_view promise;  // the guarantee, as a sentence without a full stop
  // Other names, with blanks between them: "PL-SI SI".
  std::string_view aliases;
  // The tools that check the same level, and their names for it; empty if none is known.
  std::string_view as_in;
};

// In the order of the enumeration.
std::span<const LevelInfo> isolation_levels();
const LevelInfo& info_of(IsolationLevel level);
std::string_view to_string(IsolationLevel level);
std::string to_string(const std::vector<IsolationLevel>& levels);  // "prefix, causal"

// Looks up a level by name or alias, ignoring case. Returns nullptr if there is none.
const LevelInfo* find_level(std::string_view name);

// Whether every history that satisfies `a` also satisfies `b`.
bool implies(IsolationLevel a, IsolationLevel b);

// The maximal and the minimal elements of `levels` under implies(), in table order.
std::vector<IsolationLevel> strongest(const std::vector<IsolationLevel>& levels);
std::vector<IsolationLevel> weakest(const std::vector<IsolationLevel>& levels);

}  // namespace seedbed
