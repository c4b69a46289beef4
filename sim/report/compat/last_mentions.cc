#include "sim/report/compat/last_mentions.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "sim/report/scene.h"
#include "sim/report/sections.h"

namespace seedbed {
namespace {

constexpr size_t kMentionsShown = 4;
constexpr size_t kLongestMention = 70;

struct Mention {
  std::string text;
  Time last{};
  uint64_t times = 0;
};

// A repeated mention moves to the end of `list`.
void note_mention(std::vector<Mention>& list, const std::string& text, Time time) {
  auto same =
      std::find_if(list.begin(), list.end(), [&](const Mention& one) { return one.text == text; });
  if (same == list.end()) same = list.insert(same, {.text = text});
  same->last = time;
  ++same->times;
  std::rotate(same, same + 1, list.end());
  if (list.size() > 2 * kMentionsShown) list.erase(list.begin());
}

std::string mentions_text(const std::vector<Mention>& list) {
  std::string text;
  for (size_t i = list.size() - std::min(list.size(), kMentionsShown); i < list.size(); ++i) {
    text += fmt::format("{} {}{}; ", seconds_text(list[i].last), list[i].text,
                        list[i].times > 1 ? fmt::format(" ({} times)", list[i].times) : "");
  }
  return text;
}

}  // namespace

std::vector<LastMentions> last_mentions(const ReportInput& input, std::string_view topic) {
  std::map<NodeId, std::vector<Mention>> lists;
  std::map<NodeId, Time> crashed_since;
  std::map<uint64_t, std::string> messages;
  for (const StoredEvent& event : input.events) {
    std::string text;
    if (event.kind == EventKind::kCrash) crashed_since.emplace(event.node, event.time);
    if (event.kind == EventKind::kReceive && messages.contains(event.id)) {
      text = fmt::format("got {} from {}", messages[event.id], node_name(input, event.peer));
    } else if (event.kind == EventKind::kSend && mentions(event.content, topic)) {
      messages[event.id] = fmt::format("{} {}", event.caption, cut(event.content, kLongestMention));
      text = fmt::format("sent {} to {}", messages[event.id], node_name(input, event.peer));
    } else if (event.kind == EventKind::kDurable && mentions(event.content, topic)) {
      text = fmt::format("stored: {}", cut(event.content, kLongestMention));
    }
    if (text.empty() || number(event.node) > input.servers) continue;
    note_mention(lists[event.node], text, event.time);
    crashed_since.erase(event.node);
  }
  std::vector<LastMentions> all;
  for (const auto& [node, list] : lists) {
    const std::string crash = crashed_since.contains(node)
                                  ? fmt::format("{} crashed; ", seconds_text(crashed_since[node]))
                                  : "";
    all.push_back({node, fmt::format("{}{}then nothing", mentions_text(list), crash)});
  }
  return all;
}

}  // namespace seedbed
