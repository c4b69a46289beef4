#include "sim/explore/measure.h"

#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <numeric>
#include <utility>

#include "sim/core/arena/arena.h"
#include "sim/core/component_event.h"
#include "sim/explore/expectation.h"
#include "sim/history/operation.h"
#include "sim/run/defaults.h"
#include "sim/run/plan/nodes.h"
#include "sim/run/roles/setup_phase.h"
#include "sim/run/run.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// Follows one run: which operation each event belongs to, and what became of it.
class Follower final : public EventSink {
 public:
  Follower(const run::Scenario& data, Measures& measures)
      : measures_(measures),
        servers_(static_cast<uint64_t>(servers_of(data))),
        load_end_(kStart + 1ms * VALUE_OR_DEFAULT(data.faults(), end_ms)) {}

  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    set_off_by_.resize(number(event.index) + 1, 0);
    uint64_t& operation = set_off_by_.back();
    operation = set_off_by_[number(event.cause)];
    switch (event.kind) {
      case EventKind::kInvoke: operation = invoke(event); return;
      case EventKind::kReturn: operation = end(event); return;
      case EventKind::kSend: return send(event, operation);
      case EventKind::kFaultBegin: return begin_fault(event.time);
      case EventKind::kFaultEnd: return end_fault(event.time);
      case EventKind::kChoice: load_end_ += origin_in(event).value_or(Duration::zero()); return;
      case EventKind::kEnd: return finish(event.time);
      default: return;
    }
  }

 private:
  struct Asked {
    OperationMeasures* measures = nullptr;
    Time at{};
    bool under_faults = false;
    bool by_client = false;
    bool ok = false;
    std::optional<Time> ended;
    std::optional<Entry> entry;  // of a client's operation, until it ends
  };
  using Interval = FaultPeriod;
  struct WhoAsks {
    std::optional<Time> since;  // it has asked for something, and got nothing yet
    bool asking = false;
    Time last{};  // when its last operation ended

    void ask(Time now) {
      if (!since) since = now;
      asking = true;
    }
  };

  uint64_t invoke(const TraceEvent& event) {
    OperationMeasures& measures = measures_.operations[std::string(event.name)];
    const bool by_client = number(event.node) > servers_;
    asked_[event.id] = {.measures = &measures,
                        .at = event.time,
                        .under_faults = faults_ > 0,
                        .by_client = by_client};
    if (by_client) {
      ++measures_.of_clients.asked;
      asked_[event.id].entry = entry_from(event);
      clients_[event.node].ask(event.time);
    }
    ++measures.asked;
    return event.id;
  }

  // What its client does next is not the operation's affair.
  uint64_t end(const TraceEvent& event) {
    Asked& asked = asked_.at(event.id);
    asked.ended = event.time;
    asked.ok = outcome_from(event.value) == Outcome::kOk;
    if (asked.entry) end_for_client(*std::exchange(asked.entry, std::nullopt), event);
    if (!asked.ok) return 0;
    const auto latencies = asked.under_faults ? &OperationMeasures::latencies_under_faults
                                              : &OperationMeasures::latencies;
    (asked.measures->*latencies).push_back(event.time - asked.at);
    if (asked.by_client) (measures_.of_clients.*latencies).push_back(event.time - asked.at);
    if (asked.at >= kStart + Measures::kWarmUp && event.time < load_end_) {
      asked.measures->warm_latencies.push_back(event.time - asked.at);
      if (asked.by_client) measures_.of_clients.warm_latencies.push_back(event.time - asked.at);
    }
    return 0;
  }

  void end_for_client(Entry entry, const TraceEvent& event) {
    entry.response = response_from(event);
    entry.returned = event.index;
    entry.returned_at = event.time;
    WhoAsks& client = clients_.at(event.node);
    client.asking = false;
    client.last = event.time;
    if (entry.ok()) {
      waits_.push_back({.begin = *client.since, .end = event.time});
      client.since.reset();
    }
    anomalies_.add(std::move(entry));
  }

  void send(const TraceEvent& event, uint64_t operation) {
    const std::string_view type = event.name.substr(event.name.rfind(kComponentSeparator) + 1);
    if (!message_types_.contains(type)) message_types_.emplace(type);
    const auto asked = asked_.find(operation);
    if (asked == asked_.end()) return;
    const std::optional<Time>& ended = asked->second.ended;
    const bool late = ended && event.time - *ended > Measures::kPatience;
    if (late) return;
    ++asked->second.measures->messages;
    ++measures_.of_clients.messages;
    for (const NodeId node : {event.node, event.peer}) {
      if (number(node) <= servers_) ++server_messages_[node];
    }
  }

  void begin_fault(Time now) {
    if (faults_++ == 0) trouble_.push_back({.begin = now, .end = Time::max()});
  }
  void end_fault(Time now) {
    if (--faults_ == 0) trouble_.back().end = now;
  }

  // How much of an interval lies in times of trouble.
  Duration troubled(const Interval& interval) const {
    Duration sum{};
    for (const Interval& fault : trouble_) {
      const Time begin = std::max(interval.begin, fault.begin);
      const Time end = std::min(interval.end, fault.end);
      if (begin < end) sum += end - begin;
    }
    return sum;
  }

  // Counts the operations invoked before `limit`, and the time that they span. Returns false if
  // there are none.
  bool count_load(Time limit, Time now) {
    Interval load{.begin = kNever, .end = kStart};
    for (const auto& [id, asked] : asked_) {
      if (asked.at >= limit) continue;
      load.begin = std::min(load.begin, asked.at);
      load.end = std::max(load.end, asked.ended.value_or(now));
      if (asked.ok) ++asked.measures->ok_under_load;
      if (asked.ok && asked.by_client) ++measures_.of_clients.ok_under_load;
    }
    if (load.begin == kNever) return false;
    measures_.load_time += load.end - load.begin;
    return true;
  }

  void count_anomalies_and_traffic() {
    for (const auto& [id, asked] : asked_) {
      if (asked.entry) anomalies_.add(*asked.entry);
    }
    measures_.anomalies += anomalies_.count(trouble_);
    uint64_t busiest = 0;
    for (const auto& [server, messages] : server_messages_) busiest = std::max(busiest, messages);
    measures_.busiest_server_messages += busiest;
    measures_.message_types.insert(message_types_.begin(), message_types_.end());
  }

  void finish(Time now) {
    count_anomalies_and_traffic();
    if (!count_load(load_end_, now)) count_load(kNever, now);
    const auto clients = static_cast<int64_t>(clients_.size());
    add({.begin = kStart, .end = now}, clients, &Service::time);
    for (const auto& [node, client] : clients_) {
      if (!client.since) continue;
      waits_.push_back({.begin = *client.since, .end = client.asking ? now : client.last});
    }
    for (Interval wait : waits_) {
      wait.begin += Measures::kPatience;
      if (wait.begin < wait.end) add(wait, 1, &Service::unserved);
    }
  }
  void add(const Interval& interval, int64_t times, Duration Service::*what) {
    const Duration bad = troubled(interval);
    measures_.under_faults.*what += bad * times;
    measures_.in_peace.*what += (interval.end - interval.begin - bad) * times;
  }

  Measures& measures_;
  uint64_t servers_;  // nodes 1 to this are servers
  Time load_end_;
  std::vector<uint64_t> set_off_by_;  // by event: the operation that caused it; 0: none
  std::map<uint64_t, Asked> asked_;
  std::map<NodeId, WhoAsks> clients_;
  std::vector<Interval> waits_;    // from a client's question to the next answer that is ok
  std::vector<Interval> trouble_;  // times at which a fault was on
  int64_t faults_ = 0;             // that are on
  AnomalyCounter anomalies_;
  std::map<NodeId, uint64_t> server_messages_;  // that operations caused, sent or received
  std::set<std::string, std::less<>> message_types_;
};

// What a protocol tells of its own.
class SpanFollower final : public EventSink {
 public:
  SpanFollower(const Scenario& scenario, Measures& measures) {
    if (!scenario.protocol->make_spans) return;
    setup_ = make_setup(scenario);
    inner_ = scenario.protocol->make_spans(setup_, [&measures](const Span& span) {
      SpanMeasures& all = measures.spans[std::string(span.what)];
      all.lengths.push_back(span.end - span.begin);
      if (!span.over) ++all.open;
    });
  }
  EventKinds interests() const override { return inner_ ? inner_->interests() : EventKinds(); }
  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    inner_->on_event(event);
  }

 private:
  Setup setup_;
  std::unique_ptr<EventSink> inner_;
};

void count(const RunResult& result, Measures& measures) {
  ++measures.verdicts[static_cast<size_t>(result.verdict)];
  measures.first_seeds.try_emplace(result.verdict, result.seed);
  if (result.verdict == Verdict::kInconclusive && is_resource_limit(result.run_end) &&
      measures.cut_off.empty())
    measures.cut_off = fmt::format("seed {}: {}", result.seed, result.reason);
  for (const auto& [probe, times] : result.probes) measures.probes[probe] += times;
  for (const CheckResult& check : result.checks) {
    ++measures.checked[check.name];
    const bool found =
        check.status != CheckStatus::kPass && check.status != CheckStatus::kInconclusive;
    if (!found) continue;
    ++measures.broken[check.name];
    if (!check.weakness.empty()) measures.weaknesses[check.name] = check.weakness;
  }
}

}  // namespace

uint64_t Measures::runs() const {
  return std::accumulate(verdicts.begin(), verdicts.end(), uint64_t{0});
}

Measures measure(const Scenario& scenario, const MeasureOptions& options) {
  Measures measures;
  Runner runner;
  for (uint64_t run = 0; run < options.count; ++run) {
    if (options.interrupted && options.interrupted()) break;
    const uint64_t seed = options.first_seed + run;
    const Scenario resolved = resolve(scenario, seed);
    Follower operations(resolved.data, measures);
    SpanFollower spans(resolved, measures);
    const RunResult result = runner.run(resolved, seed, {.watchers = {&operations, &spans}});
    count(result, measures);
    const Judgement judgement = judge(resolved, result);
    if (!judgement.expected_verdict) ++measures.unexpected;
    if (judgement.inconclusive) ++measures.inconclusive;
    if (options.progress) options.progress(run + 1);
  }
  return measures;
}

std::optional<Duration> percentile(std::vector<Duration> values, uint64_t percent) {
  if (values.empty()) return std::nullopt;
  const size_t place = (values.size() - 1) * percent / 100;
  std::nth_element(values.begin(), values.begin() + static_cast<ptrdiff_t>(place), values.end());
  return values[place];
}

}  // namespace seedbed
