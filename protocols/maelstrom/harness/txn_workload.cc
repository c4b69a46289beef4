// txn-list-append and txn-rw-register: the history must keep each level of --consistency-models.
//
// Our checker finds more than Elle, which Maelstrom uses. The reads of registers that Elle does not
// judge are left out here, with a note.
#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "protocols/maelstrom/harness/key_pool.h"
#include "protocols/maelstrom/harness/workload.h"
#include "protocols/maelstrom/requests.h"
#include "sim/check/isolation/isolation.h"

namespace seedbed::maelstrom::harness {
namespace {

bool is_read_step(const Json& step) { return step[0] == "r"; }

// True if `answered` has a step of the same kind and key for each step of `asked`.
bool lines_up(const Json& asked, const Json& answered) {
  return std::equal(asked.begin(), asked.end(), answered.begin(), answered.end(),
                    [](const Json& a, const Json& b) { return a[0] == b[0] && a[1] == b[1]; });
}

// Converts operations to a History for judge_isolation().
class TxnHistory {
 public:
  TxnHistory(const Ops& ops, bool of_lists, IsolationLevel level)
      : of_lists_(of_lists),
        judges_future_reads_(of_lists || info_of(level).strength > Strength::kReadCommitted) {
    if (!of_lists) find_default_value(ops);
    for (const Op* op : completions_by_invocation(ops)) add(ops, *op);
  }

  History take() { return History(std::move(parts_)); }
  const std::set<std::string>& notes() const { return notes_; }
  size_t answered() const { return answered_; }

 private:
  // Many programs read 0 from a register that was never written. If all reads of unwritten values
  // return the same one, it is taken for the initial value.
  void find_default_value(const Ops& ops) {
    std::set<std::pair<Json, Json>> written;
    std::set<Json> unwritten;
    for (const Op& op : ops) {
      for (const Json& step : op.value) {
        if (op.is_invocation() && !is_read_step(step)) written.emplace(step[1], step[2]);
        if (op.ok() && is_read_step(step) && !step[2].is_null() &&
            !written.contains({step[1], step[2]}))
          unwritten.insert(step[2]);
      }
    }
    if (unwritten.size() != 1) return;
    const Json& value = *unwritten.begin();
    if (std::any_of(written.begin(), written.end(),
                    [&](const auto& w) { return w.second == value; }))
      return;
    default_value_ = value;
    notes_.insert(fmt::format("reads return {} instead of null for a register that is not written",
                              excerpt(value)));
  }

  void add(const Ops& ops, const Op& completion) {
    const Json& asked = ops[completion.invocation].value;
    const bool is_answered = completion.ok() && lines_up(asked, completion.value);
    if (is_answered) ++answered_;
    if (completion.ok() && !is_answered)
      notes_.insert("a reply has other steps than its request, so its reads are not judged");
    Entry& entry = parts_.entries.emplace_back(entry_of(ops, completion));
    entry.operation.function = kTransaction;
    entry.steps.first = static_cast<uint32_t>(parts_.steps.size());
    for (size_t i = 0; i < asked.size(); ++i) {
      const ValueId key = intern(asked[i][1]);
      if (!is_read_step(asked[i])) {
        parts_.steps.push_back({.kind = of_lists_ ? StepKind::kAppend : StepKind::kWrite,
                                .key = key,
                                .value = intern(asked[i][2])});
      } else if (is_answered && !is_tolerated_future_read(asked, i, completion.value[i][2])) {
        parts_.steps.push_back(read_step(key, completion.value[i][2]));
      }
    }
    entry.steps.count = static_cast<uint32_t>(parts_.steps.size()) - entry.steps.first;
    if (entry.steps.count == 0) parts_.entries.pop_back();
  }

  bool is_tolerated_future_read(const Json& asked, size_t position, const Json& found) {
    if (judges_future_reads_) return false;
    const Json write{"w", asked[position][1], found};
    if (std::find(asked.begin() + static_cast<ptrdiff_t>(position), asked.end(), write) ==
        asked.end())
      return false;
    notes_.insert("a transaction read a value before it wrote that value itself");
    return true;
  }

  Step read_step(ValueId key, const Json& found) {
    if (found.is_null() || found == default_value_) return {.found = Found::kNothing, .key = key};
    if (!of_lists_) return {.found = Found::kValue, .key = key, .value = intern(found)};
    const Range elements{.first = static_cast<uint32_t>(parts_.elements.size()),
                         .count = static_cast<uint32_t>(found.size())};
    for (const Json& element : found) parts_.elements.push_back(intern(element));
    return {.found = Found::kCollection, .key = key, .elements = elements};
  }

  ValueId intern(const Json& value) { return parts_.values.intern(to_line(value)); }

  bool of_lists_;
  bool judges_future_reads_;
  Json default_value_;
  HistoryParts parts_;
  std::set<std::string> notes_;
  size_t answered_ = 0;  // transactions whose replies repeat their steps
};

class TxnWorkload final : public Workload {
 public:
  TxnWorkload(const Settings& settings, bool of_lists)
      : Workload({.reuses_clients = true}),
        settings_(settings),
        of_lists_(of_lists),
        keys_(settings) {}

  Op next(Env& env, size_t /*thread*/) override {
    Json steps = Json::array();
    for (uint64_t left = 1 + draw_below(env, settings_.max_txn_length); left > 0; --left) {
      const auto [key, written] = keys_.draw(env);
      steps.push_back(written ? Json{write_name(), key, *written} : Json{"r", key, nullptr});
    }
    return {.f = "txn", .value = std::move(steps)};
  }

  Json invoke(RpcClient& client, const Op& op) override {
    Json steps = client.result_of(requests::transaction(op.value));
    for (const Json& step : steps) {
      if (is_read_step(step) || step[0] == write_name()) continue;
      throw malformed_reply(fmt::format(R"(a reply to txn has the step {}; expected: "r" or "{}")",
                                        excerpt(step), write_name()));
    }
    return steps;
  }

  Analysis check(const Ops& ops) const override {
    Analysis analysis;
    std::set<std::string> notes;
    Edn types = Edn::list();
    Edn broken = Edn::set();
    for (const IsolationLevel level : settings_.levels) {
      TxnHistory converted(ops, of_lists_, level);
      notes.insert(converted.notes().begin(), converted.notes().end());
      if (converted.answered() == 0) {
        analysis.find(Validity::kUnknown, "no transaction was answered with its steps");
        break;
      }
      const History history = converted.take();
      const IsolationVerdict verdict =
          judge_isolation(history, {.only = level, .max_steps = default_isolation_steps(history)});
      if (verdict.of(level) == LevelStatus::kUndecided)
        analysis.find(Validity::kUnknown, verdict.why_undecided);
      if (verdict.of(level) != LevelStatus::kBroken) continue;
      const ShownAnomaly& anomaly = *verdict.against(level);
      analysis.find(Validity::kInvalid, describe_anomaly(history, anomaly, level));
      types.add(Edn::keyword(anomaly.name));
      broken.add(Edn::keyword(to_string(level)));
    }
    analysis.notes.assign(notes.begin(), notes.end());
    if (analysis.validity == Validity::kInvalid)
      analysis.details.with("anomaly-types", std::move(types)).with("not", std::move(broken));
    return analysis;
  }

 private:
  const char* write_name() const { return of_lists_ ? "append" : "w"; }

  static std::string describe_anomaly(const History& history, const ShownAnomaly& anomaly,
                                      IsolationLevel level) {
    std::string text = fmt::format("not {}: {} ({}): {}", to_string(level), anomaly.name,
                                   anomaly.gloss, anomaly.sentence);
    for (size_t i = 0; i < anomaly.shown.size(); ++i) {
      const Entry& entry = history.entries()[anomaly.shown[i].entry];
      text +=
          fmt::format("; T{} is {} at :index {}", i + 1, to_string(history, entry), entry.id - 1);
    }
    return text;
  }

  const Settings& settings_;
  bool of_lists_;
  KeyPool keys_;
};

}  // namespace

std::unique_ptr<Workload> make_txn_list_append(const Settings& settings) {
  return std::make_unique<TxnWorkload>(settings, /*of_lists=*/true);
}

std::unique_ptr<Workload> make_txn_rw_register(const Settings& settings) {
  return std::make_unique<TxnWorkload>(settings, /*of_lists=*/false);
}

}  // namespace seedbed::maelstrom::harness
