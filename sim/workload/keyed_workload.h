// The base of the built-in workloads. Private to sim/workload.
#pragma once

#include <fmt/format.h>

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "sim/workload/odd_data.h"
#include "sim/workload/workload.h"

namespace seedbed::workloads {

inline constexpr Site kWhat("workload.function", ChoiceClass::kAmbient);
inline constexpr Site kKey("workload.key", ChoiceClass::kAmbient);
inline constexpr Site kValue("workload.value", ChoiceClass::kAmbient);
// Ordinal: the number of the operation; of what a step does and to which key, that of the step.
inline constexpr Site kSteps("workload.steps", ChoiceClass::kAmbient);
inline constexpr Site kStepKind("workload.step", ChoiceClass::kAmbient);
inline constexpr Site kStepKey("workload.step_key", ChoiceClass::kAmbient);
inline constexpr Site kTo("workload.to", ChoiceClass::kAmbient);
inline constexpr Site kShop("workload.shop", ChoiceClass::kAmbient);
inline constexpr Site kAtOnce("workload.at_once", ChoiceClass::kAmbient);
inline constexpr Site kOddValue("workload.odd_value", ChoiceClass::kAmbient);

// What the kinds have in common: a scope, keys, and values that no other operation writes.
class KeyedWorkload : public Workload {
 public:
  KeyedWorkload(Choices& choices, std::string_view client, uint64_t keys, const Habits& habits)
      : choices_(choices),
        client_(client),
        scope_(choices.scope(client)),
        keys_(keys),
        habits_(habits),
        odd_(choices, client, habits.odd_data) {}

  bool follows_at_once(uint64_t number) const override {
    return number > 1 && habits_.at_once > 0 &&
           below(choices_.ambient_again(kAtOnce, scope_, number), 100) < habits_.at_once;
  }

 protected:
  uint64_t percent(uint64_t number) { return below(choices_.ambient(kWhat, scope_, number), 100); }
  // What percent() gave, or will give, for another operation.
  uint64_t percent_again(uint64_t number) const {
    return below(choices_.ambient_again(kWhat, scope_, number), 100);
  }
  // The index of the operation's key, from 1.
  uint64_t key_index(uint64_t number) const {
    while (follows_at_once(number)) --number;
    return below(choices_.ambient_again(kKey, scope_, number), keys_) + 1;
  }
  std::string key(uint64_t number) const { return odd_.key(key_index(number)); }
  // Unique, as a rule.
  std::string value(uint64_t number) {
    if (habits_.odd_values == 0) return odd_.value(plain_value(number), number);
    const uint64_t bits = choices_.ambient(kOddValue, scope_, number);
    if (below(bits, 100) >= habits_.odd_values) return odd_.value(plain_value(number), number);
    switch (scramble(bits) % 3) {
      case 0: return {};
      case 1: return "the same";
      default: return unique_value(number) + std::string(below(scramble(bits + 1), 48 << 10), 'x');
    }
  }
  std::string unique_value(uint64_t number) { return odd_.unique(plain_value(number), number); }
  uint64_t small(uint64_t number, uint64_t bound) {
    return below(choices_.ambient(kValue, scope_, number), bound);
  }
  uint64_t draw(const Site& site, uint64_t ordinal, uint64_t bound) {
    return below(choices_.ambient(site, scope_, ordinal), bound);
  }
  uint64_t draw_again(const Site& site, uint64_t ordinal, uint64_t bound) const {
    return below(choices_.ambient_again(site, scope_, ordinal), bound);
  }
  std::string_view client() const { return client_; }
  uint64_t keys() const { return keys_; }
  const OddData& odd() const { return odd_; }

 private:
  std::string plain_value(uint64_t number) const { return fmt::format("{}.{}", client_, number); }

  Choices& choices_;
  std::string client_;
  Scope scope_;
  uint64_t keys_;
  Habits habits_;
  OddData odd_;
};

// The workload "objects", "editing" or "carts"; nullptr for another kind.
std::unique_ptr<Workload> make_object_workload(std::string_view kind, Choices& choices,
                                               std::string_view client, uint64_t keys,
                                               const Habits& habits);

}  // namespace seedbed::workloads
