#include "sim/check/isolation/isolation_level.h"

#include <algorithm>
#include <array>

#include "sim/core/check.h"
#include "sim/core/strings.h"

namespace seedbed {
namespace {

using Level = IsolationLevel;

constexpr std::array<LevelInfo, kIsolationLevels> kLevels = {{
    {Level::kReadUncommitted, "read-uncommitted", Strength::kReadUncommitted, Along::kNothing,
     "no dirty writes: the writes of two transactions do not interleave", "PL-1",
     "Elle: read-uncommitted"},
    {Level::kStrongSessionReadUncommitted, "strong-session-read-uncommitted",
     Strength::kReadUncommitted, Along::kSessions,
     "no dirty writes: the writes of two transactions do not interleave, in an order that respects "
     "each session",
     "strong-session-PL-1", "Elle: strong-session-read-uncommitted"},
    {Level::kStrongReadUncommitted, "strong-read-uncommitted", Strength::kReadUncommitted,
     Along::kTime,
     "no dirty writes: the writes of two transactions do not interleave, in real-time order",
     "strong-PL-1", "Elle: strong-read-uncommitted"},
    {Level::kReadCommitted, "read-committed", Strength::kReadCommitted, Along::kNothing,
     "no dirty reads: only the final writes of committed transactions are read", "PL-2 RC",
     "Elle: read-committed"},
    {Level::kStrongSessionReadCommitted, "strong-session-read-committed", Strength::kReadCommitted,
     Along::kSessions,
     "no dirty reads: only the final writes of committed transactions are read, in an order that "
     "respects each session",
     "strong-session-PL-2", "Elle: strong-session-read-committed"},
    {Level::kStrongReadCommitted, "strong-read-committed", Strength::kReadCommitted, Along::kTime,
     "no dirty reads: only the final writes of committed transactions are read, in real-time order",
     "strong-PL-2", "Elle: strong-read-committed"},
    {Level::kMonotonicAtomicView, "monotonic-atomic-view", Strength::kMonotonicAtomicView,
     Along::kNothing, "once a transaction has read from another, it sees all that the other wrote",
     "MAV", ""},
    {Level::kStrongSessionMonotonicAtomicView, "strong-session-monotonic-atomic-view",
     Strength::kMonotonicAtomicView, Along::kSessions,
     "once a transaction has read from another, it sees all that the other wrote, in an order that "
     "respects each session",
     "strong-session-MAV", "AWDIT, Plume, dbcop: read committed"},
    {Level::kReadAtomic, "read-atomic", Strength::kReadAtomic, Along::kNothing,
     "the writes of a transaction are seen all together, or not at all", "RA", ""},
    {Level::kStrongSessionReadAtomic, "strong-session-read-atomic", Strength::kReadAtomic,
     Along::kSessions,
     "the writes of a transaction are seen all together, or not at all, and a session sees its own "
     "transactions",
     "strong-session-RA", "AWDIT, Plume, dbcop: read atomic"},
    {Level::kCausal, "causal", Strength::kCausal, Along::kSessions,
     "a transaction is seen only with everything that it depends on, earlier ones of its client "
     "included",
     "causal-consistency CC TCC causal-cerone", "AWDIT, dbcop: causal; Plume: TCC"},
    {Level::kPrefix, "prefix", Strength::kPrefix, Along::kNothing,
     "each transaction reads a prefix of one commit order", "prefix-consistency PC", ""},
    {Level::kStrongSessionPrefix, "strong-session-prefix", Strength::kPrefix, Along::kSessions,
     "each transaction reads a prefix of one commit order, and a session sees its own transactions",
     "strong-session-PC", "dbcop: prefix"},
    {Level::kSnapshot, "snapshot-isolation", Strength::kSnapshot, Along::kNothing,
     "each transaction reads from a snapshot, and of two concurrent writers of one key only one "
     "commits",
     "SI PL-SI snapshot", "Elle: snapshot-isolation"},
    {Level::kStrongSessionSnapshot, "strong-session-snapshot-isolation", Strength::kSnapshot,
     Along::kSessions,
     "each transaction reads from a snapshot, and of two concurrent writers of one key only one "
     "commits, and a session sees its own transactions",
     "strong-session-SI PL-SSI",
     "Elle: strong-session-snapshot-isolation; PolySI; dbcop: snapshot isolation"},
    {Level::kStrongSnapshot, "strong-snapshot-isolation", Strength::kSnapshot, Along::kTime,
     "each transaction reads from a snapshot, and of two concurrent writers of one key only one "
     "commits, and the snapshot has all that committed before it began",
     "strong-SI", "Elle: strong-snapshot-isolation"},
    {Level::kSerializable, "serializable", Strength::kSerializable, Along::kNothing,
     "as if transactions ran one by one", "SER PL-3 PL-2.99 repeatable-read",
     "Elle: serializable, and repeatable-read where nothing is read by a predicate; Cobra"},
    {Level::kStrongSessionSerializable, "strong-session-serializable", Strength::kSerializable,
     Along::kSessions, "as if transactions ran one by one, in an order that respects each session",
     "strong-session-SER", "Elle: strong-session-serializable; dbcop: serializable"},
    {Level::kStrictSerializable, "strict-serializable", Strength::kSerializable, Along::kTime,
     "as if transactions ran one by one, in real-time order",
     "strong-serializable PL-SS SSER strict", "Elle: strict-serializable"},
}};

bool among(std::string_view name, std::string_view names) {
  const std::vector<std::string> all = split_terminated(ascii_lower(names), ' ');
  return std::ranges::find(all, ascii_lower(name)) != all.end();
}

}  // namespace

std::span<const LevelInfo> isolation_levels() { return kLevels; }

const LevelInfo& info_of(IsolationLevel level) {
  const LevelInfo& info = kLevels.at(static_cast<size_t>(level));
  SEEDBED_CHECK(info.level == level);
  return info;
}

std::string_view to_string(IsolationLevel level) { return info_of(level).name; }

std::string to_string(const std::vector<IsolationLevel>& levels) {
  std::string names;
  for (const IsolationLevel level : levels) {
    if (!names.empty()) names += ", ";
    names += to_string(level);
  }
  return names;
}

const LevelInfo* find_level(std::string_view name) {
  const auto found = std::find_if(kLevels.begin(), kLevels.end(), [&](const LevelInfo& info) {
    return ascii_lower(name) == ascii_lower(info.name) || among(name, info.aliases);
  });
  return found == kLevels.end() ? nullptr : &*found;
}

bool implies(IsolationLevel a, IsolationLevel b) {
  return info_of(a).strength >= info_of(b).strength && info_of(a).along >= info_of(b).along;
}

std::vector<IsolationLevel> strongest(const std::vector<IsolationLevel>& levels) {
  std::vector<IsolationLevel> kept;
  for (const IsolationLevel one : levels) {
    if (std::none_of(levels.begin(), levels.end(),
                     [&](IsolationLevel other) { return other != one && implies(other, one); })) {
      kept.push_back(one);
    }
  }
  return kept;
}

std::vector<IsolationLevel> weakest(const std::vector<IsolationLevel>& levels) {
  std::vector<IsolationLevel> kept;
  for (const IsolationLevel one : levels) {
    if (std::none_of(levels.begin(), levels.end(),
                     [&](IsolationLevel other) { return other != one && implies(one, other); })) {
      kept.push_back(one);
    }
  }
  return kept;
}

}  // namespace seedbed
