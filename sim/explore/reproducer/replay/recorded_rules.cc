#include "sim/explore/reproducer/replay/recorded_rules.h"

#include <memory>

#include "sim/run/plan/subject.h"
#include "sim/run/roles/option_value.h"

namespace seedbed {
namespace {

// Null if the scenario runs no programs.
const google::protobuf::FieldDescriptor* supervision_field(const Scenario& scenario) {
  if (!subject_of(scenario).has_processes) return nullptr;
  return scenario.options->GetDescriptor()->FindFieldByName("supervision");
}

int rules_of(const Scenario& scenario) { return option_value(scenario, {"supervision", "rules"}); }

void set_rules(Scenario& scenario, int rules) {
  const auto* const field = supervision_field(scenario);
  if (field == nullptr || rules_of(scenario) == rules) return;
  // Copies of a scenario share their options.
  const std::shared_ptr<google::protobuf::Message> options(scenario.options->New());
  options->CopyFrom(*scenario.options);
  auto* const supervision = options->GetReflection()->MutableMessage(options.get(), field);
  supervision->GetReflection()->SetEnumValue(
      supervision, supervision->GetDescriptor()->FindFieldByName("rules"), rules);
  scenario.options = options;
}

}  // namespace

void keep_recorded_rules(Scenario& recorded) {
  const auto* const field = supervision_field(recorded);
  if (field == nullptr) return;
  Scenario written = recorded;
  written.options.reset(recorded.options->New());
  (void)recorded.data.options().UnpackTo(written.options.get());
  if (written.options->GetReflection()->HasField(*written.options, field)) {
    copy_rules(written, recorded);
  } else {  // It is from before the supervisor.
    recorded.options->GetReflection()->ClearField(recorded.options.get(), field);
  }
}

void copy_rules(const Scenario& recorded, Scenario& present) {
  set_rules(present, rules_of(recorded));
}

// A text in a scenario has its line breaks escaped, so only the field can match.
std::string text_without_rules(const Scenario& scenario) {
  std::string text = to_text(scenario);
  const auto* const field = supervision_field(scenario);
  const size_t block = field == nullptr ? std::string::npos : text.find("\n    supervision {\n");
  if (const size_t line = text.find("\n      rules: ", block); line != std::string::npos)
    text.erase(line, text.find('\n', line + 1) - line);
  return text;
}

}  // namespace seedbed
