#include "sim/run/assignment.h"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <google/protobuf/text_format.h>

#include <charconv>
#include <optional>
#include <utility>
#include <vector>

#include "sim/run/draw.h"
#include "sim/run/options.h"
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
  if (error != std::errc() || step.index < 0 ||
      text.substr(static_cast<size_t>(end - text.data())) != "]") {
    throw ConfigError(fmt::format("'{}' is not a field, as in dose[0]", text));
  }
  return step;
}

const FieldDescriptor& field_of(const Message& message, const Step& step) {
  const FieldDescriptor* field = message.GetDescriptor()->FindFieldByName(step.name);
  if (field == nullptr) {
    throw ConfigError(
        unknown_name("field", step.name, field_names(message), "see docs/reference/scenarios.md"));
  }
  return *field;
}

// The dose or rate of that fault, which is made if there is none.
Message* of_fault(Message& message, const FieldDescriptor& list, const std::string& fault) {
  const FieldDescriptor* name = list.message_type()->FindFieldByName("fault");
  if (name == nullptr) {
    throw ConfigError(
        fmt::format("'{}' has no faults, but numbers: {}[0]", list.name(), list.name()));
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
    throw ConfigError(fmt::format("'{}' has no fields of its own", step.name));
  }
  const auto* reflection = message.GetReflection();
  if (!field.is_repeated()) return reflection->MutableMessage(&message, &field);
  if (!step.fault.empty()) return of_fault(message, field, step.fault);
  if (step.index < 0 || step.index >= reflection->FieldSize(message, &field)) {
    throw ConfigError(fmt::format("'{}' needs an index below {}, as in {}[0]", step.name,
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

std::optional<int64_t> whole_number(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

void assign_value(Message& message, const Step& step, const std::string& value) {
  const FieldDescriptor& field = field_of(message, step);
  const auto* reflection = message.GetReflection();
  if (field.message_type() == run::Range::descriptor()) {
    auto& range = dynamic_cast<run::Range&>(*reflection->MutableMessage(&message, &field));
    const size_t dots = value.find("..");
    const std::optional<int64_t> min = whole_number(value.substr(0, dots));
    const std::optional<int64_t> max =
        dots == std::string::npos ? min : whole_number(value.substr(dots + 2));
    if (!min || !max) {
      throw ConfigError(fmt::format("{}={}: expected a whole number, or a range such as 0..50",
                                    step.name, value));
    }
    range.set_min(*min);
    range.set_max(*max);
    return;
  }
  reflection->ClearField(&message, &field);
  const std::string quoted =
      field.cpp_type() == FieldDescriptor::CPPTYPE_STRING ? quoted_text(value) : value;
  FirstError error(step.name);
  TextFormat::Parser parser;
  parser.RecordErrorsTo(&error);
  if (!parser.ParseFieldValueFromString(quoted, &field, &message)) {
    if (field.enum_type() != nullptr) {
      throw ConfigError(fmt::format("{}={}: expected one of {}", step.name, value,
                                    fmt::join(values_of_type(field), ", ")));
    }
    throw ConfigError(fmt::format("{}={}: not a value of that field's type ({})", step.name, value,
                                  field.type_name()));
  }
}

// The message that holds the field at `path`, and the last step of the path.
std::pair<Message*, Step> locate(Scenario& scenario, std::string_view path) {
  if (path == "protocol") throw ConfigError("'protocol' cannot be changed; use another scenario");
  if (path == "options") {
    throw ConfigError("'options' cannot be changed; change its fields, as in options.x=1");
  }
  Message* message = &scenario.data;
  if (path.starts_with(kOptionsPrefix)) {
    message = scenario.options.get();
    path.remove_prefix(kOptionsPrefix.size());
  }
  for (size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.')) {
    message = descend(*message, parse_step(path.substr(0, dot)));
    path.remove_prefix(dot + 1);
  }
  return {message, parse_step(path)};
}

}  // namespace

Assignment split_assignment(std::string_view text) {
  const size_t equals = text.find('=');
  if (equals == std::string_view::npos) {
    throw ConfigError(fmt::format("{}: expected PATH=VALUE, as in workload.operations=50", text));
  }
  return {.path = text.substr(0, equals), .value = text.substr(equals + 1)};
}

Scenario deep_copy(const Scenario& scenario) {
  Scenario copy = scenario;
  copy.options.reset(scenario.options->New());
  copy.options->CopyFrom(*scenario.options);
  return copy;
}

void assign(Scenario& scenario, const Assignment& assignment) {
  const auto [message, step] = locate(scenario, assignment.path);
  assign_value(*message, step, std::string(assignment.value));
}

const FieldDescriptor& field_at(Scenario& scenario, std::string_view path) {
  const auto [message, step] = locate(scenario, path);
  return field_of(*message, step);
}

void set_field(Scenario& scenario, std::string_view assignment) {
  const std::string text(assignment);
  set_fields(scenario, {&text, 1});
}

void set_fields(Scenario& scenario, std::span<const std::string> assignments) {
  if (assignments.empty()) return;
  scenario = deep_copy(scenario);  // copies of the scenario keep their options
  for (const std::string& text : assignments) {
    try {
      const Assignment assignment = split_assignment(text);
      assign(scenario, assignment);
      stop_drawing(scenario.data, assignment);
    } catch (const ConfigError& error) {
      throw ConfigError(fmt::format("--set: {}", error.what()));
    }
  }
  // An error is placed at the assignment to the field that it names, or else at all of them.
  validate(scenario, [&](std::string_view field) {
    for (const std::string& text : assignments) {
      if (field.starts_with(split_assignment(text).path)) return "--set " + text;
    }
    return fmt::format("--set {}", fmt::join(assignments, " --set "));
  });
}

}  // namespace seedbed
