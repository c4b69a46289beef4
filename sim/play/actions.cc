#include "sim/play/actions.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/check.h"
#include "sim/fault/catalogue.h"
#include "sim/play/listed_faults.h"
#include "sim/play/request_fields.h"
#include "sim/report/text.h"
#include "sim/run/plan/requests.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/simulation.h"
#include "sim/world/sites.h"
#include "sim/world/stray_delay.h"

namespace seedbed::play {
namespace {

constexpr int kMaxRequests = 200;

class Editor {
 public:
  // The page shows all events of a microsecond, so an action takes place in the next one.
  Editor(const PlayedRun& run, Time shown)
      : run_(run),
        names_(run.wanted().scenario),
        setup_(make_setup(run.wanted().scenario, &run.wanted().script)),
        now_(shown + std::chrono::microseconds(1)),
        edit_{.reproducer = run.wanted(), .shown = shown} {}

  Edit take() { return std::move(edit_); }

  void crash(const Json& action) {
    const NodeId node = server(action);
    const bool is_permanent = flag_field(action, "permanent");
    add({.kind = FaultKind::kCrash, .targets = {node}, .for_good = is_permanent});
    // The disk asks only about the writes that no sync has covered, so the other lines do not fire.
    std::vector<ChoiceRecord> losses;
    for (const uint64_t operation : run_.disk_operations(node, now_)) {
      losses.push_back({.site = std::string(sites::kUnsyncedWrite.name()),
                        .scope = names_.name(node) + " disk",
                        .ordinal = operation,
                        .value = 1});
    }
    store(losses, &script());
  }

  void pause(const Json& action) { add({.kind = FaultKind::kPause, .targets = {server(action)}}); }

  void cut(const Json& action) {
    const Fault fault{.kind = FaultKind::kPartition,
                      .targets = nodes(action, "nodes"),
                      .others = nodes(action, "others"),
                      .for_good = flag_field(action, "permanent")};
    for (const NodeId node : fault.targets) {
      if (contains(fault.others, node))
        throw ConfigError(fmt::format("{} cannot be on both sides of a cut.", names_.name(node)));
    }
    add(fault);
  }

  void skew(const Json& action) {
    const int64_t ms = integer_field(action, "ms", {.min = -kMaxSkewMs, .max = kMaxSkewMs});
    if (ms == 0) throw ConfigError("A skew of 0 ms changes nothing.");
    add({.kind = FaultKind::kClockJump, .targets = {server(action)}, .magnitude = ms * 1000});
  }

  void time_out(const Json& action) {
    if (!understands(*run_.wanted().scenario.protocol, info(FaultKind::kEarlyTimeout)))
      throw ConfigError("The timers of this system cannot be made to fire.");
    add({.kind = FaultKind::kEarlyTimeout,
         .duration = std::chrono::microseconds(1),
         .targets = {server(action)}});
  }

  void request(const Json& action) {
    begin_at(now_);
    if (script().request_size() >= kMaxRequests)
      throw ConfigError(fmt::format("A run can have {} of your requests.", kMaxRequests));
    run::Request line;
    line.set_id(next_request_id(script()));
    line.set_client(names_.name(idle_client()));
    line.set_at(duration_in_words(now_ - kStart));
    line.set_server(names_.name(server(action)));
    line.set_function(text_field(action, "function"));
    line.set_subject(text_field(action, "subject"));
    planned_request(line, run_.wanted().scenario, run_.wanted().seed);
    *script().add_request() = line;
  }

  void withdraw(const Json& action) {
    auto& lines = *script().mutable_request();
    const int64_t id = integer_field(action, "request");
    const auto line =
        std::find_if(lines.begin(), lines.end(), [id](const auto& one) { return one.id() == id; });
    if (line == lines.end()) throw ConfigError("The run has no such request.");
    edit_.unchanged_before = kStart + duration_from_words(line->at()).value();
    edit_.shown = std::min(edit_.shown, edit_.unchanged_before);
    lines.erase(line);
  }

  void switch_clients(const Json& action) {
    set_clients_wait(edit_.reproducer, flag_field(action, "wait"));
  }

  void end(const Json& action) {
    const ListedFault fault = listed_fault(action);
    begin_at(now_);
    if (!fault.is_in_effect(now_)) throw ConfigError("That fault is not in effect at this moment.");
    if (find_fault(fault.name)->ends_itself)
      throw ConfigError("That fault ends by itself. You can remove it instead.");
    run::PlannedFault& line = *line_of(fault);
    line.set_lasts(duration_in_words(now_ - fault.begin));
    line.set_for_good(false);
  }

  void remove(const Json& action) {
    const ListedFault fault = listed_fault(action);
    edit_.unchanged_before = fault.begin;
    edit_.shown = std::min(edit_.shown, fault.begin);
    if (fault.planned != nullptr) {
      script().mutable_fault()->erase(line_of(fault));
    } else {
      remove_choice(*fault.chosen);
    }
  }

  void drop(const Json& action) {
    const StoredEvent& send = message(action);
    add_choice(sites::kLoss, send, 1);
    edit_.expected = {EventKind::kDrop, send.id, "The network cannot lose that message."};
  }

  void delay(const Json& action) {
    const Duration wanted = std::chrono::milliseconds(integer_field(
        action, "ms", {.min = stray_for(1) / 1ms, .max = stray_for(kStraySteps) / 1ms}));
    uint64_t steps = 1;
    while (stray_for(steps) < wanted) ++steps;
    const StoredEvent& send = message(action);
    add_choice(sites::kLate, send, steps);
    edit_.expected = {EventKind::kFault, send.id,
                      "That message cannot be delayed, because it is part of a connection."};
  }

  void switch_mutant(const Json& action) {
    Scenario& scenario = edit_.reproducer.scenario;
    scenario.mutant.clear();
    if (const std::string name = text_field(action, "name"); !name.empty())
      set_mutant(scenario, name);
  }

 private:
  run::Script& script() { return edit_.reproducer.script; }

  NodeId server(const Json& action) const {
    const NodeId node = names_.id(text_field(action, "node"));
    if (!contains(setup_.servers, node))
      throw ConfigError(fmt::format("{} is no server of this run.", names_.name(node)));
    return node;
  }

  // The first that waits for no answer. If all do, the request waits for the first one.
  NodeId idle_client() const {
    std::set<NodeId> busy;
    for (const StoredEvent& event : run_.input().events) {
      if (event.time > now_) break;
      if (event.kind == EventKind::kInvoke || event.kind == EventKind::kCrash)
        busy.insert(event.node);
      if (event.kind == EventKind::kReturn || event.kind == EventKind::kStart)
        busy.erase(event.node);
    }
    if (setup_.clients.empty()) throw ConfigError("This run has no client to send a request.");
    const auto idle =
        std::ranges::find_if(setup_.clients, [&](NodeId client) { return !busy.contains(client); });
    return idle == setup_.clients.end() ? setup_.clients.front() : *idle;
  }

  std::vector<NodeId> nodes(const Json& action, const char* side) const {
    std::vector<NodeId> nodes;
    for (const std::string& name : texts_field(action, side)) {
      // Services are never cut off, and a shrunk run lacks some of its scenario's nodes.
      const NodeId node = names_.id(name);
      const bool has_links = contains(setup_.servers, node) || contains(setup_.clients, node);
      if (has_links && !contains(nodes, node)) nodes.push_back(node);
    }
    if (nodes.empty()) throw ConfigError("Each side of a cut needs a server or a client.");
    return nodes;
  }

  ListedFault listed_fault(const Json& action) const {
    const auto position = static_cast<size_t>(integer_field(action, "fault"));
    const std::vector<ListedFault> faults = listed_faults(run_);
    if (position >= faults.size()) throw ConfigError("The run has no such fault.");
    return faults[position];
  }

  google::protobuf::RepeatedPtrField<run::PlannedFault>::iterator line_of(
      const ListedFault& fault) {
    auto& lines = *script().mutable_fault();
    return std::find_if(lines.begin(), lines.end(),
                        [&](const auto& line) { return line.id() == fault.planned->id(); });
  }

  const StoredEvent& message(const Json& action) const {
    const EventIndex index{static_cast<uint64_t>(integer_field(action, "event"))};
    const auto events = run_.input().events;
    const auto send = std::ranges::lower_bound(events, index, {}, &StoredEvent::index);
    if (send == events.end() || send->index != index || send->kind != EventKind::kSend)
      throw ConfigError("That event does not send a message.");
    const StoredEvent* drop = first_event_about(run_.input(), EventKind::kDrop, send->id);
    if (drop != nullptr && drop->time == send->time)
      throw ConfigError("That message is lost already.");
    return *send;
  }

  void begin_at(Time time) {
    if (time > run_.result().end) throw ConfigError("The run has ended. Rewind it to act.");
    if (time >= run_.end_of_faults()) {
      throw ConfigError(
          fmt::format("All faults end at {}, so that the checks can see the system recover. "
                      "Rewind the run to act.",
                      seconds_text(run_.end_of_faults())));
    }
    edit_.unchanged_before = edit_.shown = time;
  }

  void add(Fault fault) {
    begin_at(now_);
    const auto& lines = script().fault();
    const auto has_same_id = [&](const auto& line) { return line.id() == fault.id; };
    for (fault.id = 1; std::any_of(lines.begin(), lines.end(), has_same_id);) ++fault.id;
    fault.begin = {.at = now_};
    if (fault.duration == Duration::zero()) fault.duration = run_.end_of_faults() - now_;
    store(FaultPlan{{fault}}, names_, &script());
    // The bounds are lifted, so the injector has no other reason to suppress one of these faults.
    edit_.expected = {
        EventKind::kFaultBegin, fault.id,
        fmt::format("{} is down or paused already.", names_.name(fault.targets.front()))};
  }

  // A line with a label takes precedence over the new one, so it is removed.
  void add_choice(const Site& site, const StoredEvent& send, uint64_t value) {
    begin_at(send.time);
    const MessageKey key = run_.key_of(send);
    for (const run::ChosenFault& line : run_.recorded().script.choice()) {
      if (line.site() == site.name() && line.scope() == key.scope && line.ordinal() == key.ordinal)
        remove_choice(line);
    }
    const ChoiceRecord choice{.site = std::string(site.name()),
                              .scope = key.scope,
                              .ordinal = key.ordinal,
                              .value = value};
    store(std::vector{choice}, &script());
  }

  // Removes the lines that have caused `fired`.
  void remove_choice(const run::ChosenFault& fired) {
    const auto nth = [](const run::ChosenFault& line) { return line.has_nth() ? line.nth() : 1; };
    const auto is_cause = [&](const run::ChosenFault& line) {
      if (line.site() != fired.site() || line.scope() != fired.scope()) return false;
      if (line.label().empty()) return line.ordinal() == fired.ordinal();
      return line.label() == fired.label() && nth(line) == nth(fired);
    };
    auto& lines = *script().mutable_choice();
    lines.erase(std::remove_if(lines.begin(), lines.end(), is_cause), lines.end());
  }

  const PlayedRun& run_;
  const NodeNames names_;
  const Setup setup_;
  const Time now_;
  Edit edit_;
};

}  // namespace

void set_clients_wait(Reproducer& reproducer, bool waits) {
  if (has_own_workload(reproducer.scenario.data))
    throw ConfigError("The clients of this scenario are programs, and cannot be made to wait.");
  reproducer.script.set_clients_wait(waits);
}

uint32_t next_request_id(const run::Script& script) {
  uint32_t last = 0;
  for (const run::Request& line : script.request()) last = std::max(last, line.id());
  return last + 1;
}

Edit edit_for(const Json& action, const PlayedRun& run, Time shown) {
  constexpr std::pair<std::string_view, void (Editor::*)(const Json&)> kActions[] = {
      {"crash", &Editor::crash},
      {"pause", &Editor::pause},
      {"cut", &Editor::cut},
      {"skew", &Editor::skew},
      {"end", &Editor::end},
      {"remove", &Editor::remove},
      {"drop", &Editor::drop},
      {"delay", &Editor::delay},
      {"mutant", &Editor::switch_mutant},
      {"timeout", &Editor::time_out},
      {"request", &Editor::request},
      {"withdraw", &Editor::withdraw},
      {"clients", &Editor::switch_clients}};
  const std::string kind = text_field(action, "kind");
  for (const auto& [name, apply] : kActions) {
    if (name != kind) continue;
    Editor editor(run, shown);
    (editor.*apply)(action);
    return editor.take();
  }
  throw BadRequest("There is no action of that kind.");
}

}  // namespace seedbed::play
