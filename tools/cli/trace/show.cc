// seedbed show, seedbed state: print the contents of a trace.
#include <fmt/format.h>

#include <memory>
#include <set>

#include "sim/core/component_event.h"
#include "sim/core/join.h"
#include "sim/report/event_log.h"
#include "sim/report/event_words.h"
#include "sim/report/logs/decoded_messages.h"
#include "sim/report/node_state.h"
#include "sim/report/text.h"
#include "sim/run/recheck.h"
#include "sim/run/suggest.h"
#include "sim/trace/reader.h"
#include "tools/cli/common/arguments.h"
#include "tools/cli/common/context.h"
#include "tools/cli/common/json.h"
#include "tools/cli/common/partial_program.h"
#include "tools/cli/common/trace_file.h"
#include "tools/cli/common/verb.h"

namespace seedbed {
namespace {

struct ShowArguments {
  std::string trace;
  std::optional<std::string> from;
  std::optional<std::string> to;
  std::vector<std::string> nodes;
  std::vector<std::string> keys;
  std::optional<std::string> component;
  bool all = false;
  bool json = false;
};

std::vector<std::string> nodes_of(const TraceReader& reader) {
  return {reader.header().nodes().begin(), reader.header().nodes().end()};
}

// A scenario whose protocol is that of the trace, or null if this program does not know it.
Scenario scenario_for(const TraceReader& reader, const Context& context) {
  for (const ProtocolSpec& protocol : context.protocols) {
    if (protocol.name == reader.header().protocol()) return {.protocol = &protocol};
  }
  try {
    return recorded_run(reader, context.protocols).scenario;  // it may have components
  } catch (const ConfigError& error) {
    if (can_build_protocols(context.program)) require_linked(error, context.program);
    return {};  // the events are shown without the protocol's captions
  }
}

// Selects the events of one component, and those that concern whole nodes.
class ChosenComponent {
 public:
  ChosenComponent(const Scenario& scenario, const std::optional<std::string>& name) : name_(name) {
    std::vector<std::string> known;
    for (const run::Component& one : scenario.data.component()) known.push_back(one.name());
    if (!name || std::find(known.begin(), known.end(), *name) != known.end()) return;
    if (known.empty()) throw ConfigError("--component: the run has no components");
    throw ConfigError(unknown_name("component", *name, known, join_with(known, ", ")));
  }

  bool includes(const TraceEvent& event) const {
    return !name_ || !can_belong_to_component(event.kind) ||
           belongs_to_component(*name_, event.kind, event.name);
  }

 private:
  std::optional<std::string> name_;
};

// "7.204s", "7s", "350ms": since the start of the run.
Time moment(std::string_view option, const std::string& text) {
  return kStart + parse_moment(option, text);
}

std::set<NodeId> chosen_nodes(const TraceReader& reader, const std::vector<std::string>& names) {
  const std::vector<std::string> known = nodes_of(reader);
  std::set<NodeId> chosen;
  for (const std::string& name : names) {
    const auto found = std::find(known.begin(), known.end(), name);
    if (found == known.end()) {
      throw ConfigError(unknown_name("node", name, known, join_with(known, ", ")));
    }
    chosen.insert(NodeId{static_cast<uint32_t>(found - known.begin()) + 1});
  }
  return chosen;
}

// Whether the text has the key as a word: a4 is not in a41.
bool names_key(std::string_view text, std::string_view key) {
  const auto is_part = [](char c) { return std::isalnum(static_cast<unsigned char>(c)) != 0; };
  for (size_t at = text.find(key); at != std::string_view::npos; at = text.find(key, at + 1)) {
    const size_t end = at + key.size();
    const bool begins = at == 0 || !is_part(text[at - 1]);
    if (begins && (end == text.size() || !is_part(text[end]))) return true;
  }
  return false;
}

// The protocol's own wording of a message or write, if the line of that event lacks it.
std::string omitted_wording(const TraceEvent& event, const ProtocolSpec* protocol) {
  if (protocol == nullptr || !protocol->content) return "";
  const bool is_message =
      event.kind == EventKind::kSend && event.payload != nullptr && !protocol->message_name;
  const bool is_write = event.kind == EventKind::kDurable && !event.bytes.empty();
  return is_message || is_write ? plain(protocol->content(event)) : "";
}

int show(const ShowArguments& arguments, const Context& context) {
  const std::string bytes = read_trace(arguments.trace, context);
  TraceReader reader(bytes, arguments.trace);
  const Time from = arguments.from ? moment("--from", *arguments.from) : kStart;
  const Time to = arguments.to ? moment("--to", *arguments.to) : Time::max();
  const std::set<NodeId> nodes = chosen_nodes(reader, arguments.nodes);
  const Scenario scenario = scenario_for(reader, context);
  const ChosenComponent component(scenario, arguments.component);
  const ProtocolSpec decoding =
      scenario.protocol == nullptr ? ProtocolSpec() : with_decoded_messages(*scenario.protocol);
  EventWords words(nodes_of(reader), &decoding);
  const auto is_about = [&](std::string_view text) {
    return arguments.keys.empty() ||
           std::any_of(arguments.keys.begin(), arguments.keys.end(),
                       [&](const std::string& key) { return names_key(text, key); });
  };
  uint64_t shown = 0;
  TraceEvent event;
  bool more = reader.next(&event);
  for (; more && event.time <= to; more = reader.next(&event)) {
    std::string line = words.tell(event);
    if (!is_about(line)) line += fmt::format(" ({})", omitted_wording(event, scenario.protocol));
    const bool wanted = arguments.all || tells_something(event.kind);
    const bool concerned =
        nodes.empty() || nodes.contains(event.node) || nodes.contains(event.peer);
    if (event.time < from || !wanted || !concerned || !is_about(line) ||
        !component.includes(event)) {
      continue;
    }
    ++shown;
    if (!arguments.json) {
      fmt::print("{}\n", line);
      continue;
    }
    const Json json{{"event", number(event.index)},
                    {"time_ns", nanoseconds(event.time)},
                    {"kind", to_string(event.kind)},
                    {"node", number(event.node)},
                    {"text", line}};
    fmt::print("{}\n", json.dump());
  }
  if (!more && !reader.complete()) {
    fmt::print(stderr, "{}: warning: {}\n", context.program.name, reader.ending());
  }
  return shown > 0 ? kExitExpected : kExitNothing;
}

struct StateArguments {
  std::string trace;
  std::optional<std::string> at;
  std::optional<std::string> component;
  std::vector<std::string> nodes;
};

int state(const StateArguments& arguments, const Context& context) {
  const std::string bytes = read_trace(arguments.trace, context);
  TraceReader reader(bytes, arguments.trace);
  const std::set<NodeId> chosen = chosen_nodes(reader, arguments.nodes);
  const std::vector<std::string> names = nodes_of(reader);
  const Scenario scenario = scenario_for(reader, context);
  const ChosenComponent component(scenario, arguments.component);
  NodeStates states(names, scenario.protocol);
  const Time end = arguments.at ? moment("--at", *arguments.at) : Time::max();
  Time now = kStart;
  for (TraceEvent event; reader.next(&event) && event.time <= end;) {
    if (component.includes(event)) states.on_event(event);
    now = event.time;
  }
  if (arguments.at) now = end;
  const Describer describer(names);
  Page page;
  page.line(fmt::format("{} at {}", arguments.trace, time_text(now)));
  for (const NodeId node : states.nodes()) {
    if (!chosen.empty() && !chosen.contains(node)) continue;
    page.blank();
    page.line(describer.name_of(node));
    for (const NodeStates::Fact& fact : states.tell(node, now)) page.item(fact.label, fact.text);
  }
  fmt::print("{}", std::move(page).take());
  return kExitExpected;
}

}  // namespace

void add_show(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<ShowArguments>();
  CLI::App& verb = add_verb(app, "show", "Print the events of a run",
                            "  seedbed run raft/partitions --seed 42 --trace failure.trace\n"
                            "  seedbed show failure.trace --from 7s --to 8s --node n1\n"
                            "  seedbed show failure.trace --key k3 | less\n"
                            "  seedbed show small.repro");
  verb.add_option("TRACE", arguments->trace,
                  "A trace from `run --trace`, or a reproducer, which is run first")
      ->required();
  start_group(verb, "Which events");
  verb.add_option("--from", arguments->from,
                  "Start at this time of the run, such as 7.204s or 350ms")
      ->type_name("TIME");
  verb.add_option("--to", arguments->to, "End at this time of the run")->type_name("TIME");
  verb.add_option("--node", arguments->nodes, "Show only the events of this node; may be repeated")
      ->type_name("NODE");
  verb.add_option("--key", arguments->keys,
                  "Show only the events that mention this key; may be repeated")
      ->type_name("KEY");
  verb.add_option("--component", arguments->component,
                  "In a run of several systems, show only this one's events")
      ->type_name("NAME");
  verb.add_flag("--all", arguments->all,
                "Also show timers, random choices and the steps of disk operations");
  start_group(verb, "Output");
  verb.add_flag("--json", arguments->json, "Print one JSON object for each event");
  verb.callback([=, &context] { *chosen = [=, &context] { return show(*arguments, context); }; });
}

void add_state(CLI::App& app, const Context& context, Command* chosen) {
  auto arguments = std::make_shared<StateArguments>();
  CLI::App& verb = add_verb(app, "state", "Show the state of each node at one moment of a run",
                            "  seedbed state failure.trace --at 7.204s --node n1");
  verb.add_option("TRACE", arguments->trace,
                  "A trace from `run --trace`, or a reproducer, which is run first")
      ->required();
  verb.add_option("--at", arguments->at, "The time of the run, such as 7.204s [its end]")
      ->type_name("TIME");
  verb.add_option("--node", arguments->nodes, "Show only this node; may be repeated")
      ->type_name("NODE");
  verb.add_option("--component", arguments->component,
                  "In a run of several systems, show only this one's state")
      ->type_name("NAME");
  verb.callback([=, &context] { *chosen = [=, &context] { return state(*arguments, context); }; });
}

}  // namespace seedbed
