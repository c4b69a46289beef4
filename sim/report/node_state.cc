#include "sim/report/node_state.h"

#include <fmt/format.h>

#include <utility>

#include "sim/report/text.h"
#include "sim/world/log_line.pb.h"
#include "sim/world/published_text.h"

namespace seedbed {
namespace {

constexpr size_t kMostSaid = 3;

std::string moment_text(Time time) {
  return time_text(std::chrono::floor<std::chrono::microseconds>(time));
}

std::string clock_text(const Clock& clock, Time now) {
  const int64_t drift = clock.drift_ppb();
  std::string text = moment_text(Time(clock.now(now).time_since_epoch()));
  if (drift != 0) {
    text += fmt::format(", {} ppm {}", std::abs(drift) / 1000, drift > 0 ? "fast" : "slow");
  }
  return text;
}

}  // namespace

NodeStates::NodeStates(std::vector<std::string> nodes, const ProtocolSpec* protocol)
    : words_(std::move(nodes)), protocol_(protocol) {}

void NodeStates::on_event(const TraceEvent& event) {
  if (event.kind == EventKind::kFaultBegin) {
    faults_[event.id] = {std::string(event.name), event.node, event.peer, event.time};
  } else if (event.kind == EventKind::kFaultEnd) {
    faults_.erase(event.id);
  }
  if (event.node == kWorld || event.kind == EventKind::kChoice) return;
  Node& node = nodes_[event.node];
  node.disk.apply(event);
  switch (event.kind) {
    case EventKind::kStart:
      node.started = event.time;
      node.incarnation = event.id;
      node.leads.reset();
      node.said.clear();
      node.paused.reset();
      break;
    case EventKind::kCrash:
      node.started.reset();
      node.ended = event.time;
      node.why = std::string(event.bytes);
      node.leads.reset();
      break;
    case EventKind::kPause: node.paused = event.time; break;
    case EventKind::kResume: node.paused.reset(); break;
    case EventKind::kOutside: node.outside = std::string(event.name); break;
    case EventKind::kClock:
      if (!event.name.empty()) break;  // ignore the time-of-day clock
      node.clock.emplace(Duration(static_cast<int64_t>(event.id)) - (event.time - kStart));
      node.clock->set_drift(event.time, static_cast<int64_t>(event.value));
      break;
    case EventKind::kInvoke: node.running[event.id] = {operations_.tell(event), event.time}; break;
    case EventKind::kReturn:
      operations_.tell(event);
      node.running.erase(event.id);
      break;
    case EventKind::kProbe: hear(event, &node); break;
    default: break;
  }
}

void NodeStates::hear(const TraceEvent& event, Node* node) {
  if (event.payload == nullptr) return;
  std::string said;
  if (const auto* line = dynamic_cast<const world::LogLine*>(event.payload)) {
    said = line->text();
  } else if (const auto* variable = dynamic_cast<const world::Published*>(event.payload)) {
    said = published_text(*variable);
  } else if (protocol_ != nullptr) {
    if (protocol_->leads) {
      const auto leads = protocol_->leads(event);
      if (leads && *leads != node->leads.value_or(false)) {
        node->leads = leads;
        node->leads_since = event.time;
      }
    }
    if (protocol_->caption) said = protocol_->caption(event);
  }
  if (said.empty()) return;
  node->said.push_back(fmt::format("{} ({})", said, moment_text(event.time)));
  if (node->said.size() > kMostSaid) node->said.erase(node->said.begin());
}

std::vector<NodeId> NodeStates::nodes() const {
  std::vector<NodeId> known;
  for (const auto& [id, node] : nodes_) known.push_back(id);
  return known;
}

std::string NodeStates::process_text(const Node& node) const {
  if (node.started) {
    return fmt::format("up since {}, incarnation {}", moment_text(*node.started), node.incarnation);
  }
  if (!node.ended) return "not started yet";
  return fmt::format("down since {}{}{}", moment_text(*node.ended), node.why.empty() ? "" : ": ",
                     node.why);
}

std::vector<NodeStates::Fact> NodeStates::tell(NodeId id, Time now) const {
  const auto found = nodes_.find(id);
  if (found == nodes_.end()) return {};
  const Node& node = found->second;
  std::vector<Fact> facts = {{"process", process_text(node)}};
  const auto add = [&](std::string label, std::string text) {
    facts.push_back({std::move(label), plain(text)});
  };
  if (node.paused) add("", fmt::format("paused since {}", moment_text(*node.paused)));
  if (!node.outside.empty()) add("", fmt::format("stays {} permanently", node.outside));
  if (node.leads) {
    add("role", fmt::format("{} since {}", *node.leads ? "leads" : "leads no longer",
                            moment_text(node.leads_since)));
  }
  for (const std::string& said : node.said) add(&said == &node.said.front() ? "said" : "", said);
  if (node.clock) add("clock", clock_text(*node.clock, now));
  for (const auto& [entry, fault] : faults_) {
    if (fault.node != id && fault.peer != id && fault.node != kWorld) continue;
    add("fault", fmt::format("{}{}{} since {}", fault.name,
                             fault.node == kWorld ? "" : " of " + words_.name_of(fault.node),
                             fault.peer == kWorld ? "" : " towards " + words_.name_of(fault.peer),
                             moment_text(fault.since)));
  }
  for (const auto& [name, file] : node.disk.names()) {
    add("disk", fmt::format("{}, {} durable", name,
                            count_text(node.disk.file(file).bytes().size(), "byte")));
  }
  for (const auto& [operation, running] : node.running) {
    add("asks", fmt::format("{} since {}", running.text, moment_text(running.since)));
  }
  return facts;
}

}  // namespace seedbed
