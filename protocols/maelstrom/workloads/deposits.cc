// Each client has an account: deposit {seq, amount}; read -> {balance}. A client that gets no reply
// sends its deposit again, with the same `seq`; a later deposit has a greater one.
#include <fmt/format.h>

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

// The running total of each client's deposits, ordered by the event `moment`. A repeated `seq`
// counts once.
class Ledgers {
 public:
  struct Sum {
    int64_t amount = 0;
    const Fact* last = nullptr;
  };

  Ledgers(const std::vector<const Call*>& deposits, Fact Call::*moment) {
    std::map<EventIndex, const Call*> in_order;
    for (const Call* deposit : deposits) in_order[(deposit->*moment).event] = deposit;
    std::set<std::pair<NodeId, Json>> counted;
    for (const auto& [event, deposit] : in_order) {
      int64_t amount = before(deposit->client, event).amount;
      if (counted.emplace(deposit->client, deposit->request["seq"]).second)
        amount += deposit->request["amount"].get<int64_t>();
      sums_[deposit->client][event] = {amount, &(deposit->*moment)};
    }
  }

  Sum before(NodeId client, EventIndex event) {
    const auto later = sums_[client].lower_bound(event);
    return later == sums_[client].begin() ? Sum() : std::prev(later)->second;
  }

 private:
  std::map<NodeId, std::map<EventIndex, Sum>> sums_;
};

Judge::Breach wrong_balance(const Observed& run, const Call& read, const Ledgers::Sum& sum,
                            std::string_view which) {
  std::vector<Fact> facts{read.answered};
  if (sum.last != nullptr) facts.push_back(*sum.last);
  return {fmt::format("{} says that {} has {}, but its {} add up to {}", read.server,
                      run.directory().name(read.client), excerpt(read.reply["balance"]), which,
                      sum.amount),
          facts, "each deposit counts exactly once, however often it arrives"};
}

void at_most_once(const Observed& run, Judge& judge) {
  Ledgers arrived(run.calls("deposit"), &Call::arrived);
  for (const Call* read : run.acknowledged("read")) {
    judge.evaluated();
    const Ledgers::Sum most = arrived.before(read->client, read->answered.event);
    if (read->reply["balance"] > most.amount)
      return judge.find(wrong_balance(run, *read, most, "deposits"));
  }
}

void at_least_once(const Observed& run, Judge& judge) {
  // An acknowledgement that the client did not receive in time promises nothing.
  std::vector<const Call*> heard = run.acknowledged("deposit");
  std::erase_if(heard, [](const Call* deposit) { return !deposit->heard; });
  Ledgers acknowledged(heard, &Call::answered);
  for (const Call* read : run.acknowledged("read")) {
    judge.evaluated();
    const Ledgers::Sum least = acknowledged.before(read->client, read->arrived.event);
    if (read->reply["balance"] < least.amount)
      return judge.find(wrong_balance(run, *read, least, "acknowledged deposits"));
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
