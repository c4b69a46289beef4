// Reading and writing scenarios as text, with places in error messages.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/text_format.h>

#include "sim/run/field_place.h"
#include "sim/run/mistakes.h"
#include "sim/run/options_text.h"
#include "sim/run/other_notation.h"
#include "sim/run/scenario.h"
#include "sim/run/text_blocks.h"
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
  for (int i = 0; i < descriptor->field_count(); ++i) names.push_back(descriptor->field(i)->name());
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
                                        " (this is {}; scenarios are protobuf texts, as in "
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
  if (name.empty()) throw ConfigError(fmt::format("{}: 'protocol' is missing; name one", place));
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
  throw ConfigError(fmt::format("{}: {}", place,
                                unknown_name("protocol", name, names, "seedbed list protocols")));
}

void require_no_mistakes(const ProtocolSpec& protocol, std::string_view place) {
  const std::vector<std::string> mistakes = mistakes_in(protocol);
  if (mistakes.empty()) return;
  throw ConfigError(fmt::format("{}: the ProtocolSpec of {} cannot be used: {}", place,
                                protocol.name, fmt::join(mistakes, "; ")));
}

// `text` is `written` with short forms expanded; its lines are the same.
void parse_message(const std::string& text, std::string_view written, std::string_view place,
                   Message& message, TextFormat::ParseInfoTree* places = nullptr) {
  FirstError error(place);
  TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  parser.WriteLocationsTo(places);
  if (parser.ParseFromString(text, &message)) return;
  const std::string unclosed = unclosed_brace(written, place);
  throw ConfigError(unclosed.empty() ? explain(error, written, place, message) : unclosed);
}

// Options in an Any, whose type must be the protocol's.
void unpack_options(const Scenario& scenario, std::string_view place, Message& given) {
  if (scenario.data.options().UnpackTo(&given)) return;
  const std::string& type = given.GetDescriptor()->full_name();
  if (scenario.data.options().type_url().ends_with("/" + type)) {
    throw ConfigError(fmt::format(
        "{}: a text in 'options' is no UTF-8, which a `string` must be: make it `bytes` in {}",
        place, type));
  }
  throw ConfigError(fmt::format("{}: 'options' hold {}; protocol {} wants {}", place,
                                scenario.data.options().type_url(), scenario.protocol->name, type));
}

}  // namespace

Scenario parse_scenario(std::string_view text, std::string_view name, std::string_view place,
                        std::span<const ProtocolSpec> protocols) {
  Scenario scenario{.name = std::string(name)};
  std::string expanded = with_ranges_expanded(text);
  const std::optional<std::string> option_fields = take_option_fields(expanded);
  parse_message(expanded, text, place, scenario.data);
  const auto place_of = [&](std::string_view field) { return place_of_field(text, place, field); };
  for (const ProtocolSpec& protocol : protocols) {
    const bool is_implied = protocol.runs_commands && !scenario.data.command().empty();
    if (is_implied && scenario.data.protocol().empty()) scenario.data.set_protocol(protocol.name);
  }
  scenario.protocol = &find_protocol(scenario.data.protocol(), place_of("protocol"), protocols);
  require_no_mistakes(*scenario.protocol, place);

  const Message& defaults = options_of(*scenario.protocol);
  scenario.options.reset(defaults.New());
  scenario.options->CopyFrom(defaults);
  const std::unique_ptr<Message> given(defaults.New());
  if (!scenario.data.options().type_url().empty()) {
    unpack_options(scenario, place_of("options"), *given);
  }
  if (option_fields) {
    TextFormat::ParseInfoTree written;
    parse_message(*option_fields, text, place, *given, &written);
    scenario.data.mutable_options()->PackFrom(*given);
    overwrite_options(*scenario.options, *given, written);
  } else {
    scenario.options->MergeFrom(*given);
  }
  validate(scenario, place_of);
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
  std::string head_text;
  std::string rest_text;
  CHECK(TextFormat::PrintToString(head, &head_text));
  CHECK(TextFormat::PrintToString(rest, &rest_text));
  return head_text + options_block(*scenario.options, options_of(*scenario.protocol)) + rest_text;
}

}  // namespace seedbed
