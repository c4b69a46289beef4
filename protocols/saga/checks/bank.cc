#include "protocols/saga/checks/bank.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "sim/check/excused.h"

namespace seedbed::saga {
namespace {

class InTransit final : public Checker {
 public:
  explicit InTransit(TransfersPtr transfers)
      : Checker("InTransit"), transfers_(std::move(transfers)) {}
  EventKinds interests() const override { return Transfers::interests(); }
  void on_event(const TraceEvent& event) override {
    transfers_->follow(event);
    const Disks& disks = transfers_->disks();
    const auto commits = disks.commits().since(seen_);
    if (commits.empty()) return;
    evaluated(commits.size());
    int64_t clearing = 0;
    for (const auto& [branch, node] : disks.places().services) {
      clearing += disks.store(branch).rows().find(kClearing).value_or(0);
    }
    if (clearing == transfers_->on_its_way()) return;
    const Committed& last = commits.back();
    violate(event,
            fmt::format("by the books {} are on their way, and by the transfers {}", clearing,
                        transfers_->on_its_way()),
            {fact(last.moment, fmt::format("commits {}", last.transaction.key))},
            {.actual = fmt::format("{} on no account", clearing),
             .expected = fmt::format("{}: what has left one account and is not yet on the other",
                                     transfers_->on_its_way())});
  }

 private:
  TransfersPtr transfers_;
  size_t seen_ = 0;
};

class BalancesCurrent final : public Checker {
 public:
  explicit BalancesCurrent(TransfersPtr transfers)
      : Checker("BalancesCurrent"), transfers_(std::move(transfers)) {}
  EventKinds interests() const override { return Transfers::interests(); }
  void on_event(const TraceEvent& event) override {
    transfers_->follow(event);
    for (; next_ < transfers_->reads().size(); ++next_) {
      const BalancesRead& read = transfers_->reads()[next_];
      evaluated(read.balances.size());
      if (!read.wrong) continue;
      violate(event,
              fmt::format("a client reads {}={}, and at no moment meanwhile was that so",
                          read.wrong->account, read.wrong->amount),
              {fact(read.invoked, "asks for balances"), fact(read.returned, "is told")},
              {.actual = fmt::format("{}={}", read.wrong->account, read.wrong->amount),
               .expected = "what the account held at some moment of the read"});
    }
  }

 private:
  TransfersPtr transfers_;
  size_t next_ = 0;
};

class IsolationExcused final : public ExcusedChecker {
 public:
  IsolationExcused(std::unique_ptr<Checker> inner, TransfersPtr transfers)
      : ExcusedChecker(std::move(inner)), transfers_(std::move(transfers)) {}
  EventKinds interests() const override { return Transfers::interests(); }
  void on_event(const TraceEvent& event) override {
    transfers_->follow(event);
    ExcusedChecker::on_event(event);
  }

 private:
  std::optional<Excuse> excuse(const CheckResult& broken) override {
    const std::vector<BalancesRead>& reads = transfers_->reads();
    const auto read = std::find_if(reads.begin(), reads.end(), [&](const BalancesRead& one) {
      return one.returned.event == broken.event;
    });
    const bool all_current = std::none_of(
        reads.begin(), reads.end(), [](const BalancesRead& one) { return one.wrong.has_value(); });
    if (!all_current || read == reads.end() || !read->missed) return std::nullopt;
    const Journey& journey = transfers_->journeys()[*read->missed];
    Excuse excuse{.weakness = "SAGA-W1",
                  .because = fmt::format("{} had {} on its way", to_string(journey.saga),
                                         journey.what.amount),
                  .facts = {fact(journey.begun, fmt::format("{} leave {}", journey.what.amount,
                                                            journey.what.from))}};
    if (journey.over) excuse.facts.push_back(fact(*journey.over, "and come to an account"));
    return excuse;
  }

  TransfersPtr transfers_;
};

}  // namespace

std::unique_ptr<Checker> make_in_transit(TransfersPtr transfers) {
  return std::make_unique<InTransit>(std::move(transfers));
}
std::unique_ptr<Checker> make_balances_current(TransfersPtr transfers) {
  return std::make_unique<BalancesCurrent>(std::move(transfers));
}
std::unique_ptr<Checker> make_isolation_excused(std::unique_ptr<Checker> inner,
                                                TransfersPtr transfers) {
  return std::make_unique<IsolationExcused>(std::move(inner), std::move(transfers));
}

}  // namespace seedbed::saga
