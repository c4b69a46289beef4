#include "protocols/spanner/client.h"

#include <utility>

#include "protocols/spanner/client_session.h"
#include "sim/workload/transactional_client.h"

namespace seedbed::spanner {
namespace {

// One attempt of an operation, which may take several transactions. All have the same age, so that
// one that is wounded again and again becomes the oldest.
class Attempt final : public TransactionalClient {
 public:
  Attempt(Session& session, bool is_read_only)
      : TransactionalClient(session.env, {}),
        session_(session),
        is_read_only_(is_read_only),
        begun_(session.env.now()) {}

 private:
  std::unique_ptr<Transaction> begin(NodeTime deadline) override {
    return is_read_only_ ? begin_read_only(session_, is_single_group_, deadline)
                         : begin_read_write(session_, begun_, deadline);
  }

  Session& session_;
  bool is_read_only_;
  bool is_single_group_ = true;
  NodeTime begun_;
};

class SpannerClient final : public Client {
 public:
  SpannerClient(Env& env, const ClientOptions& options)
      : session_{.env = env, .options = options, .router = ranges::Router(env, options.layout)} {}

  Response attempt(const Operation& what, uint64_t operation) override {
    return Attempt(session_, !changes_something(what)).attempt(what, operation);
  }
  bool retries_are_safe() const override { return true; }

 private:
  Session session_;
};

}  // namespace

wire::Transaction Session::begin(NodeTime begun) {
  wire::Began began;
  const TxnId id{env.self(), number(env.incarnation()), ++transactions};
  to_wire(locks::Age{.begun = nanoseconds(begun), .id = id}, began.mutable_transaction());
  env.probe(began);
  return began.transaction();
}

std::map<GroupId, std::vector<std::string>> Session::missing(const std::vector<std::string>& keys,
                                                             const Rows& known,
                                                             const Rows& also_known) const {
  std::map<GroupId, std::vector<std::string>> groups;
  for (const std::string& key : keys) {
    std::string stored = ranges::stored_key(key);
    if (known.contains(stored) || also_known.contains(stored)) continue;
    const GroupId group = router.range_of(stored);
    groups[group].push_back(std::move(stored));
  }
  return groups;
}

std::unique_ptr<Client> make_client(Env& env, const ClientOptions& options) {
  return std::make_unique<SpannerClient>(env, options);
}

}  // namespace seedbed::spanner
