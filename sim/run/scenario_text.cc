// Reading and writing scenarios as text, with places in error messages.
#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include "sim/core/join.h"
#include "sim/run/components/components.h"
#include "sim/run/components/composed_protocol.h"
#include "sim/run/field_place.h"
#include "sim/run/mistakes.h"
#include "sim/run/other_notation.h"
#include "sim/run/plan/subject.h"
#include "sim/run/roles/composer_role.h"
#include "sim/run/roles/drawn_settings.h"
#include "sim/run/roles/program_roles.h"
#include "sim/run/roles/varied_workload.h"
#include "sim/run/scenario.h"
#include "sim/run/stored/retired_fields.h"
#include "sim/run/text/options_text.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text/unknown_protocol.h"
#include "sim/run/text/unvalidated_scenario.h"
#include "sim/run/text_error.h"

namespace seedbed {
namespace {

using google::protobuf::Message;
using google::protobuf::TextFormat;

// protobuf says: Message type "x.y" has no field named "z". Adds the nearest name.
std::string with_suggestion(const std::string& error, const Message& root) {
  const size_t quote = error.find("has no field named \"");
  if (quote == std::string::npos) return error;
  const size_t begin = quote + std::string_view("has no field named \"").size();
  const std::string wanted = error.substr(begin, error.find('"', begin) - begin);
  const size_t type_begin = error.find("type \"") + 6;
  const std::string type = error.substr(type_begin, error.find('"', type_begin) - type_begin);
  const auto* descriptor = root.GetDescriptor()->file()->pool()->FindMessageTypeByName(type);
  if (descriptor == nullptr) return error;
  std::vector<std::string> names;
  for (int i = 0; i < descriptor->field_count(); ++i)
    names.emplace_back(descriptor->field(i)->name());
  const std::string candidate = nearest(wanted, names);
  return candidate.empty() ? error : fmt::format("{} Did you mean '{}'?", error, candidate);
}

// What to write instead, if somebody writes as in another notation.
std::string explain(const FirstError& error, std::string_view text, std::string_view place,
                    const Message& root) {
  if (error.text.find("has no field named") != std::string::npos) {
    return with_suggestion(error.text, root);
  }
  const std::string complaint = error.text.substr(0, error.text.find_last_not_of('.') + 1);
  const Remedy remedy = in_our_notation(text, error.line);
  if (!remedy.advice.empty()) {
    const std::string habit = remedy.habit.empty()
                                  ? ""
                                  : fmt::format(
                                        " (this is {}; the file is read as a protobuf text, as in "
                                        "docs/reference/scenarios.md)",
                                        remedy.habit);
    return remedy.line == error.line
               ? fmt::format("{}: {}{}", complaint, remedy.advice, habit)
               : fmt::format("{}:{}: {}{}", place, remedy.line, remedy.advice, habit);
  }
  constexpr std::string_view kNoText = "Expected string, got: ";
  const size_t got = complaint.find(kNoText);
  if (got == std::string::npos) return error.text;
  return fmt::format("{}: write \"{}\", in quotes", complaint,
                     complaint.substr(got + kNoText.size()));
}

const ProtocolSpec& find_protocol(std::string_view name, std::string_view place,
                                  std::span<const ProtocolSpec> protocols) {
  if (name.empty()) throw ConfigError(unknown_protocol_message({.place = place}, {}));
  std::vector<std::string> names;
  const ProtocolSpec* found = nullptr;
  for (const ProtocolSpec& spec : protocols) {
    names.push_back(spec.name);
    if (spec.name != name) continue;
    if (found != nullptr) {
      throw ConfigError(
          fmt::format("{}: this program has two protocols that are called {}: give "
                      "one of them another name",
                      place, name));
    }
    found = &spec;
  }
  if (found != nullptr) return *found;
  throw UnknownProtocol({.name = name, .place = place}, names);
}

void require_no_mistakes(const ProtocolSpec& protocol, std::string_view place) {
  const std::vector<std::string> mistakes = mistakes_in(protocol);
  if (mistakes.empty()) return;
  throw ConfigError(fmt::format("{}: the ProtocolSpec of {} cannot be used: {}", place,
                                protocol.name, join_with(mistakes, "; ")));
}

// `text` is `written` with short forms expanded; its lines are the same.
void parse_message(const std::string& text, std::string_view written, std::string_view place,
                   Message& message, TextFormat::ParseInfoTree* places = nullptr) {
  FirstError error(place);
  TextParser parser(error);
  parser.WriteLocationsTo(places);
  if (parser.ParseFromString(text, &message)) return;
  const std::string unclosed = unclosed_brace(written, place);
  throw ConfigError(unclosed.empty() ? explain(error, written, place, message) : unclosed);
}

void collect_written_fields(const google::protobuf::Descriptor& type,
                            const TextFormat::ParseInfoTree& places, const std::string& prefix,
                            FieldPaths& written) {
  for (int i = 0; i < type.field_count(); ++i) {
    const google::protobuf::FieldDescriptor* const field = type.field(i);
    if (places.GetLocation(field, field->is_repeated() ? 0 : -1).line < 0) continue;
    const std::string path = prefix + std::string(field->name());
    written.insert(path);
    if (field->is_repeated() || field->message_type() == nullptr) continue;
    if (const TextFormat::ParseInfoTree* const inside = places.GetTreeForNested(field, -1))
      collect_written_fields(*field->message_type(), *inside, path + ".", written);
  }
}

// Options in an Any, whose type must be the protocol's.
void unpack_options(const google::protobuf::Any& packed, const ProtocolSpec& protocol,
                    std::string_view place, Message& given) {
  if (packed.UnpackTo(&given)) return;
  const std::string type(given.GetDescriptor()->full_name());
  if (packed.type_url().ends_with("/" + type)) {
    throw ConfigError(fmt::format(
        "{}: a text in 'options' is no UTF-8, which a `string` must be: make it `bytes` in {}",
        place, type));
  }
  throw ConfigError(fmt::format("{}: 'options' hold {}; protocol {} wants {}", place,
                                packed.type_url(), protocol.name, type));
}

// The text of a scenario, and how messages call its file.
struct ScenarioSource {
  std::string_view text;
  std::string_view place;

  std::string place_of(std::string_view field) const { return place_of_field(text, place, field); }
};

// An `options` block: as protobuf has parsed it, and its fields as text, if it has any.
struct WrittenOptions {
  std::string field;  // "options", "component[1].options"
  const google::protobuf::Any& packed;
  const std::optional<std::string>& fields;
  FieldPaths* paths = nullptr;  // gets those of the fields
};

// The protocol's defaults, overwritten by the block's fields. `given_options` gets only those.
std::shared_ptr<Message> read_options(const ProtocolSpec& protocol, const WrittenOptions& written,
                                      const ScenarioSource& source,
                                      google::protobuf::Any* given_options = nullptr) {
  const Message& defaults = options_of(protocol);
  std::shared_ptr<Message> options(defaults.New());
  options->CopyFrom(defaults);
  const std::unique_ptr<Message> given(defaults.New());
  if (!written.packed.type_url().empty()) {
    unpack_options(written.packed, protocol, source.place_of(written.field), *given);
  }
  if (written.fields) {
    TextFormat::ParseInfoTree places;
    parse_message(*written.fields, source.text, source.place, *given, &places);
    drop_retired_fields(*given);
    if (given_options != nullptr) (void)given_options->PackFrom(*given);
    overwrite_options(*options, *given, places);
    if (written.paths != nullptr)
      collect_written_fields(*defaults.GetDescriptor(), places, "options.", *written.paths);
  } else {
    options->MergeFrom(*given);
  }
  return options;
}

// A program that was given a composed protocol knows the protocols of its components, too.
const ProtocolSpec& find_component_protocol(std::string_view name, std::string_view place,
                                            std::span<const ProtocolSpec> protocols) {
  for (const ProtocolSpec& composed : protocols) {
    for (const ComponentSpec& component : composed.components) {
      if (component.protocol->name == name) return *component.protocol;
    }
  }
  return find_protocol(name, place, protocols);
}

// A recorded scenario names the types of its options, so parsing it needs its protocols.
// Throws UnknownProtocol if that is why `text` cannot be parsed.
void require_known_protocols(std::string text, const ScenarioSource& source,
                             std::span<const ProtocolSpec> protocols) {
  take_block(text, "options");
  edit_blocks(text, "component", [](std::string& one) { take_block(one, "options"); });
  run::Scenario data;
  try {
    parse_message(text, source.text, source.place, data);
  } catch (const ConfigError&) {
    return;
  }
  if (!data.protocol().empty())
    find_protocol(data.protocol(), source.place_of("protocol"), protocols);
  for (const run::Component& component : data.component())
    find_component_protocol(component.protocol(), source.place, protocols);
}

// Makes the scenario's protocol, and stores the complete options of each component in its block.
void read_components(Scenario& scenario, std::span<const std::optional<std::string>> option_fields,
                     const ScenarioSource& source, std::span<const ProtocolSpec> protocols) {
  run::Scenario& data = scenario.data;
  if (!data.protocol().empty() || data.has_options()) {
    const char* field = data.has_options() ? "options" : "protocol";
    throw ConfigError(fmt::format("{}: with components, '{}' belongs into each of them",
                                  source.place_of(field), field));
  }
  if (std::ssize(option_fields) != data.component_size()) {
    throw ConfigError(fmt::format("{}: write a block 'component {{ ... }}' for each component",
                                  source.place_of("component[0]")));
  }
  std::vector<ComponentSpec> components;
  for (run::Component& component : *data.mutable_component()) {
    const std::string field = fmt::format("component[{}]", components.size());
    const ProtocolSpec& protocol = find_component_protocol(
        component.protocol(), source.place_of(field + ".protocol"), protocols);
    require_no_mistakes(protocol, source.place);
    const WrittenOptions written{field + ".options", component.options(),
                                 option_fields[components.size()]};
    const std::shared_ptr<Message> options = read_options(protocol, written, source);
    (void)component.mutable_options()->PackFrom(*options);
    components.push_back({.name = component.name(),
                          .protocol = &protocol,
                          .uses = {component.uses().begin(), component.uses().end()}});
  }
  scenario.composed = std::make_shared<const ProtocolSpec>(compose(std::move(components)));
  scenario.protocol = scenario.composed.get();
}

std::string message_as_text(const Message& message) {
  std::string text;
  CHECK(TextFormat::PrintToString(message, &text));
  return text;
}

std::string component_blocks(const Scenario& scenario) {
  std::string text;
  for (int i = 0; i < scenario.data.component_size(); ++i) {
    run::Component component = scenario.data.component(i);
    component.clear_options();
    const Scenario own = scenario_of_component(scenario, i);
    const std::string options = options_block(*own.options, options_of(*own.protocol));
    text += fmt::format("component {{\n{}}}\n", indented(message_as_text(component) + options));
  }
  return text;
}

}  // namespace

Scenario parse_unvalidated_scenario(std::string_view text, std::string_view name,
                                    std::string_view place, std::span<const ProtocolSpec> protocols,
                                    FieldPaths* written) {
  const ScenarioSource source{.text = text, .place = place};
  Scenario scenario{.name = std::string(name)};
  run::Scenario& data = scenario.data;
  std::string expanded = with_ranges_expanded(text);
  const std::optional<std::string> option_fields = take_option_fields(expanded);
  const auto component_option_fields = take_component_option_fields(expanded);
  TextFormat::ParseInfoTree places;
  try {
    parse_message(expanded, text, place, data, &places);
  } catch (const ConfigError&) {
    require_known_protocols(expanded, source, protocols);
    throw;
  }
  if (written != nullptr)
    collect_written_fields(*run::Scenario::descriptor(), places, "", *written);
  imply_composer(data);
  if (data.component().empty()) {
    for (const ProtocolSpec& protocol : protocols) {
      const bool is_implied =
          subject_of(protocol).has_processes && !protocol.workloads.empty() && names_programs(data);
      if (is_implied && data.protocol().empty()) data.set_protocol(protocol.name);
    }
    if (data.protocol().empty() && names_programs(data))
      throw UnknownProtocol({.place = source.place_of("protocol")}, {});
    scenario.protocol = &find_protocol(data.protocol(), source.place_of("protocol"), protocols);
    require_no_mistakes(*scenario.protocol, place);
  } else {
    read_components(scenario, component_option_fields, source, protocols);
  }
  scenario.options =
      read_options(*scenario.protocol, {"options", data.options(), option_fields, written}, source,
                   option_fields ? data.mutable_options() : nullptr);
  return scenario;
}

void imply_draws(Scenario& scenario, std::string_view place) {
  try {
    imply_settings(scenario, Templates::kSkipped);
  } catch (const ConfigError& error) {
    throw ConfigError(fmt::format("{}: {}", place, error.what()));
  }
  imply_varied_workload(scenario.data);
}

void finish_scenario(Scenario& scenario, const PlaceOfField& place_of) {
  const run::Scenario& data = scenario.data;
  const int written_draws = data.draw_size();
  const std::string place = place_of("");
  imply_draws(scenario, place);
  // An error names a draw by its position in the file, which lacks the implied ones.
  Scenario written = scenario;
  written.data.mutable_draw()->DeleteSubrange(0, data.draw_size() - written_draws);
  validate(written, place_of);
  if (data.draw_size() > written_draws) validate(scenario, place);
}

Scenario parse_scenario(std::string_view text, std::string_view name, std::string_view place,
                        std::span<const ProtocolSpec> protocols) {
  Scenario scenario = parse_unvalidated_scenario(text, name, place, protocols);
  finish_scenario(scenario, [&](std::string_view field) {
    return field.empty() ? std::string(place) : place_of_field(text, place, field);
  });
  return scenario;
}

std::string to_text(const Scenario& scenario) {
  run::Scenario head;
  head.set_description(scenario.data.description());
  head.set_protocol(scenario.data.protocol());
  run::Scenario rest = scenario.data;
  rest.clear_description();
  rest.clear_protocol();
  rest.clear_options();
  rest.clear_component();
  const std::string systems = scenario.data.component().empty()
                                  ? options_block(*scenario.options, options_of(*scenario.protocol))
                                  : component_blocks(scenario);
  return message_as_text(head) + systems + message_as_text(rest);
}

}  // namespace seedbed
