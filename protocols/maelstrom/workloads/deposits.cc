// Each client has an account: deposit {seq, amount}; read -> {balance}. A client that gets no reply
// sends its deposit again, with the same `seq`; a later deposit has a greater one.
#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "protocols/maelstrom/workloads/kind.h"

namespace seedbed::maelstrom {
namespace {

Operation draw_deposit(Draw& draw) {
  if (draw.reads()) return Operation::read("");
  const std::string amount =
      std::to_string(draw.amount(static_cast<int64_t>(10 * (draw.below(3) + 1))));
  return {.function = "deposit", .key = std::to_string(draw.number), .argument = amount};
}

Response ask_account(Session& session, const Operation& operation) {
  if (operation.function != "deposit") return Response::number_is(session.call("read")["balance"]);
  session.call("deposit",
               {{"seq", std::stoll(operation.key)}, {"amount", std::stoll(operation.argument)}});
  return Response::done();
}

using Calls = std::vector<const Call*>;

int64_t amount_of(const Call& deposit) { return deposit.request["amount"].get<int64_t>(); }
int64_t balance_in(const Call& read) { return read.reply["balance"].get<int64_t>(); }

// The deposits of each client, ordered by the event `moment`.
class Ledgers {
 public:
  struct Sum {
    int64_t amount = 0;  // a repeated `seq` counts once
    const Call* last = nullptr;
    bool is_repeated = false;  // the `seq` of `last`
  };

  Ledgers(const Calls& deposits, Fact Call::*moment) {
    std::map<EventIndex, const Call*> in_order;
    for (const Call* deposit : deposits) in_order[(deposit->*moment).event] = deposit;
    std::set<std::pair<NodeId, Json>> counted;
    for (const auto& [event, deposit] : in_order) {
      const bool is_new = counted.emplace(deposit->client, deposit->request["seq"]).second;
      const int64_t amount = before(deposit->client, event) + (is_new ? amount_of(*deposit) : 0);
      sums_[deposit->client][event] = {amount, deposit, !is_new};
    }
  }

  int64_t before(NodeId client, EventIndex event) {
    const auto later = sums_[client].lower_bound(event);
    return later == sums_[client].begin() ? 0 : std::prev(later)->second.amount;
  }

  // The repeated or else the first deposits of `client` before `event`, the latest first.
  Calls latest(NodeId client, EventIndex event, bool are_repeated) {
    Calls calls;
    for (const auto& [moment, sum] : sums_[client]) {
      if (moment < event && sum.is_repeated == are_repeated) calls.push_back(sum.last);
    }
    std::ranges::reverse(calls);
    return calls;
  }

 private:
  std::map<NodeId, std::map<EventIndex, Sum>> sums_;
};

// The fewest and latest `suspects` whose amounts add up to `difference`; none if there are no such.
Calls adding_up_to(const Calls& suspects, int64_t difference) {
  constexpr size_t kMaxSuspects = 200;
  std::map<int64_t, Calls> sums{{0, {}}};
  for (size_t i = 0; i < std::min(suspects.size(), kMaxSuspects); ++i) {
    for (auto [earlier, calls] : std::map(sums)) {
      const int64_t sum = earlier + amount_of(*suspects[i]);
      calls.push_back(suspects[i]);
      if (sum == difference) return calls;
      if (sum < difference) sums.try_emplace(sum, std::move(calls));
    }
  }
  return {};
}

std::string name_of(const Call& deposit) { return "seq=" + excerpt(deposit.request["seq"]); }

// "seq=4", or "3 deposits, such as seq=4". A report follows only the deposit that is named.
std::string example_of(const Calls& deposits) {
  const std::string name = name_of(*deposits.front());
  return deposits.size() == 1 ? name
                              : fmt::format("{} deposits, such as {}", deposits.size(), name);
}

Judge::Breach wrong_balance(const Observed& run, const Call& read, int64_t due,
                            std::string_view which) {
  return {
      fmt::format("{} says that {} has {}, but its {} add up to {}", read.server,
                  run.directory().name(read.client), excerpt(read.reply["balance"]), which, due),
      {read.answered},
      fmt::format("{}, since each deposit counts exactly once, however often it arrives", due)};
}

// The deposits that no earlier read of the client has shown to be counted rightly.
Calls since_previous_read(Calls deposits, const Call& read, const Observed& run) {
  EventIndex previous = kNoEvent;
  for (const Call* other : run.acknowledged("read")) {
    if (other->client == read.client && other->precedes(read)) previous = other->arrived.event;
  }
  std::erase_if(deposits,
                [&](const Call* one) { return one->ok() && one->answered.event < previous; });
  return deposits;
}

Judge::Breach counted_twice(const Observed& run, const Call& read, int64_t due) {
  Calls deposits = run.calls("deposit");
  std::deque<Call> duplicates;  // by the network, which are no calls of their own
  for (const Call* deposit : run.calls("deposit")) {
    for (const Fact& copy : deposit->copies) {
      Call& duplicate = duplicates.emplace_back(*deposit);
      duplicate.arrived = duplicate.answered = copy;
      deposits.push_back(&duplicate);
    }
  }
  Ledgers arrived(deposits, &Call::arrived);
  Judge::Breach breach = wrong_balance(run, read, due, "deposits");
  Calls copies =
      since_previous_read(arrived.latest(read.client, read.answered.event, true), read, run);
  // A prompt copy is seldom the mistake, so one that follows a later deposit comes first.
  const auto is_late = [&](const Call* copy) {
    const Calls firsts = arrived.latest(read.client, copy->arrived.event, false);
    return firsts.front()->request["seq"] != copy->request["seq"];
  };
  std::stable_partition(copies.begin(), copies.end(), is_late);
  copies = adding_up_to(copies, balance_in(read) - due);
  if (copies.empty()) return breach;
  breach.message +=
      fmt::format(". The difference equals {}, which arrived again", example_of(copies));
  const Call& copy = *copies.front();
  for (const Call* first : arrived.latest(read.client, copy.arrived.event, false)) {
    if (first->request["seq"] != copy.request["seq"]) continue;
    breach.facts.push_back(first->arrived);
    breach.facts.back().text = "gets the deposit " + name_of(*first);
  }
  breach.facts.push_back(copy.arrived);
  breach.facts.back().text = fmt::format("gets the deposit {} again", name_of(copy));
  return breach;
}

void at_most_once(const Observed& run, Judge& judge) {
  Ledgers arrived(run.calls("deposit"), &Call::arrived);
  for (const Call* read : run.acknowledged("read")) {
    judge.evaluated();
    const int64_t most = arrived.before(read->client, read->answered.event);
    if (read->reply["balance"] > most) return judge.find(counted_twice(run, *read, most));
  }
}

void at_least_once(const Observed& run, Judge& judge) {
  // An acknowledgement that the client did not receive in time promises nothing.
  Calls heard = run.acknowledged("deposit");
  std::erase_if(heard, [](const Call* deposit) { return !deposit->heard; });
  Ledgers acknowledged(heard, &Call::answered);
  for (const Call* read : run.acknowledged("read")) {
    judge.evaluated();
    const int64_t least = acknowledged.before(read->client, read->arrived.event);
    if (read->reply["balance"] >= least) continue;
    Judge::Breach breach = wrong_balance(run, *read, least, "acknowledged deposits");
    const Calls lost = adding_up_to(acknowledged.latest(read->client, read->arrived.event, false),
                                    least - balance_in(*read));
    if (!lost.empty()) {
      breach.message += ". The difference equals " + example_of(lost);
      breach.facts.push_back(lost.front()->answered);
      breach.facts.back().text = "acknowledges the deposit " + name_of(*lost.front());
    }
    return judge.find(std::move(breach));
  }
}

}  // namespace

Kind deposits_kind() {
  return {.name = "deposits",
          .meaning = "deposits that are retried, and count once",
          .replies = {{"deposit", "{}"}, {"read", R"({"balance": 0})"}},
          .draw = draw_deposit,
          .ask = ask_account,
          .checks = {check("AtMostOnce", "no deposit counts twice", at_most_once),
                     check("AtLeastOnce", "every acknowledged deposit counts", at_least_once)},
          .ends_with_reads = true,
          .retries = true};
}

}  // namespace seedbed::maelstrom
