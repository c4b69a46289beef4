#include "sim/programs/requests/files/dynamic_values.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <charconv>
#include <ctime>
#include <vector>

#include "sim/core/hash.h"
#include "sim/core/strings.h"
#include "sim/programs/requests/files/texts.h"

namespace seedbed::examples::files {
namespace {

using CallWords = std::vector<std::string>;

constexpr int kYearOfNow = 2030;  // so that a deadline has not passed

template <class Number>
Number number_argument(const CallWords& words, size_t index, Number otherwise) {
  if (index >= words.size()) return otherwise;
  const std::string& word = words[index];
  std::from_chars(word.data(), word.data() + word.size(), otherwise);
  return otherwise;
}

std::string drawn_text(std::string_view alphabet, int64_t length, uint64_t place) {
  constexpr int64_t kMaxLength = 1024;
  std::string text;
  while (std::ssize(text) < std::min(length, kMaxLength))
    text += alphabet[mix(place, text.size()) % alphabet.size()];
  return text;
}

std::string drawn_uuid(uint64_t place) {
  std::string text = drawn_text("0123456789abcdef", 36, place);
  for (const size_t dash : {8, 13, 18, 23}) text[dash] = '-';
  text[14] = '4';  // the version and the variant of RFC 9562
  text[19] = 'a';
  return text;
}

// Noon on 1 January, moved by the offset in which the call may end, such as "-3 d".
tm moment_of(const CallWords& words) {
  constexpr int kMaxOffset = 100'000'000;
  const std::string unit = words.size() > 2 ? words.back() : "";
  const auto in = [&](std::string_view name) {
    return unit == name
               ? std::clamp(number_argument(words, words.size() - 2, 0), -kMaxOffset, kMaxOffset)
               : 0;
  };
  tm parts{.tm_sec = in("s") + in("ms") / 1000,
           .tm_min = in("m"),
           .tm_hour = 12 + in("h"),
           .tm_mday = 1 + in("d") + 7 * in("w"),
           .tm_mon = in("M") + 3 * in("Q"),
           .tm_year = kYearOfNow - 1900 + in("y")};
  timegm(&parts);  // carries over
  return parts;
}

// The runs of one letter in the formats of Day.js and of .NET, as strftime() spells them.
constexpr std::string_view kCommonFields =
    "M=%-m MM=%m MMM=%b MMMM=%B ddd=%a dddd=%A H=%-H HH=%H h=%-I hh=%I m=%-M mm=%M s=%-S ss=%S ";
constexpr std::string_view kFieldsOfDayJs =
    "YY=%y YYYY=%Y D=%-d DD=%d d=%w SSS=000 Z=+00:00 ZZ=+0000 A=%p a=%P T=T ";
constexpr std::string_view kFieldsOfDotNet =
    "yy=%y yyyy=%Y d=%-d dd=%d f=0 ff=00 fff=000 K=Z zzz=+00:00 tt=%p T=T Z=Z ";

// Nothing if the format has an unknown letter.
std::optional<std::string> format_for_strftime(std::string_view format) {
  const bool is_of_dot_net =
      contains(format, "yy") || (contains(format, "dd") && !contains(format, 'D'));
  const std::string fields =
      fmt::format(" {}{}", kCommonFields, is_of_dot_net ? kFieldsOfDotNet : kFieldsOfDayJs);
  std::string result;
  while (!format.empty()) {
    std::string_view run = format.substr(0, 1);
    if (is_letter(format[0])) {
      run = format.substr(0, format.find_first_not_of(format[0]));
      const size_t at = fields.find(fmt::format(" {}=", run));
      if (at == std::string::npos) return std::nullopt;
      result += before(std::string_view(fields).substr(at + run.size() + 2), " ");
    } else if (format[0] == (is_of_dot_net ? '\'' : '[')) {
      const std::string_view literal = before(format.substr(1), is_of_dot_net ? "'" : "]");
      if (contains(literal, '%')) return std::nullopt;
      result += literal;
      run = format.substr(0, literal.size() + 2);
    } else {
      result += run == "%" ? "%%" : run;
    }
    format.remove_prefix(run.size());
  }
  return result;
}

std::optional<std::string> formatted_moment(std::string_view call, const tm& moment) {
  std::optional<std::string> format =
      contains(call, "rfc1123") ? "%a, %d %b %Y %H:%M:%S GMT" : "%Y-%m-%dT%H:%M:%S.000Z";
  if (const size_t quote = call.find_first_of("\"'"); quote != std::string_view::npos)
    format = format_for_strftime(before(call.substr(quote + 1), call.substr(quote, 1)));
  if (!format) return std::nullopt;
  std::array<char, 1024> text{};
  return std::string(text.data(), strftime(text.data(), text.size(), format->c_str(), &moment));
}

}  // namespace

std::optional<std::string> dynamic_value(std::string_view call, uint64_t place) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";
  const CallWords words = split_words(call, " \t(),");
  const std::string name = words.empty() ? "" : ascii_lower(words[0]);
  if (tm moment = moment_of(words); name == "$timestamp") return std::to_string(timegm(&moment));
  if (is_among(name, "$datetime $localdatetime $isotimestamp"))
    return formatted_moment(call, moment_of(words));
  if (name == "$guid" || name.ends_with("uuid")) return drawn_uuid(place);
  if (!name.starts_with("$random")) return std::nullopt;
  if (name.ends_with("float") || name.ends_with("double")) {
    const double low = words.size() > 2 ? number_argument(words, 1, 0.0) : 0;
    const double high = number_argument(words, words.size() > 2 ? 2 : 1, 1000.0);
    return fmt::format("{}", low + (high - low) * static_cast<double>(place % 64) / 64);
  }
  if (name.ends_with("int") || name.ends_with("integer") || name.ends_with("between")) {
    const int64_t low = words.size() > 2 ? number_argument(words, 1, 0) : 0;
    const int64_t high = number_argument(words, words.size() > 2 ? 2 : 1, 1000);
    const auto range = static_cast<uint64_t>(std::max<int64_t>(high - low, 1));
    return std::to_string(low + static_cast<int64_t>(place % range));
  }
  if (contains(name, "digit") || contains(name, "number") || contains(name, "zip"))
    return drawn_text("123456789", name.ends_with("digit") ? 1 : number_argument(words, 1, 5),
                      place);
  if (contains(name, "email")) return drawn_text(kLetters, 8, place) + "@example.com";
  if (contains(name, "bool")) return "true";
  return drawn_text(contains(name, "hexadecimal") ? "0123456789abcdef" : kLetters,
                    number_argument(words, 1, 8), place);
}

}  // namespace seedbed::examples::files
