// The checks from an addition or removal to the cart that is checked out.
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "protocols/journey/checks/invariants.h"

namespace seedbed::journey {
namespace {

bool has_all(const Articles& whole, const Articles& part) {
  return std::includes(whole.begin(), whole.end(), part.begin(), part.end());
}

// The last read of the cart that `device` had completed before the event; null if there is none.
const Access* last_read(const CustomerLedger& customer, NodeId device, EventIndex before) {
  const Access* last = nullptr;
  for (const Access& access : customer.cart) {
    const bool is_read = access.kind == Access::Kind::kRead && access.succeeded;
    if (is_read && access.invoked.node == device && access.returned < before) last = &access;
  }
  return last;
}

bool is_removal(const std::string& entry) { return entry.starts_with('-'); }

std::string entry_in_words(const std::string& entry) {
  return is_removal(entry) ? "the removal of " + entry.substr(1) : entry;
}

bool was_asked(const CustomerLedger& customer, const std::string& entry, EventIndex before) {
  const auto asked = customer.asked.find(entry);
  return asked != customer.asked.end() && asked->second.event < before;
}

// True if a customer can tell from the `ordered` articles that the entry was lost.
bool is_visibly_lost(const CustomerLedger& customer, const std::string& entry, const Fact& checkout,
                     const Articles& ordered) {
  if (is_removal(entry)) return ordered.contains(entry.substr(1));
  return !ordered.contains(entry) &&
         !was_asked(customer, fmt::format("-{}", entry), checkout.event);
}

class LoggedIn final : public CustomerCheck {
 public:
  explicit LoggedIn(std::shared_ptr<Ledger> ledger)
      : CustomerCheck("LoggedIn", std::move(ledger)) {}

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    evaluated();
    if (customer.served_without_session) {
      report(fmt::format("a device served {} without a valid session", name),
             {*customer.served_without_session},
             {.actual = "no session was accepted during the operation",
              .expected = "a login, or an authorized request"});
    }
    // A needless login would lose a cart in the session, and SHOP-W2 would excuse that.
    std::map<NodeId, bool> was_denied;  // by device, in its previous operation
    for (const Access& access : customer.cart) {
      const bool needs_login = std::exchange(was_denied[access.invoked.node], access.denied);
      if (access.kind != Access::Kind::kLogin || needs_login) continue;
      report(fmt::format("a device gave up the session that holds the cart of {}", name),
             {access.invoked}, {.actual = "a new login", .expected = "one only after a denial"});
    }
  }
};

// The devices' own part: they store what they acknowledge, and neither drop nor invent an entry.
class AdditionsStored final : public CustomerCheck {
 public:
  explicit AdditionsStored(std::shared_ptr<Ledger> ledger)
      : CustomerCheck("AdditionsStored", std::move(ledger)) {}

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    for (const auto& change : customer.acknowledged) {
      evaluated();
      const auto stores_it = [&](const Access& access) {
        return access.succeeded && access.returned < change.second.event &&
               access.articles.contains(change.first);
      };
      if (std::any_of(customer.cart.begin(), customer.cart.end(), stores_it)) continue;
      report(fmt::format("a device acknowledged {} for {}, but the store had not confirmed it",
                         entry_in_words(change.first), name),
             {change.second},
             {.actual = "no successful write or read had " + entry_in_words(change.first),
              .expected = "one before the acknowledgement"});
    }
    for (const Access& write : customer.cart) {
      if (write.kind == Access::Kind::kWrite) judge_write(name, customer, write);
    }
    for (const auto& [when, articles] : customer.carts_read) {
      judge_checkout(name, customer, when, articles);
    }
  }

  void judge_write(const std::string& name, const CustomerLedger& customer, const Access& write) {
    evaluated();
    for (const std::string& entry : write.articles) {
      if (was_asked(customer, entry, write.invoked.event)) continue;
      report(fmt::format("a device stored an entry that {} had not asked for", name),
             {write.invoked},
             {.actual = entry_in_words(entry), .expected = "only the customer's own changes"});
    }
    if (ledger().uses().placement == wire::DATABASE) return;
    const Access* read = last_read(customer, write.invoked.node, write.invoked.event);
    if (read == nullptr) return report_use(name, write.invoked, write.articles, "a read first");
    if (has_all(write.articles, read->articles) &&
        write.articles.size() == read->articles.size() + 1) {
      return;
    }
    report_use(name, write.invoked, write.articles,
               fmt::format("{{{}}} and 1 more", to_text(read->articles)));
  }

  void judge_checkout(const std::string& name, const CustomerLedger& customer, const Fact& checkout,
                      const Articles& ordered) {
    evaluated();
    const Access* read = last_read(customer, checkout.node, checkout.event);
    if (read == nullptr) return report_use(name, checkout, ordered, "a read first");
    Articles due = read->articles;
    for (const std::string& entry : read->articles) {
      if (!is_removal(entry)) continue;
      due.erase(entry);
      due.erase(entry.substr(1));
    }
    if (ordered != due) report_use(name, checkout, ordered, fmt::format("{{{}}}", to_text(due)));
  }

  void report_use(const std::string& name, const Fact& use, const Articles& used,
                  std::string expected) {
    report(fmt::format("a device used a cart of {} that does not follow from its last read", name),
           {use},
           {.actual = fmt::format("{{{}}}", to_text(used)), .expected = std::move(expected)});
  }
};

class CartComplete final : public CustomerCheck {
 public:
  CartComplete(std::shared_ptr<Ledger> ledger, CartStaleness staleness)
      : CustomerCheck("CartComplete", std::move(ledger)), staleness_(staleness) {}

  EventKinds interests() const override {
    const bool is_on_dynamo = ledger().uses().placement == wire::DATABASE;
    return is_on_dynamo ? Ledger::interests().with(EventKind::kSend) : Ledger::interests();
  }

 private:
  void judge(const std::string& name, const CustomerLedger& customer) override {
    for (const auto& [checkout, articles] : customer.carts_read) {
      evaluated();
      const Access* read = last_read(customer, checkout.node, checkout.event);
      if (read == nullptr) continue;  // AdditionsStored reports it
      for (const auto& [entry, acknowledged] : customer.acknowledged) {
        if (acknowledged.event > read->invoked.event) continue;
        if (!is_visibly_lost(customer, entry, checkout, articles)) continue;
        report(fmt::format("the cart that {} checked out lacks {}", name, entry_in_words(entry)),
               {acknowledged, checkout},
               {.actual = fmt::format("{{{}}}", to_text(articles)),
                .expected = is_removal(entry)
                                ? fmt::format("a cart without {}, which was removed before",
                                              entry.substr(1))
                                : fmt::format("a cart with {}, which was added before", entry)},
               weakness_behind(customer, entry, *read));
      }
    }
  }

  // The weakness of the placement that explains why `read` lacks the entry; empty if none does.
  std::string_view weakness_behind(const CustomerLedger& customer, const std::string& entry,
                                   const Access& read) const {
    const Access* first = nullptr;  // the first confirmed write with the entry, or else such a read
    const Access* own = nullptr;    // the reading device's last operation that had it
    for (const Access& access : customer.cart) {
      if (!access.succeeded || access.returned > read.invoked.event) continue;
      if (!access.articles.contains(entry)) continue;
      if (first == nullptr ||
          (first->kind == Access::Kind::kRead && access.kind == Access::Kind::kWrite)) {
        first = &access;
      }
      if (access.invoked.node == read.invoked.node) own = &access;
    }
    if (first == nullptr || read.articles.contains(entry)) return "";
    const Uses& uses = ledger().uses();
    if (uses.cart_is_in_session()) {
      if (own == nullptr) return kOtherDevice;
      return logged_in_between(customer, *own, read) ? kSessionLost : "";
    }
    if (uses.placement == wire::DATABASE) {
      return quorums_may_miss(customer, *first, read) ? kStaleCart : "";
    }
    if (uses.placement != wire::CACHE) return "";
    if (was_overwritten(customer, entry, read)) return kLostUpdate;
    // A client of the cache reads its own writes, and its reads are monotonic, until it crashes.
    if (own != nullptr && !ledger().crashed_between(*own, read)) return "";
    return read.invoked.time - first->returned_at <= staleness_.of_cache ? kStaleCart : "";
  }

  static bool logged_in_between(const CustomerLedger& customer, const Access& stored,
                                const Access& read) {
    return std::any_of(customer.cart.begin(), customer.cart.end(), [&](const Access& access) {
      return access.kind == Access::Kind::kLogin && access.invoked.node == read.invoked.node &&
             access.invoked.event > stored.invoked.event &&
             access.invoked.event < read.invoked.event;
    });
  }

  // False if some server must have been in both quorums, and has kept the cart in between.
  bool quorums_may_miss(const CustomerLedger& customer, const Access& write,
                        const Access& read) const {
    if (staleness_.convergence && read.invoked.time - *staleness_.convergence >= ledger().healed())
      return false;
    if (!staleness_.sees_replicas || write.used_fallback || read.used_fallback) return true;
    std::set<NodeId> replicas = write.replicas;
    replicas.insert(read.replicas.begin(), read.replicas.end());
    return replicas.size() >= write.quorum + read.quorum ||
           std::any_of(customer.handoffs.begin(), customer.handoffs.end(), [&](EventIndex handoff) {
             return handoff > write.invoked.event && handoff < read.returned;
           });
  }

  // True if `read` returned a write that may have taken effect after the first one with the entry.
  static bool was_overwritten(const CustomerLedger& customer, const std::string& entry,
                              const Access& read) {
    const auto& cart = customer.cart;
    const auto first = std::find_if(cart.begin(), cart.end(), [&](const Access& access) {
      return access.articles.contains(entry);
    });
    return std::any_of(cart.begin(), cart.end(), [&](const Access& write) {
      return write.kind == Access::Kind::kWrite && write.may_have_effect &&
             write.articles == read.articles && write.invoked.event < read.returned &&
             (write.returned == kNoEvent || write.returned > first->invoked.event);
    });
  }

  CartStaleness staleness_;
};

class ArticleProbes final : public EventSink {
 public:
  ArticleProbes(std::shared_ptr<Ledger> ledger, std::function<void(std::string_view)> reached)
      : ledger_(std::move(ledger)), reached_(std::move(reached)) {}

  EventKinds interests() const override { return Ledger::interests(); }
  void on_event(const TraceEvent& event) override {
    if (event.kind == EventKind::kReturn && event.name == kAdd) {
      const bool is_ok = outcome_from(event.value) == Outcome::kOk;
      reached_(is_ok ? "journey.addition_acknowledged" : "journey.addition_unanswered");
    }
    if (event.kind != EventKind::kEnd) return ledger_->follow(event);
    for (const auto& [name, customer] : ledger_->customers()) {
      if (customer.carts_read.empty()) continue;
      const bool is_early = customer.carts_read.front().first.time < ledger_->healed();
      reached_(is_early ? "journey.early_checkout" : "journey.late_checkout");
      const auto& [checkout, articles] = customer.carts_read.back();
      for (const auto& [entry, acknowledged] : customer.acknowledged) {
        if (acknowledged.event > checkout.event || is_removal(entry)) continue;
        const bool is_lost = is_visibly_lost(customer, entry, checkout, articles);
        reached_(articles.contains(entry) ? "journey.article_ordered"
                 : is_lost                ? "journey.article_lost"
                                          : "journey.article_removed");
      }
    }
  }

 private:
  std::shared_ptr<Ledger> ledger_;
  std::function<void(std::string_view)> reached_;
};

}  // namespace

void CustomerCheck::report(std::string message, std::vector<Fact> facts, Contrast contrast,
                           std::string_view weakness) {
  std::sort(facts.begin(), facts.end(),
            [](const Fact& a, const Fact& b) { return a.event < b.event; });
  contrast.keys.insert(contrast.keys.end(), {judged_, cart_key(judged_)});
  const EventIndex at = facts.back().event;
  if (weakness.empty()) {
    conclude(CheckStatus::kViolation, std::move(message), std::move(facts), at,
             std::move(contrast));
  } else {
    excuse_by(std::string(weakness), CheckStatus::kViolation, std::move(message), std::move(facts),
              at, std::move(contrast));
  }
}

std::unique_ptr<Checker> make_logged_in(std::shared_ptr<Ledger> ledger) {
  return std::make_unique<LoggedIn>(std::move(ledger));
}

std::unique_ptr<Checker> make_additions_stored(std::shared_ptr<Ledger> ledger) {
  return std::make_unique<AdditionsStored>(std::move(ledger));
}

std::unique_ptr<Checker> make_cart_complete(std::shared_ptr<Ledger> ledger,
                                            CartStaleness staleness) {
  return std::make_unique<CartComplete>(std::move(ledger), staleness);
}

std::unique_ptr<EventSink> make_article_probes(std::shared_ptr<Ledger> ledger,
                                               std::function<void(std::string_view)> reached) {
  return std::make_unique<ArticleProbes>(std::move(ledger), std::move(reached));
}

}  // namespace seedbed::journey
