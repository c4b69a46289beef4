// ScenarioText: the text of a scenario whose fields were given as YAML or JSON. It knows where each
// of its lines came from, so its errors name the user's file.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "sim/programs/compose/tree.h"
#include "sim/run/text/unvalidated_scenario.h"

namespace seedbed::compose_file {

class ScenarioText {
 public:
  // Throws ConfigError, which refers to `manual`, if a field is unknown to run::Scenario or to the
  // options of `protocol`. Without a protocol, all options are left out. The key `textproto` of any
  // message holds further fields in the text format.
  ScenarioText(const Tree& fields, const ProtocolSpec* protocol, std::string_view manual);
  ScenarioText(const Tree& fields, const ProtocolSpec& protocol)
      : ScenarioText(fields, &protocol, "docs/reference/compose.md") {}

  const std::string& text() const { return text_; }
  // As parse_unvalidated_scenario() does.
  Scenario parse(std::string_view name, std::span<const ProtocolSpec> protocols,
                 FieldPaths* written = nullptr) const;
  // Of a field such as "role[1].command".
  const Place& place_of(std::string_view field) const;

 private:
  // `protocol` is the one to which the next `options` belong, or null.
  void add_fields(const Tree& fields, const google::protobuf::Descriptor& type,
                  const ProtocolSpec* protocol, size_t depth);
  void add_value(const Tree& value, const google::protobuf::FieldDescriptor& field,
                 const ProtocolSpec* protocol, size_t depth);
  void add_line(std::string_view line, const Place& place, size_t depth);
  const Place& place_of_line(size_t line) const;
  std::string with_original_place(std::string_view message) const;

  std::string manual_;
  size_t components_ = 0;  // added so far
  std::string text_;
  std::vector<Place> places_;  // of the lines, and then of the whole
};

}  // namespace seedbed::compose_file
