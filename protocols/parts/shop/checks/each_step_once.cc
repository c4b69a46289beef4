// EachStepOnce for any application: it compares the row changes of a step and of its compensation.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "protocols/parts/services/packed_store.h"
#include "protocols/parts/shop/checks/invariants.h"
#include "protocols/parts/shop/checks/store_checker.h"

namespace seedbed::saga {
namespace {

using services::RowTable;
using services::Status;

RowTable change_by(const Committed& committed) {
  RowTable change;
  for (const auto& [row, before, value] : committed.changes) {
    if (value != before) change.put(row, value - before);
  }
  return change;
}

RowTable reversed(const RowTable& change) {
  RowTable back;
  for (const auto& [row, by] : change) back.put(row, -by);
  return back;
}

std::string text_of(const RowTable& change) {
  std::string text;
  for (const auto& [row, by] : change) {
    text += fmt::format("{}{} {:+}", text.empty() ? "" : ", ", row, by);
  }
  return text.empty() ? "nothing" : text;
}

class EachStepTakenOnce final : public StoreChecker {
 public:
  explicit EachStepTakenOnce(DisksPtr disks) : StoreChecker("EachStepOnce", std::move(disks)) {}

 private:
  // The effect of one idempotency key at one service.
  struct Deed {
    bool stands = false;
    bool taken_back = false;
    RowTable change;  // the change to each row, until it is compensated
    Moment moment;
  };
  using Deeds = std::map<std::pair<std::string, std::string>, Deed>;  // by service and step

  void look(const TraceEvent& event, const Logged& logged) override {
    if (logged.record.kind == Kind::kEnd) judge_end(event, logged.record.saga);
  }

  void look(const TraceEvent& event, const Committed& committed) override {
    const std::string_view key = committed.transaction.key;
    const size_t slash = key.find('/');
    const auto id = saga_from(key.substr(0, slash));
    if (!id || slash == std::string::npos) return;
    Deed& deed = deeds_[*id][{std::string(committed.service), std::string(key.substr(slash + 1))}];
    const Status now = committed.transaction.entry.status;
    if (now == Status::kDone) do_it(event, committed, deed);
    if (now == Status::kUndoing || now == Status::kUndone) undo_it(event, committed, deed);
    judge_end(event, *id);
  }

  void do_it(const TraceEvent& event, const Committed& committed, Deed& deed) {
    if (deed.stands || deed.taken_back) {
      complain(event, committed, deed,
               deed.stands ? "had already executed it" : "had already compensated it",
               "each step executes once, and never after its compensation");
    }
    deed.stands = true;
    deed.change = change_by(committed);
    deed.moment = committed.moment;
  }

  void undo_it(const TraceEvent& event, const Committed& committed, Deed& deed) {
    const RowTable change = change_by(committed);
    const RowTable due = deed.stands ? reversed(deed.change) : RowTable();
    if (change != due) {
      complain(
          event, committed, deed,
          fmt::format("compensates it by changing {} instead of {}", text_of(change), text_of(due)),
          "a compensation reverses exactly its step's changes, once");
    }
    deed = {.stands = false, .taken_back = true, .change = {}, .moment = committed.moment};
  }

  void complain(const TraceEvent& event, const Committed& committed, const Deed& deed,
                const std::string& what, const std::string& expected) {
    const std::string_view key = committed.transaction.key;
    std::vector<Fact> facts{fact(committed.moment, fmt::format("commits {}", key))};
    if (deed.stands || deed.taken_back) {
      facts.insert(facts.begin(), fact(deed.moment, "commits the previous change for this key"));
    }
    violate(event, fmt::format("{} commits {}, and {}", committed.service, key, what),
            std::move(facts),
            {.actual = fmt::format("{} {}", committed.service, what),
             .expected = expected,
             .keys = {std::string(key.substr(0, key.find('/')))}});
  }

  // Once a saga has ended, either all its steps are in effect or none is. A step that was written
  // off is exempt.
  void judge_end(const TraceEvent& event, const SagaId& id) {
    const Course* course = courses().find(id);
    if (course == nullptr || !course->ended) return;
    std::map<std::string, Moment> standing;  // by step
    for (const auto& [place, deed] : deeds_[id]) {
      if (deed.stands) standing[place.second] = deed.moment;
    }
    for (uint32_t number = 0; number < course->steps().size(); ++number) {
      const Step& step = course->steps()[number];
      const bool stands = standing.erase(step.name) > 0;
      if (stands != course->turned || course->is_written_off(number)) continue;
      return tell_end(event, id, *course, step.name, stands);
    }
    if (!standing.empty()) tell_end(event, id, *course, standing.begin()->first, true);
  }

  void tell_end(const TraceEvent& event, const SagaId& id, const Course& course,
                const std::string& step, bool stands) {
    const std::string_view how = course.turned ? "was compensated" : "is completed";
    violate(event,
            fmt::format("{} {}, and its {} {}", to_string(id), how, step,
                        stands ? "is still in effect" : "was never executed"),
            {fact(course.last, fmt::format("{} has ended", to_string(id)))},
            {.actual = fmt::format("{} {}", step, stands ? "is in effect" : "was not executed"),
             .expected = course.turned ? "no step is in effect" : "each step was executed once",
             .keys = {to_string(id)}});
  }

  std::map<SagaId, Deeds> deeds_;
};

}  // namespace

std::unique_ptr<Checker> make_each_step_taken_once(DisksPtr disks) {
  return std::make_unique<EachStepTakenOnce>(std::move(disks));
}

}  // namespace seedbed::saga
