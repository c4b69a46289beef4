#include "sim/run/assignment.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <charconv>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "sim/core/join.h"
#include "sim/run/components/components.h"
#include "sim/run/draw.h"
#include "sim/run/options.h"
#include "sim/run/roles/drawn_settings.h"
#include "sim/run/text/unvalidated_scenario.h"
#include "sim/run/text_error.h"

namespace seedbed {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;

// One step of a field path: "dose[1]", or "dose[crash]" for the first of that fault.
struct PathStep {
  std::string name;
  int index = -1;
  std::string fault = {};
};

PathStep parse_step(std::string_view text) {
  const size_t bracket = text.find('[');
  if (bracket == std::string_view::npos) return {.name = std::string(text)};
  PathStep step{.name = std::string(text.substr(0, bracket))};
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

const FieldDescriptor& field_of(const Message& message, const PathStep& step) {
  const FieldDescriptor* field = message.GetDescriptor()->FindFieldByName(step.name);
  if (field == nullptr) {
    throw ConfigError(unknown_name("field", step.name, field_paths(*message.GetDescriptor()),
                                   "see docs/reference/scenarios.md"));
  }
  if (!field->is_repeated() && (step.index >= 0 || !step.fault.empty()))
    throw ConfigError(fmt::format("'{}' is no list, so it takes no index", step.name));
  return *field;
}

// The dose or rate of that fault, or the setting of that name. It is made if there is none.
Message* of_fault(Message& message, const FieldDescriptor& list, const std::string& fault) {
  const bool is_setting = list.message_type() == run::Setting::descriptor();
  const FieldDescriptor* name = list.message_type()->FindFieldByName(is_setting ? "name" : "fault");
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

Message* role_named(run::Scenario& data, const std::string& name) {
  std::vector<std::string> names;
  for (run::Role& role : *data.mutable_role()) {
    if (role.name() == name) return &role;
    names.push_back(role.name());
  }
  throw ConfigError(unknown_name("role", name, names, "see the scenario"));
}

void require_element(const Message& message, const FieldDescriptor& list, const PathStep& step) {
  const int size = message.GetReflection()->FieldSize(message, &list);
  if (step.index >= 0 && step.index < size) return;
  throw ConfigError(
      fmt::format("'{}' needs an index below {}, as in {}[0]", step.name, size, step.name));
}

Message* descend(Message& message, const PathStep& step) {
  const FieldDescriptor& field = field_of(message, step);
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
    throw ConfigError(fmt::format("'{}' has no fields of its own", step.name));
  }
  const auto* reflection = message.GetReflection();
  if (!field.is_repeated()) return reflection->MutableMessage(&message, &field);
  if (!step.fault.empty() && field.message_type() == run::Role::descriptor())
    return role_named(dynamic_cast<run::Scenario&>(message), step.fault);
  if (!step.fault.empty()) return of_fault(message, field, step.fault);
  require_element(message, field, step);
  return reflection->MutableRepeatedMessage(&message, &field, step.index);
}

// A fault that the list lacks gets a new element.
int index_of_element(Message& message, const FieldDescriptor& list, const PathStep& step) {
  if (list.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
    require_element(message, list, step);
    return step.index;
  }
  const Message* const element = descend(message, step);
  int index = 0;
  while (&message.GetReflection()->GetRepeatedMessage(message, &list, index) != element) ++index;
  return index;
}

// As the text format wants it.
std::string quoted_text(std::string_view value) {
  std::string text = "\"";
  for (const char c : value) {
    if (c == '"' || c == '\\') text += '\\';
    text += c == '\n' ? std::string_view("\\n") : std::string_view(&c, 1);
  }
  return text + '"';
}

std::optional<int64_t> whole_number(std::string_view text) {
  int64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
  return number;
}

void assign_value(Message& message, const PathStep& step, const std::string& value) {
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
  const bool is_element = step.index >= 0 || !step.fault.empty();
  const int index = is_element ? index_of_element(message, field, step) : -1;
  if (!is_element) reflection->ClearField(&message, &field);
  const std::string quoted =
      field.cpp_type() == FieldDescriptor::CPPTYPE_STRING ? quoted_text(value) : value;
  FirstError error(step.name);
  TextParser parser(error);
  if (!parser.ParseFieldValueFromString(quoted, &field, &message)) {
    if (field.enum_type() != nullptr) {
      throw ConfigError(fmt::format("{}={}: expected one of {}", step.name, value,
                                    join_with(values_of_type(field), ", ")));
    }
    throw ConfigError(fmt::format("{}={}: not a value of that field's type ({})", step.name, value,
                                  field.type_name()));
  }
  if (!is_element) return;
  // The parser has appended the value.
  reflection->SwapElements(&message, &field, index, reflection->FieldSize(message, &field) - 1);
  reflection->RemoveLast(&message, &field);
}

// Of "component[left]" or "component[0]".
int component_index(const run::Scenario& data, const PathStep& step) {
  if (step.index >= 0 && step.index < data.component_size()) return step.index;
  std::vector<std::string> names;
  for (const run::Component& component : data.component()) {
    if (component.name() == step.fault) return static_cast<int>(names.size());
    names.push_back(component.name());
  }
  if (names.empty()) throw ConfigError("the scenario has no components");
  throw ConfigError(fmt::format("name one of the components {}, as in component[{}].clients=2",
                                join_with(names, ", "), names.front()));
}

using VisitField = std::function<void(Message& holder, const PathStep& last)>;

void visit_path(Message* message, std::string_view path, const VisitField& visit) {
  for (size_t dot = path.find('.'); dot != std::string_view::npos; dot = path.find('.')) {
    message = descend(*message, parse_step(path.substr(0, dot)));
    path.remove_prefix(dot + 1);
  }
  visit(*message, parse_step(path));
}

// `path` is what follows "component[NAME].".
void visit_component(Scenario& scenario, int index, std::string_view path,
                     const VisitField& visit) {
  run::Component& component = *scenario.data.mutable_component(index);
  if (path == "clients" || path.starts_with("workload.")) {
    return visit_path(&component, path, visit);
  }
  if (!path.starts_with(kOptionsPrefix)) {
    throw ConfigError(
        "of a component, only 'clients', 'workload.x' and 'options.x' can be changed");
  }
  const std::shared_ptr<Message> options = options_of_component(scenario, index);
  visit_path(options.get(), path.substr(kOptionsPrefix.size()), visit);
  (void)component.mutable_options()->PackFrom(*options);
}

// Calls `visit` with the message that holds the field at `path`, and the last step of the path.
void visit_field(Scenario& scenario, std::string_view path, const VisitField& visit) {
  if (path == "protocol") throw ConfigError("'protocol' cannot be changed; use another scenario");
  if (path == "options") {
    throw ConfigError("'options' cannot be changed; change its fields, as in options.x=1");
  }
  const size_t dot = std::min(path.find('.'), path.size());
  if (const PathStep first = parse_step(path.substr(0, dot)); first.name == "component") {
    const std::string_view rest = path.substr(std::min(dot + 1, path.size()));
    return visit_component(scenario, component_index(scenario.data, first), rest, visit);
  }
  if (!path.starts_with(kOptionsPrefix)) return visit_path(&scenario.data, path, visit);
  if (!scenario.data.component().empty()) {
    throw ConfigError(fmt::format("say which component has the option, as in component[{}].{}",
                                  scenario.data.component(0).name(), path));
  }
  visit_path(scenario.options.get(), path.substr(kOptionsPrefix.size()), visit);
}

}  // namespace

std::vector<std::string> field_paths(const google::protobuf::Descriptor& type) {
  std::vector<std::string> paths;
  for (int i = 0; i < type.field_count(); ++i) paths.emplace_back(type.field(i)->name());
  for (int i = 0; i < type.field_count(); ++i) {
    const google::protobuf::Descriptor* const part = type.field(i)->message_type();
    for (int j = 0; part != nullptr && !type.field(i)->is_repeated() && j < part->field_count();
         ++j)
      paths.push_back(fmt::format("{}.{}", paths[i], part->field(j)->name()));
  }
  return paths;
}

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
  visit_field(scenario, assignment.path, [&](Message& holder, const PathStep& last) {
    assign_value(holder, last, std::string(assignment.value));
  });
}

const FieldDescriptor& field_at(Scenario& scenario, std::string_view path) {
  const FieldDescriptor* field = nullptr;
  visit_field(scenario, path,
              [&](Message& holder, const PathStep& last) { field = &field_of(holder, last); });
  return *field;
}

FieldOwner owner_of_field(const Scenario& scenario, std::string_view path) {
  const size_t dot = path.find('.');
  if (!path.starts_with("component[") || dot == std::string_view::npos) {
    return {.protocol = *scenario.protocol, .path = path};
  }
  const int index = component_index(scenario.data, parse_step(path.substr(0, dot)));
  return {.protocol = *scenario.protocol->components[static_cast<size_t>(index)].protocol,
          .path = path.substr(dot + 1)};
}

void assign_settings(Scenario& scenario, std::span<const std::string> settings) try {
  for (const std::string& text : settings) {
    const SettingAlternatives before = settings_in(scenario, Templates::kSkipped);
    assign(scenario, split_assignment(text));
    forget_changed_settings(scenario, before);
  }
} catch (const ConfigError& error) {
  throw ConfigError(fmt::format("--set: {}", error.what()));
}

void set_field(Scenario& scenario, std::string_view assignment) {
  const std::string text(assignment);
  set_fields(scenario, {&text, 1});
}

void set_fields(Scenario& scenario, std::span<const std::string> assignments) {
  if (assignments.empty()) return;
  scenario = deep_copy(scenario);  // copies of the scenario keep their options
  assign_settings(scenario, assignments);
  imply_draws(scenario, "--set");
  for (const std::string& text : assignments) stop_drawing(scenario.data, split_assignment(text));
  // An error is placed at the assignment to the field that it names, or else at all of them.
  validate(scenario, [&](std::string_view field) {
    for (const std::string& text : assignments) {
      if (field.starts_with(split_assignment(text).path)) return "--set " + text;
    }
    return fmt::format("--set {}", join_with(assignments, " --set "));
  });
}

}  // namespace seedbed
