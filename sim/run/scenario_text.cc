// Reading and writing scenarios as text: places in error messages, options inside their Any, and
// assignments to single fields.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/text_format.h>

#include <charconv>

#include "sim/run/field_place.h"
#include "sim/run/mistakes.h"
#include "sim/run/other_notation.h"
#include "sim/run/scenario.h"
#include "sim/run/text_error.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::TextFormat;

std::vector<std::string> field_names(const Message& message) {
  std::vector<std::string> names;
  for (int i = 0; i < message.GetDescriptor()->field_count(); ++i) {
    names.push_back(message.GetDescriptor()->field(i)->name());
  }
  return names;
}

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

void unpack_options(Scenario& scenario, std::string_view place) {
  const Message& defaults = options_of(*scenario.protocol);
  scenario.options.reset(defaults.New());
  scenario.options->CopyFrom(defaults);
  if (!scenario.data.has_options()) return;
  std::unique_ptr<Message> given(scenario.options->New());
  const std::string& type = given->GetDescriptor()->full_name();
  if (!scenario.data.options().UnpackTo(given.get())) {
    if (scenario.data.options().type_url().ends_with("/" + type)) {
      throw ConfigError(fmt::format(
          "{}: a text in 'options' is no UTF-8, which a `string` must be: make it `bytes` in {}",
          place, type));
    }
    throw ConfigError(fmt::format("{}: 'options' hold {}; protocol {} wants {}", place,
                                  scenario.data.options().type_url(), scenario.protocol->name,
                                  type));
  }
  scenario.options->MergeFrom(*given);
}

// One step of a field path: "dose[1]", or "dose[crash]" for the first of that fault.
struct Step {
  std::string name;
  int index = -1;
  std::string fault = {};
};

Step parse_step(std::string_view text) {
  const size_t bracket = text.find('[');
  if (bracket == std::string_view::npos) return {.name = std::string(text)};
  Step step{.name = std::string(text.substr(0, bracket))};
  const std::string_view inside = text.substr(bracket + 1);
  if (inside.size() > 1 && inside.front() >= 'a' && inside.front() <= 'z' && inside.back() == ']') {
    step.fault = std::string(inside.substr(0, inside.size() - 1));
    return step;
  }
  const auto [end, error] =
      std::from_chars(text.data() + bracket + 1, text.data() + text.size(), step.index);
  if (error != std::errc() || step.index < 0 || *end != ']') {
    throw ConfigError(fmt::format("--set: '{}' is not a field, as in dose[0]", text));
  }
  return step;
}

const FieldDescriptor& field_of(const Message& message, const Step& step) {
  const FieldDescriptor* field = message.GetDescriptor()->FindFieldByName(step.name);
  if (field == nullptr) {
    throw ConfigError("--set: " + unknown_name("field", step.name, field_names(message),
                                               "see docs/reference/scenarios.md"));
  }
  return *field;
}

// The dose or rate of that fault, which is made if there is none.
Message* of_fault(Message& message, const FieldDescriptor& list, const std::string& fault) {
  const FieldDescriptor* name = list.message_type()->FindFieldByName("fault");
  if (name == nullptr) {
    throw ConfigError(
        fmt::format("--set: '{}' has no faults, but numbers: {}[0]", list.name(), list.name()));
  }
  const auto* reflection = message.GetReflection();
  for (int i = 0; i < reflection->FieldSize(message, &list); ++i) {
    Message* one = reflection->MutableRepeatedMessage(&message, &list, i);
    if (one->GetReflection()->GetString(*one, name) == fault) return one;
  }
  Message* added = reflection->AddMessage(&message, &list);
  added->GetReflection()->SetString(added, name, fault);
  return added;
}

Message* descend(Message& message, const Step& step) {
  const FieldDescriptor& field = field_of(message, step);
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
    throw ConfigError(fmt::format("--set: '{}' has no fields of its own", step.name));
  }
  const auto* reflection = message.GetReflection();
  if (!field.is_repeated()) return reflection->MutableMessage(&message, &field);
  if (!step.fault.empty()) return of_fault(message, field, step.fault);
  if (step.index < 0 || step.index >= reflection->FieldSize(message, &field)) {
    throw ConfigError(fmt::format("--set: '{}' needs an index below {}, as in {}[0]", step.name,
                                  reflection->FieldSize(message, &field), step.name));
  }
  return reflection->MutableRepeatedMessage(&message, &field, step.index);
}

// As the text format wants it.
std::string quoted_text(std::string_view value) {
  std::string text = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') text += '\\';
    text += c;
  }
  return text + '"';
}

void assign(Message& message, const Step& step, const std::string& value) {
  const FieldDescriptor& field = field_of(message, step);
  const auto* reflection = message.GetReflection();
  if (field.message_type() == run::Range::descriptor()) {
    auto* range = dynamic_cast<run::Range*>(reflection->MutableMessage(&message, &field));
    int64_t number = 0;
    const auto [end, error] = std::from_chars(value.data(), value.data() + value.size(), number);
    if (error != std::errc() || end != value.data() + value.size()) {
      throw ConfigError(fmt::format("--set: {}={}: expected a whole number", step.name, value));
    }
    range->set_min(number);
    range->set_max(number);
    return;
  }
  reflection->ClearField(&message, &field);
  const std::string quoted =
      field.cpp_type() == FieldDescriptor::CPPTYPE_STRING ? quoted_text(value) : value;
  FirstError error("--set " + step.name);
  TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  if (!parser.ParseFieldValueFromString(quoted, &field, &message)) {
    throw ConfigError(fmt::format("--set: {}={}: not a value of that field's type ({})", step.name,
                                  value, field.type_name()));
  }
}

}  // namespace

Scenario parse_scenario(std::string_view text, std::string_view name, std::string_view place,
                        std::span<const ProtocolSpec> protocols) {
  Scenario scenario{.name = std::string(name)};
  FirstError error(place);
  TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  if (!parser.ParseFromString(std::string(text), &scenario.data)) {
    throw ConfigError(explain(error, text, place, scenario.data));
  }
  const auto place_of = [&](std::string_view field) { return place_of_field(text, place, field); };
  for (const ProtocolSpec& protocol : protocols) {
    const bool is_implied = protocol.runs_commands && !scenario.data.command().empty();
    if (is_implied && scenario.data.protocol().empty()) scenario.data.set_protocol(protocol.name);
  }
  scenario.protocol = &find_protocol(scenario.data.protocol(), place_of("protocol"), protocols);
  require_no_mistakes(*scenario.protocol, place);
  unpack_options(scenario, place_of("options"));
  validate(scenario, place_of);
  return scenario;
}

void set_field(Scenario& scenario, std::string_view assignment) {
  const size_t equals = assignment.find('=');
  if (equals == std::string_view::npos) {
    throw ConfigError(
        fmt::format("--set {}: expected PATH=VALUE, as in workload.operations=50", assignment));
  }
  std::string_view path = assignment.substr(0, equals);
  const std::string value(assignment.substr(equals + 1));
  if (path == "protocol" || path == "options") {
    throw ConfigError(fmt::format(
        "--set {}: '{}' cannot be changed; {}", assignment, path,
        path == "protocol" ? "use another scenario" : "change its fields, as in options.x=1"));
  }
  Message* message = &scenario.data;
  constexpr std::string_view kOptions = "options.";
  if (path.starts_with(kOptions)) {
    message = scenario.options.get();
    path.remove_prefix(kOptions.size());
  }
  for (size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.')) {
    message = descend(*message, parse_step(path.substr(0, dot)));
    path.remove_prefix(dot + 1);
  }
  assign(*message, parse_step(path), value);
  validate(scenario, fmt::format("--set {}", assignment));
}

std::string to_text(const Scenario& scenario) {
  run::Scenario data = scenario.data;
  data.mutable_options()->PackFrom(*scenario.options);
  TextFormat::Printer printer;
  printer.SetExpandAny(true);
  std::string text;
  CHECK(printer.PrintToString(data, &text));
  return text;
}

}  // namespace seedbed
