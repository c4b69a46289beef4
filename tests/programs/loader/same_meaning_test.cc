// A field means the same in a file and in --set, for every kind of source.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "sim/core/check.h"
#include "sim/core/strings.h"
#include "sim/programs/plan/options.pb.h"
#include "sim/run/assignment.h"
#include "sim/run/draw.h"
#include "tests/programs/loader/loading.h"
#include "tests/shell/shell.h"

namespace seedbed {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using nlohmann::json;

struct Exception {
  const char* path;
  const char* reason;
  const char* file_suffix = "";  // of the files for which it holds
};
// Two further differences hold for all fields, and outcome_of() removes them. --set also ends the
// draws of its field. And a program that only --set names starts in the current folder.
constexpr Exception kExceptions[] = {
    {"protocol", "it decides which options there are, so --set cannot change it"},
    {"directory", "in a file it counts from the file's folder, and in --set from the current one"},
    {"clients", "below x-seedbed, this key lists the roles of clients", ".yaml"},
};

struct ScalarField {
  std::string path;
  const FieldDescriptor* descriptor;
};

bool is_range(const FieldDescriptor& field) {
  return field.message_type() == run::Range::descriptor();
}

void collect_scalars(const Descriptor& type, const std::string& prefix,
                     std::vector<ScalarField>& fields) {
  for (int i = 0; i < type.field_count(); ++i) {
    const FieldDescriptor& field = *type.field(i);
    const std::string path = prefix + std::string(field.name());
    if (field.is_repeated()) continue;
    if (path == "options") {
      collect_scalars(*servers::wire::Options::descriptor(), "options.", fields);
    } else if (field.message_type() == nullptr || is_range(field)) {
      fields.push_back({path, &field});
    } else {
      collect_scalars(*field.message_type(), path + ".", fields);
    }
  }
}

std::vector<std::string> values_of(const FieldDescriptor& field) {
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) return {"false", "true"};
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_STRING) return {"", "set"};
  if (field.enum_type() == nullptr) return {"0", "2", "20000"};
  // The first constants are those of earlier releases, in which the two ways did differ.
  const auto& constants = *field.enum_type();
  return {std::string(constants.value(constants.value_count() - 1)->name())};
}

// The values of `fields` are already tokens of the text format.
std::string text_format_of(const json& fields) {
  std::string text;
  for (const auto& [name, value] : fields.items()) {
    for (const json& item : value.is_array() ? value : json::array({value})) {
      text += item.is_object() ? fmt::format("{} {{\n{}}}\n", name, text_format_of(item))
                               : fmt::format("{}: {}\n", name, item.get<std::string>());
    }
  }
  return text;
}

struct Source {
  std::string name;  // of the test
  std::string file;
  const char* fields;  // as JSON, which is also YAML
};

class EverySourceTest : public testing::TestWithParam<Source> {
 protected:
  bool is_text() const { return GetParam().file.ends_with(".textproto"); }

  void write_file(const json& fields) {
    const json services = json::parse(R"({"a": {"image": "a", "command": "sleep 9", "scale": 3}})");
    shell_.write(GetParam().file, is_text() ? text_format_of(fields)
                                  : GetParam().file.ends_with(".json")
                                      ? fields.dump()
                                      : json{{"services", services}, {"x-seedbed", fields}}.dump());
  }

  Draft draft_with(const ScalarField& field, const std::string& value) {
    json fields = json::parse(GetParam().fields);
    json* place = &fields;
    for (const std::string& step : split(field.path, '.')) place = &(*place)[step];
    const bool needs_quotes = field.descriptor->cpp_type() == FieldDescriptor::CPPTYPE_STRING;
    *place = is_text() && needs_quotes ? '"' + value + '"' : value;
    write_file(fields);
    return draft_of(shell_.path(GetParam().file));
  }

  // The completed text, or the refusal without its place.
  static std::string outcome_of(const Draft& draft, const LoadRequest& request,
                                const std::string& setting) try {
    LoadedScenario loaded = complete_draft(draft, request);
    stop_drawing(loaded.scenario.data, split_assignment(setting));
    loaded.scenario.data.clear_directory();
    return to_text(loaded.scenario) + testing::PrintToString(loaded.optional_faults);
  } catch (const ConfigError& error) {
    const std::string message = error.what();
    return "refused" + message.substr(message.find(": "));
  }

  Shell shell_;
};

TEST_P(EverySourceTest, EachScalarFieldMeansTheSameInTheFileAndInASetting) {
  write_file(json::parse(GetParam().fields));
  const Draft plain = draft_of(shell_.path(GetParam().file));
  const std::string unchanged = to_text(complete_draft(plain, {}).scenario);
  std::vector<ScalarField> fields;
  collect_scalars(*run::Scenario::descriptor(), "", fields);
  std::erase_if(fields, [&](const ScalarField& field) {
    return std::ranges::any_of(kExceptions, [&](const Exception& exception) {
      return field.path == exception.path && GetParam().file.ends_with(exception.file_suffix);
    });
  });
  ASSERT_GT(fields.size(), 100U);
  size_t changes = 0;
  for (const ScalarField& field : fields) {
    for (const std::string& value : values_of(*field.descriptor)) {
      const std::string setting = field.path + "=" + value;
      const std::string in_file = outcome_of(draft_with(field, value), {}, setting);
      EXPECT_EQ(outcome_of(plain, {.settings = {setting}}, setting), in_file) << setting;
      changes += in_file.starts_with("refused") || in_file.starts_with(unchanged) ? 0 : 1;
    }
  }
  EXPECT_GT(changes, fields.size());
}

INSTANTIATE_TEST_SUITE_P(
    EverySource, EverySourceTest,
    testing::Values(
        Source{"TextWithDefaultFaults", "it.textproto",
               R"({"protocol": "\"servers\"", "faults": {"defaults": "true"},
                   "role": [{"name": "\"a\"", "command": "\"a\"", "count": "3"},
                            {"name": "\"u\"", "command": "\"u\"", "client": "true"}]})"},
        Source{"TextWithKit", "it.textproto",
               R"({"protocol": "\"servers\"", "role": [{"name": "\"a\"", "command": "\"a\""}],
                   "options": {"kit": {"adapter": "\"adapter\""}}})"},
        Source{"JsonWithFaults", "it.json",
               R"({"protocol": "servers", "defaults": "faults",
                   "role": [{"name": "a", "command": "a", "ready": "true"},
                            {"name": "u", "command": "u", "client": true}]})"},
        Source{"JsonWithTimes", "it.json",
               R"({"protocol": "servers", "defaults": "times", "setup": "true",
                   "role": {"name": "a", "command": "a"}, "faults": {"dose": {"fault": "kill"}}})"},
        Source{"ComposeAlone", "it.yaml", "{}"},
        Source{"ComposeWithClientsAndDose", "it.yaml",
               R"({"clients": {"u": "u"}, "faults": {"dose": [{"fault": "kill"}]}})"},
        Source{"ComposeWithHttp", "it.yaml",
               R"({"options": {"kit": {"http": {"service": "a:80", "model": "set",
                   "write": "POST /{value}", "read": "GET /", "idempotent": false}}}})"}),
    [](const testing::TestParamInfo<Source>& source) { return source.param.name; });

}  // namespace
}  // namespace seedbed
