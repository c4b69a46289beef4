#include "protocols/raft/client/client.h"

#include <algorithm>
#include <utility>

#include "protocols/raft/kv/kv.h"
#include "sim/core/bytes.h"
#include "sim/core/stored_values.h"

namespace seedbed::raft {
namespace {

bool concerns_accounts(const Operation& what) {
  return what.function == kTransfer || what.function == kWithdraw || what.function == kReadAll;
}

// A list is its elements one after the other, each with its length before it.
std::string element(std::string_view text) {
  ByteWriter out;
  out.string(text);
  return out.take();
}

std::optional<std::vector<std::string>> elements_of(const std::optional<std::string>& value) {
  if (!value) return std::nullopt;
  ByteReader in(*value);
  std::vector<std::string> elements;
  while (in.ok() && !in.finished()) elements.push_back(in.string());
  return elements;
}

Transaction transaction_of(const std::vector<TransactionStep>& steps) {
  Transaction transaction;
  for (const TransactionStep& step : steps) {
    if (step.changes()) {
      transaction.steps.emplace_back(Append{step.key, element(step.value)});
    } else {
      transaction.steps.emplace_back(Get{step.key});
    }
  }
  return transaction;
}

// An account is the number of what has come and gone since it was opened.
Transaction on_accounts(const Operation& what) {
  if (what.function == kReadAll) {
    Transaction reads;
    for (const std::string& account : what.accounts) reads.steps.emplace_back(Get{account});
    return reads;
  }
  const bool transfers = what.function == kTransfer;
  const std::vector<std::string> cover = transfers ? std::vector{what.key} : what.accounts;
  Transaction payment{
      {AtLeast{cover, what.amount - opening_balance(cover)}, Add{what.key, -what.amount}}};
  if (transfers) payment.steps.emplace_back(Add{what.argument, what.amount});
  return payment;
}

Response balances_in(const Operation& what, std::string_view value) {
  const std::optional<FoundValues> reads = decode_found(value);
  CHECK(reads && reads->size() == what.accounts.size());
  std::vector<Balance> balances;
  for (size_t i = 0; i < what.accounts.size(); ++i) {
    const std::string& account = what.accounts[i];
    const std::optional<std::string>& gain = (*reads)[i];
    const int64_t amount = opening_balance(account) + (gain ? decode_number(*gain).value_or(0) : 0);
    balances.push_back({.account = account, .amount = amount});
  }
  return Response::balances_are(std::move(balances));
}

Response response_to_transaction(const Operation& what, std::string_view value) {
  const std::optional<FoundValues> reads = decode_found(value);
  CHECK(reads);
  std::vector<TransactionStep> steps = what.steps;
  auto read = reads->begin();
  for (TransactionStep& step : steps) {
    if (!step.changes()) step.found_list = elements_of(*read++);
  }
  return Response::transaction(std::move(steps));
}

KvOperation operation_of(const Operation& what) {
  if (what.function == kTransaction) return transaction_of(what.steps);
  if (concerns_accounts(what)) return on_accounts(what);
  if (what.function == kGet) return Get{what.key};
  if (what.function == kPut) return Put{what.key, what.argument};
  if (what.function == kAppend) return Append{what.key, what.argument};
  if (what.function == kCas) return Cas{what.key, what.expected, what.argument};
  CHECK(what.function == kDelete);
  return Delete{what.key};
}

// What the state machine's result means to somebody who asked for `function`.
Response response_to(const Operation& what, const wire::ClientCommand::Response& answer) {
  switch (static_cast<KvStatus>(answer.status())) {
    case KvStatus::kOk:
      if (what.function == kTransaction) return response_to_transaction(what, answer.value());
      if (what.function == kReadAll) return balances_in(what, answer.value());
      return what.function == kGet ? Response::found(answer.value()) : Response::done();
    case KvStatus::kNotFound: return what.function == kGet ? Response::absent() : Response::done();
    case KvStatus::kMismatch:
      return concerns_accounts(what) ? Response::insufficient() : Response::mismatch();
    // Not executed now; but an earlier attempt may have been, before the session was forgotten.
    case KvStatus::kExpiredSession: return Response::info("session expired");
    case KvStatus::kForgotten: return Response::info("operation forgotten");
    case KvStatus::kTooLong: return Response::refused("a value would be too long");
    case KvStatus::kBadCommand: break;
  }
  return Response::refused("bad command");  // the version in force lacks one of its steps
}

}  // namespace

RaftClient::RaftClient(Env& env, std::vector<NodeId> servers, RaftClientOptions options)
    : env_(env),
      options_(options),
      connection_(env, std::move(servers), options.timeout),
      session_(env, connection_, options.timeout, options.keep_alive) {}

Response RaftClient::attempt(const Operation& what, uint64_t operation) {
  const NodeTime deadline = env_.now() + options_.timeout;
  if (what.function == kGet) {
    const wire::Reads way = connection_.way_of_query(options_.reads);
    if (way != wire::READS_LOG) return query(what.key, way == wire::READS_ANYWHERE, deadline);
    env_.reached("query through the log");
  }
  // An operation of an earlier session cannot be repeated. Its attempts send nothing, so they must
  // not count as use of the present session: that would hold back the session's keep-alives.
  const auto is_of_earlier_session = [&] {
    return operation <= last_sent_ && operation < first_in_session_;
  };
  if (is_of_earlier_session()) return Response::info("session expired");
  const uint64_t session = open_session(deadline);
  if (session == 0) {
    return operation <= last_sent_ ? Response::info("session expired")
                                   : Response::fail("not sent: no session yet");
  }
  if (is_of_earlier_session()) return Response::info("session expired");
  last_sent_ = std::max(last_sent_, operation);
  direct_to_first_server();
  // Operations come one after the other, and one that was given up is never repeated.
  const auto answer = connection_.execute(Request{.session = session,
                                                  .sequence = operation,
                                                  .lowest_unanswered = operation,
                                                  .operation = operation_of(what)},
                                          deadline);
  if (!answer) return Response::info("no answer in time");
  if (static_cast<KvStatus>(answer->status()) == KvStatus::kExpiredSession) session_.lose(session);
  return response_to(what, *answer);
}

Response RaftClient::query(const std::string& key, bool anywhere, NodeTime deadline) {
  direct_to_first_server();
  const auto answer = connection_.query(key, anywhere, deadline);
  if (!answer) return Response::info("no answer in time");
  return answer->found() ? Response::found(answer->value()) : Response::absent();
}

void RaftClient::direct_to_first_server() {
  if (first_server_) connection_.ask_first(*std::exchange(first_server_, std::nullopt));
}

// Who opens it is here first: nobody has asked in it yet.
uint64_t RaftClient::open_session(NodeTime deadline) {
  const uint64_t session = session_.open(deadline);
  if (session != 0 && std::exchange(last_session_, session) != session) {
    first_in_session_ = last_sent_ + 1;
  }
  return session;
}

}  // namespace seedbed::raft
