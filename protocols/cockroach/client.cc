#include "protocols/cockroach/client.h"

#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "protocols/cockroach/cockroach.pb.h"
#include "protocols/parts/ranges/client_scans.h"
#include "protocols/parts/ranges/convert.h"

namespace seedbed::cockroach {
namespace {

constexpr Site kGateway("cockroach.client.gateway", ChoiceClass::kAmbient);
constexpr Duration kGatewayTimeout = 150ms;
constexpr Duration kPauseAfterRefusal = 10ms;
constexpr int kMaxSilentAttempts = 2;  // in a row, before the gateway is given up
constexpr Duration kSuspicion = 1s;    // for so long a silent gateway is avoided

// The last statement of a transaction that must run again, without its reads and writes.
using Restarted = std::optional<wire::Statement::Request>;

// Otherwise the transaction would keep its intents until its session expires. Those that wait for
// it would run out of time as well, and then block the next ones.
void roll_back(Env& env, const wire::TxnId& txn) {
  wire::Rollback message;
  *message.mutable_txn() = txn;
  env.send(NodeId{txn.gateway()}, std::move(message));
}

// One epoch of a transaction.
class GatewayTransaction final : public ranges::ScanningTransaction {
 public:
  GatewayTransaction(Env& env, wire::Statement::Request last, NodeTime deadline,
                     Restarted& restarted)
      : env_(env), deadline_(deadline), next_(std::move(last)), restarted_(restarted) {}

  Result<mvcc::Page> scan(const ranges::wire::Scan& scan) override {
    *next_.mutable_scan() = scan;
    const wire::Statement::Response answer = execute();
    if (answer.outcome() != wire::Statement::DONE) return Error::kUnavailable;
    return ranges::from_wire(answer.page());
  }

  Result<std::vector<Value>> read(const std::vector<std::string>& keys,
                                  Intent /*intent*/) override {
    std::set<std::string> unwritten;
    for (const std::string& key : keys) {
      if (!written_.contains(key) && unwritten.insert(key).second) next_.add_reads(key);
    }
    std::map<std::string, Value> found;
    if (!unwritten.empty()) {
      const wire::Statement::Response answer = execute();
      if (answer.outcome() != wire::Statement::DONE) return Error::kUnavailable;
      for (const auto& row : answer.rows()) found[row.key()] = ranges::value_of(row);
    }
    std::vector<Value> values;
    values.reserve(keys.size());
    for (const std::string& key : keys) {
      values.push_back(unwritten.contains(key) ? found[key] : written_[key]);
    }
    return values;
  }

  void write(std::string key, Value value) override {
    ranges::to_wire(key, value, next_.add_writes());
    written_.insert_or_assign(std::move(key), std::move(value));
  }

  Commit commit() override {
    next_.set_commit(true);
    const wire::Statement::Outcome outcome = execute().outcome();
    if (outcome == wire::Statement::COMMITTED) return Commit::kDone;
    return outcome == wire::Statement::ABORTED || restarted_ ? Commit::kAborted : Commit::kUnknown;
  }

 private:
  // Blocks. Sends the next statement until it has ended. The outcome is RUNNING if it has not.
  wire::Statement::Response execute() {
    next_.set_number(next_.number() + 1);
    const wire::Statement::Request request = next_;
    next_.clear_writes();
    next_.clear_reads();
    next_.clear_scan();
    next_.clear_commit();
    const NodeId gateway{request.txn().gateway()};
    for (int silent = 0; silent < kMaxSilentAttempts;) {
      if (env_.now() >= deadline_) {
        roll_back(env_, request.txn());
        break;
      }
      auto answer =
          env_.call_adaptive<wire::Statement>(gateway, request, {.least = kGatewayTimeout});
      if (answer && answer->outcome() == wire::Statement::RESTART) restarted_ = next_;
      if (answer && answer->outcome() != wire::Statement::RUNNING) return *std::move(answer);
      silent = answer ? 0 : silent + 1;
    }
    return {};
  }

  Env& env_;
  NodeTime deadline_;
  wire::Statement::Request next_;
  Restarted& restarted_;
  std::map<std::string, Value> written_;
};

class GatewayClient final : public Client {
 public:
  GatewayClient(Env& env, const ClientOptions& options, bool follower_reads)
      : env_(env),
        marks_(options.idempotency_keys),
        timeout_(options.timeout),
        gateways_(options.gateways) {
    request_.set_follower_read(follower_reads);
  }

  Response attempt(const Operation& what, uint64_t operation) override {
    Restarted restarted;
    const auto begin_epoch = [&](NodeTime deadline) {
      const auto last = restarted ? std::exchange(restarted, std::nullopt) : begin(deadline);
      return last ? std::make_unique<GatewayTransaction>(env_, *last, deadline, restarted)
                  : nullptr;
    };
    Response response =
        ranges::attempt(env_, {.timeout = timeout_, .marks = marks_}, what, operation, begin_epoch);
    if (restarted) roll_back(env_, restarted->txn());
    return response;
  }
  bool retries_are_safe() const override { return marks_; }

 private:
  // Blocks. Returns an empty statement of a new transaction, or nothing at the deadline.
  std::optional<wire::Statement::Request> begin(NodeTime deadline) {
    while (env_.now() < deadline) {
      const NodeId gateway = pick_gateway();
      const auto answer =
          env_.call_adaptive<wire::Begin>(gateway, request_, {.least = kGatewayTimeout});
      if (answer) {
        wire::Statement::Request empty;
        *empty.mutable_txn() = answer->txn();
        return empty;
      }
      suspected_until_[gateway] = env_.now() + kSuspicion;
      if (answer.error() == Error::kUnavailable) env_.sleep(kPauseAfterRefusal);
    }
    return std::nullopt;
  }

  NodeId pick_gateway() {
    std::erase_if(suspected_until_,
                  [now = env_.now()](const auto& entry) { return entry.second <= now; });
    if (suspected_until_.size() == gateways_.size()) suspected_until_.clear();
    std::vector<NodeId> healthy = gateways_;
    std::erase_if(healthy, [this](NodeId gateway) { return suspected_until_.contains(gateway); });
    return healthy[env_.random(kGateway, healthy.size())];
  }

  Env& env_;
  bool marks_;
  Duration timeout_;
  std::vector<NodeId> gateways_;
  wire::Begin::Request request_;
  std::map<NodeId, NodeTime> suspected_until_;
};

class FollowerReadClient final : public Client {
 public:
  FollowerReadClient(Env& env, const ClientOptions& options)
      : present_(env, options, /*follower_reads=*/false),
        past_(env, options, /*follower_reads=*/true) {}

  Response attempt(const Operation& what, uint64_t operation) override {
    return (ranges::is_read_only(what) ? past_ : present_).attempt(what, operation);
  }
  bool retries_are_safe() const override { return present_.retries_are_safe(); }

 private:
  GatewayClient present_;
  GatewayClient past_;
};

}  // namespace

std::unique_ptr<Client> make_client(Env& env, const ClientOptions& options) {
  if (options.follower_reads) return std::make_unique<FollowerReadClient>(env, options);
  return std::make_unique<GatewayClient>(env, options, /*follower_reads=*/false);
}

}  // namespace seedbed::cockroach
