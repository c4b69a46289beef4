#include "sim/driver/load/settings.h"

#include <algorithm>
#include <initializer_list>

#include "sim/core/check.h"
#include "sim/run/assignment.h"
#include "sim/run/roles/composer_role.h"

namespace seedbed {
namespace {

// True if `path` is the field `whole`, or a part of it.
bool is_part_of(std::string_view path, std::string_view whole) {
  return path.starts_with(whole) &&
         (path.size() == whole.size() || path[whole.size()] == '.' || path[whole.size()] == '[');
}

bool is_part_of_any(std::string_view path, std::initializer_list<std::string_view> fields) {
  return std::ranges::any_of(fields, [&](std::string_view one) { return is_part_of(path, one); });
}

// Null if the draft lacks the field, as it lacks the role of the kit's clients.
const google::protobuf::FieldDescriptor* field_in_draft(const Draft& draft, std::string_view path) {
  Scenario copy = deep_copy(draft.scenario);
  try {
    return &field_at(copy, path);
  } catch (const ConfigError&) {
    return nullptr;
  }
}

struct Stages {
  bool changes_draft = false;  // otherwise it adjusts the completed scenario
  bool changes_fault_schedule = false;
};

// The only function that decides anything by the path of a setting.
Stages stages_of_setting(const Draft& draft, std::string_view path) {
  if (is_part_of(path, "options.kit")) return {.changes_draft = true};
  const bool is_of_schedule =
      is_part_of_any(path, {"faults.dose", "faults.end_ms", "faults.long_outage"});
  const Stages adjustment{.changes_fault_schedule = is_of_schedule};
  const google::protobuf::FieldDescriptor* const field = field_in_draft(draft, path);
  // Completion adds items to these lists, and a whole message replaces the defaults inside it.
  if (field == nullptr || is_part_of_any(path, {"faults.dose", "draw", "setting"}) ||
      (field->message_type() != nullptr && field->message_type() != run::Range::descriptor()))
    return adjustment;
  // A path on the command line counts from the current folder, and not from that of the file.
  if (field->name() == "directory" || field->name() == "command") return adjustment;
  return {.changes_draft = true};
}

// "faults.rate[slow_sync].permille" states "faults" and "faults.rate".
void note_as_stated(Draft& draft, std::string_view path) {
  path = path.substr(0, path.find('['));
  for (size_t end = 0; end != std::string_view::npos;) {
    end = path.find('.', end + 1);
    draft.stated.emplace(path.substr(0, end));
    draft.json.keys.emplace(path.substr(0, end));
  }
}

std::string_view path_of_setting(const std::string& setting) try {
  return split_assignment(setting).path;
} catch (const ConfigError& error) {
  throw ConfigError(std::string("--set: ") + error.what());
}

}  // namespace

Adjustments apply_settings(Draft& draft, std::span<const std::string> settings) {
  Adjustments adjustments;
  for (const std::string& setting : settings) {
    const std::string_view path = path_of_setting(setting);
    const Stages stages = stages_of_setting(draft, path);
    if (stages.changes_draft) {
      assign_settings(draft.scenario, {&setting, 1});
      note_as_stated(draft, path);
    } else {
      adjustments.settings.push_back(setting);
    }
    adjustments.change_fault_schedule |= stages.changes_fault_schedule;
  }
  imply_composer(draft.scenario.data);
  return adjustments;
}

const std::string* setting_of_field(std::span<const std::string> settings, std::string_view field) {
  const auto found = std::ranges::find_if(settings, [&](const std::string& setting) {
    const std::string_view path = path_of_setting(setting);
    return is_part_of(field, path) || is_part_of(path, field);
  });
  return found == settings.end() ? nullptr : &*found;
}

}  // namespace seedbed
