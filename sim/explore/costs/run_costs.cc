#include "sim/explore/costs/run_costs.h"

#include <google/protobuf/message.h>

#include <algorithm>
#include <cctype>
#include <functional>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "sim/check/replicas/durable_image.h"
#include "sim/core/arena/arena.h"
#include "sim/core/asides.h"
#include "sim/core/component_event.h"
#include "sim/explore/measure.h"
#include "sim/history/history.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

// "store:seedbed.raft.wire.Query.Request" becomes "store:Query.Request". Packages have lower case.
std::string type_without_package(std::string_view name) {
  const size_t component = name.rfind(kComponentSeparator) + 1;
  std::string_view type = name.substr(component);
  while (type.find('.') != std::string_view::npos && std::islower(type.front()) != 0)
    type.remove_prefix(type.find('.') + 1);
  return std::string(name.substr(0, component)).append(type);
}

// Files that differ only in their numbers, such as the segments of a log, are one part: "log.#".
std::string kind_of_file(std::string_view path) {
  std::string kind;
  for (const char c : path) {
    if (std::isdigit(static_cast<unsigned char>(c)) == 0) {
      kind += c;
    } else if (!kind.ends_with('#')) {
      kind += '#';
    }
  }
  return kind;
}

double in_ms(Duration time) { return std::chrono::duration<double, std::milli>(time).count(); }

class CostMeter final : public EventSink, public Asides {
 public:
  explicit CostMeter(const Scenario& resolved)
      : name_of_message_(resolved.protocol->message_name), clients_(make_setup(resolved).clients) {}

  EventKinds interests() const override {
    return EventKinds(EventKind::kSend, EventKind::kInvoke, EventKind::kReturn, EventKind::kCrash,
                      EventKind::kDiskSubmit, EventKind::kDurable, EventKind::kStart,
                      EventKind::kHeal, EventKind::kEnd);
  }
  void on_disk_operation(std::string_view kind) override { is_sync_ = kind.starts_with("sync"); }

  void on_event(const TraceEvent& event) override {
    const RunArena::Outside outside;
    switch (event.kind) {
      case EventKind::kSend: return send(event);
      case EventKind::kDiskSubmit:
        if (is_sync_) ++syncs_[kind_of_file(event.name)];
        return;
      case EventKind::kDurable:
      case EventKind::kStart: return disks_[event.node].apply(event);
      case EventKind::kHeal: healed_at_ = event.time; return;
      case EventKind::kEnd: return end_pause(event.time);
      default:
        if (std::ranges::binary_search(clients_, event.node)) follow_client(event);
    }
  }

  std::map<CostName, double> costs() const {
    std::map<CostName, double> values;
    add_traffic(values);
    add_latencies(values);
    values[{"stored bytes", ""}] = 0;
    for (const auto& [node, disk] : disks_) {
      for (const auto& [path, file] : disk.names())
        add(values, {"stored bytes", kind_of_file(path)}, disk.file(file).bytes().size());
    }
    return values;
  }

 private:
  struct Sent {
    Time time{};
    const std::string* type = nullptr;
    size_t bytes = 0;
  };

  // Adds to a part and to its whole.
  static void add(std::map<CostName, double>& values, const CostName& name, size_t count,
                  double divisor = 1) {
    values[name] += static_cast<double>(count) / divisor;
    if (!name.part.empty()) values[{name.cost, ""}] += static_cast<double>(count) / divisor;
  }

  void send(const TraceEvent& event) {
    std::string type = name_of_message_ ? name_of_message_(event) : "";
    if (type.empty()) type = type_without_package(event.name);
    sent_.push_back({.time = event.time,
                     .type = &*types_.insert(std::move(type)).first,
                     .bytes = event.payload == nullptr ? 0 : event.payload->ByteSizeLong()});
  }

  void follow_client(const TraceEvent& event) {
    if (event.kind == EventKind::kInvoke) {
      end_pause(event.time);
      open_[{event.node, event.id}] = event.time;
      ++operations_;
      return;
    }
    if (event.kind == EventKind::kCrash) {
      std::erase_if(open_, [&](const auto& entry) { return entry.first.first == event.node; });
    } else if (const auto asked = open_.extract({event.node, event.id});
               asked && outcome_from(event.value) == Outcome::kOk) {
      latencies_[std::string(event.name)].push_back(event.time - asked.mapped());
    }
    last_end_ = event.time;
  }

  // The system is idle in the later half of the longest time after the healing in which no client
  // waits. In the earlier half it may still finish what the clients have asked for.
  void end_pause(Time now) {
    if (!healed_at_ || !open_.empty()) return;
    const Duration half = (now - std::max(last_end_, *healed_at_)) / 2;
    if (half <= idle_until_ - idle_from_) return;
    idle_from_ = now - half;
    idle_until_ = now;
  }

  void add_traffic(std::map<CostName, double>& values) const {
    const std::string messages(kMessagesCost);
    const auto operations = static_cast<double>(operations_);
    const double idle_seconds = in_ms(idle_until_ - idle_from_) / 1000;
    if (idle_seconds > 0) {
      values[{"idle messages per second", ""}] = values[{"idle bytes per second", ""}] = 0;
    }
    for (const auto& [time, type, bytes] : sent_) {
      if (time > idle_from_ && time <= idle_until_) {
        add(values, {"idle messages per second", *type}, 1, idle_seconds);
        add(values, {"idle bytes per second", *type}, bytes, idle_seconds);
      } else if (time <= last_end_ && operations > 0) {
        add(values, {messages, *type}, 1, operations);
        add(values, {"bytes per operation", *type}, bytes, operations);
      }
    }
    if (operations == 0) return;
    values[{"syncs per operation", ""}] = 0;
    for (const auto& [file, count] : syncs_)
      add(values, {"syncs per operation", file}, count, operations);
  }

  void add_latencies(std::map<CostName, double>& values) const {
    std::vector<Duration> all;
    for (const auto& [function, latencies] : latencies_) {
      values[{"median latency of " + function + " in ms", ""}] = in_ms(*percentile(latencies, 50));
      all.insert(all.end(), latencies.begin(), latencies.end());
    }
    if (const std::optional<Duration> slow = percentile(std::move(all), 90))
      values[{"90th percentile of latency in ms", ""}] = in_ms(*slow);
  }

  std::function<std::string(const TraceEvent& event)> name_of_message_;
  std::vector<NodeId> clients_;
  std::set<std::string> types_;
  std::vector<Sent> sent_;
  bool is_sync_ = false;                 // the next disk operation
  std::map<std::string, size_t> syncs_;  // by the kind of file
  std::map<NodeId, DurableImage> disks_;
  std::map<std::pair<NodeId, uint64_t>, Time> open_;
  std::map<std::string, std::vector<Duration>> latencies_;  // by function, of those that ended ok
  uint64_t operations_ = 0;
  Time last_end_{};  // of any client's operation
  std::optional<Time> healed_at_;
  Time idle_from_{};
  Time idle_until_{};
};

}  // namespace

RunCosts measure_costs(Runner& runner, const Scenario& scenario, uint64_t seed) {
  const Scenario resolved = resolve(scenario, seed);
  CostMeter meter(resolved);
  const Asides::Listening listening(meter);
  RunResult result = runner.run(resolved, seed, {.watchers = {&meter}});
  return {.result = std::move(result), .values = meter.costs()};
}

}  // namespace seedbed
