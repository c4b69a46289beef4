#include <fmt/format.h>

#include <map>
#include <utility>

#include "protocols/parts/ranges/checks/invariants.h"
#include "protocols/parts/ranges/words.h"
#include "sim/check/facts.h"

namespace seedbed::ranges {
namespace {

class DisjointLeases final : public LedgerCheck {
 public:
  explicit DisjointLeases(LedgerPtr ledger) : LedgerCheck("DisjointLeases", std::move(ledger)) {}

  void on_serve(const TraceEvent& event, RangeId range, mvcc::Timestamp timestamp) override {
    evaluated();
    const Lease& lease = ledger().lease(range);
    const Served served{.timestamp = timestamp, .fact = fact(event, "")};
    if (lease.holder != event.node || lease.is_released || timestamp >= lease.expiration) {
      const Fact leased = ledger().lease_fact(range);
      const Fact serves = describe(range, served);
      return violate(event,
                     fmt::format("{}, but the latest lease is {}", serves.text, in_words(lease)),
                     in_order({leased, serves}), contrast_of(serves, "a refusal", leased));
    }
    if (timestamp > highest_[range].timestamp) highest_[range] = served;
  }

  void on_lease(const TraceEvent& event, RangeId range, const Lease& next) override {
    evaluated();
    const bool is_new = next.sequence != ledger().lease(range).sequence;
    const Served& highest = highest_[range];
    if (highest.timestamp < (is_new ? next.start : next.expiration)) return;
    const Fact serves = describe(range, highest);
    const Fact leased =
        fact(event, fmt::format("{} commits {}", component_of(range), in_words(next)));
    violate(
        event, fmt::format("{}, and then {}", serves.text, leased.text), in_order({serves, leased}),
        contrast_of(leased, "a boundary between the leases above " + in_words(highest.timestamp),
                    serves));
  }

 private:
  struct Served {
    mvcc::Timestamp timestamp;
    Fact fact;  // without text
  };

  static Fact describe(RangeId range, Served served) {
    served.fact.text = fmt::format("n{} serves {} as its leaseholder", number(served.fact.node),
                                   component_of(range));
    if (served.timestamp != mvcc::Timestamp()) {
      served.fact.text += " for timestamp " + in_words(served.timestamp);
    }
    return served.fact;
  }

  std::map<RangeId, Served> highest_;
};

}  // namespace

std::unique_ptr<Checker> make_disjoint_leases(LedgerPtr ledger) {
  return std::make_unique<DisjointLeases>(std::move(ledger));
}

}  // namespace seedbed::ranges
