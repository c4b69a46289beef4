#include "sim/report/migration_profile.h"

#include <algorithm>
#include <array>
#include <utility>

#include "sim/check/payload.h"
#include "sim/core/check.h"
#include "sim/core/component_event.h"
#include "sim/history/history.h"
#include "sim/history/orders.h"
#include "sim/trace/reader.h"
#include "sim/world/migration_report.pb.h"

namespace seedbed {
namespace {

constexpr EventIndex kNotYet{UINT64_MAX};  // later than every event

}  // namespace

struct MigrationProfiler::Report {
  EventIndex index{};
  Time time{};
  std::string component;  // the outermost one
  world::MigrationReport content;
};

struct MigrationProfiler::Invocation {
  EventIndex invoked{};
  EventIndex returned = kNotYet;
  TimedOperation operation;
};

namespace {

using world::MigrationReport;

bool only_reads(const Operation& operation) {
  constexpr std::array<std::string_view, 9> kReads{
      kGet,           kRead, kContains, kReadAll, kFinalRead, shop::kOrderStatus, shop::kStockLevel,
      shop::kInspect, "poll"};
  std::string_view function = operation.function;
  function.remove_prefix(function.rfind(kComponentSeparator) + 1);  // npos + 1 is 0
  if (function == kTransaction) {
    return std::none_of(operation.steps.begin(), operation.steps.end(),
                        [](const TransactionStep& step) { return step.changes(); });
  }
  return std::find(kReads.begin(), kReads.end(), function) != kReads.end();
}

// Builds one migration from its reports, in their order. Intervals end at kNever while they last.
class MigrationBuilder {
 public:
  MigrationBuilder(std::string name, EventIndex index, Time time)
      : migration_{.name = std::move(name), .time = {.begin = time, .end = kNever}},
        first_(index) {}

  void add(const MigrationReport& report, EventIndex index, Time time) {
    // What was moved since the last report belongs to the phase that this report ends.
    const size_t running = std::max<size_t>(migration_.phases.size(), 1) - 1;
    add_milestone(report.milestone(), index, time);
    add_phase(report.phase(), time);
    migration_.bytes_moved += report.bytes_moved();
    migration_.rows_moved += report.rows_moved();
    if (migration_.phases.empty()) return;
    migration_.phases[running].bytes_moved += report.bytes_moved();
    migration_.phases[running].rows_moved += report.rows_moved();
  }

  OneMigration finish(Time end_of_trace) const {
    OneMigration migration = migration_;
    const Time end = migration.time.end = std::min(migration.time.end, end_of_trace);
    if (!migration.phases.empty()) migration.phases.back().time.end = end;
    std::optional<TimeRange>& pause = migration.write_pause;
    if (pause && pause->end == kNever) pause->end = end;
    return migration;
  }

  EventIndex first() const { return first_; }
  EventIndex last() const { return last_; }

 private:
  bool is_over() const { return last_ != kNotYet; }

  void add_milestone(MigrationReport::Milestone milestone, EventIndex index, Time time) {
    std::optional<TimeRange>& pause = migration_.write_pause;
    if (milestone == MigrationReport::MILESTONE_WRITES_RESUMED && pause) {
      pause->end = std::min(pause->end, time);
    }
    if (is_over()) return;
    if (milestone == MigrationReport::MILESTONE_WRITES_PAUSED && !pause) {
      pause = TimeRange{.begin = time, .end = kNever};
    }
    const bool completed = milestone == MigrationReport::MILESTONE_COMPLETED;
    if (!completed && milestone != MigrationReport::MILESTONE_ROLLED_BACK) return;
    using Outcome = OneMigration::Outcome;
    migration_.outcome = completed ? Outcome::kCompleted : Outcome::kRolledBack;
    migration_.time.end = time;
    last_ = index;
  }

  void add_phase(const std::string& name, Time time) {
    if (name.empty() || is_over() || !phase_names_.insert(name).second) return;
    if (!migration_.phases.empty()) migration_.phases.back().time.end = time;
    migration_.phases.push_back({.name = name, .time = {.begin = time, .end = kNever}});
  }

  OneMigration migration_;
  std::set<std::string> phase_names_;
  EventIndex first_;
  EventIndex last_ = kNotYet;  // the report of its outcome
};

// Tells the period of an operation by the order of events, since many events share a time.
class PeriodFinder {
 public:
  // `migrations` are in the order in which they began.
  explicit PeriodFinder(const std::vector<MigrationBuilder>& migrations) {
    for (const MigrationBuilder& migration : migrations) {
      begins_.push_back(migration.first());
      latest_end_.push_back(latest_end_.empty() ? migration.last()
                                                : std::max(latest_end_.back(), migration.last()));
    }
  }

  MigrationPeriod period_of(EventIndex invoked, EventIndex returned) const {
    const auto begun = std::lower_bound(begins_.begin(), begins_.end(), returned) - begins_.begin();
    if (begun == 0) return MigrationPeriod::kBefore;
    return invoked < latest_end_[static_cast<size_t>(begun) - 1] ? MigrationPeriod::kDuring
                                                                 : MigrationPeriod::kAfter;
  }

 private:
  std::vector<EventIndex> begins_;
  std::vector<EventIndex> latest_end_;  // of the migrations up to that one
};

PeriodProfile profile_period(const std::vector<TimedOperation>& operations, MigrationPeriod period,
                             bool writes) {
  PeriodProfile profile{.period = period, .writes = writes};
  std::vector<Duration> latencies;
  for (const TimedOperation& operation : operations) {
    if (operation.period != period || operation.writes != writes) continue;
    ++profile.operations;
    if (operation.ok) latencies.push_back(operation.time.length());
  }
  profile.ok = latencies.size();
  if (latencies.empty()) return profile;
  std::sort(latencies.begin(), latencies.end());
  profile.median = latencies[(latencies.size() - 1) / 2];
  profile.p99 = latencies[(latencies.size() - 1) * 99 / 100];
  profile.longest = latencies.back();
  return profile;
}

}  // namespace

std::string_view to_string(OneMigration::Outcome outcome) {
  constexpr std::array<std::string_view, 3> kNames{"unfinished", "completed", "rolled_back"};
  return kNames.at(static_cast<size_t>(outcome));
}

std::string_view to_string(MigrationPeriod period) {
  constexpr std::array<std::string_view, 3> kNames{"before", "during", "after"};
  return kNames.at(static_cast<size_t>(period));
}

MigrationProfiler::MigrationProfiler(Options options) : options_(std::move(options)) {}
MigrationProfiler::~MigrationProfiler() = default;

void MigrationProfiler::on_event(const TraceEvent& event) {
  end_ = event.time;
  if (event.kind == EventKind::kProbe) {
    // By the payload's type, since a component changes the name and the hash of its probes.
    const auto* report = payload_if<MigrationReport>(event);
    if (report == nullptr) return;
    const size_t separator = event.name.find(kComponentSeparator);
    const size_t length = separator == std::string_view::npos ? 0 : separator;
    reports_.push_back(
        {event.index, event.time, std::string(event.name.substr(0, length)), *report});
  }
  if (options_.servers.contains(event.node)) return;
  if (event.kind == EventKind::kInvoke) {
    running_[event.id] = invocations_.size();
    invocations_.push_back({.invoked = event.index,
                            .operation = {.time = {.begin = event.time, .end = kNever},
                                          .writes = !only_reads(entry_from(event).operation)}});
  } else if (event.kind == EventKind::kReturn) {
    const auto running = running_.extract(event.id);
    if (running.empty()) refuse(event, "has no invocation");
    Invocation& invocation = invocations_[running.mapped()];
    invocation.returned = event.index;
    invocation.operation.time.end = event.time;
    invocation.operation.ok = event.value == static_cast<uint64_t>(Outcome::kOk);
  }
}

// The reports, with the component in the migration's name where that name alone is ambiguous.
std::vector<MigrationProfiler::Report> MigrationProfiler::named_reports() const {
  std::map<std::string, std::set<std::string>> begun_in;
  for (const Report& report : reports_) {
    if (options_.has_components && report.content.milestone() == MigrationReport::MILESTONE_BEGUN) {
      begun_in[report.content.migration()].insert(report.component);
    }
  }
  std::vector<Report> reports = reports_;
  for (Report& report : reports) {
    if (begun_in[report.content.migration()].size() < 2) continue;
    report.content.set_migration(report.component + kComponentSeparator +
                                 report.content.migration());
  }
  return reports;
}

MigrationProfile MigrationProfiler::profile() const {
  std::vector<MigrationBuilder> builders;
  std::map<std::string, size_t> positions;
  for (const Report& report : named_reports()) {
    const std::string& name = report.content.migration();
    const auto [position, is_new] = positions.try_emplace(name, builders.size());
    if (is_new) builders.emplace_back(name, report.index, report.time);
    builders[position->second].add(report.content, report.index, report.time);
  }
  MigrationProfile profile;
  for (const MigrationBuilder& builder : builders)
    profile.migrations.push_back(builder.finish(end_));
  const PeriodFinder periods(builders);
  for (const Invocation& invocation : invocations_) {
    TimedOperation& operation = profile.operations.emplace_back(invocation.operation);
    operation.time.end = std::min(operation.time.end, end_);
    operation.period = periods.period_of(invocation.invoked, invocation.returned);
  }
  for (const MigrationPeriod period :
       {MigrationPeriod::kBefore, MigrationPeriod::kDuring, MigrationPeriod::kAfter}) {
    for (const bool writes : {false, true}) {
      profile.periods.push_back(profile_period(profile.operations, period, writes));
    }
  }
  return profile;
}

MigrationProfile profile_migrations(TraceReader& reader) {
  const trace::Header& header = reader.header();
  if (!header.payloads()) {
    throw ConfigError(reader.name() + ": recorded without payloads, so it shows no migration");
  }
  MigrationProfiler::Options options{
      .has_components = ("\n" + header.scenario()).find("\ncomponent {") != std::string::npos};
  // node_names() calls servers n1, n2 and so on, and clients c4, c5.
  for (int i = 0; i < header.nodes_size(); ++i) {
    if (header.nodes(i).starts_with('n')) options.servers.insert(static_cast<NodeId>(i + 1));
  }
  MigrationProfiler profiler(std::move(options));
  replay(reader, {&profiler});
  if (!reader.complete()) throw ConfigError(reader.ending());
  return profiler.profile();
}

}  // namespace seedbed
