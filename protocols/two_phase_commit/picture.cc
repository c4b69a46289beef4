#include "protocols/two_phase_commit/picture.h"

#include <fmt/format.h>

#include "sim/world/shown_state.h"

namespace seedbed::two_phase_commit {
namespace {

std::string_view shown_vote(wire::Vote vote) {
  if (vote == wire::VOTE_READ) return "read-only";
  return vote == wire::VOTE_NO ? "no" : "yes";
}

}  // namespace

void show_transaction(Env& env, const TxnId& id, std::string_view fields) {
  if (!env.shows_state()) return;
  show_state(env, fmt::format(R"({{"transaction":"n{}.{}.{}",{}}})", number(id.coordinator),
                              id.incarnation, id.n, fields));
}

void show_outcome(Env& env, const TxnId& id, bool committed) {
  show_transaction(env, id, committed ? R"("outcome":"commit")" : R"("outcome":"abort")");
}

// A participant that has only read is not sent the decision.
void show_own_vote(Env& env, const TxnId& id, wire::Vote vote) {
  if (!env.shows_state()) return;
  const std::string_view outcome = vote == wire::VOTE_READ ? R"(,"outcome":"released")" : "";
  show_transaction(env, id, fmt::format(R"("vote":"{}"{})", shown_vote(vote), outcome));
}

void show_received_vote(Env& env, const TxnId& id, NodeId voter, wire::Vote vote) {
  if (!env.shows_state()) return;
  show_transaction(env, id,
                   fmt::format(R"("votes":{{"n{}":"{}"}})", number(voter), shown_vote(vote)));
}

}  // namespace seedbed::two_phase_commit
