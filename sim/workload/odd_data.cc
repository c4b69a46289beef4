#include "sim/workload/odd_data.h"

#include <fmt/format.h>

#include <array>
#include <utility>

#include "sim/core/random.h"

namespace seedbed::workloads {
namespace {

// Scope: the run; ordinal: the index of a key, or 0 for the rotation.
constexpr Site kOddKey("workload.odd_key", ChoiceClass::kAmbient);
// Scope: the client; ordinal: the operation or step.
constexpr Site kOddDatum("workload.odd_datum", ChoiceClass::kAmbient);
constexpr Site kReinsert("workload.reinsert", ChoiceClass::kAmbient);

constexpr size_t kLongName = 300;    // longer than a length of one byte allows
constexpr size_t kLongValue = 5000;  // at most; longer than a page

// The forms of an odd value. Forms before kEmpty keep it unique.
enum ValueForm : uint8_t { kNotAscii, kLong, kEmpty, kEqual, kValueForms };

// Indexes that share a form get different digits at the end, and those of the first round none.
std::string round_of(uint64_t index, size_t forms) {
  const uint64_t round = (index - 1) / forms;
  return round == 0 ? "" : fmt::format("_{}", round);
}

}  // namespace

OddData::OddData(Choices& choices, std::string_view client, uint64_t percent)
    : choices_(choices),
      percent_(percent),
      client_(choices.scope(client)),
      run_(choices.scope("run")) {}

std::optional<uint64_t> OddData::oddity(const Site& site, Scope scope, uint64_t ordinal) const {
  if (percent_ == 0) return std::nullopt;
  const uint64_t bits = choices_.ambient_again(site, scope, ordinal);
  if (below(bits, 100) >= percent_) return std::nullopt;
  return scramble(bits);
}

uint64_t OddData::rotation() const { return below(choices_.ambient_again(kOddKey, run_, 0), 840); }

std::string OddData::key(uint64_t index) const {
  if (!oddity(kOddKey, run_, index)) return fmt::format("k{}", index);
  // Neighbours in the table are easy to confuse, and neighbouring indexes get them.
  const std::string long_key(kLongName, 'k');
  const std::array<std::string, 10> forms{"K",  "k",  "",       std::string("k\0k", 3), "k k",
                                          "k/", "kk", long_key, long_key + "z",         "ключ東京"};
  return forms[(index + rotation()) % forms.size()] + round_of(index, forms.size());
}

std::string OddData::name(std::string_view prefix, uint64_t index) const {
  if (!oddity(kOddKey, run_, index)) return fmt::format("{}{}", prefix, index);
  const std::string long_suffix(kLongName, 'x');
  const std::array<std::string, 7> forms{"X",    "x", "", "xx", long_suffix, long_suffix + "z",
                                         "é東京"};
  return fmt::format("{}{}{}", prefix, forms[(index + rotation()) % forms.size()],
                     round_of(index, forms.size()));
}

std::vector<std::string> OddData::names(std::string_view prefix, uint64_t count) const {
  std::vector<std::string> all;
  for (uint64_t index = 1; index <= count; ++index) all.push_back(name(prefix, index));
  return all;
}

std::string OddData::unique(std::string plain, uint64_t ordinal) const {
  const std::optional<uint64_t> bits = oddity(kOddDatum, client_, ordinal);
  if (!bits) return plain;
  if (*bits % kValueForms != kLong) return plain.append("größe東京");
  // Half of them are short enough to keep a run cheap.
  const uint64_t length = 1 + below(scramble(*bits), *bits % 8 == kLong ? kLongName : kLongValue);
  return plain.append(length, 'x');
}

std::string OddData::value(std::string plain, uint64_t ordinal) const {
  const std::optional<uint64_t> bits = oddity(kOddDatum, client_, ordinal);
  if (bits && *bits % kValueForms == kEmpty) return "";
  if (bits && *bits % kValueForms == kEqual) return "the same";
  return unique(std::move(plain), ordinal);
}

bool OddData::is_empty(uint64_t ordinal) const {
  const std::optional<uint64_t> bits = oddity(kOddDatum, client_, ordinal);
  return bits && *bits % kValueForms == kEmpty;
}

int64_t OddData::amount(int64_t plain, uint64_t ordinal) const {
  const std::optional<uint64_t> bits = oddity(kOddDatum, client_, ordinal);
  return bits && *bits % kValueForms == kLong ? plain + (int64_t{1} << 32) : plain;
}

bool OddData::reinserts(uint64_t number) const {
  return number > 1 && oddity(kReinsert, client_, number).has_value();
}

}  // namespace seedbed::workloads
