#include "tools/cli/learn/spellings.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cmath>
#include <cstdint>
#include <cstdlib>
#include <regex>

#include "sim/core/join.h"
#include "sim/core/strings.h"
#include "sim/history/printable.h"

namespace seedbed::learn {
namespace {

constexpr std::string_view kDigits = "0123456789";
constexpr std::string_view kWrapping = " \t\"'`*()[]<>";
constexpr size_t kMaxAnswerBytes = 200;  // std::regex recurses for each character
constexpr size_t kMaxChoicesShown = 8;

// Whether `word` is among the comma-separated `words`.
bool is_one_of(std::string_view word, std::string_view words) {
  return fmt::format(",{},", words).find(fmt::format(",{},", word)) != std::string::npos;
}

// The runs of letters and of digits, in lower case: "Client-08" has "client" and "8".
std::vector<std::string> tokens_of(std::string_view text) {
  std::vector<std::string> tokens;
  int previous = 0;
  for (const char c : ascii_lower(text)) {
    const auto byte = static_cast<unsigned char>(c);
    const int type = std::isdigit(byte) != 0 ? 1 : (std::isalpha(byte) != 0 || byte >= 0x80) * 2;
    if (type != 0 && type != previous) tokens.emplace_back();
    if (type == 1 && tokens.back() == "0") tokens.back().clear();
    if (type != 0) tokens.back() += c;
    previous = type;
  }
  return tokens;
}

bool is_digits(std::string_view text) {
  return !text.empty() && text.find_first_not_of(kDigits) == std::string_view::npos;
}

// Lower case, without quotes or brackets around it, and without the full stop of a sentence.
std::string unwrapped(std::string_view text) {
  while (text.ends_with('.') || text.ends_with(',') || text.ends_with(';')) text.remove_suffix(1);
  return ascii_lower(without_blanks(text, kWrapping));
}

std::string text_of_value(const Json& value) {
  return value.is_string() ? value.get<std::string>() : value.dump();
}

std::string is_not(const std::string& given) { return fmt::format("It is not {}.", given); }

std::string not_understood(const std::string& given, const std::string& advice) {
  return fmt::format("'{}' is not understood: {}.", given, advice);
}

// Numbers

enum class Dimension : uint8_t { kCount, kTime, kSize, kShare };

struct Unit {
  std::string_view names;  // in the singular
  Dimension dimension;
  double scale;
};

constexpr std::array<Unit, 16> kUnits{{{"", Dimension::kCount, 1},
                                       {"k,thousand", Dimension::kCount, 1e3},
                                       {"million", Dimension::kCount, 1e6},
                                       {"ns,nsec,nanosecond", Dimension::kTime, 1},
                                       {"us,usec,microsecond", Dimension::kTime, 1e3},
                                       {"ms,msec,millisecond", Dimension::kTime, 1e6},
                                       {"s,sec,second", Dimension::kTime, 1e9},
                                       {"min,minute", Dimension::kTime, 60e9},
                                       {"h,hour", Dimension::kTime, 3600e9},
                                       {"b,byte", Dimension::kSize, 1},
                                       {"kb,kilobyte", Dimension::kSize, 1e3},
                                       {"mb,megabyte", Dimension::kSize, 1e6},
                                       {"kib,kibibyte", Dimension::kSize, 1 << 10},
                                       {"mib,mebibyte", Dimension::kSize, 1 << 20},
                                       {"bit", Dimension::kSize, 0.125},
                                       {"%,percent,per cent", Dimension::kShare, 1}}};

const Unit* find_unit(std::string_view name) {
  for (const Unit& unit : kUnits) {
    if (is_one_of(name, unit.names)) return &unit;
  }
  return name.ends_with('s') ? find_unit(name.substr(0, name.size() - 1)) : nullptr;
}

std::string unit_name_of(const Answer& answer) {
  if (!answer.unit().empty()) return answer.unit();
  const std::string& field = answer.field().empty() ? answer.pointer() : answer.field();
  const std::string end = field.substr(field.find_last_of("_/") + 1);
  return is_unit(end) ? end : "";
}

// The factor from the unit that follows a number to that of the answer.
std::optional<double> conversion(const std::string& written, const Unit& wanted) {
  if (written.empty()) return 1;
  if (const Unit* unit = find_unit(written)) {
    if (unit->dimension != wanted.dimension) return std::nullopt;
    return unit->scale / wanted.scale;
  }
  const bool names_what_is_counted = written.ends_with('s') && tokens_of(written).size() == 1;
  if (wanted.dimension == Dimension::kCount && names_what_is_counted) return 1;
  return std::nullopt;
}

// Reads digits in which `point` begins the fraction, and any other sign separates thousands.
std::optional<double> read_digits(const std::string& text, char point) {
  static const std::regex kWhole(R"(\d*|[1-9]\d{0,2}([,. _'])\d{3}(\1\d{3})*)");
  const size_t at = std::min(text.find(point), text.size());
  std::string whole = text.substr(0, at);
  const std::string fraction = at < text.size() ? text.substr(at + 1) : "0";
  if (!std::regex_match(whole, kWhole) || !is_digits(fraction)) return std::nullopt;
  std::erase_if(whole, [](char c) { return kDigits.find(c) == std::string_view::npos; });
  return std::strtod(fmt::format("0{}.{}", whole, fraction).c_str(), nullptr);
}

std::string objection_to_number(const std::string& given, const Answer& answer,
                                const RightAnswers& right) {
  static const std::regex kNumber(
      R"((?:about|approx\.?|~)? *([-+]?)(\.?\d(?:[\d,. _']*\d)?)(e[-+]?\d+)? *(.*))");
  const std::string unit = unit_name_of(answer);
  const std::string advice = unit.empty() ? "write one number, without a unit"
                                          : "write one number, such as 12 or 12 " + unit;
  const std::string text = unwrapped(given);
  std::smatch match;
  const Unit* wanted = find_unit(ascii_lower(unit));
  if (wanted == nullptr || !std::regex_match(text, match, kNumber))
    return not_understood(given, advice);
  const std::optional<double> scale = conversion(match[4], *wanted);
  const std::optional<double> with_point = read_digits(match[2], '.');
  const std::optional<double> with_comma = read_digits(match[2], ',');
  if (!scale || (!with_point && !with_comma)) return not_understood(given, advice);
  const double factor = *scale * std::strtod((match.str(1) + "1" + match.str(3)).c_str(), nullptr);
  const auto is_right = [&](const std::optional<double>& number) {
    constexpr double kRoundingError = 1e-12;
    const double tolerance = answer.tolerance_percent() / 100 + kRoundingError;
    return number && std::ranges::any_of(right.values, [&](const Json& value) {
             return value.is_number() && std::abs(*number * factor - value.get<double>()) <=
                                             std::abs(value.get<double>()) * tolerance;
           });
  };
  if (is_right(with_point ? with_point : with_comma)) return "";
  if (!is_right(with_comma)) return is_not(given);
  // 12.909 bytes can only be 12909. But 60,263 ms may be meant as Seedbed prints numbers.
  const bool is_whole =
      factor == 1 && answer.tolerance_percent() == 0 && match.str(2).find(',') == std::string::npos;
  return is_whole ? "" : not_understood(given, "use a decimal point, and no thousands separator");
}

// Names

// "the client c8" becomes "c" and "8".
std::vector<std::string> without_nouns(std::vector<std::string> tokens, std::string_view nouns) {
  const auto is_noun = [&](const std::string& token) { return is_one_of(token, nouns); };
  while (tokens.size() > 1 && (is_noun(tokens.front()) || is_one_of(tokens.front(), "the,on")))
    tokens.erase(tokens.begin());
  if (tokens.size() > 1 && is_noun(tokens.back())) tokens.pop_back();
  return tokens;
}

// Whether `given` is `name`, or its number alone, or a number with the initial of a noun.
bool may_mean(const std::string& given, const std::string& name, const std::string& nouns) {
  const std::vector<std::string> tokens = without_nouns(tokens_of(given), nouns);
  const std::vector<std::string> wanted = without_nouns(tokens_of(name), nouns);
  if (tokens.empty() || wanted.empty()) return false;
  if (!is_digits(wanted.back())) return join_with(tokens, "") == join_with(wanted, "");
  if (tokens == wanted || (tokens.size() == 1 && tokens.back() == wanted.back())) return true;
  return wanted.size() == 1 && tokens.size() == 2 && tokens.back() == wanted.back() &&
         tokens.front().size() == 1 &&
         ("," + nouns).find("," + tokens.front()) != std::string::npos;
}

std::string objection_to_name(const std::string& given, const Answer& answer,
                              const RightAnswers& right) {
  const std::string nouns =
      ascii_lower(answer.noun().empty() ? answer.field() : join_with(answer.noun(), ","));
  std::vector<std::string> names;
  std::vector<Json> meant;
  for (const Json& choice : right.choices.empty() ? right.values : right.choices) {
    const std::string name = text_of_value(choice);
    if (std::count(names.begin(), names.end(), name) > 0) continue;
    names.push_back(name);
    if (ascii_lower(name) == unwrapped(given)) {
      meant = {choice};
      break;
    }
    if (may_mean(given, name, nouns)) meant.push_back(choice);
  }
  if (meant.size() > 1) return not_understood(given, "it fits several, so write the whole name");
  if (meant.size() == 1)
    return std::count(right.values.begin(), right.values.end(), meant[0]) > 0 ? "" : is_not(given);
  // A name that differs from the right one only in its number has been understood.
  const std::vector<std::string> tokens = without_nouns(tokens_of(given), nouns);
  if (!tokens.empty() && is_digits(tokens.back())) {
    const std::string name = text_of_value(right.values.front());
    const std::string stem = name.substr(0, name.find_last_not_of(kDigits) + 1);
    if (stem != name && may_mean(given, stem + tokens.back(), nouns)) return is_not(given);
  }
  const bool shows_choices = names.size() > 2 && names.size() <= kMaxChoicesShown;
  std::sort(names.begin(), names.end());
  return not_understood(given, shows_choices ? "write one of " + join_with(names, ", ")
                                             : "write one name, as the command prints it");
}

// Results of operations

// The first of each row is how `seedbed check` puts it.
constexpr std::array<std::string_view, 3> kResults{
    "found nothing,nothing,null,nil,none,absent,not found,no value,missing",
    "found another value,another value,mismatch,failed,failure,false",
    "succeeded,completed,success,ok,done,true"};

// A row of kResults, or a value after '='. Nothing if the text is neither.
std::optional<std::string> result_meant(const std::string& given) {
  static const std::regex kLead(
      R"(((it|should|have|has|been|told|be|returned|returns?|found|finds?|read|got|the|value) +)*)"
      R"((.*?)[. ]*)");
  const std::string text = ascii_lower(given);
  std::smatch match;
  if (!std::regex_match(text, match, kLead)) return std::nullopt;
  const std::string rest = match[3];
  const std::string word = unwrapped(rest);
  // In `returned "null"` the quotes mark a value. In `"found nothing"` they only wrap the answer.
  const bool is_quoted =
      rest.size() > 1 && rest.find_first_of("\"'`") == 0 && rest.back() == rest[0];
  if (is_quoted && match.position(3) > 0) return "=" + rest.substr(1, rest.size() - 2);
  for (const std::string_view words : kResults) {
    if (is_one_of(word, words)) return std::string(words);
  }
  if (word.find(' ') == std::string::npos) return "=" + word;
  if (is_quoted) return result_meant(rest.substr(1, rest.size() - 2));
  return std::nullopt;
}

std::string objection_to_result(const std::string& given, const RightAnswers& right) {
  const std::optional<std::string> meant = result_meant(given);
  bool has_same_form = false;
  for (const Json& value : right.values) {
    const std::string text = text_of_value(value);
    const std::optional<std::string> wanted = result_meant(text);
    if (unwrapped(text) == unwrapped(given) || (meant && meant == wanted)) return "";
    has_same_form |= wanted && wanted->starts_with('=');
  }
  // An unknown word without quotes may be a synonym that kResults lacks.
  const bool is_word = meant && meant->starts_with('=') && given.find('"') == std::string::npos;
  if (meant && (!is_word || has_same_form)) return is_not(given);
  return not_understood(given, "write a value in quotes, or nothing, succeeded or mismatch");
}

// A number in JSON may be an amount, or may name something, as in "client 8".
Answer::Kind inferred_kind(const std::string& given, const Answer& answer,
                           const RightAnswers& right) {
  if (answer.pointer().starts_with("/counterexample/legal")) return Answer::RESULT;
  if (!right.values.front().is_number()) return Answer::NAME;
  const std::vector<std::string> tokens = tokens_of(given);
  const bool is_amount = !answer.formula().empty() || tokens.empty() || is_digits(tokens.front()) ||
                         is_one_of(tokens.front(), "about,approx");
  return is_amount ? Answer::NUMBER : Answer::NAME;
}

}  // namespace

std::string objection_to(const std::string& given, const Answer& answer,
                         const RightAnswers& right) {
  if (given.size() > kMaxAnswerBytes) return "The answer is too long: put remarks after a #.";
  switch (answer.kind() == Answer::INFERRED ? inferred_kind(given, answer, right) : answer.kind()) {
    case Answer::NUMBER: return objection_to_number(given, answer, right);
    case Answer::RESULT: return objection_to_result(given, right);
    default: return objection_to_name(given, answer, right);
  }
}

std::optional<std::vector<size_t>> numbers_in_list(std::string_view given) {
  static const std::regex kRange(R"(\d *(-|\.\.+) *\d)");
  if (given.size() > kMaxAnswerBytes || std::regex_search(std::string(given), kRange))
    return std::nullopt;
  std::vector<size_t> numbers;
  for (const std::string& token : tokens_of(given)) {
    if (is_one_of(token, "op,ops,operation,operations,and,or,then")) continue;
    if (!is_digits(token)) return std::nullopt;
    numbers.push_back(std::strtoull(token.c_str(), nullptr, 10));
  }
  if (numbers.empty()) return std::nullopt;
  return numbers;
}

bool is_unit(const std::string& name) { return find_unit(ascii_lower(name)) != nullptr; }

std::string without_typography(std::string_view text) {
  struct Replacement {
    uint32_t first;
    uint32_t last;
    std::string_view ascii;
  };
  constexpr std::array<Replacement, 14> kReplacements{{{'\t', '\t', " "},
                                                       {0xA0, 0xA0, " "},
                                                       {0xB5, 0xB5, "u"},
                                                       {0x3BC, 0x3BC, "u"},
                                                       {0x2000, 0x200A, " "},
                                                       {0x200B, 0x200D, ""},
                                                       {0x2010, 0x2015, "-"},
                                                       {0x2018, 0x201B, "'"},
                                                       {0x201C, 0x201F, "\""},
                                                       {0x202F, 0x202F, " "},
                                                       {0x2192, 0x2192, "->"},
                                                       {0x2248, 0x2248, "~"},
                                                       {0x3000, 0x3001, " "},
                                                       {0xFEFF, 0xFEFF, ""}}};
  constexpr uint32_t kWideOffset = 0xFEE0;  // from a character of ASCII to its wide form
  std::string plain;
  while (!text.empty()) {
    const Utf8Character character = decode_utf8(text);
    const auto* const found = std::ranges::find_if(kReplacements, [&](const Replacement& one) {
      return character.code >= one.first && character.code <= one.last;
    });
    if (found != kReplacements.end()) {
      plain += found->ascii;
    } else if (character.code >= '!' + kWideOffset && character.code <= '~' + kWideOffset) {
      plain += static_cast<char>(character.code - kWideOffset);
    } else {
      plain += text.substr(0, character.size);
    }
    text.remove_prefix(character.size);
  }
  return plain;
}

}  // namespace seedbed::learn
