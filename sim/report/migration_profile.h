// MigrationProfile: what the migrations in a trace took, and what they cost the clients.
//
//   TraceReader reader(bytes, "run.seedtrace");
//   const MigrationProfile profile = profile_migrations(reader);
//   profile.migrations[0].write_pause
//
// It knows no protocol: it goes by the probes of sim/world/migration_report.proto, and by the
// clients' operations. docs/reference/migrations.md has the rules.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/event.h"

namespace seedbed {

class TraceReader;

struct TimeRange {
  Time begin{};
  Time end{};

  Duration length() const { return end - begin; }
};

struct PhaseProfile {
  std::string name;
  TimeRange time;
  uint64_t bytes_moved = 0;
  uint64_t rows_moved = 0;
};

struct OneMigration {
  enum class Outcome : uint8_t { kUnfinished, kCompleted, kRolledBack };

  std::string name;
  Outcome outcome = Outcome::kUnfinished;
  TimeRange time;  // an unfinished migration lasts until the trace ends
  std::optional<TimeRange> write_pause;
  uint64_t bytes_moved = 0;
  uint64_t rows_moved = 0;
  std::vector<PhaseProfile> phases;  // in their order
};
// "unfinished", "completed", "rolled_back".
std::string_view to_string(OneMigration::Outcome outcome);

// An operation is kDuring if it overlaps a migration, and kAfter also between two migrations.
enum class MigrationPeriod : uint8_t { kBefore, kDuring, kAfter };
// "before", "during", "after".
std::string_view to_string(MigrationPeriod period);

struct TimedOperation {
  TimeRange time;  // an operation that never returned lasts until the trace ends
  bool writes = false;
  bool ok = false;
  MigrationPeriod period{};
};

struct PeriodProfile {
  MigrationPeriod period{};
  bool writes = false;
  uint64_t operations = 0;
  uint64_t ok = 0;
  // Of the operations that ended ok; nothing if there are none.
  std::optional<Duration> median;
  std::optional<Duration> p99;
  std::optional<Duration> longest;
};

struct MigrationProfile {
  std::vector<OneMigration> migrations;    // in the order in which they began
  std::vector<PeriodProfile> periods;      // reads and writes of each period: always six
  std::vector<TimedOperation> operations;  // in the order of their invocations
};

// Collects the events of a run for a MigrationProfile. Throws ConfigError on a return without an
// invocation.
class MigrationProfiler final : public EventSink {
 public:
  struct Options {
    std::set<NodeId> servers;  // their operations on other components are left out
    // Whether the scenario has components. If several of them begin a migration of one name, each
    // has its own, called "COMPONENT:NAME".
    bool has_components = false;
  };
  explicit MigrationProfiler(Options options);
  ~MigrationProfiler() override;

  void on_event(const TraceEvent& event) override;
  MigrationProfile profile() const;

 private:
  struct Report;
  struct Invocation;

  std::vector<Report> named_reports() const;

  Options options_;
  std::vector<Report> reports_;
  std::vector<Invocation> invocations_;
  std::map<uint64_t, size_t> running_;  // by operation id: its position in invocations_
  Time end_ = kStart;
};

// Reads the whole trace. Throws ConfigError if it is cut off or damaged, or has no payloads.
MigrationProfile profile_migrations(TraceReader& reader);

}  // namespace seedbed
