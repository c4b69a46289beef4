#include "sim/check/workloads/lists.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <map>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "sim/check/workloads/transaction_fact.h"

namespace seedbed {
namespace {

struct Read {
  const Entry* entry;
  std::span<const ValueId> found;
  std::vector<ValueId> own;  // appended before, by the same transaction
};

struct Append {
  const Entry* entry;
  ValueId element;
};

struct List {
  ValueId key{};
  std::vector<Read> reads;
  std::vector<Append> appends;
};

// What is wrong, who shows it, and who else is concerned.
struct Wrong {
  std::string sentence;
  std::vector<const Entry*> shown_by;
};

std::map<ValueId, List> lists_of(const History& history) {
  std::map<ValueId, List> lists;
  for (const Entry& entry : history.entries()) {
    std::map<ValueId, std::vector<ValueId>> own;
    for (const Step& step : history.steps(entry)) {
      List& list = lists[step.key];
      list.key = step.key;
      if (step.kind == StepKind::kAppend) {
        list.appends.push_back({&entry, step.value});
        own[step.key].push_back(step.value);
      } else if (entry.ok()) {
        list.reads.push_back({&entry, history.elements(step), own[step.key]});
      }
    }
  }
  return lists;
}

// Judges one list, read by read, so that each anomaly is found at the first read that shows it.
class ListJudge {
 public:
  ListJudge(const History& history, const List& list) : history_(history), list_(list) {
    for (const Append& append : list.appends) {
      Element& element = elements_[append.element];
      element.appended_by = append.entry;
      if (append.entry->ok()) require(element, *append.entry);
    }
  }

  // An element that is missing or out of place is reported once.
  std::vector<Wrong> judge() {
    std::vector<const Read*> reads;
    for (const Read& read : list_.reads) reads.push_back(&read);
    std::stable_sort(reads.begin(), reads.end(), [](const Read* a, const Read* b) {
      return a->entry->returned < b->entry->returned;
    });
    for (const Read* read : reads) {
      check_order(*read);
      check_elements(*read);
      check_own_appends(*read);
      check_missing(*read);
    }
    return std::move(wrong_);
  }

 private:
  struct Element {
    const Entry* appended_by = nullptr;
    const Entry* known_by = nullptr;  // the first to return of those that appended or found it
    const Read* last_read = nullptr;  // that found it
    bool reported = false;
  };

  std::string key() const { return std::string(history_.text(list_.key)); }
  std::string text(ValueId element) const { return std::string(history_.text(element)); }

  // Every read that begins after `entry` has returned must find the element.
  void require(Element& element, const Entry& entry) {
    if (element.known_by != nullptr && element.known_by->returned <= entry.returned) return;
    element.known_by = &entry;
    required_.emplace(entry.returned, &element);
  }

  void check_order(const Read& read) {
    if (longest_ != nullptr) {
      const size_t common = std::min(read.found.size(), longest_->found.size());
      if (!std::ranges::equal(read.found.first(common), longest_->found.first(common))) {
        wrong_.push_back(
            {fmt::format("two reads of {} do not agree on the order of its elements", key()),
             {longest_->entry, read.entry}});
      } else if (read.found.size() == common) {
        return;
      }
    }
    longest_ = &read;
  }

  void check_elements(const Read& read) {
    for (const ValueId value : read.found) {
      Element& element = elements_[value];
      const bool twice = std::exchange(element.last_read, &read) == &read;
      if (element.reported) continue;
      const Entry* by = element.appended_by;
      if (by == nullptr || read.entry->returned < by->invoked) {
        report(element, {fmt::format("{} holds {}, which nobody had appended", key(), text(value)),
                         {read.entry}});
      } else if (by->outcome() == Outcome::kFail) {
        report(element, {fmt::format("{} holds {}, whose transaction failed", key(), text(value)),
                         {by, read.entry}});
      } else if (twice) {
        report(element, {fmt::format("{} holds {} twice", key(), text(value)), {by, read.entry}});
      } else {
        require(element, *read.entry);
      }
    }
  }

  void check_own_appends(const Read& read) {
    const size_t others = read.found.size() - std::min(read.found.size(), read.own.size());
    if (std::ranges::equal(read.found.subspan(others), read.own)) return;
    wrong_.push_back({fmt::format("a transaction did not find what it had appended to {}", key()),
                      {read.entry}});
  }

  // Each step passes an element of the read, or removes one from required_.
  void check_missing(const Read& read) {
    auto next = required_.begin();
    while (next != required_.end() && next->first < read.entry->invoked) {
      Element& element = *next->second;
      if (element.last_read != &read && !element.reported) {
        report(element, {fmt::format("a read of {} did not find what had been there before", key()),
                         {element.known_by, read.entry}});
      }
      next = element.reported ? required_.erase(next) : std::next(next);
    }
  }

  void report(Element& element, Wrong wrong) {
    element.reported = true;
    wrong_.push_back(std::move(wrong));
  }

  const History& history_;
  const List& list_;
  std::map<ValueId, Element> elements_;
  std::multimap<EventIndex, Element*> required_;  // by the event from which on they must be found
  const Read* longest_ = nullptr;                 // since two reads last disagreed
  std::vector<Wrong> wrong_;
};

}  // namespace

void ListsChecker::judge(const History& history) {
  for (const auto& [key, list] : lists_of(history)) {
    evaluated(list.reads.size());
    for (const Wrong& wrong : ListJudge(history, list).judge()) {
      std::vector<Fact> facts;
      for (const Entry* entry : wrong.shown_by) facts.push_back(transaction_fact(history, *entry));
      std::sort(facts.begin(), facts.end(),
                [](const Fact& a, const Fact& b) { return a.event < b.event; });
      const EventIndex at = facts.back().event;
      conclude(CheckStatus::kViolation, wrong.sentence, std::move(facts), at,
               {.actual = wrong.sentence,
                .expected = "what was appended and did not fail, each once, in one order for all",
                .keys = {std::string(history.text(key))}});
      if (violated()) return;
    }
  }
}

}  // namespace seedbed
