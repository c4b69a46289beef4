#include "sim/report/standstill.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/report/highlights.h"
#include "sim/report/sections.h"

namespace seedbed {
namespace {

constexpr size_t kMostKinds = 3;
constexpr size_t kLongest = 70;

// A group of similar events, represented by the last one.
struct Kind {
  uint64_t count = 0;
  std::string last;
};

std::string sentence(const ReportInput& input, const StoredEvent& event) {
  if (event.kind == EventKind::kProbe) return std::string(event.caption);
  if (event.kind != EventKind::kSend || number(event.peer) > input.servers) return "";
  return fmt::format("{} to {}{}{}", event.caption, node_name(input, event.peer),
                     event.content.empty() ? "" : ": ", event.content);
}

std::string most_of(const std::map<std::string, Kind>& kinds) {
  std::vector<const Kind*> sorted;
  for (const auto& [shape, kind] : kinds) sorted.push_back(&kind);
  std::stable_sort(sorted.begin(), sorted.end(),
                   [](const Kind* a, const Kind* b) { return a->count > b->count; });
  std::string text;
  for (size_t i = 0; i < std::min(sorted.size(), kMostKinds); ++i) {
    text += (i == 0 ? "" : "; ") + cut(plain(sorted[i]->last), kLongest);
    if (sorted[i]->count > 1) text += fmt::format(" ({} such)", count_text(sorted[i]->count));
  }
  return text;
}

std::string state_of(const ReportInput& input, NodeId node) {
  const StoredEvent* last = nullptr;
  for (const StoredEvent& event : input.events) {
    const bool changes = event.kind == EventKind::kCrash || event.kind == EventKind::kStart;
    if (event.node == node && changes) last = &event;
  }
  if (last == nullptr) return "never started";
  if (last->kind == EventKind::kCrash) {
    const std::string why = last->caption.empty() ? "" : fmt::format(" ({})", last->caption);
    return fmt::format("down since {}{}", seconds_text(last->time), cut(plain(why), kLongest));
  }
  const std::string_view role = role_at(input.events, node, input.events.back().index);
  return role.empty() ? "up" : plain(role);
}

}  // namespace

std::vector<Doings> doings_of_servers(const ReportInput& input) {
  std::vector<Doings> list;
  EventIndex healed{};
  for (const StoredEvent& event : input.events) {
    if (event.kind == EventKind::kHeal) healed = event.index;
  }
  for (uint32_t id = 1; id <= input.servers && !input.events.empty(); ++id) {
    std::map<std::string, Kind> kinds;
    for (const StoredEvent& event : input.events) {
      if (event.node != NodeId{id} || event.index < healed) continue;
      const std::string text = sentence(input, event);
      if (text.empty()) continue;
      Kind& kind = kinds[shape_of(text)];
      ++kind.count;
      kind.last = text;
    }
    std::string state = state_of(input, NodeId{id});
    if (state == "never started") continue;  // the server took no part in the run
    list.push_back({.node = NodeId{id}, .state = std::move(state), .most = most_of(kinds)});
  }
  return list;
}

}  // namespace seedbed
