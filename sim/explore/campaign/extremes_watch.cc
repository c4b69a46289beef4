#include "sim/explore/campaign/extremes_watch.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/core/arena/arena.h"
#include "sim/core/hash.h"
#include "sim/trace/full_hash.h"

namespace seedbed {
namespace {

using Subject = Extreme::Subject;

// The task in which a client sends a duplicate request (sim/workload/client_process.cc).
constexpr std::string_view kDuplicate = "duplicate";

// Maps "wal/000017" to "wal/*", so that numbered files share one row.
std::string without_numbers(std::string_view path) {
  std::string text;
  for (const char c : path) {
    if (c < '0' || c > '9') {
      text += c;
    } else if (text.empty() || text.back() != '*') {
      text += '*';
    }
  }
  return text;
}

std::string directory_of(std::string_view path) {
  const size_t slash = path.rfind('/');
  return slash == std::string_view::npos ? "" : std::string(path.substr(0, slash));
}

bool changes_names(std::string_view kind) { return kind == "rename" || kind == "remove"; }
bool changes_content(std::string_view kind) { return kind == "write" || kind == "truncate"; }

std::string timer_name(const TimedWait& wait) {
  switch (wait.reason) {
    case TimedWait::For::kTime: return fmt::format("sleep in {}", wait.task);
    case TimedWait::For::kNews: return fmt::format("wait in {}", wait.task);
    case TimedWait::For::kAnswer: break;
  }
  return fmt::format("call in {}", wait.task);
}

}  // namespace

EventKinds ExtremesWatch::interests() const {
  return EventKinds(EventKind::kStart, EventKind::kSend, EventKind::kReceive, EventKind::kDrop,
                    EventKind::kDiskSubmit, EventKind::kDiskComplete, EventKind::kCrash,
                    EventKind::kInvoke, EventKind::kEnd);
}

void ExtremesWatch::on_event(const TraceEvent& event) {
  if (over_) return;
  begun_ = true;
  const RunArena::Outside outside;
  switch (event.kind) {
    case EventKind::kSend: return send(event);
    case EventKind::kReceive: return receive(event);
    case EventKind::kDrop:
      if (event.value == static_cast<uint64_t>(DropReason::kDown)) miss(event);
      return;
    case EventKind::kDiskSubmit: return submit(event);
    case EventKind::kDiskComplete: return complete(event);
    case EventKind::kCrash: return die(event);
    case EventKind::kInvoke: machine(event.node).operation = event.id; return;
    default: over_ = event.kind == EventKind::kEnd;
  }
}

size_t ExtremesWatch::row(Subject subject, const std::string& name) {
  const auto [place, is_new] = places_.try_emplace({subject, name}, rows_.size());
  if (is_new) rows_.push_back({.subject = subject, .name = name});
  return place->second;
}

size_t ExtremesWatch::row_of_message(const TraceEvent& event) {
  const auto known = message_rows_.find(event.value);
  if (known != message_rows_.end()) return known->second;
  constexpr std::string_view kOurs = "seedbed.";
  std::string_view name = event.name;
  if (name.starts_with(kOurs)) name.remove_prefix(kOurs.size());
  return message_rows_[event.value] = row(Subject::kMessage, std::string(name));
}

ExtremesWatch::Machine& ExtremesWatch::machine(NodeId id) {
  if (machines_.size() <= number(id)) machines_.resize(number(id) + 1);
  return machines_[number(id)];
}

void ExtremesWatch::happened(NodeId on, size_t row, Extreme::Moment moment, Time at) {
  std::vector<Last>& last = machine(on).last;
  const auto known = std::find_if(last.begin(), last.end(), [&](const Last& one) {
    return one.row == row && one.moment == moment;
  });
  if (known == last.end()) {
    last.push_back({.row = row, .moment = moment, .at = at});
  } else {
    known->at = at;
  }
}

void ExtremesWatch::send(const TraceEvent& event) {
  const size_t row = row_of_message(event);
  ++rows_[row].times;
  happened(event.node, row, Extreme::Moment::kSenderAfter, event.time);
  if (messages_.size() <= event.id) messages_.resize(event.id + 1);
  messages_[event.id] = {.row = row, .sent = event.time, .content = content_of(event)};
  request_by_ = {};
}

// The message's index in contents_: a new entry, unless it repeats a client's request.
size_t ExtremesWatch::content_of(const TraceEvent& event) {
  const uint64_t operation = machine(event.node).operation;
  const size_t next = contents_.size();
  if (operation == 0 || request_by_.empty() || event.payload == nullptr) {
    contents_.emplace_back();
    return next;
  }
  serialize_canonically(*event.payload, &scratch_);
  const uint64_t asked = mix(mix(hash_bytes(scratch_), event.value), number(event.node));
  const auto [place, is_new] = requests_.try_emplace(asked, next);
  // Different operations may send identical requests.
  const bool again =
      !is_new && (request_by_ == kDuplicate || contents_[place->second].operation == operation);
  if (!again) {
    place->second = next;
    contents_.push_back({.operation = operation, .delivered = {}});
  }
  return place->second;
}

void ExtremesWatch::receive(const TraceEvent& event) {
  miss(event);
  if (messages_.size() <= event.id || !messages_[event.id].content) return;
  const Message& message = messages_[event.id];
  Extreme& extreme = rows_[message.row];
  extreme.longest = std::max(extreme.longest, event.time - message.sent);
  std::optional<Time>& first = contents_[*message.content].delivered;
  if (first) {
    extreme.oldest_copy = std::max(extreme.oldest_copy, std::optional(event.time - *first));
  } else {
    first = event.time;
  }
  happened(event.node, message.row, Extreme::Moment::kReceiverAfter, event.time);
}

// Records a message whose receiver crashed while it was in flight, even if it has restarted since.
void ExtremesWatch::miss(const TraceEvent& event) {
  const NodeId receiver = event.kind == EventKind::kReceive ? event.node : event.peer;
  const std::optional<Time> died = machine(receiver).died;
  if (!died || messages_.size() <= event.id) return;
  const Message& message = messages_[event.id];
  if (!message.content || message.sent > *died) return;
  if (!machine(receiver).missed.insert(message.row).second) return;  // the first is the closest
  const Duration after = event.time - *died;
  rows_[message.row].deaths[Extreme::Moment::kReceiverBefore].add(after <= Extreme::kClose ? 1 : 0,
                                                                  after);
}

void ExtremesWatch::submit(const TraceEvent& event) {
  std::string name(disk_kind_);
  if (!event.name.empty()) name += " " + without_numbers(event.name);
  const size_t row = this->row(Subject::kDisk, name);
  ++rows_[row].times;
  machine(event.node).running[event.id] = {
      .row = row, .submitted = event.time, .kind = disk_kind_, .path = std::string(event.name)};
}

void ExtremesWatch::complete(const TraceEvent& event) {
  Machine& owner = machine(event.node);
  const auto found = owner.running.find(event.id);
  if (found == owner.running.end()) return;
  const DiskOperation operation = std::move(found->second);
  owner.running.erase(found);
  Extreme& extreme = rows_[operation.row];
  extreme.longest = std::max(extreme.longest, event.time - operation.submitted);
  happened(event.node, operation.row, Extreme::Moment::kAfter, event.time);
  if (event.value != 0) return;  // the operation failed
  const bool names = changes_names(operation.kind);
  if (names || changes_content(operation.kind)) {
    owner.unsynced.push_back({.place = names ? directory_of(operation.path) + "/" : operation.path,
                              .row = operation.row,
                              .at = event.time});
  }
  const std::string synced = operation.kind == "sync"         ? operation.path
                             : operation.kind == "sync names" ? operation.path + "/"
                                                              : "";
  if (synced.empty()) return;
  std::erase_if(owner.unsynced, [&](const Unsynced& change) { return change.place == synced; });
}

void ExtremesWatch::die(const TraceEvent& event) {
  Machine& dead = machine(event.node);
  for (const Last& last : dead.last) {
    const Duration after = event.time - last.at;
    rows_[last.row].deaths[last.moment].add(after <= Extreme::kClose ? 1 : 0, after);
  }
  // Count the crash once per row, however many operations it affected.
  std::set<std::pair<size_t, Extreme::Moment>> met;
  const auto meet = [&](size_t row, Extreme::Moment moment, Time since) {
    rows_[row].deaths[moment].add(met.insert({row, moment}).second ? 1 : 0, event.time - since);
  };
  for (const auto& [id, running] : dead.running)
    meet(running.row, Extreme::Moment::kDuring, running.submitted);
  for (const Unsynced& change : dead.unsynced)
    meet(change.row, Extreme::Moment::kUnsynced, change.at);
  Machine next{.tasks = dead.tasks, .died = event.time, .operation = dead.operation};
  dead = std::move(next);
}

void ExtremesWatch::on_tasks(NodeId of, const TaskGroup& tasks) {
  if (!begun_ || over_) return;
  const RunArena::Outside outside;
  // The address may have belonged to a task group that has since been destroyed.
  for (Machine& one : machines_) {
    if (one.tasks == &tasks) one.tasks = nullptr;
  }
  machine(of).tasks = &tasks;
}

// For a killed task, this call comes right after the crash event.
void ExtremesWatch::on_timer(const TimedWait& wait) {
  if (!begun_ || over_) return;
  const auto owner = std::find_if(machines_.begin(), machines_.end(),
                                  [&](const Machine& one) { return one.tasks == wait.group; });
  const auto node = static_cast<size_t>(owner - machines_.begin());
  if (owner == machines_.end() || node > servers_) return;
  const RunArena::Outside outside;
  const size_t row = this->row(Subject::kTimer, timer_name(wait));
  ++rows_[row].times;
  const Duration late = wait.over - wait.begun - wait.timeout;
  if (wait.end == TimedWait::End::kKilled) {
    rows_[row].deaths[Extreme::Moment::kDuring].add(
        1, late < Duration::zero() ? -late : Duration::zero());
  } else if (wait.end == TimedWait::End::kFired) {
    rows_[row].longest = std::max(rows_[row].longest, late);
    happened(NodeId{static_cast<uint32_t>(node)}, row, Extreme::Moment::kAfter, wait.over);
  }
}

Extremes ExtremesWatch::extremes() const {
  Extremes sorted;
  merge(sorted, rows_);
  return sorted;
}

}  // namespace seedbed
