// g-counter and pn-counter: add {delta}; read -> {value}. Only final reads are judged.
#include <fmt/format.h>

#include <algorithm>

#include "protocols/maelstrom/requests.h"
#include "protocols/maelstrom/workloads/kind.h"
#include "protocols/maelstrom/workloads/possible_sums.h"

namespace seedbed::maelstrom {
namespace {

Operation draw_increment(Draw& draw) {
  if (draw.reads()) return Operation::read("");
  const auto amount = static_cast<int64_t>(draw.below(5)) + 1;
  // Maelstrom adds 0 as well.
  if (draw.unique() % 16 == 0) return {.function = std::string(kIncrement)};
  return Operation::increment("", draw.amount(amount));
}

Operation draw_up_or_down(Draw& draw) {
  Operation operation = draw_increment(draw);
  if (operation.function == kIncrement && draw.below(2) == 0) operation.function = kDecrement;
  return operation;
}

Response ask_counter(Session& session, const Operation& operation) {
  if (operation.function != kIncrement && operation.function != kDecrement)
    return Response::number_is(session.result_of(requests::read_counter()));
  session.result_of(requests::add_to_counter(operation.function == kDecrement ? -operation.amount
                                                                              : operation.amount));
  return Response::done();
}

Json serve_counter(const Json& request, Json& state) {
  if (type_of(request) == "read") return {{"value", state.value("sum", int64_t{0})}};
  state["sum"] = state.value("sum", int64_t{0}) + request["delta"].get<int64_t>();
  return Json::object();
}

// A final read, with the least and the greatest sum that the additions allow.
struct FinalCount {
  const Call* read = nullptr;
  int64_t value = 0;
  int64_t least = 0;
  int64_t most = 0;
  bool is_possible = false;  // some of the uncertain additions, with all others, give `value`

  bool is_right() const { return is_possible; }
  std::string due() const {
    if (least == most) return fmt::format("{}, the sum of all acknowledged additions", least);
    return fmt::format("from {} to {}: additions without an answer may count or not", least, most);
  }
};

std::vector<FinalCount> final_counts(const Observed& run, Judge& judge) {
  std::vector<FinalCount> counts;
  for (const Call* read : run.final_reads()) {
    judge.evaluated();
    FinalCount count{.read = read, .value = read->reply["value"]};
    PossibleSums sums;
    for (const Call* add : run.calls("add")) {
      if (!add->may_have_happened()) continue;
      const int64_t delta = add->request["delta"];
      judge.has_spread(*add, *read) ? sums.add(delta) : sums.maybe_add(delta);
    }
    count.least = sums.least();
    count.most = sums.most();
    count.is_possible = sums.contains(count.value);
    counts.push_back(count);
  }
  return counts;
}

// The miscounted addition cannot be identified. In a shrunk run it is one of the last, so the
// report shows those.
Judge::Breach miscounted(const Observed& run, const FinalCount& count) {
  const std::vector<const Call*> adds = run.acknowledged("add");
  std::vector<Fact> facts{count.read->answered};
  for (size_t i = adds.size() - std::min<size_t>(adds.size(), 2); i < adds.size(); ++i)
    facts.push_back(adds[i]->answered);
  if (count.least <= count.value && count.value <= count.most) {
    return {fmt::format("in the end {} counts {}, which no choice of the additions gives",
                        count.read->server, count.value),
            facts, "the acknowledged additions, and each of the others wholly or not at all"};
  }
  const bool too_little = count.value < count.least;
  return {
      fmt::format("in the end {} counts {}, which is {} too {}", count.read->server, count.value,
                  too_little ? count.least - count.value : count.value - count.most,
                  too_little ? "little" : "much"),
      facts, count.due()};
}

void reads_catch_up(const Observed& run, Judge& judge) {
  const std::vector<FinalCount> counts = final_counts(run, judge);
  const auto right = std::find_if(counts.begin(), counts.end(), std::mem_fn(&FinalCount::is_right));
  const auto wrong =
      std::find_if_not(counts.begin(), counts.end(), std::mem_fn(&FinalCount::is_right));
  if (right == counts.end() || wrong == counts.end()) return;
  judge.find({fmt::format("long after the last addition {} answers {}, and {} answers {}",
                          wrong->read->server, wrong->value, right->read->server, right->value),
              {wrong->read->answered, right->read->answered},
              wrong->due()});
}

void no_increment_lost(const Observed& run, Judge& judge) {
  for (const FinalCount& count : final_counts(run, judge)) {
    if (count.value < count.least) return judge.find(miscounted(run, count));
  }
}

void no_increment_twice(const Observed& run, Judge& judge) {
  for (const FinalCount& count : final_counts(run, judge)) {
    if (count.value >= count.least && !count.is_possible) return judge.find(miscounted(run, count));
  }
}

}  // namespace

Kind g_counter_kind() {
  return {.name = "g-counter",
          .meaning = "a counter that only grows, and may lag",
          .replies = requests::counter_replies(),
          .draw = draw_increment,
          .ask = ask_counter,
          .checks = {check("ReadsCatchUp",
                           "in the end every node returns the right count, not only some",
                           reads_catch_up),
                     check("NoIncrementLost", "the final count is no less than the additions allow",
                           no_increment_lost),
                     check("NoIncrementTwice",
                           "the final count is a sum that the additions allow, and no more",
                           no_increment_twice),
                     each_type_is_served()},
          .serve = serve_counter,
          .ends_with_reads = true};
}

Kind pn_counter_kind() {
  Kind kind = g_counter_kind();
  kind.name = "pn-counter";
  kind.meaning = "a counter that goes up and down, and may lag";
  kind.draw = draw_up_or_down;
  return kind;
}

}  // namespace seedbed::maelstrom
