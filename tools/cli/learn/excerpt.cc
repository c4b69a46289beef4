#include "tools/cli/learn/excerpt.h"

#include <fmt/format.h>

#include <algorithm>

#include "sim/history/printable.h"
#include "tools/cli/common/history_file.h"
#include "tools/cli/learn/spellings.h"

namespace seedbed::learn {
namespace {

// Enough that guessing an order is hopeless, and few enough for pencil and paper.
constexpr size_t kMinOperations = 7;
constexpr size_t kMaxOperations = 11;

}  // namespace

bool is_about_excerpt(const Answer& answer) {
  return answer.kind() == Answer::ORDER_WITHOUT_ONE || answer.kind() == Answer::REMOVABLE ||
         answer.kind() == Answer::SEQUENTIAL_ORDER;
}

std::optional<Excerpt> Excerpt::find(const Json& check, const std::filesystem::path& folder) {
  if (!check.contains(Json::json_pointer("/counterexample/until"))) return std::nullopt;
  const Json& counterexample = check.at("counterexample");
  const Model* model = find_model(check.value("model", ""));
  std::optional<History> history =
      load_history(folder / check.value("history", ""), std::nullopt, "learn");
  if (model == nullptr || !history) return std::nullopt;
  const std::string key = counterexample.value("key", "");
  const auto until = static_cast<EventIndex>(counterexample.at("until").get<uint64_t>());
  Excerpt excerpt(std::move(*history), *model);
  const auto& entries = excerpt.history_.entries();
  std::vector<size_t> on_key;
  size_t needed = 0;  // with fewer, the cut itself could cause the contradiction
  for (size_t i = 0; i < entries.size(); ++i) {
    if (model->by_key && entries[i].operation.key != key) continue;
    on_key.push_back(i);
    if (entries[i].invoked < until) ++needed;
  }
  for (const size_t position : on_key) {
    if (!entries[position].ok() || excerpt.operations_.size() == kMaxOperations) break;
    excerpt.operations_.push_back(position);
    if (excerpt.operations_.size() >= std::max(needed, kMinOperations) &&
        excerpt.needs_reasoning(counterexample))
      return excerpt;
  }
  return std::nullopt;
}

std::string Excerpt::text() const {
  std::vector<EventIndex> events;
  for (size_t i = 0; i < operations_.size(); ++i)
    events.insert(events.end(), {at(i).invoked, at(i).returned});
  std::sort(events.begin(), events.end());
  const auto column_of = [&](EventIndex event) {
    return 2 * static_cast<size_t>(std::ranges::lower_bound(events, event) - events.begin());
  };
  std::string text = fmt::format(
      "The first {} operations on {}, which is empty at first. Time runs to the right,\n"
      "and each bar reaches from a call to its return. Use these numbers in your answers.\n\n",
      operations_.size(), model_->by_key ? printable(at(0).operation.key) : "the object");
  for (size_t i = 0; i < operations_.size(); ++i) {
    const size_t begin = column_of(at(i).invoked);
    const std::string bar = fmt::format("{}[{}]", std::string(begin, ' '),
                                        std::string(column_of(at(i).returned) - begin - 1, '='));
    text += fmt::format("{:>2}  c{:<3} {:<{}} {} {}\n", i + 1, static_cast<uint64_t>(at(i).client),
                        bar, 2 * events.size(), printable(to_string(history_, at(i))),
                        printable(describe(history_, at(i))));
  }
  return text;
}

std::string Excerpt::objection_to(const std::string& given, Answer::Kind kind) const {
  const std::optional<std::vector<size_t>> numbers = numbers_in_list(given);
  if (!numbers) {
    return fmt::format("'{}' is not understood: write numbers from {}, with commas between them.",
                       given, kExcerptFile);
  }
  Indices indices;
  for (const size_t number : *numbers) {
    if (number < 1 || number > operations_.size())
      return fmt::format("{} has no operation {}.", kExcerptFile, number);
    if (std::count(indices.begin(), indices.end(), number - 1) > 0)
      return fmt::format("Operation {} appears twice.", number);
    indices.push_back(number - 1);
  }
  if (kind == Answer::REMOVABLE) {
    std::sort(indices.begin(), indices.end());
    return indices == removable() ? "" : fmt::format("The whole list is not {}.", given);
  }
  const bool is_sequential = kind == Answer::SEQUENTIAL_ORDER;
  const size_t wanted = operations_.size() - (is_sequential ? 0 : 1);
  if (indices.size() != wanted)
    return fmt::format("The order needs {} operations, and has {}.", wanted, indices.size());
  return objection_to_order(indices, is_sequential ? Precedence::kClient : Precedence::kRealTime);
}

Excerpt::Indices Excerpt::all_except(std::optional<size_t> left_out) const {
  Indices indices;
  for (size_t i = 0; i < operations_.size(); ++i) {
    if (i != left_out) indices.push_back(i);
  }
  return indices;
}

bool Excerpt::must_precede(const seedbed::Entry& first, const seedbed::Entry& second,
                           Precedence precedence) {
  return precedes(first, second) &&
         (precedence == Precedence::kRealTime || first.client == second.client);
}

std::optional<std::string> Excerpt::state_after(const std::string& state, size_t index) const {
  std::string next;
  if (!model_->step(state, Exchange(&history_, at(index), &at(index).response), &next))
    return std::nullopt;
  return next;
}

std::string Excerpt::objection_to_order(const Indices& order, Precedence precedence) const {
  std::string state = model_->initial;
  for (size_t i = 0; i < order.size(); ++i) {
    for (size_t later = i + 1; later < order.size(); ++later) {
      if (!must_precede(at(order[later]), at(order[i]), precedence)) continue;
      return fmt::format("Operation {} must precede {}, which {} only after its return.",
                         order[later] + 1, order[i] + 1,
                         precedence == Precedence::kClient ? "its client called" : "was called");
    }
    const std::optional<std::string> next = state_after(state, order[i]);
    if (!next)
      return fmt::format("In this order, operation {} would get another answer.", order[i] + 1);
    state = *next;
  }
  return "";
}

bool Excerpt::can_order(const Indices& rest, const std::string& state, Precedence precedence,
                        DeadEnds& dead_ends) const {
  if (rest.empty()) return true;
  if (!dead_ends.emplace(rest, state).second) return false;
  for (const size_t first : rest) {
    const auto blocks = [&](size_t other) {
      return must_precede(at(other), at(first), precedence);
    };
    if (std::any_of(rest.begin(), rest.end(), blocks)) continue;
    const std::optional<std::string> next = state_after(state, first);
    Indices others = rest;
    std::erase(others, first);
    if (next && can_order(others, *next, precedence, dead_ends)) return true;
  }
  return false;
}

bool Excerpt::can_order(const Indices& operations, Precedence precedence) const {
  DeadEnds dead_ends;
  return can_order(operations, model_->initial, precedence, dead_ends);
}

Excerpt::Indices Excerpt::removable() const {
  Indices found;
  for (size_t i = 0; i < operations_.size(); ++i) {
    if (can_order(all_except(i), Precedence::kRealTime)) found.push_back(i);
  }
  return found;
}

bool Excerpt::needs_reasoning(const Json& counterexample) const {
  const Indices all = all_except(std::nullopt);
  if (can_order(all, Precedence::kRealTime) || !can_order(all, Precedence::kClient)) return false;
  std::set<uint64_t> printed;
  for (const Json& operation : counterexample.at("operations"))
    printed.insert(operation.at("id").get<uint64_t>());
  std::set<uint64_t> answer;
  for (const size_t left_out : removable()) {
    answer.insert(at(left_out).id);
    const Indices by_call = all_except(left_out);
    Indices by_return = by_call;
    std::ranges::sort(by_return, {}, [&](size_t index) { return at(index).returned; });
    if (objection_to_order(by_call, Precedence::kRealTime).empty() ||
        objection_to_order(by_return, Precedence::kRealTime).empty())
      return false;
  }
  return answer.size() > 1 && answer != printed;
}

}  // namespace seedbed::learn
