// Accounts: the few accounts that the stage draws on their servers, and their balances in one run.
//
//   Accounts accounts(reproducer);
//   accounts.on_event(event);  // for each event
#pragma once

#include <string>
#include <vector>

#include "sim/explore/reproducer/reproducer.h"
#include "sim/play/host.h"
#include "sim/run/account_view.h"

namespace seedbed::play {

class Accounts {
 public:
  // They are those between which the workload `bank` transfers money. There are none if the system
  // has no AccountView, or if they are too many to draw.
  explicit Accounts(const Reproducer& run);

  void on_event(const TraceEvent& event);

  // The `Account`s of web/src/play/requests.ts.
  Json listed() const;
  // The `BalanceChange`s of the events after `after`, up to `last`.
  Json changes(EventIndex after, EventIndex last) const;

 private:
  struct Account {
    std::string name;
    std::vector<NodeId> servers;
  };
  struct Change {
    EventIndex event{};
    NodeId server{};
    BalanceChange balance;
  };

  std::vector<Account> accounts_;
  BalanceReader reader_;  // empty without accounts
  std::vector<Change> changes_;
};

}  // namespace seedbed::play
