// The end-to-end checks of the journey. The components' own checks judge what each one answers.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "protocols/journey/checks/ledger.h"
#include "protocols/parts/shop/checks/disks.h"
#include "sim/check/used_components.h"

namespace seedbed::journey {

inline constexpr std::string_view kOtherDevice = "SHOP-W1";
inline constexpr std::string_view kSessionLost = "SHOP-W2";
inline constexpr std::string_view kLostUpdate = "SHOP-W3";
inline constexpr std::string_view kStaleCart = "SHOP-W4";

// Follows the ledger during the run, and judges each customer at its end.
class CustomerCheck : public Checker, public UsedComponentObserver {
 public:
  CustomerCheck(std::string name, std::shared_ptr<Ledger> ledger)
      : Checker(std::move(name)), ledger_(std::move(ledger)) {}

  EventKinds interests() const override { return Ledger::interests(); }
  bool needs(Topic topic) const override { return Ledger::needs(topic); }
  void on_event(const TraceEvent& event) override { ledger_->follow(event); }
  void on_used_operation(size_t used, const TraceEvent& event) override {
    ledger_->follow_used(used, event);
  }
  void finish() override {
    for (const auto& [name, customer] : ledger_->customers()) {
      judged_ = name;
      judge(name, customer);
    }
  }

 protected:
  virtual void judge(const std::string& name, const CustomerLedger& customer) = 0;

  const Ledger& ledger() const { return *ledger_; }
  // Reports a violation, or the documented weakness of that id.
  void report(std::string message, std::vector<Fact> facts, Contrast contrast,
              std::string_view weakness = {});

 private:
  std::shared_ptr<Ledger> ledger_;
  std::string judged_;  // the customer that report() is about
};

// When the cart's store may return a stale cart.
struct CartStaleness {
  // The time after the faults from which the database may not. There is none if its timeouts expire
  // without faults, because it then never stops using fallbacks.
  std::optional<Duration> convergence;
  Duration of_cache{};         // how long a cache may return a replaced cart
  bool sees_replicas = false;  // the ledger gets the database's messages
};

// cart.cc
std::unique_ptr<Checker> make_logged_in(std::shared_ptr<Ledger> ledger);
std::unique_ptr<Checker> make_additions_stored(std::shared_ptr<Ledger> ledger);
std::unique_ptr<Checker> make_cart_complete(std::shared_ptr<Ledger> ledger,
                                            CartStaleness staleness);
// Reaches probes that count the additions by what became of them.
std::unique_ptr<EventSink> make_article_probes(std::shared_ptr<Ledger> ledger,
                                               std::function<void(std::string_view)> reached);

// order.cc. `saga` is the view that the saga's own checks keep up to date.
std::unique_ptr<Checker> make_one_receipt(std::shared_ptr<Ledger> ledger);
std::unique_ptr<Checker> make_paid_once(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga);
std::unique_ptr<Checker> make_one_confirmation(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga);
std::unique_ptr<Checker> make_checkout_ends(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga);

// stock.cc. `stock` is the number of units of each good.
std::unique_ptr<Checker> make_stock_taken(std::shared_ptr<Ledger> ledger, bool is_limited);
std::unique_ptr<Checker> make_never_oversold(std::shared_ptr<Ledger> ledger, size_t stock);

}  // namespace seedbed::journey
