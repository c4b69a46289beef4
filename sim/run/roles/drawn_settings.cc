#include "sim/run/roles/drawn_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <charconv>
#include <stdexcept>
#include <utility>

#include "sim/run/draw.h"
#include "sim/run/roles/role_files.h"

namespace seedbed {
namespace {

constexpr size_t kMaxSettings = 100;
constexpr size_t kMaxDrawPlaceholderBytes = 1000;

struct DrawPlaceholder {
  std::string name;
  std::vector<std::string> alternatives;  // none in {draw:NAME}
};

// The ends of an alternative such as "1..8".
std::optional<std::pair<int64_t, int64_t>> range_in(std::string_view alternative) {
  const auto read = [](std::string_view text, int64_t& number) {
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    return error == std::errc() && end == text.data() + text.size();
  };
  const size_t dots = alternative.find("..");
  std::pair<int64_t, int64_t> range;
  if (dots == std::string_view::npos || !read(alternative.substr(0, dots), range.first) ||
      !read(alternative.substr(dots + 2), range.second))
    return std::nullopt;
  return range;
}

bool is_setting_name(std::string_view name) {
  const auto is_legal = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '-';
  };
  return !name.empty() && name[0] >= 'a' && name[0] <= 'z' && std::ranges::all_of(name, is_legal);
}

// Reads the placeholder with which `text` begins. Throws ConfigError.
DrawPlaceholder read_draw_placeholder(std::string_view text) {
  text = text.substr(kDrawPlaceholder.size(), kMaxDrawPlaceholderBytes);
  const size_t end = text.find_first_of("{}\n");
  if (end == std::string_view::npos || text[end] != '}') {
    throw ConfigError(fmt::format("must have one line, at most {} bytes, and no further braces",
                                  kMaxDrawPlaceholderBytes));
  }
  std::vector<std::string> parts(1);
  for (const char c : text.substr(0, end)) c == '|' ? parts.emplace_back() : parts.back() += c;
  if (!is_setting_name(parts.front()))
    throw ConfigError("needs a name that begins with a small letter, as in {draw:size|64|1..8}");
  for (const std::string& part : parts) {
    if (const auto range = range_in(part); range && range->first > range->second)
      throw ConfigError(fmt::format("has the empty range {}", part));
  }
  return {.name = parts.front(), .alternatives = {parts.begin() + 1, parts.end()}};
}

void collect_settings(std::string_view text, SettingAlternatives& settings) {
  for (; !text.empty(); text.remove_prefix(text.starts_with("{{") ? 2 : 1)) {
    if (!text.starts_with(kDrawPlaceholder)) continue;
    DrawPlaceholder found;
    try {
      found = read_draw_placeholder(text);
    } catch (const ConfigError&) {
      return;
    }
    std::vector<std::string>& known = settings[found.name];
    if (known.empty()) known = found.alternatives;
    if (!found.alternatives.empty() && found.alternatives != known) {
      throw ConfigError(fmt::format(
          "the setting {0} has two lists of alternatives: keep one, and write {{draw:{0}}} for the "
          "other",
          found.name));
    }
    if (settings.size() > kMaxSettings)
      throw ConfigError(fmt::format("a scenario can draw at most {} settings", kMaxSettings));
  }
}

// From all texts of `message`, and of the messages within it.
void collect_settings(const google::protobuf::Message& message, SettingAlternatives& settings) {
  using google::protobuf::FieldDescriptor;
  const google::protobuf::Reflection& access = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  access.ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    const bool is_list = field->is_repeated();
    for (int i = 0; i < (is_list ? access.FieldSize(message, field) : 1); ++i) {
      if (field->cpp_type() == FieldDescriptor::CPPTYPE_STRING) {
        collect_settings(is_list ? access.GetRepeatedString(message, field, i)
                                 : access.GetString(message, field),
                         settings);
      } else if (field->cpp_type() == FieldDescriptor::CPPTYPE_MESSAGE) {
        collect_settings(is_list ? access.GetRepeatedMessage(message, field, i)
                                 : access.GetMessage(message, field),
                         settings);
      }
    }
  }
}

std::string text_if_readable(const run::Scenario& data, const run::Role& role,
                             const run::RoleFile& file) {
  try {
    return text_of_file(data, role, file);
  } catch (const std::runtime_error&) {
    return "";
  }
}

auto find_setting(const run::Scenario& data, std::string_view name) {
  return std::find_if(data.setting().begin(), data.setting().end(),
                      [&](const run::Setting& setting) { return setting.name() == name; });
}

run::Draw draw_of_setting(std::string_view name, const std::vector<std::string>& alternatives) {
  run::Draw all;
  for (const std::string& alternative : alternatives) {
    run::Draw& one = *all.add_variant()->add_draw();
    one.set_field(field_of_setting(name));
    if (const auto range = range_in(alternative)) {
      one.set_min(range->first);
      one.set_max(range->second);
    } else {
      one.add_value(alternative);
    }
  }
  return all;
}

}  // namespace

SettingAlternatives settings_in(const Scenario& scenario, Templates templates) {
  const run::Scenario& data = scenario.data;
  SettingAlternatives settings;
  if (data.role().empty()) return settings;
  collect_settings(data.command(), settings);
  collect_settings(*scenario.options, settings);
  for (const std::string& command : data.setup()) collect_settings(command, settings);
  for (const run::Role& role : data.role()) {
    collect_settings(role, settings);
    if (templates == Templates::kSkipped) continue;
    for (const run::RoleFile& file : role.file())
      collect_settings(text_if_readable(data, role, file), settings);
  }
  return settings;
}

std::string field_of_setting(std::string_view name) {
  return fmt::format("setting[{}].value", name);
}

std::string usual_value(const std::vector<std::string>& alternatives) {
  const auto range = range_in(alternatives.front());
  return range ? fmt::to_string(range->first) : alternatives.front();
}

void imply_settings(Scenario& scenario, Templates templates) {
  run::Scenario& data = scenario.data;
  for (const auto& [name, alternatives] : settings_in(scenario, templates)) {
    if (alternatives.empty() || find_setting(data, name) != data.setting().end()) continue;
    run::Setting& setting = *data.add_setting();
    setting.set_name(name);
    setting.set_value(usual_value(alternatives));
    add_first_draw(data, draw_of_setting(name, alternatives));
  }
}

void forget_changed_settings(Scenario& scenario, const SettingAlternatives& before) {
  const SettingAlternatives now = settings_in(scenario, Templates::kSkipped);
  for (const auto& [name, alternatives] : before) {
    const auto setting = find_setting(scenario.data, name);
    const bool is_same = now.contains(name) && now.at(name) == alternatives;
    if (is_same || setting == scenario.data.setting().end()) continue;
    scenario.data.mutable_setting()->erase(setting);
    stop_drawing(scenario.data, {.path = field_of_setting(name)});
  }
}

std::string value_of_setting(const run::Scenario& data, std::string_view placeholder) {
  const DrawPlaceholder read = read_draw_placeholder(placeholder);
  const auto setting = find_setting(data, read.name);
  if (setting != data.setting().end()) return setting->value();
  if (read.alternatives.empty()) {
    throw ConfigError(fmt::format(
        "has no alternatives: list them once in the scenario, as in {{draw:{}|64|1..8}}",
        read.name));
  }
  return usual_value(read.alternatives);  // a template has changed since the run was recorded
}

std::optional<Objection> objection_to_settings(const Scenario& scenario) {
  std::vector<std::string> names;
  for (const auto& entry : settings_in(scenario, Templates::kRead)) names.push_back(entry.first);
  for (int i = 0; i < scenario.data.setting_size(); ++i) {
    const std::string& name = scenario.data.setting(i).name();
    if (std::ranges::count(names, name) > 0) continue;
    return Objection{fmt::format("setting[{}]", i),
                     unknown_name("setting", name, names, "see the placeholders {draw:...}")};
  }
  return std::nullopt;
}

}  // namespace seedbed
