// The report of a run that did not pass: the sentence, the facts that prove it, the faults that
// came before, the messages between, and how to see it again.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

#include "sim/core/join.h"
#include "sim/fault/catalogue.h"
#include "sim/report/component_focus.h"
#include "sim/report/diagram.h"
#include "sim/report/event_log.h"
#include "sim/report/failure_story.h"
#include "sim/report/fault_spans.h"
#include "sim/report/last_mentions.h"
#include "sim/report/logs/key_events.h"
#include "sim/report/logs/key_traffic.h"
#include "sim/report/logs/lost_changes.h"
#include "sim/report/logs/node_logs.h"
#include "sim/report/logs/stalled_threads.h"
#include "sim/report/origin/stopped_work.h"
#include "sim/report/origin/trail.h"
#include "sim/report/scene.h"
#include "sim/report/sections.h"
#include "sim/report/waits.h"
#include "sim/report/witness.h"
#include "sim/run/availability/responsive_check.h"
#include "sim/run/plan/subject.h"

namespace seedbed {
namespace {

constexpr size_t kMostScheduled = 12;
constexpr size_t kMostFaults = 8;
constexpr size_t kMostOthers = 3;
constexpr size_t kMostWaits = 3;
constexpr size_t kWidestLead = 30;
constexpr size_t kLongestPrompt = 140;
constexpr size_t kRowsOfSmallRun = 26;
constexpr size_t kUnlimitedRows = ~size_t{0};

// The system whose promise the verdict is about.
std::string promising_system(const ReportInput& input) {
  if (subject_of(input.protocol).is_black_box) return "the program";
  if (input.protocol.components.empty()) return input.protocol.name;
  const ComponentSpec* owner = component_of(input.protocol, input.result.reason_check);
  if (owner == nullptr) return "a component";
  return fmt::format("the component {} ({})", owner->name, owner->protocol->name);
}

// What the word of the verdict means.
std::string opening_sentence(const ReportInput& input) {
  const std::string protocol = promising_system(input);
  switch (input.result.verdict) {
    case Verdict::kViolation: return fmt::format("A promise that {} makes was broken.", protocol);
    case Verdict::kExpectedWeakness:
      return fmt::format("A weakness that {} is known to have showed itself.", protocol);
    case Verdict::kAssumptionBroken:
      return fmt::format("The environment went beyond what {} promises to survive.", protocol);
    case Verdict::kLiveness:
      return "Nothing bad was answered, but after the faults were over the work did not get done.";
    case Verdict::kInconclusive: return "This run proves nothing, neither good nor bad.";
    case Verdict::kPass: return "All promises were kept.";
  }
  return "";
}

std::string promise_of(const ReportInput& input, std::string_view check) {
  for (const CheckSpec& spec : all_checks_of(input.protocol)) {
    if (spec.name == check) return spec.promise;
  }
  return "";
}

std::string paint(const Ink& ink, Verdict verdict) {
  const std::string_view word = headline(verdict);
  const bool bad = verdict == Verdict::kViolation || verdict == Verdict::kLiveness;
  return bad ? ink.bad(word) : ink.doubtful(word);
}

// "n5, LEADER t11", "n3, queue": who it was, and as what.
std::string who(const ReportInput& input, NodeId node, EventIndex at) {
  std::string text = node_name(input, node);
  const std::string_view role = role_at(input.events, node, at);
  if (number(node) < input.parts.size() && !input.parts[number(node)].empty()) {
    text += ", " + input.parts[number(node)];
  }
  return role.empty() ? text : fmt::format("{}, {}", text, plain(role));
}

// How long it took until somebody could see it; empty if that was at once.
std::string noticed_text(const ReportInput& input, const Fact& decided, const CheckResult& check) {
  Time noticed = decided.time;
  for (const Fact& fact : check.facts) noticed = std::max(noticed, fact.time);
  for (const StoredEvent& event : input.events) {
    if (event.index == check.event) noticed = std::max(noticed, event.time);
  }
  if (noticed - decided.time < 1ms) return "";
  return fmt::format(", {} before it was noticed", seconds_text(noticed - decided.time));
}

// The last time before that when a server said what does not fit what it was told about the same.
const StoredEvent* contradiction(const ReportInput& input, const CheckResult& check,
                                 EventIndex until) {
  const StoredEvent* last = nullptr;
  const std::vector<std::string> topics = topics_of(check.message, input.node_names);
  for (const StoredEvent& event : input.events) {
    if (event.index > until) break;
    const auto named = [&](const std::string& topic) { return mentions(event.caption, topic); };
    if (event.contradicts && std::any_of(topics.begin(), topics.end(), named)) last = &event;
  }
  return last;
}

// " [after Decide from n1: COMMIT n1.1.9]": what made a server do it.
std::string after(const ReportInput& input, const Fact& deed) {
  // The first name is what it is about; keys that follow are in the messages of others, too.
  std::vector<std::string> topics = topics_of(deed.text, input.node_names);
  if (topics.size() > 1 && topics.front().find('.') != std::string::npos) topics.resize(1);
  const StoredEvent* prompt = prompt_of(input.events, deed.event, topics);
  if (prompt == nullptr || prompt->peer != deed.node) return "";
  return fmt::format("  [after {} from {}{}{}]", prompt->caption, node_name(input, prompt->node),
                     prompt->content.empty() ? "" : ": ", cut(prompt->content, kLongestPrompt));
}

// Of a value that is wrong, such as "a3=73": the write by which a server had made it, if that is
// the last before then.
const StoredEvent* origin_of(const ReportInput& input, const Contrast& contrast, EventIndex until) {
  const auto has_key = [&](const StoredEvent& write) {
    const auto is_named = [&](const std::string& key) { return mentions(write.content, key); };
    return contrast.keys.empty() || std::ranges::any_of(contrast.keys, is_named);
  };
  std::string_view actual = contrast.actual;
  while (!actual.empty()) {
    const size_t end = std::min(actual.find_first_of(" ,;"), actual.size());
    const std::string_view word = actual.substr(0, end);
    actual.remove_prefix(std::min(end + 1, actual.size()));
    const size_t equals = word.find('=');
    if (equals == 0 || equals == std::string_view::npos) continue;
    const StoredEvent* last = nullptr;
    for (const StoredEvent& event : input.events) {
      if (event.index >= until) break;
      const bool writes = event.kind == EventKind::kDurable && has_key(event);
      if (writes && mentions(event.content, word.substr(0, equals))) last = &event;
    }
    if (last != nullptr && mentions(last->content, word)) return last;
  }
  return nullptr;
}

// The last message to that node, before it told the same, that had it in it.
const StoredEvent* message_with(std::span<const StoredEvent> events, NodeId node,
                                const StoredEvent& told) {
  const StoredEvent* last = nullptr;
  for (const StoredEvent& event : events) {
    if (event.index >= told.index) break;
    const bool goes_there = event.kind == EventKind::kSend && event.peer == node;
    if (goes_there && mentions(event.content, told.content)) last = &event;
  }
  return last;
}

// Says which node made the mistake, and when.
void blame(Page& page, const ReportInput& input, const CheckResult* check) {
  if (check == nullptr) return;
  const Contrast& said = check->contrast;
  if (!said.decided || said.decided->node == kWorld) return;
  const Fact& decided = *said.decided;
  std::string deed = fmt::format("{} by {}: {}{}", seconds_text(decided.time),
                                 who(input, decided.node, decided.event), decided.text,
                                 noticed_text(input, decided, *check));
  // A client only says what it was told.
  const std::vector<const StoredEvent*> answers = answers_behind(input.events, decided.event);
  if (!answers.empty()) {
    const StoredEvent& last = *answers.front();
    deed = fmt::format("{} by {}, who answered {}", seconds_text(last.time),
                       who(input, last.node, last.index), node_name(input, decided.node));
    const size_t shown = std::min<size_t>(answers.size(), 2);
    for (size_t i = shown; i-- > 0;) {
      if (answers[i]->content.empty()) continue;
      deed += fmt::format("{} {}", i + 1 == shown ? ":" : ";", answers[i]->content);
    }
    const StoredEvent* told = prompt_of(input.events, last.index);
    const bool by_server = told != nullptr && number(told->node) <= input.servers;
    if (by_server && !told->content.empty()) {
      deed += fmt::format(", as {} had told it: {}", who(input, told->node, told->index),
                          cut(told->content, kLongestPrompt));
      if (const StoredEvent* brought = message_with(input.events, told->node, *told)) {
        deed += fmt::format("; that had come there with {} from {}, sent at {}", brought->caption,
                            node_name(input, brought->node), seconds_text(brought->time));
      }
    }
  }
  if (const StoredEvent* origin = origin_of(input, said, decided.event)) {
    page.hanging("  Came from: ",
                 fmt::format("{} by {}: {}{}", seconds_text(origin->time),
                             who(input, origin->node, origin->index), origin->content,
                             after(input, {.event = origin->index,
                                           .node = origin->node,
                                           .text = std::string(origin->content)})));
  }
  if (const StoredEvent* before = contradiction(input, *check, decided.event)) {
    page.hanging("  Decided: ",
                 fmt::format("{} by {}: {}", seconds_text(before->time),
                             who(input, before->node, before->index), before->caption));
    page.hanging("  Noticed: ", deed);
    return;
  }
  page.hanging("  Decided: ", deed);
}

// What somebody asks first.
void explanation(Page& page, const ReportInput& input, const CheckResult* check) {
  if (check == nullptr) return;
  const Contrast& said = check->contrast;
  if (!said.actual.empty()) page.hanging("  Was: ", said.actual);
  if (!said.expected.empty()) page.hanging("  Should be: ", said.expected);
  blame(page, input, check);
}

void what_broke(Page& page, const ReportInput& input) {
  const RunResult& result = input.result;
  const std::string reason = result.reason.empty() ? "No reason was given." : result.reason;
  const std::string lead =
      result.reason_check.empty() ? "  " : fmt::format("  {}: ", result.reason_check);
  if (lead.size() <= kWidestLead) {
    page.hanging(lead, reason);
  } else {
    page.paragraph(2, lead.substr(2) + reason);
  }
}

// The sentence that says what broke, and the promise that it broke.
void sentence(Page& page, const ReportInput& input) {
  what_broke(page, input);
  const std::string promise = promise_of(input, input.result.reason_check);
  if (!promise.empty()) page.hanging("  Promised: ", promise);
}

void opening(Page& page, const ReportInput& input, const Ink& ink) {
  const RunResult& result = input.result;
  page.line(fmt::format(
      "{}  {}", paint(ink, result.verdict),
      cut(plain(run_name(result)), report_width() - headline(result.verdict).size() - 2)));
  page.paragraph(2, opening_sentence(input));
  qualifications(page, input.protocol, result.probes);
  for (const std::string& gap : result.warnings) page.paragraph(2, "Warning: " + plain(gap) + ".");
  page.blank();
  sentence(page, input);
}

void facts(Page& page, const ReportInput& input, const std::vector<Fact>& list, const Ink& ink) {
  if (list.empty()) return;
  page.blank();
  page.line("  " + ink.bold(list.size() == 1 ? "What was seen"
                            : input.result.verdict == Verdict::kViolation
                                ? "Facts that contradict each other"
                                : "Facts that show it"));
  size_t width = 0;
  for (const Fact& fact : list) width = std::max(width, seconds_text(fact.time).size());
  size_t names = 0;
  for (const Fact& fact : list) names = std::max(names, node_name(input, fact.node).size());
  std::string prompt;
  for (size_t i = 0; i < list.size(); ++i) {
    const Fact& fact = list[i];
    const std::string_view role = role_at(input.events, fact.node, fact.event);
    const std::string before = std::exchange(prompt, after(input, fact));
    const bool again = i > 0 && list[i - 1].node == fact.node && prompt == before;
    page.hanging(fmt::format("  {:>5} {:>{}}  {:<{}}  ", fmt::format("({})", i + 1),
                             seconds_text(fact.time), std::max<size_t>(width, 9),
                             cut(node_name(input, fact.node), 12), std::min<size_t>(names, 12)),
                 fmt::format("{}{}{}", fact.text, role.empty() ? "" : fmt::format("  [{}]", role),
                             again ? "" : prompt));
  }
}

// A failure of progress shows at a client, but its cause lies with the servers.
void waiting_servers(Page& page, const ReportInput& input, const Ink& ink) {
  if (!lacks_progress(input.result)) return;
  const std::vector<ServerWaits> servers = waits_of_servers(input);
  if (servers.empty()) return;
  page.blank();
  page.line("  " + ink.bold("What each server waits for at the end of the run"));
  for (const ServerWaits& server : servers) {
    const size_t id = number(server.node);
    const bool has_part = id < input.parts.size() && !input.parts[id].empty();
    page.paragraph(4, fmt::format("{}, {}{}", node_name(input, server.node),
                                  has_part ? input.parts[id] + ", " : "", server.state));
    const size_t shown = std::min(server.waits.size(), kMostWaits);
    for (size_t i = 0; i < shown; ++i) {
      const size_t more = i + 1 == shown ? server.waits.size() - shown : 0;
      page.hanging("      - ",
                   server.waits[i] + (more == 0 ? "" : fmt::format(" (and {} more)", more)));
    }
  }
}

// The packets of a real server say too little about its work.
void where_work_stopped(Page& page, const ReportInput& input, const CheckResult* check,
                        const Ink& ink) {
  if (input.result.verdict != Verdict::kLiveness || subject_of(input.protocol).has_own_io) return;
  const std::optional<StoppedWork> work = stopped_work(input, check);
  if (!work) return;
  page.blank();
  page.line("  " + ink.bold(fmt::format("Where the work {} stopped", cut(work->item, 24))));
  page.hanging("    Last step: ", work->last_step);
  for (const std::string& one : work->continuations) page.hanging("    Should continue: ", one);
  for (const std::string& one : work->repetitions) page.hanging("    Repeated since: ", one);
  if (work->repetitions.empty()) page.line("    Repeated since: nothing");
}

// Of work that never ended, and has a name.
void whereabouts(Page& page, const ReportInput& input, const CheckResult* check, const Ink& ink) {
  if (check == nullptr || check->status != CheckStatus::kLiveness) return;
  const std::vector<std::string> topics = topics_of(check->message, input.node_names);
  if (topics.empty()) return;
  const std::vector<LastMentions> list = last_mentions(input, topics.front());
  if (list.empty()) return;
  page.blank();
  page.line("  " + ink.bold(fmt::format("The last that each server did about {}",
                                        cut(topics.front(), 20))));
  for (const LastMentions& one : list)
    page.hanging(fmt::format("    {:<4}", node_name(input, one.node)), one.text);
}

constexpr EventIndex kForever{~uint64_t{0}};

// True if it went wrong at some event, rather than all along.
bool has_moment(const std::vector<Fact>& facts, EventIndex at) {
  return !facts.empty() || at != kNoEvent;
}

// The event after which nothing matters any more.
EventIndex end_of_story(const std::vector<Fact>& facts, EventIndex at) {
  EventIndex end = at;
  for (const Fact& fact : facts) end = std::max(end, fact.event);
  return end == kNoEvent ? kForever : end;
}

bool is_plan_kind(std::string_view name) {
  const FaultInfo* fault = find_fault(name);
  return fault != nullptr && !fault->is_rate();
}

// The small ones: each happened to one message or one write.
Tally small_faults(const RunResult& result) {
  Tally tally;
  for (const auto& entry : result.faults) {
    if (entry.second > 0 && !is_plan_kind(entry.first)) tally.push_back(entry);
  }
  return tally;
}

void planned_faults(Page& page, const RunResult& result, const Ink& ink) {
  if (result.fault_lines.empty()) return;
  page.line("  " +
            ink.bold("Faults that were planned (without a trace it is not known which fired)"));
  for (size_t i = 0; i < std::min(result.fault_lines.size(), kMostFaults); ++i) {
    page.hanging("    ", schedule_text(result.fault_lines[i]));
  }
  if (result.fault_lines.size() > kMostFaults) {
    page.line(fmt::format("    and {} more", result.fault_lines.size() - kMostFaults));
  }
}

// The last ones before the end, oldest first. The last of each kind is always among them, so that
// frequent faults cannot hide the only crash.
void fired_faults(Page& page, const ReportInput& input, EventIndex end, const Ink& ink) {
  const bool moment = end != kForever;
  const std::vector<FaultSpan> begun = fault_spans(input.events, end);
  if (begun.empty()) return;
  page.line("  " + ink.bold(moment ? "Faults that came before it" : "Faults that fired"));
  std::vector<FaultSpan> shown;
  std::set<std::string_view> kinds;
  for (auto fault = begun.rbegin(); fault != begun.rend(); ++fault) {
    if (kinds.insert(fault->begin->name).second || shown.size() < kMostFaults)
      shown.insert(shown.begin(), *fault);
  }
  if (const size_t left_out = begun.size() - shown.size(); left_out > 0)
    page.line(fmt::format("         {} of these kinds", count_text(left_out, "earlier one")));
  for (const FaultSpan& fault : shown) {
    const std::string until = fault.end == nullptr
                                  ? (moment ? "still on at that time" : "to the end")
                                  : "until " + seconds_text(fault.end->time);
    page.hanging(fmt::format("        {:>9}  ", seconds_text(fault.begin->time)),
                 fmt::format("{}, {}", fault_text(fault), until));
  }
}

void faults(Page& page, const ReportInput& input, EventIndex end, const Ink& ink) {
  const bool recorded = !input.events.empty();
  Page list;
  recorded ? fired_faults(list, input, end, ink) : planned_faults(list, input.result, ink);
  const Tally small = small_faults(input.result);
  const std::string text = list.take();
  if (text.empty() && small.empty()) {
    if (input.result.verdict == Verdict::kInconclusive) return;
    page.blank();
    page.line(end == kForever ? "  No fault fired: it happens on a healthy network."
                              : "  No fault came before it: it happens on a healthy network.");
    return;
  }
  page.blank();
  page.append(text);
  if (small.empty()) return;
  page.hanging(
      text.empty() ? "  " : "    ",
      fmt::format("{}in the whole run: {}", text.empty() ? "Faults " : "and ", tally_text(small)));
}

// Whether all that goes wrong in the run can be listed.
bool is_short(const ReportInput& input) {
  return !input.schedule.empty() && input.schedule.size() <= kMostScheduled;
}

// The promise that broke first, if that was before this one: it lies nearer to the mistake.
const CheckResult* broken_before(const RunResult& result, const CheckResult& check) {
  const CheckResult* first = &check;
  for (const CheckResult& other : result.checks) {
    if (other.status != CheckStatus::kViolation || !other.contrast.decided ||
        !first->contrast.decided)
      continue;
    if (other.contrast.decided->event < first->contrast.decided->event) first = &other;
  }
  return first == &check ? nullptr : first;
}

void earlier_finding(Page& page, const ReportInput& input, const CheckResult* check) {
  const CheckResult* first = check == nullptr ? nullptr : broken_before(input.result, *check);
  if (first == nullptr) return;
  page.blank();
  page.paragraph(2, fmt::format("{} broke before that: {}", first->name, first->message));
  blame(page, input, first);
}

// The trail of the promise that broke first. A failed assertion has no check, but an event.
Trail trail_of_failure(const ReportInput& input, const CheckResult* check, EventIndex at) {
  if (check == nullptr)
    return find_trail(input, {.message = input.result.reason, .facts = {{.event = at}}});
  if (const CheckResult* first = broken_before(input.result, *check)) {
    Trail trail = find_trail(input, *first);
    if (!trail.empty() && trail.back().event->index <= end_of_story(check->facts, at)) return trail;
  }
  return find_trail(input, *check);
}

SceneLimits full_limits(size_t rows, const Trail& trail) {
  SceneLimits limits{.rows = rows, .rows_with_losses = kUnlimitedRows};
  for (const TrailStep& step : trail) limits.trail.push_back(step.event->index);
  return limits;
}

Scene scene_of_failure(const ReportInput& input, const CheckResult* check, EventIndex at,
                       SceneLimits limits) {
  const std::vector<Fact> facts = check == nullptr ? std::vector<Fact>() : check->facts;
  limits.black_box = subject_of(input.protocol).is_black_box;
  limits.clients_are_programs =
      limits.black_box && input.parts.size() > input.servers &&
      std::any_of(input.parts.begin() + static_cast<ptrdiff_t>(input.servers) + 1,
                  input.parts.end(), [](const std::string& role) { return !role.empty(); });
  limits.servers = input.servers;
  limits.faults_are_needed = is_short(input);
  if (check != nullptr) {
    limits.about = fmt::format("{} {}", check->contrast.actual, check->contrast.expected);
    limits.topics = check->contrast.topics;
    if (const CheckResult* first = broken_before(input.result, *check);
        first != nullptr && !limits.black_box) {
      limits.broke_first = first->contrast.decided->event;
      limits.about += " " + first->message;
    }
    if (check->contrast.decided) limits.decided = check->contrast.decided->event;
    const std::vector<const StoredEvent*> answers = answers_behind(input.events, limits.decided);
    if (!answers.empty()) limits.decided = answers.front()->index;
    const EventIndex until = check->contrast.decided ? check->contrast.decided->event : at;
    if (const StoredEvent* before = contradiction(input, *check, until)) {
      limits.decided = before->index;
    } else if (const StoredEvent* origin = origin_of(input, check->contrast, until)) {
      limits.decided = origin->index;
    }
  }
  return choose_scene(input.events, facts, at, input.node_names, limits);
}

void diagram(Page& page, const ReportInput& input, const CheckResult* check, EventIndex at,
             const ReportStyle& style, const SceneLimits& limits = {}) {
  if (input.events.empty()) return;
  const Ink ink(style.colour);
  const std::vector<Fact> facts = check == nullptr ? std::vector<Fact>() : check->facts;
  const Scene scene = scene_of_failure(input, check, at, limits);
  const auto lines = draw(scene, input.events, input.node_names,
                          {.utf8 = style.utf8,
                           .colour = style.colour,
                           .parts = input.parts,
                           .notable_delay = subject_of(input.protocol).notable_delay});
  if (lines.empty()) return;
  page.blank();
  page.line("  " + ink.bold(has_moment(facts, at) ? "What led to it" : "What happened") +
            " (arrows are messages, those that end in x never arrived)");
  for (const std::string& line : lines) page.line(line);
}

// Names every check that broke, excused or not. The most severe ones come with their messages.
void other_findings(Page& page, const RunResult& result, const CheckResult* decided) {
  const bool definite =
      result.verdict == Verdict::kViolation || result.verdict == Verdict::kLiveness;
  size_t explained = 0;
  std::vector<std::string> named;
  for (const CheckResult& check : result.checks) {
    if (&check == decided || check.status == CheckStatus::kPass) continue;
    // A check that was not judged is no news once another one has found something.
    const bool unjudged = check.status == CheckStatus::kInconclusive;
    if (unjudged && result.verdict != Verdict::kInconclusive) continue;
    const bool broken =
        check.status == CheckStatus::kViolation || check.status == CheckStatus::kLiveness;
    const std::string heading =
        fmt::format("{}:{}{}", check.name, kHardBlank, to_string(check.status));
    if (explained == kMostOthers || (definite && !broken)) {
      named.push_back(heading);
    } else {
      page.item(explained++ == 0 ? "also" : "",
                fmt::format("{}: {}", heading, cut(check.message, 240)));
    }
  }
  if (named.empty()) return;
  page.item(explained == 0 ? "also" : "", join_with(named, "; "));
}

void closing(Page& page, const ReportInput& input, const CheckResult* decided) {
  const RunResult& result = input.result;
  if (input.small == nullptr) other_findings(page, result, decided);
  page.item("operations", operations_text(result.operations));
  const std::string ended = result.run_end == RunEnd::kCompleted
                                ? ""
                                : fmt::format("; ended: {}", to_string(result.run_end));
  page.item("run", fmt::format("{}; {}{}", cast(input), extent(input), ended));
  drawn_configuration(page, result);
  page.item("provenance", provenance(input));
  written_files(page, input);
  page.blank();
  next_steps(page, input);
}

// Where it was noticed. Code that stopped the run itself did so in its last event.
EventIndex noticed_at(const ReportInput& input, const CheckResult* decided) {
  if (decided != nullptr) {
    // What was judged when all was over has its place where clients were told.
    const auto told = [&](const Fact& fact) {
      return !answers_behind(input.events, fact.event).empty();
    };
    const std::vector<Fact>& facts = decided->facts;
    const bool by_clients = !facts.empty() && std::any_of(facts.begin(), facts.end(), told);
    return by_clients
               ? std::max_element(facts.begin(), facts.end(),
                                  [](const Fact& a, const Fact& b) { return a.event < b.event; })
                     ->event
               : decided->event;
  }
  const RunEnd end = input.result.run_end;
  const bool by_itself = end == RunEnd::kInvariant || end == RunEnd::kException;
  if (!by_itself && end != RunEnd::kRefused) return kNoEvent;
  for (size_t i = input.events.size(); i-- > 0;) {
    const EventKind kind = input.events[i].kind;
    if (kind != EventKind::kEnd && tells_something(kind)) return input.events[i].index;
  }
  return kNoEvent;
}

// What goes wrong, and nothing else does.
void schedule(Page& page, const ReportInput& input, const Ink& ink) {
  if (!is_short(input)) return;
  page.blank();
  page.line("  " + ink.bold("The faults that it takes") + " (nothing else goes wrong)");
  for (const std::string& line : input.schedule) page.hanging("    ", schedule_text(line));
}

void necessary_fault(Page& page, const ReportInput& input) {
  if (input.passes_without.empty() || input.schedule.size() < 2) return;
  page.hanging("    ",
               fmt::format("It does not happen without: {}", schedule_text(input.passes_without)));
}

// What proves it, and what led there.
void story(Page& page, const ReportInput& input, const CheckResult* decided,
           const ReportStyle& style) {
  const Ink ink(style.colour);
  const std::vector<Fact> list = decided == nullptr ? std::vector<Fact>() : decided->facts;
  const EventIndex at = noticed_at(input, decided);
  earlier_finding(page, input, decided);
  schedule(page, input, ink);
  if (is_short(input)) necessary_fault(page, input);
  facts(page, input, list, ink);
  if (!is_short(input)) {
    faults(page, input, end_of_story(list, at), ink);
    necessary_fault(page, input);
  }
  stalled_threads(page, input, end_of_story(list, at), ink);
  lost_changes(page, input, end_of_story(list, at), ink);
  whereabouts(page, input, decided, ink);
  key_traffic(page, input, decided, ink);
  const Trail trail = trail_of_failure(input, decided, at);
  write_trail(page, input, trail, ink);
  diagram(page, input, decided, at, style,
          full_limits(input.size.empty() ? SceneLimits().rows : kRowsOfSmallRun, trail));
  const bool is_failure =
      input.result.verdict == Verdict::kViolation || input.result.verdict == Verdict::kLiveness;
  if (decided != nullptr && is_failure)
    key_events(page, input, *decided, end_of_story(list, at), ink);
  node_logs(page, input, end_of_story(list, at), ink);
}

void small_run(Page& page, const ReportInput& small, const ReportStyle& style) {
  const Ink ink(style.colour);
  const CheckResult* decided = deciding_check(small.result);
  page.blank();
  page.line(fmt::format("  {} ({})", ink.bold("The same in a small run"), small.size));
  what_broke(page, small);
  blame(page, small, decided);
  if (!small.absent.empty()) page.item("left out", small.absent);
  story(page, small, decided, style);
}

}  // namespace

FailureStory failure_story(const ReportInput& input, size_t rows) {
  const CheckResult* decided = deciding_check(input.result);
  const EventIndex at = noticed_at(input, decided);
  const SceneLimits limits = full_limits(rows, trail_of_failure(input, decided, at));
  return {.scene = scene_of_failure(input, decided, at, limits), .noticed = at};
}

std::string render_failure(const ReportInput& whole, const ReportStyle& style) {
  const ComponentFocus focus(whole);
  const ReportInput& input = focus.input();
  const CheckResult* decided = deciding_check(input.result);
  Page page;
  opening(page, input, Ink(style.colour));
  explanation(page, input, decided);
  if (input.small != nullptr) {
    other_findings(page, input.result, decided);
    where_work_stopped(page, input, decided, Ink(style.colour));
    waiting_servers(page, input, Ink(style.colour));
    small_run(page, ComponentFocus(*input.small).input(), style);
  } else {
    where_work_stopped(page, input, decided, Ink(style.colour));
    waiting_servers(page, input, Ink(style.colour));
    story(page, input, decided, style);
  }
  page.blank();
  closing(page, input, decided);
  return page.take();
}

std::string render_brief(const ReportInput& whole, size_t lines, const ReportStyle& style) {
  const ComponentFocus focus(whole);
  const ReportInput& input = focus.input();
  constexpr size_t kFewestRows = 3;
  constexpr size_t kColumns = 5;
  const CheckResult* decided = deciding_check(input.result);
  std::vector<ServerWaits> servers;
  if (lacks_progress(input.result)) servers = waits_of_servers(input);
  servers.resize(std::min(servers.size(), kMostWaits));
  for (size_t rows = SceneLimits().rows;; --rows) {
    Page page;
    what_broke(page, input);
    if (decided != nullptr && !decided->contrast.expected.empty()) {
      page.hanging("  Should be: ", decided->contrast.expected);
    }
    for (const ServerWaits& server : servers) {
      page.hanging(fmt::format("  {} waits: ", node_name(input, server.node)),
                   server.waits.front());
    }
    diagram(page, input, decided, noticed_at(input, decided), style,
            {.rows = rows, .columns = kColumns, .rows_with_losses = rows + 1});
    std::string text = page.take();
    const auto height = static_cast<size_t>(std::count(text.begin(), text.end(), '\n'));
    if (height <= lines || rows == kFewestRows) return text;
  }
}

}  // namespace seedbed
