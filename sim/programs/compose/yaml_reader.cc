#include "sim/programs/compose/yaml_reader.h"

#include <fmt/format.h>
#include <yaml.h>

#include <algorithm>
#include <map>
#include <new>
#include <utility>

namespace seedbed::compose_file {
namespace {

std::string string_of(const yaml_char_t* text) {
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

// Adds the entries of `<<` that `mapping` lacks. Of several mappings, the first counts.
void apply_merge_key(Tree& mapping, const Tree& merged) {
  for (const Tree& source : merged.as_list()) {
    if (!source.is_mapping()) merged.place.refuse("<< takes a mapping, or a list of mappings");
    for (const Tree& entry : source.entries()) {
      if (mapping.find(entry.key) == nullptr) mapping.set(entry.key, entry);
    }
  }
}

// Names what looks like spaces in `line`, which counts from 0.
std::string_view hint_at_blanks(std::string_view text, size_t line) {
  for (; line > 0 && !text.empty(); --line)
    text.remove_prefix(std::min(text.find('\n'), text.size() - 1) + 1);
  text = text.substr(0, text.find('\n'));
  if (text.find('\t') < text.find_first_not_of(" \t")) return "; indent with spaces, not tabs";
  return text.find("\u00a0") == std::string_view::npos ? "" : "; the line has a no-break space";
}

class YamlReader {
 public:
  YamlReader(std::string_view text, const std::string& file, Budget& budget)
      : text_(text), file_(std::make_shared<const std::string>(file)), budget_(budget) {
    if (yaml_parser_initialize(&parser_) == 0) throw std::bad_alloc();
    yaml_parser_set_input_string(
        &parser_, reinterpret_cast<const unsigned char*>(text.empty() ? "" : text.data()),
        text.size());
  }
  ~YamlReader() {
    yaml_event_delete(&event_);
    yaml_parser_delete(&parser_);
  }
  YamlReader(const YamlReader&) = delete;
  YamlReader& operator=(const YamlReader&) = delete;

  std::vector<Tree> read_documents() {
    std::vector<Tree> documents;
    while (next() != YAML_STREAM_END_EVENT) {
      if (event_.type != YAML_DOCUMENT_START_EVENT) continue;
      next();
      documents.push_back(read_value(0));
    }
    return documents;
  }

 private:
  yaml_event_type_t next() {
    yaml_event_delete(&event_);
    if (yaml_parser_parse(&parser_, &event_) == 0) refuse_syntax();
    return event_.type;
  }

  [[noreturn]] void refuse_syntax() const {
    if (parser_.error == YAML_MEMORY_ERROR) throw std::bad_alloc();
    size_t line = parser_.problem_mark.line;
    if (parser_.error == YAML_READER_ERROR)
      line = static_cast<size_t>(std::ranges::count(text_.substr(0, parser_.problem_offset), '\n'));
    const std::string context =
        parser_.context == nullptr
            ? ""
            : fmt::format(", {} from line {}", parser_.context, parser_.context_mark.line + 1);
    Place{file_, line + 1}.refuse(fmt::format("malformed YAML: {}{}{}", parser_.problem, context,
                                              hint_at_blanks(text_, line)));
  }

  // Reads the value that begins with the present event.
  Tree read_value(size_t depth) {
    const Place place{file_, event_.start_mark.line + 1};
    if (event_.type == YAML_ALIAS_EVENT) return read_alias(place, depth);
    std::string anchor;
    std::string tag;
    Tree value;
    const auto begin = [&](const auto& data, Tree empty) {
      anchor = string_of(data.anchor);
      tag = string_of(data.tag);
      value = std::move(empty);
      budget_.spend(value, place, depth);
    };
    if (event_.type == YAML_SCALAR_EVENT) {
      begin(event_.data.scalar, read_scalar(place));
    } else if (event_.type == YAML_SEQUENCE_START_EVENT) {
      begin(event_.data.sequence_start, Tree(Tree::Kind::kList, place));
      while (next() != YAML_SEQUENCE_END_EVENT) value.append(read_value(depth + 1));
    } else {
      begin(event_.data.mapping_start, Tree(Tree::Kind::kMapping, place));
      read_entries(value, depth + 1);
    }
    if (tag == "!reset" || tag == "!override") {
      value.tag = tag == "!reset" ? Tree::Tag::kReset : Tree::Tag::kOverride;
    } else if (!tag.empty() &&
               (!tag.starts_with("tag:yaml.org,2002:") || tag.ends_with("binary"))) {
      place.refuse(fmt::format("the tag {} is not supported: there are !reset and !override", tag));
    }
    if (!anchor.empty()) {
      budget_.spend(value, place, depth);
      anchors_[anchor] = value;
      value.has_anchor = true;
    }
    return value;
  }

  Tree read_alias(const Place& place, size_t depth) {
    const std::string name = string_of(event_.data.alias.anchor);
    const auto found = anchors_.find(name);
    if (found == anchors_.end())
      place.refuse(fmt::format("no complete value before *{0} has the anchor &{0}", name));
    budget_.spend(found->second, place, depth);
    return found->second;
  }

  Tree read_scalar(const Place& place) const {
    const auto& scalar = event_.data.scalar;
    const std::string text(reinterpret_cast<const char*>(scalar.value), scalar.length);
    if (text.find('\0') != std::string::npos) place.refuse("a value cannot contain a zero byte");
    const bool is_plain =
        scalar.style == YAML_PLAIN_SCALAR_STYLE && string_of(scalar.tag) != YAML_STR_TAG;
    if (is_plain &&
        (text.empty() || text == "~" || text == "null" || text == "Null" || text == "NULL"))
      return {Tree::Kind::kNull, place};
    Tree value(text, place);
    value.is_plain = is_plain;
    return value;
  }

  void read_entries(Tree& mapping, size_t depth) {
    Tree merged;
    while (next() != YAML_MAPPING_END_EVENT) {
      const Tree key = read_value(depth);
      if (!key.is_scalar()) key.place.refuse("a key must be a text");
      next();
      Tree value = read_value(depth);
      value.place = key.place;
      const bool is_merge_key = key.is_plain && key.text() == "<<";
      if (is_merge_key ? !merged.is_null() : mapping.find(key.text()) != nullptr)
        key.place.refuse(fmt::format("the key '{}' appears twice", key.text()));
      if (is_merge_key) {
        merged = std::move(value);
      } else {
        mapping.set(key.text(), std::move(value));
      }
    }
    apply_merge_key(mapping, merged);
  }

  std::string_view text_;
  std::shared_ptr<const std::string> file_;
  Budget& budget_;
  yaml_parser_t parser_{};
  yaml_event_t event_{};
  std::map<std::string, Tree> anchors_;
};

}  // namespace

std::vector<Tree> read_yaml(std::string_view text, const std::string& file, Budget& budget) {
  return YamlReader(text, file, budget).read_documents();
}

}  // namespace seedbed::compose_file
