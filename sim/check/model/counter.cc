// Counters. A state is a decimal number.
#include <fmt/format.h>

#include "sim/check/model/method.h"
#include "sim/check/model/model.h"
#include "sim/check/model/wide_number.h"

namespace seedbed {
namespace {

// Seedbed's own reads answer with a number, those of other tools with its text.
std::optional<WideNumber> number_in(const Response& response) {
  return response.output ? wide_number(*response.output) : WideNumber{response.number};
}

bool knows(const Exchange& exchange) {
  if (exchange.is(kAdd))
    return wide_number(exchange.operation().argument) == exchange.operation().amount;
  if (!exchange.is(kRead)) return exchange.is(kIncrement) || exchange.is(kDecrement);
  return !exchange.known() ||
         (!exchange.found_collection() && number_in(*exchange.response()).has_value());
}

bool step(std::string_view state, const Exchange& exchange, std::string* next) {
  const WideNumber value = wide_number(state).value_or(0);
  if (exchange.is(kRead)) {
    next->assign(state);
    return !exchange.known() || number_in(*exchange.response()) == value;
  }
  const WideNumber amount = exchange.operation().amount;
  const WideNumber sum = exchange.is(kDecrement) ? value - amount : value + amount;
  *next = fmt::format("{}", sum);
  return true;
}

OperationKind kind(const Exchange& exchange) {
  return exchange.is(kRead) ? OperationKind::kPure : OperationKind::kOther;
}

std::optional<std::string> observed(const Exchange& exchange) {
  if (!exchange.is(kRead) || !exchange.known()) return std::nullopt;
  return fmt::format("{}", number_in(*exchange.response()).value_or(0));
}

std::optional<std::string> holding(std::string_view text) {
  const std::optional<WideNumber> number = wide_number(text);
  return number ? std::optional(fmt::format("{}", *number)) : std::nullopt;
}

bool may_leave(const Operation&, std::string_view) { return true; }

bool misses(std::string_view, const Operation&) { return false; }

std::string deed(std::string_view state, const Operation& about) {
  return fmt::format("brought {} to {}", about.key, state);
}

}  // namespace

const Model& counter_model() {
  static const Model model{.name = "counter",
                           .meaning = "a number: read, increment, decrement, add",
                           .initial = "0",
                           .holding = holding,
                           .knows = knows,
                           .step = step,
                           .kind = kind,
                           .observed = observed,
                           .method = &counter_method(),
                           .may_leave = may_leave,
                           .misses = misses,
                           .deed = deed};
  return model;
}

}  // namespace seedbed
