// AccountView: where a system keeps the accounts of the workload `bank`, and what they hold, for
// the stage of `play`. It only reads events, so it changes no event and no hash of a run.
//
//   const AccountView kAccounts("calvin", keepers_of, make_balance_reader);
//
// Define views as constants at namespace scope, so that their list is complete before main().
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "sim/core/event.h"
#include "sim/run/protocol.h"

namespace seedbed {

// What an account holds on the server of an event, from that event on.
struct BalanceChange {
  std::string account;                   // empty: all accounts of the server
  std::optional<int64_t> balance = {};   // nullopt: the events do not tell
  std::optional<int64_t> prepared = {};  // its balance if an undecided transaction commits
};

// Gets all events of one run, in their order.
using BalanceReader = std::function<std::vector<BalanceChange>(const TraceEvent& event)>;

class AccountView {
 public:
  // Returns the servers that keep the account, or none if this setup's balances cannot be read.
  using Keepers = std::vector<NodeId> (*)(const Setup& setup, std::string_view account);
  using MakeReader = BalanceReader (*)();

  // `protocol` is a literal: the name of a ProtocolSpec.
  AccountView(const char* protocol, Keepers keepers, MakeReader make) noexcept
      : protocol_(protocol), keepers_(keepers), make_(make), next_(head()) {
    head() = this;
  }
  AccountView(const AccountView&) = delete;
  AccountView& operator=(const AccountView&) = delete;

  // Null if that protocol has none.
  static const AccountView* find(std::string_view protocol) {
    const AccountView* view = head();
    while (view != nullptr && view->protocol_ != protocol) view = view->next_;
    return view;
  }

  std::vector<NodeId> keepers_of(const Setup& setup, std::string_view account) const {
    return keepers_(setup, account);
  }
  BalanceReader make_reader() const { return make_(); }

 private:
  static const AccountView*& head() {
    static const AccountView* latest = nullptr;
    return latest;
  }

  std::string_view protocol_;
  Keepers keepers_;
  MakeReader make_;
  const AccountView* next_;
};

}  // namespace seedbed
