#include "protocols/maelstrom/harness/edn.h"

#include <fmt/format.h>

#include <utility>

namespace seedbed::maelstrom::harness {
namespace {

constexpr size_t kEdnColumns = 80;

}  // namespace

Edn Edn::ratio(double value) {
  std::string text = fmt::format("{}", static_cast<float>(value));
  if (text.find_first_of(".e") == std::string::npos) text += ".0";
  return atom(std::move(text));
}

Edn Edn::of(const Json& value) {
  if (value.is_null()) return {};
  // EDN writes strings, numbers and booleans as JSON does.
  if (!value.is_structured()) return atom(to_line(value));
  Edn result = value.is_array() ? vector() : map();
  for (auto part = value.begin(); part != value.end(); ++part) {
    if (value.is_object()) result.add(string(part.key()));
    result.add(of(*part));
  }
  return result;
}

Edn& Edn::add(Edn item) {
  items_.push_back(std::move(item));
  return *this;
}

std::string Edn::line() const {
  std::string text = open_;
  for (size_t i = 0; i < items_.size(); ++i) {
    if (i > 0) text += is_map() && i % 2 == 0 ? ", " : " ";
    text += items_[i].line();
  }
  return text + close_;
}

std::string Edn::indented(size_t column) const {
  std::string text = line();
  if (items_.empty() || column + text.size() <= kEdnColumns) return text;
  if (is_map()) return indented_map(column);
  const size_t margin = column + open_.size();
  text = open_;
  size_t used = margin;  // columns of the last line
  for (const Edn& item : items_) {
    const std::string part = item.indented(margin);
    const bool wraps = used + 1 + part.size() > kEdnColumns;
    if (used > margin) text += wraps ? "\n" + std::string(margin, ' ') : " ";
    used = (wraps ? margin : used + 1) + part.size();
    text += part;
  }
  return text + close_;
}

std::string Edn::indented_map(size_t column) const {
  std::string text = open_;
  for (size_t i = 0; i < items_.size(); i += 2) {
    if (i > 0) text += ",\n" + std::string(column + 1, ' ');
    const std::string key = items_[i].line();
    text += key + " " + items_[i + 1].indented(column + key.size() + 2);
  }
  return text + close_;
}

}  // namespace seedbed::maelstrom::harness
