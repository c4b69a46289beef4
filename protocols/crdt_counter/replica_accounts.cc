// The part of a replica that changes several counters as one, and reads them so. What it counts for
// one request is in `own_` at once, and so is on the disk, in what it answers and in what it
// gossips either whole or not at all. Whoever merges that does not take it apart: entries grow in
// the order in which the replica made them (delta.h), and a merge has the later one of two states.
#include <algorithm>

#include "protocols/crdt_counter/replica.h"

namespace seedbed::crdt_counter {

void Replica::serve_accounts() {
  env_.serve<Move>(
      [this](NodeId from, const Move::Request& request) { return move(from, request); });
  env_.serve<ReadAll>([this](NodeId, const ReadAll::Request& request) -> Result<ReadAll::Response> {
    ReadAll::Response response;
    if (options_.merged_reads && !merge_all_peers()) return response;
    for (const std::string& key : request.keys()) response.add_values(value_of(key));
    return response;
  });
  env_.serve<Pull>([this](NodeId from, const Pull::Request&) -> Result<Pull::Response> {
    Pull::Response response;
    gossip_for(from, response.mutable_news());
    return response;
  });
  if (!escrow_) return;
  env_.serve<Lend>(
      [this](NodeId from, const Lend::Request& request) { return lend(from, request); });
}

// An acknowledged update is visible on the replica that made it, so the merge has all of them.
bool Replica::merge_all_peers() {
  constexpr Duration kPullTimeout = 200ms;
  for (const NodeId peer : others()) {
    const auto response = env_.call_adaptive<Pull>(peer, Pull::Request(), {.least = kPullTimeout});
    const bool is_merged = response && take_in(peer, response->news());
    if (!is_merged && options_.rules.read_needs_all_peers()) return false;
  }
  env_.reached("crdt_counter.merged_read");
  return true;
}

// Also a refusal must last: a copy of the request may come when there is enough.
Result<Move::Response> Replica::move(NodeId client, const Move::Request& request) {
  if (escrow_) borrow(request);
  const auto answer = once(client, request.operation(), [&] { return count(client, request); });
  if (!answer) return Error::kTimeout;
  Move::Response response;
  response.set_answer(*answer);
  response.set_operation(request.operation());
  return response;
}

Counters Replica::view_of(const Accounts& accounts) const {
  Counters view;
  for (const std::string& account : accounts) view[account] = known(account);
  return view;
}

Answer Replica::judge(const Move::Request& request, const Counters& view) const {
  const int64_t asked = taken_by(request);
  if (holds(view, request.opening()) < asked) return TOO_LITTLE;
  const bool may = !escrow_ || escrow_->right(env_.self(), view, request.opening()) >= asked;
  return may ? COUNTED : OUT_OF_REACH;
}

Answer Replica::count(NodeId client, const Move::Request& request) {
  const Counters view = view_of(accounts_in(request.cover()));
  const Answer answer = judge(request, view);
  Judged judged;
  judged.set_client(number(client));
  *judged.mutable_request() = request;
  store(view, judged.mutable_view());
  judged.set_answer(answer);
  env_.probe(judged);
  if (answer != COUNTED) return answer;
  const int at_once = options_.rules.counted_at_once(request.changes_size());
  for (int i = 0; i < at_once; ++i) count(request.changes(i));
  for (int i = at_once; i < request.changes_size(); ++i) {
    env_.spawn("rest", [this, change = request.changes(i)] {
      make_visible();
      count(change);
      change_own();
    });
  }
  return COUNTED;
}

void Replica::count(const Change& change) {
  PNCounter& counter = own(change.key());
  const auto size = static_cast<uint64_t>(std::abs(change.amount()));
  if (change.amount() > 0) {
    counter.increment(env_.self(), size);
  } else {
    counter.decrement(env_.self(), size);
  }
}

PNCounter Replica::known(const std::string& key) const {
  PNCounter counter;
  if (const PNCounter* seen = visible_.find(key)) counter = *seen;
  const auto mine = own_.counters.find(key);
  const bool counts = options_.rules.considers_unsaved();
  if (counts && mine != own_.counters.end()) counter.merge(mine->second);
  return counter;
}

}  // namespace seedbed::crdt_counter
