// Reads a scenario from JSON. Its values become a Tree, and then text, as a Compose file's do.
#include <fmt/format.h>

#include <algorithm>

#include "sim/core/codes.h"
#include "sim/driver/load/readers.h"
#include "sim/history/formats/bad_input.h"
#include "sim/history/formats/jepsen/edn_parser.h"
#include "sim/history/formats/utf8.h"
#include "sim/os/secrets/secrets.h"
#include "sim/programs/compose/scenario_text.h"

namespace seedbed {
namespace {

using compose_file::Tree;

// The text that {"$hex": "00ff"} stands for. A string of JSON cannot hold bytes that are not UTF-8.
Tree text_of_hex(const Tree& hex) {
  const std::optional<std::string> bytes = from_hex(hex.text());
  if (!bytes) hex.refuse("expected two hexadecimal digits for each byte");
  return {*bytes, hex.place};
}

class JsonTreeReader {
 public:
  // `text` must outlive the reader.
  JsonTreeReader(std::string_view text, const std::string& file)
      : text_(text), place_{std::make_shared<const std::string>(file)} {}

  // Call it once. Throws ConfigError.
  Tree read_object() try {
    EdnParser parser(text_, Notation::kJson);
    Form form;
    if (!parser.next(&form) || !form.root().is(DatumKind::kMap))
      place_.refuse(R"(expected an object, such as {"protocol": "raft"})");
    Tree object = read(form.root());
    if (move_to(parser.offset()); offset_ < text_.size()) place_.refuse("text after the object");
    return object;
  } catch (const BadInput& bad) {
    move_to(bad.offset)
        .refuse(fmt::format("malformed JSON: found {}{}{}", bad.found,
                            bad.expected.empty() ? "" : "; expected ", bad.expected));
  }

 private:
  // Values are visited in the order of the text. The parser would escape what is not UTF-8.
  const compose_file::Place& move_to(size_t offset) {
    const std::string_view passed = text_.substr(offset_, offset - offset_);
    if (!is_utf8(passed)) place_.refuse("the file is neither UTF-8 nor UTF-16");
    place_.line += static_cast<size_t>(std::ranges::count(passed, '\n'));
    offset_ = offset;
    return place_;
  }

  // The parser limits the depth.
  Tree read(const Datum& value) {
    move_to(value.offset());
    switch (value.kind()) {
      case DatumKind::kNil: return {Tree::Kind::kNull, place_};
      case DatumKind::kString: return {std::string(value.text()), place_};
      case DatumKind::kVector: return read_list(value);
      case DatumKind::kMap: return read_mapping(value);
      default: return {canonical_text(value), place_};
    }
  }

  Tree read_list(const Datum& items) {
    Tree list(Tree::Kind::kList, place_);
    for (const Datum& item : items) {
      if (list.append(read(item)).is_null()) place_.refuse("a list cannot contain null");
    }
    return list;
  }

  Tree read_mapping(const Datum& keys_and_values) {
    Tree mapping(Tree::Kind::kMapping, place_);
    for (auto part = keys_and_values.begin(); part != keys_and_values.end(); ++part) {
      const Tree key = read(*part);
      if (mapping.find(key.text()) != nullptr)
        place_.refuse(fmt::format("the key '{}' appears twice", key.text()));
      mapping.set(key.text(), read(*++part)).place = key.place;
    }
    const bool is_hex = mapping.children().size() == 1 && mapping.find("$hex") != nullptr;
    return is_hex ? text_of_hex(mapping["$hex"]) : mapping;
  }

  std::string_view text_;
  size_t offset_ = 0;
  compose_file::Place place_;  // of offset_
};

Draft::Json::Defaults defaults_named(const Tree& wanted) {
  if (wanted.is_null()) return Draft::Json::Defaults::kNone;
  if (wanted.text() == "faults") return Draft::Json::Defaults::kFaults;
  if (wanted.text() == "times") return Draft::Json::Defaults::kTimes;
  wanted.refuse(R"(expected "faults" or "times")");
}

void collect_keys(const Tree& object, const std::string& prefix, FieldPaths& keys) {
  if (!object.is_mapping()) return;
  for (const Tree& entry : object.entries()) {
    keys.insert(prefix + entry.key);
    collect_keys(entry, prefix + entry.key + ".", keys);
  }
}

}  // namespace

Draft read_json_file(const ScenarioFile& file, const std::string& place,
                     const DriverContext& context) {
  using compose_file::ScenarioText;
  constexpr std::string_view kManual = "docs/reference/scenarios.md";
  Tree fields = JsonTreeReader(with_secrets_kept_whole(plain_text(read_file(file.path))), place)
                    .read_object();
  Draft::Json json{.defaults = defaults_named(fields["defaults"]),
                   .required_faults = fields["required_faults"].texts()};
  fields.erase_if(
      [](const Tree& entry) { return entry.key == "defaults" || entry.key == "required_faults"; });
  // The other fields decide the protocol, and so the type of the options.
  const Scenario without_options =
      ScenarioText(fields, nullptr, kManual).parse(file.name, context.protocols);
  Draft draft =
      read_translation(ScenarioText(fields, without_options.protocol, kManual), file.name, context);
  collect_keys(fields, "", json.keys);
  draft.source = Draft::Source::kJson;
  draft.json = std::move(json);
  return draft;
}

}  // namespace seedbed
