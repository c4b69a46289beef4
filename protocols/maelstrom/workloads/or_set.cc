// An add-wins set: add {element}; remove {element}; read -> {value}. The checks infer what a node
// had observed: at most what messages can have brought to it, and at least what it has returned.
#include <fmt/format.h>

#include <algorithm>

#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

// The range of elements moves as the run goes on, so that each element has a short history.
Operation draw_set_change(Draw& draw) {
  if (draw.reads()) return Operation::read("");
  std::string element = draw.name("e", draw.number / 2 + draw.below(2) + 1);
  return {.function = std::string(draw.below(2) == 0 ? kAdd : kRemove),
          .argument = std::move(element)};
}

Response ask_set(Session& session, const Operation& operation) {
  if (operation.argument.empty()) return Response::found(to_line(session.call("read")["value"]));
  session.call(operation.function, {{"element", operation.argument}});
  return Response::done();
}

struct ElementHistory {
  std::vector<const Call*> adds;
  std::vector<const Call*> removes;
  std::vector<const Call*> shown_by;
};

std::map<std::string, ElementHistory> pasts_of_elements(const Observed& run) {
  std::map<std::string, ElementHistory> pasts;
  for (const Call* call : run.calls()) {
    if (call->type == "read" && call->ok()) {
      for (const Json& element : call->reply["value"]) pasts[element].shown_by.push_back(call);
    } else if (call->type != "read" && call->may_have_happened()) {
      ElementHistory& past = pasts[call->request["element"]];
      (call->type == "add" ? past.adds : past.removes).push_back(call);
    }
  }
  return pasts;
}

bool shows(const Call* read, const ElementHistory& past) {
  return std::count(past.shown_by.begin(), past.shown_by.end(), read) > 0;
}

// A removal that has certainly observed `add`, or null if there is none.
const Call* sure_removal(const Call& add, const ElementHistory& past) {
  for (const Call* remove : past.removes) {
    const auto before_it = [&](const Call* call) {
      return call->server == remove->server && call->precedes(*remove);
    };
    const bool was_shown =
        past.adds.size() == 1 && std::any_of(past.shown_by.begin(), past.shown_by.end(), before_it);
    if (remove->ok() && (before_it(&add) || was_shown)) return remove;
  }
  return nullptr;
}

void sets_converge(const Observed& run, Judge& judge) {
  const std::vector<const Call*> reads = run.final_reads();
  if (reads.empty()) return;
  for (const auto& [element, past] : pasts_of_elements(run)) {
    std::vector<const Call*> changes = past.adds;
    changes.insert(changes.end(), past.removes.begin(), past.removes.end());
    const auto is_recent = [&](const Call* change) {
      return change->ok() && !judge.has_spread(*change, *reads[0]);
    };
    if (std::any_of(changes.begin(), changes.end(), is_recent)) continue;
    judge.evaluated();
    for (const Call* read : reads) {
      if (shows(read, past) == shows(reads[0], past)) continue;
      const auto [has, lacks] =
          shows(read, past) ? std::pair(read, reads[0]) : std::pair(reads[0], read);
      std::vector<Fact> facts{lacks->answered, has->answered};
      for (const Call* change : changes) facts.push_back(change->arrived);
      return judge.find({fmt::format("in the end {} has {}, and {} does not", has->server, element,
                                     lacks->server),
                         facts, fmt::format("{} is on all nodes, or on none", element)});
    }
  }
}

void add_wins(const Observed& run, Judge& judge) {
  const std::vector<const Call*> reads = run.final_reads();
  for (const auto& [element, past] : pasts_of_elements(run)) {
    for (const Call* add : past.adds) {
      const auto may_undo_it = [&](const Call* remove) { return remove->may_know(*add); };
      if (std::any_of(past.removes.begin(), past.removes.end(), may_undo_it)) continue;
      for (const Call* read : reads) {
        judge.evaluated();
        if (shows(read, past) || !judge.has_spread(*add, *read)) continue;
        std::vector<Fact> facts{read->answered, add->arrived};
        if (!past.removes.empty()) facts.push_back(past.removes.back()->arrived);
        return judge.find(
            {fmt::format("{} added {}, no removal can have seen that, and in the end {} lacks it",
                         add->server, element, read->server),
             facts,
             fmt::format("{} stays: a removal undoes only the additions that it has seen",
                         element)});
      }
    }
  }
}

void removed_stays_away(const Observed& run, Judge& judge) {
  const auto pasts = pasts_of_elements(run);
  for (const Call* read : run.final_reads()) {
    judge.evaluated();
    for (const std::string element : read->reply["value"]) {
      const ElementHistory& past = pasts.at(element);
      std::vector<Fact> facts{read->answered};
      const auto is_undone = [&](const Call* add) {
        const Call* remove = sure_removal(*add, past);
        if (remove == nullptr || !judge.has_spread(*remove, *read)) return false;
        facts = {read->answered, add->arrived, remove->arrived};
        return true;
      };
      if (!std::all_of(past.adds.begin(), past.adds.end(), is_undone)) continue;
      return judge.find({fmt::format("in the end {} has {}, though {}", read->server, element,
                                     past.adds.empty() ? "no client added it"
                                                       : "a removal had seen each addition of it"),
                         facts, fmt::format("{} is gone", element)});
    }
  }
}

}  // namespace

Kind or_set_kind() {
  return {.name = "or-set",
          .meaning = "a set with removals, in which a concurrent addition wins",
          .replies = {{"add", "{}"}, {"remove", "{}"}, {"read", R"({"value": [""]})"}},
          .draw = draw_set_change,
          .ask = ask_set,
          .checks = {check("SetsConverge", "in the end all nodes have the same elements",
                           sets_converge),
                     check("AddWins", "an addition that no removal has seen stays", add_wins),
                     check("RemovedStaysAway",
                           "a removed element does not reappear without a new addition",
                           removed_stays_away)},
          .ends_with_reads = true,
          .unordered = "value"};
}

}  // namespace seedbed::maelstrom
