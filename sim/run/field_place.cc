#include "sim/run/field_place.h"

#include <fmt/format.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <charconv>

#include "sim/run/options.h"
#include "sim/run/scenario.pb.h"
#include "sim/run/text/options_text.h"
#include "sim/run/text/text_blocks.h"
#include "sim/run/text_error.h"

namespace seedbed {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using google::protobuf::TextFormat;

TextPosition position_of_field(std::string_view text, std::string_view field) {
  std::string expanded = with_ranges_expanded(text);
  const std::optional<std::string> option_fields = take_option_fields(expanded);
  if (option_fields && field.starts_with(kOptionsPrefix)) {
    const auto found = position_of_name(*option_fields, field.substr(kOptionsPrefix.size()));
    if (found) return *found;
  }
  take_component_option_fields(expanded);
  run::Scenario scenario;
  TextFormat::ParseInfoTree places;
  FirstError ignored("");
  TextParser parser(ignored);
  parser.WriteLocationsTo(&places);
  TextFormat::ParseLocation found(0, 0);
  if (parser.ParseFromString(expanded, &scenario)) {
    const TextFormat::ParseInfoTree* tree = &places;
    const Descriptor* type = run::Scenario::descriptor();
    while (!field.empty() && tree != nullptr && type != nullptr) {
      const std::string_view step = field.substr(0, field.find('.'));
      field.remove_prefix(std::min(step.size() + 1, field.size()));
      const size_t bracket = std::min(step.find('['), step.size());
      const FieldDescriptor* next = type->FindFieldByName(std::string(step.substr(0, bracket)));
      if (next == nullptr) break;
      int index = next->is_repeated() ? 0 : -1;
      if (next->is_repeated() && bracket < step.size()) {
        std::from_chars(step.data() + bracket + 1, step.data() + step.size(), index);
      }
      const TextFormat::ParseLocation location = tree->GetLocation(next, index);
      if (location.line < 0) break;
      found = location;
      type = next->message_type();
      tree = type == nullptr ? nullptr : tree->GetTreeForNested(next, index);
    }
  }
  return {.line = static_cast<size_t>(found.line) + 1,
          .column = static_cast<size_t>(found.column) + 1};
}

std::string place_of_field(std::string_view text, std::string_view place, std::string_view field) {
  const TextPosition position = position_of_field(text, field);
  return fmt::format("{}:{}:{}", place, position.line, position.column);
}

}  // namespace seedbed
