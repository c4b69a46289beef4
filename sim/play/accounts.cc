#include "sim/play/accounts.h"

#include <algorithm>
#include <set>
#include <utility>

#include "sim/history/printable.h"
#include "sim/run/plan/requests.h"
#include "sim/run/simulation.h"

namespace seedbed::play {
namespace {

constexpr size_t kMaxAccounts = 8;

Json amount_json(std::optional<int64_t> amount) { return amount ? Json(*amount) : Json(); }

}  // namespace

Accounts::Accounts(const Reproducer& run) {
  const AccountView* const view = AccountView::find(run.scenario.protocol->name);
  if (view == nullptr || run.scenario.data.workload().kind() != "bank") return;
  const Setup setup = make_setup(run.scenario, &run.script);
  std::set<std::string> names;
  for (const RequestChoice& choice : request_choices(run.scenario, setup, {.seed = run.seed})) {
    if (choice.operation.function == kTransfer) names.insert(choice.operation.key);
  }
  if (names.size() > kMaxAccounts) return;
  for (const std::string& name : names) {
    std::vector<NodeId> servers = view->keepers_of(setup, name);
    if (!servers.empty()) accounts_.push_back({name, std::move(servers)});
  }
  if (!accounts_.empty()) reader_ = view->make_reader();
}

void Accounts::on_event(const TraceEvent& event) {
  if (!reader_) return;
  for (BalanceChange change : reader_(event)) {
    const bool is_of_all = change.account.empty();
    for (const Account& account : accounts_) {
      if (!contains(account.servers, event.node)) continue;
      if (is_of_all) change.account = account.name;
      if (change.account == account.name) changes_.push_back({event.index, event.node, change});
    }
  }
}

Json Accounts::listed() const {
  Json list = Json::array();
  for (const Account& account : accounts_) {
    Json servers = Json::array();
    for (const NodeId server : account.servers) servers.push_back(number(server));
    list.push_back({{"name", printable(account.name)},
                    {"servers", std::move(servers)},
                    {"opening", opening_balance(account.name)}});
  }
  return list;
}

Json Accounts::changes(EventIndex after, EventIndex last) const {
  Json list = Json::array();
  auto change = std::ranges::upper_bound(changes_, after, {}, &Change::event);
  for (; change != changes_.end() && change->event <= last; ++change) {
    list.push_back({{"event", number(change->event)},
                    {"server", number(change->server)},
                    {"account", printable(change->balance.account)},
                    {"balance", amount_json(change->balance.balance)},
                    {"prepared", amount_json(change->balance.prepared)}});
  }
  return list;
}

}  // namespace seedbed::play
