// The checks from the cart that is checked out to its payment and its confirmation.
#include "protocols/parts/shop/order.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "protocols/journey/checks/invariants.h"
#include "protocols/parts/shop/checks/effects.h"
#include "sim/history/purchases.h"

namespace seedbed::journey {
namespace {

using LoggedSaga = std::pair<const saga::SagaId, saga::Course>;

// The sagas in the orchestrator's log whose customer has that name.
std::vector<const LoggedSaga*> sagas_of(const saga::ShopDisks& disks, const std::string& name) {
  std::vector<const LoggedSaga*> sagas = disks.courses().all();
  std::erase_if(sagas, [&](const LoggedSaga* one) {
    const std::optional<saga::Order> order = saga::order_from(one->second.input);
    return !order || order->customer != name;
  });
  return sagas;
}

// True if the sagas have ended without an operator's help. Otherwise the saga's checks judge them.
bool have_ended(const std::vector<const LoggedSaga*>& sagas) {
  return std::all_of(sagas.begin(), sagas.end(), [](const LoggedSaga* one) {
    return one->second.ended && !one->second.by_hand;
  });
}

int64_t durable_row(const saga::ShopDisks& disks, std::string_view service,
                    const std::string& row) {
  return disks.store(service).rows().find(row).value_or(0);
}

class OneReceipt final : public CustomerCheck {
 public:
  explicit OneReceipt(std::shared_ptr<Ledger> ledger)
      : CustomerCheck("OneReceipt", std::move(ledger)) {}

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    evaluated();
    if (customer.wrongly_empty) {
      report(fmt::format("{} got a receipt without articles", name), {*customer.wrongly_empty},
             {.actual = "the desktop had not read an empty cart",
              .expected = "the articles of the cart"});
    }
    for (const auto& [told, receipt] : customer.receipts) {
      const auto& [first_told, first] = customer.receipts.front();
      const auto is_its_cart = [&articles = receipt.articles](const auto& read) {
        return read.second == articles;
      };
      if (to_text(receipt) != to_text(first)) {
        report(fmt::format("{} got two different receipts", name), {first_told, told},
               {.actual = to_text(receipt), .expected = to_text(first)});
      } else if (std::none_of(customer.carts_read.begin(), customer.carts_read.end(),
                              is_its_cart)) {
        report(fmt::format("the receipt of {} lists a cart that was never checked out", name),
               {told}, {.actual = to_text(receipt), .expected = "the articles of the cart"});
      }
    }
  }
};

class PaidOnce final : public CustomerCheck {
 public:
  PaidOnce(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga)
      : CustomerCheck("PaidOnce", std::move(ledger)), saga_(std::move(saga)) {}

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    evaluated();
    const std::vector<const LoggedSaga*> sagas = sagas_of(*saga_, name);
    const int64_t paid = -durable_row(*saga_, saga::kProvider, "money/" + name);
    if (sagas.size() > 1) {
      std::vector<Fact> facts;
      facts.reserve(sagas.size());
      for (const LoggedSaga* one : sagas) {
        facts.push_back(saga::fact(one->second.begun, "began the saga " + to_string(one->first)));
      }
      return report(fmt::format("the one checkout of {} placed {} orders", name, sagas.size()),
                    std::move(facts),
                    {.actual = fmt::format("{} sagas, which charged {}", sagas.size(), paid),
                     .expected = "one saga"});
    }
    if (customer.receipts.empty() || !have_ended(sagas)) return;
    const auto& [told, receipt] = customer.receipts.front();
    if (sagas.empty() && receipt.outcome != kSoldOut) {
      return report(fmt::format("{} got a receipt, but the checkout placed no order", name), {told},
                    {.actual = "the outcome " + in_quotes(receipt.outcome),
                     .expected = "the outcome of a saga, or \"sold out\""});
    }
    const int64_t pieces = receipt.outcome == kShipped ? std::ssize(receipt.articles) : 0;
    const int64_t price = pieces * saga::kPricePerPiece;
    if (paid == price) return;
    report(fmt::format("{} did not pay what the receipt says", name), {told},
           {.actual = fmt::format("the provider has charged {}", paid),
            .expected = fmt::format("{}, for {} articles", price, pieces)});
  }

  saga::DisksPtr saga_;
};

class OneConfirmation final : public CustomerCheck {
 public:
  OneConfirmation(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga)
      : CustomerCheck("OneConfirmation", std::move(ledger)), saga_(std::move(saga)) {}

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    evaluated();
    const std::vector<const LoggedSaga*> sagas = sagas_of(*saga_, name);
    if (customer.receipts.empty() || !have_ended(sagas)) return;
    int64_t mails = 0;
    for (const LoggedSaga* one : sagas) {
      mails += durable_row(*saga_, saga::kNotification, "mails/" + to_string(one->first));
    }
    const auto& [told, receipt] = customer.receipts.front();
    const int64_t due = receipt.outcome == kShipped ? 1 : 0;
    if (mails == due) return;
    report(fmt::format("{} got the wrong number of confirmations", name), {told},
           {.actual = std::to_string(mails), .expected = std::to_string(due)});
  }

  saga::DisksPtr saga_;
};

class CheckoutEnds final : public CustomerCheck {
 public:
  CheckoutEnds(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga)
      : CustomerCheck("CheckoutEnds", std::move(ledger)), saga_(std::move(saga)) {}

 private:
  // For the desktop to learn the saga's outcome and to take the stock, without faults.
  static constexpr Duration kTimeToEnd = 1500ms;

  void judge(const std::string& name, const CustomerLedger& customer) override {
    evaluated();
    const std::vector<const LoggedSaga*> sagas = sagas_of(*saga_, name);
    if (customer.checkout_ended || sagas.empty() || !have_ended(sagas)) return;
    const saga::Moment& last = sagas.back()->second.last;
    const Duration allowed = kTimeToEnd + 20 * ledger().excess_delay();
    if (std::max(last.time, ledger().healed()) > ledger().ended() - allowed) return;
    conclude(CheckStatus::kLiveness, fmt::format("the checkout of {} never ended", name),
             {saga::fact(last, "ended the saga " + to_string(sagas.back()->first))}, last.event,
             {.actual = "no receipt was ready",
              .expected = "one soon after the saga had ended",
              .keys = {name}});
  }

  saga::DisksPtr saga_;
};

}  // namespace

std::unique_ptr<Checker> make_one_receipt(std::shared_ptr<Ledger> ledger) {
  return std::make_unique<OneReceipt>(std::move(ledger));
}

std::unique_ptr<Checker> make_paid_once(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga) {
  return std::make_unique<PaidOnce>(std::move(ledger), std::move(saga));
}

std::unique_ptr<Checker> make_one_confirmation(std::shared_ptr<Ledger> ledger,
                                               saga::DisksPtr saga) {
  return std::make_unique<OneConfirmation>(std::move(ledger), std::move(saga));
}

std::unique_ptr<Checker> make_checkout_ends(std::shared_ptr<Ledger> ledger, saga::DisksPtr saga) {
  return std::make_unique<CheckoutEnds>(std::move(ledger), std::move(saga));
}

}  // namespace seedbed::journey
