#include "sim/run/components/composed_protocol.h"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

#include "sim/core/component_event.h"
#include "sim/core/join.h"
#include "sim/run/components/component_checks.h"
#include "sim/run/components/components.h"

namespace seedbed {
namespace {

using Specs = std::vector<ComponentSpec>;
using EventText = std::function<std::string(const TraceEvent& event)>;

bool is_placed_on(const Component& component, NodeId server) {
  const std::vector<NodeId>& servers = component.setup.servers;
  return std::binary_search(servers.begin(), servers.end(), server);
}

// --- Processes and faults ---

class ComponentHost final : public Process {
 public:
  ComponentHost(Env& env, std::vector<std::pair<std::string, ProcessFactory>> components)
      : env_(env), components_(std::move(components)) {}

  void start() override {
    for (auto& [name, make] : components_) env_.start_component(name, std::move(make));
  }

 private:
  Env& env_;
  std::vector<std::pair<std::string, ProcessFactory>> components_;
};

// Keeps an operator's orders about other servers from a component: it cannot take them in.
class PlacedProcess final : public Process {
 public:
  PlacedProcess(const Component& component, std::unique_ptr<Process> process)
      : component_(component), process_(std::move(process)) {}

  void start() override { process_->start(); }
  void operate(std::string_view order, NodeId about) override {
    if (is_placed_on(component_, about)) process_->operate(order, about);
  }

 private:
  const Component& component_;
  std::unique_ptr<Process> process_;
};

std::unique_ptr<Process> make_composed_server(Env& env, const Setup& setup) {
  std::vector<std::pair<std::string, ProcessFactory>> placed;
  for (const auto& component : setup.components) {
    if (!is_placed_on(*component, env.self())) continue;
    placed.emplace_back(component->name, [&own = *component](Env& scoped) {
      auto process = own.scenario.protocol->make_process(scoped, own.setup);
      INVARIANT(process != nullptr, "make_process of {} returned nothing", own.name);
      return std::make_unique<PlacedProcess>(own, std::move(process));
    });
  }
  return host_components(env, std::move(placed));
}

// The first component on this server that has a listener serves the client.
void serve_by_component(Env& env, const Setup& setup, OutsideClient& client) {
  for (const auto& component : setup.components) {
    const auto& serve = component->scenario.protocol->serve_outside_client;
    if (serve && is_placed_on(*component, env.self())) {
      return serve(env.component(component->name), component->setup, client);
    }
  }
}

// Each component limits how many of its own servers and disks fail. For the rest, the strictest
// component decides.
Tolerance composed_tolerance(const Setup& setup) {
  Tolerance all{.servers_lost = UINT32_MAX,
                .survives_power_loss = true,
                .clock_drift_ppm = INT64_MAX,
                .clock_error = Duration::max(),
                .judges_lost_links = true};
  for (const auto& component : setup.components) {
    const Tolerance own = component->scenario.protocol->survives(component->setup);
    all.budgets.push_back({.servers = component->setup.servers,
                           .servers_down = own.servers_down,
                           .disks_lost = own.disks_lost});
    all.servers_down += own.servers_down;
    all.disks_lost += own.disks_lost;
    all.servers_lost = std::min(*all.servers_lost, own.servers_lost.value_or(own.servers_down));
    all.survives_power_loss = all.survives_power_loss && own.survives_power_loss;
    all.clock_drift_ppm = std::min(all.clock_drift_ppm, own.clock_drift_ppm);
    all.clock_error = std::min(all.clock_error, own.clock_error);
    all.judges_lost_links = all.judges_lost_links && own.judges_lost_links;
    all.vital.insert(all.vital.end(), own.vital.begin(), own.vital.end());
  }
  return all;
}

bool some_component_needs(const Setup& setup, NodeId server) {
  return std::any_of(setup.components.begin(), setup.components.end(), [&](const auto& component) {
    if (!is_placed_on(*component, server)) return false;
    const auto& needs = component->scenario.protocol->needs_server;
    return component->setup.servers.size() == 1 || (needs && needs(component->setup, server));
  });
}

// "orders coordinator, store". A component that runs alike on every server is not mentioned.
std::string composed_part(const Setup& setup, NodeId server) {
  std::vector<std::string> parts;
  for (const auto& component : setup.components) {
    if (!is_placed_on(*component, server)) continue;
    const auto& part_of = component->scenario.protocol->part;
    const std::string part = part_of ? part_of(component->setup, server) : std::string();
    if (!part.empty()) {
      parts.push_back(fmt::format("{} {}", component->name, part));
    } else if (component->setup.servers.size() < setup.servers.size()) {
      parts.push_back(component->name);
    }
  }
  return join_with(parts, ", ");
}

// --- Observers ---

// Shows the observer of each component the events of that component.
class ComponentObservers final : public EventSink {
 public:
  void add(const Component& component, std::unique_ptr<EventSink> sink) {
    observers_.push_back({ComponentFilter(component), sink->interests(), std::move(sink)});
  }

  void on_event(const TraceEvent& event) override {
    for (const Observer& observer : observers_) {
      if (!observer.interests.contains(event.kind)) continue;
      if (const auto own = observer.filter.select(event)) observer.sink->on_event(*own);
    }
  }

 private:
  struct Observer {
    ComponentFilter filter;
    EventKinds interests;
    std::unique_ptr<EventSink> sink;
  };
  std::vector<Observer> observers_;
};

std::unique_ptr<EventSink> composed_coverage(const Setup& setup,
                                             const std::function<void(std::string_view)>& reached) {
  auto all = std::make_unique<ComponentObservers>();
  for (const auto& component : setup.components) {
    const auto& make = component->scenario.protocol->make_coverage;
    if (!make) continue;
    const auto report = [reached, name = component->name](std::string_view probe) {
      reached(qualified(name, probe));
    };
    all->add(*component, make(component->setup, report));
  }
  return all;
}

std::unique_ptr<EventSink> composed_spans(const Setup& setup,
                                          const std::function<void(const Span&)>& went_on) {
  auto all = std::make_unique<ComponentObservers>();
  for (const auto& component : setup.components) {
    const auto& make = component->scenario.protocol->make_spans;
    if (!make) continue;
    const auto report = [went_on, name = component->name](Span span) {
      const std::string what = qualified(name, span.what);
      span.what = what;
      went_on(span);
    };
    all->add(*component, make(component->setup, report));
  }
  return all;
}

// --- Text for reports ---

// Asks the function of the event's component. `text_of` picks that function from a protocol.
template <class TextOf>
EventText by_component(const Specs& components, TextOf text_of, bool names_component) {
  std::vector<std::pair<std::string, EventText>> texts;
  for (const ComponentSpec& component : components) {
    if (EventText text = text_of(*component.protocol)) texts.emplace_back(component.name, text);
  }
  return [texts = std::move(texts), names_component](const TraceEvent& event) {
    for (const auto& [name, text_of_own] : texts) {
      const std::optional<TraceEvent> own = within_component(name, event);
      if (!own) continue;
      std::string text = text_of_own(*own);
      // A leading '!' marks a contradiction, and stays in front.
      const size_t begin = text.starts_with('!') ? 1 : 0;
      if (names_component && !text.empty()) text.insert(begin, qualified(name, ""));
      return text;
    }
    return std::string();
  };
}

void add_report_texts(ProtocolSpec& all) {
  const Specs& components = all.components;
  all.caption = by_component(
      components, [](const ProtocolSpec& own) { return own.caption; }, true);
  all.content = by_component(
      components, [](const ProtocolSpec& own) { return own.content; }, false);
  all.make_caption = [components] {
    const auto caption_of = [](const ProtocolSpec& own) -> EventText {
      if (own.make_caption) return own.make_caption();
      if (!own.caption) return nullptr;
      // A caption without a memory expects probes only.
      return [caption = own.caption](const TraceEvent& event) {
        return event.kind == EventKind::kProbe ? caption(event) : std::string();
      };
    };
    return by_component(components, caption_of, true);
  };
  const auto has_leader = [](const ComponentSpec& one) { return one.protocol->leads != nullptr; };
  if (std::none_of(components.begin(), components.end(), has_leader)) return;
  all.leads = [components](const TraceEvent& event) -> std::optional<bool> {
    for (const ComponentSpec& component : components) {
      const std::optional<TraceEvent> own = within_component(component.name, event);
      if (own && component.protocol->leads) return component.protocol->leads(*own);
    }
    return std::nullopt;
  };
}

// --- Tables ---

// "A, B" becomes "left:A, left:B".
std::string qualified_list(std::string_view component, const std::string& names) {
  std::vector<std::string> list;
  std::istringstream in(names);
  for (std::string name; std::getline(in >> std::ws, name, ',');) {
    list.push_back(qualified(component, name));
  }
  return join_with(list, ", ");
}

void add_checks(const ComponentSpec& component, ProtocolSpec& all) {
  for (CheckSpec check : component.protocol->checks) {
    check.name = qualified(component.name, check.name);
    check.make = [name = component.name, make = check.make](const Setup& setup) {
      const Component* own = find_component(setup, name);
      return own == nullptr ? nullptr : check_within(*own, make(own->setup));
    };
    all.checks.push_back(std::move(check));
  }
  const auto make_enough = [name = component.name](const Setup& setup) {
    const Component* own = find_component(setup, name);
    return own == nullptr ? nullptr : check_within(*own, make_enough_operations(*own));
  };
  all.checks.push_back({.name = qualified(component.name, kEnoughOperations),
                        .promise = "enough operations of the component's clients end ok",
                        .evidence = Evidence::kClients,
                        .make = make_enough});
  for (const GuaranteeSpec& own : component.protocol->guarantees) {
    const auto index = static_cast<size_t>(own.guarantee);
    if (all.guarantees.size() <= index) {
      all.guarantees.push_back({.guarantee = own.guarantee, .otherwise = own.otherwise});
    }
    for (const std::string& check : own.checks) {
      all.guarantees[index].checks.push_back(qualified(component.name, check));
    }
  }
}

void add_tables(const ComponentSpec& component, ProtocolSpec& all) {
  const ProtocolSpec& own = *component.protocol;
  for (MutantSpec mutant : own.mutants) {
    mutant.name = qualified(component.name, mutant.name);
    mutant.caught_by = qualified_list(component.name, mutant.caught_by);
    all.mutants.push_back(std::move(mutant));
  }
  for (ProbeSpec probe : own.probes) {
    probe.name = qualified(component.name, probe.name);
    all.probes.push_back(std::move(probe));
  }
  all.probes.push_back({.name = qualified(component.name, kClientFinished.text()),
                        .meaning = "a client ended its last operation"});
  for (const WeaknessSpec& weakness : own.weaknesses) {
    const auto is_same = [&](const WeaknessSpec& other) { return other.id == weakness.id; };
    if (std::none_of(all.weaknesses.begin(), all.weaknesses.end(), is_same)) {
      all.weaknesses.push_back(weakness);
    }
  }
  all.orders.insert(all.orders.end(), own.orders.begin(), own.orders.end());
  std::erase_if(all.workloads, [&](const std::string& kind) {
    return std::find(own.workloads.begin(), own.workloads.end(), kind) == own.workloads.end();
  });
}

}  // namespace

std::unique_ptr<Process> host_components(
    Env& env, std::vector<std::pair<std::string, ProcessFactory>> components) {
  return std::make_unique<ComponentHost>(env, std::move(components));
}

ProtocolSpec compose(std::vector<ComponentSpec> components) {
  CHECK(!components.empty());
  ProtocolSpec all{.name = std::string(kComposedProtocol)};
  all.components = std::move(components);
  all.workloads = all.components.front().protocol->workloads;
  for (const ComponentSpec& component : all.components) {
    all.summary += fmt::format("{}{} ({})", all.summary.empty() ? "" : " + ", component.name,
                               component.protocol->name);
    add_checks(component, all);
    add_tables(component, all);
  }
  all.survives = composed_tolerance;
  all.make_process = make_composed_server;
  all.serve_outside_client = serve_by_component;
  all.make_coverage = composed_coverage;
  all.make_spans = composed_spans;
  all.part = composed_part;
  all.needs_server = some_component_needs;
  add_report_texts(all);
  return all;
}

}  // namespace seedbed
