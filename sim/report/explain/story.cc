#include "sim/report/explain/story.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/arena/arena.h"
#include "sim/report/text.h"
#include "sim/run/simulation.h"

namespace seedbed {
namespace {

constexpr size_t kMaxBody = 230;
constexpr Duration kNotableDelay = 20ms;

std::string_view after_first(std::string_view text, std::string_view separator) {
  const size_t at = text.find(separator);
  return at == std::string_view::npos ? "" : text.substr(at + separator.size());
}

std::string with_body(std::string text, const std::string& body) {
  return body.empty() ? text : text + ": " + body;
}

}  // namespace

std::string microseconds_text(Time time) {
  const int64_t count = (time - kStart) / 1us;
  return fmt::format("{}.{:06} s", count / 1'000'000, count % 1'000'000);
}

Narration::Narration(const Scenario& resolved, Time until)
    : until_(until),
      has_captions_(resolved.protocol->caption != nullptr),
      names_(node_names(resolved)),
      log_(*resolved.protocol),
      words_({names_.begin() + 1, names_.end()}, resolved.protocol) {}

void Narration::on_event(const TraceEvent& event) {
  if (event.time > until_) return;
  const RunArena::Outside outside;
  log_.on_event(event);
  follow_disk(event);
  switch (event.kind) {
    case EventKind::kInvoke: invocations_[event.id] = event.index; return;
    case EventKind::kReturn:
    case EventKind::kReceive:
    case EventKind::kDrop:
    case EventKind::kReached: return;
    case EventKind::kSend: sends_[event.id] = event.index; break;
    case EventKind::kStart: starts_[event.node].push_back(event.index); break;
    default: break;
  }
  if (tells_something(event.kind)) texts_[event.index] = after_first(words_.tell(event), "  ");
}

void Narration::follow_disk(const TraceEvent& event) {
  std::map<std::string, Time>& unsynced = unsynced_[event.node];
  if (event.kind == EventKind::kDiskSubmit && event.value > 0) {
    unsynced.emplace(event.name, event.time);
  } else if (event.kind == EventKind::kDurable) {
    unsynced.erase(std::string(event.name));
  } else if (event.kind == EventKind::kStart) {
    unsynced.clear();
  } else if ((event.kind == EventKind::kSend || event.kind == EventKind::kCrash) &&
             !unsynced.empty()) {
    const auto& [path, since] = *unsynced.begin();
    disk_notes_[event.index] =
        fmt::format("its write to {} of {} is not durable", path, seconds_text(since));
  }
}

const StoredEvent* Narration::find(EventIndex index) const {
  const auto found = std::partition_point(
      events().begin(), events().end(), [&](const StoredEvent& one) { return one.index < index; });
  return found != events().end() && found->index == index ? &*found : nullptr;
}

const StoredEvent* Narration::cause_of(const StoredEvent& event) const {
  return event.cause < event.index ? find(event.cause) : nullptr;
}

const StoredEvent* Narration::send_of(const StoredEvent& event) const {
  if (event.kind != EventKind::kReceive && event.kind != EventKind::kDrop) return nullptr;
  const auto send = sends_.find(event.id);
  return send == sends_.end() ? nullptr : find(send->second);
}

std::string Narration::body(const StoredEvent& event) const {
  if (const StoredEvent* send = send_of(event)) return body(*send);
  const auto text = texts_.find(event.index);
  if (event.kind == EventKind::kReturn && invocations_.contains(event.id))
    return fmt::format("{}: {}", find(invocations_.at(event.id))->caption, event.caption);
  if (event.kind == EventKind::kInvoke) return std::string(event.caption);
  if (!event.content.empty() || text == texts_.end()) return std::string(event.content);
  if (event.kind == EventKind::kSend) return std::string(after_first(text->second, ": "));
  if (event.kind != EventKind::kProbe) return "";
  // The caption of a protocol with a memory may say more than the payload.
  const std::string said(after_first(text->second, " says "));
  if (said.empty()) return std::string(event.caption);
  return said.find(event.caption) != std::string::npos ? said
                                                       : fmt::format("{}, {}", event.caption, said);
}

bool Narration::is_drawn(const StoredEvent& event) const {
  if (event.kind != EventKind::kProbe) return event.kind != EventKind::kReached;
  return !event.caption.empty() || event.is_log || !has_captions_;
}

std::string Narration::sentence(const StoredEvent& event) const {
  const std::string& who = name_of(event.node);
  const std::string about = cut(plain(body(event)), kMaxBody);
  switch (event.kind) {
    case EventKind::kSend:
      return with_body(fmt::format("{} sends {} to {}", who, event.caption, name_of(event.peer)),
                       about);
    case EventKind::kReceive:
      return with_body(
          fmt::format("{} receives {} from {}", who, event.caption, name_of(event.peer)), about);
    case EventKind::kDrop:
      return with_body(
          fmt::format("{} from {} to {} is dropped ({})", event.caption, who, name_of(event.peer),
                      to_string(static_cast<DropReason>(event.value))),
          about);
    case EventKind::kInvoke: return fmt::format("{} asks {}", who, about);
    case EventKind::kReturn: return fmt::format("{} is told of {}", who, about);
    case EventKind::kReached: return fmt::format("{}: {}", who, about.empty() ? event.name : about);
    case EventKind::kFaultBegin: return fmt::format("{} {} begins", event.name, event.caption);
    case EventKind::kFaultEnd: return fmt::format("{} {} ends", event.name, event.caption);
    case EventKind::kProbe:
      if (!about.empty())
        return fmt::format("{} {} {}", who, event.is_log ? "logs" : "says", about);
      break;
    case EventKind::kDurable:
      if (!about.empty()) return fmt::format("{} has on disk: {}", who, about);
      break;
    default: break;
  }
  const auto text = texts_.find(event.index);
  return text == texts_.end() ? fmt::format("{} waits for its disk: {}", who, event.name)
                              : text->second;
}

std::string Narration::circumstances(const StoredEvent& event) const {
  if (const auto note = disk_notes_.find(event.index); note != disk_notes_.end())
    return note->second;
  const StoredEvent* send = send_of(event);
  if (send == nullptr || event.kind != EventKind::kReceive) return "";
  std::string text = event.value > 0 ? "a duplicate" : "";
  const auto add = [&](const std::string& more) { text += (text.empty() ? "" : ", ") + more; };
  if (event.time - send->time >= kNotableDelay) add("sent at " + seconds_text(send->time));
  for (const NodeId node : {event.peer, event.node}) {
    const auto starts = starts_.find(node);
    const auto is_between = [&](EventIndex start) {
      return send->index < start && start < event.index;
    };
    if (starts != starts_.end() &&
        std::any_of(starts->second.begin(), starts->second.end(), is_between))
      add(fmt::format("from before {} restarted", name_of(node)));
  }
  return text;
}

std::string Narration::line(const StoredEvent& event) const {
  const std::string note = circumstances(event);
  // The diagram has only the caption of a probe, and not its fields.
  const bool has_caption = event.kind == EventKind::kProbe && !event.caption.empty();
  return plain(fmt::format(
      "{}  {}{}", microseconds_text(event.time),
      has_caption ? fmt::format("{}: {}", name_of(event.node), event.caption) : sentence(event),
      note.empty() ? "" : fmt::format(" [{}]", note)));
}

}  // namespace seedbed
