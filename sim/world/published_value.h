// PublishedValue: what Env::publish() takes. That is a number, a text, or a list of either.
//
//   env.publish("term", term_);        // an integer, bool, enum, NodeId, duration or time
//   env.publish("value", value_);      // a string
//   env.publish("log", log_);          // any range of such numbers, or of strings
//   env.publish("leader", leader_);    // a std::optional: a list of no or one element
#pragma once

#include <chrono>
#include <concepts>
#include <cstdint>
#include <iterator>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace seedbed {

struct PublishedValue {
  enum class Form : uint8_t { kPlain, kBool, kList };

  PublishedValue() = default;
  template <class T>
  PublishedValue(const T& value) {  // NOLINT(google-explicit-constructor)
    if constexpr (std::is_same_v<T, bool>) form = Form::kBool;
    add(value);
  }

  std::vector<int64_t> numbers;  // durations and times in nanoseconds
  std::vector<std::string> texts;
  Form form = Form::kPlain;

 private:
  template <class T>
  void add(const T& value) {
    if constexpr (std::is_integral_v<T> || std::is_enum_v<T>) {
      numbers.push_back(static_cast<int64_t>(value));
    } else if constexpr (std::convertible_to<const T&, std::string_view>) {
      texts.emplace_back(std::string_view(value));
    } else if constexpr (std::convertible_to<const T&, std::chrono::nanoseconds>) {
      numbers.push_back(std::chrono::nanoseconds(value).count());
    } else if constexpr (requires { value.time_since_epoch(); }) {
      add(value.time_since_epoch());
    } else if constexpr (requires { value.has_value(); }) {
      form = Form::kList;
      if (value.has_value()) add(*value);
    } else {
      static_assert(
          requires { std::begin(value); }, "publish a number, a text, or a range of either");
      form = Form::kList;
      for (const auto& element : value) add(element);
    }
  }
};

}  // namespace seedbed
