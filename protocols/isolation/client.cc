#include "protocols/isolation/client.h"

#include <algorithm>
#include <utility>

#include "protocols/parts/calls/retries.h"

namespace seedbed::isolation {
namespace {

constexpr Site kPause("isolation.client.pause", ChoiceClass::kAmbient);
constexpr calls::Policy kRetryPolicy{
    .attempt_timeout = 120ms, .pause = 1ns, .jitter = 40ms, .site = &kPause};

bool same(const wire::TxnId& one, const wire::TxnId& other) {
  return one.life() == other.life() && one.n() == other.n();
}

struct Connection {
  NodeId server{};
  NodeTime deadline{};
};

// Whether that answers what was asked, and not something else. An abort has no more to say.
bool answers(const wire::Begin::Request&, const wire::Begin::Response& answer) {
  return answer.has_id();
}
bool answers(const wire::Read::Request& asked, const wire::Read::Response& answer) {
  if (answer.outcome() != wire::OUTCOME_GOES_ON) return true;
  return same(asked.id(), answer.id()) && answer.found_size() == asked.keys_size() &&
         std::equal(asked.keys().begin(), asked.keys().end(), answer.keys().begin(),
                    answer.keys().end());
}
bool answers(const wire::Commit::Request& asked, const wire::Commit::Response& answer) {
  return same(asked.id(), answer.id());
}

// Blocks until there is an answer, or until the deadline.
template <class Rpc>
Result<typename Rpc::Response> ask(Env& env, const Connection& connection,
                                   const typename Rpc::Request& request) {
  return calls::retry(env, kRetryPolicy, connection.deadline, [&](Duration) {
    const AdaptiveTimeout timeout{.least = kRetryPolicy.attempt_timeout,
                                  .most = connection.deadline - env.now()};
    auto answer = env.call_adaptive<Rpc>(connection.server, request, timeout);
    return answer && !answers(request, *answer) ? Error::kTimeout : std::move(answer);
  });
}

// All transactions of an attempt have its deadline, and so are of the same age: the oldest one of
// all clients always gets its locks.
Result<wire::TxnId> begin_transaction(Env& env, const Connection& connection) {
  wire::Begin::Request request;
  request.set_since(connection.deadline.time_since_epoch().count());
  const auto answer = ask<wire::Begin>(env, connection, request);
  if (!answer) return answer.error();
  return answer->id();
}

class RemoteTransaction final : public Transaction {
 public:
  RemoteTransaction(Env& env, Connection connection, wire::TxnId id, Rules rules)
      : env_(env), connection_(connection), id_(std::move(id)), rules_(rules) {}

  Result<std::vector<Value>> read(const std::vector<std::string>& keys, Intent intent) override {
    if (!rules_.commits_at_the_end() && commit_before(written_) != Commit::kDone) {
      return Error::kUnavailable;
    }
    wire::Read::Request request;
    *request.mutable_id() = id_;
    for (const std::string& key : keys) request.add_keys(key);
    request.set_to_write(intent == Intent::kWrite);
    const auto answer = ask<wire::Read>(env_, connection_, request);
    if (!answer) return answer.error();
    if (answer->outcome() != wire::OUTCOME_GOES_ON) return Error::kUnavailable;
    std::vector<Value> values;
    for (size_t i = 0; i < keys.size(); ++i) {
      const wire::Value& found = answer->found(static_cast<int>(i));
      const auto own = written_.find(keys[i]);
      if (own != written_.end() && rules_.finds_own_writes()) {
        values.push_back(own->second);
      } else {
        values.push_back(found.present() ? Value(found.bytes()) : std::nullopt);
      }
    }
    return values;
  }

  void write(std::string key, Value value) override {
    const auto own = written_.find(key);
    if (!rules_.commits_together(own != written_.end())) before_.insert(*own);
    written_.insert_or_assign(std::move(key), std::move(value));
  }

  Commit commit() override {
    const Commit before = commit_before(before_);
    return before == Commit::kDone ? commit(written_) : before;
  }

 private:
  Commit commit(const Writes& writes) {
    wire::Commit::Request request;
    *request.mutable_id() = id_;
    for (const auto& [key, value] : writes) {
      wire::Write& write = *request.add_writes();
      write.set_key(key);
      write.mutable_value()->set_present(value.has_value());
      if (value) write.mutable_value()->set_bytes(*value);
    }
    const auto answer = ask<wire::Commit>(env_, connection_, request);
    const wire::Outcome outcome = answer ? answer->outcome() : wire::OUTCOME_UNKNOWN;
    if (outcome == wire::OUTCOME_COMMITTED) return Commit::kDone;
    const bool is_unknown = outcome == wire::OUTCOME_UNKNOWN && rules_.knows_what_it_did();
    return is_unknown ? Commit::kUnknown : Commit::kAborted;
  }

  // Commits these before the others, as a transaction of their own. There are none, unless a rule
  // is broken.
  Commit commit_before(Writes& writes) {
    if (writes.empty()) return Commit::kDone;
    const Commit committed = commit(writes);
    if (committed != Commit::kDone) return committed;
    writes.clear();
    const auto next = begin_transaction(env_, connection_);
    if (!next) return Commit::kAborted;
    id_ = *next;
    return Commit::kDone;
  }

  Env& env_;
  Connection connection_;
  wire::TxnId id_;
  Rules rules_;
  Writes written_;
  Writes before_;
};

}  // namespace

IsolationClient::IsolationClient(Env& env, NodeId server, Duration timeout, const Rules& rules)
    : TransactionalClient(env, {.timeout = timeout, .marks = rules.knows_what_it_did()}),
      server_(server),
      rules_(rules) {}

std::unique_ptr<Transaction> IsolationClient::begin(NodeTime deadline) {
  const Connection connection{.server = server_, .deadline = deadline};
  const auto id = begin_transaction(env(), connection);
  if (!id) return nullptr;
  return std::make_unique<RemoteTransaction>(env(), connection, *id, rules_);
}

}  // namespace seedbed::isolation
