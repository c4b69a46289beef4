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

constexpr int64_t kSecondsOfDay = 86'400;
constexpr int64_t kFirstMoment = 1'893'456'000;  // 2030-01-01, so that a deadline has not passed

int64_t number_argument(const CallWords& words, size_t index, int32_t otherwise) {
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

// The call may end in an offset such as "-3 d".
time_t drawn_moment(const CallWords& words, uint64_t place) {
  constexpr std::string_view kUnits = "smhdwMy";
  constexpr std::array<int64_t, 7> kSeconds{
      1, 60, 3600, kSecondsOfDay, 7 * kSecondsOfDay, 30 * kSecondsOfDay, 365 * kSecondsOfDay};
  const size_t unit = words.size() > 2 ? kUnits.find(words.back()) : std::string_view::npos;
  const int64_t offset =
      unit < kSeconds.size() ? number_argument(words, words.size() - 2, 0) * kSeconds[unit] : 0;
  return kFirstMoment + static_cast<int64_t>(place % kSecondsOfDay) +
         std::clamp(offset, -kFirstMoment, kFirstMoment);
}

// A format of the user's is that of Day.js or of .NET.
std::string formatted_moment(std::string_view call, time_t moment) {
  tm parts{};
  gmtime_r(&moment, &parts);
  const auto printed = [&](const char* format) {
    std::array<char, 64> text{};
    return std::string(text.data(), strftime(text.data(), text.size(), format, &parts));
  };
  if (contains(call, "rfc1123")) return printed("%a, %d %b %Y %H:%M:%S GMT");
  std::string_view format = before(after(call, "\"'"), "\"'");
  if (format.empty()) return printed("%Y-%m-%dT%H:%M:%S.000Z");
  constexpr std::array<std::pair<std::string_view, const char*>, 9> kFields{{{"YYYY", "%Y"},
                                                                             {"yyyy", "%Y"},
                                                                             {"MM", "%m"},
                                                                             {"DD", "%d"},
                                                                             {"dd", "%d"},
                                                                             {"HH", "%H"},
                                                                             {"mm", "%M"},
                                                                             {"ss", "%S"},
                                                                             {"SSS", "000"}}};
  std::string text;
  while (!format.empty()) {
    const auto* const field = std::ranges::find_if(
        kFields, [&](const auto& one) { return format.starts_with(one.first); });
    text += field == kFields.end() ? std::string(1, format[0]) : printed(field->second);
    format.remove_prefix(field == kFields.end() ? 1 : field->first.size());
  }
  return text;
}

}  // namespace

std::optional<std::string> dynamic_value(std::string_view call, uint64_t place) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";
  const CallWords words = split_words(call, " \t(),");
  const std::string name = words.empty() ? "" : ascii_lower(words[0]);
  if (name == "$timestamp") return std::to_string(drawn_moment(words, place));
  if (is_among(name, "$datetime $localdatetime $isotimestamp"))
    return formatted_moment(call, drawn_moment(words, place));
  if (name == "$guid" || name.ends_with("uuid")) return drawn_uuid(place);
  if (!name.starts_with("$random")) return std::nullopt;
  if (name.ends_with("int") || name.ends_with("integer") || name.ends_with("float")) {
    const int64_t low = words.size() > 2 ? number_argument(words, 1, 0) : 0;
    const int64_t high = number_argument(words, words.size() > 2 ? 2 : 1, 1000);
    const auto range = static_cast<uint64_t>(std::max<int64_t>(high - low, 1));
    return std::to_string(low + static_cast<int64_t>(place % range));
  }
  if (contains(name, "email")) return drawn_text(kLetters, 8, place) + "@example.com";
  if (contains(name, "bool")) return "true";
  return drawn_text(contains(name, "hexadecimal") ? "0123456789abcdef" : kLetters,
                    number_argument(words, 1, 8), place);
}

}  // namespace seedbed::examples::files
