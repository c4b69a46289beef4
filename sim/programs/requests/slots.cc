#include "sim/programs/requests/slots.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <nlohmann/json.hpp>

#include "sim/core/strings.h"
#include "sim/os/secrets/secret_rules.h"
#include "sim/programs/requests/files/headers.h"

namespace seedbed::examples {
namespace {

using Part = Slot::Part;

// The size of the "{{name}}" with which `text` begins, or 0.
size_t size_of_variable(std::string_view text) {
  if (!text.starts_with("{{")) return 0;
  const auto is_in_name = [](unsigned char c) {
    return std::isalnum(c) != 0 || c == '_' || c == '.' || c == '-';
  };
  const auto end = static_cast<size_t>(std::find_if_not(text.begin() + 2, text.end(), is_in_name) -
                                       text.begin());
  return end > 2 && text.substr(end).starts_with("}}") ? end + 2 : 0;
}

std::string without_escapes(Part part, std::string text) {
  if (part == Part::kQuery || part == Part::kForm) std::ranges::replace(text, '+', ' ');
  if (part == Part::kPath || part == Part::kQuery || part == Part::kForm)
    return percent_decoded(text);
  if (part != Part::kJsonText || text.find('\\') == std::string::npos) return text;
  const auto parsed = nlohmann::json::parse('"' + text + '"', nullptr, false);
  return parsed.is_string() ? parsed.get<std::string>() : text;
}

std::string with_escapes(const Slot& slot, const std::string& text) {
  const std::string quoted =
      nlohmann::json(text).dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
  switch (slot.part) {
    case Part::kPath:
    case Part::kQuery:
    case Part::kForm: return percent_encoded(text);
    case Part::kJsonText: return quoted.substr(1, quoted.size() - 2);
    case Part::kJsonValue: return nlohmann::json::accept(text) ? text : quoted;
    default: return text;
  }
}

// These headers describe the client or the body, and name no data.
bool is_descriptive_header(std::string_view name) {
  constexpr std::array<std::string_view, 12> kBeginnings{
      "content-", "accept", "user-agent", "origin",   "referer",          "sec-",
      "cache-",   "pragma", "dnt",        "priority", "x-requested-with", "cookie"};
  const std::string lower = ascii_lower(name);
  return std::ranges::any_of(kBeginnings, [&](auto begin) { return lower.starts_with(begin); });
}

class SlotScanner {
 public:
  std::vector<Slot> scan(const Request& request) {
    scan_target(request.target());
    for (header_ = 0; header_ < request.header_size(); ++header_)
      scan_header(request.header(header_));
    scan_body(request);
    return std::move(slots_);
  }

 private:
  void scan_target(std::string_view target) {
    text_ = target;
    const size_t query = std::min(target.find('?'), target.size());
    std::string previous;
    for (size_t begin = 0, end = 0; begin < query; begin = end + 1) {
      end = std::min(target.find('/', begin), query);
      if (end > begin && add(Part::kPath, previous, {begin, end})) previous = slots_.back().text;
    }
    scan_pairs(Part::kQuery, query + 1);
  }

  void scan_header(const Header& header) {
    text_ = header.value();
    const bool has_scheme = ascii_lower(header.name()) == "authorization";
    const Range value{has_scheme ? text_.find(' ') + 1 : 0, text_.size()};
    if (is_descriptive_header(header.name())) {
      add_variables(Part::kHeader, header.name(), value);
    } else {
      add(Part::kHeader, header.name(), value);
    }
  }

  void scan_body(const Request& request) {
    text_ = request.body();
    const std::string_view content = without_blanks(text_);
    const std::string type = ascii_lower(files::header_value(request.header(), "content-type"));
    if ((content.starts_with('{') || content.starts_with('[')) && size_of_variable(content) == 0) {
      scan_json();
    } else if (type.starts_with("application/x-www-form-urlencoded")) {
      scan_pairs(Part::kForm, 0);
    } else {
      add_variables(Part::kText, "", {0, text_.size()});
    }
  }

  void scan_pairs(Part part, size_t begin) {
    for (size_t end = 0; begin < text_.size(); begin = end + 1) {
      end = std::min(text_.find('&', begin), text_.size());
      const std::string_view pair = text_.substr(begin, end - begin);
      if (const size_t sign = pair.find('='); sign != std::string_view::npos)
        add(part, percent_decoded(pair.substr(0, sign)), {begin + sign + 1, end});
    }
  }

  // The text need not be valid, because a variable may stand for a value.
  void scan_json() {
    std::string member;
    for (size_t at = 0, end = 0; at < text_.size(); at = end) {
      end = at + std::max<size_t>(size_of_variable(text_.substr(at)), 1);
      if (end > at + 1) {
        add_variables(Part::kJsonValue, member, {at, end});
      } else if (text_[at] == '"') {
        while (end < text_.size() && text_[end] != '"') end += text_[end] == '\\' ? 2 : 1;
        if (end >= text_.size()) return;
        const size_t next = text_.find_first_not_of(" \t\r\n", ++end);
        if (next != std::string_view::npos && text_[next] == ':') {
          member = text_.substr(at + 1, end - at - 2);
        } else {
          add(Part::kJsonText, member, {at + 1, end - 1});
        }
      } else if (text_[at] == '-' || std::isdigit(static_cast<unsigned char>(text_[at])) != 0) {
        end = std::min(text_.find_first_not_of("0123456789.eE+-", at), text_.size());
        add(Part::kJsonValue, member, {at, end});
      }
    }
  }

  struct Range {
    size_t begin = 0;
    size_t end = 0;
  };

  // Returns true if the value has no variables, and so has got a slot of its own.
  bool add(Part part, const std::string& name, Range range) {
    if (add_variables(part, name, range)) return false;
    const size_t size = range.end - range.begin;
    slots_.push_back({part, header_, range.begin, size, name,
                      without_escapes(part, std::string(text_.substr(range.begin, size)))});
    return true;
  }

  bool add_variables(Part part, const std::string& name, Range range) {
    const size_t before = slots_.size();
    const std::string_view text = text_.substr(0, range.end);
    for (size_t at = range.begin; (at = text.find("{{", at)) != std::string_view::npos;) {
      const size_t size = size_of_variable(text.substr(at));
      if (size > 0) {
        slots_.push_back(
            {part, header_, at, size, name, std::string(text.substr(at + 2, size - 4)), true});
      }
      at += std::max<size_t>(size, 1);
    }
    return slots_.size() > before;
  }

  std::string_view text_;  // that is being scanned
  int header_ = 0;
  std::vector<Slot> slots_;
};

std::string& text_around(const Slot& slot, Request& request) {
  if (slot.part == Part::kPath || slot.part == Part::kQuery) return *request.mutable_target();
  if (slot.part == Part::kHeader) return *request.mutable_header(slot.header)->mutable_value();
  return *request.mutable_body();
}

// The value of a header Location may be a whole URL.
std::string target_in_url(const std::string& url) {
  const size_t scheme = url.find("://");
  return scheme == std::string::npos ? url
                                     : url.substr(std::min(url.find('/', scheme + 3), url.size()));
}

}  // namespace

std::vector<Slot> slots_of(const Request& request) { return SlotScanner().scan(request); }

std::set<std::string> variables_in(const Request& request) {
  std::set<std::string> names;
  for (const Slot& slot : slots_of(request)) {
    if (slot.is_variable) names.insert(slot.text);
  }
  return names;
}

Request with_slots(Request request,
                   const std::function<std::optional<SlotText>(const Slot&, size_t)>& change) {
  const std::vector<Slot> slots = slots_of(request);
  // From the end, so that the offsets of the remaining slots still hold.
  for (size_t i = slots.size(); i-- > 0;) {
    const Slot& slot = slots[i];
    const std::optional<SlotText> given = change(slot, i);
    if (!given) continue;
    std::string& around = text_around(slot, request);
    std::string text =
        given->is_variable ? "{{" + given->text + "}}" : with_escapes(slot, given->text);
    size_t offset = slot.offset;
    const bool is_whole_path = slot.part == Part::kPath && offset <= 1 && !given->is_variable &&
                               given->text.find('/') != std::string::npos;
    // A reply may give a token together with its scheme, as in "Bearer abc".
    const bool has_scheme =
        slot.part == Part::kHeader && text.starts_with(around.substr(0, offset));
    if (is_whole_path) text = target_in_url(given->text);
    if (has_scheme || (is_whole_path && text.starts_with('/'))) offset = 0;
    around.replace(offset, slot.offset + slot.size - offset, text);
  }
  return request;
}

std::optional<Request> filled(const Request& request, const VariableValues& values) {
  bool is_complete = true;
  Request result = with_slots(request, [&](const Slot& slot, size_t) -> std::optional<SlotText> {
    if (!slot.is_variable) return std::nullopt;
    const auto value = values.find(slot.text);
    is_complete &= value != values.end();
    return SlotText{value == values.end() ? "" : value->second};
  });
  // Credentials with a variable could not be encoded before. Base 64 has no colon.
  for (Header& header : *result.mutable_header()) {
    constexpr std::string_view kBasic = "Basic ";
    if (header.value().starts_with(kBasic) && header.value().find(':') != std::string::npos)
      header.set_value(files::basic_credentials(header.value().substr(kBasic.size())));
  }
  return is_complete ? std::optional(std::move(result)) : std::nullopt;
}

bool has_safe_method(const Request& request) {
  const std::string& method = request.method();
  return method == "GET" || method == "HEAD" || method == "OPTIONS" || method == "TRACE";
}

bool has_idempotent_method(const Request& request) {
  return has_safe_method(request) || request.method() == "PUT" || request.method() == "DELETE";
}

std::string_view path_of(const Request& request) {
  return std::string_view(request.target()).substr(0, request.target().find('?'));
}

}  // namespace seedbed::examples
